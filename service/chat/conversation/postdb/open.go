package postdb

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"time"

	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
)

// maxEmpty limits the conversations without messages that a user has created. The oldest are evicted.
const maxEmpty = 100

// unlisted is the hidden_seq that hides a conversation from a list until its first message.
const unlisted = 0

// OpenDirect returns a's view of the direct conversation with b, creating it if necessary. It is hidden from b's list
// until its first message.
func (s *Store) OpenDirect(ctx context.Context, a, b person.Person) (c Conversation, err error) {
	var found bool
	err = s.cfg.DB.Read(ctx, func(q storage.Querier) error {
		people, err := person.FindAll(ctx, q, []string{a.ID, b.ID})
		if err != nil || people[a.ID] == 0 || people[b.ID] == 0 {
			return err
		}
		id, err := findUnique(ctx, q, directKey(people[a.ID], people[b.ID]))
		if err != nil || id == 0 {
			return err
		}
		c, _, err = loadView(ctx, q, id, a.ID)
		found = err == nil
		return err
	})
	if err != nil && !errors.Is(err, ErrNotFound) || found {
		return c, err
	}
	err = s.cfg.DB.Write(ctx, func(q storage.Querier) error {
		people, err := person.UpsertAll(ctx, q, []person.Person{a, b}, time.Now())
		if err != nil {
			return err
		}
		id, created, err := s.open(ctx, q, Direct, directKey(people[a.ID], people[b.ID]), "", people[a.ID])
		if err != nil {
			return err
		}
		if created {
			if err := join(ctx, q, id, 0, -1, people[a.ID], NotifyAll); err != nil {
				return err
			}
			if b.ID != a.ID {
				if err := join(ctx, q, id, 0, unlisted, people[b.ID], NotifyAll); err != nil {
					return err
				}
			}
		}
		c, _, err = loadView(ctx, q, id, a.ID)
		return err
	})
	return c, err
}

// HasWritten reports whether a user has a post in their direct conversation with another.
func (s *Store) HasWritten(ctx context.Context, user, to string) (has bool, err error) {
	err = s.cfg.DB.Read(ctx, func(q storage.Querier) error {
		keys, err := person.FindAll(ctx, q, []string{user, to})
		if err != nil {
			return err
		}
		return q.QueryRowContext(ctx, `SELECT EXISTS (SELECT 1 FROM posts WHERE sender = $1
			AND conversation = (SELECT id FROM conversations WHERE unique_key = $2))`,
			keys[user], directKey(keys[user], keys[to])).Scan(&has)
	})
	return has, err
}

func directKey(a, b int64) string { return fmt.Sprintf("direct %d %d", min(a, b), max(a, b)) }

// OpenGroup creates a group with by as its creator.
func (s *Store) OpenGroup(
	ctx context.Context, by person.Person, with []person.Person, name string,
) (c Conversation, err error) {
	err = s.cfg.DB.Write(ctx, func(q storage.Querier) error {
		people, err := person.UpsertAll(ctx, q, append([]person.Person{by}, with...), time.Now())
		if err != nil {
			return err
		}
		if len(people) > MaxMembers {
			return errGroupFull
		}
		id, _, err := s.open(ctx, q, Group, "", clean(name), people[by.ID])
		if err != nil {
			return err
		}
		for _, key := range people {
			if err := join(ctx, q, id, 0, -1, key, NotifyAll); err != nil {
				return err
			}
		}
		c, _, err = loadView(ctx, q, id, by.ID)
		return err
	})
	return c, err
}

// CreateRoom creates a new room's conversation. retention is in days: -1 is forever and 0 stores nothing.
func CreateRoom(ctx context.Context, q storage.Querier, room string, retention int) (id ID, err error) {
	err = q.QueryRowContext(ctx, `INSERT INTO conversations (kind, unique_key, name, maker, last_at, keep) VALUES ($1, $2, $3, 0, $4, $5)
		ON CONFLICT (unique_key) DO UPDATE SET keep = excluded.keep RETURNING id`,
		string(Room), "room "+room, room, time.Now().UnixMilli(), retention).
		Scan(&id)
	if err != nil {
		return 0, fmt.Errorf("create conversation for room %s: %w", room, err)
	}
	return id, nil
}

