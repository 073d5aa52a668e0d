package accountdb

import (
	"context"
	"database/sql"
	"errors"
	"time"

	"hubbub/internal/storage"
)

// maxIdleSessions limits an identity's sessions that have no device.
const maxIdleSessions = 10

// signInTime is how long a new session counts as in use, because a sign-in saves it before it adds its device.
const signInTime = 2 * time.Minute

// SessionKey identifies a [Session].
type SessionKey struct {
	Identity string // Identity.ID
	SID      string // empty if the provider sends no sid
}

// Session is a user's session at the provider. Devices that signed in with the same sid share it.
// Without a sid, all devices of an identity share the newest refresh token, because some providers
// (Dex, for one) keep only that one valid.
type Session struct {
	SessionKey

	Token       []byte    // the encrypted refresh token; nil: none
	ConfirmedAt time.Time // the sign-in, or the last successful revalidation
	DueAt       time.Time // of the next check
	FailedAt    time.Time // of the last check; zero: it succeeded
	Strikes     int       // failed checks while those of other sessions succeeded
}

// SaveSession stores the session of a sign-in at in.ConfirmedAt. It changes nothing if the same
// sign-in was saved before, whose token may have been rotated since, or if it would discard a token.
func (s *Store) SaveSession(ctx context.Context, in Session) error {
	return wrap("save a provider session", s.db.Write(ctx, func(q storage.Querier) error {
		_, err := q.ExecContext(ctx, `
			INSERT INTO provider_sessions AS s (identity, sid, token, signed_in_at, confirmed_at, due_at) VALUES ($1, $2, $3, $4, $4, $5)
			ON CONFLICT (identity, sid) DO UPDATE SET token = excluded.token, signed_in_at = excluded.signed_in_at,
			confirmed_at = excluded.confirmed_at, due_at = excluded.due_at, failed_at = 0, strikes = 0, lease = ''
			WHERE s.signed_in_at <> excluded.signed_in_at AND (excluded.token IS NOT NULL OR s.token IS NULL)`,
			in.Identity, in.SID, nullable(in.Token), in.ConfirmedAt.UnixMilli(), in.DueAt.UnixMilli())
		if err != nil {
			return err
		}
		_, err = q.ExecContext(ctx, `
			DELETE FROM provider_sessions WHERE identity = $1 AND sid <> $2 AND sid IN (
			SELECT s.sid FROM provider_sessions s JOIN identities i ON i.id = s.identity
			WHERE s.identity = $1 AND NOT EXISTS (SELECT 1 FROM devices d WHERE `+ofSession+`)
			ORDER BY s.signed_in_at DESC LIMIT 1000 OFFSET $3)`, in.Identity, in.SID, maxIdleSessions)
		return err
	}))
}

func nullable(token []byte) any {
	if token == nil {
		return nil
	}
	return token
}

// SQL conditions for a device d of the identity i, and of its session s.
const (
	ofIdentity = `d.person = i.person AND d.issuer = i.issuer AND d.subject = i.subject`
	ofSession  = ofIdentity + ` AND d.sid = s.sid`
)

// Schedule is the maximum interval between a session's confirmation and its next check.
type Schedule struct {
	WithToken, WithoutToken time.Duration
}

// ReconcileSessions applies a schedule that has become shorter. It also gives a session without a
// token to devices that have none, because they signed in on an older release or while revalidation
// was off. Those are backdated by up to spread, so that they do not all expire at once.
func (s *Store) ReconcileSessions(
	ctx context.Context, issuer string, by Schedule, spread time.Duration, now time.Time,
) error {
	const (
		since  = `CAST($2 AS BIGINT) - i.created_at % CAST($3 AS BIGINT)`
		insert = `INSERT INTO provider_sessions (identity, sid, signed_in_at, confirmed_at, due_at)
			SELECT id, sid, since, since, since + CAST($4 AS BIGINT) FROM found WHERE true ON CONFLICT (identity, sid) DO NOTHING`
		latest = `confirmed_at + CASE WHEN token IS NULL THEN CAST($1 AS BIGINT) ELSE CAST($2 AS BIGINT) END`
	)
	return wrap("reconcile provider sessions", s.db.Write(ctx, func(q storage.Querier) error {
		for _, found := range []string{
			`SELECT DISTINCT i.id, d.sid FROM identities i JOIN devices d ON ` + ofIdentity + ` WHERE ` + atIssuer + `
				AND NOT EXISTS (SELECT 1 FROM provider_sessions s WHERE s.identity = i.id AND s.sid = d.sid)`,
			`SELECT i.id, '' AS sid FROM identities i JOIN accounts a ON a.person = i.person WHERE ` + atIssuer + ` AND ` + isLocked + `
				AND EXISTS (SELECT 1 FROM devices d WHERE d.person = a.person)`,
		} {
			_, err := q.ExecContext(ctx, `WITH orphans AS (`+found+`),
				found AS (SELECT o.id, o.sid, `+since+` AS since FROM orphans o JOIN identities i ON i.id = o.id) `+insert,
				issuerKey(issuer), now.UnixMilli(), max(1, spread.Milliseconds()), by.WithoutToken.Milliseconds())
			if err != nil {
				return err
			}
		}
		_, err := q.ExecContext(ctx,
			`UPDATE provider_sessions SET due_at = `+latest+` WHERE lease = '' AND failed_at = 0 AND due_at > `+latest,
			by.WithoutToken.Milliseconds(), by.WithToken.Milliseconds())
		return err
	}))
}

