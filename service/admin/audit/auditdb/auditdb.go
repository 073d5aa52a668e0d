// Package auditdb stores the server's audit log.
package auditdb

import (
	"context"
	"encoding/json"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"hubbub/internal/storage"
)

// Class separates events by who can cause them. Each class has its own limits, so that no flood of events evicts those
// of more trusted users.
type Class string

// The classes of events.
const (
	Admin   Class = "admin"   // by owners, moderators, API keys and the operator
	User    Class = "user"    // by other users
	Failure Class = "failure" // by unauthenticated clients
)

// Event is an entry of the audit log. Only At, Class and Action are required.
type Event struct {
	At      time.Time
	Class   Class
	Action  string // GROUP.VERB, as in account.created
	Actor   string // user ID
	Address netip.Addr
	Target  string // user ID
	Room    string
	Details map[string]any
}

// Entry is a stored Event, with the current names of its users.
type Entry struct {
	Event

	ID                    int64
	ActorName, TargetName string
}

// Add stores events.
func Add(ctx context.Context, db *storage.DB, events ...Event) error {
	return db.Write(ctx, func(q storage.Querier) error { return Insert(ctx, q, events) })
}

// Insert is Add in the caller's transaction.
func Insert(ctx context.Context, q storage.Querier, events []Event) error {
	var rows []any
	for _, e := range events {
		address, details := "", []byte(nil)
		if e.Address.IsValid() {
			address = e.Address.String()
		}
		if len(e.Details) > 0 {
			var err error
			if details, err = json.Marshal(e.Details); err != nil {
				return fmt.Errorf("encode the details of %s: %w", e.Action, err)
			}
		}
		rows = append(rows, e.At.UnixMilli(), string(e.Class), e.Action, e.Actor, address, e.Target, e.Room,
			string(details))
	}
	return storage.Insert(ctx, q, `INSERT INTO audit_log (at, class, action, actor, address, target, room, details)`,
		slices.Repeat([]string{"$"}, 8), rows)
}

// Query selects entries. Zero fields other than Limit select all.
type Query struct {
	Before int64  // an ID
	Action string // or its group
	User   string // as the actor, the target, or in a list of users
	Room   string
	// Since and Until are Unix times in milliseconds. Since is inclusive and Until exclusive.
	Since, Until int64
	Limit        int
}

// listsUser is the SQL condition for an entry whose details list the user $. Unlike LIKE, replace has no wildcards, and
// respects case in both databases.
const listsUser = `l.action IN ('server.group_created', 'server.group_changed', 'room.moved_users',
	'conversation.members_removed')
	AND length(replace(replace(l.details, ']', ','), '"' || $ || '",', '')) < length(l.details)`

// List returns entries, newest first.
func List(ctx context.Context, db *storage.DB, filter Query) (entries []Entry, err error) {
	conditions, args := []string{"TRUE"}, []any{}
	where := func(given bool, condition string, value any) {
		if given {
			args = append(args, value)
			conditions = append(conditions, strings.ReplaceAll(condition, "$", "$"+strconv.Itoa(len(args))))
		}
	}
	where(filter.Before > 0, `l.id < $`, filter.Before)
	where(filter.Action != "", `substr(l.action || '.', 1, length(CAST($ AS TEXT))) = $`, filter.Action+".")
	where(filter.User != "", `(l.actor = $ OR l.target = $ OR `+listsUser+`)`, filter.User)
	where(filter.Since > 0, `l.at >= $`, filter.Since)
	where(filter.Until > 0, `l.at < $`, filter.Until)
	where(filter.Room != "", `l.room = $`, filter.Room)
	query := `SELECT l.id, l.at, l.action, l.actor, l.address, l.target, l.room, l.details, COALESCE(a.name, ''), COALESCE(t.name, '')
		FROM audit_log l LEFT JOIN people a ON a.id = l.actor LEFT JOIN people t ON t.id = l.target
		WHERE `
	query += strings.Join(conditions, " AND ") + ` ORDER BY l.id DESC LIMIT ` + strconv.Itoa(filter.Limit)
	err = db.Read(ctx, func(q storage.Querier) error {
		return storage.Each(ctx, q, query, args, func(scan func(...any) error) error {
			var e Entry
			var address string
			err := scan(&e.ID, storage.Time(&e.At), &e.Action, &e.Actor, &address, &e.Target, &e.Room,
				storage.OptionalJSON(&e.Details), &e.ActorName, &e.TargetName)
			e.Address, _ = netip.ParseAddr(address) // may be empty
			entries = append(entries, e)
			return err
		})
	})
	if err != nil {
		return nil, fmt.Errorf("read the audit log: %w", err)
	}
	return entries, nil
}

// pageSize is the number of entries that Each reads at a time.
const pageSize = 1000

// Each calls visit with every entry that list finds for filter, newest first. No query is open during a call.
func Each(
	ctx context.Context, list func(context.Context, Query) ([]Entry, error), filter Query, visit func(Entry) error,
) error {
	for filter.Limit = pageSize; ; {
		page, err := list(ctx, filter)
		if err != nil {
			return err
		}
		for _, e := range page {
			if err := visit(e); err != nil {
				return err
			}
			filter.Before = e.ID
		}
		if len(page) < pageSize {
			return nil
		}
	}
}

// clearLogins removes logins from the entries that record one. They have no other details of lasting interest.
const clearLogins = `UPDATE audit_log SET details = ''
	WHERE action IN ('account.login_changed', 'account.password_changed') AND details <> ''`

// HasLogins reports whether EraseLogins applies to the event.
func (e Event) HasLogins() bool {
	return e.Action == "account.login_changed" || e.Action == "account.password_changed"
}

// EraseLogins removes a user's logins from their entries.
func EraseLogins(ctx context.Context, db *storage.DB, user string) error {
	return db.Exec(ctx, clearLogins+` AND actor = $1`, user)
}

// Prune deletes the entries from before a time, and of each class all but the newest. It also removes the logins of
// deleted accounts, which an earlier release or a late write may have left.
func Prune(ctx context.Context, db *storage.DB, before time.Time, newest int) (deleted int64, err error) {
	err = db.Write(ctx, func(q storage.Querier) error {
		deleted = 0
		remove := func(where string, args ...any) error {
			n, err := storage.Affected(q.ExecContext(ctx, `DELETE FROM audit_log WHERE `+where, args...))
			deleted += n
			return err
		}
		if err := remove(`at < $1`, before.UnixMilli()); err != nil {
			return err
		}
		if _, err := q.ExecContext(ctx, clearLogins+` AND NOT EXISTS (SELECT 1 FROM people p
			JOIN accounts a ON a.person = p.key WHERE p.id = audit_log.actor)`); err != nil {
			return err
		}
		for _, class := range []Class{Admin, User, Failure} {
			err := remove(`class = $1
				AND id <= (SELECT id FROM audit_log WHERE class = $1 ORDER BY id DESC LIMIT 1 OFFSET $2)`, string(class), newest)
			if err != nil {
				return err
			}
		}
		return nil
	})
	return deleted, err
}
