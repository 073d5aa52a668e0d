package postdb

import (
	"context"
	"fmt"
	"math"
	"time"

	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
	"hubbub/service/integration/webhook/webhookdb"
)

// Change updates a group or a member's settings, and returns that member's view. Added members can read earlier
// messages. A direct conversation that was left reappears with its next message.
func (s *Store) Change(ctx context.Context, id ID, who string, change Change) (c Conversation, err error) {
	err = s.cfg.DB.Write(ctx, func(q storage.Querier) error {
		added, err := person.UpsertAll(ctx, q, change.Add, time.Now())
		if err != nil {
			return err
		}
		locked, err := s.lock(ctx, q, id)
		if err != nil {
			return fmt.Errorf("lock conversation: %w", err)
		}
		before, viewer, err := loadView(ctx, q, id, who)
		if err != nil {
			return err
		}
		if viewer == 0 || before.Kind != Group && (change.Name != nil || len(added)+len(change.Remove) > 0) {
			return ErrForbidden
		}
		if before.Kind == Group {
			if err := changeMembership(ctx, q, before, who, added, change.Remove); err != nil {
				return err
			}
		}
		if change.Name != nil {
			if _, err := q.ExecContext(
				ctx, `UPDATE conversations SET name = $1 WHERE id = $2`, clean(*change.Name), int64(id),
			); err != nil {
				return fmt.Errorf("rename group: %w", err)
			}
		}
		for _, key := range added {
			if err := join(ctx, q, id, locked[id].last, -1, key, NotifyAll); err != nil {
				return err
			}
		}
		if change.Notify != "" {
			if _, err := q.ExecContext(ctx, `UPDATE members SET notify = $1 WHERE person = $2 AND conversation = $3`,
				string(change.Notify), viewer, int64(id)); err != nil {
				return fmt.Errorf("update notification level: %w", err)
			}
		}
		if c, _, err = loadView(ctx, q, id, who); err != nil {
			return err
		}
		if len(c.People) > MaxMembers {
			return errGroupFull
		}
		if change.Leave {
			return leave(ctx, q, c, viewer, change.StayOut)
		}
		return nil
	})
	return c, err
}

// leave removes a member. A direct conversation, and a room for an account, is only hidden until its next message. A
// group is deleted when its last member leaves.
func leave(ctx context.Context, q storage.Querier, c Conversation, key int64, stayOut bool) error {
	query, args := `DELETE FROM members WHERE person = $1 AND conversation = $2`, []any{key, int64(c.ID)}
	if c.Kind == Room {
		hidden, err := storage.Column[int64](
			ctx,
			q,
			`UPDATE members SET hidden_seq = $3, read_seq = $3 WHERE person = $1 AND conversation = $2
			AND EXISTS (SELECT 1 FROM accounts a WHERE a.person = $1 AND `+isFollower+`) RETURNING person`,
			key,
			int64(c.ID),
			c.Last,
		)
		if err != nil || len(hidden) > 0 {
			return err
		}
	}
	if c.Kind == Direct {
		query, args = `UPDATE members SET hidden_seq = $1 WHERE person = $2 AND conversation = $3`,
			[]any{c.Last, key, int64(c.ID)}
	}
	if _, err := q.ExecContext(ctx, query, args...); err != nil {
		return fmt.Errorf("leave conversation: %w", err)
	}
	if c.Kind == Group && len(c.People) == 1 {
		return Remove(ctx, q, c.ID)
	}
	if c.Kind == Group && stayOut {
		return keepOut(ctx, q, int64(c.ID), key, 0, time.Now().Add(stayOutFor).UnixMilli())
	}
	return nil
}

// SetRetention sets a conversation's retention in days: -1 is forever and 0 stores nothing. The sweeper deletes older
// messages.
func SetRetention(ctx context.Context, q storage.Querier, id ID, days int) error {
	if _, err := q.ExecContext(
		ctx, `UPDATE conversations SET keep = $1 WHERE id = $2 AND kind <> 'removed'`, days, int64(id),
	); err != nil {
		return fmt.Errorf("set retention: %w", err)
	}
	return nil
}

// Remove deletes a conversation. It disappears immediately; the sweeper deletes its messages later.
func Remove(ctx context.Context, q storage.Querier, id ID) error {
	if _, err := q.ExecContext(
		ctx,
		`UPDATE conversations SET kind = 'removed', keep = 0, unique_key = NULL, name = '' WHERE id = $1`,
		int64(id),
	); err != nil {
		return fmt.Errorf("remove conversation: %w", err)
	}
	if _, err := q.ExecContext(ctx, `DELETE FROM members WHERE conversation = $1`, int64(id)); err != nil {
		return fmt.Errorf("remove conversation members: %w", err)
	}
	return webhookdb.EraseMessages(ctx, q, int64(id), 0, math.MaxInt32)
}
