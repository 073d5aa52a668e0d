package postdb

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
	"hubbub/service/integration/webhook/webhookdb"
)

const (
	markedPage            = 5000 // posts per index query
	eraseBatch            = 100  // posts per transaction
	eraseSyncTransactions = 20   // transactions that EraseUser waits for
)

// eachMarked calls do with pages of all posts that have a metadata token. It uses a cursor, because rescanning would
// step over every index entry deleted in the meantime.
func (s *Store) eachMarked(ctx context.Context, mark string, key int64, do func([]hit) error) error {
	for last := int64(0); ; {
		hits, err := storage.ReadValue(ctx, s.cfg.DB, func(q storage.Querier) ([]hit, error) {
			return s.index.marked(ctx, q, mark, key, last, markedPage)
		})
		if err == nil && len(hits) > 0 {
			last = hits[len(hits)-1].id
			err = do(hits)
		}
		if err != nil {
			return err
		}
		if len(hits) < markedPage {
			break
		}
	}
	if mark != markSender {
		return nil
	}
	return s.eachUnindexed(ctx, key, do)
}

// eachUnindexed calls do with pages of a sender's posts that a damaged search index lacks.
func (s *Store) eachUnindexed(ctx context.Context, sender int64, do func([]hit) error) error {
	const query = `SELECT p.id, p.conversation, p.seq, FALSE FROM posts p WHERE p.sender = $1 AND p.id > $2
		AND (SELECT 1 FROM search s WHERE s.rowid = p.id) IS NULL
		AND EXISTS (SELECT 1 FROM conversations c WHERE c.id = p.conversation AND c.kind <> 'removed')
		ORDER BY p.id LIMIT $3`
	for last := int64(0); ; {
		var page indexPage
		err := s.cfg.DB.Read(ctx, func(q storage.Querier) error {
			return page.read(ctx, q, query, []any{sender, last, markedPage})
		})
		if last = page.last.id; err == nil && page.rows > 0 {
			err = do(page.bad)
		}
		if err != nil || page.rows < markedPage {
			return err
		}
	}
}

// Export calls write with each of a user's retained posts, in order.
func (s *Store) Export(ctx context.Context, who string, write func(Post) error) error {
	var key int64
	err := s.cfg.DB.Read(ctx, func(q storage.Querier) (err error) {
		key, _, err = person.Find(ctx, q, who)
		return err
	})
	if err != nil || key == 0 {
		return err
	}
	return s.eachMarked(ctx, markSender, key, func(hits []hit) error {
		for part := range slices.Chunk(hits, maxPage) {
			if err := s.export(ctx, part, write); err != nil {
				return err
			}
		}
		return nil
	})
}

func (s *Store) export(ctx context.Context, hits []hit, write func(Post) error) error {
	posts, err := storage.ReadValue(ctx, s.cfg.DB, func(q storage.Querier) ([]stored, error) {
		return findAll(ctx, q, hits)
	})
	if err != nil {
		return err
	}
	slices.SortFunc(posts, byID)
	for _, p := range posts {
		if p.Deleted {
			continue
		}
		if err := write(p.Post); err != nil {
			return err
		}
	}
	return nil
}

// EraseUser removes a deleted user's messages, reactions, mentions and memberships. Their posts keep their sequence
// numbers, without a sender. It must be called while the user's row still exists. The sweeper finishes a large or
// interrupted erasure.
func (s *Store) EraseUser(ctx context.Context, who string) error {
	var key int64
	err := s.cfg.DB.Write(ctx, func(q storage.Querier) (err error) {
		// Wait for another node's transaction that stores a message of this user.
		if _, err := q.ExecContext(ctx, `UPDATE people SET name = name WHERE id = $1`, who); err != nil {
			return err
		}
		if err := webhookdb.EraseAuthor(ctx, q, who); err != nil {
			return err
		}
		if key, _, err = person.Find(ctx, q, who); err != nil || key == 0 {
			return err
		}
		_, err = q.ExecContext(ctx, `INSERT INTO forgotten (person, id) VALUES ($1, $2) ON CONFLICT DO NOTHING`, key,
			who)
		return err
	})
	if err != nil {
		return fmt.Errorf("erase user: %w", err)
	}
	if key == 0 {
		return nil
	}
	err = s.eraseUser(ctx, key, eraseSyncTransactions)
	s.Sweep()
	return err
}

