package web

import (
	"net/http"
	"regexp"
	"strings"
)

// appHandler serves the single-page app.
type appHandler struct {
	index  *asset
	assets map[string]*asset // by path without the leading slash; never changed
	// frameAncestors returns the CSP frame-ancestors sources.
	frameAncestors func() []string
}

// isComponent reports whether a file is the script that defines <hubbub-room> for other sites, or is loaded by it.
func isComponent(name string) bool {
	return name == "hubbub-room.js" || strings.HasPrefix(name, "assets/hubbub-room-")
}

func (p appHandler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	p.setSecurityHeaders(w.Header(), r)
	if r.Method != http.MethodGet && r.Method != http.MethodHead {
		w.Header().Set("Allow", "GET, HEAD")
		http.Error(w, "method not allowed", http.StatusMethodNotAllowed)
		return
	}
	name := strings.TrimPrefix(r.URL.Path, "/")
	if isAppRoute(name) {
		p.index.serve(w, r)
		return
	}
	if a, ok := p.assets[name]; ok {
		if isComponent(name) {
			// Cross-origin module scripts require CORS (HTML, "fetch a single module script").
			w.Header().Set("Access-Control-Allow-Origin", "*")
		}
		a.serve(w, r)
		return
	}
	http.NotFound(w, r)
}

// isAppRoute reports whether path is a client-side route: the root, r/NAME, c/ID or join. The app itself reports
// invalid names.
func isAppRoute(path string) bool {
	kind, name, isPart := strings.Cut(path, "/")
	if !isPart {
		return path == "" || path == "join"
	}
	name = strings.TrimSuffix(name, "/") // which some programs add to a link
	return (kind == "r" || kind == "c") && name != "" && !strings.Contains(name, "/")
}

// plainHost matches a Host header that is safe to put in a CSP.
var plainHost = regexp.MustCompile(`^([A-Za-z0-9.-]+|\[[0-9A-Fa-f:.]+\])(:[0-9]{1,5})?$`)

// setSecurityHeaders restricts the app to its own origin, the allowed frame ancestors, and the microphone and camera.
// In an iframe, the embedding page must grant these too.
func (p appHandler) setSecurityHeaders(header http.Header, r *http.Request) {
	connect := "'self' blob:" // a recording that is listened to before it is sent is a blob:
	if plainHost.MatchString(r.Host) {
		// Safari before 15.4 does not count WebSockets as 'self'.
		connect += " ws://" + r.Host + " wss://" + r.Host
	}
	header.Set("Content-Security-Policy", strings.Join([]string{
		"default-src 'self'",
		// Noise suppression runs in WebAssembly. This keyword allows it without eval (Content Security Policy Level 3,
		// section 4.4).
		"script-src 'self' 'wasm-unsafe-eval'",
		"worker-src 'self' blob:", // the encryption worker is inlined, so that it outlasts an upgrade
		"connect-src " + connect,
		"img-src 'self' data: blob:", // previews of images to upload
		"media-src 'self' blob: mediastream:",
		"object-src 'none'",
		"base-uri 'none'",
		"form-action 'self'",
		strings.Join(append([]string{"frame-ancestors 'self'"}, p.frameAncestors()...), " "),
	}, "; "))
	header.Set("Permissions-Policy", "microphone=(self), camera=(self), geolocation=()")
	header.Set("Referrer-Policy", "same-origin") // a room's link is an invitation: not for other sites to see
	header.Set("X-Content-Type-Options", "nosniff")
	header.Set("Cross-Origin-Resource-Policy", "same-origin")
	if r.TLS != nil || r.Header.Get("X-Forwarded-Proto") == "https" {
		// On an insecure origin browsers ignore it, with an error in the console.
		header.Set("Cross-Origin-Opener-Policy", "same-origin")
	}
}
