package postdb

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
	"hubbub/service/chat/conversation/tokenizer"
	"hubbub/service/chat/files/filedb"
)

// Purge selects what a user has recently written in rooms. Direct conversations and groups are never affected.
type Purge struct {
	User  string
	Room  ID // 0: all rooms
	Since time.Time
	By    string // the moderator's user ID
	Limit int    // of posts to change
}

// Purged is a post that a purge has deleted, or taken a reaction from.
type Purged struct {
	Post

	In        string   // the room's name
	Mentioned []string // the IDs of the users whom a deleted post mentioned
}

// Purge deletes a user's posts, newest first, and then their reactions to posts of the same period. Recordings belong
// to their room and stay. committed is called after each transaction. more means that the limit was reached.
func (s *Store) Purge(ctx context.Context, purge Purge, committed func([]Purged)) (more bool, err error) {
	var key int64
	var posts, reactions []hit
	err = s.cfg.DB.Read(ctx, func(q storage.Querier) (err error) {
		if key, _, err = person.Find(ctx, q, purge.User); err != nil || key == 0 {
			return err
		}
		if posts, err = s.recentPosts(ctx, q, key, purge); err != nil {
			return err
		}
		reactions, err = collect(ctx, q, `SELECT DISTINCT p.id, p.conversation, p.seq FROM reactions r
			JOIN posts p ON p.conversation = r.conversation AND p.seq = r.seq
			JOIN conversations c ON c.id = r.conversation
			WHERE r.person = $1 AND p.sender <> $1 AND p.at >= $2 AND c.kind = 'room' AND CAST($3 AS BIGINT) IN (0, c.id)
			LIMIT $4`, key, purge.Since.UnixMilli(), int64(purge.Room), purge.Limit+1)
		return err
	})
	if err != nil {
		return false, fmt.Errorf("find messages to purge: %w", err)
	}
	all := slices.Concat(posts, reactions)
	for part := range slices.Chunk(all[:min(len(all), purge.Limit)], eraseBatch) {
		var changed []Purged
		err := s.cfg.DB.Write(ctx, func(q storage.Querier) error {
			changed = nil
			return s.reviseAll(ctx, q, part, func(p *stored) error {
				if p.Deleted {
					return nil
				}
				one, err := s.purgePost(ctx, q, p, key, purge.By)
				changed = append(changed, one)
				return err
			})
		})
		if err != nil {
			return false, fmt.Errorf("purge messages: %w", err)
		}
		committed(changed)
	}
	return len(all) > purge.Limit, nil
}

// purgePost deletes a user's post, or their reactions to another's.
func (s *Store) purgePost(ctx context.Context, q storage.Querier, p *stored, user int64, by string) (Purged, error) {
	room, err := RoomOf(ctx, q, p.Conversation)
	if err != nil {
		return Purged{}, err
	}
	if p.sender != user {
		for _, r := range slices.Clone(p.Reactions) {
			if _, err := react(ctx, q, p, user, r.Emoji, true); err != nil {
				return Purged{}, err
			}
		}
		return Purged{Post: p.Post, In: room}, nil
	}
	var mentioned []string
	err = storage.Each(ctx, q, `SELECT u.id FROM mentions n JOIN people u ON u.key = n.person
		WHERE n.conversation = $1 AND n.seq = $2`, []any{int64(p.Conversation), p.Seq},
		func(scan func(...any) error) error {
			mentioned = append(mentioned, "")
			return scan(&mentioned[len(mentioned)-1])
		})
	if err != nil {
		return Purged{}, err
	}
	if err := clearContent(ctx, q, p); err != nil {
		return Purged{}, err
	}
	return Purged{p.Post, room, mentioned}, s.finishRevision(ctx, q, p, nil, by)
}

// recentPosts returns the posts that a purge selects, until it has more than its limit.
func (s *Store) recentPosts(ctx context.Context, q storage.Querier, key int64, purge Purge) (found []hit, err error) {
	rooms := make(map[ID]string) // "" for other conversations
	for before := int64(math.MaxInt64); before > 0; {
		hits, err := s.index.newestOf(ctx, q, key, purge.Room, before, markedPage)
		if err != nil {
			return nil, err
		}
		before = after(hits, markedPage)
		for part := range slices.Chunk(hits, maxPage) {
			posts, err := findAll(ctx, q, part)
			if err != nil {
				return nil, err
			}
			// IDs follow the time only roughly, so the search ends with a whole page of older posts.
			posts = slices.DeleteFunc(posts, func(p stored) bool { return p.Time.Before(purge.Since) })
			if len(posts) == 0 || len(found) > purge.Limit {
				return found, nil
			}
			slices.SortFunc(posts, func(a, b stored) int { return byID(b, a) })
			for _, p := range posts {
				if _, known := rooms[p.Conversation]; !known {
					if rooms[p.Conversation], err = RoomOf(ctx, q, p.Conversation); err != nil {
						return nil, err
					}
				}
				if rooms[p.Conversation] != "" && !p.Deleted && !slices.ContainsFunc(p.Files, isRecording) {
					found = append(found, hit{p.id, p.Conversation, p.Seq})
				}
			}
		}
	}
	return found, nil
}

func isRecording(f filedb.File) bool { return f.Recording != nil }

// newestOf returns a sender's posts with an ID below before, newest first. in is a conversation, or 0 for all.
func (x index) newestOf(
	ctx context.Context,
	q storage.Querier,
	sender int64,
	in ID,
	before int64,
	limit int,
) ([]hit, error) {
	var only []ID
	if in != 0 {
		only = []ID{in}
	}
	condition, id := `search MATCH $1`, `rowid`
	if x.postgres {
		condition, id = `words @@ CAST($1 AS tsquery)`, byWords
	}
	return collect(ctx, q,
		`SELECT rowid, conversation, seq FROM search WHERE `+condition+` AND `+id+` < $2 ORDER BY `+id+` DESC LIMIT $3`,
		x.expression([]tokenizer.Token{{Text: markSender + strconv.FormatInt(sender, 10)}}, only), before, limit)
}
