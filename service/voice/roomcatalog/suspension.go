package roomcatalog

import (
	"slices"
	"time"

	"hubbub/internal/task"
	"hubbub/room"
)

const (
	// suspensionInterval is how often suspensions are checked while there are any, since a timeout ends unannounced.
	suspensionInterval = time.Second
	// suspensionPause limits how often the whole catalog is scanned.
	suspensionPause = 200 * time.Millisecond
)

// RestrictionsChanged has the room list and the participants' roles follow the suspension of hosts. It does not block.
// The access policy does not wait for this.
func (r *Rooms) RestrictionsChanged() { task.Wake(r.restricted) }

func (r *Rooms) suspensionLoop() {
	var again <-chan time.Time
	var capped map[Seat]bool
	for {
		select {
		case <-r.restricted:
		case <-again:
		case <-r.ctx.Done():
			return
		}
		r.expelBarred()
		affected := r.markSuspended()
		if capped, again = r.capHosts(affected, capped), nil; len(affected)+len(capped) > 0 {
			again = time.After(suspensionInterval)
		}
		_ = task.Sleep(r.ctx, suspensionPause) // the loop ends with the context
	}
}

// suspendedHosts returns the sorted users whose host role in a room is suspended.
func (r *Rooms) suspendedHosts(e *entry) (users []string) {
	for user, d := range e.people {
		if d.Role == roleHost {
			users = append(users, user)
		}
	}
	for _, g := range e.groups {
		if g.issuer != "" {
			users = append(users, g.members...)
		}
	}
	users = slices.DeleteFunc(users, func(user string) bool { return !r.isSuspended(e, user) })
	slices.Sort(users)
	return slices.Compact(users)
}

// markSuspended updates entry.suspended, and returns the rooms that have suspended hosts.
func (r *Rooms) markSuspended() (affected []string) {
	changed := make(map[int64][]string)
	for key, e := range r.current.Load().byKey {
		users := r.suspendedHosts(e)
		if len(users) > 0 {
			affected = append(affected, e.Name)
		}
		if !slices.Equal(users, e.suspended) {
			changed[key] = users
		}
	}
	if len(changed) == 0 {
		return affected
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	next := newCatalogBuilder(r.current.Load())
	for key, users := range changed {
		if next.byKey[key] != nil {
			next.modify(key).suspended = users
		}
	}
	r.current.Store(&next.catalog)
	r.cfg.Changed() // a suspension can end with a timeout, which nothing else announces
	return affected
}

// capHosts makes the suspended hosts among the local participants speakers, and returns their seats. Those that it
// returned before become hosts again if their suspension has ended.
func (r *Rooms) capHosts(rooms []string, before map[Seat]bool) map[Seat]bool {
	capped, known := make(map[Seat]bool), r.current.Load()
	for _, name := range rooms {
		for _, seat := range r.cfg.Seats(name) {
			if e := known.byName[name]; e == nil || !slices.Contains(e.suspended, r.cfg.Identify(seat).User.ID) {
				continue
			}
			capped[seat] = true
			if own, err := seat.Participant(); err == nil && own.Role == room.Host {
				r.renew(seat, room.Host) // a room ignores the role that the participant has joined with
				r.renew(seat, room.Speaker)
			}
		}
	}
	for seat := range before {
		if capped[seat] {
			continue
		}
		if role, _ := r.RoleFor(seat.Room(), r.cfg.Identify(seat).Identity); role == room.Host {
			r.renew(seat, role)
		}
	}
	return capped
}

// renew changes a participant's role without recording a decision.
func (r *Rooms) renew(seat Seat, role room.Role) {
	j := room.JoinRequest{Role: role, RoleFixed: true}
	if who := r.cfg.Identify(seat); who.Device == "" && who.Network.IsValid() {
		j.Origin = who.Network.String()
	}
	if err := seat.Renew(r.ctx, j); err != nil {
		r.log.Debug("failed to change a participant's role", "room", seat.Room(), "err", err)
	}
}