// errDeferred stops eraseUser when its transaction budget is spent.
var errDeferred = errors.New("deferred to the sweeper")

// eraseUser runs until nothing is left, or for the given number of transactions.
func (s *Store) eraseUser(ctx context.Context, key int64, transactions int) error {
	write := func(change func(storage.Querier) error) error {
		if transactions == 0 {
			return errDeferred
		}
		transactions--
		return s.cfg.DB.Write(ctx, change)
	}
	rows := func(step func(context.Context, storage.Querier, int64) (done bool, err error)) error {
		for done := false; !done; {
			err := write(func(q storage.Querier) (err error) {
				done, err = step(ctx, q, key)
				return err
			})
			if err != nil {
				return err
			}
		}
		return nil
	}
	posts := func(mark string, change func(context.Context, storage.Querier, int64, []hit) error) error {
		return s.eachMarked(ctx, mark, key, func(hits []hit) error {
			for part := range slices.Chunk(hits, eraseBatch) {
				if err := write(func(q storage.Querier) error { return change(ctx, q, key, part) }); err != nil {
					return err
				}
			}
			return nil
		})
	}
	for _, step := range []func() error{
		func() error { return rows(s.eraseMemberships) },
		func() error { return posts(markSender, s.erasePosts) },
		func() error { return posts(markMentioned, s.eraseMentions) },
		func() error { return rows(s.eraseReactions) },
	} {
		if err := step(); errors.Is(err, errDeferred) {
			return nil
		} else if err != nil {
			return fmt.Errorf("erase user: %w", err)
		}
	}
	return s.finishErasure(ctx, key)
}

func (s *Store) finishErasure(ctx context.Context, key int64) error {
	var user string
	err := s.cfg.DB.Write(ctx, func(q storage.Querier) error {
		// The sweeper deletes unreferenced guests.
		if _, err := q.ExecContext(
			ctx, `UPDATE people SET name = '', guest = 1, seen_at = 0 WHERE key = $1`, key,
		); err != nil {
			return err
		}
		if _, err := q.ExecContext(ctx, `DELETE FROM removed_members WHERE person = $1`, key); err != nil {
			return err
		}
		return storage.Each(ctx, q, `DELETE FROM forgotten WHERE person = $1 RETURNING id`, []any{key},
			func(scan func(...any) error) error { return scan(&user) })
	})
	if err == nil && user != "" && s.cfg.Erased != nil { // otherwise a concurrent erasure has finished first
		s.cfg.Erased(user)
	}
	return err
}

func (s *Store) erasePosts(ctx context.Context, q storage.Querier, _ int64, hits []hit) error {
	if err := s.index.remove(ctx, q, idsOf(hits)...); err != nil {
		return err
	}
	return s.reviseAll(ctx, q, hits, func(p *stored) error {
		p.sender, p.From = 0, person.Person{}
		return clearContent(ctx, q, p)
	})
}

func (s *Store) eraseMentions(ctx context.Context, q storage.Querier, key int64, hits []hit) error {
	var id string
	if err := q.QueryRowContext(ctx, `SELECT id FROM forgotten WHERE person = $1`, key).Scan(&id); err != nil {
		return err
	}
	// Posts that are being deleted are not reindexed.
	if err := s.index.remove(ctx, q, idsOf(hits)...); err != nil {
		return err
	}
	return s.reviseAll(ctx, q, hits, func(p *stored) error {
		if subjectOf(p.Removed, p.Readers) != "" { // it names the user
			if err := clearContent(ctx, q, p); err != nil {
				return err
			}
		}
		keys, err := mentionedKeys(ctx, q, p)
		if err != nil {
			return err
		}
		keys = slices.DeleteFunc(keys, func(other int64) bool { return other == key })
		if _, err := indexMentions(ctx, q, p, keys); err != nil {
			return err
		}
		p.Mentions = slices.DeleteFunc(p.Mentions, func(m string) bool { return m == id })
		p.MentionNames = slices.DeleteFunc(p.MentionNames, func(m MentionName) bool { return m.ID == id })
		return s.reindex(ctx, q, p, keys)
	})
}

