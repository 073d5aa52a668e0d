package postdb

import (
	"context"
	"fmt"
	"slices"

	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
)

// Mention is a post that mentions a user.
type Mention struct {
	Post

	Unread bool
}

// Mentions returns the posts of others that mention a user in the given conversations, newest first. If there are more
// than limit, unread ones take precedence. It omits those of blocked users, and those that are older than the user's
// account. It does not check read access.
func (s *Store) Mentions(ctx context.Context, who string, in []ID, limit int) (found []Mention, err error) {
	if len(in) == 0 {
		return nil, nil
	}
	err = s.cfg.DB.Read(ctx, func(q storage.Querier) error {
		found = nil
		key, known, err := person.Find(ctx, q, who)
		if err != nil || !known {
			return err
		}
		hits, unread, err := findMentions(ctx, q, key, in, limit)
		if err != nil {
			return fmt.Errorf("find mentions: %w", err)
		}
		posts, err := findAll(ctx, q, hits)
		slices.SortFunc(posts, byID)
		for _, p := range slices.Backward(posts) {
			found = append(found, Mention{p.Post, unread[p.id]})
		}
		return err
	})
	return found, err
}

// findMentions reads at most limit mentions of the user and of everyone per conversation. unread is by post ID.
func findMentions(
	ctx context.Context, q storage.Querier, key int64, in []ID, limit int,
) (hits []hit, unread map[int64]bool, err error) {
	list, args := storage.List(in)
	user, most := fmt.Sprintf("CAST($%d AS BIGINT)", len(args)+1), fmt.Sprintf("$%d", len(args)+2)
	newest := func(of string) string {
		return `SELECT n.conversation, n.seq, m.read_seq FROM members m CROSS JOIN mentions n
			WHERE m.person = ` + user + ` AND m.conversation IN ` + list + ` AND n.conversation = m.conversation
			AND n.person = ` + of + ` AND n.seq > COALESCE((SELECT o.seq FROM mentions o
				WHERE o.conversation = m.conversation AND o.person = ` + of + ` ORDER BY o.seq DESC LIMIT 1 OFFSET ` + most + `), 0)`
	}
	unread = make(map[int64]bool)
	err = storage.Each(ctx, q,
		`SELECT p.id, p.conversation, p.seq, (p.seq > f.read_seq OR EXISTS (SELECT 1 FROM recalls r
			WHERE r.conversation = p.conversation AND r.person = `+user+` AND r.seq = p.seq AND r.read_seq = f.read_seq)) AS unread
		FROM (`+newest(user)+` UNION `+newest("0")+`) AS f CROSS JOIN posts p
		WHERE p.conversation = f.conversation AND p.seq = f.seq AND p.sender <> `+user+`
		AND p.sender NOT IN (`+selectBlocked(user)+`)
		AND p.at >= COALESCE((SELECT created_at FROM accounts WHERE person = `+user+`), 0)
		ORDER BY unread DESC, p.id DESC LIMIT `+most, append(args, key, limit),
		func(scan func(...any) error) error {
			var h hit
			var isUnread bool
			err := scan(&h.id, &h.conversation, &h.seq, &isUnread)
			hits, unread[h.id] = append(hits, h), isUnread
			return err
		})
	return hits, unread, err
}
