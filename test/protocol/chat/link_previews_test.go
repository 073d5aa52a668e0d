package chat

import (
	"encoding/json"
	"fmt"
	"image"
	"image/png"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/server"
	"hubbub/service/chat/translation"
	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// These tests use real sockets, so they cannot run on virtual time.

// website serves a page for every path, with the path as its title. Paths under /slow hang until the test ends. asked
// counts the requests.
func website(t *testing.T) (url string, asked *atomic.Int64) {
	t.Helper()
	asked = new(atomic.Int64)
	end := make(chan struct{})
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/picture.png" {
			_ = png.Encode(w, image.NewGray(image.Rect(0, 0, 300, 200)))
			return
		}
		asked.Add(1)
		if strings.HasPrefix(r.URL.Path, "/slow") {
			<-end
		}
		w.Header().Set("Content-Type", "text/html; charset=utf-8")
		_, _ = fmt.Fprintf(w, `<title>about %s</title><meta property="og:image" content="/picture.png">`, r.URL.Path)
	}))
	t.Cleanup(func() { close(end); s.Close() })
	return s.URL, asked
}

// fetching is a server that may fetch from localhost.
func fetching(cfg *server.Config) {
	scenario.TokensOnly(cfg)
	cfg.AllowRequestsTo = []string{"127.0.0.1"}
}

// wantLink waits for a notification of a link preview with this title.
func wantLink(p *person, seq int, title string) client.Post {
	p.T.Helper()
	return testclient.Await(p, "post", func(e client.PostEvent) bool {
		return e.Post.Seq == seq && e.Post.Link != nil && e.Post.Link.Title == title
	}).Post
}

func TestMessageGetsLinkPreview(t *testing.T) {
	t.Parallel()
	site, asked := website(t)
	s := inprocess.Start(t, fetching)
	ada, bea := s.Reader(t, "ada"), s.Reader(t, "bea")
	c := ada.MustOpenConversation(client.OpenParams{User: "bea"})
	first := ada.MustPost(c.ID, "look: "+site+"/tea.")
	for _, p := range []*person{ada, bea} {
		post := wantLink(p, first.Seq, "about /tea")
		require.Greater(t, post.Change, first.Change)
		require.Equal(t, site+"/tea", post.Link.URL)
		picture, err := s.HTTPClient("").Request(t.Context(), http.MethodGet, post.Link.Picture, http.NoBody, nil)
		require.NoError(t, err)
		require.NoError(t, picture.Body.Close())
	}
	_, err := bea.RemovePreview(t.Context(), c.ID, first.Seq)
	testclient.WantError(t, err, 403)
	post, err := ada.RemovePreview(t.Context(), c.ID, first.Seq)
	require.NoError(t, err)
	require.Nil(t, post.Link)
	testclient.Await(bea, "post",
		func(e client.PostEvent) bool { return e.Post.Change == post.Change && e.Post.Link == nil })

	// An edit updates the preview, unless the author has disabled it.
	_, err = ada.Edit(t.Context(), c.ID, first.Seq, site+"/removed", nil)
	require.NoError(t, err)
	second := ada.MustPost(c.ID, site+"/draft")
	wantLink(bea, second.Seq, "about /draft")
	_, err = ada.Edit(t.Context(), c.ID, second.Seq, site+"/final", nil)
	require.NoError(t, err)
	wantLink(bea, second.Seq, "about /final")
	require.EqualValues(t, 3, asked.Load(), "pages are fetched once, and not for a post whose author removed the link")
}

