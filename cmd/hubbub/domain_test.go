package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/acme"
	"hubbub/test/helpers/cli"
	"hubbub/test/helpers/loopback"
	"hubbub/test/helpers/wait"
)

const domain = "voice.example.org"

// internet simulates a public server's environment: DNS and a CA.
type internet struct {
	*acme.Authority
	ip   string   // of the server
	env  []string // for the server
	data string
}

func openInternet(t *testing.T) *internet {
	t.Helper()
	ip := loopback.Host(t)
	authority, err := acme.Start(net.ParseIP(ip), loopback.Port)
	require.NoError(t, err)
	t.Cleanup(func() { _ = authority.Close() })
	return &internet{authority, ip, trusting(t, authority.Server), t.TempDir()}
}

// trusting returns the environment that makes a process trust a certificate.
func trusting(t *testing.T, certificate *x509.Certificate) []string {
	t.Helper()
	roots := filepath.Join(t.TempDir(), "roots.pem")
	require.NoError(t,
		os.WriteFile(roots, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate.Raw}), 0o600))
	return []string{"SSL_CERT_FILE=" + roots}
}

// serve starts a server as `hubbub serve --domain=…` does on the internet.
func (i *internet) serve(t *testing.T, name string, args ...string) *cli.Server {
	t.Helper()
	return cli.LaunchServer(t, i.env, append([]string{
		"--domain=" + name, "--listen=" + i.address(), "--redirect-listen=127.0.0.1:0",
		"--media-ip=127.0.0.1", "--acme-directory=" + i.Directory, "--data=" + i.data,
	}, args...)...)
}

func (i *internet) address() string { return fmt.Sprintf("%s:%d", i.ip, loopback.Port) }

// dial resolves every name to the server.
func (i *internet) dial(ctx context.Context, network, _ string) (net.Conn, error) {
	return new(net.Dialer).DialContext(ctx, network, i.address())
}

// browser returns a client that resolves every name to the server and trusts the CA.
func (i *internet) browser(t *testing.T, name string) *http.Client {
	t.Helper()
	transport := &http.Transport{
		TLSClientConfig: i.Trusting(name), ForceAttemptHTTP2: true,
		DialContext: i.dial,
	}
	t.Cleanup(transport.CloseIdleConnections)
	return &http.Client{Transport: transport, Timeout: wait.Timeout}
}

// TestDomainServesHTTPSAndTURN follows the README: set a domain, create an invitation and open it.
func TestDomainServesHTTPSAndTURN(t *testing.T) {
	t.Parallel()
	for _, name := range []string{domain, "its address"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			i := openInternet(t)
			if name != domain {
				name = i.ip
			}
			s := i.serve(t, name)
			link := s.Invitation()
			assert.Contains(t, link, fmt.Sprintf("https://%s:%d/r/veranda#token=", name, loopback.Port))
			response, err := i.browser(t, name).Get(link)
			require.NoError(t, err)
			body, err := io.ReadAll(response.Body)
			_ = response.Body.Close()
			require.NoError(t, err)
			assert.Equal(t, "HTTP/2.0 200 OK", response.Proto+" "+response.Status)
			assert.Contains(t, string(body), "<html")
			assert.NotEmpty(t, response.Header.Get("Cross-Origin-Opener-Policy"))

			// Port 80 redirects to HTTPS.
			response, _ = cli.Ask(
				t,
				http.MethodGet,
				"http://"+s.Await(&s.Stderr, `"redirect":"([^"]+)"`)+"/r/tea?x=1",
				nil,
				"",
			)
			assert.Equal(t, http.StatusMovedPermanently, response.StatusCode)
			assert.Equal(t, fmt.Sprintf("https://%s:%d/r/tea?x=1", name, loopback.Port),
				response.Header.Get("Location"))

			// Some clients send no SNI, such as Chromium with TURN at an IP address.
			nameless, err := tls.Dial("tcp", i.address(), &tls.Config{InsecureSkipVerify: true})
			require.NoError(t, err, "a client without SNI")
			assert.NoError(t, nameless.ConnectionState().PeerCertificates[0].VerifyHostname(name),
				"a client without SNI")
			_ = nameless.Close()

			_, token, _ := strings.Cut(link, "#token=")
			hello, err := i.enter(t, name, client.ConnectParams{Name: "Ana", Token: token})
			require.NoError(t, err)
			assert.Equal(t, "veranda", hello.Grants.Room)
			assert.Contains(t, string(hello.ICEServers), fmt.Sprintf("turns:%s:%d?transport=tcp", name, loopback.Port))
			_, err = i.enter(t, name, client.ConnectParams{Name: "Mallory"})
			assert.Equal(t, client.CodeUnauthorized, client.Code(err), "an unknown client gets %v", err)

			before := time.Now().Truncate(time.Second)
			invited := runHere(t, nil, "invite", "tea", "--ttl=30d", "--data="+i.data).Printed(t)
			_, token, _ = strings.Cut(strings.TrimSpace(invited), "#token=")
			hello, err = i.enter(t, name, client.ConnectParams{Name: "Ben", Token: token})
			require.NoError(t, err)
			assert.Equal(t, "tea", hello.Grants.Room)
			assert.WithinRange(t, time.UnixMilli(hello.Expires).Add(-30*24*time.Hour), before, time.Now())
		})
	}
}

