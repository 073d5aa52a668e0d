package roomcatalog

import (
	"context"
	"sync/atomic"
	"time"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/cluster/node"
	"hubbub/internal/quota"
	"hubbub/internal/storage"
	"hubbub/internal/storage/behind"
	"hubbub/internal/storage/person"
	"hubbub/room"
	"hubbub/room/live"
	"hubbub/service/voice/roomcatalog/roomdb"
)

const (
	// Per-network rate limit for changes to persistent rooms. Every node reloads each change.
	changesPerSecond = 3
	changeBurst      = 50

	maxDetail = 200 // code points of a moderator's reason
)

// Closed is the audit log action for removing every participant from a room.
const Closed room.Action = "close"

// Decisions applies what moderators decide in persistent rooms, and stores it in the background. It is safe for
// concurrent use.
type Decisions struct {
	*Catalog

	rate      *quota.NetworkLimiter // changes, by network
	decisions *behind.Queue[auditEntry]
	saved     chan struct{} // signals that the other nodes have decisions to load
	lostAt    atomic.Int64  // when a decision was last dropped, in Unix milliseconds
}

func newDecisions(c *Catalog) *Decisions {
	r := &Decisions{
		Catalog: c,
		rate:    quota.NewNetworkLimiter(time.Second/changesPerSecond, changeBurst),
		saved:   make(chan struct{}, 1),
	}
	r.decisions = r.newDecisionQueue()
	return r
}

// auditEntry is a moderator's action in a persistent room. At most one of override, locked and inviting is set.
type auditEntry struct {
	room     int64
	record   roomdb.AuditRecord
	override *roomdb.RoleOverride // applies to record.Target
	locked   *bool
	// inviting sets who may invite.
	inviting *bool
	// isCopy means that another node has made the decision, and writes it to the audit log.
	isCopy bool
}

// previous returns the time of the decision that this entry replaces.
func (a auditEntry) previous(e *entry) time.Time {
	switch {
	case a.override != nil:
		return e.people[a.record.Target.ID].At
	case a.locked != nil:
		return e.LockedAt
	case a.inviting != nil:
		return e.InvitingAt
	}
	return time.Time{}
}

// later returns at, or just after earlier if at is not later, to allow for clock skew between nodes.
func later(at, earlier time.Time) time.Time {
	if at.After(earlier) {
		return at
	}
	return earlier.Add(time.Millisecond)
}

// apply adds an entry's effect to the catalog being built.
func (n *catalogBuilder) apply(a auditEntry) {
	if a.override != nil {
		n.decide(decisionOf(a.room, *a.record.Target, *a.override, a.record.By.ID))
	}
	if e := n.byKey[a.room]; a.locked != nil && e != nil && e.LockedAt.Before(a.record.At) {
		e = n.modify(a.room)
		e.Locked, e.LockedAt = *a.locked, a.record.At
	}
	if e := n.byKey[a.room]; a.inviting != nil && e != nil && e.InvitingAt.Before(a.record.At) {
		e = n.modify(a.room)
		e.Inviting, e.InvitingAt = *a.inviting, a.record.At
	}
}

func decisionOf(of int64, target person.Person, r roomdb.RoleOverride, by string) roomdb.Decision {
	return roomdb.Decision{
		Room: of, User: target.ID, Guest: target.Guest, Role: r.Role, Network: r.Network, At: r.At,
		By: by, Rank: r.Rank, VisitOnly: r.VisitOnly,
	}
}

func (a auditEntry) save(ctx context.Context, q storage.Querier) error {
	if a.override != nil {
		if err := roomdb.Decide(ctx, q, a.room, *a.record.Target, *a.override, a.record.By); err != nil {
			return err
		}
	}
	if a.locked != nil {
		if err := roomdb.Lock(ctx, q, a.room, *a.locked, a.record.At); err != nil {
			return err
		}
	}
	if a.inviting != nil {
		if err := roomdb.AllowInviting(ctx, q, a.room, *a.inviting, a.record.At); err != nil {
			return err
		}
	}
	if a.isCopy {
		return nil
	}
	return roomdb.AppendLog(ctx, q, a.room, a.record)
}

// MayChange charges a change to the rate limit and returns an error if it is exceeded. Ephemeral rooms are exempt.
func (r *Decisions) MayChange(name string, by quota.Key) error {
	if r.current.Load().byName[name] == nil {
		return nil
	}
	return r.charge(by)
}

// charge counts a change against the rate limit of the caller's network.
func (r *Decisions) charge(by quota.Key) error {
	if wait := r.rate.Admit(time.Now(), by.Network); wait > 0 {
		return wire.RateLimited(wait)
	}
	return nil
}

