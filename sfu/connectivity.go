package sfu

import "slices"

// Reached reports over which protocols clients have connected from public addresses since startup, which proves that no
// firewall blocks them.
func (s *SFU) Reached() (udp, tcp bool) {
	for _, l := range s.workers {
		udp = udp || l.Counters.FromUDP.Load() > 0
		tcp = tcp || l.Counters.FromTCP.Load() > 0
	}
	return udp, tcp
}

// Connectivity is how clients reach an SFU.
type Connectivity struct {
	// WebSockets counts the open ones that carry media.
	WebSockets int
	// UsedWebSockets is set once there has been one.
	UsedWebSockets bool
	// Reached lists "udp" and "tcp" by the result of [SFU.Reached]. It is not nil.
	Reached []string
	// Ports are the media ports, in order.
	Ports []int
}

// Connectivity returns the present state.
func (s *SFU) Connectivity() Connectivity {
	c := Connectivity{Reached: []string{}, Ports: []int{}}
	for _, l := range s.workers {
		c.WebSockets += int(l.Counters.WebSockets.Load())
		c.UsedWebSockets = c.UsedWebSockets || l.Counters.FromWebSocket.Load() > 0
	}
	udp, tcp := s.Reached()
	if udp {
		c.Reached = append(c.Reached, "udp")
	}
	if tcp {
		c.Reached = append(c.Reached, "tcp")
	}
	for _, a := range s.Addresses() {
		c.Ports = append(c.Ports, int(a.Port()))
	}
	slices.Sort(c.Ports)
	c.Ports = slices.Compact(c.Ports)
	return c
}
