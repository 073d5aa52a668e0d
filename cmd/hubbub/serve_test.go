package main

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/cli"
	"hubbub/test/helpers/wait"
)

// handshake opens a WebSocket with an optional Origin and returns the response status.
func handshake(s *cli.Server, origin, host string) (*websocket.Conn, int) {
	s.Helper()
	header := http.Header{"Origin": {origin}, "Host": {host}}
	maps.DeleteFunc(header, func(_ string, values []string) bool { return values[0] == "" })
	dialer := websocket.Dialer{Subprotocols: []string{"hubbub.v1"}}
	ws, response, err := dialer.DialContext(wait.Context(s), s.WebSocket(), header)
	require.NotNil(s, response, "%v", err)
	if err == nil {
		s.Cleanup(func() { _ = ws.Close() })
	}
	return ws, response.StatusCode
}

// admits reports whether an origin may connect. Others must get 403.
func admits(s *cli.Server, origin string) bool {
	s.Helper()
	_, status := handshake(s, origin, "")
	assert.Contains(s, []int{http.StatusSwitchingProtocols, http.StatusForbidden}, status, origin)
	return status == http.StatusSwitchingProtocols
}

func TestServe(t *testing.T) {
	t.Parallel()
	s := cli.StartServer(t, nil, "--media-ip=127.0.0.1", "--lanes=2")
	for _, path := range []string{"/", "/r/lobby"} {
		status, body := cli.Get(t, s.URL+path)
		assert.Equal(t, http.StatusOK, status, path)
		assert.Contains(t, body, "<html", path)
	}
	for _, path := range []string{"/metrics", "/healthz", "/debug/pprof/", "/debug/cluster"} {
		status, _ := cli.Get(t, s.URL+path)
		assert.Equal(t, http.StatusNotFound, status, "%s is on the public address", path)
	}
	s.Guest(t, "Ana")

	assert.Contains(t, s.OwnersLink(), s.URL+"/join#")
	lines := slices.Collect(strings.Lines(s.Stdout.String()))
	require.Len(t, lines, 3, "one for the media, one with the address, and one with the owner's link")
	assert.Contains(t, lines[0], "Media (audio and video): 127.0.0.1 (UDP and TCP, ports ")
	assert.Contains(t, lines[1], "http://127.0.0.1:")
	assert.Contains(t, s.Logged(), "guest", "a warning")
	assert.NotContains(t, s.Logged(), "--turn-listen", "a hint for servers behind a proxy")
}

func TestAdmin(t *testing.T) {
	t.Parallel()
	s := cli.StartServer(t, nil, "--node=one")
	s.Guest(t, "Ana").In("tea")
	for path, want := range map[string]int{
		"/healthz": 200, "/readyz": 200, "/metrics": 200,
		"/debug/pprof/": 200, "/debug/pprof/goroutine?debug=1": 200, "/debug/pprof/cmdline": 404,
	} {
		status, _ := cli.Get(t, s.Admin+path)
		assert.Equal(t, want, status, path)
	}
	_, body := cli.Get(t, s.Admin+"/metrics")
	for _, metric := range []string{"go_goroutines ", "process_resident_memory_bytes ", "hubbub_connections 1"} {
		assert.Contains(t, body, "\n"+metric)
	}

	_, body = cli.Get(t, s.Admin+"/debug/cluster")
	var view struct {
		Node    string
		Members []struct{ Name, Boot, Addr, State string }
	}
	require.NoError(t, json.Unmarshal([]byte(body), &view), body)
	assert.Equal(t, "one", view.Node)
	require.Len(t, view.Members, 1)
	m := view.Members[0]
	assert.Equal(t, []string{"one", s.URL, "alive"}, []string{m.Name, "http://" + m.Addr, m.State})
	assert.NotEmpty(t, m.Boot)

	assert.Regexp(t, `\ntea +one `, runHere(t, nil, "where", "tea", "--admin", s.Admin).Printed(t))
	assert.Regexp(t, `\none \(queried\) +alive `, runHere(t, nil, "nodes", "--admin", s.Admin).Printed(t))
}

