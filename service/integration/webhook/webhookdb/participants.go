package webhookdb

import (
	"context"
	"database/sql"
	"errors"
	"slices"

	"hubbub/internal/storage"
)

// Person is a participant as reported to receivers.
type Person struct {
	Participant string // globally unique participant id
	Room        string
	Owner       string // the process that reported it
	Body        string // JSON
}

// LockRooms must precede [Enter] and [Leave] in a transaction. Two nodes write for one room when it ends on one and
// reopens on the other, and each would decide on its first or last participant without the other's rows. Empty names
// are skipped.
func (s *Store) LockRooms(ctx context.Context, q storage.Querier, rooms []string) error {
	for _, room := range slices.Compact(slices.Sorted(slices.Values(rooms))) { // sorting prevents deadlocks
		if room == "" {
			continue
		}
		if err := s.db.Serialize(ctx, q, "webhook presence of "+room); err != nil {
			return err
		}
	}
	return nil
}

// Enter records a join. entered is false if it was already recorded, and first is true if the room was empty.
func Enter(ctx context.Context, q storage.Querier, p Person) (entered, first bool, err error) {
	var others int
	err = q.QueryRowContext(ctx, `SELECT count(*) FROM (SELECT 1 FROM webhook_people WHERE room = $1 LIMIT 1) AS one`, p.Room).
		Scan(&others)
	if err != nil {
		return false, false, wrap("check room occupancy", err)
	}
	n, err := storage.Affected(q.ExecContext(ctx,
		`INSERT INTO webhook_people (participant, room, owner, body) VALUES ($1, $2, $3, $4)
		ON CONFLICT (participant) DO NOTHING`, p.Participant, p.Room, p.Owner, p.Body))
	if err != nil {
		return false, false, wrap("record join", err)
	}
	return n > 0, n > 0 && others == 0, nil
}

// Leave records a departure. left is false for an unknown participant, and last is true if the room is now empty.
func Leave(ctx context.Context, q storage.Querier, participant string) (left, last bool, err error) {
	var room string
	err = q.QueryRowContext(ctx, `DELETE FROM webhook_people WHERE participant = $1 RETURNING room`, participant).
		Scan(&room)
	if errors.Is(err, sql.ErrNoRows) {
		return false, false, nil
	}
	if err != nil {
		return false, false, wrap("record departure", err)
	}
	var others int
	err = q.QueryRowContext(ctx, `SELECT count(*) FROM (SELECT 1 FROM webhook_people WHERE room = $1 LIMIT 1) AS one`, room).
		Scan(&others)
	return true, others == 0, wrap("check room occupancy", err)
}

// Participants returns a room's reported participants, filtered by owner unless it is empty.
func Participants(ctx context.Context, q storage.Querier, room, owner string) (participants []Person, err error) {
	participants, err = storage.All(ctx, q, `SELECT participant, owner, body FROM webhook_people
		WHERE room = $1 AND (owner = $2 OR $2 = '') ORDER BY participant`, []any{room, owner},
		func(p *Person) []any {
			p.Room = room
			return []any{&p.Participant, &p.Owner, &p.Body}
		})
	return participants, wrap("list participants", err)
}

// SetOwner assigns a room's participants to a new owner node.
func SetOwner(ctx context.Context, q storage.Querier, room, owner string) error {
	_, err := q.ExecContext(ctx, `UPDATE webhook_people SET owner = $1 WHERE room = $2 AND owner <> $1`, owner, room)
	return wrap("set room owner", err)
}

// Owned is an occupied room and the process that reported it.
type Owned struct{ Room, Owner string }

// Occupied returns the rooms that receivers believe to have participants.
func Occupied(ctx context.Context, q storage.Querier) (all []Owned, err error) {
	all, err = storage.All(ctx, q, `SELECT DISTINCT room, owner FROM webhook_people ORDER BY room, owner`, nil,
		func(o *Owned) []any { return []any{&o.Room, &o.Owner} })
	return all, wrap("read the occupied rooms", err)
}

// Reported returns the Body of a participant, or "" if their join was not recorded.
func Reported(ctx context.Context, q storage.Querier, participant string) (body string, err error) {
	err = q.QueryRowContext(ctx, `SELECT body FROM webhook_people WHERE participant = $1`, participant).Scan(&body)
	if errors.Is(err, sql.ErrNoRows) {
		return "", nil
	}
	return body, wrap("read a participant", err)
}

// SetReported replaces the Body of a participant.
func SetReported(ctx context.Context, q storage.Querier, participant, body string) error {
	_, err := q.ExecContext(ctx, `UPDATE webhook_people SET body = $1 WHERE participant = $2`, body, participant)
	return wrap("update a participant", err)
}
