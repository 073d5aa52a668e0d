package postdb

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"hubbub/internal/storage"
)

// MaxPins limits the pinned posts of a conversation.
const MaxPins = 50

// ErrTooManyPins means that a conversation has MaxPins pinned posts.
var ErrTooManyPins = errors.New("pin limit reached")

// Pin pins or unpins a post. The caller checks the permission.
func (s *Store) Pin(ctx context.Context, id ID, seq int, pinned bool) (p Post, err error) {
	return storage.WriteValue(ctx, s.cfg.DB, func(q storage.Querier) (Post, error) {
		return s.revise(ctx, q, id, seq, func(p *stored) (changed bool, err error) {
			if p.Pinned.IsZero() != pinned {
				return false, nil
			}
			others, err := pinnedPosts(ctx, q, id)
			if err != nil {
				return false, err
			}
			others = slices.DeleteFunc(others, func(other stored) bool { return other.Seq == seq })
			p.Pinned = time.Time{}
			if pinned {
				if len(others) >= MaxPins {
					return false, ErrTooManyPins
				}
				p.Pinned, others = time.Now().Truncate(time.Millisecond), append(others, *p)
			}
			return true, indexPins(ctx, q, id, others)
		})
	})
}

// indexPins rewrites a conversation's index, which also drops posts that were deleted or have expired.
func indexPins(ctx context.Context, q storage.Querier, id ID, pinned []stored) error {
	if _, err := q.ExecContext(ctx, `DELETE FROM pins WHERE conversation = $1`, int64(id)); err != nil {
		return fmt.Errorf("clear pins: %w", err)
	}
	var rows []any
	for _, p := range pinned {
		rows = append(rows, int64(id), p.Seq)
	}
	if err := storage.Insert(ctx, q, `INSERT INTO pins (conversation, seq)`, columnsOf(2), rows); err != nil {
		return fmt.Errorf("store pins: %w", err)
	}
	return nil
}

// Pins returns a conversation's pinned posts, most recently pinned first. It does not check read access.
func (s *Store) Pins(ctx context.Context, id ID) ([]Post, error) {
	posts, err := storage.ReadValue(ctx, s.cfg.DB, func(q storage.Querier) ([]stored, error) {
		return pinnedPosts(ctx, q, id)
	})
	slices.SortFunc(posts,
		func(a, b stored) int { return cmp.Or(b.Pinned.Compare(a.Pinned), cmp.Compare(b.Seq, a.Seq)) })
	return withoutKeys(posts), err
}

func pinnedPosts(ctx context.Context, q storage.Querier, id ID) ([]stored, error) {
	posts, err := load(ctx, q,
		fromPosts+`WHERE p.conversation = $1 AND p.seq IN (SELECT seq FROM pins WHERE conversation = $1)`, int64(id))
	return slices.DeleteFunc(posts, func(p stored) bool { return p.Pinned.IsZero() }), err
}
