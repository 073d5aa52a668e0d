package postdb

import (
	"context"
	"fmt"

	"hubbub/internal/storage"
	"hubbub/service/chat/files/filedb"
)

// TranscriptLines returns a recording's transcript so far, in order of time. A gap has no text, so no search finds it.
func TranscriptLines(ctx context.Context, from storage.Reader, file string) ([]filedb.Line, error) {
	lines := []filedb.Line{}
	err := storage.Each(ctx, from,
		`SELECT speaker, start_ms, end_ms, body FROM transcript_lines WHERE file = $1 ORDER BY start_ms, speaker`,
		[]any{file},
		func(scan func(...any) error) error {
			var l filedb.Line
			err := scan(&l.Speaker, &l.Start, &l.End, &l.Text)
			l.Gap = l.Text == ""
			lines = append(lines, l)
			return err
		})
	if err != nil {
		return nil, fmt.Errorf("read a transcript: %w", err)
	}
	return lines, nil
}

// AddTranscriptLine stores a line, unless it is stored already. One without text is a gap. Lines are deleted with the
// recording's file.
func AddTranscriptLine(ctx context.Context, q storage.Querier, file string, l filedb.Line) error {
	_, err := q.ExecContext(
		ctx,
		`INSERT INTO transcript_lines (file, speaker, start_ms, end_ms, body) VALUES ($1, $2, $3, $4, $5) ON CONFLICT DO NOTHING`,
		file,
		l.Speaker,
		l.Start,
		l.End,
		l.Text,
	)
	if err != nil {
		return fmt.Errorf("store a transcript line: %w", err)
	}
	return nil
}
