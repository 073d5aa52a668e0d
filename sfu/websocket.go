package sfu

import (
	"fmt"

	"hubbub/sfu/sdp"
	"hubbub/sfu/transport"
	"hubbub/sfu/transport/ws"
)

// WebSockets returns the listener for audio over WebSockets, or nil if Config.NoWebSockets is set.
func (s *SFU) WebSockets() *ws.Listener { return s.webSockets }

// UsesWebSocket reports whether the peer's audio travels over a WebSocket.
func (p *Peer) UsesWebSocket() bool {
	_, uses := p.client.Transport.(*ws.Transport)
	return uses
}

// openTransport opens the transport that a peer's first offer asks for. A gateway has no offer.
func (s *SFU) openTransport(p *Peer, offer *sdp.Offer) (transport.Transport, error) {
	switch {
	case offer == nil:
		return &gatewayTransport{}, nil
	case offer.Transport.WebSocket == "":
		return s.newTransport(p.worker.Worker, p)
	case p.endpoint != Client:
		return nil, fmt.Errorf("%w: WHIP and WHEP need WebRTC", ErrBadOffer)
	case s.webSockets == nil:
		return nil, fmt.Errorf("%w: voice over WebSocket is off on this server", ErrBadOffer)
	}
	return s.webSockets.Open(p, p.worker.Port.Gate, p.worker.Worker), nil
}
