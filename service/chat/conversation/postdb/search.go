package postdb

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strconv"

	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
	"hubbub/service/chat/conversation/tokenizer"
)

// maxIndexQueries limits the index queries of one search.
const maxIndexQueries = 5

// Search returns up to 200 posts, newest first. next is a cursor, empty at the end; the next page may be empty. If a
// word is frequent mostly in conversations the user cannot read, a page may be short or empty and still have a cursor.
func (s *Store) Search(ctx context.Context, query Search) (posts []Post, next string, err error) {
	cur := cursor{before: math.MaxInt64}
	if query.Before != "" {
		if cur.before, err = strconv.ParseInt(query.Before, 10, 64); err != nil {
			return nil, "", ErrNotFound
		}
	}
	err = s.cfg.DB.Read(ctx, func(q storage.Querier) error {
		conversations, err := readable(ctx, q, query)
		if err != nil {
			return fmt.Errorf("list searchable conversations: %w", err)
		}
		parsed := tokenizer.Parse(query.Text)
		tokens := parsed.Tokens()
		if query.From != "" {
			key, found, err := person.Find(ctx, q, query.From)
			if err != nil || !found {
				return err
			}
			tokens = append(tokens, tokenizer.Token{Text: markSender + strconv.FormatInt(key, 10)})
		}
		if len(tokens) == 0 || len(conversations) == 0 {
			return nil
		}
		limit := min(max(query.Limit, 1), maxPage)
		for queries, searched := 0, 0; cur.before > 0 && len(posts) < limit && searched < maxSearchedBytes && queries < maxIndexQueries; queries++ {
			var hits []hit
			if hits, cur, err = s.index.find(ctx, q, tokens, conversations, cur, limit); err != nil {
				return err
			}
			found, err := findAll(ctx, q, hits)
			if err != nil {
				return err
			}
			slices.SortFunc(found, func(a, b stored) int { return byID(b, a) })
			for _, p := range found {
				if len(posts) == limit || searched >= maxSearchedBytes {
					cur.before = max(cur.before, p.id+1)
					break
				}
				text, lines, err := p.fullText(ctx, q)
				if err != nil {
					return err
				}
				searched += len(text)
				if !p.Deleted && parsed.Matches(text) {
					p.Spoken = findLine(lines, query.Text)
					posts = append(posts, p.Post)
				}
			}
		}
		return nil
	})
	if err == nil && cur.before > 0 && cur.before < math.MaxInt64 {
		next = strconv.FormatInt(cur.before, 10)
	}
	return posts, next, err
}

func byID(a, b stored) int { return cmp.Compare(a.id, b.id) }

// readable returns the conversations that a search covers.
func readable(ctx context.Context, q storage.Querier, query Search) (ids []ID, err error) {
	ids, err = storage.Column[ID](ctx, q,
		`SELECT m.conversation FROM people u JOIN members m ON m.person = u.key
		JOIN conversations c ON c.id = m.conversation WHERE u.id = $1 AND c.kind IN ('direct', 'group')`, query.Who)
	ids = slices.Concat(query.Rooms, ids)
	if query.Only != 0 {
		if slices.Contains(ids, query.Only) {
			return []ID{query.Only}, err
		}
		return nil, err
	}
	return ids, err
}
