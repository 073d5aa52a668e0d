package accountdb

import (
	"cmp"
	"context"
	"errors"
	"time"

	"hubbub/internal/storage"
)

const (
	maxDevices = 50 // per account; the least recently used device is evicted
	// deviceIdleTTL is how long an unused device stays signed in.
	deviceIdleTTL = 180 * 24 * time.Hour
)

// Device is a signed-in browser or client.
type Device struct {
	ID        string
	Secret    []byte // Hash of its token
	Label     string // display name
	CreatedAt time.Time
	UsedAt    time.Time

	// OIDC is the provider session that signed the device in, if any. Only AddDevice uses it.
	OIDC OIDCSubject
	// Password is the hash that the sign-in was verified against, if any. Only AddDevice uses it.
	Password string
	// ManagedBy is the issuer at which a managed account needs a session, if any. Only AddDevice uses it.
	ManagedBy string
}

// AddDevice signs a device in. It returns ErrPasswordChanged if the password changed after verification, so that a
// reset locks out holders of the old one, and ErrNoSession for a managed account without a provider session.
func (s *Store) AddDevice(ctx context.Context, user string, d Device) error {
	return wrap("add device", s.db.Write(ctx, func(q storage.Querier) error {
		a, err := s.lockUser(ctx, q, user, "")
		if err != nil {
			return err
		}
		if d.Password != "" && d.Password != a.Password {
			return ErrPasswordChanged
		}
		if d.ManagedBy != "" {
			if is, err := locked(ctx, q, d.ManagedBy, a.key); err != nil || is {
				return cmp.Or(err, ErrNoSession)
			}
		}
		_, err = q.ExecContext(ctx, `
			DELETE FROM devices WHERE person = $1 AND (used_at < $2 OR id IN
			(SELECT id FROM devices WHERE person = $1 ORDER BY used_at DESC LIMIT 1000 OFFSET $3))`,
			a.key, d.UsedAt.Add(-deviceIdleTTL).UnixMilli(), maxDevices-1)
		if err != nil {
			return err
		}
		if err := addDevice(ctx, q, a.key, d); err != nil {
			return err
		}
		return updateLastSeen(ctx, q, a.key, d.UsedAt)
	}))
}

func addDevice(ctx context.Context, q storage.Querier, person int64, d Device) error {
	_, err := q.ExecContext(ctx, `
		INSERT INTO devices (id, person, secret, label, created_at, used_at, issuer, subject, sid)
		VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9)`,
		d.ID, person, d.Secret, d.Label, d.CreatedAt.UnixMilli(), d.UsedAt.UnixMilli(), d.OIDC.Issuer, d.OIDC.Subject,
		d.OIDC.Session)
	return err
}

func updateLastSeen(ctx context.Context, q storage.Querier, key int64, now time.Time) error {
	_, err := q.ExecContext(ctx, `UPDATE accounts SET seen_at = $1 WHERE person = $2`, now.UnixMilli(), key)
	return err
}

// Device returns a signed-in device and its account.
func (s *Store) Device(ctx context.Context, id string, now time.Time) (a Account, d Device, err error) {
	err = s.db.Read(ctx, func(q storage.Querier) error {
		row := q.QueryRowContext(ctx, `SELECT `+columns+`, d.id, d.secret, d.label, d.created_at, d.used_at`+tables+`
			JOIN devices d ON d.person = a.person WHERE d.id = $1 AND d.used_at > $2`,
			id, now.Add(-deviceIdleTTL).UnixMilli())
		a, err = scan(row, &d.ID, &d.Secret, &d.Label, storage.Time(&d.CreatedAt), storage.Time(&d.UsedAt))
		return err
	})
	return a, d, wrap("find device", err)
}

// TouchDevice updates a device's last-used time.
func (s *Store) TouchDevice(ctx context.Context, id string, now time.Time) error {
	return wrap("update device last-used time", s.db.Write(ctx, func(q storage.Querier) error {
		key, err := storage.One[int64](ctx, q, `UPDATE devices SET used_at = $1 WHERE id = $2 RETURNING person`,
			now.UnixMilli(), id)
		if err != nil {
			return err
		}
		return updateLastSeen(ctx, q, key, now)
	}))
}

// Devices returns an account's devices, most recently used first.
func (s *Store) Devices(ctx context.Context, user string, now time.Time) (all []Device, err error) {
	all, err = storage.All(ctx, s.db, `
		SELECT d.id, d.label, d.created_at, d.used_at FROM devices d JOIN people p ON p.key = d.person
		WHERE p.id = $1 AND d.used_at > $2 ORDER BY d.used_at DESC, d.id`,
		[]any{user, now.Add(-deviceIdleTTL).UnixMilli()},
		func(d *Device) []any {
			return []any{&d.ID, &d.Label, storage.Time(&d.CreatedAt), storage.Time(&d.UsedAt)}
		})
	return all, wrap("list devices", err)
}

// RemoveDevice signs out a device. It is idempotent.
func (s *Store) RemoveDevice(ctx context.Context, user, id string) error {
	return wrap("remove device", s.db.Exec(ctx, `DELETE FROM devices WHERE `+ofUser+` AND id = $2`, user, id))
}

// ofUser is the SQL condition for the devices of the user $1.
const ofUser = `person = (SELECT key FROM people WHERE id = $1)`

// RemoveOtherDevices signs out all of an account's devices except one, or all if except is empty. It also revokes the
// credentials that act for the account.
func (s *Store) RemoveOtherDevices(ctx context.Context, user, except string) error {
	return wrap("remove devices", s.db.Write(ctx, func(q storage.Querier) error {
		if _, err := revoke(ctx, q, user); err != nil && !errors.Is(err, ErrNotFound) {
			return err
		}
		_, err := q.ExecContext(ctx, `DELETE FROM devices WHERE `+ofUser+` AND id <> $2`, user, except)
		return err
	}))
}
