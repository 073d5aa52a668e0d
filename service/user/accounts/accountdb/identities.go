package accountdb

import (
	"context"
	"time"

	"hubbub/internal/storage"
)

const maxIdentities = 10 // per account

// OIDCSubject identifies a user at an OpenID Connect provider. Subject is unique only within Issuer.
type OIDCSubject struct {
	Issuer, Subject string
	Session         string // sid claim; empty if the provider sent none
}

// Identity is an OIDC identity linked to an account.
type Identity struct {
	ID string
	OIDCSubject

	Label     string // username at the provider
	Name      string // last name claim
	Picture   string // last picture claim (a URL)
	PictureID string // stored copy of that picture, for Store.Avatar
	CreatedAt time.Time
	UsedAt    time.Time
}

const identityColumns = `i.id, i.issuer, i.subject, i.label, i.name, i.picture, i.picture_id, i.created_at, i.used_at`

// fields returns the scan destinations of identityColumns.
func (i *Identity) fields() []any {
	return []any{
		&i.ID, &i.Issuer, &i.Subject, &i.Label, &i.Name, &i.Picture, &i.PictureID, storage.Time(&i.CreatedAt),
		storage.Time(&i.UsedAt),
	}
}

// ByIdentity returns the account linked to an OIDC subject, or ErrNotFound.
func (s *Store) ByIdentity(ctx context.Context, of OIDCSubject) (a Account, i Identity, err error) {
	err = s.db.Read(ctx, func(q storage.Querier) error {
		row := q.QueryRowContext(ctx, `SELECT `+columns+`, `+identityColumns+tables+`
			JOIN identities i ON i.person = a.person WHERE i.issuer = $1 AND i.subject = $2`, of.Issuer, of.Subject)
		a, err = scan(row, i.fields()...)
		return err
	})
	i.Session = of.Session
	return a, i, wrap("find identity", err)
}

// Identities returns an account's identities, oldest first.
func (s *Store) Identities(ctx context.Context, user string) (all []Identity, err error) {
	all, err = storage.All(ctx, s.db, `SELECT `+identityColumns+` FROM identities i JOIN people p ON p.key = i.person
		WHERE p.id = $1 ORDER BY i.created_at, i.id`, []any{user}, (*Identity).fields)
	return all, wrap("list identities", err)
}

// AddIdentity links an identity to an account. It fails with ErrIdentityTaken or ErrFull.
func (s *Store) AddIdentity(ctx context.Context, user string, i Identity) error {
	return wrap("add identity", s.db.Write(ctx, func(q storage.Querier) error {
		a, err := s.lockUser(ctx, q, user, "")
		if err != nil {
			return err
		}
		var count int
		if err := q.QueryRowContext(ctx, `SELECT count(*) FROM identities WHERE person = $1`, a.key).
			Scan(&count); err != nil {
			return err
		}
		if count >= maxIdentities {
			return &LimitError{"identity", maxIdentities, "account"}
		}
		return insertIdentity(ctx, q, a.key, i)
	}))
}

func insertIdentity(ctx context.Context, q storage.Querier, person int64, i Identity) error {
	_, err := q.ExecContext(ctx, `
		INSERT INTO identities (id, issuer, subject, person, label, name, picture, picture_id, created_at, used_at)
		VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10)`,
		i.ID, i.Issuer, i.Subject, person, i.Label, i.Name, i.Picture, i.PictureID, i.CreatedAt.UnixMilli(),
		i.UsedAt.UnixMilli())
	if storage.IsDuplicate(err) {
		return ErrIdentityTaken
	}
	return err
}

// TouchIdentity stores the claims and time of a sign-in.
func (s *Store) TouchIdentity(ctx context.Context, i Identity) error {
	return wrap("update identity", s.db.Exec(ctx,
		`UPDATE identities SET label = $1, name = $2, picture = $3, picture_id = $4, used_at = $5 WHERE id = $6`,
		i.Label, i.Name, i.Picture, i.PictureID, i.UsedAt.UnixMilli(), i.ID))
}

// RemoveIdentity unlinks an identity. It is idempotent, and returns ErrLastSignInMethod if the account would be locked
// out.
func (s *Store) RemoveIdentity(ctx context.Context, user, id string) error {
	return wrap("remove identity", s.db.Write(ctx, func(q storage.Querier) error {
		a, err := s.lockUser(ctx, q, user, "")
		if err != nil {
			return err
		}
		if err := checkOtherSignInMethod(ctx, q, a, id); err != nil {
			return err
		}
		_, err = q.ExecContext(ctx, `DELETE FROM identities WHERE person = $1 AND id = $2`, a.key, id)
		return err
	}))
}

// checkOtherSignInMethod returns ErrLastSignInMethod if the given identity or passkey is the account's only credential.
func checkOtherSignInMethod(ctx context.Context, q storage.Querier, a Account, except string) error {
	others, err := storage.One[int](ctx, q, `SELECT (SELECT count(*) FROM identities WHERE person = $1 AND id <> $2) +
		(SELECT count(*) FROM passkeys WHERE person = $1 AND id <> $2)`, a.key, except)
	if err == nil && others == 0 && a.Password == "" {
		return ErrLastSignInMethod
	}
	return err
}

// SignedOut identifies a device that was signed out on behalf of a provider.
type SignedOut struct{ User, Device string }

// RemoveDevicesOf signs out the devices of a provider session, or of the whole subject if no session is given. Devices
// without a sid match every session.
func (s *Store) RemoveDevicesOf(ctx context.Context, of OIDCSubject) (ended []SignedOut, err error) {
	where, arguments := `d.issuer = $1 AND d.subject = $2`, []any{of.Issuer, of.Subject}
	switch {
	case of.Subject == "":
		where, arguments = `d.issuer = $1 AND d.sid = $2`, []any{of.Issuer, of.Session}
	case of.Session != "":
		where, arguments = where+` AND (d.sid = $3 OR d.sid = '')`, append(arguments, of.Session)
	}
	err = s.db.Write(ctx, func(q storage.Querier) (err error) {
		ended, err = storage.All(ctx, q,
			`SELECT p.id, d.id FROM devices d JOIN people p ON p.key = d.person WHERE d.issuer <> '' AND `+where,
			arguments, func(e *SignedOut) []any { return []any{&e.User, &e.Device} })
		for _, e := range ended {
			if err == nil {
				_, err = q.ExecContext(ctx, `DELETE FROM devices WHERE id = $1`, e.Device)
			}
		}
		return err
	})
	return ended, wrap("remove devices of provider session", err)
}
