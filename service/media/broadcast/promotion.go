package broadcast

import (
	"context"
	"slices"

	"hubbub/api/module"
	"hubbub/internal/storage"
	"hubbub/room"
	"hubbub/service/media/broadcast/keydb"
)

// promote carries an ephemeral room's stream keys into the database, and its listen link if that is to be kept. Streams
// and players go on.
func (ks *keyStore) promote(ctx context.Context, p module.Promotion) (module.Carry, error) {
	keys, err := ks.list(ctx, p.Room)
	if !p.KeepLinks {
		keys = slices.DeleteFunc(slices.Clone(keys), room.BroadcastKey.IsLink)
	}
	if err != nil || len(keys) == 0 {
		return module.Carry{}, err
	}
	return module.Carry{Store: func(ctx context.Context, into module.StoredRoom) error {
		return ks.stored.Commit(ctx, func(q storage.Querier) error { return storeAll(ctx, q, into.Key, keys) })
	}}, nil
}

func storeAll(ctx context.Context, q storage.Querier, roomKey int64, keys []room.BroadcastKey) error {
	for _, k := range keys {
		if err := keydb.Add(ctx, q, roomKey, k); err != nil {
			return err
		}
	}
	if link, _ := room.LinkAmong(keys); link.ShowSpeakers {
		return keydb.ShowSpeakers(ctx, q, roomKey, true)
	}
	return nil
}
