// Package logcapture captures a running server's log, and reads files as text, for assertions in tests.
package logcapture

import (
	"log/slog"
	"strings"
	"sync"
)

// Text is an [io.Writer]. The zero value is empty. Safe for concurrent use.
type Text struct {
	mu   sync.Mutex
	text strings.Builder
}

// Write never fails.
func (t *Text) Write(p []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.text.Write(p)
}

// String returns all that was written so far.
func (t *Text) String() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.text.String()
}

// Logger returns a logger that writes JSON lines here.
func (t *Text) Logger() *slog.Logger { return slog.New(slog.NewJSONHandler(t, nil)) }

// Lines returns the lines that contain a substring.
func (t *Text) Lines(with string) (found []string) {
	for line := range strings.Lines(t.String()) {
		if strings.Contains(line, with) {
			found = append(found, line)
		}
	}
	return found
}
