package wire

import (
	"errors"
	"time"

	"github.com/gorilla/websocket"

	"hubbub/internal/task"
)

const (
	// confirmTimeout limits the wait for the pong of Confirm.
	confirmTimeout = 5 * time.Second
	// confirmPing distinguishes that pong from those of earlier pings.
	confirmPing = "confirm"
)

var errUnconfirmed = errors.New("the client has not answered a ping")

// lookahead holds what Confirm has read before Read. Only the reader uses it.
type lookahead struct {
	frames  [][]byte
	reading chan readResult // non-nil while a goroutine reads the next frame
}

type readResult struct {
	frame []byte
	err   error
}

// Read returns the next text frame. An oversized or unexpected binary one closes the connection. Only the reader may call it.
func (c *Conn) Read() ([]byte, error) {
	switch a := &c.ahead; {
	case len(a.frames) > 0:
		frame := a.frames[0]
		a.frames[0], a.frames = nil, a.frames[1:]
		return frame, nil
	case a.reading != nil:
		next := <-a.reading
		a.reading = nil
		return next.frame, next.err
	}
	return c.readFrame()
}

// Confirm waits until the client has answered a ping, which shows that it has not abandoned its earlier requests. Read
// then returns the frames that have arrived meanwhile. An error ends the connection, as one of Read does. Only the
// reader may call it.
func (c *Conn) Confirm() error {
	timeout := time.NewTimer(confirmTimeout)
	defer timeout.Stop()
	// After an error, reading finds the cause, such as the client's close frame.
	_ = c.ws.WriteControl(websocket.PingMessage, []byte(confirmPing), time.Now().Add(confirmTimeout))
	for a, size := &c.ahead, 0; len(a.frames) < maxQueuedFrames && size < maxQueuedBytes; {
		if a.reading == nil {
			a.reading = c.readLater()
		}
		select {
		case <-c.confirmed:
			return nil
		case next := <-a.reading:
			if a.reading = nil; next.err != nil {
				return next.err
			}
			a.frames, size = append(a.frames, next.frame), size+len(next.frame)
		case <-timeout.C:
			c.Close(closeTooSlow)
			return errUnconfirmed
		}
	}
	c.Close(closeTooSlow)
	return errUnconfirmed
}

// readLater reads one frame on another goroutine, because a pong does not make [websocket.Conn.NextReader] return.
func (c *Conn) readLater() chan readResult {
	result := make(chan readResult, 1)
	next := readResult{err: errUnconfirmed}
	if !c.Start(func() {
		defer func() { result <- next }()
		next.frame, next.err = c.readFrame()
	}) {
		result <- next
	}
	return result
}

func (c *Conn) receivePong(data string) error {
	if c.extendReadDeadline(); data == confirmPing {
		task.Wake(c.confirmed)
	}
	return nil
}