// Moderated persists a moderator's action in a persistent room, so that it outlasts the room becoming empty. target is
// the participant before the action, or the zero Person for the room itself. at is the request's time in the room. It
// does not block on the database.
func (r *Decisions) Moderated(
	name string, by identity.Identity, o room.ModerationRequest, target live.Person, reason string, at time.Time,
) {
	e := r.current.Load().byName[name]
	if e == nil {
		return
	}
	a := auditEntry{
		room:   e.Key,
		record: roomdb.AuditRecord{By: caller.PersonOf(by), Action: string(o.Action), Detail: shorten(reason), At: at},
	}
	switch o.Action {
	case room.LowerHand:
		return // treated like lowering one's own hand
	case room.MuteEveryone, room.MoveEveryone, Closed:
		r.enqueue(a)
		return
	case room.Lock, room.Unlock:
		a.locked = new(o.Action == room.Lock)
		r.enqueue(a)
		return
	case room.OpenInvites, room.CloseInvites:
		a.inviting = new(o.Action == room.OpenInvites)
		r.enqueue(a)
		return
	default:
	}
	a.record.Target = &person.Person{ID: target.User, Name: target.Name, Guest: target.Guest}
	switch {
	case o.Action == room.Ban:
		a.override = &roomdb.RoleOverride{Role: roleBanned, Network: target.Origin}
	case o.Action == room.SetRole && e.keepsIssuer(target.User, string(o.Role), o.Rank):
	case o.Action == room.SetRole && target.User != by.User.ID: // a host who steps down does so only for this visit
		a.override = &roomdb.RoleOverride{Role: string(o.Role)}
		if o.Role == room.Listener || target.Guest {
			a.override.Network = target.Origin
		}
	}
	if a.override != nil {
		previous := e.people[target.User]
		a.override.VisitOnly = previous.Role == "" || previous.VisitOnly
		a.override.Rank = e.rankAfter(target.User, string(target.Role), a.override.Role, o.Rank)
	}
	if o.Action == room.SetRole {
		a.record.Detail = string(o.Role)
	}
	r.enqueue(a)
	if o.Action == room.Ban {
		r.cfg.Tasks.Go(func() { r.announceMember(r.ctx, e, by, target.User) })
	}
}

// purged records in a persistent room's audit log that a user's recent messages were deleted there. It does not block
// on the database.
func (r *Decisions) purged(name string, by identity.Identity, user string) {
	if e := r.current.Load().byName[name]; e != nil {
		r.enqueue(auditEntry{room: e.Key, record: roomdb.AuditRecord{
			By: caller.PersonOf(by), Action: "purge", Target: &person.Person{ID: user}, At: nowMillis(),
		}})
	}
}

// enqueue applies an entry immediately and queues it for the database.
func (r *Decisions) enqueue(a auditEntry) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if e := r.current.Load().byKey[a.room]; e != nil {
		a.record.At = later(a.record.At, a.previous(e))
	}
	if a.override != nil {
		a.override.At = a.record.At
	}
	r.applyNow(a)
	receipt, accepted := r.decisions.Add(a)
	if !accepted {
		r.lostAt.Store(time.Now().UnixMilli())
	}
	r.copyUnlessSaved(a, receipt)
}

// applyNow publishes a catalog with an entry. r.mu is held.
func (r *Decisions) applyNow(a auditEntry) {
	next := newCatalogBuilder(r.current.Load())
	next.apply(a)
	r.current.Store(&next.catalog)
	r.cfg.Changed()
}

// kindRoleOverride notifies a node of a decision about a user who may be in one of its rooms.
const kindRoleOverride = "room ruling"

type roleOverrideRequest struct {
	Room   string            `json:"room"`
	Ruling room.RoleOverride `json:"ruling"`
}

func (r *Decisions) handleRoleOverride(_ context.Context, _ node.Process, n roleOverrideRequest) (struct{}, error) {
	r.cfg.Moderation.ApplyOverride(n.Room, n.Ruling)
	return struct{}{}, nil
}

// applyLive applies a decision to the live room, on whichever node owns it.
func (r *Decisions) applyLive(ctx context.Context, name string, d roomdb.Decision) {
	override := room.RoleOverride{Role: room.Role(d.Role), Decision: room.Decision{
		User: d.User, Origin: d.Network, State: moderationState(d.Role), Time: d.At, Rank: d.Rank,
	}}
	if override.State == room.StateUnrestricted {
		override.State, override.Rank = room.StateUnbanned, 0
	}
	switch d.Role {
	case "":
		override.Role = r.defaultRole(ctx, name, d.User, d.Guest)
	case roleBanned:
		override.Role = ""
	}
	if r.cfg.Moderation.ApplyOverride(name, override) || r.cfg.Nodes.IsStandalone() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, rpcTimeout)
	defer cancel()
	r.cfg.Nodes.Broadcast(ctx, kindRoleOverride, name, roleOverrideRequest{Room: name, Ruling: override})
}

// nowMillis returns the current time at the database's millisecond precision.
func nowMillis() time.Time { return time.UnixMilli(time.Now().UnixMilli()) }

// shorten truncates text to maxDetail code points.
func shorten(text string) string {
	n := 0
	for i := range text {
		if n == maxDetail {
			return text[:i]
		}
		n++
	}
	return text
}
