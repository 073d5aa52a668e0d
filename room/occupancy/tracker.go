// Package occupancy tracks who is in each room across the cluster, for users outside those rooms. See [Tracker].
//
// Each node scans the rooms that it owns and polls the other nodes for changes, only when a client requests it.
package occupancy

import (
	"cmp"
	"context"
	"encoding/json"
	"log/slog"
	"slices"
	"sync"
	"time"

	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/room"
)

// kindOccupancy is the RPC that returns the occupants and active speakers of a node's rooms.
const kindOccupancy = "board"

const (
	// maxOccupants is how many participants are listed per room.
	maxOccupants = 12
	// emptyRetention is how long an emptied room is remembered, so that it appears in the deltas sent to other nodes.
	emptyRetention = time.Minute
	// maxResponseSize limits the rooms in one response, in bytes. The rest follow in the next.
	maxResponseSize = 900 << 10
	// pollTimeout limits polling the other nodes.
	pollTimeout = time.Second
)

// Occupancy is the outside view of a room's participants. It is immutable.
type Occupancy struct {
	Name         string     `json:"name"`
	Participants int        `json:"participants"` // 0: the room has emptied
	People       []Occupant `json:"people,omitempty"`
	Recorded     bool       `json:"recorded,omitempty"` // the room is being recorded
	Transcribing bool       `json:"transcribing,omitempty"`
	Encrypted    bool       `json:"encrypted,omitempty"` // end-to-end

	Broadcast room.BroadcastStatus `json:"broadcast,omitzero"`
}

// isOpen is false for a room that has ended. A recorded room stays open for some seconds without participants.
func (o *Occupancy) isOpen() bool { return o.Participants > 0 || o.Recorded }

// Occupant is a user in a room.
type Occupant struct {
	ID       string `json:"id"` // of the user
	Name     string `json:"name"`
	Speaking bool   `json:"speaking,omitempty"`
	Muted    bool   `json:"muted,omitempty"`
	// Only a moderator can undo the mute.
	ServerMuted bool `json:"serverMuted,omitempty"`
	Deafened    bool `json:"deafened,omitempty"`
}

// Config holds the dependencies of a Tracker.
type Config struct {
	Nodes rpc.Peers
	// VisitOwned calls visit, under the room lock, for each non-empty room that this node owns, with the IDs of its
	// active speakers.
	VisitOwned func(visit func(name string, model *room.Room, speaking []string))
	Log        *slog.Logger
}

// Tracker caches the Occupancy of each room and refreshes it on demand. Changes are numbered, so that other nodes can
// poll for deltas. It is safe for concurrent use.
type Tracker struct {
	cfg Config

	refreshMu   sync.Mutex // held during a full refresh, including the polling
	refreshedAt time.Time  // start of the last refresh
	all         map[string]*Occupancy
	remote      map[string]*remoteState // by boot ID

	mu         sync.Mutex // taken before a room's lock
	scannedAt  time.Time
	scans      uint64 // number of local scans
	last       uint64 // number of the last change
	prunedUpTo uint64 // deltas from before this change are incomplete
	own        map[string]*entry
}

// New creates a Tracker. It must be called before cfg.Nodes starts.
func New(cfg Config) *Tracker {
	b := &Tracker{cfg: cfg, own: make(map[string]*entry)}
	rpc.Handle(cfg.Nodes, kindOccupancy, b.serve)
	return b
}

// entry is the state of a locally owned room.
type entry struct {
	*Occupancy
	change  uint64
	at      time.Time  // of the change
	seen    uint64     // last scan that found the room occupied
	model   *room.Room // model and version that Occupancy was built from
	version int
	ids     []string // participant IDs, parallel to People
	json    []byte   // encoded lazily
}

// remoteState holds the rooms reported by another node.
type remoteState struct {
	last  uint64
	rooms map[string]*Occupancy
}

type request struct {
	Known map[string]uint64 `json:"known"` // last change number by boot ID
	Age   time.Duration     `json:"age"`   // maximum staleness
}

type response struct {
	Boot  string            `json:"boot"`
	Last  uint64            `json:"last"`
	Full  bool              `json:"whole"` // a full state, not a delta
	Rooms []json.RawMessage `json:"rooms"` // as Occupancy
}

// All returns the Occupancy of every room in the cluster by name, no older than age. An unchanged Occupancy keeps its
// pointer. Concurrent callers share one refresh. The map must not be modified.
func (b *Tracker) All(ctx context.Context, age time.Duration) map[string]*Occupancy {
	oldest := time.Now().Add(-age)
	b.refreshMu.Lock()
	defer b.refreshMu.Unlock()
	if b.refreshedAt.Before(oldest) {
		b.refreshedAt = time.Now()
		b.pollRemote(ctx, age)
		b.all = b.ownRooms(oldest)
		for _, remote := range b.remote {
			for name, o := range remote.rooms {
				if b.all[name] == nil {
					b.all[name] = o
				}
			}
		}
	}
	return b.all
}

// ownRooms returns the Occupancy of each room that this node owns.
func (b *Tracker) ownRooms(oldest time.Time) map[string]*Occupancy {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.scan(oldest)
	occupied := make(map[string]*Occupancy, len(b.own))
	for name, n := range b.own {
		if n.isOpen() {
			occupied[name] = n.Occupancy
		}
	}
	return occupied
}

