package signaling

import (
	"cmp"
	"context"
	"log/slog"
	"net/netip"
	"sync/atomic"
	"time"

	"hubbub/api/identity"
	"hubbub/api/online"
	"hubbub/api/wire"
	"hubbub/cluster/rpc"
	"hubbub/internal/accesslog"
	"hubbub/internal/task"
	"hubbub/room"
	"hubbub/room/live"
)

// Sessions begins, resumes and ends the sessions of this node's clients. Safe for concurrent use.
type Sessions struct {
	auth     *Auth
	rooms    *live.Rooms
	catalog  Catalog
	hooks    hooks // set by [Server.Install]
	hub      *online.Hub
	registry *registry
	ended    endedSessions
	tokens   *identity.Tokens
	presence Presence // nil if the nodes share no store
	nodes    Cluster
	erasing  func(user string) // see [Features]

	lastClaim  atomic.Int64 // the stamp of the last voice claim made here
	pastClaims *pastClaims

	grace     time.Duration // grace period for resuming a broken connection
	unlimited bool          // sessions are exempt from quotas

	ctx   context.Context // canceled at shutdown
	tasks *task.Group
	guard *task.Guard
	log   *slog.Logger
	// journal is the access log.
	journal *accesslog.Logger

	resumes *task.Turns // in a cluster

	intake MediaIntake
	pauses claimCatchUp

	invited chan struct{} // signals a new session by invitation
}

// newSessions creates a server's session manager and registers its RPC handlers.
func newSessions(ctx context.Context, cfg Config, auth *Auth) *Sessions {
	ss := &Sessions{
		auth:       auth,
		rooms:      cfg.Rooms,
		catalog:    cfg.Catalog,
		hub:        cfg.Hub,
		registry:   newRegistry(cfg.Hub),
		pastClaims: newPastClaims(maxPastClaims),
		resumes:    task.NewTurns(maxResumes, resumeTime),
		tokens:     cfg.Tokens,
		presence:   cfg.Presence,
		nodes:      cfg.Nodes,
		intake:     cfg.Intake,
		grace:      cfg.Grace,
		unlimited:  cfg.Unlimited,
		ctx:        ctx,
		tasks:      cfg.Tasks,
		guard:      cfg.Guard,
		log:        cfg.Logger,
		journal:    accesslog.New(cfg.Logger),
	}
	ss.invited = make(chan struct{}, 1)
	ss.tasks.Loop(ctx, func() { ss.watchInvitations(ctx) })
	rpc.Handle(ss.nodes, kindSession, ss.handleSession)
	rpc.Handle(ss.nodes, kindEnded, ss.handleEnded)
	rpc.Handle(ss.nodes, kindClaim, ss.handleClaim)
	rpc.Handle(ss.nodes, kindRecentClaims, ss.handleRecentClaims)
	ss.tasks.Loop(ctx, ss.sweep)
	return ss
}

// newSession makes the session of a connection, or of an HTTP request if c is nil.
func (ss *Sessions) newSession(
	who identity.Identity, continues live.Origin, network netip.Prefix, c *wire.Conn,
) *session {
	s := &session{
		Identity: who, sessions: ss, id: identity.NewID(), network: network,
	}
	s.seat = live.NewSeat(s.id, s, continues)
	s.client = &online.Client{
		Session: s.id, Lineage: cmp.Or(continues.Lineage, s.id), User: who.User.ID, Network: network, Seat: s.seat,
		Identify: s.identity,
	}
	if c != nil {
		s.client.Conn = c
		s.conn.Store(c)
	}
	return s
}

// begin registers a session, which makes its user reachable.
func (ss *Sessions) begin(ctx context.Context, s *session) error {
	if err := ss.registry.add(s); err != nil {
		return err
	}
	// After add, so that a concurrent ban either finds the session or is found here.
	if err := ss.auth.CheckBan(s.identity()); err != nil {
		ss.disconnected(s, left)
		return err
	}
	ss.expireLater(s)
	ss.setRoom(ctx, s, "")
	return nil
}

// setRoom publishes a session's room to presence. A failure is only logged, since rooms work without presence.
func (ss *Sessions) setRoom(ctx context.Context, s *session, room string) {
	if ss.presence == nil {
		return
	}
	err := ss.presence.Put(ctx, online.Session{
		ID: s.id, User: s.User.ID, Name: s.identity().User.Name, Room: room,
	})
	if err != nil {
		ss.log.Warn("failed to write presence", "session", s.id, "err", err)
	}
}

// entered is called after a session has joined a room. It ends the sessions that this one resumes.
func (ss *Sessions) entered(ctx context.Context, s *session, name string) {
	ss.setRoom(ctx, s, name)
	origin := s.seat.TakeOrigin()
	if origin.Seat != nil {
		ss.retire(sessionOf(origin.Seat))
	}
	ss.retireElsewhere(s.User.ID, origin.Sessions)
	ss.hooks.joined(ctx, s.client, name, origin.Seat != nil || len(origin.Sessions) > 0)
}

