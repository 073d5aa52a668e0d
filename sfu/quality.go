package sfu

import (
	"time"

	"hubbub/sfu/transport"
	"hubbub/sfu/transport/ws"
)

// Quality describes a client's connection quality, from RTCP reports. It round-trips through JSON.
type Quality struct {
	Connected bool          `json:"connected"`
	RoundTrip time.Duration `json:"roundTrip"` // 0: not measured yet
	// Missed and Lost are the downlink and uplink audio loss, from 0 to 1, over the last few seconds with audio.
	Missed float64 `json:"missed"`
	Lost   float64 `json:"lost"`

	Route transport.Route `json:"route,omitzero"`
}

// Quality returns the peer's connection quality.
func (p *Peer) Quality() Quality {
	if t, isGateway := p.client.Transport.(*gatewayTransport); isGateway {
		if q := t.quality.Load(); q != nil {
			return *q
		}
	}
	q := Quality{
		Connected: p.client.Connected.Load(),
		Missed:    float64(p.audio.Loss.Last()) / 256, Lost: float64(p.audio.UplinkLoss.Load()) / 256,
	}
	q.RoundTrip, _ = p.client.MeasuredRoundTrip()
	if socket, is := p.client.Transport.(*ws.Transport); is {
		q.RoundTrip = socket.RoundTrip()
		missed, late := socket.Loss()
		q.Missed, q.Lost = missed, max(q.Lost, late)
	}
	if routed, is := p.client.Transport.(transport.Routed); is {
		q.Route = routed.Route()
	}
	return q
}

// Stalled reports whether the client's packets have stopped for some seconds, which a muted client's do not. It is
// always false for players, gateways and FFmpeg. It does not block.
func (p *Peer) Stalled() bool {
	t, ok := p.client.Transport.(transport.Monitored)
	return ok && t.Stalled()
}
