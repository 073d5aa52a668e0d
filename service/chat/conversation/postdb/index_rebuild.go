package postdb

import (
	"context"
	"strconv"
	"strings"

	"hubbub/internal/storage"
	"hubbub/internal/storage/transfer"
)

// DerivedTables returns how to rebuild the search index in PostgreSQL. SQLite's index does not store its words.
func DerivedTables() map[string]transfer.Derived {
	return map[string]transfer.Derived{
		"search": {Columns: []string{"rowid", "conversation", "seq", "words"}, Rows: eachIndexRow},
	}
}

// eachIndexRow computes the index entries of an SQLite database. The posts of erased users have none.
func eachIndexRow(ctx context.Context, q storage.Querier, emit func(...any) error) error {
	const query = `SELECT id, conversation, seq, sender, body, details, COALESCE(CASE WHEN details <> '' THEN
			(SELECT group_concat(person, ' ') FROM mentions m WHERE m.conversation = p.conversation AND m.seq = p.seq) END, ''),
		COALESCE(CASE WHEN details <> '' THEN (SELECT group_concat(l.body, char(10)) FROM files f JOIN transcript_lines l ON l.file = f.id
			WHERE f.conversation = p.conversation AND f.conversation > 0 AND f.seq = p.seq AND f.expires_at IS NULL) END, '')
		FROM posts p WHERE sender <> 0`
	return storage.Each(ctx, q, query, nil, func(scan func(...any) error) error {
		var p stored
		var details, keys, transcript string
		if err := scan(&p.id, &p.Conversation, &p.Seq, &p.sender, &p.Text, &details, &keys, &transcript); err != nil {
			return err
		}
		if err := p.setDetails(details); err != nil {
			return err
		}
		var mentioned []int64
		for text := range strings.FieldsSeq(keys) {
			key, err := strconv.ParseInt(text, 10, 64)
			if err != nil {
				return err
			}
			mentioned = append(mentioned, key)
		}
		words := append(indexTokens(p.searchText()+"\n"+transcript),
			strings.Fields(metaTokens(p.Conversation, p.sender, mentioned))...)
		return emit(p.id, int64(p.Conversation), int64(p.Seq), words)
	})
}
