package ws

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/gorilla/websocket"
)

const (
	writeTimeout = 10 * time.Second
	// closeTimeout limits writing the close frame, and waiting for the other side's.
	closeTimeout = time.Second
	// maxDrained limits the bytes discarded after the close frame.
	maxDrained = 1 << 20
)

// Conn is the WebSocket of a media connection, or a stream from the node that has it. One goroutine may read, and
// another may write.
type Conn interface {
	// ReadMessage returns the next binary message, which is valid until the next call.
	ReadMessage() ([]byte, error)
	WriteMessage(message []byte) error
	// Close makes reads fail, and writes soon after. Only the first status counts. It does not block, and is safe for
	// concurrent use.
	Close(status Status)
}

// Status is a WebSocket close code and its reason.
type Status struct {
	Code int
	Text string
}

// Statuses that are not about a malformed message.
var (
	StatusEnded     = Status{websocket.CloseNormalClosure, "the media connection has ended"}
	StatusBadTicket = Status{4001, "the ticket is unknown or was used"}
	statusSilent    = Status{4008, "no message for 30 s"}
	statusFlooding  = Status{4029, "flooding"}
)

var errRefused = errors.New("message refused")

// Socket is the Conn of a WebSocket.
type Socket struct {
	ws     *websocket.Conn
	buffer bytes.Buffer

	mu     sync.Mutex
	status Status // zero until Close
}

// NewSocket wraps a WebSocket. The caller must call Finish.
func NewSocket(ws *websocket.Conn) *Socket { return &Socket{ws: ws} }

// ReadTicket returns the first message, which is text.
func (s *Socket) ReadTicket() (string, error) {
	ticket, err := s.read(websocket.TextMessage, "the first message must be the ticket, as text")
	return string(ticket), err
}

// ReadMessage implements Conn.
func (s *Socket) ReadMessage() ([]byte, error) {
	return s.read(websocket.BinaryMessage, "messages after the ticket must be binary")
}

func (s *Socket) read(wanted int, otherwise string) ([]byte, error) {
	kind, r, err := s.ws.NextReader()
	if err != nil {
		return nil, fmt.Errorf("read message: %w", err)
	}
	if kind != wanted {
		s.Close(Status{websocket.CloseUnsupportedData, otherwise})
		return nil, errRefused
	}
	// SetReadLimit would close without a reason text.
	s.buffer.Reset()
	if _, err := s.buffer.ReadFrom(io.LimitReader(r, MaxMessage+1)); err != nil {
		return nil, fmt.Errorf("read message: %w", err)
	}
	if s.buffer.Len() > MaxMessage {
		s.Close(Status{websocket.CloseMessageTooBig, fmt.Sprintf("a message of more than %d bytes", MaxMessage)})
		return nil, errRefused
	}
	return s.buffer.Bytes(), nil
}

// WriteMessage implements Conn.
func (s *Socket) WriteMessage(message []byte) error {
	if s.closedWith() != (Status{}) {
		return websocket.ErrCloseSent
	}
	_ = s.ws.SetWriteDeadline(time.Now().Add(writeTimeout)) // never fails
	return s.ws.WriteMessage(websocket.BinaryMessage, message)
}

// Close implements Conn.
func (s *Socket) Close(status Status) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.status != (Status{}) {
		return
	}
	s.status = status
	// These fail only on a closed connection.
	_ = s.ws.NetConn().SetReadDeadline(time.Now())
	_ = s.ws.NetConn().SetWriteDeadline(time.Now().Add(closeTimeout))
}

func (s *Socket) closedWith() Status {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.status
}

// Finish sends the close frame and releases the socket. Call it once reading has ended. Closing with unread data sends
// a TCP reset that can overtake the close frame, so the socket is drained first.
func (s *Socket) Finish() {
	s.Close(StatusEnded)
	status, deadline := s.closedWith(), time.Now().Add(closeTimeout)
	frame := websocket.FormatCloseMessage(status.Code, status.Text)
	if s.ws.WriteControl(websocket.CloseMessage, frame, deadline) == nil {
		_ = s.ws.NetConn().SetReadDeadline(deadline)
		_, _ = io.CopyN(io.Discard, s.ws.NetConn(), maxDrained)
	}
	_ = s.ws.Close()
}
