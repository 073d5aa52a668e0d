package postdb

import (
	"context"
	"fmt"
	"slices"
	"time"

	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
)

const maxListed = 500

// selectView selects a conversation as member m sees it. The count of mentions stops at 1000. The last
// four columns are the highest expired seq, the quiet posts, whether m has blocked anybody, and the edit mentions.
var selectView = `SELECT c.id, c.kind, c.name, c.last_seq, c.last_at, c.changes, c.keep,
	COALESCE(m.read_seq, c.last_seq), COALESCE(m.notify, CASE c.kind WHEN 'room' THEN 'mentions' ELSE 'all' END), COALESCE(m.person, 0),
	(SELECT count(*) FROM (SELECT DISTINCT n.seq FROM mentions n
		WHERE n.conversation = c.id AND n.person IN (0, m.person) AND n.seq > m.read_seq LIMIT 1000) AS unread),
	CASE WHEN c.keep <> 0 THEN COALESCE((SELECT p.seq FROM posts p WHERE p.conversation = c.id ORDER BY p.seq LIMIT 1) - 1, c.last_seq) ELSE 0 END,
	(SELECT count(*) FROM posts q WHERE q.conversation = c.id AND q.quiet = 1 AND q.seq > m.read_seq),
	EXISTS (` + selectBlocks("m.person") + `),
	(SELECT count(*) FROM recalls r WHERE r.conversation = c.id AND r.person = m.person AND r.read_seq = m.read_seq
		AND ` + notFromBlocked("m.person", "r") + `)
	FROM conversations c `

// Get returns a user's view of a conversation, and whether they are a member or follow the room.
func (s *Store) Get(ctx context.Context, id ID, who string) (c Conversation, member bool, err error) {
	c, viewer, err := s.get(ctx, id, who)
	return c, viewer != 0, err
}

func (s *Store) get(ctx context.Context, id ID, who string) (c Conversation, viewer int64, err error) {
	err = s.cfg.DB.Read(ctx, func(q storage.Querier) error {
		c, viewer, err = loadView(ctx, q, id, who)
		return err
	})
	return c, viewer, err
}

// loadView also returns the viewer's key, or 0 for a non-member.
func loadView(ctx context.Context, q storage.Querier, id ID, who string) (c Conversation, viewer int64, err error) {
	all, viewers, err := loadViews(
		ctx,
		q,
		selectView+`LEFT JOIN members m ON m.conversation = c.id AND m.person = (SELECT key FROM people WHERE id = $1)
		AND m.hidden_seq < `+suspended+` WHERE c.id = $2 AND c.kind <> 'removed'`,
		who,
		int64(id),
	)
	if err != nil {
		return c, 0, err
	}
	if len(all) == 0 {
		return c, 0, ErrNotFound
	}
	return all[0], viewers[0], nil
}

// List returns up to 500 of a user's conversations and as many followed rooms, most recently active first.
func (s *Store) List(ctx context.Context, who string, limit int) (all []Conversation, err error) {
	err = s.cfg.DB.Read(ctx, func(q storage.Querier) error {
		newest := func(kinds string) string {
			return `SELECT id FROM (SELECT l.id FROM members o JOIN conversations l ON l.id = o.conversation
				WHERE o.person = (SELECT key FROM people WHERE id = $1) AND l.kind IN (` + kinds + `) AND l.last_seq > o.hidden_seq
				ORDER BY l.last_at DESC, l.id DESC LIMIT $2) AS newest`
		}
		all, _, err = loadViews(ctx, q, selectView+`JOIN members m ON m.conversation = c.id
			WHERE m.person = (SELECT key FROM people WHERE id = $1)
			AND c.id IN (`+newest(`'room'`)+` UNION ALL `+newest(`'direct', 'group'`)+`)
			ORDER BY c.last_at DESC, c.id DESC`, who, min(max(limit, 1), maxListed))
		return err
	})
	slices.SortStableFunc(all, func(a, b Conversation) int { return b.LastAt.Compare(a.LastAt) }) // after blocks
	return all, err
}

