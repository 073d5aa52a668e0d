package signaling

import (
	"container/list"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/online"
	"hubbub/api/wire"
	"hubbub/internal/quota"
	"hubbub/room"
	"hubbub/room/live"
)

// session is one successful connect: a user on one device. It outlives its connection by the grace period.
type session struct {
	// Identity changes only with a newer token: while mu is held, on the goroutine that serves the
	// connection's requests. That goroutine reads it without mu.
	identity.Identity

	sessions *Sessions
	id       string
	// network is the client's source network, which its quotas are charged to. It is the zero Prefix behind a proxy
	// missing from --trusted-proxies.
	network netip.Prefix
	conn    atomic.Pointer[wire.Conn] // nil once the connection has ended
	seat    *live.Seat
	client  *online.Client
	batched bool            // batch participant changes in large rooms
	voice   *exclusiveVoice // nil unless the client has opted in
	banned  atomic.Bool     // from its room
	listed  atomic.Bool     // as a user of its invitation

	// These two are set while the session awaits a resume. The registry's lock guards them.
	waits   *list.Element // in registry.broken
	permits *quota.Pool   // the session holds one of its permits

	mu     sync.Mutex
	expiry *time.Timer // fires at token expiry; nil before begin, or if the token never expires
	void   bool        // the session cannot be resumed any more
	// newer is a pending identity update that adopt has yet to apply, or nil.
	newer  *identity.Identity
	broken time.Time // disconnect time; zero while connected
}

// identity returns the current identity, including a pending update. Any goroutine may call it.
func (s *session) identity() identity.Identity {
	s.mu.Lock()
	defer s.mu.Unlock()
	who := s.Identity
	if s.newer != nil {
		who.Renew(*s.newer)
	}
	return who
}

// change queues an identity update. The connection's goroutine applies it before the next request.
func (s *session) change(now identity.Identity) {
	s.mu.Lock()
	s.newer = &now
	s.mu.Unlock()
	s.sessions.hooks.grantsChanged(s.client)
}

// adopt applies the pending identity update.
func (s *session) adopt() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.newer != nil {
		s.Renew(*s.newer)
		s.newer = nil
	}
}

// renew applies the grants and expiry of a newer token: see [Identity.Renew].
func (s *session) renew(newer identity.Identity) bool {
	s.mu.Lock()
	renewed := s.Renew(newer)
	s.mu.Unlock()
	s.sessions.hooks.grantsChanged(s.client)
	return renewed
}

// resumeToken lets a client resume the session on any node.
func (s *session) resumeToken() (string, error) { return s.resumeTokenFor(s.Identity) }

// resumeTokenFor is resumeToken with different grants.
func (s *session) resumeTokenFor(who identity.Identity) (string, error) {
	return s.sessions.tokens.SignResume(identity.Resume{
		Identity: who, ID: s.id, Lineage: s.client.Lineage, Continues: s.seat.ResumedSessions(),
		Node: s.sessions.nodes.Self(),
	})
}

// QuotaKey implements [live.Client]. It returns the network and user that the session's quotas are charged to.
func (s *session) QuotaKey() quota.Key {
	if s.sessions.unlimited {
		return quota.Key{}
	}
	return quota.Key{Network: s.network, User: s.User.ID}
}

// joinRequest builds the session's request to join a room.
func (s *session) joinRequest(name string) room.JoinRequest {
	return s.sessions.JoinRequest(name, s.Identity, s.network)
}

// JoinRequest builds the join request of a user on the given network.
func (ss *Sessions) JoinRequest(name string, who identity.Identity, from netip.Prefix) room.JoinRequest {
	hasAccount := who.Device != ""
	j := room.JoinRequest{
		User:      who.User.ID,
		Name:      who.User.Name,
		Role:      who.Grants.Role,
		RoleFixed: !who.Guest && !hasAccount,
		Admin:     who.Grants.Admin,
		Since:     who.Since,
	}
	if who.Bot { // a bot never becomes host by joining first
		j.RoleFixed = true
	}
	if !hasAccount { // accounts are identified by user ID, not by network
		j.Origin = originOf(from)
	}
	if room.IsCall(name) {
		j.Role, j.RoleFixed = room.Speaker, true // both are equals in a call
	} else if role, persistent := ss.catalog.RoleFor(name, who); persistent {
		j.Role, j.RoleFixed = role, !who.Guest
		if j.RoleFixed {
			j.DefaultSince = ss.catalog.DefaultSince(name, who)
		}
	}
	return j
}

