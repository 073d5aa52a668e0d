package postdb

import (
	"context"
	"fmt"
	"slices"

	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
	"hubbub/service/user/privacy"
)

// SelectBlock returns a query that finds a user's block of another. user is an SQL expression for a key, and other for
// an ID. It is the database's counterpart of package online's Filter.
func SelectBlock(user, other string) string { return selectBlocks(user) + ` AND b.subject = ` + other }

func selectBlocks(user string) string {
	return `SELECT 1 FROM people u CROSS JOIN records b WHERE u.key = ` + user + ` AND b.kind = '` +
		string(privacy.KindBlock) + `' AND b.owner = u.id AND b.value <> ''`
}

// selectBlocked returns a query for the keys of those whom a user has blocked.
func selectBlocked(user string) string {
	return `SELECT x.key FROM people u CROSS JOIN records b CROSS JOIN people x WHERE u.key = ` + user +
		` AND b.kind = '` + string(privacy.KindBlock) + `' AND b.owner = u.id AND b.value <> '' AND x.id = b.subject`
}

// notFromBlocked returns the condition that user has not blocked the sender of the post that a row of table refers to.
// Most users have blocked nobody, which spares the lookup of each post.
func notFromBlocked(user, table string) string {
	return `(NOT EXISTS (` + selectBlocks(user) + `) OR NOT EXISTS (` + SelectBlock(user,
		`(SELECT s.id FROM posts o JOIN people s ON s.key = o.sender
			WHERE o.conversation = `+table+`.conversation AND o.seq = `+table+`.seq)`) + `))`
}

// mentionedKeys returns the keys of the users whom a post mentions, also through user groups.
func mentionedKeys(ctx context.Context, q storage.Querier, p *stored) ([]int64, error) {
	keys, err := storage.Column[int64](ctx, q, `SELECT person FROM mentions WHERE conversation = $1 AND seq = $2`,
		int64(p.Conversation), p.Seq)
	if err != nil {
		return nil, fmt.Errorf("read mentions: %w", err)
	}
	return keys, nil
}

// indexMentions replaces the keys of the users whom a post mentions, and returns the earlier ones.
func indexMentions(ctx context.Context, q storage.Querier, p *stored, keys []int64) (before []int64, err error) {
	if before, err = mentionedKeys(ctx, q, p); err != nil {
		return nil, err
	}
	if _, err := q.ExecContext(
		ctx, `DELETE FROM mentions WHERE conversation = $1 AND seq = $2`, int64(p.Conversation), p.Seq,
	); err != nil {
		return nil, fmt.Errorf("remove mentions: %w", err)
	}
	if err := removeEditMentions(ctx, q, p, before, keys); err != nil {
		return nil, err
	}
	var rows []any
	for _, key := range keys {
		rows = append(rows, int64(p.Conversation), key, p.Seq)
	}
	if err := storage.Insert(ctx, q, insertMentions, columnsOf(3), rows); err != nil {
		return nil, fmt.Errorf("insert mentions: %w", err)
	}
	return before, nil
}

// replaceMentions sets whom an edited post mentions. It returns their keys, and those mentioned for the first time. A
// post that keeps its mention of Here keeps those whom that reached.
func replaceMentions(
	ctx context.Context, q storage.Querier, p *stored, m Mentioned,
) (keys []int64, added []string, err error) {
	all := slices.Concat(m.Mentions, m.Members)
	people, err := person.FindAll(ctx, q, all)
	if err != nil {
		return nil, nil, err
	}
	keys = keysOf(all, people)
	if slices.Contains(p.Mentions, Here) && slices.Contains(m.Mentions, Here) {
		reached, err := mentionedKeys(ctx, q, p)
		if err != nil {
			return nil, nil, err
		}
		reached = slices.DeleteFunc(reached, func(key int64) bool { return key == 0 })
		keys = slices.Compact(slices.Sorted(slices.Values(slices.Concat(keys, reached))))
	}
	before, err := indexMentions(ctx, q, p, keys)
	if err != nil {
		return nil, nil, err
	}
	added = slices.DeleteFunc(all, func(user string) bool {
		return user == p.From.ID || slices.Contains(p.Mentions, user) ||
			people[user] != 0 && slices.Contains(before, people[user])
	})
	p.Mentions, p.MentionNames = m.Mentions, m.Names
	if p.at.kind == Room {
		rows := newFollowers(Post{Conversation: p.Conversation, Mentions: added}, people, p.at.last)
		if slices.Contains(added, Here) {
			rows = newFollowers(p.Post, people, p.at.last)
		}
		if err := follow(ctx, q, rows); err != nil {
			return nil, nil, err
		}
	}
	return keys, added, addEditMentions(ctx, q, p, keysOf(added, people))
}

