package directory

import (
	"net/netip"
	"slices"
	"sync"
	"time"

	"hubbub/api/identity"
)

const (
	// departedFor is how long a guest's address is kept, so that a ban or timeout covers it after they have left.
	departedFor = time.Hour
	// The oldest guest makes room for another, within their network first.
	maxDeparted           = 4096
	maxDepartedPerNetwork = 64
)

type departedGuest struct {
	identity.User

	network netip.Prefix
	at      time.Time
}

// departedGuests are the guests whose connection has closed, oldest first. It is safe for concurrent use.
type departedGuests struct {
	mu  sync.Mutex
	all []departedGuest
}

func (g *departedGuests) add(user identity.User, network netip.Prefix) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.expire()
	oldest, neighbors := 0, 0
	for i := len(g.all) - 1; i >= 0; i-- {
		if g.all[i].network != network {
			continue
		}
		if oldest, neighbors = i, neighbors+1; g.all[i].ID == user.ID {
			neighbors = maxDepartedPerNetwork // the guest replaces their own entry
			break
		}
	}
	if neighbors >= maxDepartedPerNetwork {
		g.all = slices.Delete(g.all, oldest, oldest+1)
	} else if len(g.all) >= maxDeparted {
		g.all = slices.Delete(g.all, 0, 1)
	}
	g.all = append(g.all, departedGuest{user, network, time.Now()})
}

// find returns a guest as they were last connected.
func (g *departedGuests) find(user string) (known Connection, found bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.expire()
	for _, guest := range slices.Backward(g.all) {
		if guest.ID != user {
			continue
		}
		if known.Name = guest.Name; guest.network.IsValid() {
			known.Network = guest.network.String()
		}
		return known, true
	}
	return known, false
}

// expire is called with g.mu held.
func (g *departedGuests) expire() {
	expired := 0
	for expired < len(g.all) && time.Since(g.all[expired].at) > departedFor {
		expired++
	}
	g.all = slices.Delete(g.all, 0, expired)
}
