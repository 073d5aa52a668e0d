package postdb

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"hubbub/internal/storage"
	"hubbub/service/chat/conversation/tokenizer"
)

const (
	// recentWindow is how many of the newest posts PostgreSQL scans for frequent words.
	recentWindow = 10_000
	// maxSortable limits the matches read from the word index, which is unordered.
	maxSortable = 5000
	// byWords is the post ID in queries that must use the word index. PostgreSQL's generic plan for a frequent query
	// ignores the words, assumes they are common, and would scan the whole table in ID order.
	byWords = `rowid + 0`
)

// findInPostgres finds frequent words by scanning recent posts, and others through the word index.
func (x index) findInPostgres(
	ctx context.Context, q storage.Querier, tokens []tokenizer.Token, conversations []ID, from cursor, limit int,
) ([]hit, cursor, error) {
	hits, next, err := x.scanRecent(ctx, q, tokens, conversations, from.before, limit)
	// With enough hits, further scans are faster than the index.
	if err != nil || len(hits)*maxIndexQueries >= limit || next == 0 || from.many {
		return hits, cursor{next, from.many}, err
	}
	var marked []ID
	if len(conversations) <= maxConversationTokens {
		marked = conversations
	}
	all, err := collect(ctx, q,
		`SELECT rowid, conversation, seq FROM search WHERE words @@ CAST($1 AS tsquery) AND `+byWords+` < $2 LIMIT $3`,
		x.expression(tokens, marked), from.before, maxSortable+1)
	if err != nil || len(all) > maxSortable {
		return hits, cursor{next, true}, err
	}
	readable := make(map[ID]bool, len(conversations))
	for _, id := range conversations {
		readable[id] = true
	}
	all = slices.DeleteFunc(all, func(h hit) bool { return !readable[h.conversation] })
	slices.SortFunc(all, func(a, b hit) int { return cmp.Compare(b.id, a.id) })
	all = all[:min(len(all), limit)]
	return all, cursor{before: after(all, limit)}, nil
}

// scanRecent scans the newest posts before an ID. next is the ID to continue from, or 0 at the end.
func (x index) scanRecent(
	ctx context.Context, q storage.Querier, tokens []tokenizer.Token, conversations []ID, before int64, limit int,
) (hits []hit, next int64, err error) {
	list := make([]string, len(conversations))
	for i, id := range conversations {
		list[i] = id.String()
	}
	hits, err = collect(ctx, q, `SELECT rowid, conversation, seq FROM
		(SELECT rowid, conversation, seq, words FROM search WHERE rowid < $1 ORDER BY rowid DESC LIMIT $2) AS newest
		WHERE words @@ CAST($3 AS tsquery) AND conversation = ANY(CAST($4 AS BIGINT[])) ORDER BY rowid DESC LIMIT $5`,
		before, recentWindow, x.expression(tokens, nil), "{"+strings.Join(list, ",")+"}", limit)
	if err != nil || len(hits) == limit {
		return hits, after(hits, limit), err
	}
	err = q.QueryRowContext(ctx, `SELECT COALESCE((SELECT rowid FROM search WHERE rowid < $1 ORDER BY rowid DESC OFFSET $2 LIMIT 1), 0)`,
		before, recentWindow-1).
		Scan(&next)
	if err != nil {
		return nil, 0, fmt.Errorf("search: %w", err)
	}
	return hits, next, nil
}
