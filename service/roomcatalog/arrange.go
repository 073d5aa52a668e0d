package roomcatalog

import (
	"context"
	"slices"
	"strings"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/storage"
	"hubbub/service/roomcatalog/roomdb"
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
func (r *Rooms) arrangeRooms(ctx context.Context, c caller.Caller, in arrangeParams) (caller.Continuation, error) {
	if !c.Grants.Admin {
		return nil, wire.Forbidden("only server moderators may arrange the room list")
	}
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
	return func() (any, error) {
		return struct{}{}, r.write(ctx, func(q storage.Querier) error {
			for i, key := range keys {
				before, err := roomdb.Current(ctx, q, key)
				if err != nil {
					return err
				}
				now := before
				now.Position = i + 1
				if category, moved := in.Categories[in.Rooms[i]]; moved {
					if err := setCategory(&category, &now); err != nil {
						return err
					}
				}
				if now == before {
					continue
				}
				if err := roomdb.Change(ctx, q, key, now); err != nil {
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
