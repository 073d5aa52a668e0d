package broadcast

import (
	"cmp"
	"context"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/hex"
	"errors"
	"strings"

	"hubbub/api/caller"
	"hubbub/api/mirror"
	"hubbub/api/wire"
	"hubbub/internal/storage"
	"hubbub/room"
	"hubbub/service/media/broadcast/keydb"
)

// Token prefixes, which tell keys from access tokens.
const (
	streamKeyPrefix  = "stream_"
	listenLinkPrefix = "listen_"
)

// keyStore has the stream keys and listen links of all rooms. Those of a persistent room are in the database and cached
// on every node, so they work while it is unavailable. Those of an ephemeral room are part of its replicated state.
type keyStore struct {
	cfg    *Config
	stored *mirror.Table[keydb.Keys] // empty without a database
}

func newKeyStore(ctx context.Context, cfg *Config) *keyStore {
	ks := &keyStore{cfg: cfg}
	ks.stored = mirror.NewTable(mirror.Config{
		Name: "broadcast keys", Notice: "broadcast_keys_changed", Nodes: cfg.Nodes, Tasks: cfg.Tasks, Log: cfg.Log,
	}, mirror.Source[keydb.Keys]{
		DB: cfg.DB, Read: ks.read, Changed: ks.changed, PageSize: 100, RevokedKind: "broadcast_key_withdrawn",
		NewRevocation: func() mirror.Revocation[keydb.Keys] { return new(withdrawal) },
	})
	if cfg.DB != nil {
		ks.stored.Start(ctx)
	}
	return ks
}

func (ks *keyStore) read(ctx context.Context, _ int64) (batch mirror.Batch[keydb.Keys], err error) {
	batch.Rows, err = keydb.All(ctx, ks.cfg.DB)
	return batch, err
}

// changed updates the open rooms whose link has changed.
func (ks *keyStore) changed(changes []mirror.Change[keydb.Keys]) {
	for _, c := range changes {
		before, _ := room.LinkAmong(c.Before.All)
		if after, _ := room.LinkAmong(c.After.All); before != after {
			ks.cfg.Rooms.Configure(cmp.Or(c.Before.Name, c.After.Name))
		}
	}
}

// list returns a room's keys. Do not modify them.
func (ks *keyStore) list(ctx context.Context, name string) ([]room.BroadcastKey, error) {
	r, persistent := ks.cfg.Catalog.Find(name)
	if !persistent {
		return ks.cfg.State.BroadcastKeys(ctx, name)
	}
	if !ks.stored.Loaded() {
		return nil, storage.ErrUnavailable
	}
	if stored, _ := ks.stored.Get(name); stored.Room == r.Key {
		return stored.All, nil
	}
	return nil, nil
}

// change changes a key, on all reachable nodes before it returns. For an ephemeral room, seat must be in it. A change
// that takes access away succeeds even while the database is unavailable.
func (ks *keyStore) change(ctx context.Context, name string, seat caller.Seat, c room.BroadcastChange) error {
	r, persistent := ks.cfg.Catalog.Find(name)
	if !persistent && seat != nil {
		return ks.cfg.SeatOf(seat).ChangeBroadcast(ctx, c)
	}
	keys, _ := ks.list(ctx, name) // without them, none works here
	ctx, cancel := context.WithTimeout(ctx, mirror.WriteTimeout)
	defer cancel()
	err := ks.stored.Commit(ctx, func(q storage.Querier) error {
		switch {
		case c.AddKey != nil:
			return keydb.Add(ctx, q, r.Key, *c.AddKey)
		case c.ShowSpeakers != nil:
			return keydb.ShowSpeakers(ctx, q, r.Key, *c.ShowSpeakers)
		case c.Paused != nil:
			return keydb.Pause(ctx, q, r.Key, *c.Paused)
		}
		return keydb.Remove(ctx, q, r.Key, c.RemoveKey)
	})
	if errors.Is(err, keydb.ErrNoRoom) {
		return wire.NotFound("%s", keydb.ErrNoRoom)
	}
	if w, withdraws := withdrawalOf(name, keys, c); err != nil && withdraws {
		return ks.stored.Revoke(ctx, w)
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
