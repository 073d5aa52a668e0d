package wire

import (
	"io"

	"github.com/gorilla/websocket"

	"hubbub/internal/task"
)

const (
	// MaxBinary limits an incoming binary frame, in bytes.
	MaxBinary = 8 << 20
	// maxQueuedBinary limits the binary frames that wait for a slow client.
	maxQueuedBinary = 250
)

// AcceptBinary has the reader pass binary frames to receive, which may retain them. Without it they close the connection.
func (c *Conn) AcceptBinary(receive func(frame []byte)) { c.receiveBinary.Store(&receive) }

func (c *Conn) readBinary(r io.Reader) error {
	receive := c.receiveBinary.Load()
	if receive == nil {
		c.Close(closeBinary)
		return errFrame
	}
	frame, err := io.ReadAll(io.LimitReader(r, MaxBinary+1))
	if err != nil {
		return err
	}
	if len(frame) > MaxBinary {
		c.Close(Status{websocket.CloseMessageTooBig, "a binary frame of more than 8 MiB"})
		return errFrame
	}
	c.extendReadDeadline()
	(*receive)(frame)
	return nil
}

// SendBinary queues a binary frame in order with the others, or returns false if too many are waiting. They do not count
// toward the limits of text frames, so a slow client loses them and keeps its connection. It never blocks.
func (c *Conn) SendBinary(frame []byte) (queued bool) {
	c.mu.Lock()
	if queued = !c.ended && c.binary < maxQueuedBinary; queued {
		c.queue = append(c.queue, outbound{frame: frame, isBinary: true})
		c.binary++
	}
	c.mu.Unlock()
	task.Wake(c.wake)
	return queued
}

// HasBinaryBacklog reports whether any binary frame is still queued.
func (c *Conn) HasBinaryBacklog() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.binary > 0
}
