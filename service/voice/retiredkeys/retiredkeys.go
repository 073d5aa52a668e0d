// Package retiredkeys remembers the replaced keys of encrypted rooms, so that an old link does not reopen an empty room.
//
// A key is in the memory of all running nodes at once, which needs no database and works during its outage. It is
// stored in the background, for the nodes that start later.
package retiredkeys

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"log/slog"
	"net/netip"
	"sync"
	"time"

	"hubbub/api/records"
	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/internal/quota"
	"hubbub/internal/task"
)

// Retention is how long a replaced key is refused.
const Retention = 30 * 24 * time.Hour

const (
	// capacity limits the keys in memory. A network or user may hold as many as remain free.
	capacity = 20_000

	recordKind  = "retired_key"
	kindRetired = "room key retired" // an event between nodes

	broadcastTimeout = time.Second
	writeTimeout     = 10 * time.Second
	retryInterval    = time.Second
	sweepInterval    = time.Hour
)

// Records is the part of [records.Store] that stores the keys.
type Records interface {
	Get(kind records.Kind, owner, subject string) (records.Record, bool)
	WriteShared(ctx context.Context, by quota.Key, all ...records.Record) error
}

// Config configures Keys.
type Config struct {
	Records Records // nil without a database
	Nodes   rpc.Peers
	Tasks   *task.Group
	Log     *slog.Logger
}

// retirement is a replaced key. It travels between nodes as JSON.
type retirement struct {
	Hash    string       `json:"hash"`
	Expires int64        `json:"expires"` // Unix milliseconds
	Network netip.Prefix `json:"network"`
	User    string       `json:"user"`
}

func (r retirement) author() quota.Key { return quota.Key{Network: r.Network, User: r.User} }

// hashOf reveals neither the room nor the key ID. The space keeps it apart from the user IDs that own other records.
func hashOf(room, keyID string) string {
	sum := sha256.Sum256([]byte(room + " " + keyID))
	return "key " + base64.RawURLEncoding.EncodeToString(sum[:])
}

// Keys holds the retired keys. It is safe for concurrent use.
type Keys struct {
	cfg  Config
	pool *quota.Pool
	wake chan struct{}

	mu      sync.Mutex
	byHash  map[string]retirement
	unsaved map[string]retirement // those of byHash that this node has yet to store
}

// New creates Keys that run until ctx ends. Call it before cfg.Nodes starts.
func New(ctx context.Context, cfg Config) *Keys {
	k := &Keys{
		cfg: cfg, pool: quota.NewPool(capacity), wake: make(chan struct{}, 1),
		byHash: make(map[string]retirement), unsaved: make(map[string]retirement),
	}
	rpc.Handle(cfg.Nodes, kindRetired, func(_ context.Context, _ node.Process, r retirement) (struct{}, error) {
		k.remember(r, false)
		return struct{}{}, nil
	})
	cfg.Tasks.Loop(ctx, func() { k.run(ctx) })
	return k
}

// IsRetired reports whether a room has replaced this key. It does not block.
func (k *Keys) IsRetired(room, keyID string) bool {
	hash := hashOf(room, keyID)
	if k.cfg.Records != nil {
		if _, stored := k.cfg.Records.Get(recordKind, hash, ""); stored {
			return true
		}
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.byHash[hash].Expires > time.Now().UnixMilli()
}

// Retire has all nodes refuse a room's key for [Retention]. It waits up to a second for them.
func (k *Keys) Retire(ctx context.Context, room, keyID string, by quota.Key) {
	r := retirement{
		Hash: hashOf(room, keyID), Expires: time.Now().Add(Retention).UnixMilli(), Network: by.Network, User: by.User,
	}
	if !k.remember(r, k.cfg.Records != nil) {
		k.cfg.Log.Warn("quota of replaced room keys exhausted: the old link works again once the room is empty",
			"room", room, "user", by.User)
		return
	}
	task.Wake(k.wake)
	ctx, cancel := context.WithTimeout(ctx, broadcastTimeout)
	defer cancel()
	k.cfg.Nodes.Broadcast(ctx, kindRetired, room, r)
}

// Unsaved returns the number of keys that wait for the database.
func (k *Keys) Unsaved() int {
	k.mu.Lock()
	defer k.mu.Unlock()
	return len(k.unsaved)
}

// remember returns false if the author's quota is exhausted.
func (k *Keys) remember(r retirement, save bool) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	if known, repeated := k.byHash[r.Hash]; repeated {
		r.Network, r.User, r.Expires = known.Network, known.User, max(known.Expires, r.Expires)
	} else if !k.pool.Acquire(r.author(), 1) {
		return false
	}
	k.byHash[r.Hash] = r
	if save {
		k.unsaved[r.Hash] = r
	}
	return true
}

func (k *Keys) run(ctx context.Context) {
	timer := time.NewTimer(sweepInterval)
	defer timer.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-k.wake:
		case <-timer.C:
		}
		k.save(ctx, k.sweep())
		if k.Unsaved() > 0 {
			timer.Reset(retryInterval)
		} else {
			timer.Reset(sweepInterval)
		}
	}
}

// sweep forgets the expired keys, and returns the unsaved ones by author.
func (k *Keys) sweep() map[quota.Key][]records.Record {
	k.mu.Lock()
	defer k.mu.Unlock()
	now := time.Now().UnixMilli()
	for hash, r := range k.byHash {
		if r.Expires <= now {
			delete(k.byHash, hash)
			delete(k.unsaved, hash)
			k.pool.Release(r.author(), 1)
		}
	}
	unsaved := make(map[quota.Key][]records.Record)
	for hash, r := range k.unsaved {
		unsaved[r.author()] = append(unsaved[r.author()],
			records.Record{Kind: recordKind, Owner: hash, Value: "retired", Expires: r.Expires})
	}
	return unsaved
}

// save writes each author's keys separately, so that one author's limits delay no other.
func (k *Keys) save(ctx context.Context, unsaved map[quota.Key][]records.Record) {
	ctx, cancel := context.WithTimeout(ctx, writeTimeout)
	defer cancel()
	for by, all := range unsaved {
		if err := k.cfg.Records.WriteShared(ctx, by, all...); err != nil {
			k.cfg.Log.Debug("failed to store replaced room keys", "err", err) // retried, and reported by Unsaved
			continue
		}
		k.mu.Lock()
		for _, r := range all {
			delete(k.unsaved, r.Owner)
		}
		k.mu.Unlock()
	}
}
