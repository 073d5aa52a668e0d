package roomdb

import (
	"context"
	"fmt"
	"time"

	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
)

// maxEntries limits a room's audit log. The oldest entries are evicted.
const maxEntries = 500

// The actions that others than hosts can cause. They have a limit of their own, so that they evict no others.
const (
	Invited  = "invite"
	Accepted = "accept"
)

// AuditRecord is a moderator's action.
type AuditRecord struct {
	By     person.Person
	Action string
	Target *person.Person // nil: the room itself
	Detail string
	At     time.Time

	Changes string // JSON object of the changed settings; "" unless Action is "change"
}

// AppendLog adds a record to a room's audit log.
func AppendLog(ctx context.Context, q storage.Querier, room int64, a AuditRecord) error {
	by, err := makerOf(ctx, q, a.By, a.At)
	if err != nil {
		return err
	}
	var target *int64
	if a.Target != nil {
		key, err := keyOf(ctx, q, *a.Target, a.At)
		if err != nil {
			return err
		}
		target = &key
	}
	var key int64
	err = q.QueryRowContext(ctx, `
		INSERT INTO room_log (room, at, made_by, action, target, detail, changes) VALUES ($1, $2, $3, $4, $5, $6, $7) RETURNING key`,
		room, a.At.UnixMilli(), by, a.Action, target, a.Detail, a.Changes).Scan(&key)
	if err != nil {
		return fmt.Errorf("write room audit log: %w", err)
	}
	const alike = `room = $1 AND (action IN ('` + Invited + `', '` + Accepted + `')) = $3`
	_, err = q.ExecContext(ctx, `
		DELETE FROM room_log WHERE `+alike+` AND key <= (
			SELECT key FROM room_log WHERE `+alike+` ORDER BY key DESC LIMIT 1 OFFSET $2)`,
		room, maxEntries, a.Action == Invited || a.Action == Accepted)
	if err != nil {
		return fmt.Errorf("trim room audit log: %w", err)
	}
	return nil
}

// Entry is a stored audit log record.
type Entry struct {
	Key    int64
	At     time.Time
	By     *Name // nil if the account was deleted; likewise Target
	Action string
	Target *Name
	Detail string

	Changes string // as in AuditRecord; empty in entries from earlier releases
}

// Log returns a room's entries, newest first, starting after the Key before unless that is 0. Entries are ordered by
// time, because nodes may store them out of order.
func Log(ctx context.Context, from storage.Reader, room, before int64, limit int) ([]Entry, error) {
	var found []Entry
	err := storage.Each(ctx, from, `
		SELECT room_log.key, at, coalesce(maker.id, ''), coalesce(maker.name, ''), action,
			coalesce(aim.id, ''), coalesce(aim.name, ''), detail, changes
		FROM room_log LEFT JOIN people maker ON maker.key = made_by LEFT JOIN people aim ON aim.key = target
		WHERE room = $1 AND ($2 = 0 OR (at, room_log.key) < (coalesce((SELECT at FROM room_log WHERE key = $2), 0), $2))
		ORDER BY at DESC, room_log.key DESC LIMIT $3`, []any{room, before, limit}, func(scan func(...any) error) error {
		var e Entry
		var by, target Name
		err := scan(&e.Key, storage.Time(&e.At), &by.ID, &by.Name, &e.Action, &target.ID, &target.Name, &e.Detail,
			&e.Changes)
		e.By, e.Target = nameOrNil(by), nameOrNil(target)
		found = append(found, e)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("read room audit log: %w", err)
	}
	return found, nil
}
