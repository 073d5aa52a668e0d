package roomcatalog

import (
	"context"
	"slices"
	"strings"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/internal/storage"
	"hubbub/service/voice/roomcatalog/roomdb"
)

// maxArranged limits the rooms of one arrange_rooms request.
const maxArranged = 500

type arrangeParams struct {
	// Up to 500 persistent rooms, in their new order.
	Rooms []string `json:"rooms"`
	// The new category of some of these rooms, by name; empty for none.
	Categories map[string]string `json:"categories,omitempty"`
}

// arrangeRooms sets the `position` of persistent rooms to their order in the request. It is for server moderators.
func (r *Editor) arrangeRooms(ctx context.Context, c caller.Caller, in arrangeParams) (caller.Continuation, error) {
	if len(in.Rooms) == 0 || len(in.Rooms) > maxArranged {
		return nil, wire.Invalid("rooms has %d entries, must have 1 to %d", len(in.Rooms), maxArranged)
	}
	keys := make([]int64, 0, len(in.Rooms))
	for _, name := range in.Rooms {
		e := r.current.Load().byName[name]
		switch {
		case e == nil:
			return nil, wire.NotFound("persistent room %.64q not found", name)
		case slices.Contains(keys, e.Key):
			return nil, wire.Invalid("rooms lists %q twice", name)
		}
		keys = append(keys, e.Key)
	}
	if err := r.charge(c.QuotaKey); err != nil {
		return nil, err
	}
	if err := r.resolveCategories(in); err != nil {
		return nil, err
	}
	return func() (any, error) {
		return struct{}{}, r.write(ctx, func(q storage.Querier) error {
			for i, key := range keys {
				before, err := roomdb.Current(ctx, q, key)
				if err != nil {
					return err
				}
				after := before
				after.Position = i + 1
				if category, moved := in.Categories[in.Rooms[i]]; moved {
					if err := setCategory(&category, &after); err != nil {
						return err
					}
				}
				if after == before {
					continue
				}
				if err := roomdb.Change(ctx, q, key, after); err != nil {
					return err
				}
			}
			return nil
		})
	}, nil
}

// setCategory validates and assigns a category, if given.
func setCategory(wanted *string, s *roomdb.Settings) error {
	if wanted == nil {
		return nil
	}
	if s.Category = strings.TrimSpace(*wanted); s.Category == "" {
		return nil
	}
	if err := identity.CheckTitle("category", s.Category); err != nil {
		return err
	}
	return nil
}

// resolveCategory replaces a room's wanted category, if given, by its existing spelling. Only server moderators may
// create a category, or respell that of its only room.
func (r *Editor) resolveCategory(c caller.Caller, name string, wanted *string) error {
	if wanted == nil || strings.TrimSpace(*wanted) == "" {
		return nil
	}
	key := identity.NameKey(*wanted)
	for _, e := range r.current.Load().byName {
		counts := c.Grants.Admin && e.Name != name ||
			!c.Grants.Admin && e.admits(Viewer{Identity: c.Identity, Network: c.QuotaKey.Network})
		if counts && identity.NameKey(e.Category) == key {
			*wanted = e.Category
			return nil
		}
	}
	if c.May(policy.ArrangeRooms, caller.Target{}) != nil {
		return wire.Forbidden("there is no category %.64q, and only server moderators may create one", *wanted)
	}
	return nil
}

// resolveCategories gives each category of a request one spelling: that of a room which stays in it, or else that of its
// first room.
func (r *Editor) resolveCategories(in arrangeParams) error {
	for name := range in.Categories {
		if !slices.Contains(in.Rooms, name) {
			return wire.Invalid("categories has the room %.64q, which is not in rooms", name)
		}
	}
	spellings := make(map[string]string)
	spell := func(category string) string {
		key := identity.NameKey(category)
		if _, known := spellings[key]; !known {
			spellings[key] = category
		}
		return spellings[key]
	}
	for name, e := range r.current.Load().byName {
		if _, moved := in.Categories[name]; !moved {
			spell(e.Category)
		}
	}
	for _, name := range in.Rooms {
		if category, moved := in.Categories[name]; moved {
			in.Categories[name] = spell(category)
		}
	}
	return nil
}
