package transport

import "net/netip"

// Route is the network path of a client's media. It is zero until one is selected, and round-trips through JSON.
type Route struct {
	Client netip.AddrPort `json:"client,omitzero"` // for a TURN client, the relay's address
	TCP    bool           `json:"tcp,omitempty"`
	// WebSocket is set instead of the other fields.
	WebSocket bool `json:"webSocket,omitempty"`
}

// Routed is a Transport that reports its Route.
type Routed interface {
	Route() Route
}

// Route implements Routed.
func (t *lean) Route() Route {
	path := t.path.Load()
	if path == nil {
		return Route{}
	}
	return Route{Client: netip.AddrPortFrom(path.Address.Addr().Unmap(), path.Address.Port()), TCP: path.OverTCP()}
}
