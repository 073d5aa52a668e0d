// Package accountdb stores accounts with their devices, passkeys, identities and avatars, as well as invitation and
// password reset links.
package accountdb

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"errors"
	"fmt"
	"strings"
	"time"

	"golang.org/x/text/unicode/norm"

	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
)

// Sentinel errors. Any other error comes from the database.
var (
	ErrNotFound        = errors.New("not found")
	ErrLoginTaken      = errors.New("login is already taken")
	ErrLastOwner       = errors.New("account is the last owner")
	ErrPasskeyExists   = errors.New("passkey is already registered")
	ErrPasswordChanged = errors.New("password has changed")
	ErrBot             = errors.New("account is a bot")

	ErrIdentityTaken    = errors.New("identity is already linked to an account")
	ErrLastSignInMethod = errors.New("account has no other sign-in method")
)

// ErrFull matches every LimitError.
var ErrFull = errors.New("limit reached")

// LimitError reports which limit was reached.
type LimitError struct {
	Resource string
	Limit    int
	Scope    string // "account" or "server"
}

func (e *LimitError) Error() string {
	return fmt.Sprintf("%s limit reached (%d per %s)", e.Resource, e.Limit, e.Scope)
}

func (e *LimitError) Unwrap() error { return ErrFull }

// Role is a server-wide role.
type Role string

// Account roles.
const (
	Owner     Role = "owner"
	Moderator Role = "moderator"
	Member    Role = "member"
)

// Rank returns the role's rank in the access policy.
func (r Role) Rank() policy.Rank {
	switch r {
	case Owner:
		return policy.Owner
	case Moderator:
		return policy.Moderator
	case Member:
	}
	return policy.Member
}

// State determines whether an account can sign in.
type State string

// Account states.
const (
	Active   State = "active"
	Waiting  State = "waiting" // pending approval
	Disabled State = "disabled"
)

// Account is a user or bot account.
type Account struct {
	User      string // user ID in the protocol
	Login     string
	Name      string
	Password  string // hash; empty if the account has no password
	Role      Role
	State     State
	About     string
	Hue       *int   // 0 to 359
	Avatar    string // ID for Store.Avatar; empty if none
	CreatedAt time.Time
	SeenAt    time.Time // zero if never signed in
	Creator   string    // user ID of the bot's creator; empty for humans
	// RevokedAt is when the credentials that act for the account were last revoked, in Unix milliseconds, or 0.
	RevokedAt int64
	// RestrictedBy is the rank that disabled the account, or that left the bot without a token. For a waiting account,
	// any rank means that it may be evading a ban.
	RestrictedBy policy.Rank
	Invite       Invite // zero unless it signed up with a link
	// Ban is set only by [Store.List]. It is zero unless the account is disabled, and for an earlier release's ban.
	Ban BanDetails

	key int64 // people.key
}

// Invite describes the sign-up link that an account came through, which may no longer exist.
type Invite struct {
	ID        string
	CreatedAt int64  // Unix milliseconds
	Creator   string // their present name, which only [Store.List] sets; empty if they are unknown or erased
}

// IsBot reports whether the account belongs to a bot.
func (a Account) IsBot() bool { return a.Creator != "" }

// Store is safe for concurrent use.
type Store struct {
	db *storage.DB
}

// New returns a Store backed by db.
func New(db *storage.DB) *Store { return &Store{db: db} }

// LoginKey normalizes a login for comparison.
func LoginKey(login string) string { return strings.ToLower(norm.NFKC.String(login)) }

// isReserved reports whether a login could be another user's ID, which would make "login or ID" ambiguous. It goes by
// the form, because guests have IDs that are not stored, and keep them when they sign up.
func isReserved(login, user string) bool {
	key := LoginKey(login)
	return key != user && identity.IsID(key)
}

// Hash returns the stored form of a secret. Secrets are random, so they need no salt.
func Hash(secret string) []byte {
	sum := sha256.Sum256([]byte(secret))
	return sum[:]
}

