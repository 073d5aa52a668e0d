package broadcast

import (
	"context"
	"slices"

	"hubbub/api/mirror"
	"hubbub/internal/storage"
	"hubbub/room"
	"hubbub/service/media/broadcast/keydb"
)

// withdrawal is the [mirror.Revocation] of a key, or of a link's view of the speakers.
type withdrawal struct {
	Room         string `json:"room"`
	Secret       string `json:"secret"`                 // tells the key from a later one with its ID
	OnlySpeakers bool   `json:"onlySpeakers,omitempty"` // the link stays, and hides who speaks
}

// withdrawalOf returns the withdrawal that equals a change, or false if the change gives access or has no effect.
func withdrawalOf(name string, keys []room.BroadcastKey, c room.BroadcastChange) (withdrawal, bool) {
	id, hides := c.RemoveKey, c.ShowSpeakers != nil && !*c.ShowSpeakers
	if hides {
		id = room.ListenLinkID
	}
	i := slices.IndexFunc(keys, func(k room.BroadcastKey) bool { return k.ID == id })
	if i < 0 {
		return withdrawal{}, false
	}
	return withdrawal{Room: name, Secret: keys[i].Secret, OnlySpeakers: hides}, true
}

func (w withdrawal) Key() string { return w.Room }

func (w withdrawal) Restrict(keys keydb.Keys) *keydb.Keys {
	i := slices.IndexFunc(keys.All, func(k room.BroadcastKey) bool { return k.Secret == w.Secret })
	if keys.All = slices.Clone(keys.All); i >= 0 && w.OnlySpeakers {
		keys.All[i].ShowSpeakers = false
	} else if i >= 0 {
		keys.All = slices.Delete(keys.All, i, i+1)
	}
	return &keys
}

func (w withdrawal) Save(ctx context.Context, q storage.Querier) error {
	return keydb.Withdraw(ctx, q, w.Secret, w.OnlySpeakers)
}

// hasUnsaved reports whether a withdrawal in a room has yet to be stored.
func (ks *keyStore) hasUnsaved(name string) bool {
	return slices.ContainsFunc(
		ks.stored.Unsaved(),
		func(r mirror.Revocation[keydb.Keys]) bool { return r.Key() == name },
	)
}
