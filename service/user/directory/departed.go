package directory

import (
	"net/netip"
	"slices"
	"sync"
	"time"

	"hubbub/api/identity"
)

const (
	// departedFor is how long a user's address is kept, so that a ban or timeout covers it after they have left.
	departedFor = time.Hour
	// The oldest entry makes room for another, within their network first.
	maxDeparted           = 4096
	maxDepartedPerNetwork = 64
)

type departure struct {
	identity.User

	guest   bool
	network netip.Prefix
	at      time.Time
}

// departures are the users whose connection has closed, oldest first. It is safe for concurrent use.
type departures struct {
	mu  sync.Mutex
	all []departure
}

func (g *departures) add(user identity.User, guest bool, network netip.Prefix) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.expire()
	oldest, neighbors := 0, 0
	for i, one := range slices.Backward(g.all) {
		if one.network != network {
			continue
		}
		if oldest, neighbors = i, neighbors+1; one.ID == user.ID {
			neighbors = maxDepartedPerNetwork // the user replaces their own entry
			break
		}
	}
	if neighbors >= maxDepartedPerNetwork {
		g.all = slices.Delete(g.all, oldest, oldest+1)
	} else if len(g.all) >= maxDeparted {
		g.all = slices.Delete(g.all, 0, 1)
	}
	g.all = append(g.all, departure{user, guest, network, time.Now()})
}

// find returns a guest as they were last connected.
func (g *departures) find(user string) (known Connection, found bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.expire()
	for _, one := range slices.Backward(g.all) {
		if one.ID != user {
			continue
		}
		if !one.guest {
			break
		}
		if known.Name = one.Name; one.network.IsValid() {
			known.Network = one.network.String()
		}
		return known, true
	}
	return known, false
}

// networksOf returns the networks that a user has left, the latest first.
func (g *departures) networksOf(user string) (networks []string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.expire()
	for _, one := range slices.Backward(g.all) {
		if one.ID == user && one.network.IsValid() {
			networks = append(networks, one.network.String())
		}
	}
	return networks
}

// expire is called with g.mu held.
func (g *departures) expire() {
	expired := 0
	for expired < len(g.all) && time.Since(g.all[expired].at) > departedFor {
		expired++
	}
	g.all = slices.Delete(g.all, 0, expired)
}
