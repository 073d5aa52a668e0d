package postdb

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
)

// maxRemoved is how many removals a group remembers. The oldest are evicted.
const maxRemoved = 200

// Errors of [Store.Change] for what only a group's owner may do.
var (
	ErrNotOwner   = errors.New("only the group's owner may remove members")
	ErrWasRemoved = errors.New("this user was removed from the group: only its owner may add them again")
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
		lifted, err := queryInts(ctx, q,
			`DELETE FROM removed_members WHERE conversation = $1 AND person = $2 RETURNING person`, id, key)
		if err != nil {
			return fmt.Errorf("lift removal: %w", err)
		}
		if len(lifted) > 0 && by != group.Owner {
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
	if _, err := q.ExecContext(ctx, `INSERT INTO removed_members (conversation, person, at) VALUES ($1, $2, $3)
		ON CONFLICT DO NOTHING`, id, key, time.Now().UnixMilli()); err != nil {
		return err
	}
	_, err = q.ExecContext(ctx, `DELETE FROM removed_members WHERE conversation = $1 AND person NOT IN
		(SELECT person FROM removed_members WHERE conversation = $1 ORDER BY at DESC, person LIMIT $2)`, id, maxRemoved)
	return err
}
