package accountdb

import (
	"cmp"
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"slices"
	"time"

	"hubbub/internal/policy"
	"hubbub/internal/storage"
)

const maxLinks = 1000 // per server

// LinkKind is the purpose of a link.
type LinkKind string

// Link kinds.
const (
	OwnerLink  LinkKind = "owner"  // creates the server's first owner
	InviteLink LinkKind = "invite" // creates accounts
	ResetLink  LinkKind = "reset"  // resets an account's password
)

// Action returns what the issuer of such a link must be allowed to do.
func (k LinkKind) Action() policy.Action {
	if k == InviteLink {
		return policy.ManageAccounts
	}
	return policy.ManageServer
}

// Link is an invitation or reset link, redeemed with its secret.
type Link struct {
	ID        string
	Kind      LinkKind
	User      string // account to reset
	Login     string // of that account
	Rooms     []string
	Uses      *int      // remaining; nil means unlimited
	Expires   time.Time // zero means never
	CreatedAt time.Time
	Issuer    policy.Issuer
	Secret    string // only if it is stored in plain text, to be shown again
}

const linkColumns = `l.id, l.kind, l.rooms, l.uses, l.expires_at, l.created_at, coalesce(p.id, ''),
	coalesce(a.login, ''), l.issuer, coalesce(l.printed, '')
	FROM links l LEFT JOIN accounts a ON a.person = l.person LEFT JOIN people p ON p.key = l.person `

// isValid is the SQL condition for a link that is usable at time $1.
const isValid = `(uses IS NULL OR uses > 0) AND (expires_at IS NULL OR expires_at > $1)`

// fields returns the scan destinations of linkColumns.
func (l *Link) fields() []any {
	return []any{
		&l.ID, &l.Kind, storage.JSON(&l.Rooms), &l.Uses, storage.Time(&l.Expires), storage.Time(&l.CreatedAt), &l.User,
		&l.Login, storage.OptionalJSON(&l.Issuer), &l.Secret,
	}
}

func scanLink(row *sql.Row) (l Link, err error) {
	if err = row.Scan(l.fields()...); errors.Is(err, sql.ErrNoRows) {
		return l, ErrNotFound
	}
	return l, err
}

// AddLink stores a link under the hash of its secret, replacing any reset link for the same account. It fails with
// ErrNotFound for an unknown account, ErrBot or ErrFull.
func (s *Store) AddLink(ctx context.Context, l Link, secret string) error {
	return wrap("add link", s.db.Write(ctx, func(q storage.Querier) error {
		if err := s.db.Serialize(ctx, q, "links"); err != nil {
			return err
		}
		if _, err := q.ExecContext(
			ctx, `DELETE FROM links WHERE NOT (`+isValid+`)`, l.CreatedAt.UnixMilli(),
		); err != nil {
			return err
		}
		var person *int64
		if l.User != "" {
			a, err := s.lockUser(ctx, q, l.User, "")
			if err != nil {
				return err
			}
			if a.IsBot() {
				return ErrBot
			}
			person = &a.key
			if _, err := q.ExecContext(ctx, `DELETE FROM links WHERE person = $1`, a.key); err != nil {
				return err
			}
		}
		var count int
		if err := q.QueryRowContext(ctx, `SELECT count(*) FROM links`).Scan(&count); err != nil {
			return err
		}
		if count >= maxLinks {
			return &LimitError{"link", maxLinks, "server"}
		}
		return insertLink(ctx, q, l, person, secret)
	}))
}

func insertLink(ctx context.Context, q storage.Querier, l Link, person *int64, secret string) error {
	rooms, err := json.Marshal(append([]string{}, l.Rooms...))
	if err != nil {
		return err
	}
	var issuer []byte
	if l.Issuer.User != "" {
		if issuer, err = json.Marshal(l.Issuer); err != nil {
			return err
		}
	}
	var expires *int64
	if !l.Expires.IsZero() {
		at := l.Expires.UnixMilli()
		expires = &at
	}
	_, err = q.ExecContext(ctx, `
		INSERT INTO links (id, secret, printed, kind, person, rooms, uses, expires_at, created_at, issuer)
		VALUES ($1, $2, nullif($3, ''), $4, $5, $6, $7, $8, $9, $10) ON CONFLICT (id) DO NOTHING`,
		l.ID, Hash(secret), l.Secret, l.Kind, person, string(rooms), l.Uses, expires, l.CreatedAt.UnixMilli(),
		string(issuer))
	return err
}

// Links returns the valid links, newest first.
func (s *Store) Links(ctx context.Context, now time.Time) (all []Link, err error) {
	all, err = storage.All(ctx, s.db, `SELECT `+linkColumns+`WHERE `+isValid+` ORDER BY l.created_at DESC, l.id`,
		[]any{now.UnixMilli()}, (*Link).fields)
	return all, wrap("list links", err)
}

// RemoveLink revokes a link. It is idempotent.
func (s *Store) RemoveLink(ctx context.Context, id string) error {
	return wrap("remove link", s.db.Exec(ctx, `DELETE FROM links WHERE id = $1`, id))
}