// columns are the columns that scan reads from accounts a and people p.
const columns = `a.person, p.id, a.login, a.name, a.password, a.role, a.state, a.about, a.hue, COALESCE(a.picture, ''),
	a.created_at, a.seen_at, a.maker, a.revoked_at, a.restricted_by, a.invite, a.invite_created_at`

const tables = ` FROM accounts a JOIN people p ON p.key = a.person `

// fields returns the scan destinations of columns, followed by more.
func (a *Account) fields(more ...any) []any {
	return append([]any{
		&a.key, &a.User, &a.Login, &a.Name, &a.Password, &a.Role, &a.State, &a.About, &a.Hue, &a.Avatar,
		storage.Time(&a.CreatedAt), storage.Time(&a.SeenAt), &a.Creator, &a.RevokedAt, &a.RestrictedBy, &a.Invite.ID,
		&a.Invite.CreatedAt,
	}, more...)
}

// scan reads an account, and any further columns into more.
func scan(row *sql.Row, more ...any) (a Account, err error) {
	if err = row.Scan(a.fields(more...)...); errors.Is(err, sql.ErrNoRows) {
		return a, ErrNotFound
	}
	return a, err
}

// ByLogin returns the account with the given login.
func (s *Store) ByLogin(ctx context.Context, login string) (a Account, err error) {
	a, err = storage.ReadValue(ctx, s.db, func(q storage.Querier) (Account, error) {
		return scan(q.QueryRowContext(ctx, `SELECT `+columns+tables+`WHERE a.login_key = $1`, LoginKey(login)))
	})
	return a, wrap("find account by login", err)
}

// ByUser returns the account with the given user ID.
func (s *Store) ByUser(ctx context.Context, user string) (a Account, err error) {
	a, err = storage.ReadValue(ctx, s.db, func(q storage.Querier) (Account, error) {
		return byUser(ctx, q, user)
	})
	return a, wrap("find account", err)
}

func byUser(ctx context.Context, q storage.Querier, user string) (Account, error) {
	return scan(q.QueryRowContext(ctx, `SELECT `+columns+tables+`WHERE p.id = $1`, user))
}

// Create creates an account, without the admission check of package signin. A non-empty secret consumes one use of its
// link, and an owner link makes the account an owner. Create returns the rooms that the link grants access to. It fails
// with ErrLoginTaken, or ErrNotFound if the link is no longer valid.
func (s *Store) Create(
	ctx context.Context, a Account, secret string, now time.Time,
) (created Account, rooms []string, err error) {
	return s.create(ctx, a, nil, secret, now)
}

// CreateWithIdentity is like Create, and also links an OIDC identity. It returns ErrIdentityTaken if the identity
// already has an account.
func (s *Store) CreateWithIdentity(
	ctx context.Context, a Account, by Identity, secret string, now time.Time,
) (created Account, rooms []string, err error) {
	return s.create(ctx, a, &by, secret, now)
}

func (s *Store) create(
	ctx context.Context, a Account, by *Identity, secret string, now time.Time,
) (created Account, rooms []string, err error) {
	err = s.db.Write(ctx, func(q storage.Querier) error {
		created, rooms = a, nil
		if isReserved(a.Login, a.User) {
			return ErrLoginTaken
		}
		if a.IsBot() {
			if err := s.checkBotLimit(ctx, q); err != nil {
				return err
			}
		}
		var inviter string
		if secret != "" {
			link, err := useLink(ctx, q, secret, now)
			if err != nil {
				return err
			}
			switch link.Kind {
			case OwnerLink:
				created.Role = Owner
			case InviteLink:
				rooms, inviter = link.Rooms, link.Issuer.User
				created.Invite = Invite{ID: link.ID, CreatedAt: link.CreatedAt.UnixMilli()}
			default:
				return ErrNotFound
			}
		}
		key, err := person.Upsert(ctx, q, person.Person{ID: a.User, Name: a.Name}, now)
		if err != nil {
			return err
		}
		_, err = q.ExecContext(ctx, `
			INSERT INTO accounts (person, login, login_key, name, name_key, password, role, state, about, hue, created_at, maker,
				invite, invite_created_at, inviter)
			VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14,
				COALESCE((SELECT key FROM people WHERE id = $15), 0))`,
			key, a.Login, LoginKey(a.Login), a.Name, searchKey(a.Name), a.Password, created.Role, created.State,
			a.About, a.Hue, now.UnixMilli(), a.Creator, created.Invite.ID, created.Invite.CreatedAt, inviter)
		if storage.IsDuplicate(err) {
			return ErrLoginTaken
		}
		created.key, created.CreatedAt = key, now
		if err == nil && by != nil {
			err = insertIdentity(ctx, q, key, *by)
		}
		return err
	})
	return created, rooms, wrap("create account", err)
}

