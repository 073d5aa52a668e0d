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

	"github.com/gorilla/websocket"
	"github.com/pion/rtp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/sfu/transport/ws"
	"hubbub/signaling/client"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// The last bytes of the loopback addresses in these tests. The nodes have 1, 2 and 3.
const (
	proxyHost      = 30
	outerProxyHost = 31
	clientHost     = 77
)

var errHandshake = errors.New("the proxy refused a handshake")

// join joins a room through the proxy from the given client IP.
func (p *proxy) join(t *testing.T, from, token, room string, header http.Header) (client.ConnectResult, error) {
	t.Helper()
	endpoint := testclient.Endpoint{URL: p.origin(), Header: header, NetDial: p.dial(from)}
	conn, err := endpoint.Dial(wait.Context(t), t,
		client.Options{Header: http.Header{"Origin": {p.origin()}}, TLS: p.tls})
	if err != nil {
		return client.ConnectResult{}, fmt.Errorf("%w: %w", errHandshake, err)
	}
	hello, err := conn.Connect(wait.Context(t), client.ConnectParams{Name: "ada", Token: token})
	if err == nil {
		err = conn.TryJoin(room)
	}
	return hello, err
}

// wantClientIP connects through a proxy and checks the client IP that the node records.
func (c *cluster) wantClientIP(t *testing.T, p *proxy, token string, header http.Header) {
	t.Helper()
	from := c.local.Host(clientHost)
	hello, err := p.join(t, from, token, "tea", header)
	require.NoError(t, err)
	wait.Until(t, hello.Node+" logs the join", func() bool {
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
	trustProxy     = []string{"--trusted-proxies", proxySource}
	spoofedHeaders = http.Header{"X-Forwarded-For": {"198.51.100.7"}, "X-Real-Ip": {"198.51.100.7"}}
)

func TestClientIPBehindProxies(t *testing.T) {
	t.Parallel()
	eachProxy(t, func(t *testing.T, start proxyStarter) {
		c := startCluster(t, clusterConfig{nodes: 2, args: trustProxy})
		inner := start(c, proxyConfig{host: proxyHost, behindProxy: true}, c.members[0].httpAddress(),
			c.members[1].httpAddress())
		outer := start(c, proxyConfig{host: outerProxyHost}, inner.address())
		direct := &proxy{
			ip:   c.members[0].address,
			port: httpPort,
		} // forwarding headers are not trusted on direct connections
		for _, p := range []*proxy{inner, outer, direct} {
			for _, header := range []http.Header{nil, spoofedHeaders} {
				c.wantClientIP(t, p, token(t, testclient.Unique("ada"), "speaker"), header)
			}
			status, page := p.get(t, c.local.Host(clientHost), "/")
			assert.Equal(t, http.StatusOK, status)
			assert.Contains(t, page, "<html")
		}
	})
}

// The file exceeds nginx's default body limit and is sent over HTTP/2.
func TestProxiesForwardWebSocketsAndUploadsOverHTTPS(t *testing.T) {
	t.Parallel()
	eachProxy(t, func(t *testing.T, start proxyStarter) {
		c := startCluster(t, clusterConfig{nodes: 1, args: trustProxy})
		p := start(c, proxyConfig{host: proxyHost, secure: true}, c.members[0].httpAddress())
		ada := token(t, "ada", "speaker")
		c.wantClientIP(t, p, ada, spoofedHeaders)

		requests := client.HTTP{
			URL:    p.origin(),
			Token:  ada,
			Client: p.http(t, c.local.Host(clientHost)),
			Header: spoofedHeaders,
		}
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

func TestProxiesSkipDrainingAndDeadNodes(t *testing.T) {
	t.Parallel()
	eachProxy(t, func(t *testing.T, start proxyStarter) {
		// Caddy does not retry error responses on another node, so the client does.
		mayRefuse := strings.HasSuffix(t.Name(), "caddy")
		c := startCluster(t, clusterConfig{nodes: 3, args: []string{"--drain-timeout=1h"}})
		draining, dead, healthy := c.members[0], c.members[1], c.members[2]
		p := start(c, proxyConfig{host: proxyHost}, draining.httpAddress(), dead.httpAddress(), healthy.httpAddress())
		holdout := c.newPerson(t, "stubborn").joinIgnoringDrain(draining, testclient.Unique("room"))
		require.NoError(t, dead.Kill())
		require.NoError(t, draining.terminate())
		wait.Until(t, "the node is draining", func() bool { return !draining.ready() })
		for range 10 { // the draining node has the fewest connections
			wait.Until(t, "a client connects", func() bool {
				hello, err := p.join(t, c.local.Host(clientHost), token(t, testclient.Unique("ada"), "speaker"), "tea",
					nil)
				if errors.Is(err, errHandshake) && mayRefuse {
					return false
				}
				require.NoError(t, err)
				require.Equal(t, healthy.name, hello.Node)
				return true
			})
		}
		holdout.leave()
		assert.NoError(t, draining.Wait(wait.Timeout))
	})
}

func TestProxiesUseARestartedNodeAgain(t *testing.T) {
	t.Parallel()
	eachProxy(t, func(t *testing.T, start proxyStarter) {
		hasHealthChecks := strings.HasSuffix(t.Name(), "caddy")
		c := startCluster(t, clusterConfig{nodes: 2})
		restarted, other := c.members[0], c.members[1]
		p := start(c, proxyConfig{host: proxyHost}, restarted.httpAddress(), other.httpAddress())
		connect := func() (node string) {
			wait.Until(t, "a client connects", func() bool {
				user := token(t, testclient.Unique("ada"), "speaker")
				hello, err := p.join(t, c.local.Host(clientHost), user, testclient.Unique("room"), nil)
				if errors.Is(err, errHandshake) && hasHealthChecks {
					return false
				}
				require.NoError(t, err)
				node = hello.Node
				return true
			})
			return node
		}
		loadPage := func() {
			status, _ := p.get(t, c.local.Host(clientHost), "/")
			assert.Equal(t, http.StatusOK, status)
		}
		restarted.drain(t)
		for range 2 { // the proxy tries the stopped node at least once
			require.Equal(t, other.name, connect())
			loadPage()
		}
		c.startAgain(t, restarted)
		require.NoError(t, c.awaitConvergence())
		require.NoError(t, other.Kill())
		for range 5 {
			assert.Equal(t, restarted.name, connect())
			loadPage()
		}
	})
}

// TestStandaloneBehindProxyNeedsOnlyPublicURL follows the examples for an existing proxy.
func TestStandaloneBehindProxyNeedsOnlyPublicURL(t *testing.T) {
	t.Parallel()
	eachProxy(t, func(t *testing.T, start proxyStarter) {
		c := startCluster(t, clusterConfig{})
		server, data := &node{name: "alone", address: c.local.Host(1)}, t.TempDir()
		p := start(c, proxyConfig{host: proxyHost, secure: true, standalone: true}, server.httpAddress())
		server.args = []string{"--data", data, "--public-url", p.origin()}
		require.NoError(t, server.start())
		c.members = []*node{server}
		t.Cleanup(func() { assert.NoError(t, server.Stop()) }) // before its data directory is removed
		url, err := server.Ready(wait.Timeout)
		require.NoError(t, err)
		require.Equal(t, p.origin(), url)

		var home struct{ Guests, Passkeys bool }
		_, body := p.get(t, c.local.Host(clientHost), "/v1/home")
		require.NoError(t, json.Unmarshal([]byte(body), &home))
		require.False(t, home.Guests, "guests are admitted")
		require.True(t, home.Passkeys)

		_, err = p.join(t, c.local.Host(clientHost), "", "tea", nil)
		testclient.WantError(t, err, http.StatusUnauthorized)
		link, err := exec.Command(serverBinary, "invite", "tea", "--data", data).Output()
		require.NoError(t, err)
		address, token, _ := strings.Cut(strings.TrimSpace(string(link)), "#token=")
		require.Equal(t, p.origin()+"/r/tea", address)
		c.wantClientIP(t, p, token, nil)
	})
}

// startDegradedNode mimics a node during a database outage: 503 for images, otherwise 200.
func startDegradedNode(t *testing.T, ip string) (address string) {
	t.Helper()
	handler := http.NewServeMux()
	handler.HandleFunc("/v1/pictures/", func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, "database unavailable", http.StatusServiceUnavailable)
	})
	handler.HandleFunc("/", func(http.ResponseWriter, *http.Request) {})
	return startFakeNode(t, ip, handler)
}

// startFakeNode serves a handler on a node's client and admin ports.
func startFakeNode(t *testing.T, ip string, handler http.Handler) (address string) {
	t.Helper()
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

// Caddy needs no such rule, since its health checks take a draining node out.
func TestNginxProxyRetriesListenersAndStreamsOnTheNextNode(t *testing.T) {
	t.Parallel()
	c := startCluster(t, clusterConfig{})
	refuse := func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusServiceUnavailable) }
	echo := func(w http.ResponseWriter, r *http.Request) { _, _ = io.Copy(w, r.Body) }
	p := startNginx(t, findNginx(t), c, proxyConfig{host: proxyHost}, []string{
		startFakeNode(t, c.local.Host(1), http.HandlerFunc(refuse)),
		startFakeNode(t, c.local.Host(2), http.HandlerFunc(echo)),
	})
	for range 4 {
		status, _ := p.get(t, c.local.Host(clientHost), "/v1/listen/tea/events")
		require.Equal(t, http.StatusOK, status)
	}
	for range 4 {
		response, err := p.http(t, c.local.Host(clientHost)).
			Post(p.origin()+"/v1/whep/tea", "application/sdp", strings.NewReader("v=0"))
		require.NoError(t, err)
		offer, err := io.ReadAll(response.Body)
		require.NoError(t, errors.Join(err, response.Body.Close()))
		require.Equal(t, "v=0", string(offer))
	}
}

func TestProxiesKeepRoutingDuringDependencyOutage(t *testing.T) {
	t.Parallel()
	eachProxy(t, func(t *testing.T, start proxyStarter) {
		c := startCluster(t, clusterConfig{})
		p := start(c, proxyConfig{host: proxyHost}, startDegradedNode(t, c.local.Host(1)),
			startDegradedNode(t, c.local.Host(2)), startDegradedNode(t, c.local.Host(3)))
		for range 10 {
			status, _ := p.get(t, c.local.Host(clientHost), "/v1/pictures/one")
			require.Equal(t, http.StatusServiceUnavailable, status)
			status, _ = p.get(t, c.local.Host(clientHost), "/")
			require.Equal(t, http.StatusOK, status, "the web app, after an avatar that the nodes rejected")
		}
	})
}

// startNodeOfRelease mimics a node whose page names a script that other releases lack.
func startNodeOfRelease(t *testing.T, ip, release string) (address string) {
	t.Helper()
	script := "/assets/index-" + release + ".js"
	handler := http.NewServeMux()
	handler.HandleFunc("/r/tea", func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, script) })
	for _, path := range []string{script, "/readyz"} {
		handler.HandleFunc(path, func(http.ResponseWriter, *http.Request) {})
	}
	return startFakeNode(t, ip, handler)
}

