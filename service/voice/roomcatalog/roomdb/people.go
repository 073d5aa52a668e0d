package roomdb

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"time"

	"hubbub/internal/policy"
	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
)

// RoleOverride assigns a role or ban in a room.
type RoleOverride struct {
	Role    string // host, speaker, listener or banned; empty revokes
	Network string // for guests, a network that it also applies to
	At      time.Time
	// Rank is that of whoever banned the user or lowered their role, or 0.
	Rank policy.Rank
	// VisitOnly means that the role was given to a participant, and is no invitation to the room.
	VisitOnly bool
}

// Decision is a user's role or ban in a room.
type Decision struct {
	Room    int64
	User    string
	Guest   bool
	Role    string // host, speaker, listener or banned; empty if revoked
	Network string // for guests, a network that it also applies to
	At      time.Time
	By      string `json:",omitempty"` // who decided; empty if that account was deleted, or before schema 119
	// As in RoleOverride.
	Rank      policy.Rank `json:",omitempty"`
	VisitOnly bool        `json:",omitempty"`
}

// HasLeft reports whether the user has given up their access. They record that as a VisitOnly decision of their own.
func (d Decision) HasLeft() bool { return d.VisitOnly && d.By == d.User }

// HasSteppedDown reports whether the user has given up a host role, but not their access.
func (d Decision) HasSteppedDown() bool {
	return d.Role == "" && d.By == d.User && !d.VisitOnly && d.Rank == policy.RoomHost
}

func decisionsSince(ctx context.Context, q storage.Querier, after int64) ([]Decision, error) {
	return storage.All(ctx, q, `
		SELECT room, people.id, people.guest, role, network, at, coalesce(maker.id, ''), by_rank, visit_only
		FROM room_people JOIN people ON people.key = room_people.person
			LEFT JOIN people maker ON maker.key = made_by AND has_issuer = 1
		WHERE changed > $1`, []any{after},
		func(d *Decision) []any {
			return []any{
				&d.Room, &d.User, &d.Guest, &d.Role, &d.Network, storage.OptionalTime(&d.At), &d.By, &d.Rank,
				&d.VisitOnly,
			}
		})
}

// maxPeople limits the decisions per room. Beyond it, the oldest decision about a guest is evicted.
const maxPeople = 2000

// Decide stores a decision unless a newer one exists. The name of an unknown user may be empty.
func Decide(
	ctx context.Context, q storage.Querier, room int64, about person.Person, r RoleOverride, by person.Person,
) error {
	changed, err := nextChange(ctx, q)
	if err != nil {
		return err
	}
	target, err := keyOf(ctx, q, about, r.At)
	if err != nil {
		return err
	}
	maker, err := makerOf(ctx, q, by, r.At)
	if err != nil {
		return err
	}
	return decide(ctx, q, room, target, r, maker, changed)
}

func decide(
	ctx context.Context, q storage.Querier, room, target int64, r RoleOverride, by sql.NullInt64, changed int64,
) error {
	visitOnly := 0
	if r.VisitOnly {
		visitOnly = 1
	}
	_, err := q.ExecContext(ctx, `
		INSERT INTO room_people (room, person, role, network, made_by, at, changed, by_rank, visit_only, has_issuer)
		SELECT $1, $2, $3, $4, $5, $6, $7, $8, $9, 1 WHERE EXISTS (SELECT 1 FROM rooms WHERE key = $1 AND removed_at = 0)
		ON CONFLICT (room, person) DO UPDATE SET role = excluded.role, network = excluded.network,
			made_by = excluded.made_by, at = excluded.at, changed = excluded.changed, by_rank = excluded.by_rank,
			visit_only = excluded.visit_only, has_issuer = 1
		WHERE excluded.at >= room_people.at`,
		room, target, r.Role, r.Network, by, r.At.UnixMilli(), changed, int64(r.Rank), visitOnly)
	if err != nil {
		return fmt.Errorf("store room role: %w", err)
	}
	_, err = q.ExecContext(ctx, `
		UPDATE room_people SET role = '', network = '', by_rank = 0, changed = $1
		WHERE room = $2 AND role <> '' AND (SELECT count(*) FROM room_people WHERE room = $2 AND role <> '') > $3
			AND person = (SELECT person FROM room_people JOIN people ON people.key = person
				WHERE room = $2 AND role <> '' AND guest = 1 AND person <> $4 ORDER BY at LIMIT 1)`,
		changed, room, maxPeople, target)
	if err != nil {
		return fmt.Errorf("evict oldest guest role: %w", err)
	}
	return nil
}

// makerOf is keyOf for the author of a decision. It returns NULL for the zero Person, who stands for an erased user.
func makerOf(ctx context.Context, q storage.Querier, p person.Person, now time.Time) (sql.NullInt64, error) {
	if p.ID == "" {
		return sql.NullInt64{}, nil
	}
	key, err := keyOf(ctx, q, p, now)
	return sql.NullInt64{Int64: key, Valid: true}, err
}

// keyOf returns a user's key, adding the user if necessary. Existing data is kept, because rooms do not know who has an
// account; only a placeholder name is replaced.
func keyOf(ctx context.Context, q storage.Querier, p person.Person, now time.Time) (int64, error) {
	key, found, err := person.Find(ctx, q, p.ID)
	switch {
	case err != nil:
		return 0, err
	case !found:
		p.Name = cmp.Or(p.Name, p.ID)
		return person.Upsert(ctx, q, p, now)
	case p.Name == "":
		return key, nil
	}
	if _, err := q.ExecContext(
		ctx, `UPDATE people SET name = $1 WHERE key = $2 AND name = id`, p.Name, key,
	); err != nil {
		return 0, fmt.Errorf("set name of user %s: %w", p.ID, err)
	}
	return key, nil
}

