package web

import (
	"compress/gzip"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

var index = "<!doctype html><title>Hubbub</title>" + strings.Repeat("<p>voices</p>", 100)

func builtApp() fstest.MapFS {
	return fstest.MapFS{
		"index.html":              {Data: []byte(index)},
		"assets/index-Bx1a2b.js":  {Data: []byte(strings.Repeat("join(); ", 200))},
		"assets/index-C3d4e5.css": {Data: []byte("a{}")},
		"assets/inter.woff2":      {Data: []byte("wOF2")},
		"hubbub-room.js":          {Data: []byte("customElements.define()")},
		"favicon.svg":             {Data: []byte("<svg/>")},
	}
}

func serve(t *testing.T, root fstest.MapFS, r *http.Request) *http.Response {
	t.Helper()
	h, err := newHandler(root, func() []string { return []string{"https://app.example", "https://*.friend.example"} })
	require.NoError(t, err)
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	return w.Result()
}

func get(path string) *http.Request { return httptest.NewRequest(http.MethodGet, path, nil) }

func body(t *testing.T, r io.Reader) string {
	t.Helper()
	b, err := io.ReadAll(r)
	require.NoError(t, err)
	return string(b)
}

func TestPaths(t *testing.T) {
	const immutable = "public, max-age=31536000, immutable"
	for _, c := range []struct {
		path         string
		status       int
		contentType  string
		cacheControl string
	}{
		{"/", 200, "text/html; charset=utf-8", "no-cache"},
		{"/r/tea-room", 200, "text/html; charset=utf-8", "no-cache"},
		{"/r/tea-room/", 200, "text/html; charset=utf-8", "no-cache"},
		{"/r/%E8%8C%B6%E5%AE%A4", 200, "text/html; charset=utf-8", "no-cache"},
		{"/index.html", 200, "text/html; charset=utf-8", "no-cache"},
		{"/assets/index-Bx1a2b.js", 200, "text/javascript; charset=utf-8", immutable},
		{"/assets/index-C3d4e5.css", 200, "text/css; charset=utf-8", immutable},
		{"/assets/inter.woff2", 200, "font/woff2", immutable},
		{"/favicon.svg", 200, "image/svg+xml", "no-cache"},
		{"/c/01jgx3", 200, "text/html; charset=utf-8", "no-cache"},
		{"/join", 200, "text/html; charset=utf-8", "no-cache"},
		{"/join/us", 404, "text/plain; charset=utf-8", ""},
		{"/r/", 404, "text/plain; charset=utf-8", ""},
		{"/r/a/b", 404, "text/plain; charset=utf-8", ""},
		{"/assets/", 404, "text/plain; charset=utf-8", ""},
		{"/assets/index-older.js", 404, "text/plain; charset=utf-8", ""},
		{"/../embed.go", 404, "text/plain; charset=utf-8", ""},
	} {
		t.Run(c.path, func(t *testing.T) {
			res := serve(t, builtApp(), get(c.path))
			assert.Equal(t, c.status, res.StatusCode)
			assert.Equal(t, c.contentType, res.Header.Get("Content-Type"))
			assert.Equal(t, c.cacheControl, res.Header.Get("Cache-Control"))
			assert.NotEmpty(t, res.Header.Get("Content-Security-Policy"))
			assert.Equal(t, "nosniff", res.Header.Get("X-Content-Type-Options"))
		})
	}
}

func TestOnlyGETAndHEAD(t *testing.T) {
	res := serve(t, builtApp(), httptest.NewRequest(http.MethodPost, "/", nil))
	assert.Equal(t, http.StatusMethodNotAllowed, res.StatusCode)
	assert.Equal(t, "GET, HEAD", res.Header.Get("Allow"))
	res = serve(t, builtApp(), httptest.NewRequest(http.MethodHead, "/", nil))
	assert.Equal(t, http.StatusOK, res.StatusCode)
	assert.Empty(t, body(t, res.Body))
}

func TestPrecompressedBrotli(t *testing.T) {
	const path = "/assets/index-Bx1a2b.js"
	app := builtApp()
	app[path[1:]+".br"] = &fstest.MapFile{Data: []byte("from the build")}
	tags := make(map[string]string)
	for accept, want := range map[string]string{"gzip, deflate, br, zstd": "br", "gzip, br;q=0": "gzip", "": ""} {
		r := get(path)
		r.Header.Set("Accept-Encoding", accept)
		res := serve(t, app, r)
		assert.Equal(t, want, res.Header.Get("Content-Encoding"), accept)
		assert.Equal(t, "Accept-Encoding", res.Header.Get("Vary"))
		assert.Equal(t, want == "br", body(t, res.Body) == "from the build")
		tags[res.Header.Get("ETag")] = want
	}
	assert.Len(t, tags, 3, "each representation has its own ETag")
	assert.Equal(t, http.StatusNotFound, serve(t, app, get(path+".br")).StatusCode)
}

func TestCompression(t *testing.T) {
	for _, c := range []struct {
		accept string
		path   string
		want   string
	}{
		{"gzip, deflate, br", "/", "gzip"},
		{"br;q=1.0, GZIP;q=0.5", "/", "gzip"},
		{"gzip;q=0, br", "/", ""},
		{"gzip; q=0.00", "/", ""},
		{"br", "/", ""},
		{"", "/", ""},
		{"gzip", "/assets/index-C3d4e5.css", ""}, // three bytes would grow
	} {
		t.Run(c.accept+" "+c.path, func(t *testing.T) {
			r := get(c.path)
			r.Header.Set("Accept-Encoding", c.accept)
			res := serve(t, builtApp(), r)
			require.Equal(t, c.want, res.Header.Get("Content-Encoding"))
			if c.want != "gzip" {
				return
			}
			z, err := gzip.NewReader(res.Body)
			require.NoError(t, err)
			assert.Equal(t, index, body(t, z))
			assert.Equal(t, "Accept-Encoding", res.Header.Get("Vary"), "Vary")
		})
	}
}

func TestNotModified(t *testing.T) {
	tags := map[string]bool{}
	for _, accept := range []string{"", "gzip"} {
		r := get("/")
		r.Header.Set("Accept-Encoding", accept)
		tag := serve(t, builtApp(), r).Header.Get("ETag")
		tags[tag] = true

		r.Header.Set("If-None-Match", tag)
		assert.Equal(t, http.StatusNotModified, serve(t, builtApp(), r).StatusCode, "the tag %s", tag)
	}
	assert.Len(t, tags, 2, "each representation has its own ETag")
}

func TestCSPConnectSrc(t *testing.T) {
	for host, want := range map[string]string{
		"talk.example":      "connect-src 'self' blob: ws://talk.example wss://talk.example;",
		"localhost:8080":    "connect-src 'self' blob: ws://localhost:8080 wss://localhost:8080;",
		"[::1]:8080":        "connect-src 'self' blob: ws://[::1]:8080 wss://[::1]:8080;",
		"a;script-src *":    "connect-src 'self' blob:;",
		"evil.example,b":    "connect-src 'self' blob:;",
		"a 'unsafe-inline'": "connect-src 'self' blob:;",
	} {
		r := get("/")
		r.Host = host
		assert.Contains(t, serve(t, builtApp(), r).Header.Get("Content-Security-Policy"), want, "host %q", host)
	}
}

func TestOnlyFramesAndComponentAreEmbeddable(t *testing.T) {
	res := serve(t, builtApp(), get("/r/tea"))
	assert.Contains(t, res.Header.Get("Content-Security-Policy"),
		"; frame-ancestors 'self' https://app.example https://*.friend.example")
	assert.Empty(t, res.Header.Get("Access-Control-Allow-Origin"))
	assert.Equal(t, "*", serve(t, builtApp(), get("/hubbub-room.js")).Header.Get("Access-Control-Allow-Origin"))
	withLazyParts := builtApp()
	withLazyParts["assets/hubbub-room-worklet-F6g7.js"] = &fstest.MapFile{Data: []byte("registerProcessor()")}
	for path, origin := range map[string]string{"/assets/hubbub-room-worklet-F6g7.js": "*", "/assets/index-Bx1a2b.js": ""} {
		assert.Equal(t, origin, serve(t, withLazyParts, get(path)).Header.Get("Access-Control-Allow-Origin"), path)
	}
	w := httptest.NewRecorder()
	Handler(func() []string { return nil }).ServeHTTP(w, get("/")) // of whatever is embedded
	assert.Equal(t, http.StatusOK, w.Code)
	assert.Contains(t, w.Body.String(), "Hubbub")
	assert.Regexp(t, "frame-ancestors 'self'$", w.Header().Get("Content-Security-Policy"))
}

func TestOpenerPolicyOnlyOnSecureOrigins(t *testing.T) {
	r := get("/")
	assert.Empty(t, serve(t, builtApp(), r).Header.Get("Cross-Origin-Opener-Policy"), "over HTTP")
	r.Header.Set("X-Forwarded-Proto", "https")
	assert.Equal(t, "same-origin", serve(t, builtApp(), r).Header.Get("Cross-Origin-Opener-Policy"),
		"behind a TLS proxy")
}

func TestWithoutABuiltApp(t *testing.T) {
	for _, path := range []string{"/", "/r/tea-room"} {
		res := serve(t, fstest.MapFS{".keep": {}}, get(path))
		assert.Equal(t, http.StatusOK, res.StatusCode, path)
		assert.Contains(t, body(t, res.Body), "make build", path)
	}
	assert.Equal(t, http.StatusNotFound, serve(t, fstest.MapFS{}, get("/assets/x.js")).StatusCode, "an asset")
}