func TestProxiesServeWholeWebAppDuringRollingUpgrade(t *testing.T) {
	t.Parallel()
	eachProxy(t, func(t *testing.T, start proxyStarter) {
		c := startCluster(t, clusterConfig{})
		p := start(c, proxyConfig{host: proxyHost}, startNodeOfRelease(t, c.local.Host(1), "new"),
			startNodeOfRelease(t, c.local.Host(2), "old"), startNodeOfRelease(t, c.local.Host(3), "old"))
		for browser := range 20 {
			from := c.local.Host(clientHost + browser)
			status, script := p.get(t, from, "/r/tea")
			require.Equal(t, http.StatusOK, status)
			for range 3 {
				status, _ = p.get(t, from, script)
				require.Equal(t, http.StatusOK, status, script)
			}
			status, _ = p.get(t, from, "/assets/index-older.js")
			require.Equal(t, http.StatusNotFound, status)
		}
	})
}

// A load balancer gives the media WebSocket to the node with fewer connections, which is not that of the session.
func TestVoicePassesProxiesWithoutStickySessions(t *testing.T) {
	t.Parallel()
	eachProxy(t, func(t *testing.T, start proxyStarter) {
		c := startCluster(t, clusterConfig{nodes: 2, args: trustProxy})
		p := start(
			c,
			proxyConfig{host: proxyHost, secure: true},
			c.members[0].httpAddress(),
			c.members[1].httpAddress(),
		)
		endpoint := testclient.Endpoint{URL: p.origin(), NetDial: p.dial(c.local.Host(clientHost))}
		session, err := endpoint.Dial(wait.Context(t), t, client.Options{TLS: p.tls})
		require.NoError(t, err)
		for range 3 {
			var echo client.EchoResult
			session.MustCall("echo", map[string]string{"offer": ws.Offer(1)}, &echo)
			dialer := websocket.Dialer{NetDialContext: endpoint.NetDial, TLSClientConfig: p.tls}
			media, err := ws.Dial(wait.Context(t), dialer, endpoint.WebSocket(), nil, echo.Answer)
			require.NoError(t, err)
			t.Cleanup(media.Close)
			said := rtp.Packet{Header: rtp.Header{Version: 2, PayloadType: ws.PayloadType}, Payload: []byte("hello")}
			wait.Until(t, "the echo", func() bool {
				said.SequenceNumber++
				said.Timestamp += 960
				require.NoError(t, media.Send(&said))
				heard, err := media.Receive()
				require.NoError(t, err)
				return len(heard) > 0 && bytes.Equal(heard[0].Payload, said.Payload)
			})
		}
	})
}
