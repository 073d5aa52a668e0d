package postdb

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
)

// Purge selects what some users have recently done.
type Purge struct {
	Users  []string
	Room   ID   // 0: all rooms
	Except []ID // rooms to leave out
	Since  time.Time
	// Thorough adds their reactions to older posts, and without Room their posts and reactions in groups.
	Thorough bool
	By       string // the moderator's user ID
	Limit    int    // of posts to change, or of conversations to withdraw
	// Until, if not zero, ends the purge like Limit once it has changed minPurged posts or conversations.
	Until time.Time
}

const minPurged = 1000

// inBatches calls write with up to Limit hits, and reports whether any are left.
func (purge *Purge) inBatches(hits []hit, write func([]hit) error) (more bool, err error) {
	done := 0
	for part := range slices.Chunk(hits[:min(len(hits), purge.Limit)], eraseBatch) {
		if done >= minPurged && !purge.Until.IsZero() && time.Now().After(purge.Until) {
			break
		}
		if err := write(part); err != nil {
			return false, fmt.Errorf("purge: %w", err)
		}
		done += len(part)
	}
	purge.Limit -= done
	return done < len(hits), nil
}

// Purged is a post that a purge has deleted, or taken reactions from.
type Purged struct {
	Post

	HadContent bool     // the purge has deleted it, and not its author or a moderator before
	Mentioned  []string // the IDs of the users whom it mentioned
}

// Purge deletes the users' posts, newest first, and then their reactions. Recordings belong to their room and stay.
// committed is called after each transaction. more means that the limit was reached.
func (s *Store) Purge(ctx context.Context, purge Purge, committed func([]Purged)) (more bool, err error) {
	kinds, reactionsSince := `'room'`, purge.Since
	if purge.Thorough {
		kinds, reactionsSince = `'room', 'group'`, time.UnixMilli(0)
	}
	spared := []string{"0"} // as literals, since there may be more than a query can have parameters
	for _, id := range purge.Except {
		spared = append(spared, strconv.FormatInt(int64(id), 10))
	}
	run := func(from string, since time.Time, change func(storage.Querier, []int64, []hit) ([]Purged, error)) error {
		keys, hits, err := s.selectPurged(ctx, purge, since, `SELECT DISTINCT p.id, p.conversation, p.seq `+from+`
			AND c.id = p.conversation AND c.kind IN (`+kinds+`) AND p.at >= :since AND :room IN (0, c.id)
			AND c.id NOT IN (`+strings.Join(spared, ",")+`) ORDER BY p.id DESC`)
		if err != nil {
			return err
		}
		more, err = purge.inBatches(hits, func(part []hit) error {
			changed, err := storage.WriteValue(ctx, s.cfg.DB, func(q storage.Querier) ([]Purged, error) {
				return change(q, keys, part)
			})
			if err == nil {
				committed(changed)
			}
			return err
		})
		return err
	}
	err = run(`FROM posts p CROSS JOIN conversations c WHERE p.sender IN :users AND p.details <> '`+purgedDetails+`'
		AND p.details NOT LIKE '%"recording":%'`, purge.Since,
		func(q storage.Querier, _ []int64, hits []hit) ([]Purged, error) {
			return s.purgePosts(ctx, q, hits, purge.By)
		})
	if err != nil || more {
		return more, err
	}
	err = run(`FROM reactions r CROSS JOIN posts p CROSS JOIN conversations c
		WHERE r.person IN :users AND p.conversation = r.conversation AND p.seq = r.seq`, reactionsSince,
		func(q storage.Querier, keys []int64, hits []hit) (changed []Purged, _ error) {
			err := s.reviseAll(ctx, q, hits, func(p *stored) error {
				_, err := removeReactions(ctx, q, p, "", keys)
				changed = append(changed, Purged{Post: p.Post})
				return err
			})
			return changed, err
		})
	return more, err
}

