// Package live runs the rooms of this node. It connects each room's model to its media router and its connected
// participants. [Rooms] is the registry, and a [Seat] is one session's handle to it.
//
// Every node with participants in a room holds a full replica. One of them, the owner node, sequences all commands; the
// others follow it. Package replication decides all of that, and this one does its I/O.
//
// Media takes the same path as commands: each follower has one relay to the owner, with as many audio streams as a
// client has slots.
package live

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/time/rate"

	"hubbub/cluster"
	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/internal/quota"
	"hubbub/internal/task"
	"hubbub/room"
	"hubbub/room/occupancy"
	"hubbub/room/replica"
	"hubbub/sfu"
)

// maxRooms limits the rooms on this node.
const maxRooms = 10_000

// Config holds the settings and dependencies of Rooms. Left and the numeric fields may be zero.
type Config struct {
	Nodes      *cluster.Nodes
	SFU        *sfu.SFU
	Slots      int           // audio slots of one participant
	VideoSlots int           // video slots of one participant
	Limit      int           // initial participant limit per room, see SetLimit; 0: unlimited
	Quality    int           // maximum audio bitrate in kbit/s; 0: unlimited
	Grace      time.Duration // how long a disconnected participant may resume
	Guests     bool          // see room.Config
	// Policy returns a room's policy. If nil, all rooms use the defaults. It is called with a lock held and must not
	// block.
	Policy  func(room string) Policy
	Encoder Encoder
	// Restriction returns what silences a user in a room, and Blocks the sorted IDs of the users they have blocked. Both
	// may be nil. They are called with a lock held and must not block.
	Restriction func(room string, who room.JoinRequest) room.Restriction
	Blocks      func(user string) []string
	// Left is called for each participant who leaves a room replicated on this node. It must not block.
	Left func(room, user string)
	// SeatChanged is called, under the room lock, when a local session's participant has changed or left, or its room
	// has changed who may invite. It must not block, and may be nil.
	SeatChanged func(*Seat)
	// SeatMuted is called like [Observer.MutedByModerator]. It may be nil.
	SeatMuted func(seat *Seat, room string)
	// RetiredKeys may be nil.
	RetiredKeys RetiredKeys
	// EventSink may be nil.
	EventSink EventSink
	// Recorder returns the recorder, or always nil if this node does not record. It is not called until a room is
	// recorded.
	Recorder func() Recorder
	// Transcriber is nil on a node without a speech-to-text service.
	Transcriber Transcriber
	// MediaTimeouts counts participants whose media never connected.
	MediaTimeouts prometheus.Counter
	Tasks         *task.Group // waits for all goroutines of the rooms
	Guard         *task.Guard
	Log           *slog.Logger
}

// Rooms holds the rooms that this node owns or has participants in.
//
// It is safe for concurrent use. Lock order: room, Seat, Rooms, directory. No lock is held during network I/O.
type Rooms struct {
	Silencings *Silencings

	cfg        Config
	ctx        context.Context
	nodes      *cluster.Nodes
	self       node.Process
	log        *slog.Logger
	routes     routes
	memory     *quota.Pool // bytes that rooms use beyond freeMemory
	limit      atomic.Int64
	remnants   remnantIndex
	users      userIndex
	operations *task.Turns
	// unsavedRemnants counts the remnants with something that no other node has.
	unsavedRemnants atomic.Int64

	noMediaLog rate.Sometimes // rate limited, since clients can trigger the warning

	observer atomic.Pointer[Observer] // nil: none

	mu      sync.Mutex
	byName  map[string]*liveRoom
	permits *quota.Pool // maxRooms in total; each room is charged to its creator
	// standbys is like permits, for rooms that were opened at another node's invitation.
	standbys *quota.Pool
	flushing map[string]int // by room; see release

	tracker *occupancy.Tracker
}

// New creates Rooms that run until ctx ends. It must be called before cfg.Nodes starts.
func New(ctx context.Context, cfg Config) *Rooms {
	rs := &Rooms{
		cfg: cfg, ctx: ctx, nodes: cfg.Nodes, self: cfg.Nodes.Self(), log: cfg.Log,
		memory: quota.NewPool(roomsMemory), noMediaLog: rate.Sometimes{First: 100, Interval: time.Second},
		flushing: make(map[string]int), operations: task.NewTurns(maxOperations, operationTime),
		byName: make(map[string]*liveRoom), permits: quota.NewPool(maxRooms), standbys: quota.NewPool(2 * maxRooms),
	}
	rs.Silencings = newSilencings(ctx, cfg)
	rs.limit.Store(int64(cfg.Limit))
	rs.tracker = occupancy.New(
		occupancy.Config{Nodes: cfg.Nodes, VisitOwned: rs.visitOwned, Log: cfg.Log},
	)
	rpc.Handle(cfg.Nodes, kindRoster, rs.serveRoster)
	rpc.Handle(cfg.Nodes, kindRooms, rs.serveRooms)
	rpc.Handle(cfg.Nodes, kindReplica, rs.serveReplica)
	rpc.Handle(cfg.Nodes, kindInvite, rs.serveInvite)
	rpc.Handle(cfg.Nodes, kindExternal, rs.serveExternal)
	rpc.Handle(cfg.Nodes, kindInspect, rs.serveInspect)
	rpc.Handle(cfg.Nodes, kindBroadcastKeys, rs.serveBroadcastKeys)
	return rs
}