func (s *Store) eraseReactions(ctx context.Context, q storage.Querier, key int64) (done bool, err error) {
	var hits []hit
	emoji := make(map[hit][]string)
	err = storage.Each(ctx, q, `SELECT conversation, seq, emoji FROM reactions WHERE person = $1 LIMIT $2`,
		[]any{key, eraseBatch},
		func(scan func(...any) error) error {
			var h hit
			var e string
			err := scan(&h.conversation, &h.seq, &e)
			if emoji[h] == nil {
				hits = append(hits, h)
			}
			emoji[h] = append(emoji[h], e)
			return err
		})
	if err != nil || len(hits) == 0 {
		return true, err
	}
	err = s.reviseAll(ctx, q, hits, func(p *stored) error {
		for _, e := range emoji[hit{conversation: p.Conversation, seq: p.Seq}] {
			if _, err := react(ctx, q, p, key, e, true); err != nil {
				return err
			}
		}
		return nil
	})
	for _, h := range hits { // reactions to posts that are being deleted
		if err != nil {
			break
		}
		_, err = q.ExecContext(ctx, `DELETE FROM reactions WHERE conversation = $1 AND seq = $2 AND person = $3`,
			int64(h.conversation), h.seq, key)
	}
	return false, err
}

func idsOf(hits []hit) []int64 {
	ids := make([]int64, len(hits))
	for i, h := range hits {
		ids[i] = h.id
	}
	return ids
}

// reviseAll changes posts, skipping those that no longer exist.
func (s *Store) reviseAll(ctx context.Context, q storage.Querier, hits []hit, change func(*stored) error) error {
	ids := make(map[ID]bool)
	for _, h := range hits {
		ids[h.conversation] = true
	}
	locked, err := s.lock(ctx, q, slices.Collect(maps.Keys(ids))...)
	if err != nil {
		return err
	}
	posts, err := findAll(ctx, q, hits)
	if err != nil {
		return err
	}
	for _, p := range posts {
		row := locked[p.Conversation]
		if row == nil {
			continue // being removed
		}
		row.changes++
		p.Change = row.changes
		if err := change(&p); err != nil {
			return err
		}
		if err := write(ctx, q, p); err != nil {
			return err
		}
	}
	for id, p := range locked {
		if _, err := q.ExecContext(
			ctx, `UPDATE conversations SET changes = $1 WHERE id = $2`, p.changes, int64(id),
		); err != nil {
			return err
		}
	}
	return nil
}

func (s *Store) eraseMemberships(ctx context.Context, q storage.Querier, key int64) (done bool, err error) {
	ids, err := storage.Column[int64](ctx, q, `SELECT conversation FROM members WHERE person = $1 LIMIT $2`,
		key, eraseBatch)
	if err != nil || len(ids) == 0 {
		return true, err
	}
	placeholders, args := storage.List(ids)
	conversations := make([]ID, len(ids))
	for i, id := range ids {
		conversations[i] = ID(id)
	}
	if _, err := s.lock(ctx, q, conversations...); err != nil {
		return false, err
	}
	// A direct conversation's unique key identifies both users.
	if _, err := q.ExecContext(
		ctx,
		`UPDATE conversations SET unique_key = NULL WHERE kind = 'direct' AND id IN `+placeholders,
		args...); err != nil {
		return false, err
	}
	for _, id := range ids {
		if _, err := q.ExecContext(
			ctx, `DELETE FROM members WHERE person = $1 AND conversation = $2`, key, id,
		); err != nil {
			return false, err
		}
	}
	return false, nil
}
