package postdb

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"hubbub/internal/spoiler"
	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
	"hubbub/service/chat/files/filedb"
	"hubbub/service/integration/webhook/webhookdb"
)

// maxReactionUsers is how many users a Reaction lists.
const maxReactionUsers = 100

// Edit replaces a post's text and mentions. by must be the author. newMentions are those mentioned for the first time.
func (s *Store) Edit(
	ctx context.Context, id ID, seq int, by, text string, m Mentioned,
) (p Post, newMentions []string, err error) {
	err = s.cfg.DB.Write(ctx, func(q storage.Querier) (err error) {
		p, err = s.revise(ctx, q, id, seq, func(p *stored) (changed bool, err error) {
			if p.From.ID != by || p.Kind != KindText || p.Removed != nil || p.Readers != nil {
				return false, ErrForbidden
			}
			if text == "" && len(p.Files) == 0 {
				return false, ErrEmpty
			}
			p.Text, p.Edited = clean(text), time.Now().Truncate(time.Millisecond)
			if p.Link != nil && !strings.Contains(spoiler.Hide(p.Text), p.Link.URL) {
				p.Link = nil
			}
			if err := s.syncAudience(ctx, q, id, p.at); err != nil {
				return false, err
			}
			var keys []int64
			if keys, newMentions, err = replaceMentions(ctx, q, p, m); err != nil {
				return false, err
			}
			return true, s.finishRevision(ctx, q, p, keys, by)
		})
		return err
	})
	return p, newMentions, err
}

// Delete clears a post's content and keeps its sequence number. by must be the author unless moderator is true. A
// change of readers cannot be hidden by its author.
func (s *Store) Delete(ctx context.Context, id ID, seq int, by string, moderator bool) (p Post, err error) {
	return storage.WriteValue(ctx, s.cfg.DB, func(q storage.Querier) (Post, error) {
		return s.revise(ctx, q, id, seq, func(p *stored) (changed bool, err error) {
			if (p.From.ID != by || p.Readers != nil) && !moderator {
				return false, ErrForbidden
			}
			if err := clearContent(ctx, q, p); err != nil {
				return false, err
			}
			return true, s.finishRevision(ctx, q, p, nil, by)
		})
	})
}

// React adds or removes an emoji reaction.
func (s *Store) React(
	ctx context.Context, id ID, seq int, by person.Person, emoji string, remove bool,
) (p Post, err error) {
	emoji = clean(emoji)
	err = s.cfg.DB.Write(ctx, func(q storage.Querier) error {
		people, err := person.UpsertAll(ctx, q, []person.Person{by}, time.Now())
		if err != nil {
			return err
		}
		p, err = s.revise(ctx, q, id, seq, func(p *stored) (changed bool, err error) {
			return react(ctx, q, p, people[by.ID], emoji, remove)
		})
		return err
	})
	return p, err
}

// RemoveReactions removes the reactions to a post with an emoji and by a user. "" stands for any.
func (s *Store) RemoveReactions(ctx context.Context, id ID, seq int, emoji, user string) (p Post, err error) {
	err = s.cfg.DB.Write(ctx, func(q storage.Querier) (err error) {
		var users []int64
		if user != "" {
			users = make([]int64, 1) // an unknown user's key is 0, which is nobody's
			if users[0], _, err = person.Find(ctx, q, user); err != nil {
				return err
			}
		}
		p, err = s.revise(ctx, q, id, seq, func(p *stored) (changed bool, err error) {
			return removeReactions(ctx, q, p, clean(emoji), users)
		})
		return err
	})
	return p, err
}

// revise applies change to a post that is not deleted, and stores it with a new Change number if change returns true.
func (s *Store) revise(
	ctx context.Context, q storage.Querier, id ID, seq int, change func(*stored) (changed bool, err error),
) (Post, error) {
	locked, err := s.lock(ctx, q, id)
	if err != nil {
		return Post{}, fmt.Errorf("lock conversation: %w", err)
	}
	if locked[id] == nil {
		return Post{}, ErrNotFound
	}
	p, err := find(ctx, q, id, seq)
	if err != nil {
		return Post{}, err
	}
	if p.Deleted {
		return Post{}, ErrNotFound
	}
	before := p.Post
	p.Change, p.at = locked[id].changes+1, locked[id]
	changed, err := change(&p)
	if err != nil || !changed {
		return before, err
	}
	if _, err := q.ExecContext(
		ctx, `UPDATE conversations SET changes = $1 WHERE id = $2`, p.Change, int64(id),
	); err != nil {
		return Post{}, fmt.Errorf("update change counter: %w", err)
	}
	return p.Post, write(ctx, q, p)
}

func write(ctx context.Context, q storage.Querier, p stored) error {
	_, err := q.ExecContext(
		ctx,
		`UPDATE posts SET change = $1, sender = $2, body = $3, details = $4, reactions = $5, quiet = $6
		WHERE conversation = $7 AND seq = $8`,
		p.Change,
		p.sender,
		p.Text,
		detailsOf(p.Post),
		asJSON(p.Reactions),
		quietOf(p.Post),
		int64(p.Conversation),
		p.Seq,
	)
	if err != nil {
		return fmt.Errorf("update post: %w", err)
	}
	return nil
}

