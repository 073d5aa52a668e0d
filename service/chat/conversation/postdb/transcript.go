package postdb

import (
	"context"
	"slices"
	"strings"

	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
	"hubbub/service/chat/conversation/tokenizer"
	"hubbub/service/chat/files/filedb"
)

const (
	// maxIndexedBytes limits the distinct words of a post. PostgreSQL refuses a tsvector of more than 1 MB.
	maxIndexedBytes = 256 << 10
	// maxSearchedBytes ends a page of search results once this much text has been read for it.
	maxSearchedBytes = 4 << 20
)

// FinishTranscript sets the state of a recording's transcript, and indexes its words under the recording's post. It
// returns ErrNotFound if that was deleted.
func (s *Store) FinishTranscript(ctx context.Context, file, state string) (p Post, room string, err error) {
	err = s.cfg.DB.Write(ctx, func(q storage.Querier) error {
		conversation, seq, err := filedb.PostOf(ctx, q, file)
		if err != nil {
			return err
		}
		p, err = s.revise(ctx, q, ID(conversation), seq, func(p *stored) (changed bool, err error) {
			if len(p.Files) != 1 || p.Files[0].Recording == nil {
				return false, ErrNotFound
			}
			p.Files[0].Recording.Transcript = state
			if err := filedb.UpdateDetails(ctx, q, p.Files[0]); err != nil {
				return false, err
			}
			people, err := person.FindAll(ctx, q, p.Mentions)
			if err != nil {
				return false, err
			}
			return true, s.reindex(ctx, q, p, keysOf(p.Mentions, people))
		})
		if err == nil {
			room, err = RoomOf(ctx, q, p.Conversation)
		}
		return err
	})
	return p, room, err
}

// fullText returns searchText followed by the transcript of the post's recording, and the lines of that.
func (p Post) fullText(ctx context.Context, q storage.Querier) (string, []filedb.Line, error) {
	if len(p.Files) != 1 || p.Files[0].Recording == nil {
		return p.searchText(), nil, nil
	}
	lines, err := TranscriptLines(ctx, q, p.Files[0].ID)
	parts := []string{p.searchText()}
	for _, l := range lines {
		parts = append(parts, l.Text)
	}
	return strings.Join(parts, "\n"), lines, err
}

// indexTokens returns the words under which a post's full text is indexed.
func indexTokens(text string) []string {
	tokens, size := tokenizer.Tokens(text), 0
	for i, token := range tokens {
		if size += len(token); size > maxIndexedBytes {
			return tokens[:i]
		}
	}
	return tokens
}

// findLine returns the first line that matches a search, or else the first with one of its words, or nil.
func findLine(lines []filedb.Line, search string) *filedb.Line {
	if len(lines) == 0 {
		return nil
	}
	for _, part := range append([]string{search}, strings.Fields(search)...) {
		query := tokenizer.Parse(part)
		if len(query.Tokens()) == 0 {
			continue
		}
		if i := slices.IndexFunc(lines, func(l filedb.Line) bool { return query.Matches(l.Text) }); i >= 0 {
			return new(lines[i])
		}
	}
	return nil
}