// scan refreshes the local rooms, unless the last scan is newer than oldest. b.mu must be held.
func (b *Tracker) scan(oldest time.Time) {
	now := time.Now()
	if !b.scannedAt.Before(oldest) {
		return
	}
	b.scannedAt = now
	b.scans++
	b.cfg.VisitOwned(func(name string, model *room.Room, speaking []string) {
		before := b.own[name]
		n := before.next(name, model, speaking)
		if n != before {
			b.store(name, n, now)
		}
		n.seen = b.scans
	})
	for name, n := range b.own {
		switch {
		case !n.isOpen() && now.Sub(n.at) > emptyRetention:
			b.prunedUpTo = max(b.prunedUpTo, n.change)
			delete(b.own, name)
		case n.isOpen() && n.seen != b.scans:
			b.store(name, &entry{Occupancy: &Occupancy{Name: name}}, now)
		}
	}
}

// store saves a changed entry under the next change number.
func (b *Tracker) store(name string, n *entry, now time.Time) {
	b.last++
	n.change, n.at = b.last, now
	b.own[name] = n
}

// next returns the room's current entry, which is n itself if nothing changed. n may be nil.
func (n *entry) next(name string, model *room.Room, speaking []string) *entry {
	version := model.Info().Version
	if n != nil && n.model == model && n.version == version && n.hasSpeakers(speaking) {
		return n
	}
	now := &entry{
		Occupancy: &Occupancy{Name: name, Participants: model.Len(), Recorded: model.Recording().ID != ""},
		model:     model,
		version:   version,
	}
	now.Broadcast, now.Transcribing = model.Info().Broadcast, model.Info().Transcribed()
	now.Encrypted = model.Encrypted()
	for _, p := range model.First(maxOccupants) {
		now.ids = append(now.ids, p.ID)
		now.People = append(now.People, Occupant{
			ID:          p.User,
			Name:        p.Name,
			Speaking:    p.State == room.Active && slices.Contains(speaking, p.ID),
			Muted:       p.Muted || p.Role == room.Listener,
			ServerMuted: p.Silenced(),
			Deafened:    p.Attributes["deafened"] == "yes",
		})
	}
	if n != nil && n.Participants == now.Participants && n.Recorded == now.Recorded && n.Broadcast == now.Broadcast &&
		n.Transcribing == now.Transcribing && n.Encrypted == now.Encrypted && slices.Equal(n.People, now.People) {
		n.model, n.version, n.ids = now.model, now.version, now.ids // an invisible change, such as a raised hand
		return n
	}
	return now
}

func (n *entry) hasSpeakers(speaking []string) bool {
	for i, id := range n.ids {
		if n.People[i].Speaking != slices.Contains(speaking, id) {
			return false
		}
	}
	return true
}

// serve returns the changes since the caller's last poll.
func (b *Tracker) serve(_ context.Context, _ node.Process, q request) (response, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.scan(time.Now().Add(-q.Age))
	boot := b.cfg.Nodes.Self().Boot
	after := q.Known[boot]
	a := response{Boot: boot, Last: b.last, Rooms: []json.RawMessage{}}
	if after == 0 || after < b.prunedUpTo || after > b.last {
		after, a.Full = 0, true
	}
	var changed []*entry
	for _, n := range b.own {
		if n.change > after {
			changed = append(changed, n)
		}
	}
	slices.SortFunc(changed, func(x, y *entry) int { return cmp.Compare(x.change, y.change) })
	size := 0
	for i, n := range changed {
		if n.json == nil {
			encoded, err := json.Marshal(n.Occupancy)
			if err != nil {
				return response{}, err
			}
			n.json = encoded
		}
		if size += len(n.json) + 1; size > maxResponseSize {
			a.Last = changed[i-1].change
			break
		}
		a.Rooms = append(a.Rooms, n.json)
	}
	return a, nil
}

// pollRemote fetches deltas from the other nodes. A node's earlier state is kept while it is alive. b.refreshMu must be
// held.
func (b *Tracker) pollRemote(ctx context.Context, age time.Duration) {
	if b.cfg.Nodes.IsStandalone() {
		return
	}
	others := b.cfg.Nodes.Others()
	alive := make(map[string]*remoteState, len(others))
	q := request{Known: make(map[string]uint64, len(others)), Age: age}
	for _, other := range others {
		if known := b.remote[other.Boot]; known != nil {
			alive[other.Boot], q.Known[other.Boot] = known, known.last
		}
	}
	ctx, cancel := context.WithTimeout(ctx, pollTimeout)
	defer cancel()
	for _, a := range rpc.CallAll[response](ctx, b.cfg.Nodes, kindOccupancy, q) {
		known := alive[a.Boot]
		if known == nil || a.Full {
			known = &remoteState{rooms: make(map[string]*Occupancy)}
			alive[a.Boot] = known
		}
		known.last = a.Last
		for _, encoded := range a.Rooms {
			o := new(Occupancy)
			if err := json.Unmarshal(encoded, o); err != nil {
				b.cfg.Log.Debug("malformed room occupancy from node", "node", a.Boot, "err", err)
				continue
			}
			if !o.isOpen() {
				delete(known.rooms, o.Name)
			} else {
				known.rooms[o.Name] = o
			}
		}
	}
	b.remote = alive
}