// clearContent removes a post's content, except from the index.
func clearContent(ctx context.Context, q storage.Querier, p *stored) error {
	if len(p.Reactions) > 0 {
		if _, err := q.ExecContext(
			ctx, `DELETE FROM reactions WHERE conversation = $1 AND seq = $2`, int64(p.Conversation), p.Seq,
		); err != nil {
			return fmt.Errorf("remove reactions: %w", err)
		}
	}
	if len(p.Mentions) > 0 {
		if _, err := indexMentions(ctx, q, p, nil); err != nil {
			return err
		}
	}
	if len(p.Files) > 0 {
		if err := filedb.Release(ctx, q, int64(p.Conversation), p.Seq, p.Seq); err != nil {
			return err
		}
	}
	if err := webhookdb.EraseMessages(ctx, q, int64(p.Conversation), p.Seq, p.Seq); err != nil {
		return err
	}
	p.Post = Post{
		Conversation: p.Conversation,
		Seq:          p.Seq,
		Change:       p.Change,
		From:         p.From,
		Time:         p.Time,
		Kind:         KindText,
		Deleted:      true,
		Purged:       p.Purged,
	}
	return nil
}

// reindex updates a post's index entry.
func (s *Store) reindex(ctx context.Context, q storage.Querier, p *stored, mentioned []int64) error {
	text, _, err := p.fullText(ctx, q)
	if err != nil {
		return err
	}
	return s.index.replace(ctx, q, entry{
		id: p.id, conversation: p.Conversation, seq: p.Seq,
		words: strings.Join(indexTokens(text), " ") + metaTokens(p.Conversation, p.sender, mentioned),
	})
}

// react adds or removes a reaction and reports whether anything changed.
func react(
	ctx context.Context, q storage.Querier, p *stored, by int64, emoji string, remove bool,
) (changed bool, err error) {
	at := slices.IndexFunc(p.Reactions, func(r Reaction) bool { return r.Emoji == emoji })
	if at < 0 && !remove && len(p.Reactions) >= MaxEmoji {
		return false, errTooManyEmoji
	}
	query, args := `INSERT INTO reactions (conversation, seq, emoji, person, change) VALUES ($1, $2, $3, $4, $5) ON CONFLICT DO NOTHING`,
		[]any{
			int64(p.Conversation),
			p.Seq,
			emoji,
			by,
			p.Change,
		}
	if remove {
		query, args = `DELETE FROM reactions WHERE conversation = $1 AND seq = $2 AND emoji = $3 AND person = $4`,
			args[:4]
	}
	n, err := storage.Affected(q.ExecContext(ctx, query, args...))
	if err != nil {
		return false, fmt.Errorf("change a reaction: %w", err)
	}
	if n == 0 {
		return false, nil
	}
	return true, recount(ctx, q, p, emoji)
}

// removeReactions removes a post's reactions with an emoji, or with any for "", by some users, or by all for nil.
func removeReactions(
	ctx context.Context, q storage.Querier, p *stored, emoji string, users []int64,
) (changed bool, err error) {
	by, args := "TRUE", []any(nil)
	if users != nil {
		by, args = storage.List(users)
		by = "person IN " + by
	}
	removed := make(map[string]bool)
	err = storage.Each(ctx, q, fmt.Sprintf(
		`DELETE FROM reactions WHERE %s AND conversation = $%d AND seq = $%d AND $%d IN ('', emoji) RETURNING emoji`,
		by, len(args)+1, len(args)+2, len(args)+3,
	), append(args, int64(p.Conversation), p.Seq, emoji), func(scan func(...any) error) error {
		var one string
		err := scan(&one)
		removed[one] = true
		return err
	})
	for one := range removed {
		if err == nil {
			err = recount(ctx, q, p, one)
		}
	}
	return len(removed) > 0, err
}

// recount updates a post's summary of the reactions with an emoji.
func recount(ctx context.Context, q storage.Querier, p *stored, emoji string) error {
	now, err := countReaction(ctx, q, p, emoji)
	switch at := slices.IndexFunc(p.Reactions, func(r Reaction) bool { return r.Emoji == emoji }); {
	case err != nil:
		return err
	case now.Count == 0:
		p.Reactions = slices.DeleteFunc(p.Reactions, func(r Reaction) bool { return r.Emoji == emoji })
	case at < 0:
		p.Reactions = append(p.Reactions, now)
	default:
		p.Reactions[at] = now
	}
	return nil
}

func countReaction(ctx context.Context, q storage.Querier, p *stored, emoji string) (Reaction, error) {
	r := Reaction{Emoji: emoji}
	args := []any{int64(p.Conversation), p.Seq, emoji}
	err := q.QueryRowContext(ctx, `SELECT count(*) FROM reactions WHERE conversation = $1 AND seq = $2 AND emoji = $3`, args...).
		Scan(&r.Count)
	if err != nil {
		return r, fmt.Errorf("count reactions: %w", err)
	}
	r.Users, err = storage.Column[string](ctx, q, `SELECT u.id FROM reactions r JOIN people u ON u.key = r.person
		WHERE r.conversation = $1 AND r.seq = $2 AND r.emoji = $3 ORDER BY r.change LIMIT $4`,
		append(args, maxReactionUsers)...)
	if err != nil {
		return r, fmt.Errorf("read reacting users: %w", err)
	}
	return r, nil
}
