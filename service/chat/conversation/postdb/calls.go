package postdb

import (
	"context"
	"time"

	"hubbub/internal/storage"
)

// callSearchDepth limits the posts that are searched for the record of a group chat's call.
const callSearchDepth = 5000

// LastGroupCall returns the record of a group chat's newest call that began before a time, or at all for the zero time.
// It returns ErrNotFound if there is none among the recent posts.
func (s *Store) LastGroupCall(ctx context.Context, id ID, before time.Time) (record Post, err error) {
	err = s.cfg.DB.Read(ctx, func(q storage.Querier) error {
		// The newest one may have begun since.
		found, err := load(ctx, q, fromPosts+`WHERE p.conversation = $1 AND p.details LIKE '{"call":%'
			AND p.seq > (SELECT last_seq FROM conversations WHERE id = $1) - $2 ORDER BY p.seq DESC LIMIT 2`,
			int64(id), callSearchDepth)
		if err != nil {
			return err
		}
		for _, p := range found {
			if before.IsZero() || p.Call.Start < before.UnixMilli() {
				record = p.Post
				return nil
			}
		}
		return ErrNotFound
	})
	return record, err
}

// ReviseCall applies change to the call of a post, and stores it if change returns true.
func (s *Store) ReviseCall(
	ctx context.Context, id ID, seq int, change func(*Call) (changed bool),
) (record Post, changed bool, err error) {
	err = s.cfg.DB.Write(ctx, func(q storage.Querier) (err error) {
		record, err = s.revise(ctx, q, id, seq, func(p *stored) (bool, error) {
			if p.Call == nil {
				return false, ErrNotFound
			}
			changed = change(p.Call)
			return changed, nil
		})
		return err
	})
	return record, changed, err
}

// Unmuted returns the IDs of the members who have not turned a conversation's notifications off.
func (s *Store) Unmuted(ctx context.Context, id ID) ([]string, error) {
	return storage.All(ctx, s.cfg.DB, `SELECT u.id FROM members m JOIN people u ON u.key = m.person
		WHERE m.conversation = $1 AND m.notify <> $2`, []any{int64(id), string(NotifyNothing)},
		func(user *string) []any { return []any{user} })
}

// GroupsOf returns a user's most recently active group chats.
func (s *Store) GroupsOf(ctx context.Context, user string) ([]ID, error) {
	return storage.All(ctx, s.cfg.DB, `SELECT c.id FROM members m JOIN conversations c ON c.id = m.conversation
		WHERE m.person = (SELECT key FROM people WHERE id = $1) AND c.kind = 'group'
		ORDER BY c.last_at DESC LIMIT $2`, []any{user, maxListed},
		func(id *ID) []any { return []any{id} })
}