// DueSessions returns up to limit sessions that are due, the longest overdue first. Retries come
// last, so that sessions that always fail cannot delay the others.
func (s *Store) DueSessions(
	ctx context.Context, issuer string, now time.Time, limit int,
) (due []SessionKey, err error) {
	due, err = storage.All(ctx, s.db,
		`SELECT s.identity, s.sid FROM provider_sessions s JOIN identities i ON i.id = s.identity
		WHERE `+atIssuer+` AND s.due_at <= $2 ORDER BY s.failed_at > 0, s.due_at LIMIT $3`,
		[]any{issuerKey(issuer), now.UnixMilli(), limit},
		func(k *SessionKey) []any { return []any{&k.Identity, &k.SID} })
	return due, wrap("find due provider sessions", err)
}

// Lease is the exclusive right to check a session until its DueAt. A new sign-in revokes it.
type Lease struct {
	Session

	ID                    string
	User, Issuer, Subject string
	// InUse reports that a device, a sign-in in progress, or a managed account's password or passkey depends on the
	// session.
	InUse bool
}

// LeaseSession leases a due session until a time. The error is ErrNotFound if it is not due, as when
// another node was faster.
func (s *Store) LeaseSession(
	ctx context.Context, issuer string, k SessionKey, id string, now, until time.Time,
) (l Lease, err error) {
	err = s.db.Write(ctx, func(q storage.Querier) error {
		l = Lease{ID: id, Session: Session{SessionKey: k, DueAt: until}}
		err := q.QueryRowContext(ctx, `UPDATE provider_sessions SET lease = $1, due_at = $2 WHERE identity = $3 AND sid = $4 AND due_at <= $5
			RETURNING token, confirmed_at, failed_at, strikes`, id, until.UnixMilli(), k.Identity, k.SID, now.UnixMilli()).
			Scan(&l.Token, storage.Time(&l.ConfirmedAt), storage.OptionalTime(&l.FailedAt), &l.Strikes)
		if errors.Is(err, sql.ErrNoRows) {
			return ErrNotFound
		}
		if err != nil {
			return err
		}
		return q.QueryRowContext(
			ctx,
			`SELECT p.id, i.issuer, i.subject, s.signed_in_at > $5 OR
			(`+isManaged+` AND COALESCE(a.seen_at, 0) > $2 AND (a.password <> '' OR EXISTS (SELECT 1 FROM passkeys k WHERE k.person = a.person)
				OR EXISTS (SELECT 1 FROM devices d WHERE d.person = a.person AND d.issuer = ''))
			OR EXISTS (SELECT 1 FROM devices d WHERE `+ofSession+` AND d.used_at > $2))`+tables+`
			JOIN identities i ON i.person = a.person JOIN provider_sessions s ON s.identity = i.id WHERE s.identity = $3 AND s.sid = $4`,
			issuerKey(issuer),
			now.Add(-deviceIdleTTL).UnixMilli(),
			k.Identity,
			k.SID,
			now.Add(-signInTime).UnixMilli(),
		).
			Scan(&l.User, &l.Issuer, &l.Subject, &l.InUse)
	})
	return l, wrap("lease a provider session", err)
}

// RotateToken stores l.Token and keeps the lease. It does nothing if the lease is lost.
func (s *Store) RotateToken(ctx context.Context, l Lease) error {
	return wrap("store a refresh token", s.db.Exec(ctx,
		`UPDATE provider_sessions SET token = $1 WHERE identity = $2 AND sid = $3 AND lease = $4`,
		l.Token, l.Identity, l.SID, l.ID))
}

// ReleaseSession stores the times and strikes of l and ends the lease. It does nothing if the lease
// is lost.
func (s *Store) ReleaseSession(ctx context.Context, l Lease) error {
	failed := storage.OptionalMillis(l.FailedAt)
	return wrap("release a provider session", s.db.Exec(ctx,
		`UPDATE provider_sessions SET confirmed_at = $1, due_at = $2, failed_at = $3, strikes = $4, lease = ''
		WHERE identity = $5 AND sid = $6 AND lease = $7`,
		l.ConfirmedAt.UnixMilli(), l.DueAt.UnixMilli(), failed, l.Strikes, l.Identity, l.SID, l.ID))
}