func TestDisabledPreviewsAreNotFetched(t *testing.T) {
	t.Parallel()
	site, asked := website(t)
	for path, change := range map[string]func(*server.Config){
		"/off":     func(cfg *server.Config) { fetching(cfg); cfg.NoPreviews = true },
		"/private": scenario.TokensOnly,
	} {
		ada := inprocess.Start(t, change).Reader(t, "ada")
		require.Equal(t, path != "/off", ada.Hello.Home.Previews)
		ada.MustPost(ada.MustOpenConversation(client.OpenParams{User: "bea"}).ID, site+path)
	}
	ada := inprocess.Start(t, fetching).Reader(t, "ada")
	ada.MustMakeRoom("secrets", client.RoomSettings{Keep: new(0)})
	ada.MustPost(ada.MustOpenConversation(client.OpenParams{Room: "secrets"}).ID, site+"/secret")
	ada.In("passing").MustChat(site + "/passing")
	// Pages are fetched in order.
	seq := ada.MustPost(ada.MustOpenConversation(client.OpenParams{User: "bea"}).ID, site+"/wanted").Seq
	wantLink(ada, seq, "about /wanted")
	require.EqualValues(t, 1, asked.Load())
}

func TestLinkPreviewQuotaIsolatesFloodingUser(t *testing.T) {
	t.Parallel()
	site, _ := website(t)
	s := inprocess.Start(t, fetching)
	mallory := s.From("198.51.100.1").Reader(t, "mallory")
	c := mallory.MustOpenConversation(client.OpenParams{User: "bea"})
	for i := range 40 {
		mallory.MustPost(c.ID, fmt.Sprintf("%s/slow/%d", site, i))
	}
	ada := s.From("198.51.100.2").Reader(t, "ada")
	wantLink(ada, ada.MustPost(ada.MustOpenConversation(client.OpenParams{User: "bea"}).ID, site+"/tea").Seq,
		"about /tea")
}

// translator is a fake LibreTranslate server that knows one sentence.
func translator(t *testing.T) (url string, asked *atomic.Int64) {
	t.Helper()
	asked = new(atomic.Int64)
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/languages" {
			_, _ = fmt.Fprint(w, `[{"code":"en","name":"English"},{"code":"zh-Hans","name":"Chinese"}]`)
			return
		}
		asked.Add(1)
		var q map[string]string
		_ = json.NewDecoder(r.Body).Decode(&q)
		if q["api_key"] != "secret" || q["source"] != "auto" || q["format"] != "text" || q["target"] != "zh-Hans" ||
			q["q"] != "hello" {
			http.Error(w, `{"error":"what?"}`, http.StatusBadRequest)
			return
		}
		_, _ = fmt.Fprint(w, `{"translatedText":"你好","detectedLanguage":{"confidence":90,"language":"en"}}`)
	}))
	t.Cleanup(s.Close)
	return s.URL, asked
}

func TestTranslationUsesConfiguredServer(t *testing.T) {
	t.Parallel()
	url, asked := translator(t)
	s := inprocess.Start(t, func(cfg *server.Config) {
		cfg.Translator = translation.New(url, "secret", slog.New(slog.DiscardHandler))
	})
	ada := s.From("198.51.100.1").Guest(t, "Ada")
	require.True(t, ada.Hello.Home.Translates)
	for range 2 {
		got, err := ada.Translate(t.Context(), "hello", "zh")
		require.NoError(t, err)
		require.Equal(t, client.Translation{Text: "你好", From: "en"}, got)
	}
	require.EqualValues(t, 1, asked.Load(), "a translation is cached")
	require.Equal(t, 400, ada.ErrorCode("translate", object{"text": "hello", "to": "fi"}))
	require.Equal(t, 503, ada.ErrorCode("translate", object{"text": "something else", "to": "zh"}))

	// Only the user who exceeds the limit is rejected.
	wait.Until(t, "an error response", func() bool {
		return ada.ErrorCode(
			"translate",
			object{"text": strings.Repeat("x", 3000), "to": "zh"},
		) == client.CodeRateLimited
	})
	_, err := s.From("198.51.100.2").Guest(t, "Bea").Translate(t.Context(), "hello", "zh")
	require.NoError(t, err)
	plain := inprocess.Start(t, nil).Guest(t, "Ada")
	require.False(t, plain.Hello.Home.Translates)
	require.Equal(t, client.CodeMethodNotFound, plain.ErrorCode("translate", object{"text": "hello", "to": "zh"}))
}
