package signaling

import (
	"net/netip"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"hubbub/api/identity"
	"hubbub/api/online"
	"hubbub/service/media/phone"
)

// newPhone creates the service for phone calls.
func (s *Server) newPhone(hub *online.Hub) *phone.Service {
	p := phone.New(s.ctx, phone.Config{
		Settings: s.cfg.Phone, Nodes: s.cfg.Nodes, Hub: hub, Rooms: s.rooms, Join: s.rooms.Join, Catalog: s.catalog, Records: s.records,
		JoinRequest: s.sessions.joinRequest, Secret: s.serverKey, CheckBan: s.people.CheckBan, Tasks: s.tasks, Log: s.log,
		IsOpen: func(name string) bool {
			stranger := identity.Identity{Guest: true, Grants: identity.Grants{Room: "*"}}
			return s.sessions.tokens.HaveGuests() && s.catalog.Admit(name, stranger, netip.Prefix{}) == nil
		},
		Calls: promauto.With(s.metrics).NewCounterVec(prometheus.CounterOpts{
			Name: "hubbub_phone_calls_total", Help: "Finished phone calls, by direction (in, out) and result (joined, not_joined, rejected, failed).",
		}, []string{"direction", "result"}),
	})
	measure(s.metrics, "phone_calls", "Phone calls in progress.", func() float64 { return float64(p.Calls()) })
	measure(s.metrics, "phone_registered", "1 while this node is registered at the SIP trunk. In a cluster, one node is.", func() float64 {
		if p.Registered() {
			return 1
		}
		return 0
	})
	return p
}
