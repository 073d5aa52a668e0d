package cluster

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/memberlist"
	"golang.org/x/sync/singleflight"

	"hubbub/cluster/node"
	"hubbub/cluster/ownership"
)

// Claim says which node owns a room.
type Claim = ownership.Claim

// Directory errors. Its methods also return context errors and those of DirectoryConfig.Call.
var (
	// ErrOwnerAlive rejects a takeover because some node can reach the owner. Retry later.
	ErrOwnerAlive = errors.New("the room's owner is alive")
	// ErrNotOwner rejects a handover because this node does not own the room.
	ErrNotOwner = errors.New("this node does not own the room")
	// ErrDirectoryFull means that DirectoryConfig.MaxClaims is reached.
	ErrDirectoryFull = errors.New("room directory is full")
	// ErrNotMember means that the responding node does not know the caller as a cluster member.
	ErrNotMember = errors.New("requesting node is not a cluster member")
)

// DirectoryConfig holds the settings and transport of a Directory.
type DirectoryConfig struct {
	Members *Members // not started yet
	// Call sends a request to another node's ServeRequest. If nil, every request fails.
	Call func(ctx context.Context, to node.Process, body []byte) ([]byte, error)
	// Probe reports whether a process is responsive. It should return within 250 ms and before ctx ends. A room is
	// taken over only from an owner that fails the probe. If nil, every probe fails.
	Probe func(ctx context.Context, p node.Process) bool
	// OnChange, if not nil, is called when the owner of a watched room changes. now is the valid claim if known, and
	// may be one that Locate, TakeOver or HandOver already returned. Calls are serialized and may block; changes in the
	// meantime are coalesced.
	OnChange func(room string, now Claim, known bool)
	// MaxClaims limits the rooms in the directory; 0 means DefaultMaxClaims.
	MaxClaims int
	// Logger may be nil.
	Logger *slog.Logger

	// gossipOnly disables broadcasts, so that a test can measure gossip.
	gossipOnly bool
}

// DefaultMaxClaims is the default for DirectoryConfig.MaxClaims.
const DefaultMaxClaims = 200_000

// Directory maps rooms to their owner nodes. It is eventually consistent: a node uses a claim as soon as it has it,
// broadcasts spread it, and gossip repairs losses. If two partitioned home nodes grant the same room, all nodes
// converge on one claim; see package ownership.
//
// A claim is valid while its owner's process is alive and no greater claim is known.
//
// A room is watched from Watch, Locate, TakeOver or a handover to this node until Release or Forget.
//
// Directory is a prometheus.Collector. It is safe for concurrent use, but Close must not be called from OnChange.
type Directory struct {
	cfg     DirectoryConfig
	log     *slog.Logger
	members *Members
	self    node.Process
	limits  timing

	mu        sync.Mutex
	table     *ownership.Table
	owned     map[string]struct{} // rooms whose ownership this node has accepted
	requested map[string]int      // in flight; gossip may deliver the claim before the response
	watched   map[string]notified
	dirty     []string // watched rooms that may have changed, each once
	isDirty   map[string]struct{}

	unsent  map[string]struct{} // rooms whose claims wait to be broadcast
	sending map[string]struct{} // nodes that are being sent large batches

	queue      *memberlist.TransmitLimitedQueue
	received   chan []byte
	wake       chan struct{}
	unsentWake chan struct{}
	probes     singleflight.Group
	counts     directoryCounts

	ctx     context.Context
	cancel  context.CancelFunc
	running sync.WaitGroup
}

// notified has the arguments of the last OnChange for a room.
type notified struct {
	claim Claim
	known bool
}

type directoryCounts struct {
	malformed, overflow, refused, refuted, lost, granted atomic.Uint64
}

