package accountdb

import (
	"context"
	"database/sql"
	"fmt"
	"strings"

	"hubbub/api/identity"
	"hubbub/internal/storage"
)

// searchKey normalizes a name for search.
func searchKey(name string) string { return strings.ToLower(name) }

// maxRune, appended to a prefix, gives the upper bound of a prefix search.
const maxRune = "\U0010ffff"

// Order sorts accounts. Any other value sorts them by login.
type Order string

// Orders, each with the newest first.
const (
	ByJoinDate Order = "joined"
	ByInvite   Order = "invite"
)

// Query filters and pages accounts.
type Query struct {
	Search string // name or login prefix, or any part in Chinese, Japanese or Korean; empty matches all
	State  State  // empty matches all
	Invite string // the ID of a sign-up link; empty matches all
	Order  Order
	After  string // cursor: a login
	Limit  int
}

// List returns a page of accounts.
func (s *Store) List(ctx context.Context, filter Query) (found []Account, err error) {
	query, args := filter.sql()
	found, err = storage.All(ctx, s.db, query, args, func(a *Account) []any {
		ban := &a.Ban
		return a.fields(&a.Invite.Creator, storage.OptionalTime(&ban.CreatedAt), &ban.Reason, &ban.By, &ban.ByName)
	})
	return found, wrap("list accounts", err)
}

// sql builds the query. A plain listing reads one page; a search or another order reads all matches.
func (w Query) sql() (query string, args []any) {
	after, order := `a.login_key > $1`, `a.login_key`
	if keys := map[Order]string{
		ByJoinDate: `a.created_at, a.person`,
		ByInvite:   `a.invite_created_at, a.invite, a.created_at, a.person`,
	}[w.Order]; keys != "" {
		after = `($1 = '' OR (` + keys + `) < (SELECT ` + keys + ` FROM accounts a WHERE a.login_key = $1))`
		order = strings.ReplaceAll(keys, ",", " DESC,") + ` DESC`
	}
	query = `SELECT ` + columns + `, COALESCE((SELECT name FROM people WHERE key = a.inviter), ''),
		a.banned_at, a.ban_reason, ` + bannerColumns(`a.banned_by`) + tables +
		`WHERE ` + after + ` AND ($2 = '' OR a.state = $2) AND ($3 = '' OR a.invite = $3)`
	args = []any{LoginKey(w.After), string(w.State), w.Invite}
	if w.Search != "" {
		condition, values := matching(w.Search)
		query += ` AND (` + condition + `)`
		args = append(args, values...)
	}
	return query + fmt.Sprintf(` ORDER BY %s LIMIT $%d`, order, len(args)+1), append(args, w.Limit)
}

// matching returns the condition for a search, and the values of its placeholders, which begin at $4. No index serves
// the search for a part of a name.
func matching(search string) (condition string, args []any) {
	from := searchKey(search)
	condition = `a.login_key >= $4 AND a.login_key < $5 OR a.name_key >= $4 AND a.name_key < $5`
	args = []any{from, from + maxRune}
	if !identity.IsUnspaced(search) {
		return condition, args
	}
	name := `a.name_key`
	for _, separator := range identity.NameSeparators {
		name = fmt.Sprintf(`replace(%s, '%c', '')`, name, separator)
	}
	condition += ` OR a.login_key LIKE $6 ESCAPE '!' OR ` + name + ` LIKE $6 ESCAPE '!'`
	part := identity.WithoutSeparators(LoginKey(search))
	literal := strings.NewReplacer("!", "!!", "%", "!%", "_", "!_").Replace(part)
	return condition, append(args, "%"+literal+"%")
}

// Profiles returns the active accounts among users, or all of them for nil. They have only their public fields.
func (s *Store) Profiles(ctx context.Context, users []string) (found []Account, err error) {
	query := `SELECT p.id, a.login, a.name, a.role, a.about, a.hue, COALESCE(a.picture, ''), a.maker` + tables +
		`WHERE a.state = '` + string(Active) + `'`
	var args []any
	if users != nil {
		var placeholders string
		placeholders, args = storage.List(users)
		query += ` AND p.id IN ` + placeholders
	}
	found, err = storage.All(ctx, s.db, query, args, func(a *Account) []any {
		a.State = Active
		return []any{&a.User, &a.Login, &a.Name, &a.Role, &a.About, &a.Hue, &a.Avatar, &a.Creator}
	})
	return found, wrap("list profiles", err)
}

// Person is a known user, with or without an account.
type Person struct {
	ID, Name string
	Account  *Account // nil unless the user has an active account
}

// People looks up users by ID and omits unknown ones.
func (s *Store) People(ctx context.Context, users []string) (found []Person, err error) {
	if len(users) == 0 {
		return nil, nil
	}
	placeholders, arguments := make([]string, len(users)), make([]any, len(users))
	for i, user := range users {
		placeholders[i], arguments[i] = fmt.Sprintf("$%d", i+1), user
	}
	err = storage.Each(ctx, s.db, `
			SELECT p.id, p.name, a.name, a.role, a.state, a.about, a.hue, a.picture, a.maker
			FROM people p LEFT JOIN accounts a ON a.person = p.key
			WHERE p.id IN (`+strings.Join(placeholders, ", ")+`)`, arguments,
		func(scan func(...any) error) error {
			p, err := scanPerson(scan)
			found = append(found, p)
			return err
		})
	return found, wrap("find people", err)
}

func scanPerson(scan func(...any) error) (Person, error) {
	var p Person
	var name, role, state, about, picture, maker sql.NullString
	var hue *int
	if err := scan(&p.ID, &p.Name, &name, &role, &state, &about, &hue, &picture, &maker); err != nil {
		return p, err
	}
	if State(state.String) != Active {
		return p, nil
	}
	p.Name = name.String
	p.Account = &Account{
		User:    p.ID,
		Name:    p.Name,
		Role:    Role(role.String),
		State:   Active,
		About:   about.String,
		Hue:     hue,
		Avatar:  picture.String,
		Creator: maker.String,
	}
	return p, nil
}
