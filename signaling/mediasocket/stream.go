package mediasocket

import (
	"encoding/binary"
	"errors"
	"slices"

	"hubbub/cluster/rpc"
	"hubbub/sfu/transport/ws"
)

// A stream's frames start with a close code, which is 0 for a message. The rest is the message, or the reason.
const codeSize = 2

// streamConn is the ws.Conn of a stream between nodes.
type streamConn struct{ stream rpc.Stream }

// closedError is the status with which the other node has closed a stream.
type closedError struct{ status ws.Status }

func (e closedError) Error() string { return e.status.Text }

// statusOf returns the status for the client when reading from the other node has failed.
func statusOf(err error) ws.Status {
	if closed, ok := errors.AsType[closedError](err); ok {
		return closed.status
	}
	return statusUnreachable
}

func (c streamConn) ReadMessage() ([]byte, error) {
	frame, err := c.stream.ReadFrame()
	switch {
	case err != nil:
		return nil, err
	case len(frame) < codeSize:
		return nil, errors.New("truncated frame")
	}
	if code := binary.BigEndian.Uint16(frame); code != 0 {
		return nil, closedError{ws.Status{Code: int(code), Text: string(frame[codeSize:])}}
	}
	return frame[codeSize:], nil
}

func (c streamConn) WriteMessage(message []byte) error {
	return c.stream.WriteFrame(slices.Concat(make([]byte, codeSize), message))
}

func (c streamConn) Close(status ws.Status) {
	frame := binary.BigEndian.AppendUint16(nil, uint16(status.Code))
	_ = c.stream.WriteFrame(append(frame, status.Text...)) // fails if the stream has ended already
	c.stream.Close()
}
