package broadcast

import (
	"context"

	"hubbub/api/grants"
	"hubbub/api/identity"
	"hubbub/internal/policy"
	"hubbub/room"
)

func grantOf(k room.BroadcastKey, name string) grants.Grant {
	g := grants.Grant{
		Kind:      grants.StreamKey,
		ID:        k.ID,
		Room:      name,
		Name:      k.Name,
		Paused:    k.Paused,
		Issuer:    k.Issuer,
		CreatedAt: k.CreatedAt.UnixMilli(),
	}
	if k.IsLink() {
		g.Kind, g.ID = grants.ListenLink, identity.IDOf(k.Secret)
	}
	return g
}

// works reports whether a key's issuer could create it now.
func (s *Service) works(k room.BroadcastKey, name string) bool {
	return s.cfg.Grants.Check(grantOf(k, name), policy.Broadcast) == nil
}

// Grants implements [grants.Source].
func (s *Service) Grants(ctx context.Context, rooms []string) (found []grants.Grant, _ error) {
	for _, name := range rooms {
		if _, persistent := s.cfg.Catalog.Find(name); !persistent {
			continue
		}
		keys, err := s.keys.list(ctx, name)
		if err != nil {
			return nil, err
		}
		for _, k := range keys {
			found = append(found, grantOf(k, name))
		}
	}
	return found, nil
}

// RevokeGrant implements [grants.Source].
func (s *Service) RevokeGrant(ctx context.Context, g grants.Grant) error {
	if g.Kind == grants.ListenLink {
		g.ID = room.ListenLinkID
	}
	return s.keys.change(ctx, g.Room, nil, room.BroadcastChange{RemoveKey: g.ID})
}
