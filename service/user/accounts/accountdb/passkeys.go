package accountdb

import (
	"context"
	"time"

	"hubbub/internal/storage"
)

const maxPasskeys = 20 // per account

// Passkey is a WebAuthn credential.
type Passkey struct {
	ID         string // credential ID, base64url
	Label      string
	Credential []byte // JSON
	CreatedAt  time.Time
	UsedAt     time.Time // zero if never used
}

// AddPasskey stores a passkey. It fails with ErrFull or ErrPasskeyExists.
func (s *Store) AddPasskey(ctx context.Context, user string, p Passkey) error {
	return wrap("add passkey", s.db.Write(ctx, func(q storage.Querier) error {
		a, err := s.lockUser(ctx, q, user, "")
		if err != nil {
			return err
		}
		var count int
		if err := q.QueryRowContext(ctx, `SELECT count(*) FROM passkeys WHERE person = $1`, a.key).
			Scan(&count); err != nil {
			return err
		}
		if count >= maxPasskeys {
			return &LimitError{"passkey", maxPasskeys, "account"}
		}
		_, err = q.ExecContext(ctx,
			`INSERT INTO passkeys (id, person, label, credential, created_at) VALUES ($1, $2, $3, $4, $5)`,
			p.ID, a.key, p.Label, string(p.Credential), p.CreatedAt.UnixMilli())
		if storage.IsDuplicate(err) {
			return ErrPasskeyExists
		}
		return err
	}))
}

// Passkeys returns an account's passkeys, oldest first.
func (s *Store) Passkeys(ctx context.Context, user string) (all []Passkey, err error) {
	all, err = storage.All(ctx, s.db, `
		SELECT k.id, k.label, k.credential, k.created_at, k.used_at FROM passkeys k JOIN people p ON p.key = k.person
		WHERE p.id = $1 ORDER BY k.created_at, k.id`, []any{user},
		func(k *Passkey) []any {
			return []any{&k.ID, &k.Label, &k.Credential, storage.Time(&k.CreatedAt), storage.Time(&k.UsedAt)}
		})
	return all, wrap("list passkeys", err)
}

// TouchPasskey stores a passkey's last-used time and updated credential.
func (s *Store) TouchPasskey(ctx context.Context, id string, credential []byte, now time.Time) error {
	return wrap("update passkey", s.db.Exec(ctx, `UPDATE passkeys SET credential = $1, used_at = $2 WHERE id = $3`,
		string(credential), now.UnixMilli(), id))
}

// RemovePasskey deletes a passkey. It is idempotent, and returns ErrLastSignInMethod if the account would be locked
// out.
func (s *Store) RemovePasskey(ctx context.Context, user, id string) error {
	return wrap("remove passkey", s.db.Write(ctx, func(q storage.Querier) error {
		a, err := s.lockUser(ctx, q, user, "")
		if err != nil {
			return err
		}
		if err := checkOtherSignInMethod(ctx, q, a, id); err != nil {
			return err
		}
		_, err = q.ExecContext(ctx, `DELETE FROM passkeys WHERE person = $1 AND id = $2`, a.key, id)
		return err
	}))
}