// Changes is a partial account update. Nil fields are left unchanged.
type Changes struct {
	Name, About, Login, Password *string // Password is a hash
	Hue                          *int
	Role                         *Role
	State                        *State
	RestrictedBy                 *policy.Rank
	Ban                          *BanDetails // with State Disabled
	ResetProfile                 bool        // the name becomes the login, and the bio and the avatar go

	// VerifiedHash is the password hash that the user authenticated against. The update fails if the password has
	// changed since.
	VerifiedHash *string
}

// Change updates an account and returns the result. It fails with ErrNotFound, ErrLoginTaken, ErrPasswordChanged,
// ErrBot if a bot would become an owner, or ErrLastOwner if no active owner would remain.
func (s *Store) Change(ctx context.Context, user string, c Changes) (Account, error) {
	return s.ChangeIf(ctx, user, c, func(Account) error { return nil })
}

// ChangeIf is like Change, but first passes the locked account to check, and fails with its error.
func (s *Store) ChangeIf(
	ctx context.Context,
	user string,
	c Changes,
	check func(Account) error,
) (a Account, err error) {
	err = s.db.Write(ctx, func(q storage.Querier) error {
		if a, err = s.lockUser(ctx, q, user, Owner); err != nil {
			return err
		}
		if err := check(a); err != nil {
			return err
		}
		if c.VerifiedHash != nil && *c.VerifiedHash != a.Password {
			return ErrPasswordChanged
		}
		if c.Login != nil && LoginKey(*c.Login) != LoginKey(a.Login) && isReserved(*c.Login, user) {
			return ErrLoginTaken
		}
		if err := storeBanDetails(ctx, q, a.key, a.State, c); err != nil {
			return err
		}
		isOwner := a.Role == Owner && a.State == Active
		set(&a.Name, c.Name)
		set(&a.About, c.About)
		set(&a.Login, c.Login)
		set(&a.Password, c.Password)
		set(&a.Role, c.Role)
		set(&a.State, c.State)
		if c.RestrictedBy != nil { // repeating a restriction does not make it easier to lift
			a.RestrictedBy = max(a.RestrictedBy, *c.RestrictedBy)
		} else if c.State != nil && *c.State == Active {
			a.RestrictedBy = 0
		}
		if c.Password != nil || a.State == Disabled {
			if a.RevokedAt, err = revoke(ctx, q, user); err != nil {
				return err
			}
		}
		if c.Hue != nil {
			a.Hue = c.Hue
		}
		if c.ResetProfile {
			a.Name, a.About, a.Avatar = a.Login, "", ""
			if err := setAvatar(ctx, q, a, "", nil); err != nil {
				return err
			}
		}
		if a.IsBot() && a.Role == Owner {
			return ErrBot
		}
		if isOwner && (a.Role != Owner || a.State != Active) {
			if err := s.checkOtherOwner(ctx, q, a.key); err != nil {
				return err
			}
		}
		_, err := q.ExecContext(ctx, `
			UPDATE accounts SET name = $1, name_key = $2, about = $3, login = $4, login_key = $5, password = $6, role = $7,
			state = $8, hue = $9, restricted_by = $10 WHERE person = $11`,
			a.Name, searchKey(a.Name), a.About, a.Login, LoginKey(a.Login), a.Password, a.Role, a.State, a.Hue,
			int(a.RestrictedBy), a.key)
		if storage.IsDuplicate(err) {
			return ErrLoginTaken
		}
		if err == nil && (c.Name != nil || c.ResetProfile) {
			_, err = q.ExecContext(ctx, `UPDATE people SET name = $1 WHERE key = $2`, a.Name, a.key)
		}
		return err
	})
	return a, wrap("update account", err)
}

