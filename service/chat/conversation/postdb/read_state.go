package postdb

import (
	"context"
	"fmt"

	"hubbub/internal/storage"
)

// MarkUnread moves a user's read position back to before seq, unless it is there already, and returns their view.
func (s *Store) MarkUnread(ctx context.Context, id ID, who string, seq int) (c Conversation, err error) {
	err = s.cfg.DB.Write(ctx, func(q storage.Querier) error {
		if _, err := s.lock(ctx, q, id); err != nil {
			return fmt.Errorf("lock conversation: %w", err)
		}
		var key int64
		if c, key, err = loadView(ctx, q, id, who); err != nil {
			return err
		}
		switch {
		case key == 0:
			return ErrForbidden
		case seq < 1 || seq > c.Last:
			return ErrNotFound
		case seq > c.Read:
			return nil
		}
		const theirs = ` WHERE conversation = $1 AND person = $2`
		// An edit mention counts while its read_seq is the user's, and only for a message that is not unread anyway.
		if _, err := q.ExecContext(ctx, `DELETE FROM recalls`+theirs+` AND (seq >= $3 OR read_seq <> $4)`,
			int64(id), key, seq, c.Read); err != nil {
			return fmt.Errorf("remove edit mentions: %w", err)
		}
		for _, table := range []string{"recalls", "members"} {
			if _, err := q.ExecContext(
				ctx, `UPDATE `+table+` SET read_seq = $3`+theirs, int64(id), key, seq-1,
			); err != nil {
				return fmt.Errorf("move read position back: %w", err)
			}
		}
		c, _, err = loadView(ctx, q, id, who)
		return err
	})
	return c, err
}

// ReadAll advances a user's read position in each conversation to its Last.
func (s *Store) ReadAll(ctx context.Context, who string, all []Conversation) error {
	if len(all) == 0 {
		return nil
	}
	return s.cfg.DB.Write(ctx, func(q storage.Querier) error {
		keys, err := storage.Column[int64](ctx, q, `SELECT key FROM people WHERE id = $1`, who)
		if err != nil || len(keys) == 0 {
			return err
		}
		ids, rows := make([]ID, len(all)), make([][]int64, len(all))
		for i, c := range all {
			ids[i], rows[i] = c.ID, []int64{int64(c.ID), keys[0], int64(c.Last)}
		}
		if _, err := s.lock(ctx, q, ids...); err != nil {
			return fmt.Errorf("lock conversations: %w", err)
		}
		if err := updateAll(ctx, q, rows, `DELETE FROM recalls WHERE (conversation, person) IN
			(SELECT v.column1, v.column2 FROM %s AS v)`); err != nil {
			return fmt.Errorf("remove edit mentions: %w", err)
		}
		return advanceReadPositions(ctx, q, rows)
	})
}

// advanceReadPositions takes rows of conversation, user and seq.
func advanceReadPositions(ctx context.Context, q storage.Querier, rows [][]int64) error {
	if err := updateAll(ctx, q, rows, `UPDATE members SET read_seq = v.column3 FROM %s AS v
		WHERE members.person = v.column2 AND members.conversation = v.column1 AND members.read_seq < v.column3`); err != nil {
		return fmt.Errorf("update read positions: %w", err)
	}
	return nil
}
