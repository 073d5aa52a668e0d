package postdb

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
)

// maxRemoved is how many removals a group remembers. The oldest are evicted.
const maxRemoved = 200

// stayOutFor is how long [Change.StayOut] lasts.
const stayOutFor = 24 * time.Hour

// Errors of [Store.Change] for changes to a group's members.
var (
	ErrNotOwner   = errors.New("only the group's owner may remove members")
	ErrWasRemoved = errors.New("this user was removed from the group: only its owner may add them again")
	ErrStaysOut   = errors.New("this user has left the group: they can be added again a day after that")
)

// successorAmong returns who owns a group after its owner has gone: the member whom the server has known longest, and a
// guest only if all are. people are ordered by key.
func successorAmong(people []person.Person) string {
	if len(people) == 0 {
		return ""
	}
	return people[max(0, slices.IndexFunc(people, func(p person.Person) bool { return !p.Guest }))].ID
}

// changeMembership removes members from a locked group, and checks that by may add the others.
func changeMembership(
	ctx context.Context, q storage.Querier, group Conversation, by string, added map[string]int64, removed []string,
) error {
	id := int64(group.ID)
	if len(removed) > 0 && by != group.Owner {
		return ErrNotOwner
	}
	// A successor is stored before anybody joins, who could otherwise take their place.
	if _, err := q.ExecContext(ctx, `UPDATE conversations
		SET owner = COALESCE((SELECT key FROM people WHERE id = $1), 0) WHERE id = $2`, group.Owner, id); err != nil {
		return fmt.Errorf("store group owner: %w", err)
	}
	for _, key := range added {
		var wasRemoved, until int64
		err := q.QueryRowContext(ctx, `DELETE FROM removed_members WHERE conversation = $1 AND person = $2
			RETURNING removed, stays_out_until`, id, key).Scan(&wasRemoved, &until)
		switch {
		case err != nil && !errors.Is(err, sql.ErrNoRows):
			return fmt.Errorf("lift removal: %w", err)
		case until > time.Now().UnixMilli():
			return ErrStaysOut
		case wasRemoved != 0 && by != group.Owner:
			return ErrWasRemoved
		}
	}
	for _, user := range removed {
		if err := removeMember(ctx, q, id, user); err != nil {
			return fmt.Errorf("remove member: %w", err)
		}
	}
	return nil
}

// removeMember also records a user who has just left, so that leaving first does not avoid the removal.
func removeMember(ctx context.Context, q storage.Querier, id int64, user string) error {
	key, found, err := person.Find(ctx, q, user)
	if err != nil || !found {
		return err
	}
	if _, err := q.ExecContext(
		ctx,
		`DELETE FROM members WHERE conversation = $1 AND person = $2`,
		id,
		key,
	); err != nil {
		return err
	}
	return keepOut(ctx, q, id, key, 1, 0)
}

// keepOut records that a user was removed from a group, or until when they stay out. Neither undoes the other.
func keepOut(ctx context.Context, q storage.Querier, id, key, removed, until int64) error {
	if _, err := q.ExecContext(ctx, `INSERT INTO removed_members (conversation, person, at, removed, stays_out_until)
		VALUES ($1, $2, $3, $4, $5) ON CONFLICT (conversation, person) DO UPDATE SET removed = 1`,
		id, key, time.Now().UnixMilli(), removed, until); err != nil {
		return err
	}
	_, err := q.ExecContext(ctx, `DELETE FROM removed_members WHERE conversation = $1 AND person NOT IN
		(SELECT person FROM removed_members WHERE conversation = $1 ORDER BY removed DESC, at DESC, person LIMIT $2)`,
		id, maxRemoved)
	return err
}

// Acquaintances returns those of some users who are in a conversation with a user, or follow one of the same rooms.
func (s *Store) Acquaintances(ctx context.Context, user string, among []string) ([]string, error) {
	placeholders, args := storage.List(among)
	return storage.All(ctx, s.cfg.DB, `SELECT other.id FROM people other WHERE other.id IN `+placeholders+` AND EXISTS (
		SELECT 1 FROM people own CROSS JOIN members a CROSS JOIN members b
		WHERE own.id = $`+strconv.Itoa(len(args)+1)+` AND a.person = own.key AND b.person = other.key AND b.conversation = a.conversation)`,
		append(args, user), func(id *string) []any { return []any{id} })
}
