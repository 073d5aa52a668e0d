package postdb

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"hubbub/internal/storage"
	"hubbub/service/chat/conversation/tokenizer"
)

// Prefixes of metadata tokens. Each is followed by a key.
const (
	markConversation = "_c"
	markSender       = "_u"
	markMentioned    = "_m"
)

const (
	// maxConversationTokens limits the conversation tokens in a query. Each costs as much as a rare word.
	maxConversationTokens = 16
	// sqliteScanLimit is how many of the newest matching posts SQLite examines.
	sqliteScanLimit = 20_000
)

// index is the full-text index.
type index struct{ postgres bool }

// entry holds a post's space-separated tokens.
type entry struct {
	id           int64
	conversation ID
	seq          int
	words        string
}

// hit is a post that matches a query's tokens.
type hit struct {
	id           int64
	conversation ID
	seq          int
}

// reserve returns the first of n consecutive post IDs.
func (x index) reserve(ctx context.Context, q storage.Querier, n int) (first int64, err error) {
	if x.postgres {
		err = q.QueryRowContext(ctx, `SELECT nextval('post_ids')`).Scan(&first)
		return first, err // the sequence's increment exceeds a batch
	}
	err = q.QueryRowContext(ctx, `UPDATE post_ids SET last = last + $1 RETURNING last`, n).Scan(&first)
	return first - int64(n) + 1, err
}

func (x index) add(ctx context.Context, q storage.Querier, entries []entry) error {
	columns := columnsOf(4)
	if x.postgres {
		columns[3] = "array_to_tsvector(string_to_array($, ' '))"
	}
	rows := make([]any, 0, len(entries)*len(columns))
	for _, e := range entries {
		rows = append(rows, e.id, int64(e.conversation), e.seq, strings.TrimSpace(e.words))
	}
	if err := storage.Insert(
		ctx, q, `INSERT INTO search (rowid, conversation, seq, words)`, columns, rows,
	); err != nil {
		return fmt.Errorf("index posts: %w", err)
	}
	return nil
}

func (x index) remove(ctx context.Context, q storage.Querier, ids ...int64) error {
	if len(ids) == 0 {
		return nil
	}
	placeholders, args := storage.List(ids)
	if _, err := q.ExecContext(ctx, `DELETE FROM search WHERE rowid IN `+placeholders, args...); err != nil {
		return fmt.Errorf("remove posts from the index: %w", err)
	}
	return nil
}

func (x index) replace(ctx context.Context, q storage.Querier, e entry) error {
	if err := x.remove(ctx, q, e.id); err != nil {
		return err
	}
	return x.add(ctx, q, []entry{e})
}

// expression builds a query in the database's syntax: all tokens, and any one of the conversations if given.
func (x index) expression(tokens []tokenizer.Token, conversations []ID) string {
	quote, prefix, and, or := `"`, `*`, " AND ", " OR "
	if x.postgres {
		quote, prefix, and, or = `'`, `:*`, " & ", " | "
	}
	var all, either []string
	for _, t := range tokens {
		forms := []string{}
		for _, form := range append([]string{t.Text}, t.Legacy...) {
			text := quote + form + quote
			if t.Prefix {
				text += prefix
			}
			forms = append(forms, text)
		}
		if len(forms) == 1 {
			all = append(all, forms[0])
		} else {
			all = append(all, "("+strings.Join(forms, or)+")")
		}
	}
	for _, id := range conversations {
		either = append(either, quote+markConversation+id.String()+quote)
	}
	if len(either) > 0 {
		all = append(all, "("+strings.Join(either, or)+")")
	}
	return strings.Join(all, and)
}

// cursor is the position of a search.
type cursor struct {
	before int64 // ID to continue from; 0 at the end
	many   bool  // too many matches for PostgreSQL to sort
}

// find returns posts in the conversations that have all tokens, newest first, and the next cursor.
func (x index) find(
	ctx context.Context, q storage.Querier, tokens []tokenizer.Token, conversations []ID, from cursor, limit int,
) ([]hit, cursor, error) {
	if x.postgres {
		return x.findInPostgres(ctx, q, tokens, conversations, from, limit)
	}
	hits, next, err := x.findInSQLite(ctx, q, tokens, conversations, from.before, limit)
	return hits, cursor{before: next}, err
}

func (x index) findInSQLite(
	ctx context.Context, q storage.Querier, tokens []tokenizer.Token, conversations []ID, before int64, limit int,
) (hits []hit, next int64, err error) {
	if len(conversations) <= maxConversationTokens {
		hits, err = collect(
			ctx,
			q,
			`SELECT rowid, conversation, seq FROM search WHERE search MATCH $1 AND rowid < $2 ORDER BY rowid DESC LIMIT $3`,
			x.expression(tokens, conversations),
			before,
			limit,
		)
		return hits, after(hits, limit), err
	}
	expression := x.expression(tokens, nil)
	list, err := json.Marshal(conversations)
	if err != nil {
		return nil, 0, err
	}
	const newest = `(SELECT rowid AS id, conversation, seq FROM search WHERE search MATCH $1 AND rowid < $2 ORDER BY rowid DESC LIMIT $3)`
	hits, err = collect(ctx, q, `SELECT id, conversation, seq FROM `+newest+`
		WHERE conversation IN (SELECT value FROM json_each($4)) LIMIT $5`, expression, before, sqliteScanLimit,
		string(list), limit)
	if err != nil || len(hits) == limit {
		return hits, after(hits, limit), err
	}
	var examined int
	err = q.QueryRowContext(ctx, `SELECT count(*), COALESCE(min(id), 0) FROM (
		SELECT rowid AS id FROM search WHERE search MATCH $1 AND rowid < $2 ORDER BY rowid DESC LIMIT $3)`, expression, before, sqliteScanLimit).Scan(&examined, &next)
	if err != nil {
		return nil, 0, fmt.Errorf("search: %w", err)
	}
	if examined < sqliteScanLimit {
		next = 0
	}
	return hits, next, nil
}

// after returns the ID to continue from, or 0 if the page is not full.
func after(hits []hit, limit int) int64 {
	if len(hits) < limit {
		return 0
	}
	return hits[len(hits)-1].id
}

func collect(ctx context.Context, q storage.Querier, query string, args ...any) (hits []hit, err error) {
	hits, err = storage.All(ctx, q, query, args, func(h *hit) []any { return []any{&h.id, &h.conversation, &h.seq} })
	if err != nil {
		return nil, fmt.Errorf("search: %w", err)
	}
	return hits, nil
}

// marked returns posts with a metadata token and an ID above after, in ID order.
func (x index) marked(ctx context.Context, q storage.Querier, mark string, key, after int64, limit int) ([]hit, error) {
	expression := x.expression([]tokenizer.Token{{Text: fmt.Sprint(mark, key)}}, nil)
	condition, id := `search MATCH $1`, `rowid`
	if x.postgres {
		condition = `words @@ CAST($1 AS tsquery)`
		if after == 0 {
			id = byWords // few users have more than a page; for those the table is scanned once in order
		}
	}
	return collect(ctx, q,
		`SELECT rowid, conversation, seq FROM search WHERE `+condition+` AND `+id+` > $2 ORDER BY `+id+` LIMIT $3`,
		expression, after, limit)
}