// NewDirectory creates a Directory that gossips through cfg.Members, which must not be started yet.
func NewDirectory(cfg DirectoryConfig) *Directory {
	if cfg.MaxClaims == 0 {
		cfg.MaxClaims = DefaultMaxClaims
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	d := &Directory{
		cfg: cfg, log: cfg.Logger, members: cfg.Members, self: cfg.Members.Self().Process, limits: defaultTiming(),
		table: ownership.NewTable(cfg.MaxClaims, 2*pushPullInterval, time.Now()),
		owned: make(map[string]struct{}), requested: make(map[string]int),
		watched: make(map[string]notified), isDirty: make(map[string]struct{}),
		unsent: make(map[string]struct{}), sending: make(map[string]struct{}),
		received: make(chan []byte, maxReceived), wake: make(chan struct{}, 1), unsentWake: make(chan struct{}, 1),
	}
	d.queue = &memberlist.TransmitLimitedQueue{
		NumNodes:       func() int { return len(d.members.current.Load().nodes) },
		RetransmitMult: retransmitMult,
	}
	if cfg.Members.cfg.LongTimeouts {
		d.limits.request = time.Minute
	}
	d.ctx, d.cancel = context.WithCancel(context.Background())
	d.members.claims = d
	d.running.Go(d.mergeReceived)
	d.running.Go(d.notifyChanges)
	if !cfg.gossipOnly {
		d.running.Go(d.broadcastAll)
	}
	return d
}

// Close stops the Directory, and waits for the last call of OnChange. This node keeps its rooms
// until its Members leave the cluster.
func (d *Directory) Close() {
	d.cancel()
	d.running.Wait()
}

// Known returns the valid claim for a room, as far as this node knows.
func (d *Directory) Known(room string) (Claim, bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.validClaim(room)
}

// Last returns the greatest claim that this node knows for a room, or the zero value, and whether it is valid.
func (d *Directory) Last(room string) (last Claim, valid bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	last, ok := d.table.Get(room)
	return last, ok && isValid(last, d.members.current.Load())
}

// Watch makes OnChange report the changes of a room's owner.
func (d *Directory) Watch(room string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	c, known := d.validClaim(room)
	d.watch(room, notified{c, known})
}

// Claims returns all valid claims.
func (d *Directory) Claims() []Claim {
	d.mu.Lock()
	defer d.mu.Unlock()
	v := d.members.current.Load()
	var claims []Claim
	for c := range d.table.All(time.Now()) {
		if isValid(c, v) {
			claims = append(claims, c)
		}
	}
	return claims
}

// Locate returns a room's owner. If none is known, the room's home node grants the room to this node or names another
// owner. Unresponsive home nodes are skipped. A caller that becomes the owner but does not need the room must call
// Release.
//
// A draining node gets a room only if all nodes are draining. Otherwise the home node becomes the owner, and its
// OnChange reports that.
func (d *Directory) Locate(ctx context.Context, room string) (Claim, error) {
	if c, ok := d.watchKnown(room); ok {
		return c, nil
	}
	c, err := d.resolve(ctx, claimRequest{Kind: opLocate, Room: room})
	if err != nil {
		return Claim{}, fmt.Errorf("locate room %q: %w", room, err)
	}
	return c, nil
}

// TakeOver finds a new owner for a room whose owner, named by lost, is unreachable. The home node, chosen among the
// other members, probes that owner, also through other nodes. If no probe succeeds, the first requester becomes the owner and later ones get its
// claim. Otherwise the error wraps ErrOwnerAlive.
func (d *Directory) TakeOver(ctx context.Context, room string, lost Claim) (Claim, error) {
	if c, ok := d.watchKnown(room); ok && c.Owner != lost.Owner {
		return c, nil
	}
	lost.Room = room
	c, err := d.resolve(ctx, claimRequest{Kind: opTakeover, Room: room, Lost: lost})
	if err != nil {
		return Claim{}, fmt.Errorf("take over from %s in room %q: %w", lost.Owner.Name, room, err)
	}
	return c, nil
}

// HandOver transfers a locally owned room to another process, which has accepted it by the time HandOver returns and is
// notified by its OnChange. After an error this node still owns the room, unless the error is ErrNotOwner or only the
// response was lost. In both cases the local OnChange reports the new owner.
func (d *Directory) HandOver(ctx context.Context, room string, to node.Process) (Claim, error) {
	d.mu.Lock()
	c, ok := d.table.Get(room)
	_, held := d.owned[room]
	d.mu.Unlock()
	if !ok || !held {
		return Claim{}, fmt.Errorf("hand over room %q: %w", room, ErrNotOwner)
	}
	if c.Owner == to {
		return c, nil
	}
	given, err := d.offer(ctx, to, Claim{Room: room, Owner: to, Epoch: c.Epoch + 1})
	if err != nil {
		return Claim{}, fmt.Errorf("hand over room %q to %s: %w", room, to.Name, err)
	}
	return given, nil
}

// Release gives up an empty room that this node owns, and stops watching it.
func (d *Directory) Release(room string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	delete(d.watched, room)
	if _, held := d.owned[room]; held {
		d.tombstone(room)
	}
}

// Forget stops watching a room that another node owns. It does nothing for a room that this node
// owns.
func (d *Directory) Forget(room string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if _, held := d.owned[room]; !held {
		delete(d.watched, room)
	}
}

// Learn merges a claim received over a link, ahead of gossip.
func (d *Directory) Learn(c Claim) {
	d.mu.Lock()
	defer d.mu.Unlock()
	var ttl time.Duration
	if c.Released {
		ttl = d.limits.tombstoneTTL
	}
	d.learn(c, ttl)
}

// notifyChanges calls OnChange for watched rooms when claims or members change.
func (d *Directory) notifyChanges() {
	seen := d.members.current.Load()
	for {
		select {
		case <-seen.changed:
			seen = d.members.current.Load()
			d.mu.Lock()
			for room := range d.watched {
				d.markChanged(room)
			}
			d.mu.Unlock()
		case <-d.wake:
		case <-d.ctx.Done():
			return
		}
		for d.ctx.Err() == nil {
			room, now, ok := d.nextChange()
			if !ok {
				break
			}
			if d.cfg.OnChange != nil {
				d.cfg.OnChange(room, now.claim, now.known)
			}
		}
	}
}

// nextChange returns a room whose claim differs from the one that OnChange was last called with.
func (d *Directory) nextChange() (room string, now notified, ok bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for len(d.dirty) > 0 {
		room, d.dirty = d.dirty[0], d.dirty[1:]
		delete(d.isDirty, room)
		before, interesting := d.watched[room]
		now.claim, now.known = d.validClaim(room)
		if interesting && now != before {
			d.watched[room] = now
			return room, now, true
		}
	}
	return "", notified{}, false
}