// originOf formats a network for [room.JoinRequest].
func originOf(network netip.Prefix) string {
	if !network.IsValid() {
		return ""
	}
	return network.String()
}

// expiresOnWire is the session's expiry in Unix milliseconds, or 0 for never.
func (s *session) expiresOnWire() int64 {
	if s.Expires.IsZero() {
		return 0
	}
	return s.Expires.UnixMilli()
}

// Connected implements [live.Client].
func (s *session) Connected() bool { return s.conn.Load() != nil }

// Notify implements [live.Client]. While disconnected, frames are dropped: the client gets a snapshot on resume.
func (s *session) Notify(frame []byte) {
	if c := s.conn.Load(); c != nil {
		c.Send(frame)
	}
}

// AcceptsBatches implements [live.Client].
func (s *session) AcceptsBatches() bool { return s.batched }

// close ends the session's connection, if it has one.
func (s *session) close(status wire.Status) {
	if c := s.conn.Load(); c != nil {
		c.Close(status)
	}
}

// Replaced implements [live.Client]. The session is invalidated before anyone is notified, or the client could briefly
// resume it.
func (s *session) Replaced() {
	s.invalidate()
	s.close(closeReplaced)
}

// Removed implements [live.Client]. The session is invalidated first, as in Replaced.
func (s *session) Removed() { s.evict(closeRemoved) }

// RoomClosed implements [live.CloseListener].
func (s *session) RoomClosed() { s.evict(closeRoomClosed) }

// KeyChanged implements [live.KeyHolder].
func (s *session) KeyChanged() { s.evict(closeKeyChanged) }

func (s *session) evict(status wire.Status) {
	// After a ban or a key change, join refuses the user with more detail.
	if status.Code == closeRemoved.Code && status != closeKeyChanged && !s.banned.Load() {
		s.sessions.ended.remember(status.Text, s.id)
	}
	s.invalidate()
	s.close(status)
	s.sessions.broadcastEnded(s.id)
}

// LeftRoom implements [live.Client].
func (s *session) LeftRoom(name string, reason room.LeaveReason) {
	s.sessions.journal.Write(s.network, "left", "room", name, "user", s.User.ID, "name", s.identity().User.Name,
		"reason", reason, "session", s.id)
	s.banned.Store(reason == room.Banned)
	if reason == room.TimedOut { // a client that is connected after all must learn of it, and joins again
		s.evict(closeElsewhere)
	}
}

// Ended implements [live.Client].
func (s *session) Ended() { s.sessions.end(s) }

// LiveSeat returns the implementation of a seat. Every [caller.Seat] in the server has this one.
func LiveSeat(seat caller.Seat) *live.Seat { return seat.(*live.Seat) }

// sessionOf returns the session of a seat that belongs to an [online.Client]. A seat taken from a room may have
// another kind of [live.Client]; see [Sessions.inRoom].
func sessionOf(seat caller.Seat) *session { return LiveSeat(seat).Client().(*session) }

// ViewerOf returns the current user of a seat. A participant without a session has no grants. It does not block.
func ViewerOf(seat caller.Seat) caller.Viewer {
	if s, ok := LiveSeat(seat).Client().(*session); ok {
		return caller.Viewer{Identity: s.identity(), Network: s.network}
	}
	return caller.Viewer{}
}

// cancelExpiry stops the timer of a session that has ended.
func (s *session) cancelExpiry() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.expiry != nil {
		s.expiry.Stop()
	}
}

// invalidate keeps the session from being resumed.
func (s *session) invalidate() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.void = true
}

func (s *session) isVoid() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.void
}

// brokenAt returns when the connection ended.
func (s *session) brokenAt() time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.broken
}

// disconnect records the disconnect time and reports whether the session is still resumable.
func (s *session) disconnect(now time.Time) (resumable bool) {
	s.conn.Store(nil)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.broken = now
	return !s.void
}
