package grants

import (
	"context"
	"fmt"
	"time"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/userdata"
	"hubbub/internal/storage"
	"hubbub/internal/storage/behind"
	"hubbub/internal/storage/person"
)

const (
	// maxWaitingUses limits each room's uses that wait for the database.
	maxWaitingUses = 1000
	useBatch       = 100
	// maxUsers is how many of a room's latest users are remembered, and as many for sign-up links.
	maxUsers = 2000
)

// use is one use of a grant. Without a time, it only stores the grant.
type use struct {
	grant Grant
	by    person.Person // zero for a player, an encoder or a phone
	at    int64
}

func (t *Table) newUseQueue() *behind.Queue[use] {
	return behind.New(t.cfg.Queues, behind.Config[use]{
		Name: "uses of links", DB: t.cfg.DB, Limit: maxWaitingUses, Batch: useBatch, Expendable: true,
		Class: func(u use) string { return u.grant.Room },
		Write: func(ctx context.Context, batch []use, commit behind.Commit) error {
			return commit(func(q storage.Querier) error { return saveUses(ctx, q, batch) })
		},
		Redact: func(u use, erased func(user string) bool) (use, bool) {
			if erased(u.by.ID) {
				u.by = person.Person{}
			}
			return u, !erased(u.grant.Issuer.User)
		},
	})
}

// Use counts a use in the background, once for each user. by is zero for a player, an encoder or a phone. It also makes
// an invitation from the command line or an earlier release appear in lists.
func (t *Table) Use(g Grant, by identity.Identity) {
	if _, persistent := t.cfg.Rooms().
		Title(g.Room); t.uses != nil && g.ID != "" &&
		(persistent || g.Kind == SignUpLink) {
		t.uses.Add(use{g, caller.PersonOf(by), time.Now().UnixMilli()})
	}
}

// UseInvitation is Use for a user who has opened an invitation. It returns false if the room is ephemeral, and so has
// no list.
func (t *Table) UseInvitation(claims identity.Grants, expires time.Time, by identity.Identity) (listed bool) {
	if _, listed = t.cfg.Rooms().Title(claims.Room); listed {
		t.Use(OfInvitation(claims, expires), by)
	}
	return listed
}

// AwaitUses waits briefly until this node has stored a room's uses.
func (t *Table) AwaitUses(ctx context.Context, room string) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	_ = t.uses.Wait(ctx, func(u use) bool { return u.grant.Room == room }) // they are listed later
}

func saveUses(ctx context.Context, q storage.Querier, batch []use) error {
	stored := make(map[ref]bool)
	for _, u := range batch {
		r := u.grant.ref()
		if _, known := stored[r]; !known {
			has, err := ensure(ctx, q, u.grant)
			if stored[r] = has; err != nil {
				return err
			}
		}
		if stored[r] && u.at != 0 {
			if err := u.save(ctx, q); err != nil {
				return fmt.Errorf("store the use of a grant: %w", err)
			}
		}
	}
	return nil
}

func (u use) save(ctx context.Context, q storage.Querier) (err error) {
	r, added := u.grant.ref(), int64(1)
	if u.by.ID != "" {
		if added, err = u.addUser(ctx, q); err != nil {
			return err
		}
	}
	_, err = q.ExecContext(ctx, `UPDATE grants SET uses = uses + $1, used_at = $2 WHERE room = $3 AND id = $4`,
		added, u.at, r.Room, r.ID)
	return err
}

// addUser returns 1 if the user is new to the grant.
func (u use) addUser(ctx context.Context, q storage.Querier) (added int64, _ error) {
	r := u.grant.ref()
	key, found, err := person.Find(ctx, q, u.by.ID)
	if err == nil && !found {
		key, err = person.Upsert(ctx, q, u.by, time.UnixMilli(u.at))
	}
	if err != nil {
		return 0, err
	}
	result, err := q.ExecContext(ctx,
		`INSERT INTO grant_users (room, id, person, at) VALUES ($1, $2, $3, $4) ON CONFLICT DO NOTHING`,
		r.Room, r.ID, key, u.at)
	if err != nil {
		return 0, err
	}
	if _, err := q.ExecContext(ctx, `DELETE FROM grant_users WHERE room = $1 AND at < (
		SELECT at FROM grant_users WHERE room = $1 ORDER BY at DESC LIMIT 1 OFFSET $2)`, r.Room, maxUsers-1); err != nil {
		return 0, err
	}
	return result.RowsAffected()
}

// User is somebody who has used a grant.
type User struct {
	person.Person

	Grant string
	Room  string // of the grant; "" for a sign-up link
}

// UsersIn returns the latest users of a room's grants and of sign-up links, newest first.
func (t *Table) UsersIn(ctx context.Context, room string) ([]User, error) {
	return t.users(ctx, `u.room IN ($1, '')`, room)
}

// UsesBy returns the grants that some users have used.
func (t *Table) UsesBy(ctx context.Context, users []string) ([]User, error) {
	placeholders, args := storage.List(users)
	return t.users(ctx, `p.id IN `+placeholders, args...)
}

func (t *Table) users(ctx context.Context, condition string, args ...any) (all []User, err error) {
	return storage.All(ctx, t.cfg.DB, `SELECT p.id, p.name, p.guest <> 0, u.id, u.room FROM grant_users u
		JOIN people p ON p.key = u.person WHERE `+condition+` ORDER BY u.at DESC`, args,
		func(u *User) []any { return []any{&u.ID, &u.Name, &u.Guest, &u.Grant, &u.Room} })
}

// UserData exports the invitations that a user has created. An erasure revokes what has their rights for good, since a
// token user can return under the same ID.
func (t *Table) UserData() userdata.Provider {
	return userdata.Provider{
		Name: "invitations",
		Export: func(ctx context.Context, who identity.Identity, write func(any) error) error {
			all, err := t.list(ctx, nil, `issuer_user = $1`, who.User.ID)
			for _, o := range t.Describe(all) {
				if err == nil {
					err = write(o)
				}
			}
			return err
		},
		Erase: func(ctx context.Context, user string) error {
			return t.decisions.Commit(ctx, func(q storage.Querier) error { return erase(ctx, q, user) })
		},
	}
}

// AreTruncated reports whether a result of [Table.UsersIn] may lack earlier users of a room's invitations.
func AreTruncated(users []User, room string) bool {
	n := 0
	for _, u := range users {
		if u.Room == room {
			n++
		}
	}
	return n >= maxUsers
}
