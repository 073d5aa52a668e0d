package web

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"net/http"
	"strings"
)

// listenName is the listen page, which has its script and style sheet inline.
const listenName = "listen.html"

// ListenPage serves the page that plays a room's broadcast, or is nil in a binary without the web app. Any site may
// embed it. The handler is safe for concurrent use.
func ListenPage() http.Handler {
	content, err := dist.ReadFile("dist/app/" + listenName)
	if err != nil {
		return nil
	}
	return newListenPage(content)
}

func newListenPage(content []byte) http.Handler {
	page := newAsset(listenName, inMemory(content))
	page.cacheControl = "no-store" // its URL has a secret, and is a stream for other clients
	policy := strings.Join([]string{
		"default-src 'none'",
		"script-src " + inlineHash(content, "script"),
		"style-src " + inlineHash(content, "style"),
		"connect-src 'self'",
		"img-src 'self'",
		"media-src 'self' blob: mediastream:",
		"base-uri 'none'",
		"form-action 'none'",
	}, "; ")
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		header := w.Header()
		header.Set("Content-Security-Policy", policy)
		header.Set("Permissions-Policy", "microphone=(), camera=(), geolocation=()")
		header.Set("Referrer-Policy", "no-referrer")
		header.Set("X-Content-Type-Options", "nosniff")
		header.Set("X-Robots-Tag", "noindex")
		page.serve(w, r)
	})
}

// inlineHash returns the CSP source that allows the first element with a tag, which must have no attributes.
func inlineHash(page []byte, tag string) string {
	_, text, _ := bytes.Cut(page, []byte("<"+tag+">"))
	text, _, _ = bytes.Cut(text, []byte("</"+tag+">"))
	sum := sha256.Sum256(text)
	return "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
}