// findUnique returns 0 if the conversation does not exist.
func findUnique(ctx context.Context, q storage.Querier, key string) (id ID, err error) {
	err = q.QueryRowContext(ctx, `SELECT id FROM conversations WHERE unique_key = $1`, key).Scan(&id)
	if errors.Is(err, sql.ErrNoRows) {
		return 0, nil
	}
	if err != nil {
		return 0, fmt.Errorf("find conversation: %w", err)
	}
	return id, nil
}

// open creates a conversation unless its unique key exists. Groups have no key.
func (s *Store) open(
	ctx context.Context, q storage.Querier, kind Kind, key, name string, creator int64,
) (id ID, created bool, err error) {
	if err := s.evictEmpty(ctx, q, creator); err != nil {
		return 0, false, err
	}
	err = q.QueryRowContext(ctx, `INSERT INTO conversations (kind, unique_key, name, maker, last_at, keep) VALUES ($1, $2, $3, $4, $5, -1)
		ON CONFLICT (unique_key) DO NOTHING RETURNING id`,
		string(kind), sql.NullString{String: key, Valid: key != ""}, name, creator, time.Now().UnixMilli()).
		Scan(&id)
	if errors.Is(err, sql.ErrNoRows) {
		id, err = findUnique(ctx, q, key) // created concurrently
		return id, false, err
	}
	if err != nil {
		return 0, false, fmt.Errorf("create conversation: %w", err)
	}
	return id, true, nil
}

// evictEmpty enforces maxEmpty.
func (s *Store) evictEmpty(ctx context.Context, q storage.Querier, creator int64) error {
	ids, err := storage.Column[ID](ctx, q, `SELECT c.id FROM members m JOIN conversations c ON c.id = m.conversation
		WHERE m.person = $1 AND c.maker = $1 AND c.last_seq = 0 ORDER BY c.id DESC LIMIT 10 OFFSET $2`,
		creator, maxEmpty-1)
	if err != nil {
		return fmt.Errorf("find empty conversations: %w", err)
	}
	if len(ids) == 0 {
		return nil
	}
	locked, err := s.lock(ctx, q, ids...)
	if err != nil {
		return fmt.Errorf("lock empty conversations: %w", err)
	}
	for id, p := range locked {
		if p.last == 0 {
			if err := Remove(ctx, q, id); err != nil {
				return err
			}
		}
	}
	return nil
}

// join adds a member with a read position. hidden is unlisted, or -1 to list the conversation.
func join(ctx context.Context, q storage.Querier, id ID, read, hidden int, key int64, notify Notify) error {
	_, err := q.ExecContext(
		ctx,
		`INSERT INTO members (person, conversation, read_seq, hidden_seq, notify) VALUES ($1, $2, $3, $4, $5)
		ON CONFLICT DO NOTHING`,
		key,
		int64(id),
		read,
		hidden,
		string(notify),
	)
	if err != nil {
		return fmt.Errorf("add member: %w", err)
	}
	return nil
}

// Follow adds a room's conversation to a user's list and starts counting unread messages. The caller must check read
// access.
func (s *Store) Follow(ctx context.Context, id ID, who person.Person) error {
	_, member, err := s.Get(ctx, id, who.ID)
	if err != nil || member {
		return err
	}
	return s.cfg.DB.Write(ctx, func(q storage.Querier) error {
		people, err := person.UpsertAll(ctx, q, []person.Person{who}, time.Now())
		if err != nil {
			return err
		}
		locked, err := s.lock(ctx, q, id)
		if err != nil {
			return fmt.Errorf("lock conversation: %w", err)
		}
		switch p := locked[id]; {
		case p == nil:
			return ErrNotFound
		case p.kind != Room:
			return ErrForbidden
		default:
			return join(ctx, q, id, p.last, -1, people[who.ID], NotifyMentions)
		}
	})
}
