package signaling

import (
	"context"
	"net/netip"

	"github.com/gorilla/websocket"
)

// MediaSockets serves the WebSockets that carry voice.
type MediaSockets interface {
	// Subprotocol tells them apart from those of signaling.
	Subprotocol() string
	// Serve runs a WebSocket from a client's network until it, its media connection or ctx ends.
	Serve(ctx context.Context, conn *websocket.Conn, network netip.Prefix)
}
