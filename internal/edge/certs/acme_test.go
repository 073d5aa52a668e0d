package certs

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log/slog"
	"net"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/acme"
	"hubbub/test/helpers/loopback"
	"hubbub/test/helpers/wait"
)

// node is a server with an ACME certificate.
type node struct {
	*Manager
	address string
}

func start(t *testing.T, l net.Listener, cfg Config) node {
	t.Helper()
	cfg.Logger = slog.New(slog.NewTextHandler(t.Output(), nil))
	ordered := NewManager(cfg)
	secured := tls.NewListener(l, &tls.Config{
		GetCertificate: ordered.Get, NextProtos: []string{"http/1.1", Protocol}, MinVersion: tls.VersionTLS12,
	})
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { ordered.Run(ctx) })
	running.Go(func() {
		for {
			conn, err := secured.Accept()
			if err != nil {
				return
			}
			running.Go(func() {
				_ = conn.(*tls.Conn).HandshakeContext(ctx)
				_ = conn.Close()
			})
		}
	})
	t.Cleanup(func() { cancel(); _ = l.Close(); running.Wait() })
	return node{ordered, l.Addr().String()}
}

// certified waits until the node has a certificate, and returns the one that a client gets.
func (n node) certified(t *testing.T, client *tls.Config) *x509.Certificate {
	t.Helper()
	wait.Receive(t, "a certificate", n.Ready())
	conn, err := tls.Dial("tcp", n.address, client)
	require.NoError(t, err)
	defer conn.Close() //nolint:errcheck // nothing is sent
	return conn.ConnectionState().PeerCertificates[0]
}

func listen(t *testing.T) net.Listener {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	return l
}

// startCA starts a CA that validates every name at a listener and issues IP certificates for forAddresses. It returns a
// Config that uses it.
func startCA(t *testing.T, name string, at net.Listener, forAddresses time.Duration) (*acme.Authority, Config) {
	t.Helper()
	a, err := acme.StartWith(net.IPv4(127, 0, 0, 1), at.Addr().(*net.TCPAddr).Port, forAddresses)
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, a.Close()) })
	return a, Config{
		Name:      name,
		Store:     Folder(filepath.Join(t.TempDir(), "new")),
		Directory: a.Directory,
		Client:    a.Client,
	}
}

func TestDomainCertificateIsIssuedAndStored(t *testing.T) {
	t.Parallel()
	l := listen(t)
	a, cfg := startCA(t, "voice.example.org", l, acme.IPCertLifetime)
	first := start(t, l, cfg).certified(t, a.Trusting(cfg.Name))

	// After a restart the stored certificate is used, even if the CA is unavailable.
	cfg.Directory = fmt.Sprintf("https://%s:%d/", loopback.Host(t), loopback.Port)
	assert.Equal(t, first.Raw, start(t, listen(t), cfg).certified(t, a.Trusting(cfg.Name)).Raw)
}

// Clients send no SNI for an IP address.
func TestIPCertificateIsIssued(t *testing.T) {
	t.Parallel()
	l := listen(t)
	a, cfg := startCA(t, "127.0.0.1", l, acme.IPCertLifetime)
	got := start(t, l, cfg).certified(t, a.Trusting(cfg.Name))
	assert.LessOrEqual(t, got.NotAfter.Sub(got.NotBefore), 7*24*time.Hour, "IP certificates are valid for six days")
}

// The certificate is valid for a few seconds.
func TestCertificateIsRenewed(t *testing.T) {
	t.Parallel()
	l := listen(t)
	_, cfg := startCA(t, "127.0.0.1", l, 5*time.Second)
	n := start(t, l, cfg)
	// On a busy machine it may expire before it is inspected.
	whenever := &tls.Config{InsecureSkipVerify: true}
	first := n.certified(t, whenever)
	// Validity has a resolution of one second, so an immediate renewal may have the same expiry.
	wait.Until(t, "a certificate that expires later", func() bool {
		used, err := n.Get(&tls.ClientHelloInfo{})
		return err == nil && used.Leaf.NotAfter.After(first.NotAfter)
	})
	second := n.certified(t, whenever)
	assert.Greater(t, second.NotAfter, first.NotAfter)
	assert.NoError(t, second.VerifyHostname(cfg.Name))
}

// The CA validates at a node other than the one that orders.
func TestNodesShareACertificate(t *testing.T) {
	t.Parallel()
	reached, store := listen(t), &memory{values: make(map[string][]byte)}
	a, cfg := startCA(t, "voice.example.org", reached, acme.IPCertLifetime)
	cfg.Store = store
	ordering := start(t, listen(t), cfg)
	wait.Until(t, "the first node orders", store.everLocked.Load)
	other := start(t, reached, cfg)
	assert.Equal(t, ordering.certified(t, a.Trusting(cfg.Name)).Raw, other.certified(t, a.Trusting(cfg.Name)).Raw)
}
