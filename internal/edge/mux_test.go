package edge

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/pion/stun/v4"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/goroutines"
	"hubbub/test/helpers/wait"
)

func TestMain(m *testing.M) { goroutines.Main(m) }

// port is a Mux that serves HTTP and responds to TURN with "relay".
type port struct {
	*testing.T
	address  string
	trusting *tls.Config
}

type muxFactory func(net.Listener, *tls.Config) *Mux

// withLimits sets the limits of pending and open connections.
func withLimits(pending, open int) muxFactory {
	return func(l net.Listener, config *tls.Config) *Mux { return newMux(l, config, pending, open) }
}

func serve(t *testing.T, split muxFactory) port {
	t.Helper()
	borrowed := httptest.NewTLSServer(nil) // for its certificate
	roots := x509.NewCertPool()
	roots.AddCert(borrowed.Certificate())
	borrowed.Close()

	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	s := split(l, &tls.Config{Certificates: borrowed.TLS.Certificates, NextProtos: []string{"h2", "http/1.1"}})
	server := &http.Server{
		ConnContext:       ConnContext,
		ReadHeaderTimeout: wait.Timeout,
		Handler: WithTLS(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			_, _ = fmt.Fprint(w, r.Proto, " ", r.TLS != nil && r.TLS.HandshakeComplete)
		})),
	}
	var serving sync.WaitGroup
	serving.Go(func() { _ = server.Serve(s.HTTP()) })
	serving.Go(func() {
		for {
			conn, err := s.TURN().Accept()
			if err != nil {
				return
			}
			message := make([]byte, 20)
			if _, err := io.ReadFull(conn, message); err == nil && stun.IsMessage(message) {
				_, _ = conn.Write([]byte("relay"))
			}
			_ = conn.Close()
		}
	})
	t.Cleanup(func() {
		assert.NoError(t, s.Close())
		_ = server.Close()
		serving.Wait()
		wait.Until(t, "all permits are released", func() bool { return s.open.Used()+s.pending.Used() == 0 })
	})
	return port{t, l.Addr().String(), &tls.Config{RootCAs: roots, ServerName: "example.com"}}
}

func dialer(from string) *net.Dialer {
	return &net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(from)}}
}

// get makes an HTTP request from an address, offering protocols by ALPN, and keeps the connection open as browsers do.
func (p port) get(from string, protocols ...string) (answer string, err error) {
	transport := &http.Transport{
		DialContext:       dialer(from).DialContext,
		TLSClientConfig:   p.trusting.Clone(),
		ForceAttemptHTTP2: slices.Contains(protocols, "h2"),
	}
	transport.TLSClientConfig.NextProtos = protocols
	p.Cleanup(transport.CloseIdleConnections)
	response, err := (&http.Client{Transport: transport, Timeout: wait.Timeout}).Get("https://" + p.address)
	if err != nil {
		return "", err
	}
	defer response.Body.Close() //nolint:errcheck // read to the end
	body, err := io.ReadAll(response.Body)
	return string(body), err
}

func (p port) serves(from string) bool {
	_, err := p.get(from)
	return err == nil
}

func TestHTTPAndTURNShareAPort(t *testing.T) {
	p := serve(t, NewMux)
	for protocol, want := range map[string]string{"h2": "HTTP/2.0 true", "http/1.1": "HTTP/1.1 true", "": "HTTP/1.1 true"} {
		answer, err := p.get("127.0.0.1", strings.Fields(protocol)...)
		require.NoError(t, err, protocol)
		assert.Equal(t, want, answer, protocol)
	}
	conn, err := tls.Dial("tcp", p.address, p.trusting)
	require.NoError(t, err)
	defer conn.Close() //nolint:errcheck // the test is over
	_, err = conn.Write(stun.MustBuild(stun.TransactionID, stun.BindingRequest).Raw)
	require.NoError(t, err)
	answer, err := io.ReadAll(conn)
	require.NoError(t, err)
	assert.Equal(t, "relay", string(answer))
}

func TestOpenConnectionQuotaPerAddress(t *testing.T) {
	p := serve(t, withLimits(maxPending, 8))
	for i := range 6 {
		assert.Equal(t, i < 4, p.serves("127.0.0.66"), "connection %d of one address", i+1)
	}
	assert.True(t, p.serves("127.0.0.1"), "another address")
}

func TestPendingConnectionQuotaPerAddress(t *testing.T) {
	p := serve(t, withLimits(8, maxOpen))
	for range 4 { // half of the permits
		conn, err := dialer("127.0.0.66").Dial("tcp", p.address)
		require.NoError(t, err)
		t.Cleanup(func() { _ = conn.Close() })
	}
	assert.False(t, p.serves("127.0.0.66"), "the fifth connection of one address")
	assert.True(t, p.serves("127.0.0.1"), "another address")
}
