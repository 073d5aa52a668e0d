package live

import (
	"slices"
	"sync"
	"sync/atomic"

	"hubbub/room"
	"hubbub/room/replica"
	"hubbub/sfu"
)

// Seat is a session's handle to the rooms of this node. A session is in at most one room. Outside a room, methods
// return replica.ErrNotSeated. It is safe for concurrent use.
type Seat struct {
	session string // id
	client  Client
	gate    *Gate // nil: only the participant's state controls forwarding

	separateScreenAudio bool // see SeparateScreenAudio

	agent      atomic.Bool              // see BecomeAgent
	withheld   atomic.Bool              // see Withhold
	acceptsMix atomic.Bool              // see AcceptMix
	watched    atomic.Pointer[watching] // see Watch; nil until it is called
	spare      atomic.Pointer[media]    // see Rooms.KeepMedia; the SFU closes it unless a join takes it

	mu        sync.Mutex
	member    *member // nil outside of a room
	origin    Origin  // the sessions that this one resumes, until it joins a room
	migrating bool    // the client was asked to migrate to another node
	draining  *drainingMedia
	reason    room.LeaveReason // see SetLeaveReason
}

// Origin identifies the earlier sessions that a new session resumes. It is zero for a fresh session.
type Origin struct {
	// Lineage is the ID of the first session in the chain of resumes.
	Lineage string

	Seat *Seat // of the resumed session, if it was on this node
	// between lists the local sessions after Seat that never joined a room, newest first. Their joins may still be in
	// flight.
	between []string
	// Sessions lists sessions on other nodes, newest first.
	Sessions []string
	Lost     bool // the node of the newest session is gone
}

// NewSeat creates the seat of a new session.
func NewSeat(session string, c Client, o Origin) *Seat {
	return &Seat{session: session, client: c, origin: o}
}

// Client returns the session that has the seat.
func (s *Seat) Client() Client { return s.client }

// Connected reports whether the seat's client has a connection.
func (s *Seat) Connected() bool { return s.client.Connected() }

// Notify queues a frame for the seat's client, or drops it while disconnected.
func (s *Seat) Notify(frame []byte) { s.client.Notify(frame) }

// NextOrigin returns the Origin for a session that resumes this one. If this session has not joined a room yet, its own
// origin is passed on.
func (s *Seat) NextOrigin() Origin {
	s.mu.Lock()
	defer s.mu.Unlock()
	next := s.origin
	if s.member != nil || next.Seat == nil {
		next.Seat, next.between = s, nil
	} else {
		next.between = append([]string{s.session}, next.between[:min(len(next.between), maxBetween-1)]...)
	}
	return next
}

const (
	// maxResumed limits a chain of sessions that each disconnected before joining a room.
	maxResumed = 8
	// maxBetween is the part of maxResumed available to Origin.between.
	maxBetween = 3
)

// ResumedSessions returns the IDs of the sessions whose participant this one may take over, newest first.
func (s *Seat) ResumedSessions() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	ids := slices.Clone(s.origin.between)
	if s.origin.Seat != nil {
		ids = append(ids, s.origin.Seat.session)
	}
	ids = append(ids, s.origin.Sessions...)
	return ids[:min(len(ids), maxResumed)]
}

// Resumes reports whether this session resumed other, directly or through intermediate sessions.
func (s *Seat) Resumes(other *Seat) bool { return slices.Contains(s.ResumedSessions(), other.session) }

// TakeOrigin returns and clears the seat's origin.
func (s *Seat) TakeOrigin() Origin {
	s.mu.Lock()
	defer s.mu.Unlock()
	o := s.origin
	s.origin = Origin{}
	return o
}

// isFromLostNode reports whether the resumed session's node is gone.
func (s *Seat) isFromLostNode() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.origin.Lost
}

// MayHaveParticipant reports whether resuming this session may find a participant.
func (s *Seat) MayHaveParticipant() bool {
	s.mu.Lock()
	has, previous := s.member != nil || len(s.origin.Sessions) > 0, s.origin.Seat
	s.mu.Unlock()
	return has || previous != nil && previous.current() != nil
}

// current returns the session's member, or nil outside a room. The result may be stale immediately; see
// [liveRoom.check].
func (s *Seat) current() *member {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.member
}

func (s *Seat) setMember(m *member) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.member = m
}

// vacate clears the session's member if it is still m.
func (s *Seat) vacate(m *member) {
	s.mu.Lock()
	vacated := s.member == m
	if vacated {
		s.member = nil
	}
	s.mu.Unlock()
	if vacated {
		s.watched.Store(nil)
		m.room.rooms.observe(func(o Observer) { o.Vacated(s) })
		m.changed()
	}
}

// SetLeaveReason sets the reason that the room reports after Leave or Abandon, for a session that the server ends.
func (s *Seat) SetLeaveReason(reason room.LeaveReason) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.reason = reason
}

// requestFor returns a command without parameters for the session's participant.
func (s *Seat) requestFor(m *member, kind replica.Kind) *request {
	command := replica.Command{Kind: kind, Participant: m.id, Session: s.session}
	if kind == replica.Leave {
		s.mu.Lock()
		command.Reason = s.reason
		s.mu.Unlock()
	}
	return &request{command: command}
}

// MarkMigrating records that the client was asked to reconnect to another node.
func (s *Seat) MarkMigrating() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.migrating = true
}

func (s *Seat) isMigrating() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.migrating
}

// drainingMedia is the old media of a client that migrated to another node on request. It keeps flowing until the new
// media connects.
type drainingMedia struct {
	peer *sfu.Peer // nil without media
	room *liveRoom
}

func (d *drainingMedia) end() {
	d.room.do(func() {
		d.room.draining--
		d.room.dropPeer(d.peer)
	})
}

// drain keeps media flowing after the participant moved to another node. It returns nil if the client was not asked to
// migrate or has disconnected. A session has at most one draining connection; any previous one is returned as before,
// and the caller must end it without holding a room lock.
func (s *Seat) drain(p *sfu.Peer, in *liveRoom) (media, before *drainingMedia) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.migrating || !s.client.Connected() {
		return nil, nil
	}
	before = s.draining
	s.draining = &drainingMedia{peer: p, room: in}
	return s.draining, before
}

// StopDraining closes any draining media. Call it when the session disconnects.
func (s *Seat) StopDraining() {
	s.mu.Lock()
	media := s.draining
	s.mu.Unlock()
	if media != nil {
		s.stopDraining(media)
	}
}

// stopDraining closes media unless it is already closed.
func (s *Seat) stopDraining(media *drainingMedia) {
	s.mu.Lock()
	current := s.draining == media
	if current {
		s.draining = nil
	}
	s.mu.Unlock()
	if current {
		media.end()
	}
}