// EndReason is why a session ends.
type EndReason string

// Reasons for ending a session.
const (
	// Expired ends that session only.
	Expired EndReason = "expired"
	// Revoked ends all sessions of the identity if none of the others has a token: the user may be
	// disabled, and those cannot find out.
	Revoked EndReason = "revoked"
	// Excluded ends all sessions of the identity.
	Excluded EndReason = "no longer a member"
)

// EndSession deletes a leased session and signs its devices out, or all devices of a managed account
// that is left without a session. It does nothing if the lease is lost.
func (s *Store) EndSession(ctx context.Context, l Lease, reason EndReason) (ended []SignedOut, err error) {
	err = s.db.Write(ctx, func(q storage.Querier) error {
		ended = nil
		a, err := s.lockUser(ctx, q, l.User, "")
		if err != nil {
			return err
		}
		deleted, err := storage.Affected(q.ExecContext(ctx,
			`DELETE FROM provider_sessions WHERE identity = $1 AND sid = $2 AND lease = $3`, l.Identity, l.SID, l.ID))
		if err != nil || deleted == 0 {
			return err
		}
		all := reason == Excluded
		if reason == Revoked {
			err := q.QueryRowContext(ctx, `SELECT NOT EXISTS (SELECT 1 FROM provider_sessions WHERE identity = $1 AND token IS NOT NULL)`, l.Identity).
				Scan(&all)
			if err != nil {
				return err
			}
		}
		where, arguments := ` AND issuer = $2 AND subject = $3`, []any{l.Issuer, l.Subject}
		if !all {
			where, arguments = where+` AND sid = $4`, append(arguments, l.SID)
		} else if _, err := q.ExecContext(
			ctx, `DELETE FROM provider_sessions WHERE identity = $1`, l.Identity,
		); err != nil {
			return err
		}
		if ended, err = deleteDevices(ctx, q, a, where, arguments...); err != nil {
			return err
		}
		others, err := signOutIfLocked(ctx, q, l.Issuer, a)
		ended = append(ended, others...)
		return err
	})
	return ended, wrap("end a provider session", err)
}

// EndSessionsOf deletes the sessions that a logout token names, as [Store.RemoveDevicesOf] does with
// their devices. It signs out managed accounts that are left without a session.
func (s *Store) EndSessionsOf(ctx context.Context, of OIDCSubject) (ended []SignedOut, err error) {
	where, arguments := `i.subject = $2`, []any{of.Issuer, of.Subject}
	switch {
	case of.Subject == "":
		where, arguments = `s.sid = $2`, []any{of.Issuer, of.Session}
	case of.Session != "":
		where, arguments = where+` AND (s.sid = $3 OR s.sid = '')`, append(arguments, of.Session)
	}
	err = s.db.Write(ctx, func(q storage.Querier) error {
		ended = nil
		found, err := storage.All(ctx, q,
			`SELECT p.id, s.identity, s.sid FROM provider_sessions s JOIN identities i ON i.id = s.identity
			JOIN people p ON p.key = i.person WHERE i.issuer = $1 AND `+where, arguments,
			func(l *Lease) []any { return []any{&l.User, &l.Identity, &l.SID} })
		if err != nil {
			return err
		}
		for _, l := range found {
			a, err := s.lockUser(ctx, q, l.User, "")
			if err != nil {
				return err
			}
			if _, err := q.ExecContext(
				ctx, `DELETE FROM provider_sessions WHERE identity = $1 AND sid = $2`, l.Identity, l.SID,
			); err != nil {
				return err
			}
			devices, err := signOutIfLocked(ctx, q, of.Issuer, a)
			if err != nil {
				return err
			}
			ended = append(ended, devices...)
		}
		return nil
	})
	return ended, wrap("end provider sessions", err)
}

// signOutIfLocked deletes all devices of a managed account that has no session.
func signOutIfLocked(ctx context.Context, q storage.Querier, issuer string, a Account) ([]SignedOut, error) {
	if is, err := locked(ctx, q, issuer, a.key); err != nil || !is {
		return nil, err
	}
	return deleteDevices(ctx, q, a, "")
}

// deleteDevices deletes those devices of an account that meet a further condition, whose placeholders
// start at $2.
func deleteDevices(
	ctx context.Context, q storage.Querier, a Account, and string, arguments ...any,
) (ended []SignedOut, err error) {
	return storage.All(ctx, q, `DELETE FROM devices WHERE person = $1`+and+` RETURNING id`,
		append([]any{a.key}, arguments...),
		func(e *SignedOut) []any {
			e.User = a.User
			return []any{&e.Device}
		})
}
