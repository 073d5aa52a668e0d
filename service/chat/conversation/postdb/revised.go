package postdb

import (
	"context"
	"fmt"

	"hubbub/internal/storage"
)

// finishRevision updates the index for an edited or deleted post, and calls Config.InRevision.
func (s *Store) finishRevision(ctx context.Context, q storage.Querier, p *stored, mentioned []int64, by string) error {
	if err := s.reindex(ctx, q, p, mentioned); err != nil || s.cfg.InRevision == nil {
		return err
	}
	return s.cfg.InRevision(ctx, q, p.Post, by)
}

// RoomOf returns the name of a conversation's room, or "" if it is not a room's.
func RoomOf(ctx context.Context, q storage.Querier, id ID) (name string, err error) {
	if err := q.QueryRowContext(ctx, `SELECT CASE WHEN kind = 'room' THEN name ELSE '' END FROM conversations WHERE id = $1`, int64(id)).
		Scan(&name); err != nil {
		return "", fmt.Errorf("find the room of a conversation: %w", err)
	}
	return name, nil
}