func set[T any](to, from *T) {
	if from != nil {
		*to = *from
	}
}

// lockUser returns an account and locks it, and all accounts with the given role, until the transaction ends.
// Read-modify-write needs this because PostgreSQL lets other transactions commit between two statements
// (https://www.postgresql.org/docs/current/transaction-iso.html#XACT-READ-COMMITTED). SQLite serializes write
// transactions.
func (s *Store) lockUser(ctx context.Context, q storage.Querier, user string, others Role) (Account, error) {
	if s.db.Postgres() {
		_, err := q.ExecContext(
			ctx,
			`SELECT person FROM accounts WHERE role = $1 OR person = (SELECT key FROM people WHERE id = $2)
			ORDER BY person FOR UPDATE`,
			others,
			user,
		)
		if err != nil {
			return Account{}, err
		}
	}
	return byUser(ctx, q, user)
}

// checkOtherOwner returns ErrLastOwner unless another active owner exists.
func (s *Store) checkOtherOwner(ctx context.Context, q storage.Querier, except int64) error {
	others, err := storage.One[int](ctx, q,
		`SELECT count(*) FROM accounts WHERE role = $1 AND state = $2 AND person <> $3`, Owner, Active, except)
	if err == nil && others == 0 {
		return ErrLastOwner
	}
	return err
}

// CheckDeletable returns ErrNotFound or ErrLastOwner if the account cannot be deleted.
func (s *Store) CheckDeletable(ctx context.Context, user string) error {
	return wrap("check account deletion", s.db.Read(ctx, func(q storage.Querier) error {
		a, err := byUser(ctx, q, user)
		if err == nil && a.Role == Owner && a.State == Active {
			err = s.checkOtherOwner(ctx, q, a.key)
		}
		return err
	}))
}

// Delete removes an account with its devices, passkeys and avatar. Rows in other tables remain, anonymized. It fails
// with ErrNotFound or ErrLastOwner.
func (s *Store) Delete(ctx context.Context, user string) error {
	return wrap("delete account", s.db.Write(ctx, func(q storage.Querier) error {
		a, err := s.lockUser(ctx, q, user, Owner)
		if err != nil {
			return err
		}
		if a.Role == Owner && a.State == Active {
			if err := s.checkOtherOwner(ctx, q, a.key); err != nil {
				return err
			}
		}
		if _, err := q.ExecContext(ctx, `DELETE FROM accounts WHERE person = $1`, a.key); err != nil {
			return err
		}
		_, err = q.ExecContext(ctx, `UPDATE people SET name = '', guest = 1 WHERE key = $1`, a.key)
		return err
	}))
}

// wrap prefixes err with the operation. Sentinel errors are returned unwrapped.
func wrap(op string, err error) error {
	if limit, ok := errors.AsType[*LimitError](err); ok {
		return limit
	}
	if refusal, ok := errors.AsType[*wire.Error](err); ok { // from a caller's check
		return refusal
	}
	for _, known := range []error{ErrNotFound, ErrLoginTaken, ErrLastOwner, ErrPasskeyExists, ErrPasswordChanged, ErrIdentityTaken, ErrLastSignInMethod, ErrBot} {
		if errors.Is(err, known) {
			return known
		}
	}
	if err != nil {
		return fmt.Errorf("%s: %w", op, err)
	}
	return nil
}
