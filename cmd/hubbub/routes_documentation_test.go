package main

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/api/spec"
	"hubbub/test/helpers/cli"
	"hubbub/test/helpers/prose"
)

var (
	// routeSpan matches a span that begins with a path, with or without a method.
	routeSpan = regexp.MustCompile(`^((?:[A-Z]+ )?/[^\s?#]*)`)
	// routeURL matches the path of a URL on the servers of the examples, or behind a variable that holds one.
	routeURL = regexp.MustCompile(`(?:voice\.example\.org(?::\d+)?|(?:127\.0\.0\.1|localhost):808[01]|` +
		`\$\{?(?i:\w*(?:url|server|hubbub))\}?)(/[\w/.{}$%-]*[\w/}])`)
	// localPath matches the paths of files and of other machines' folders.
	localPath = regexp.MustCompile(`^/(bin|data|dev|etc|home|mnt|opt|proc|run|srv|tmp|usr|var)(/|$)`)
	// routeVariable matches a path element that stands for a value.
	routeVariable = regexp.MustCompile(`\$?\{[^}]*\}|\$\w+`)
)

// routeTable tells which requests a server has a handler for.
type routeTable struct {
	server *cli.Server
	// declared has the routes under /v1/. A request could not tell a missing route from a missing file or room.
	declared *http.ServeMux
	patterns []string
}

func newRouteTable(t *testing.T) routeTable {
	t.Helper()
	var described struct {
		Paths map[string]map[string]json.RawMessage `json:"paths"`
	}
	require.NoError(t, json.Unmarshal([]byte(spec.OpenAPI), &described)) // generated from the modules' routes
	table := routeTable{server: cli.StartServer(t, nil, newHook(t).arguments()...), declared: http.NewServeMux()}
	for path, operations := range described.Paths {
		for method := range operations {
			table.declared.Handle(strings.ToUpper(method)+" "+path, http.NotFoundHandler())
		}
		table.patterns = append(table.patterns, path)
	}
	return table
}

// has reports whether a route, such as "GET /v1/rooms", exists. A path alone may have any method, and may be the
// beginning of others if it ends with a slash.
func (rt routeTable) has(t *testing.T, route string) bool {
	t.Helper()
	methods := []string{http.MethodGet, http.MethodPost, http.MethodPut, http.MethodPatch, http.MethodDelete}
	path := strings.TrimRight(route, "…*")
	if method, rest, found := strings.Cut(path, " "); found {
		methods, path = []string{method}, rest
	} else if strings.HasSuffix(path, "/") &&
		slices.ContainsFunc(rt.patterns, func(pattern string) bool { return strings.HasPrefix(pattern, path) }) {
		return true
	}
	path = routeVariable.ReplaceAllString(path, "x")
	if path == "/r/" || path == "/c/" {
		path += "x"
	}
	// No route of the admin listener takes TRACE, so it lists a path's methods without running a handler.
	admin, _ := cli.Ask(t, http.MethodTrace, rt.server.Admin+path, nil, "")
	return slices.ContainsFunc(methods, func(method string) bool {
		if _, pattern := rt.declared.Handler(httptest.NewRequest(method, path, http.NoBody)); pattern != "" {
			return true
		}
		if strings.Contains(admin.Header.Get("Allow"), method) || admin.Header.Get("Location") == path+"/" {
			return true
		}
		if method != http.MethodGet || strings.HasPrefix(path, "/v1/") && path != "/v1/signal" {
			return false
		}
		status, _ := cli.Get(t, rt.server.URL+path)
		return status != http.StatusNotFound || isAppFile(t, path)
	})
}

// isAppFile reports whether the web app's build has a file, which a binary without the app does not serve.
func isAppFile(t *testing.T, path string) bool {
	t.Helper()
	return path == "/hubbub-room.js" || path == "/assets/" ||
		slices.Contains(prose.Files(t, `^web/app/public/`), "web/app/public"+path)
}

func TestDocumentedRoutesExist(t *testing.T) {
	t.Parallel()
	routes := newRouteTable(t)
	check := prose.Check(func(page prose.Page) (faults []prose.Fault) {
		named := page.Find(routeURL)
		for _, span := range page.Spans {
			named = append(named, span.Find(routeSpan)...)
		}
		for _, route := range named {
			if !localPath.MatchString(route.Text) && !routes.has(t, route.Text) {
				faults = append(faults, route.Fault("is not a route of the server"))
			}
		}
		return faults
	})
	check.Try(t, "docs/operate/monitoring.md", prose.Examples{
		"`GET /v1/files/ID/mix`, `POST /v1/whip/{room}`, `/v1/remote/`, `/v1/signal` and `/r/NAME#k=KEY`": "",
		"`/debug/cluster`, `/debug/pprof/profile`, `PUT /debug/webhooks/NAME` and `/etc/hubbub`":          "",

		"`/api/rooms`":         "/api/rooms",
		"`/health`":            "/health",
		"`POST /metrics`":      "POST /metrics",
		"`DELETE /v1/rooms`":   "DELETE /v1/rooms",
		"`GET /v1/files/ID/x`": "GET /v1/files/ID/x",
		"```sh\ncurl https://voice.example.org/v1/room?a=b\n```": "/v1/room",
	})
	check.Run(t, prose.Current(t), prose.Exceptions{
		"POST /v1/audio/transcriptions": "of the speech-to-text service",
		"/inference":                    "of the speech-to-text service",
		"/transcriptions":               "of the speech-to-text service",
		"/command":                      "a chat command",
		"/play":                         "a chat command",
		"/roll":                         "a chat command",
		"/w":                            "a chat command",
	})
}

// TestLinksOfEarlierReleasesAreServed covers the paths that v0.0.1, v0.0.2 and v0.0.3 print or show, and that
// users have stored in bookmarks, invitations, players and monitoring. Browsers do not send what follows #.
func TestLinksOfEarlierReleasesAreServed(t *testing.T) {
	t.Parallel()
	routes := newRouteTable(t)
	for _, path := range []string{"/", "/r/tea", "/r/%E8%8C%B6", "/c/ID", "/join"} {
		response, _ := cli.Ask(t, http.MethodGet, routes.server.URL+path, nil, "")
		assert.Equal(t, http.StatusOK, response.StatusCode, path)
		assert.Contains(t, response.Header.Get("Content-Type"), "text/html", path)
	}
	for _, path := range []string{
		"/healthz", "/readyz", "/metrics", "/debug/pprof/", "/debug/cluster", "/debug/webhooks/",
	} {
		status, _ := cli.Get(t, routes.server.Admin+path)
		assert.Equal(t, http.StatusOK, status, path)
	}
	for _, route := range []string{
		"GET /v1/signal", "GET /v1/files/ID", "GET /v1/listen/ROOM", "POST /v1/whip/ROOM", "POST /v1/whep/ROOM",
		"POST /v1/remote/press", "GET /v1/account/provider", "POST /v1/account/provider/logout",
	} {
		assert.True(t, routes.has(t, route), route)
	}
}
