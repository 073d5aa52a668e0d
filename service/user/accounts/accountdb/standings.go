package accountdb

import (
	"context"
	"database/sql"
	"errors"
	"time"

	"hubbub/internal/policy"
	"hubbub/internal/storage"
)

// Standing is what the access policy needs to know of an account. It is sent between nodes as JSON.
type Standing struct {
	User      string
	Rank      policy.Rank
	Active    bool
	RevokedAt int64  // see [Account]
	Creator   string `json:",omitempty"` // of a bot
	CreatedAt int64  // Unix milliseconds
	Waiting   bool
}

// Key identifies the account in a mirror.
func (s Standing) Key() string { return s.User }

// Standing returns the account's standing. That of the zero Account is zero.
func (a Account) Standing() Standing {
	if a.User == "" {
		return Standing{}
	}
	return Standing{
		a.User, a.Role.Rank(), a.State == Active, a.RevokedAt, a.Creator, a.CreatedAt.UnixMilli(), a.State == Waiting,
	}
}

// Standings returns the standing of every account.
func (s *Store) Standings(ctx context.Context) (all []Standing, err error) {
	err = storage.Each(ctx, s.db, `SELECT p.id, a.role, a.state, a.revoked_at, a.maker, a.created_at`+tables, nil,
		func(scan func(...any) error) error {
			var a Account
			err := scan(&a.User, &a.Role, &a.State, &a.RevokedAt, &a.Creator, storage.Time(&a.CreatedAt))
			all = append(all, a.Standing())
			return err
		})
	return all, wrap("list account standings", err)
}

// StaffAndBots returns the user IDs of the owners, moderators and bots.
func (s *Store) StaffAndBots(ctx context.Context) (users []string, err error) {
	users, err = storage.Column[string](ctx, s.db, `SELECT p.id`+tables+`WHERE a.role <> $1 OR a.maker <> ''`, Member)
	return users, wrap("list staff and bots", err)
}

// HasOwner reports whether the server has an owner.
func (s *Store) HasOwner(ctx context.Context) (owned bool, err error) {
	owned, err = storage.One[bool](ctx, s.db, `SELECT EXISTS (SELECT 1 FROM accounts WHERE role = $1)`, Owner)
	return owned, wrap("find an owner", err)
}

// revoke advances an account's RevokedAt and returns it. It grows with each call, whatever the nodes' clocks say.
func revoke(ctx context.Context, q storage.Querier, user string) (at int64, err error) {
	err = q.QueryRowContext(ctx, `
		UPDATE accounts SET revoked_at = CASE WHEN revoked_at < $1 THEN $1 ELSE revoked_at + 1 END
		WHERE person = (SELECT key FROM people WHERE id = $2) RETURNING revoked_at`, time.Now().UnixMilli(), user).Scan(&at)
	if errors.Is(err, sql.ErrNoRows) {
		return 0, ErrNotFound
	}
	return at, err
}
