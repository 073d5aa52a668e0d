package rpc

import (
	"context"

	"hubbub/cluster/node"
)

// Stream carries frames between two nodes, in order and in both directions. Only ReadFrame blocks, and it is for one
// goroutine.
type Stream interface {
	ReadFrame() ([]byte, error)
	// WriteFrame queues a frame, which must not be modified afterwards. A full queue ends the stream.
	WriteFrame(frame []byte) error
	// Close ends both directions, after the queued frames.
	Close()
}

// Streams opens and serves streams between nodes.
type Streams interface {
	// RegisterStream sets the handler for a kind of stream, which is closed when the handler returns. It must be called
	// before the node joins the cluster.
	RegisterStream(kind string, serve func(Stream))
	// OpenStream opens a stream, which the caller must close. ctx limits only the opening.
	OpenStream(ctx context.Context, to node.Process, kind string) (Stream, error)
}
