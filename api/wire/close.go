package wire

import "github.com/gorilla/websocket"

// Status is a WebSocket close code and its reason text. A connection with the zero value ends
// without a close frame.
type Status struct {
	Code int
	Text string
}

// Statuses that Conn closes with on its own.
var (
	closeFailed  = Status{websocket.CloseInternalServerErr, "internal error"}
	closeBinary  = Status{websocket.CloseUnsupportedData, "text frames only, unless open_audio has succeeded"}
	closeTooBig  = Status{websocket.CloseMessageTooBig, "a frame of more than 65536 bytes"}
	closeTooSlow = Status{4008, "too slow: the client does not read"}
)
