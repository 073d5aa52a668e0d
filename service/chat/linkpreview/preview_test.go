package linkpreview

import (
	"bytes"
	"fmt"
	"image"
	"image/color"
	"image/png"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/internal/safehttp"
)

// site is a local web server.
type site struct {
	*httptest.Server

	asked atomic.Int64
}

func newSite(t *testing.T) *site {
	t.Helper()
	s := new(site)
	mux := http.NewServeMux()
	html := func(path, document string) {
		mux.HandleFunc(path, func(w http.ResponseWriter, _ *http.Request) {
			s.asked.Add(1)
			w.Header().Set("Content-Type", "text/html; charset=utf-8")
			_, _ = fmt.Fprint(w, document)
		})
	}
	html("/tea", `<title>Tea</title><meta property="og:image" content="tea.png">`)
	html("/bomb", `<title>Bomb</title><meta property="og:image" content="bomb.png">`)
	html("/endless",
		`<title>Endless</title>`+strings.Repeat(" ", 2*maxPageBytes)+`<meta property="og:title" content="too late">`)
	html("/silent", `<p>nothing`)
	// Rendered up front, so that a busy machine does not hit the 5 s image timeout.
	full := image.NewRGBA(image.Rect(0, 0, 1200, 630))
	for i := range full.Pix {
		full.Pix[i] = 0xff
	}
	full.Set(3, 3, color.Black)
	var drawn bytes.Buffer
	require.NoError(t, png.Encode(&drawn, full))
	mux.HandleFunc("/tea.png", func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(drawn.Bytes()) })
	mux.HandleFunc("/bomb.png", func(w http.ResponseWriter, _ *http.Request) {
		var small bytes.Buffer
		_ = png.Encode(&small, image.NewGray(image.Rect(0, 0, 1, 1)))
		bomb := small.Bytes()
		copy(bomb[16:], "\x00\x00\xff\xff\x00\x00\xff\xff") // declares 4 billion pixels
		_, _ = w.Write(bomb)
	})
	mux.HandleFunc("/file", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/octet-stream")
		_, _ = w.Write([]byte("<title>no page</title>"))
	})
	mux.Handle("/moved", http.RedirectHandler("/tea", http.StatusFound))
	s.Server = httptest.NewServer(mux)
	t.Cleanup(s.Close)
	return s
}

func TestFetchTitleAndThumbnail(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	pages := New(safehttp.Hosts{"127.0.0.1"})
	defer pages.Close()
	for range 3 {
		tea, err := pages.Fetch(t.Context(), s.URL+"/tea")
		require.NoError(t, err)
		require.Equal(t, "Tea", tea.Title)
		require.Equal(t, "127.0.0.1", tea.Site)
		small, _, err := image.DecodeConfig(bytes.NewReader(tea.Picture.Content))
		require.NoError(t, err)
		require.Equal(t, thumbnailSide, small.Width)
		require.Equal(t, thumbnailSide, small.Height)
	}
	require.EqualValues(t, 1, s.asked.Load(), "the page is cached")

	moved, err := pages.Fetch(t.Context(), s.URL+"/moved")
	require.NoError(t, err)
	require.NotNil(t, moved.Picture)
	bomb, err := pages.Fetch(t.Context(), s.URL+"/bomb")
	require.NoError(t, err)
	require.Equal(t, "Bomb", bomb.Title)
	require.Nil(t, bomb.Picture)
	endless, err := pages.Fetch(t.Context(), s.URL+"/endless")
	require.NoError(t, err)
	require.Equal(t, "Endless", endless.Title)
	for _, path := range []string{"/silent", "/file", "/missing"} {
		_, err := pages.Fetch(t.Context(), s.URL+path)
		require.Error(t, err, path)
	}
}

func TestFetchRejectsPrivateNetworks(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	pages := New(nil)
	defer pages.Close()
	port := s.URL[strings.LastIndexByte(s.URL, ':'):]
	for _, address := range []string{s.URL + "/tea", "http://localhost" + port + "/tea", "http://[::ffff:127.0.0.1]" + port + "/tea"} {
		_, err := pages.Fetch(t.Context(), address)
		require.ErrorIs(t, err, safehttp.ErrRefused, address)
	}
	require.Zero(t, s.asked.Load())
}
