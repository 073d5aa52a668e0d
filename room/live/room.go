package live

import (
	"errors"
	"sync"
	"time"

	"hubbub/internal/quota"
	"hubbub/room"
	"hubbub/room/replica"
	"hubbub/sfu"
)

// errRoomEnded means that a room ended between lookup and locking. The caller opens a new room and retries.
var errRoomEnded = errors.New("the room has ended")

// liveRoom is a room on this node: a replica, the local participants and their media router.
//
// A participant's request goes to the owner node as a command. Its outcome reaches deliver in the same order on every
// node with participants in the room. It is safe for concurrent use.
type liveRoom struct {
	name   string
	rooms  *Rooms
	opener quota.Key // charged for the room's permit on this node
	permit *quota.Pool

	mu sync.Mutex
	// replica is that of the core: the state delivered to local participants. It is nil until the owner is located.
	replica   *replica.Replica
	members   map[string]*member // local participants by ID
	unbatched map[string]*member // members whose clients do not accept batches
	batch     batch              // pending events for the other members
	fanout    fanout             // of the last batch
	requests  requests
	snapshot  snapshot
	memory    reservation
	indexed   map[string]struct{} // the users that Rooms.users lists for this room

	replication replicating

	router   *sfu.Router
	relays   relays
	draining int // participants who moved to another node but still have media here

	features features
	stalls   stallWatch

	deferred []func() // run before the lock is released
	unlocked []func() // run in order after the lock is released
	ended    bool

	wasPersistent bool // when the policy was last read
}

func (rs *Rooms) newRoom(name string, opener quota.Key, permit *quota.Pool) *liveRoom {
	r := &liveRoom{
		name:      name,
		rooms:     rs,
		opener:    opener,
		permit:    permit,
		router:    rs.cfg.SFU.NewRouter(),
		members:   make(map[string]*member),
		unbatched: make(map[string]*member),
		indexed:   make(map[string]struct{}),
		memory:    reservation{pool: rs.memory, key: opener},
	}
	r.relays.room = r
	r.features.attach(r)
	r.startCore()
	return r
}

func (r *liveRoom) newReplica(now time.Time) *replica.Replica {
	settings, policy := r.rooms.policy(r.name)
	cfg := replica.Config{
		Limit: settings.Limit, Grace: r.rooms.cfg.Grace, Guests: settings.Guests, Quality: r.rooms.cfg.Quality,
		History: roomHistory, HistoryBytes: roomHistoryBytes, Standalone: r.rooms.nodes.IsStandalone(),
	}
	if policy.Rules.Empty() && !policy.ListenLink {
		return replica.New(r.name, now, cfg)
	}
	return replica.Restore(replica.Snapshot{Config: cfg, Model: room.Snapshot{
		Name: r.name, CreatedAt: time.UnixMilli(now.UnixMilli()), Rules: policy.Rules,
		Broadcast: room.Broadcast{StoredLink: policy.ListenLink, StoredSpeakers: policy.ShowSpeakers},
	}})
}

// do calls f with the room locked, then unlocks it and runs r.unlocked, which may block.
func (r *liveRoom) do(f func()) {
	for _, next := range r.locked(f) {
		next()
	}
}

// locked calls f with the room locked and returns the functions to run after unlocking. If f panics, the room is
// repaired and unlocked, and the next call runs what is left in r.deferred and r.unlocked.
func (r *liveRoom) locked(f func()) []func() {
	r.mu.Lock()
	defer r.mu.Unlock()
	completed := false
	defer func() {
		if !completed {
			r.repair()
		}
	}()
	f()
	r.chargeMemory()
	if r.replica != nil {
		r.router.SetBitrateCap(r.replica.Room().BitrateCap())
	}
	r.runDeferred()
	r.features.changed()
	for r.reportUse() {
		r.runDeferred()
	}
	r.features.settled()
	if r.snapshot.replica != r.replica {
		r.snapshot = snapshot{} // do not retain the previous replica
	}
	rest := r.unlocked
	r.unlocked = nil
	completed = true
	return rest
}

func (r *liveRoom) runDeferred() {
	for len(r.deferred) > 0 {
		next := r.deferred[0]
		r.deferred = r.deferred[1:]
		next()
	}
}

// read calls f with the replica, if any. f must not retain it.
func (r *liveRoom) read(f func(*replica.Replica)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.replica != nil {
		f(r.replica)
	}
}

func (r *liveRoom) hasReplica() (has bool) {
	r.read(func(*replica.Replica) { has = true })
	return has
}

// after calls f with the room locked once d has passed.
func (r *liveRoom) after(d time.Duration, f func()) *time.Timer {
	return time.AfterFunc(d, func() { r.rooms.cfg.Guard.Run(func() { r.do(f) }) })
}

// later calls f before the room is unlocked, after the current event has been delivered.
func (r *liveRoom) later(f func()) { r.deferred = append(r.deferred, f) }

// afterUnlock calls f once the room is unlocked.
func (r *liveRoom) afterUnlock(f func()) { r.unlocked = append(r.unlocked, f) }

// isInUse reports whether the room has local or joining participants, listeners or media.
func (r *liveRoom) isInUse() bool {
	carriesMedia := r.draining > 0 || r.relays.areClosing()
	return len(r.members) > 0 || r.requests.len() > 0 || carriesMedia || r.features.needRoom()
}

// isActive reports whether the room has a state here that is more than a standby's.
func (r *liveRoom) isActive() bool { return r.replica != nil && !r.ended && !r.core().IsStandby() }

func (r *liveRoom) end() {
	r.features.ending()
	r.ended = true
	r.indexAll()
	r.chargeMemory()
	r.stopCore()
	r.relays.closeAll()
	r.rooms.drop(r)
	r.rooms.release(r.name)
	r.afterUnlock(r.router.Close)
}

func isClosed(done <-chan struct{}) bool {
	select {
	case <-done:
		return true
	default:
		return false
	}
}

// isOwn reports whether this node owns the room.
func (r *liveRoom) isOwn() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return !r.ended && r.core().Owns()
}

func (r *liveRoom) isStandby() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.core().IsStandby()
}

// seats returns the local seats.
func (r *liveRoom) seats() []*Seat {
	r.mu.Lock()
	defer r.mu.Unlock()
	seats := make([]*Seat, 0, len(r.members))
	for _, m := range r.members {
		seats = append(seats, m.seat)
	}
	return seats
}