// disconnected holds a disconnected session for the grace period, or ends it.
func (ss *Sessions) disconnected(s *session, how disconnectKind) {
	resumable := s.disconnect(time.Now())
	ss.hooks.disconnected(s.client)
	s.seat.StopDraining()
	if ss.registry.disconnected(s, resumable && how != left) {
		s.seat.Disconnect()
		if how == reloading {
			ss.awaitReload(s)
		}
		return
	}
	if how == left {
		ss.broadcastEnded(s.id)
	}
	s.seat.Abandon()
	ss.end(s)
}

// awaitReload ends a session whose page has not reloaded within a sixth of the grace period. In a call it waits half of
// it: phones reload slowly, and the call would end for the other party too.
func (ss *Sessions) awaitReload(s *session) {
	timeout := ss.grace / 6
	if room.IsCall(s.seat.Room()) {
		timeout = ss.grace / 2
	}
	ss.tasks.Go(func() {
		timer := time.NewTimer(timeout)
		defer timer.Stop()
		select {
		case <-timer.C:
		case <-ss.ctx.Done():
			return
		}
		if ss.registry.abandoned(s) {
			ss.broadcastEnded(s.id)
			ss.retire(s)
		}
	})
}

// sweep ends sessions whose grace period has expired.
func (ss *Sessions) sweep() {
	timer := time.NewTimer(ss.grace)
	defer timer.Stop()
	for {
		select {
		case <-ss.ctx.Done():
			return
		case <-ss.registry.newlyBroken:
		case <-timer.C:
		}
		gone, next := ss.registry.expired(time.Now().Add(-ss.grace))
		for _, s := range gone {
			ss.broadcastEnded(s.id)
			ss.end(s)
		}
		if !next.IsZero() {
			timer.Reset(time.Until(next.Add(ss.grace)))
		}
	}
}

// expireLater schedules the session's end at token expiry. It is called again after a renewal.
func (ss *Sessions) expireLater(s *session) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.expiry != nil {
		s.expiry.Stop()
	}
	if s.Expires.IsZero() {
		return
	}
	expire := func() {
		s.invalidate()
		s.close(closeExpired)
		ss.retire(s) // if it has no connection
	}
	ends := s.Expires
	left := time.Until(ends)
	lead := min(left/8, mostRenewalLead)
	if s.Guest || left < leastRenewable {
		s.expiry = time.AfterFunc(left, func() { ss.guard.Run(expire) })
		return
	}
	s.expiry = time.AfterFunc(left-lead, func() {
		ss.guard.Run(func() {
			s.mu.Lock()
			renewed := s.Expires != ends
			if !renewed {
				s.expiry = time.AfterFunc(lead, func() { ss.guard.Run(expire) })
			}
			s.mu.Unlock()
			if !renewed {
				s.askToReconnect("token", lead)
			}
		})
	})
}

// Older clients do not support renew and fetch a fresh token for each connection. They are asked to reconnect when an
// eighth of the token's lifetime is left, but at most mostRenewalLead before expiry. Sessions shorter than
// leastRenewable just expire.
const (
	mostRenewalLead = 10 * time.Second
	leastRenewable  = 8 * time.Second
)

// retire invalidates a session that another one has resumed. If it is still connected, it stays as a separate device.
func (ss *Sessions) retire(s *session) {
	s.invalidate()
	if s.Connected() {
		return
	}
	s.seat.Abandon()
	ss.end(s)
}

// end forgets a session that can no longer be resumed.
func (ss *Sessions) end(s *session) {
	s.invalidate()
	s.cancelExpiry()
	ss.registry.forget(s)
	s.seat.Expire()
	if ss.presence != nil {
		if err := ss.presence.Remove(ss.ctx, s.id); err != nil {
			ss.log.Warn("failed to remove presence", "session", s.id, "err", err)
		}
	}
	ss.hooks.ended(s.client)
}

// inRoom returns the local sessions in a room. It skips participants without a session, which any [live.Client] can
// add.
func (ss *Sessions) inRoom(room string) []*session {
	seats := ss.rooms.Seats(room)
	in := make([]*session, 0, len(seats))
	for _, seat := range seats {
		if s, ok := seat.Client().(*session); ok {
			in = append(in, s)
		}
	}
	return in
}

// ClientsIn returns the connections that have a participant in a room.
func (ss *Sessions) ClientsIn(room string) []*online.Client {
	all := ss.inRoom(room)
	in := make([]*online.Client, 0, len(all))
	for _, s := range all {
		if s.Connected() {
			in = append(in, s.client)
		}
	}
	return in
}

// MembersOf returns the local clients in a room, including disconnected ones.
func (ss *Sessions) MembersOf(room string) []*online.Client {
	all := ss.inRoom(room)
	in := make([]*online.Client, len(all))
	for i, s := range all {
		in[i] = s.client
	}
	return in
}

// Clear takes all local sessions out of a room. It waits for the room's owner node.
func (ss *Sessions) Clear(room string) {
	for _, s := range ss.inRoom(room) {
		if s.seat.Leave(ss.ctx, room) && s.Connected() {
			ss.setRoom(ss.ctx, s, "")
		}
	}
}
