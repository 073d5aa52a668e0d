package broadcast

import (
	"cmp"
	"context"

	"hubbub/api/identity"
	"hubbub/api/userdata"
	"hubbub/internal/storage"
	"hubbub/service/media/broadcast/keydb"
)

// exportedKey is a stream key or listen link in a user's export. It has no secret.
type exportedKey struct {
	Room       string `json:"room"`
	Name       string `json:"name,omitempty"`
	ListenLink bool   `json:"listenLink,omitempty"`
	CreatedAt  int64  `json:"createdAt"`
}

// userData exports and erases the stored stream keys and listen links that a user has created. It needs a database.
func (s *Service) userData() userdata.Provider {
	return userdata.Provider{Name: "broadcastKeys", Export: s.keys.export, Erase: s.keys.erase}
}

func (ks *keyStore) export(ctx context.Context, who identity.Identity, write func(any) error) error {
	issued, err := keydb.IssuedBy(ctx, ks.cfg.DB, who.User.ID)
	if err != nil {
		return err
	}
	for _, keys := range issued {
		for _, k := range keys.All {
			if err := write(exportedKey{keys.Name, k.Name, k.IsLink(), k.CreatedAt.UnixMilli()}); err != nil {
				return err
			}
		}
	}
	return nil
}

func (ks *keyStore) erase(ctx context.Context, user string) error {
	return ks.stored.Commit(ctx, func(q storage.Querier) error {
		issued, err := keydb.IssuedBy(ctx, q, user)
		for _, keys := range issued {
			for _, k := range keys.All {
				if adopter, adopted := ks.cfg.Grants.Adopter(grantOf(k, keys.Name)); adopted {
					err = cmp.Or(err, keydb.SetIssuer(ctx, q, keys.Room, k.ID, adopter))
				}
			}
		}
		return cmp.Or(err, keydb.RemoveIssuedBy(ctx, q, user))
	})
}
