package broadcasts

import (
	"bufio"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// ListenerEvent is an event of a [CaptionFeed].
type ListenerEvent struct {
	Type, Text   string
	Transcribing bool
	Speaker      struct{ Name string }
}

// CaptionFeed follows the captions of the room from outside.
type CaptionFeed struct {
	t     *testing.T
	Close func() error
	Ended chan struct{}

	mu    sync.Mutex
	lines []string
}

// OpenCaptions opens the captions of a listen link.
func OpenCaptions(t *testing.T, at testclient.Endpoint, token string) *CaptionFeed {
	t.Helper()
	answer := Do(t, at, http.MethodGet, "/v1/listen/tea/captions?token="+token, "", "")
	require.Equal(t, http.StatusOK, answer.StatusCode)
	f := &CaptionFeed{t: t, Close: answer.Body.Close, Ended: make(chan struct{})}
	go func() {
		defer close(f.Ended)
		for lines := bufio.NewScanner(answer.Body); lines.Scan(); {
			f.mu.Lock()
			f.lines = append(f.lines, strings.TrimPrefix(lines.Text(), "data: "))
			f.mu.Unlock()
		}
	}()
	return f
}

// Want waits for an event, and returns its JSON.
func (f *CaptionFeed) Want(want ListenerEvent) (found string) {
	f.t.Helper()
	wait.Until(f.t, "the event "+want.Type, func() bool {
		f.mu.Lock()
		defer f.mu.Unlock()
		return slices.ContainsFunc(f.lines, func(line string) bool {
			var event ListenerEvent
			found = line
			return json.Unmarshal([]byte(line), &event) == nil && event == want
		})
	})
	return found
}
