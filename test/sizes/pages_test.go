package sizes_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/wait"
)

// BenchmarkPages measures link previews of oversized and slow pages.
func BenchmarkPages(b *testing.B) {
	const atOnce = 16 // one IP may hold half of all permits
	const beginning = "<!doctype html><title>A page</title>"
	for _, page := range []struct {
		name  string
		write func(w http.ResponseWriter, r *http.Request)
		shown bool
	}{
		{"50_MB_after_the_title", func(w http.ResponseWriter, _ *http.Request) { pour(w, beginning, 50_000_000) }, true},
		{"50_MB_before_the_title", func(w http.ResponseWriter, _ *http.Request) { pour(w, "<!doctype html><script>", 50_000_000) }, false},
		{"without_end", func(w http.ResponseWriter, r *http.Request) {
			for r.Context().Err() == nil && pour(w, "<!doctype html><!--", 1_000_000) {
			}
		}, false},
		{"slow", func(w http.ResponseWriter, r *http.Request) {
			for r.Context().Err() == nil && pour(w, "<meta name=a content=b>", 1) {
				_ = http.NewResponseController(w).Flush()
				time.Sleep(100 * time.Millisecond)
			}
		}, false},
	} {
		b.Run(page.name, func(b *testing.B) {
			var asked, left atomic.Int64
			web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				asked.Add(1)
				defer left.Add(1)
				w.Header().Set("Content-Type", "text/html")
				page.write(w, r)
			}))
			defer web.Close()
			s := prepare(b, "", func(data) {}).serve(b, "--allow-requests-to="+strings.TrimPrefix(web.URL, "http://"))
			var shown atomic.Int64
			c := s.connect(b, client.ConnectParams{Token: s.Token}, func(n client.Notification) {
				if strings.Contains(string(n.Params), `"title":"A page"`) {
					shown.Add(1)
				}
			})
			tea, err := c.MakeRoom(s.ctx, "tea", client.RoomSettings{})
			require.NoError(b, err)
			_, err = c.OpenConversation(s.ctx, client.OpenParams{Room: "tea"})
			require.NoError(b, err)
			s.measure(b, fmt.Sprint(atOnce, "_at_once"), 1, func(b *testing.B) {
				for i := range atOnce {
					_, err := c.Post(s.ctx,
						client.PostParams{Conversation: tea.Conversation, Text: fmt.Sprint(web.URL, "/", i)})
					require.NoError(b, err)
				}
				require.Eventually(b, func() bool { return asked.Load() == atOnce && left.Load() == atOnce },
					wait.Timeout, 10*time.Millisecond)
				if page.shown {
					require.Eventually(b, func() bool { return shown.Load() == atOnce }, wait.Timeout,
						10*time.Millisecond)
				}
			})
		})
	}
}

// pour writes filler bytes and returns false once the reader is gone.
func pour(w http.ResponseWriter, beginning string, length int) bool {
	_, err := w.Write([]byte(beginning))
	part := []byte(strings.Repeat(" ", min(length, 1<<16)))
	for ; length > 0 && err == nil; length -= len(part) {
		_, err = w.Write(part)
	}
	return err == nil
}
