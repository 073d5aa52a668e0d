package live

import (
	"context"
	"sync"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"

	"hubbub/cluster"
	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/internal/task"
	"hubbub/room"
)

const (
	// kindSilenced is the event of a [Silenced]. It exists since node.GroupCalls.
	kindSilenced = "silenced"
	// maxSilenced limits the sessions that a node remembers, at about 500 bytes each. The oldest are evicted.
	maxSilenced     = 50_000
	silencedTimeout = 2 * time.Second
)

// Silenced says what silences the participant of a session, which may be nothing any more.
type Silenced struct {
	Session string         `json:"session"`
	Room    string         `json:"room"`
	Version int            `json:"version"` // of the room; it orders the events of a session
	By      room.Silencing `json:"by,omitzero"`
}

// Silencings keeps the demotions and server mutes of temporary rooms on all nodes. A room has only two replicas for
// certain, and needs seconds to replace one under load, so two crashes would otherwise make those users audible. It is
// safe for concurrent use.
type Silencings struct {
	ctx   context.Context
	nodes *cluster.Nodes
	tasks *task.Group

	mu        sync.Mutex // makes Remember atomic
	bySession *lru.Cache[string, Silenced]
}

func newSilencings(ctx context.Context, cfg Config) *Silencings {
	bySession, _ := lru.New[string, Silenced](maxSilenced) // fails only for sizes below 1
	all := &Silencings{ctx: ctx, nodes: cfg.Nodes, tasks: cfg.Tasks, bySession: bySession}
	rpc.Handle(cfg.Nodes, kindSilenced, func(_ context.Context, _ node.Process, s Silenced) (struct{}, error) {
		all.Remember(s)
		return struct{}{}, nil
	})
	return all
}

// Remember keeps what another node knows, unless this one knows something later. It ignores the zero value.
func (all *Silencings) Remember(s Silenced) {
	all.mu.Lock()
	defer all.mu.Unlock()
	known, isKnown := all.bySession.Peek(s.Session)
	isOutdated := isKnown && known.Room == s.Room && known.Version > s.Version
	if s.Session != "" && !isOutdated {
		all.bySession.Add(s.Session, s)
	}
}

// Find returns what is known about the first of some sessions that was ever silenced, or the zero value.
func (all *Silencings) Find(sessions []string) Silenced {
	for _, session := range sessions {
		if s, isKnown := all.bySession.Peek(session); isKnown {
			return s
		}
	}
	return Silenced{}
}

// carriedBy returns what has silenced the sessions that a seat resumes in a room.
func (all *Silencings) carriedBy(seat *Seat, name string) room.Silencing {
	if s := all.Find(seat.ResumedSessions()); s.Room == name && all.isShared() {
		return s.By
	}
	return room.Silencing{}
}

func (all *Silencings) isShared() bool {
	return !all.nodes.IsStandalone() && node.AllHave(all.nodes.Others(), node.GroupCalls)
}

// update sends all nodes a change of what silences a member, which is nothing once they have left. It does not block.
// The room must be locked.
//
//nolint:contextcheck,nolintlint // the event outlives the request; contextcheck reads this directive itself
func (all *Silencings) update(m *member) {
	if all.nodes.IsStandalone() {
		return
	}
	model := m.room.replica.Room()
	now := Silenced{Session: m.seat.session, Room: m.room.name}
	if !m.room.wasPersistent { // otherwise the database has it
		now.By = room.SilencingOf(model, m.who.User)
	}
	known, _ := all.bySession.Peek(now.Session)
	if now.By == known.By || !all.isShared() {
		return
	}
	now.Version = model.Info().Version
	all.bySession.Add(now.Session, now)
	all.tasks.Go(func() {
		ctx, cancel := context.WithTimeout(all.ctx, silencedTimeout)
		defer cancel()
		all.nodes.Broadcast(ctx, kindSilenced, now.Session, now)
	})
}