// loadViews returns conversations and the viewer's key in each, or 0 for a non-member.
func loadViews(
	ctx context.Context, q storage.Querier, query string, args ...any,
) (all []Conversation, viewers []int64, err error) {
	var withPeople, filtered, groups []ID
	var blocker int64
	at := make(map[ID]int)
	err = storage.Each(ctx, q, query, args, func(scan func(...any) error) error {
		var c Conversation
		var viewer int64
		var expired, quiet int
		var hasBlocks bool
		err := scan(&c.ID, &c.Kind, &c.Name, &c.Last, storage.Time(&c.LastAt), &c.Changes, &c.Retention, &c.Read,
			&c.Notify, &viewer, &c.Mentions, &expired, &quiet, &hasBlocks, &c.EditMentions)
		if err != nil {
			return err
		}
		if c.Retention != 0 { // otherwise nothing is stored
			c.Unread = max(0, c.Last-max(c.Read, expired)-quiet) + c.EditMentions
			c.Mentions += c.EditMentions
		}
		if at[c.ID] = len(all); hasBlocks && c.Unread > 0 {
			blocker, filtered = viewer, append(filtered, c.ID)
		}
		if hasBlocks && c.Kind == Group {
			blocker, c.blocker, groups = viewer, viewer, append(groups, c.ID)
		}
		if c.Kind == Room {
			c.Room, c.Name = c.Name, ""
		} else {
			withPeople = append(withPeople, c.ID)
		}
		all, viewers = append(all, c), append(viewers, viewer)
		return nil
	})
	if err != nil {
		return nil, nil, fmt.Errorf("read conversations: %w", err)
	}
	err = countBlocked(ctx, q, blocker, filtered, func(id ID, posts, mentions int) {
		c := &all[at[id]]
		c.Unread, c.Mentions = max(0, c.Unread-posts), max(0, c.Mentions-mentions)
	})
	if err != nil {
		return nil, nil, fmt.Errorf("count the messages of blocked users: %w", err)
	}
	err = lastUnblocked(ctx, q, blocker, groups, func(id ID, last time.Time) { all[at[id]].LastAt = last })
	if err != nil {
		return nil, nil, fmt.Errorf("skip the messages of blocked users: %w", err)
	}
	if len(withPeople) == 0 {
		return all, viewers, nil
	}
	placeholders, args := storage.List(withPeople)
	err = storage.Each(ctx, q,
		`SELECT m.conversation, u.id, u.name, u.guest, m.person = CASE c.owner WHEN 0 THEN c.maker ELSE c.owner END
		FROM members m JOIN people u ON u.key = m.person JOIN conversations c ON c.id = m.conversation
		WHERE m.conversation IN `+placeholders+` ORDER BY m.conversation, m.person`, args,
		func(scan func(...any) error) error {
			var id ID
			var p person.Person
			var owns bool
			if err := scan(&id, &p.ID, &p.Name, &p.Guest, &owns); err != nil {
				return err
			}
			c := &all[at[id]]
			if c.People = append(c.People, p); owns && c.Kind == Group {
				c.Owner = p.ID
			}
			return nil
		})
	if err != nil {
		return nil, nil, fmt.Errorf("read members: %w", err)
	}
	for i, c := range all {
		if c.Kind == Group && c.Owner == "" {
			all[i].Owner = successorAmong(c.People)
		}
	}
	return all, viewers, nil
}

// countBlocked calls found with the unread posts and mentions from those whom a user has blocked, per conversation.
func countBlocked(
	ctx context.Context, q storage.Querier, user int64, in []ID, found func(id ID, posts, mentions int),
) error {
	if len(in) == 0 {
		return nil
	}
	list, args := storage.List(in)
	key := fmt.Sprintf("$%d", len(args)+1)
	return storage.Each(ctx, q, `WITH blocked AS MATERIALIZED (`+selectBlocked(key)+`),
		own AS MATERIALIZED (SELECT conversation, read_seq FROM members WHERE person = `+key+` AND conversation IN `+list+`)
		SELECT k.conversation, count(*), count((SELECT 1 FROM mentions n WHERE n.conversation = k.conversation
			AND n.person IN (0, `+key+`) AND n.seq = k.seq LIMIT 1))
		FROM blocked CROSS JOIN own CROSS JOIN posts k
		WHERE k.sender = blocked.key AND k.conversation = own.conversation AND k.seq > own.read_seq AND k.quiet = 0
		GROUP BY k.conversation`, append(args, user), func(scan func(...any) error) error {
		var id ID
		var posts, mentions int
		err := scan(&id, &posts, &mentions)
		found(id, posts, mentions)
		return err
	})
}

// Read advances a user's read position to seq. It never moves backwards.
func (s *Store) Read(ctx context.Context, id ID, who string, seq int) (unread, mentions int, err error) {
	c, key, err := s.get(ctx, id, who)
	if err != nil {
		return 0, 0, err
	}
	if key == 0 {
		return 0, 0, ErrForbidden
	}
	if seq <= c.Read || c.Read == c.Last {
		if c.EditMentions == 0 {
			return c.Unread, c.Mentions, nil
		}
		if err := s.clearEditMentions(ctx, id, key, seq); err != nil {
			return 0, 0, err
		}
		c, _, err = s.get(ctx, id, who)
		return c.Unread, c.Mentions, err
	}
	m := &readMark{conversation: id, person: key, seq: seq, done: make(chan struct{})}
	if !s.queue.add(nil, m) {
		return 0, 0, fmt.Errorf("%w: read position queue full", storage.ErrUnavailable)
	}
	select {
	case <-m.done:
	case <-ctx.Done():
		return 0, 0, ctx.Err()
	}
	if m.err != nil {
		return 0, 0, m.err
	}
	c, _, err = s.get(ctx, id, who)
	return c.Unread, c.Mentions, err
}