// enter connects and joins the room of the token.
func (i *internet) enter(
	t *testing.T, name string, params client.ConnectParams,
) (hello client.ConnectResult, err error) {
	t.Helper()
	ctx := wait.Context(t)
	c, err := client.Dial(ctx, fmt.Sprintf("wss://%s:%d/v1/signal", name, loopback.Port),
		client.Options{TLS: i.Trusting(name), NetDial: i.dial})
	require.NoError(t, err)
	defer c.Abort()
	if hello, err = c.Connect(ctx, params); err != nil {
		return hello, err
	}
	joined, err := c.Join(ctx, client.JoinParams{Room: hello.Grants.Room})
	assert.True(t, err != nil || joined.Participant.Role == "host",
		"the first participant can neither invite nor moderate")
	return hello, err
}

// TestCheckReportsProblems checks a server from the same machine, which reaches it by its address.
func TestCheckReportsProblems(t *testing.T) {
	t.Parallel()
	i := openInternet(t)
	link := i.serve(t, i.ip).Invitation()
	believing := trusting(t, i.Root)
	redirecting := httptest.NewServer(http.RedirectHandler("https://"+i.address()+"/", http.StatusMovedPermanently))
	t.Cleanup(redirecting.Close)
	for name, test := range map[string]struct {
		env  []string
		url  string
		code int
		want []string
	}{
		"valid":        {believing, link, 0, []string{"ok  certificate", "ok  clock", "ok  WebSocket", "ok  UDP", "ok  TCP", "ok  TURN", "ok  fallback"}},
		"untrusted CA": {nil, link, exitFailed, []string{"NO  certificate", "issuer is not trusted"}},
		"not invited":  {believing, "https://" + i.address(), 0, []string{"ok  WebSocket", "invitation required", "ok  UDP", "ok  TCP", "ok  TURN", "ok  fallback"}},
		"sign-up link": {believing, "https://" + i.address() + "/join#SECRET", 0, []string{"ok  WebSocket", "ok  UDP"}},
		"unreachable":  {nil, "https://" + cli.ClosedAddress(t), exitFailed, []string{"NO  port", "firewall"}},
		"no address":   {nil, "https:///", exitFailed, nil},
		"over http":    {believing, redirecting.URL, 0, []string{"ok  page         redirects to https://" + i.address(), "ok  certificate", "ok  WebSocket"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got := cli.Run(t, test.env, "check", test.url)
			assert.Equal(t, test.code, got.Code)
			for _, want := range test.want {
				assert.Contains(t, got.Stdout, want)
			}
		})
	}
}

func TestCheckTriesEveryMediaPort(t *testing.T) {
	t.Parallel()
	s := cli.StartServer(t, nil, "--data=memory", "--media-workers=3")
	got := cli.Run(t, nil, "check", s.URL)
	assert.Regexp(t, `ok  media ports +UDP: ports \d+ to \d+ are open`, got.Stdout)
	assert.Regexp(t, `ok  media ports +TCP: ports \d+ to \d+ are open`, got.Stdout)
}

func TestMediaIPFromDNSBehindNAT(t *testing.T) {
	for text, public := range map[string]bool{
		"127.0.0.1 192.168.1.5 2001:db8::5": false, // at home
		"127.0.0.1 172.17.0.2":              false, // in a container
		"10.0.0.5 100.101.102.103":          false, // in addition to a VPN
		"127.0.0.1 203.0.113.7 172.17.0.1":  true,
	} {
		var local []netip.Addr
		for a := range strings.FieldsSeq(text) {
			local = append(local, netip.MustParseAddr(a))
		}
		assert.Equal(t, public, hasPublicIPv4(local), text)
	}
}
