package cluster

import (
	"context"
	"fmt"

	"hubbub/cluster/link"
	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/internal/tracing"
)

// kindDirectory is the RPC between the Directories of two nodes.
const kindDirectory = "ask"

// incoming handles the requests, streams and datagrams of other nodes.
type incoming struct {
	Rooms
	handlers map[string]rpc.Handler
	streams  map[string]func(rpc.Stream)
}

var _ link.Handler = incoming{}

// ServeRequest implements link.Handler.
func (in incoming) ServeRequest(ctx context.Context, from node.Process, kind string, body []byte) ([]byte, error) {
	if handle := in.handlers[kind]; handle != nil {
		return handle(ctx, from, body)
	}
	return nil, &rpc.RemoteError{Code: rpc.CodeUnknownKind, Text: fmt.Sprintf("unknown request kind %q", kind)}
}

// ServeStream implements link.Handler.
func (in incoming) ServeStream(ctx context.Context, s *link.Stream) {
	if serve := in.streams[s.Kind()]; serve != nil {
		serve(s)
		return
	}
	in.Rooms.ServeStream(ctx, s)
}

// RegisterStream implements [rpc.Streams].
func (n *Nodes) RegisterStream(kind string, serve func(rpc.Stream)) {
	if n.streams == nil {
		n.streams = make(map[string]func(rpc.Stream))
	}
	n.streams[kind] = serve
}

// OpenStream implements [rpc.Streams].
func (n *Nodes) OpenStream(ctx context.Context, to node.Process, kind string) (rpc.Stream, error) {
	if n.IsStandalone() {
		return nil, errStandalone
	}
	stream, err := n.Links.Open(ctx, to, kind)
	if err != nil {
		return nil, err
	}
	return stream, nil
}

// Register implements [rpc.Peers].
func (n *Nodes) Register(kind string, handle rpc.Handler) { n.handlers[kind] = handle }

// Request implements [rpc.Peers].
func (n *Nodes) Request(ctx context.Context, to node.Process, kind string, body []byte) ([]byte, error) {
	if n.IsStandalone() {
		return nil, errStandalone
	}
	ctx, done := tracing.NodeCall(ctx, kind, to.Name)
	reply, err := n.Links.Request(ctx, to, kind, body)
	if err != nil {
		done("failed")
		n.log.Debug("node request failed", "err", err)
		return nil, err
	}
	done("")
	return reply, nil
}