// Close closes all media routers. Config.Tasks must have finished.
func (rs *Rooms) Close() {
	unsaved := rs.unsavedRemnants.Load()
	for _, r := range rs.all() {
		r.router.Close()
		r.read(func(*replica.Replica) {
			if r.core().HasUnsaved() {
				unsaved++
			}
		})
	}
	if unsaved > 0 {
		rs.log.Error("stopping with room messages or restrictions that no other node has", "rooms", unsaved)
	}
}

// JoinRequest holds the parameters of Rooms.Join.
type JoinRequest struct {
	Who   room.JoinRequest
	Offer *sfu.Offer // nil: no media, or keep the current media
	Muted *bool      // nil: unchanged
	// KeepMedia takes the media of Rooms.KeepMedia or Rooms.NegotiateAhead, if there is any, in place of an offer.
	KeepMedia bool
	// Reply is called before the session gets any later room event.
	Reply func(Joined)
}

// Join adds a session to a room. If the session is already in it, entered is false and it only gets a new response,
// plus new media if it sent an offer.
func (rs *Rooms) Join(ctx context.Context, seat *Seat, name string, j JoinRequest) (entered bool, err error) {
	if err := seat.adapt(&j); err != nil {
		return false, err
	}
	j.Who.Restriction = rs.restrictionOf(name, j.Who)
	j.Who.Silencing = rs.Silencings.carriedBy(seat, name)
	if j.Who.Restriction != room.Unrestricted {
		j.Muted = new(true)
	}
	m := seat.current()
	if m != nil && m.room.name != name {
		return false, ConflictError("already in another room: leave it first")
	}
	// Check admission first, because negotiating media is expensive.
	if err := rs.admissible(name, j.Who, m != nil); err != nil {
		return false, err
	}
	md, err := rs.mediaFor(ctx, seat, name, j)
	if err != nil {
		return false, err
	}
	if m != nil {
		err = m.room.rejoin(joining{j, seat, md}, m)
	} else {
		err = rs.enter(ctx, name, joining{j, seat, md})
	}
	if err != nil {
		rs.closeMedia(md)
	} else if md != nil {
		rs.warnUnlessConnected(md.peer, name, j.Who)
	}
	return m == nil && err == nil, err
}

func (rs *Rooms) enter(ctx context.Context, name string, j joining) error {
	for {
		r, err := rs.open(name, j.seat.client.QuotaKey())
		if err != nil {
			return err
		}
		if err := r.join(ctx, j); !errors.Is(err, errRoomEnded) {
			return err
		}
	}
}

// admissible checks against the local replica whether a user may join. A seated one needs only the right key.
func (rs *Rooms) admissible(name string, who room.JoinRequest, seated bool) (err error) {
	rs.read(name, func(state *replica.Replica) {
		if !seated {
			err = state.Room().Admissible(who)
		}
		err = cmp.Or(err, rs.checkRetired(name, state.Room(), who), state.Room().CheckKey(who.KeyID))
	})
	return err
}

// find returns a room of this node, or nil.
func (rs *Rooms) find(name string) *liveRoom {
	rs.mu.Lock()
	defer rs.mu.Unlock()
	return rs.byName[name]
}

// open returns the named room, creating it if necessary. A new room holds one permit of the opener's quota until it
// ends.
func (rs *Rooms) open(name string, opener quota.Key) (*liveRoom, error) {
	return rs.openFrom(rs.permits, name, opener)
}

func (rs *Rooms) openFrom(permits *quota.Pool, name string, opener quota.Key) (*liveRoom, error) {
	rs.mu.Lock()
	defer rs.mu.Unlock()
	if r := rs.byName[name]; r != nil {
		return r, nil
	}
	if !permits.Acquire(opener, 1) {
		return nil, UnavailableError("room quota exceeded on this node")
	}
	r := rs.newRoom(name, opener, permits)
	rs.byName[name] = r
	return r, nil
}

// drop unregisters a room that has ended.
func (rs *Rooms) drop(r *liveRoom) {
	rs.mu.Lock()
	defer rs.mu.Unlock()
	if rs.byName[r.name] == r {
		delete(rs.byName, r.name)
		r.permit.Release(r.opener, 1)
	}
}

func (rs *Rooms) all() map[string]*liveRoom {
	rs.mu.Lock()
	defer rs.mu.Unlock()
	return maps.Clone(rs.byName)
}

// read calls f with the local replica of a room, if any. f must not retain it.
func (rs *Rooms) read(name string, f func(*replica.Replica)) {
	if r := rs.find(name); r != nil {
		r.read(f)
	}
}
