package roomcatalog

import (
	"context"
	"sync/atomic"

	"hubbub/api/online"
	"hubbub/room"
)

// admittedKey attaches to a client the identity with which it was last admitted to its room.
type admittedKey struct{}

func admittedAs(c *online.Client) *atomic.Pointer[Viewer] {
	return c.Attached(admittedKey{}, func() any { return new(atomic.Pointer[Viewer]) }).(*atomic.Pointer[Viewer])
}

func (r *Rooms) joined(_ context.Context, c *online.Client, name string, _ bool) {
	admittedAs(c).Store(&Viewer{Identity: c.Identify(), Network: c.Network})
	r.SendSettings(c.Seat, name)
}

// grantsChanged removes a participant whose access came with rights that they have lost, such as a moderator's. An
// invited guest who signs up stays.
func (r *Rooms) grantsChanged(c *online.Client) {
	now := Viewer{Identity: c.Identify(), Network: c.Network}
	before, e := admittedAs(c).Swap(&now), r.current.Load().byName[c.Seat.Room()]
	if before != nil && !before.Guest && e != nil && e.admits(*before) && !e.admits(now) {
		r.cfg.Tasks.Go(func() { r.expel(e.Name, now.User.ID) })
	}
}

// expelRevoked removes the local participants whose role was their access to a room. A ban removes them by itself, and
// those present stay when only `enter` changes.
func (r *Rooms) expelRevoked(before, after *entry) {
	if before == nil || after == nil || before.Key != after.Key || before.Enter != after.Enter {
		return
	}
	for _, seat := range r.cfg.Seats(after.Name) {
		who := r.cfg.Identify(seat)
		erased := after.people[who.User.ID].By == "" // their sessions end with the account
		if before.admits(who) && !after.admits(who) && !after.bans(who.Identity, who.Network) && !erased {
			r.cfg.Tasks.Go(func() { r.expel(after.Name, who.User.ID) })
		}
	}
}

func (r *Rooms) expel(name, user string) {
	if _, _, err := r.cfg.Moderation.Moderate(
		r.ctx,
		name,
		user,
		room.ModerationRequest{Action: room.Remove},
	); err != nil {
		r.log.Debug("failed to remove a participant who has lost access", "room", name, "err", err)
	}
}
