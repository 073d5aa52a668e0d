package broadcast

import (
	"context"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/hex"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"hubbub/api/caller"
	"hubbub/api/wire"
	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/internal/storage"
	"hubbub/internal/task"
	"hubbub/room"
	"hubbub/service/media/broadcast/keydb"
)

// Token prefixes, which tell keys from access tokens.
const (
	streamKeyPrefix  = "stream_"
	listenLinkPrefix = "listen_"
)

const (
	// kindKeysChanged is the RPC that makes a node reload the stored keys.
	kindKeysChanged = "broadcast_keys_changed"
	// reloadInterval bounds how long a node that missed that RPC accepts a revoked key.
	reloadInterval = 15 * time.Second
	reloadTimeout  = 3 * time.Second
)

// keyStore has the stream keys and listen links of all rooms. Those of a persistent room are in the database and cached
// on every node, so they work while it is unavailable. Those of an ephemeral room are part of its replicated state.
type keyStore struct {
	cfg    *Config
	stored atomic.Pointer[map[string]keydb.Keys] // nil until loaded
	loadMu sync.Mutex
	stale  atomic.Bool // the last load failed
}

func newKeyStore(ctx context.Context, cfg *Config) *keyStore {
	ks := &keyStore{cfg: cfg}
	if cfg.DB == nil {
		return ks
	}
	rpc.Handle(cfg.Nodes, kindKeysChanged, func(ctx context.Context, _ node.Process, _ struct{}) (struct{}, error) {
		return struct{}{}, ks.reload(ctx)
	})
	_ = ks.reload(ctx) // retried below; the database logs its outages
	cfg.Tasks.Loop(ctx, func() {
		task.Every(ctx, reloadInterval, func() {
			if ks.stale.Load() || !cfg.Nodes.IsStandalone() {
				_ = ks.reload(ctx) // as above
			}
		})
	})
	return ks
}

// reload replaces the cache, and updates the open rooms whose link may have changed.
func (ks *keyStore) reload(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, reloadTimeout)
	defer cancel()
	ks.loadMu.Lock()
	defer ks.loadMu.Unlock()
	var loaded map[string]keydb.Keys
	err := ks.cfg.DB.Read(ctx, func(q storage.Querier) (err error) {
		loaded, err = keydb.All(ctx, q)
		return err
	})
	if ks.stale.Store(err != nil); err != nil {
		return err
	}
	var before map[string]keydb.Keys
	if old := ks.stored.Swap(&loaded); old != nil {
		before = *old
	}
	for _, name := range slices.AppendSeq(slices.Collect(maps.Keys(loaded)), maps.Keys(before)) {
		if hasLink(before[name].All) != hasLink(loaded[name].All) {
			ks.cfg.Rooms.Configure(name)
		}
	}
	return nil
}

func hasLink(keys []room.BroadcastKey) bool {
	return slices.ContainsFunc(keys, room.BroadcastKey.IsLink)
}

func (ks *keyStore) hasStoredLink(name string) bool {
	r, persistent := ks.cfg.Catalog.Find(name)
	stored := ks.stored.Load()
	return persistent && stored != nil && (*stored)[name].Room == r.Key && hasLink((*stored)[name].All)
}

// list returns a room's keys. Do not modify them.
func (ks *keyStore) list(ctx context.Context, name string) ([]room.BroadcastKey, error) {
	r, persistent := ks.cfg.Catalog.Find(name)
	if !persistent {
		return ks.cfg.State.BroadcastKeys(ctx, name)
	}
	stored := ks.stored.Load()
	switch {
	case stored == nil:
		return nil, storage.ErrUnavailable
	case (*stored)[name].Room != r.Key:
		return nil, nil
	}
	return (*stored)[name].All, nil
}

// change adds or removes a key, on all reachable nodes before it returns. For an ephemeral room, seat must be in it.
func (ks *keyStore) change(ctx context.Context, name string, seat caller.Seat, c room.BroadcastChange) error {
	r, persistent := ks.cfg.Catalog.Find(name)
	if !persistent {
		return seat.(Seat).ChangeBroadcast(ctx, c)
	}
	err := ks.cfg.DB.Write(ctx, func(q storage.Querier) error {
		if c.AddKey != nil {
			return keydb.Add(ctx, q, r.Key, *c.AddKey)
		}
		return keydb.Remove(ctx, q, r.Key, c.RemoveKey)
	})
	if errors.Is(err, keydb.ErrNoRoom) {
		return wire.NotFound("%s", keydb.ErrNoRoom)
	}
	if err != nil {
		return err
	}
	return ks.publish(ctx)
}

// publish has all reachable nodes load a committed change, even if the caller has gone.
func (ks *keyStore) publish(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), reloadTimeout)
	defer cancel()
	err := ks.reload(ctx)
	if !ks.cfg.Nodes.IsStandalone() {
		ks.cfg.Nodes.Broadcast(ctx, kindKeysChanged, "", struct{}{})
	}
	return err
}

// find returns the room's key that a token belongs to.
func (ks *keyStore) find(ctx context.Context, name, token string) (room.BroadcastKey, error) {
	keys, err := ks.list(ctx, name)
	if err != nil {
		return room.BroadcastKey{}, err
	}
	secret, what := token, "listen link"
	isLink := strings.HasPrefix(token, listenLinkPrefix)
	if !isLink {
		secret, what = hashOf(token), "stream key"
	}
	for _, k := range keys {
		if k.IsLink() == isLink && subtle.ConstantTimeCompare([]byte(k.Secret), []byte(secret)) == 1 {
			return k, nil
		}
	}
	return room.BroadcastKey{}, wire.Unauthorized("this %s is invalid, has been revoked, or is not for this room", what)
}

func hashOf(streamKey string) string {
	sum := sha256.Sum256([]byte(streamKey))
	return hex.EncodeToString(sum[:])
}