func TestAPIKeysRejectGuestsAndAcceptTokens(t *testing.T) {
	t.Parallel()
	const key = "key:a secret of thirty-two bytes and more"
	s := cli.StartServer(t, []string{"HUBBUB_API_KEY=" + key})
	assert.Equal(t, client.CodeUnauthorized, s.ConnectErrorCode(t, client.ConnectParams{Name: "Ana"}))
	assert.NotRegexp(t, "guest|secret", s.Logged())
	cli.RunWithInput(t, t.TempDir(), "lost", "chat", s.URL, "--room=tea").WantRefusal(t, exitFailed,
		"authentication required")
	token := runHere(t, nil, "token", "--api-key="+key, "--user=ana", "--name=Ana").Printed(t)
	user := s.Connect(t, client.ConnectParams{Token: strings.TrimSpace(token)}).Hello.User
	assert.Equal(t, []string{"ana", "Ana"}, []string{user.ID, user.Name})
}

func TestWarnsAboutMissingFallbackBehindProxy(t *testing.T) {
	t.Parallel()
	const proxies, warning = "--trusted-proxies=127.0.0.1", "HTTPS-only networks"
	assert.Contains(t, cli.StartServer(t, nil, proxies, "--websocket-voice=off").Logged(), warning)
	assert.NotContains(t, cli.StartServer(t, nil, proxies).Logged(), warning)
}

func TestAllowGuestsBeyondLoopback(t *testing.T) {
	t.Parallel()
	s := cli.StartServer(t, nil, "--listen=0.0.0.0:0", "--allow-guests")
	assert.Contains(t, s.URL, "http://127.0.0.1:")
	s.Guest(t, "Ana")
	assert.Contains(t, s.Logged(), "guest", "a warning")
}

func TestOrigin(t *testing.T) {
	t.Parallel()
	s := cli.StartServer(t, nil, "--origin=https://one.example", "--origin=https://two.example:8443")
	origins := map[string]bool{
		"": true, s.URL: true, "https://one.example": true, "https://two.example:8443": true,
		"https://two.example": false, "https://three.example": false, "null": false,
	}
	for origin, allowed := range origins {
		assert.Equal(t, allowed, admits(s, origin), origin)
	}
	s.Signal(syscall.SIGTERM)
	for _, refused := range []string{"https://two.example", "https://three.example"} {
		assert.Equal(t, 1, strings.Count(s.Logged(), "--public-url="+refused+"."), s.Logged())
	}
}

// Like Apache, the proxy sends the upstream address as Host and does not indicate HTTPS.
func TestOneSettingForAServerBehindAProxy(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	s := cli.StartServer(t, nil, "--public-url=voice.example.org/", "--media-ip=127.0.0.1", "--data="+data)
	assert.Equal(t, "https://voice.example.org", s.URL)
	assert.Contains(t, s.OwnersLink(), s.URL+"/join#")
	assert.Contains(t, s.Invitation(), s.URL+"/r/veranda#token=")
	listening := s.Await(&s.Stderr, `"listen":"([^"]+)"`)
	s.URL = "http://" + listening
	for host, passkeys := range map[string]bool{listening: true, "voice.example.org": true, "192.0.2.1": false} {
		response, home := cli.Ask(t, http.MethodGet, s.URL+"/v1/home",
			http.Header{"Host": {host}, "X-Forwarded-For": {"203.0.113.7"}}, "")
		assert.Equal(t, http.StatusOK, response.StatusCode, host)
		assert.Contains(t, home, `"guests":false`, host)
		assert.Equal(t, passkeys, strings.Contains(home, `"passkeys":true`), host)
	}
	assert.True(t, admits(s, "https://voice.example.org"))
	assert.Contains(t, cli.Run(t, nil, "invite", "tea", "--data="+data).Stdout,
		"https://voice.example.org/r/tea#token=")
}

