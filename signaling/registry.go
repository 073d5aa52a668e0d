package signaling

import (
	"container/list"
	"slices"
	"sync"
	"time"

	"hubbub/api/online"
	"hubbub/internal/quota"
	"hubbub/internal/task"
)

// Capacity limits of the registry.
const (
	maxConnections = 20_000
	maxSeated      = 20_000 // sessions in their grace period that are in a room
	maxUnseated    = 5_000  // those not in a room, whose clients lose little
)

// registry holds this node's resumable sessions. Connected ones are also clients of the hub. It is safe for concurrent
// use.
type registry struct {
	hub      *online.Hub
	mu       sync.Mutex
	sessions map[string]*session // by session id
	// broken lists the disconnected sessions in order of disconnection, and so of expiry.
	broken           *list.List
	seated, unseated *quota.Pool // permits for broken
	// newlyBroken is signaled when a session is added to broken.
	newlyBroken chan struct{}
}

func newRegistry(hub *online.Hub) *registry {
	return &registry{
		hub:         hub,
		sessions:    make(map[string]*session),
		broken:      list.New(),
		seated:      quota.NewPool(maxSeated),
		unseated:    quota.NewPool(maxUnseated),
		newlyBroken: make(chan struct{}, 1),
	}
}

// add registers a session that has just connected.
func (g *registry) add(s *session) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	if err := g.hub.Join(s.client); err != nil {
		return err
	}
	g.sessions[s.id] = s
	return nil
}

// find returns a session that may still be resumed, or nil.
func (g *registry) find(id string) *session {
	g.mu.Lock()
	s := g.sessions[id]
	g.mu.Unlock()
	if s == nil || s.isVoid() {
		return nil
	}
	return s
}

// forget removes a session that can no longer be resumed. It stays in the hub while it is connected.
func (g *registry) forget(s *session) {
	g.mu.Lock()
	defer g.mu.Unlock()
	delete(g.sessions, s.id)
	g.endWaiting(s)
}

// endWaiting removes a session from broken, if present. The caller must hold g.mu.
func (g *registry) endWaiting(s *session) {
	if s.waits == nil {
		return
	}
	g.broken.Remove(s.waits)
	s.waits = nil
	s.permits.Release(s.QuotaKey(), 1)
	g.hub.Forget(s.client)
}

// disconnected records a session's disconnect and reports whether it is held for resumption, which requires mayResume
// and a permit for its network and user.
func (g *registry) disconnected(s *session, mayResume bool) (waits bool) {
	permits := g.unseated
	if s.seat.MayHaveParticipant() {
		permits = g.seated
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	waits = g.sessions[s.id] != nil && mayResume && permits.Acquire(s.QuotaKey(), 1)
	g.hub.Leave(s.client, waits)
	if !waits {
		delete(g.sessions, s.id)
		return false
	}
	s.waits, s.permits = g.broken.PushBack(s), permits
	task.Wake(g.newlyBroken)
	return true
}

// abandoned reports whether a session is in its grace period and no other session is resuming it.
func (g *registry) abandoned(s *session) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	isContinued := func(c *online.Client) bool { return sessionOf(c.Seat).seat.Resumes(s.seat) }
	return s.waits != nil && !slices.ContainsFunc(g.hub.Of(s.User.ID), isContinued)
}

// expired removes and returns the sessions that disconnected at or before brokenBy. next is the earliest remaining
// disconnect time, or zero.
func (g *registry) expired(brokenBy time.Time) (gone []*session, next time.Time) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for e := g.broken.Front(); e != nil; e = g.broken.Front() {
		s := e.Value.(*session)
		if at := s.brokenAt(); at.After(brokenBy) {
			return gone, at
		}
		g.endWaiting(s)
		delete(g.sessions, s.id)
		gone = append(gone, s)
	}
	return gone, time.Time{}
}

// size counts the sessions.
func (g *registry) size() int {
	g.mu.Lock()
	defer g.mu.Unlock()
	return len(g.sessions)
}
