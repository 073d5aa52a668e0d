package cluster

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os/exec"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/testclient"
	"hubbub/test/wait"
)

var errHandshake = errors.New("the proxy refused a handshake")

// visit joins a room through the proxy from the given client IP.
func (p *proxy) visit(t *testing.T, from, token, room string, header http.Header) (client.ConnectResult, error) {
	t.Helper()
	at := testclient.Endpoint{URL: p.origin(), Header: header, NetDial: p.dial(from)}
	visitor, err := at.Dial(wait.Context(t), t, client.Options{Header: http.Header{"Origin": {p.origin()}}, TLS: p.tls})
	if err != nil {
		return client.ConnectResult{}, fmt.Errorf("%w: %w", errHandshake, err)
	}
	hello, err := visitor.Connect(wait.Context(t), client.ConnectParams{Name: "ada", Token: token})
	if err == nil {
		err = visitor.TryJoin(room)
	}
	return hello, err
}

// wantKnown connects through a proxy and checks the client IP that the node records.
func (c *cluster) wantKnown(t *testing.T, p *proxy, token string, header http.Header) {
	t.Helper()
	from := c.local.Host(77)
	hello, err := p.visit(t, from, token, "tea", header)
	require.NoError(t, err)
	wait.Until(t, hello.Node+" writes down who has joined", func() bool {
		for line := range strings.Lines(c.named(hello.Node).Log()) {
			if strings.Contains(line, `"msg":"joined"`) && strings.Contains(line, `"user":"`+hello.User.ID+`"`) {
				assert.Contains(t, line, `"address":"`+from+`"`)
				return true
			}
		}
		return false
	})
}

var (
	trusting = []string{"--trusted-proxies", proxySource}
	forged   = http.Header{"X-Forwarded-For": {"198.51.100.7"}, "X-Real-Ip": {"198.51.100.7"}}
)

func TestClientIPBehindProxies(t *testing.T) {
	t.Parallel()
	eachProxy(t, func(t *testing.T, start starter) {
		c := begin(t, layout{nodes: 2, args: trusting})
		inner := start(c, place{last: 30, second: true}, c.members[0].listens(), c.members[1].listens())
		outer := start(c, place{last: 31}, inner.address())
		direct := &proxy{ip: c.members[0].address, port: httpPort} // forwarding headers are not trusted on direct connections
		for _, p := range []*proxy{inner, outer, direct} {
			for _, header := range []http.Header{nil, forged} {
				c.wantKnown(t, p, token(t, testclient.Unique("ada"), "speaker"), header)
			}
			status, page := p.get(t, c.local.Host(77), "/")
			assert.Equal(t, http.StatusOK, status)
			assert.Contains(t, page, "<html")
		}
	})
}

// The file exceeds nginx's default body limit and is sent over HTTP/2.
func TestPeopleTalkAndSendFilesThroughProxiesByHTTPS(t *testing.T) {
	t.Parallel()
	eachProxy(t, func(t *testing.T, start starter) {
		c := begin(t, layout{nodes: 1, args: trusting})
		p := start(c, place{last: 30, secure: true}, c.members[0].listens())
		ada := token(t, "ada", "speaker")
		c.wantKnown(t, p, ada, forged)

		requests := client.HTTP{URL: p.origin(), Token: ada, Client: p.http(t, c.local.Host(77)), Header: forged}
		sent := make([]byte, 5<<20)
		_, _ = rand.Read(sent) // never fails
		id, err := requests.Upload(wait.Context(t), "noise.bin", bytes.NewReader(sent))
		require.NoError(t, err)
		file, err := requests.Download(wait.Context(t), id)
		require.NoError(t, err)
		got, err := io.ReadAll(file)
		require.NoError(t, errors.Join(err, file.Close()))
		assert.True(t, bytes.Equal(got, sent), "uploaded %d bytes, downloaded %d", len(sent), len(got))
	})
}

