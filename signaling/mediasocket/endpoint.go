// Package mediasocket serves the WebSockets that carry voice. A load balancer may send one to any node, which forwards it
// to the node that has answered its offer.
package mediasocket

import (
	"context"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/gorilla/websocket"

	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/internal/quota"
	"hubbub/sfu/transport/ws"
)

const (
	// kindMedia is the stream that stands in for a client's WebSocket. Its first frame is the ticket.
	kindMedia = "media_socket"
	// ticketTimeout runs from the upgrade. A client opens the WebSocket while it waits for its answer.
	ticketTimeout = 15 * time.Second
	openTimeout   = 5 * time.Second
	// maxForwarded leaves most of the streams between two nodes to their rooms.
	maxForwarded = 4096
)

var (
	statusNoTicket    = ws.Status{Code: 4001, Text: "no ticket in time"}
	statusElsewhere   = ws.Status{Code: websocket.CloseServiceRestart, Text: "reconnect elsewhere"}
	statusUnreachable = ws.Status{Code: websocket.CloseTryAgainLater, Text: "the ticket's node cannot be reached"}
	statusFull        = ws.Status{Code: websocket.CloseTryAgainLater, Text: "too many forwarded connections"}
)

// Cluster is this node's view of the others.
type Cluster interface {
	rpc.Streams
	Self() node.Process
	Others() []node.Member
}

// Endpoint serves media WebSockets. It is safe for concurrent use.
type Endpoint struct {
	nodes     Cluster
	listener  *ws.Listener
	forwarded *quota.Pool
}

// New returns the endpoint of a node's listener. Call it before the node joins the cluster.
func New(nodes Cluster, listener *ws.Listener) *Endpoint {
	e := &Endpoint{nodes: nodes, listener: listener, forwarded: quota.NewPool(maxForwarded)}
	listener.SetNode(nodes.Self().Boot)
	nodes.RegisterStream(kindMedia, e.serveForwarded)
	return e
}

// Subprotocol returns the one that a media WebSocket asks for.
func (*Endpoint) Subprotocol() string { return ws.Subprotocol }

// Serve runs a WebSocket from a client's network until it, its media connection or ctx ends.
func (e *Endpoint) Serve(ctx context.Context, conn *websocket.Conn, network netip.Prefix) {
	socket := ws.NewSocket(conn)
	defer socket.Finish()
	stop := context.AfterFunc(ctx, func() { socket.Close(statusElsewhere) })
	defer stop()
	late := time.AfterFunc(ticketTimeout, func() { socket.Close(statusNoTicket) })
	ticket, err := socket.ReadTicket()
	late.Stop()
	switch {
	case err != nil:
	case ws.NodeOf(ticket) == e.nodes.Self().Boot:
		e.listener.Serve(ticket, socket)
	default:
		socket.Close(e.forward(ctx, ticket, socket, quota.Key{Network: network}))
	}
}

// forward connects a socket with the node of its ticket, and returns why that has ended.
func (e *Endpoint) forward(ctx context.Context, ticket string, socket *ws.Socket, client quota.Key) ws.Status {
	others := e.nodes.Others()
	issuer := slices.IndexFunc(others, func(m node.Member) bool { return m.Boot == ws.NodeOf(ticket) })
	if issuer < 0 {
		return ws.StatusBadTicket
	}
	if !e.forwarded.Acquire(client, 1) {
		return statusFull
	}
	defer e.forwarded.Release(client, 1)
	ctx, cancel := context.WithTimeout(ctx, openTimeout)
	defer cancel()
	stream, err := e.nodes.OpenStream(ctx, others[issuer].Process, kindMedia)
	if err != nil {
		return statusUnreachable
	}
	defer stream.Close()
	if stream.WriteFrame([]byte(ticket)) != nil {
		return statusUnreachable
	}
	remote := streamConn{stream}
	var downlink sync.WaitGroup
	defer downlink.Wait()
	downlink.Go(func() { socket.Close(statusOf(copyMessages(socket, remote))) })
	_ = copyMessages(remote, socket) // the socket has its status, or is broken
	remote.Close(ws.StatusEnded)
	return ws.StatusEnded
}

// serveForwarded is the other end of forward.
func (e *Endpoint) serveForwarded(stream rpc.Stream) {
	if ticket, err := stream.ReadFrame(); err == nil {
		e.listener.Serve(string(ticket), streamConn{stream})
	}
}

func copyMessages(to, from ws.Conn) error {
	for {
		message, err := from.ReadMessage()
		if err == nil {
			err = to.WriteMessage(message)
		}
		if err != nil {
			return err
		}
	}
}