// selectPurged returns the users' keys, and up to one row more than the limit. query has :users, :since and :room.
func (s *Store) selectPurged(
	ctx context.Context, purge Purge, since time.Time, query string,
) (keys []int64, hits []hit, err error) {
	err = s.cfg.DB.Read(ctx, func(q storage.Querier) error {
		people, err := person.FindAll(ctx, q, purge.Users)
		if keys = slices.Collect(maps.Values(people)); err != nil || len(keys) == 0 {
			return err
		}
		list, args := storage.List(keys)
		number := func(n int) string { return "CAST($" + strconv.Itoa(len(args)+n) + " AS BIGINT)" }
		text := strings.NewReplacer(":users", list, ":since", number(1), ":room", number(2)).Replace(query)
		hits, err = collect(ctx, q, text+` LIMIT `+number(3),
			append(args, since.UnixMilli(), int64(purge.Room), purge.Limit+1)...)
		return err
	})
	if err != nil {
		return nil, nil, fmt.Errorf("find what to purge: %w", err)
	}
	return keys, hits, nil
}

// purgePosts deletes posts and marks them as purged.
func (s *Store) purgePosts(ctx context.Context, q storage.Querier, hits []hit, by string) ([]Purged, error) {
	var changed []Purged
	var entries []entry
	err := s.reviseAll(ctx, q, hits, func(p *stored) (err error) {
		one := Purged{HadContent: !p.Deleted}
		if one.Mentioned, err = mentionedUsers(ctx, q, p); err != nil {
			return err
		}
		if err := clearContent(ctx, q, p); err != nil {
			return err
		}
		p.Purged = true
		one.Post = p.Post
		if changed = append(changed, one); p.sender != 0 { // 0: erased meanwhile
			entries = append(entries, entry{p.id, p.Conversation, p.Seq, metaTokens(p.Conversation, p.sender, nil)})
		}
		if !one.HadContent || s.cfg.InRevision == nil {
			return nil
		}
		return s.cfg.InRevision(ctx, q, p.Post, by)
	})
	if err == nil {
		err = s.index.remove(ctx, q, idsOf(hits)...)
	}
	if err != nil {
		return nil, err
	}
	return changed, s.index.add(ctx, q, entries)
}

func mentionedUsers(ctx context.Context, q storage.Querier, p *stored) (users []string, err error) {
	if len(p.Mentions) == 0 {
		return nil, nil
	}
	return storage.Column[string](ctx, q, `SELECT u.id FROM mentions n JOIN people u ON u.key = n.person
		WHERE n.conversation = $1 AND n.seq = $2`, int64(p.Conversation), p.Seq)
}

// Withdraw deletes the direct conversations and groups that the users have begun in the purge's period, and in which
// nobody else has written. committed is called after each transaction. more means that the limit was reached.
func (s *Store) Withdraw(ctx context.Context, purge Purge, committed func([]Conversation)) (more bool, err error) {
	_, hits, err := s.selectPurged(ctx, purge, purge.Since, `SELECT DISTINCT 0, c.id, c.last_seq
		FROM members m CROSS JOIN conversations c WHERE m.person IN :users AND c.id = m.conversation AND :room = 0
		AND c.kind IN ('direct', 'group') AND (c.maker IN :users OR c.kind = 'direct' AND c.last_seq > 0)
		AND c.last_at >= :since AND NOT EXISTS (SELECT 1 FROM posts p
			WHERE p.conversation = c.id AND (p.sender NOT IN :users OR p.at < :since))`)
	if err != nil {
		return false, err
	}
	defer s.Sweep()
	return purge.inBatches(hits, func(part []hit) error {
		gone, err := storage.WriteValue(ctx, s.cfg.DB, func(q storage.Querier) ([]Conversation, error) {
			return s.withdraw(ctx, q, part)
		})
		if err == nil {
			committed(gone)
		}
		return err
	})
}

// withdraw deletes the conversations whose last post is still the hit's.
func (s *Store) withdraw(ctx context.Context, q storage.Querier, hits []hit) (gone []Conversation, err error) {
	ids := make([]ID, len(hits))
	for i, h := range hits {
		ids[i] = h.conversation
	}
	locked, err := s.lock(ctx, q, ids...)
	for _, h := range hits {
		if row := locked[h.conversation]; err == nil && row != nil && row.last == h.seq {
			var c Conversation
			if c, _, err = loadView(ctx, q, h.conversation, ""); err == nil {
				gone, err = append(gone, c), Remove(ctx, q, c.ID)
			}
		}
	}
	return gone, err
}
