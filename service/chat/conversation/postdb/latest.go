package postdb

import (
	"context"
	"fmt"
	"time"

	"hubbub/internal/spoiler"
	"hubbub/internal/storage"
)

// briefText is the length of the text in [Conversation.Latest], in characters.
const briefText = 200

// brief selects a post's summary: its text, and its details only for calls, files and mentions. Other details may
// contain an image.
const brief = `SELECT p.conversation, p.seq, p.change, p.id, p.sender, p.at, p.body,
	CASE WHEN p.details LIKE '%"call":%' OR p.details LIKE '%"files":%' OR p.details LIKE '%"names":%'
		THEN p.details ELSE '' END, '',
	COALESCE(u.id, ''), COALESCE(u.name, ''), COALESCE(u.guest, 0) `

// AddLatest sets each conversation's Latest, with a single query. All must be views of the same user. In a group, it
// skips those whom that user has blocked.
func (s *Store) AddLatest(ctx context.Context, all []Conversation) error {
	var ids []ID
	var blocker int64
	at := make(map[ID]int, len(all))
	for i, c := range all {
		if c.Last > 0 && c.Retention != 0 {
			at[c.ID] = i
			ids, blocker = append(ids, c.ID), max(blocker, c.blocker)
		}
	}
	if len(ids) == 0 {
		return nil
	}
	placeholders, args := storage.List(ids)
	shown := `n.details NOT IN ('` + deletedDetails + `', '` + purgedDetails + `')`
	if blocker != 0 {
		args = append(args, blocker)
		shown += ` AND (c.kind <> 'group' OR n.sender NOT IN (` + selectBlocked(fmt.Sprintf("$%d", len(args))) + `))`
	}
	var posts []stored
	err := s.cfg.DB.Read(ctx, func(q storage.Querier) (err error) {
		// Without MATERIALIZED, PostgreSQL evaluates the subquery once per post.
		posts, err = load(ctx, q, `WITH newest AS MATERIALIZED (SELECT c.id,
				(SELECT n.seq FROM posts n WHERE n.conversation = c.id AND `+shown+` ORDER BY n.seq DESC LIMIT 1) AS seq
				FROM conversations c WHERE c.id IN `+placeholders+`)
			`+brief+`FROM newest CROSS JOIN posts p LEFT JOIN people u ON u.key = p.sender
			WHERE p.conversation = newest.id AND p.seq = newest.seq`, args...)
		return err
	})
	if err != nil {
		return fmt.Errorf("read latest posts: %w", err)
	}
	for _, p := range posts {
		p.Text = shorten(spoiler.Hide(p.Text))
		all[at[p.Conversation]].Latest = &p.Post
	}
	return nil
}

// lastUnblocked calls found with the time of each conversation's newest post from somebody whom a user has not blocked.
// Without one, it is that of the oldest post, which later ones do not change.
func lastUnblocked(ctx context.Context, q storage.Querier, user int64, in []ID, found func(ID, time.Time)) error {
	if len(in) == 0 {
		return nil
	}
	list, args := storage.List(in)
	const times = `SELECT n.at FROM posts n WHERE n.conversation = c.id`
	return storage.Each(ctx, q, `SELECT c.id, COALESCE(
		(`+times+` AND n.sender NOT IN (`+selectBlocked(fmt.Sprintf("$%d", len(args)+1))+`) ORDER BY n.seq DESC LIMIT 1),
		(`+times+` ORDER BY n.seq LIMIT 1), c.last_at)
		FROM conversations c WHERE c.id IN `+list, append(args, user), func(scan func(...any) error) error {
		var id ID
		var at time.Time
		err := scan(&id, storage.Time(&at))
		found(id, at)
		return err
	})
}

// shorten returns the first briefText characters.
func shorten(text string) string {
	characters := 0
	for at := range text {
		if characters++; characters > briefText {
			return text[:at]
		}
	}
	return text
}
