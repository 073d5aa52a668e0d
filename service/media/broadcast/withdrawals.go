package broadcast

import (
	"context"
	"slices"

	"hubbub/api/mirror"
	"hubbub/internal/storage"
	"hubbub/room"
	"hubbub/service/media/broadcast/keydb"
)

// withdrawal is the [mirror.Revocation] of a key, or of a part of what a link carries.
type withdrawal struct {
	Room         string `json:"room"`
	Secret       string `json:"secret"`                 // tells the key from a later one with its ID
	OnlySpeakers bool   `json:"onlySpeakers,omitempty"` // the link stays, and hides who speaks
	OnlyPause    bool   `json:"onlyPause,omitempty"`    // the link stays, and is paused
}

// withdrawalOf returns the withdrawal that equals a change, or false if the change gives access or has no effect.
func withdrawalOf(name string, keys []room.BroadcastKey, c room.BroadcastChange) (withdrawal, bool) {
	id, hides := c.RemoveKey, c.ShowSpeakers != nil && !*c.ShowSpeakers
	pauses := c.Paused != nil && *c.Paused
	if hides || pauses {
		id = room.ListenLinkID
	}
	i := slices.IndexFunc(keys, func(k room.BroadcastKey) bool { return k.ID == id })
	if i < 0 {
		return withdrawal{}, false
	}
	return withdrawal{Room: name, Secret: keys[i].Secret, OnlySpeakers: hides, OnlyPause: pauses}, true
}

func (w withdrawal) Key() string { return w.Room }

func (w withdrawal) Restrict(keys keydb.Keys) *keydb.Keys {
	i := slices.IndexFunc(keys.All, func(k room.BroadcastKey) bool { return k.Secret == w.Secret })
	switch keys.All = slices.Clone(keys.All); {
	case i < 0:
	case w.OnlySpeakers:
		keys.All[i].ShowSpeakers = false
	case w.OnlyPause:
		keys.All[i].Paused = true
	default:
		keys.All = slices.Delete(keys.All, i, i+1)
	}
	return &keys
}

func (w withdrawal) Save(ctx context.Context, q storage.Querier) error {
	return keydb.Withdraw(ctx, q, w.Secret, w.OnlySpeakers, w.OnlyPause)
}

// hasUnsaved reports whether a withdrawal in a room has yet to be stored.
func (ks *keyStore) hasUnsaved(name string) bool {
	return slices.ContainsFunc(
		ks.stored.Unsaved(),
		func(r mirror.Revocation[keydb.Keys]) bool { return r.Key() == name },
	)
}