// addEditMentions makes a post unread again for users whom an edit mentions for the first time. The key 0 means
// everyone.
func addEditMentions(ctx context.Context, q storage.Querier, p *stored, mentioned []int64) error {
	const recall = `INSERT INTO recalls (conversation, person, seq, read_seq)
		SELECT m.conversation, m.person, v.column3, m.read_seq FROM %s AS v CROSS JOIN members m
		WHERE m.conversation = v.column2 AND m.read_seq >= v.column3 AND `
	const upsert = ` ON CONFLICT (conversation, person, seq) DO UPDATE SET read_seq = excluded.read_seq`
	whom := `m.person = v.column1`
	mentioned = slices.DeleteFunc(mentioned, func(key int64) bool { return key == p.sender })
	if slices.Contains(mentioned, 0) {
		whom, mentioned = `m.person <> v.column1`, []int64{p.sender}
	}
	var rows, followers [][]int64
	for _, key := range mentioned {
		rows = append(rows, []int64{key, int64(p.Conversation), int64(p.Seq)})
	}
	if p.at.kind == Room && !p.at.private {
		followers = rows
	}
	if err := addFollowers(ctx, q, followers); err != nil {
		return fmt.Errorf("add mentioned users: %w", err)
	}
	if err := updateAll(ctx, q, rows, recall+whom+upsert); err != nil {
		return fmt.Errorf("record edit mention: %w", err)
	}
	return nil
}

// removeEditMentions undoes addEditMentions for users who are no longer mentioned.
func removeEditMentions(ctx context.Context, q storage.Querier, p *stored, before, now []int64) error {
	if len(before) > 0 && len(now) == 0 {
		before = []int64{0} // one statement for all
	}
	for _, key := range before {
		if slices.Contains(now, key) {
			continue
		}
		query, args := `DELETE FROM recalls WHERE conversation = $1 AND seq = $2`, []any{int64(p.Conversation), p.Seq}
		if key != 0 {
			query, args = query+` AND person = $3`, append(args, key)
		}
		if _, err := q.ExecContext(ctx, query, args...); err != nil {
			return fmt.Errorf("remove edit mention: %w", err)
		}
	}
	return nil
}

// newFollowers returns the rows for follow. Here is for those who follow the room already.
func newFollowers(p Post, people map[string]int64, read int) (rows [][]int64) {
	users := p.Mentions
	if !slices.Contains(users, Here) {
		users = slices.Concat(users, p.Members)
	}
	for _, key := range keysOf(users, people) {
		if key != 0 {
			rows = append(rows, []int64{key, int64(p.Conversation), int64(read)})
		}
	}
	return rows
}

// follow adds rooms to the lists of users mentioned there, who would otherwise never notice. It skips accounts, which
// follow them anyway, and users with 200 conversations, so that mentions cannot flood a list. A row holds the user, the
// conversation and the read position.
func follow(ctx context.Context, q storage.Querier, mentioned [][]int64) error {
	err := updateAll(ctx, q, mentioned, `INSERT INTO members (person, conversation, read_seq, notify)
		SELECT v.column1, v.column2, v.column3, 'mentions' FROM %s AS v
		WHERE (SELECT count(*) FROM (SELECT 1 FROM members m WHERE m.person = v.column1 LIMIT 200) AS known) < 200
		AND NOT EXISTS (SELECT 1 FROM accounts a WHERE a.person = v.column1 AND `+isFollower+`)
		ON CONFLICT DO NOTHING`)
	if err != nil {
		return fmt.Errorf("add mentioned users: %w", err)
	}
	return nil
}

// UnreadMentions returns the newest unread posts that mention a user, including through an edit, oldest first. It omits
// those of blocked users.
func (s *Store) UnreadMentions(ctx context.Context, c Conversation, who string, limit int) ([]Post, error) {
	var posts []stored
	err := s.cfg.DB.Read(ctx, func(q storage.Querier) error {
		key, _, err := person.Find(ctx, q, who)
		if err != nil {
			return err
		}
		hits, err := collect(
			ctx,
			q,
			`SELECT 0, conversation, seq FROM mentions n WHERE conversation = $1 AND person IN (0, $2) AND seq > $3
				AND `+notFromBlocked("$2", "n")+`
			UNION SELECT 0, conversation, seq FROM recalls r WHERE conversation = $1 AND person = $2 AND read_seq = $3
				AND `+notFromBlocked("$2", "r")+` ORDER BY seq DESC LIMIT $4`,
			int64(c.ID),
			key,
			c.Read,
			limit,
		)
		if err != nil {
			return err
		}
		posts, err = findAll(ctx, q, hits)
		return err
	})
	slices.SortFunc(posts, byID)
	return withoutKeys(posts), err
}

// clearEditMentions marks edit mentions up to seq as read.
func (s *Store) clearEditMentions(ctx context.Context, id ID, key int64, seq int) error {
	return s.cfg.DB.Exec(ctx, `DELETE FROM recalls WHERE conversation = $1 AND person = $2 AND seq <= $3`,
		int64(id), key, seq)
}