// RemoveRoomFromLink keeps a link from adding accounts to a room. It is idempotent.
func (s *Store) RemoveRoomFromLink(ctx context.Context, id, room string) error {
	return wrap("remove a room from a link", s.db.Write(ctx, func(q storage.Querier) error {
		if err := s.db.Serialize(ctx, q, "links"); err != nil {
			return err
		}
		l, err := scanLink(q.QueryRowContext(ctx, `SELECT `+linkColumns+`WHERE l.id = $1`, id))
		if errors.Is(err, ErrNotFound) {
			return nil
		}
		rooms, failure := json.Marshal(slices.DeleteFunc(l.Rooms, func(name string) bool { return name == room }))
		if err = cmp.Or(err, failure); err == nil {
			_, err = q.ExecContext(ctx, `UPDATE links SET rooms = $1 WHERE id = $2`, string(rooms), id)
		}
		return err
	}))
}

// Link returns the valid link with the given secret, or ErrNotFound.
func (s *Store) Link(ctx context.Context, secret string, now time.Time) (l Link, err error) {
	l, err = storage.ReadValue(ctx, s.db, func(q storage.Querier) (Link, error) {
		return findLink(ctx, q, secret, now)
	})
	return l, wrap("find link", err)
}

func findLink(ctx context.Context, q storage.Querier, secret string, now time.Time) (Link, error) {
	return scanLink(
		q.QueryRowContext(
			ctx,
			`SELECT `+linkColumns+`WHERE `+isValid+` AND l.secret = $2`,
			now.UnixMilli(),
			Hash(secret),
		),
	)
}

// UseLink takes one use of a valid link, or returns ErrNotFound.
func (s *Store) UseLink(ctx context.Context, secret string, now time.Time) error {
	return wrap("use link", s.db.Write(ctx, func(q storage.Querier) error {
		_, err := useLink(ctx, q, secret, now)
		return err
	}))
}

// useLink consumes one use and deletes the link after the last.
func useLink(ctx context.Context, q storage.Querier, secret string, now time.Time) (Link, error) {
	l, err := findLink(ctx, q, secret, now)
	if err != nil {
		return l, err
	}
	// Recheck validity: another node may be redeeming the link concurrently.
	n, err := storage.Affected(q.ExecContext(ctx, `UPDATE links SET uses = uses - 1 WHERE `+isValid+` AND id = $2`,
		now.UnixMilli(), l.ID))
	if err != nil {
		return l, err
	}
	if n == 0 {
		return l, ErrNotFound
	}
	_, err = q.ExecContext(ctx, `DELETE FROM links WHERE id = $1 AND uses = 0`, l.ID)
	return l, err
}

// Reset redeems a reset link: it sets the password and signs out all devices. It returns ErrNotFound if the link is no
// longer valid.
func (s *Store) Reset(ctx context.Context, secret, password string, now time.Time) (a Account, err error) {
	err = s.db.Write(ctx, func(q storage.Querier) error {
		l, err := findLink(ctx, q, secret, now)
		if err != nil {
			return err
		}
		if l.Kind != ResetLink {
			return ErrNotFound
		}
		if a, err = s.lockUser(ctx, q, l.User, ""); err != nil {
			return err
		}
		if _, err := useLink(ctx, q, secret, now); err != nil {
			return err
		}
		a.Password = password
		if a.RevokedAt, err = revoke(ctx, q, a.User); err != nil {
			return err
		}
		if _, err := q.ExecContext(
			ctx, `UPDATE accounts SET password = $1 WHERE person = $2`, password, a.key,
		); err != nil {
			return err
		}
		_, err = q.ExecContext(ctx, `DELETE FROM devices WHERE person = $1`, a.key)
		return err
	})
	return a, wrap("reset password", err)
}

// FirstOwner returns the secret of the link that creates the first owner: newSecret, or the one stored by an earlier
// call. It returns "" once an owner exists.
func (s *Store) FirstOwner(ctx context.Context, newSecret string, now time.Time) (secret string, err error) {
	err = s.db.Write(ctx, func(q storage.Querier) error {
		secret = ""
		var owners int
		if err := q.QueryRowContext(ctx, `SELECT count(*) FROM accounts WHERE role = $1`, Owner).
			Scan(&owners); err != nil ||
			owners > 0 {
			return err
		}
		once := 1
		l := Link{ID: string(OwnerLink), Kind: OwnerLink, Uses: &once, CreatedAt: now, Secret: newSecret}
		if err := insertLink(ctx, q, l, nil, newSecret); err != nil {
			return err
		}
		return q.QueryRowContext(ctx, `SELECT printed FROM links WHERE id = $1`, l.ID).Scan(&secret)
	})
	return secret, wrap("create first-owner link", err)
}

// RemoveOwnerLink revokes the link of [Store.FirstOwner], if there is one.
func (s *Store) RemoveOwnerLink(ctx context.Context) error {
	return wrap("revoke first-owner link", s.db.Exec(ctx, `DELETE FROM links WHERE kind = $1`, OwnerLink))
}
