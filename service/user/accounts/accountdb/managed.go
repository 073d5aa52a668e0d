package accountdb

import (
	"context"
	"errors"
	"strings"
	"time"

	"hubbub/internal/storage"
)

// An account is managed if a provider sign-in created it and it has an identity at the configured
// provider. It is usable only while it has a [Session] there, whichever credential is presented.
// Accounts that linked the provider later are not managed.

// ErrNoSession is returned for a managed account without a provider session.
var ErrNoSession = errors.New("account has no provider session")

// SQL conditions. $1 is the issuerKey, a the account and i an identity.
const (
	atIssuer = `rtrim(i.issuer, '/') = $1`
	// An account created by a sign-in is never older than its first identity.
	isManaged = `(EXISTS (SELECT 1 FROM identities i WHERE i.person = a.person AND i.created_at <= a.created_at)
		AND EXISTS (SELECT 1 FROM identities i WHERE i.person = a.person AND ` + atIssuer + `))`
	isLocked = `(` + isManaged + ` AND NOT EXISTS (
		SELECT 1 FROM identities i JOIN provider_sessions s ON s.identity = i.id WHERE i.person = a.person AND ` + atIssuer + `))`
)

// issuerKey makes the configured issuer comparable with the discovered one.
func issuerKey(issuer string) string { return strings.TrimRight(issuer, "/") }

// locked reports whether an account is managed and has no provider session.
func locked(ctx context.Context, q storage.Querier, issuer string, person int64) (is bool, err error) {
	err = q.QueryRowContext(ctx, `SELECT `+isLocked+` FROM accounts a WHERE a.person = $2`, issuerKey(issuer), person).
		Scan(&is)
	return is, err
}

// recoverySession is the sid of the session that a reset link opens.
const recoverySession = "reset link"

// Management describes how an account depends on the provider.
type Management struct {
	Managed    bool
	Locked     bool // managed, and without a session
	Recovering bool // a reset link was used recently
}

// Management returns how an account depends on a provider.
func (s *Store) Management(ctx context.Context, issuer, user string) (m Management, err error) {
	err = s.db.Read(ctx, func(q storage.Querier) error {
		return q.QueryRowContext(ctx, `SELECT `+isManaged+`, `+isLocked+`, EXISTS (
			SELECT 1 FROM identities i JOIN provider_sessions s ON s.identity = i.id WHERE i.person = a.person AND s.sid = $2)`+
			tables+`WHERE p.id = $3`, issuerKey(issuer), recoverySession, user).Scan(&m.Managed, &m.Locked, &m.Recovering)
	})
	return m, wrap("check whether an account is managed", err)
}

// Recover gives a managed account a session without a refresh token, so that it is usable until due.
// It does nothing for other accounts.
func (s *Store) Recover(ctx context.Context, issuer, user string, now, due time.Time) error {
	return wrap("unlock a managed account", s.db.Exec(ctx, `
		WITH own AS (SELECT i.id`+tables+`JOIN identities i ON i.person = a.person WHERE `+atIssuer+` AND p.id = $2 AND `+isManaged+`)
		INSERT INTO provider_sessions (identity, sid, signed_in_at, confirmed_at, due_at)
		SELECT id, CAST($3 AS TEXT), CAST($4 AS BIGINT), CAST($4 AS BIGINT), CAST($5 AS BIGINT) FROM own WHERE true
		ON CONFLICT (identity, sid) DO UPDATE SET
		signed_in_at = excluded.signed_in_at, confirmed_at = excluded.confirmed_at, due_at = excluded.due_at, lease = ''`,
		issuerKey(issuer), user, recoverySession, now.UnixMilli(), due.UnixMilli()))
}