func TestProxiesSendNobodyToANodeThatDrainsOrIsDead(t *testing.T) {
	t.Parallel()
	eachProxy(t, func(t *testing.T, start starter) {
		// Caddy does not retry error responses on another node, so the client does.
		mayRefuse := strings.HasSuffix(t.Name(), "caddy")
		c := begin(t, layout{nodes: 3, args: []string{"--drain-timeout=1h"}})
		drains, dead, sound := c.members[0], c.members[1], c.members[2]
		p := start(c, place{last: 30}, drains.listens(), dead.listens(), sound.listens())
		stubborn := c.someone(t, "stubborn").stay(drains, testclient.Unique("room"))
		require.NoError(t, dead.Kill())
		require.NoError(t, drains.terminate())
		wait.Until(t, "the node drains", func() bool { return !drains.ready() })
		for range 10 { // the one that drains has the fewest connections of all
			wait.Until(t, "a client connects", func() bool {
				hello, err := p.visit(t, c.local.Host(77), token(t, testclient.Unique("ada"), "speaker"), "tea", nil)
				if errors.Is(err, errHandshake) && mayRefuse {
					return false
				}
				require.NoError(t, err)
				require.Equal(t, sound.name, hello.Node)
				return true
			})
		}
		stubborn.leave()
		assert.NoError(t, drains.Wait(wait.Timeout))
	})
}

// TestOneServerBehindAProxyHasOneSetting follows the examples for an existing proxy.
func TestOneServerBehindAProxyHasOneSetting(t *testing.T) {
	t.Parallel()
	eachProxy(t, func(t *testing.T, start starter) {
		c := begin(t, layout{})
		server, data := &node{name: "alone", address: c.local.Host(1)}, t.TempDir()
		p := start(c, place{last: 30, secure: true, alone: true}, server.listens())
		server.args = []string{"--data", data, "--public-url", p.origin()}
		require.NoError(t, server.start())
		c.members = []*node{server}
		t.Cleanup(func() { assert.NoError(t, server.Stop()) }) // before its data are removed
		url, err := server.Ready(wait.Timeout)
		require.NoError(t, err)
		require.Equal(t, p.origin(), url)

		var home struct{ Guests, Passkeys bool }
		_, body := p.get(t, c.local.Host(77), "/v1/home")
		require.NoError(t, json.Unmarshal([]byte(body), &home))
		require.False(t, home.Guests, "foreign origins are rejected")
		require.True(t, home.Passkeys)

		_, err = p.visit(t, c.local.Host(77), "", "tea", nil)
		testclient.WantError(t, err, http.StatusUnauthorized)
		link, err := exec.Command(serverBinary, "invite", "tea", "--data", data).Output()
		require.NoError(t, err)
		address, token, _ := strings.Cut(strings.TrimSpace(string(link)), "#token=")
		require.Equal(t, p.origin()+"/r/tea", address)
		c.wantKnown(t, p, token, nil)
	})
}

// standIn mimics a node during a database outage: 503 for images, otherwise 200.
func standIn(t *testing.T, ip string) (address string) {
	t.Helper()
	handler := http.NewServeMux()
	handler.HandleFunc("/v1/pictures/", func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, "database unavailable", http.StatusServiceUnavailable)
	})
	handler.HandleFunc("/", func(http.ResponseWriter, *http.Request) {})
	for _, port := range []int{adminPort, httpPort} {
		address = net.JoinHostPort(ip, strconv.Itoa(port))
		l, err := net.Listen("tcp", address)
		require.NoError(t, err)
		server := &http.Server{Handler: handler}
		go func() { _ = server.Serve(l) }()
		t.Cleanup(func() { _ = server.Close() })
	}
	return address
}

func TestProxiesKeepRoutingDuringDependencyOutage(t *testing.T) {
	t.Parallel()
	eachProxy(t, func(t *testing.T, start starter) {
		c := begin(t, layout{})
		p := start(c, place{last: 30}, standIn(t, c.local.Host(1)), standIn(t, c.local.Host(2)), standIn(t, c.local.Host(3)))
		for range 10 {
			status, _ := p.get(t, c.local.Host(77), "/v1/pictures/one")
			require.Equal(t, http.StatusServiceUnavailable, status)
			status, _ = p.get(t, c.local.Host(77), "/")
			require.Equal(t, http.StatusOK, status, "the web app, after an avatar that the nodes rejected")
		}
	})
}