func TestStartupLinkOpensNoPrivateRoom(t *testing.T) {
	t.Parallel()
	flags := []string{"--public-url=voice.example.org", "--media-ip=127.0.0.1", "--data=" + t.TempDir()}
	s := cli.StartServer(t, nil, flags...)
	_, token, _ := strings.Cut(s.Invitation(), "#token=")
	s.URL = "http://" + s.Await(&s.Stderr, `"listen":"([^"]+)"`)
	guest := s.Connect(t, client.ConnectParams{Token: token, Name: "Gus"}).In("veranda")
	guest.MustLeaveRoom()

	s.Owner(t, s.OwnersLink()).MustMakeRoom("veranda", client.RoomSettings{Enter: new("invited")})
	assert.Equal(t, http.StatusForbidden, guest.ErrorCode("join", map[string]any{"room": "veranda"}))
	s.Signal(syscall.SIGTERM)

	s = cli.StartServer(t, nil, flags...)
	s.Signal(syscall.SIGTERM)
	assert.NotContains(t, s.Stdout.String(), "#token=")
}

func TestSignalsShutDown(t *testing.T) {
	t.Parallel()
	for _, sig := range []syscall.Signal{syscall.SIGTERM, syscall.SIGINT} {
		s := cli.StartServer(t, nil)
		ana := s.Guest(t, "Ana")
		assert.Zero(t, s.Signal(sig), "exit code after %s", sig)
		ana.WantClosed(1012)
	}
}

// TestShutdownDespiteOpenConnections has clients that neither answer the close frame nor hang up, and
// one that never finished its request.
func TestShutdownDespiteOpenConnections(t *testing.T) {
	t.Parallel()
	s := cli.StartServer(t, nil)
	ws, _ := handshake(s, "", "")
	require.NoError(t, ws.WriteMessage(websocket.TextMessage,
		[]byte(`{"jsonrpc":"2.0","id":1,"method":"connect","params":{"name":"Ana"}}`)))
	_, _, err := ws.ReadMessage()
	require.NoError(t, err)
	half, err := net.Dial("tcp", strings.TrimPrefix(s.URL, "http://"))
	require.NoError(t, err)
	defer half.Close() //nolint:errcheck // nothing to lose
	_, err = io.WriteString(half, "GET / HTTP/1.1\r\nHost: ")
	require.NoError(t, err)
	require.NoError(t, s.Cmd.Process.Signal(syscall.SIGTERM))
	wait.Until(t, "/readyz is 503", func() bool {
		status, _ := cli.Get(t, s.Admin+"/readyz")
		return status == http.StatusServiceUnavailable
	})
	assert.Zero(t, s.End().Code)
}

func TestPortInUse(t *testing.T) {
	t.Parallel()
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer taken.Close() //nolint:errcheck // nothing to lose
	for _, flag := range []string{"--listen", "--admin-listen"} {
		cli.Run(t, nil, cli.Serving("--data=memory", flag+"="+taken.Addr().String())...).
			WantRefusal(t, exitFailed, flag,
				"in use")
	}
	media, err := net.ListenPacket("udp", "127.0.0.1:0")
	require.NoError(t, err)
	defer media.Close() //nolint:errcheck // nothing to lose
	port := fmt.Sprint("--media-port=", media.LocalAddr().(*net.UDPAddr).Port)
	cli.Run(t, nil, cli.Serving("--data=memory", "--media-ip=127.0.0.1", port)...).WantRefusal(t, exitFailed,
		"--media-port")
}

// A node with seed peers prints the ready line only when /readyz succeeds.
func TestReadyLineMatchesReadiness(t *testing.T) {
	t.Parallel()
	s := cli.LaunchServer(t, nil, "--cluster-listen=127.0.0.1:0", "--cluster-join="+cli.ClosedAddress(t),
		"--cluster-key="+aClusterKey)
	status, _ := cli.Get(t, s.Admin+"/readyz")
	assert.Equal(t, http.StatusServiceUnavailable, status)
	assert.NotContains(t, s.Stdout.String(), "ready")
}