// Member is a user with a role or ban in a room.
type Member struct {
	ID, Name string
	Role     string
	By       *Name // nil if that account was deleted
	At       time.Time
}

// Name is a user's ID and display name.
type Name struct{ ID, Name string }

// People returns a room's roles and bans, newest first.
func People(ctx context.Context, from storage.Reader, room int64) ([]Member, error) {
	var found []Member
	err := storage.Each(ctx, from, `
		SELECT target.id, target.name, role, coalesce(maker.id, ''), coalesce(maker.name, ''), at
		FROM room_people JOIN people target ON target.key = person LEFT JOIN people maker ON maker.key = made_by
		WHERE room = $1 AND role <> '' ORDER BY at DESC, target.id`, []any{room}, func(scan func(...any) error) error {
		var m Member
		var by Name
		err := scan(&m.ID, &m.Name, &m.Role, &by.ID, &by.Name, storage.Time(&m.At))
		m.By = nameOrNil(by)
		found = append(found, m)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("read room roles: %w", err)
	}
	return found, nil
}

// nameOrNil returns nil for an account that was deleted.
func nameOrNil(n Name) *Name {
	if n.ID == "" {
		return nil
	}
	return &n
}

// Membership is a user's role in a room.
type Membership struct {
	Room, Role string
	At         time.Time
}

// Memberships returns a user's roles in all rooms.
func Memberships(ctx context.Context, from storage.Reader, user string) ([]Membership, error) {
	found, err := storage.All(ctx, from, `
		SELECT rooms.name, role, at
		FROM room_people JOIN rooms ON rooms.key = room JOIN people ON people.key = person
		WHERE people.id = $1 AND role <> '' ORDER BY rooms.name`, []any{user},
		func(p *Membership) []any { return []any{&p.Room, &p.Role, storage.Time(&p.At)} })
	if err != nil {
		return nil, fmt.Errorf("read user's room roles: %w", err)
	}
	return found, nil
}

// revocationRetention is how much longer than other tombstones a revoked role is stored: the longest lifetime of an
// invitation, which must not readmit the user.
const revocationRetention = 366 * 24 * time.Hour

// Expire deletes guest decisions, the addresses of other banned users, audit log entries and tombstones older than the
// respective cutoffs, and the addresses of rooms' creators who are gone. That an account has left a room is kept.
func Expire(ctx context.Context, q storage.Querier, guests, log, removed time.Time) error {
	changed, err := nextChange(ctx, q)
	if err != nil {
		return err
	}
	for _, step := range []struct {
		statement string
		args      []any
	}{
		{`UPDATE room_people SET role = '', network = '', by_rank = 0, changed = $1, at = $2
			WHERE at < $3 AND role <> '' AND person IN (SELECT key FROM people WHERE guest = 1)`,
			[]any{changed, removed.UnixMilli() + 1, guests.UnixMilli()}},
		{`UPDATE room_people SET network = '', changed = $1, at = at + 1 WHERE at < $2 AND network <> ''
			AND person IN (SELECT key FROM people WHERE guest = 0)`, []any{changed, guests.UnixMilli()}},
		{`UPDATE rooms SET network = '', changed = $1 WHERE network <> ''
			AND NOT EXISTS (SELECT 1 FROM people WHERE people.key = rooms.maker AND ` + person.Present + `)`,
			[]any{changed}},
		{`DELETE FROM room_people WHERE role = '' AND at < $1
			AND (at < $2 AND (visit_only = 0 OR COALESCE(made_by, 0) <> person)
				OR NOT EXISTS (SELECT 1 FROM accounts WHERE accounts.person = room_people.person))`,
			[]any{removed.UnixMilli(), removed.Add(-revocationRetention).UnixMilli()}},
		{`DELETE FROM rooms WHERE removed_at > 0 AND removed_at < $1`, []any{removed.UnixMilli()}},
		{`DELETE FROM room_log WHERE at < $1`, []any{log.UnixMilli()}},
	} {
		if _, err := q.ExecContext(ctx, step.statement, step.args...); err != nil {
			return fmt.Errorf("delete expired room data: %w", err)
		}
	}
	return nil
}

// RevokeAll revokes all of a user's roles and bans, and erases the address at which they created rooms.
func RevokeAll(ctx context.Context, q storage.Querier, user string, now time.Time) error {
	changed, err := nextChange(ctx, q)
	if err != nil {
		return err
	}
	_, err = q.ExecContext(ctx, `
		UPDATE room_people SET role = '', network = '', by_rank = 0, made_by = NULL, at = $1, changed = $2
		WHERE role <> '' AND person = (SELECT key FROM people WHERE id = $3)`, now.UnixMilli(), changed, user)
	if err != nil {
		return fmt.Errorf("revoke user's room roles: %w", err)
	}
	_, err = q.ExecContext(ctx, `UPDATE rooms SET network = '', changed = $1
		WHERE network <> '' AND maker = (SELECT key FROM people WHERE id = $2)`, changed, user)
	if err != nil {
		return fmt.Errorf("erase room creator's address: %w", err)
	}
	return nil
}

// HasHost reports whether any user has the host role in a room. After [Decide] in the same transaction, no other
// decision is in progress.
func HasHost(ctx context.Context, q storage.Querier, room int64) (has bool, err error) {
	err = q.QueryRowContext(ctx, `SELECT EXISTS (SELECT 1 FROM room_people WHERE room = $1 AND role = 'host')`, room).
		Scan(&has)
	if err != nil {
		return false, fmt.Errorf("look for a room's host: %w", err)
	}
	return has, nil
}
