package link

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"log/slog"
	"math/big"
	mathrand "math/rand/v2"
	"net"
	"net/netip"
	"testing"

	"github.com/quic-go/quic-go"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/cluster/node"
	"hubbub/test/helpers/wait"
)

// rejectAll fails the test if anything from another node gets through.
func rejectAll(t *testing.T) Handler {
	t.Helper()
	return handler{
		request: func(_ context.Context, from node.Process, _ string, _ []byte) ([]byte, error) {
			t.Errorf("a request of %s was served", from)
			return nil, nil
		},
		stream:   func(_ context.Context, s *Stream) { t.Errorf("a stream of %s was served", s.Peer()) },
		datagram: func(from node.Process, _ []byte) { t.Errorf("a datagram of %s was accepted", from) },
	}
}

func TestMismatchedKeysAreRejected(t *testing.T) {
	for what, lists := range map[string][2]func(*Config){
		"another key":                         {keys(1), keys(2)},
		"a key that the peer does not prove":  {keys(1, 2), keys(3, 1)},
		"a key that the peer does not accept": {keys(2, 1), keys(1)},
	} {
		t.Run(what, func(t *testing.T) {
			losses := make(chan node.Process, 10)
			var log bytes.Buffer
			warnings := func(c *Config) {
				c.Logger = slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelWarn}))
			}
			a := newMesh(t, "a", rejectAll(t), lists[0], lost(losses), warnings)
			b := newMesh(t, "b", rejectAll(t), lists[1])
			_, err := a.Request(wait.Context(t), b.peer(), "kind", nil)
			require.ErrorIs(t, err, ErrUnreachable, "a to b")
			_, err = b.Open(wait.Context(t), a.peer(), "kind")
			require.ErrorIs(t, err, ErrUnreachable, "b to a")
			assert.Empty(t, losses)
			assert.Empty(t, a.Status())
			_ = a.Close()
			assert.Contains(t, log.String(), "failed to dial peer", "the failure must be logged")
		})
	}
}

// The key is rotated as in docs/operate/cluster/setup.md. Nodes at adjacent steps must connect in both directions.
func TestKeyRotationWithoutDowntime(t *testing.T) {
	steps := []func(*Config){keys(1), keys(1, 2), keys(2, 1), keys(2)}
	for i, step := range steps {
		for _, other := range steps[i:min(i+2, len(steps))] {
			a, b := newMesh(t, "a", handler{}, step), newMesh(t, "b", handler{}, other)
			require.NoError(t, a.Ping(wait.Context(t), b.peer()), "step %d", i)
			c := newMesh(t, "c", handler{}, step)
			assert.NoError(t, b.Ping(wait.Context(t), c.peer()), "step %d", i)
		}
	}
}

func TestDialVerifiesPeerIdentity(t *testing.T) {
	b := newMesh(t, "b", rejectAll(t))
	a := newMesh(t, "a", handler{},
		func(c *Config) { c.Address = func(node.Process) netip.AddrPort { return b.Addr() } })
	for what, to := range map[string]node.Process{
		"name": {Name: "c", Boot: "boot-b"},
		"boot": {Name: "b", Boot: "boot-c"},
		"both": {Name: "bb", Boot: "oot-b"},
		"self": {Name: "a", Boot: "boot-a"},
		"none": {},
	} {
		_, err := a.Request(wait.Context(t), to, "kind", nil)
		require.ErrorIs(t, err, ErrUnreachable, "another %s", what)
	}
	assert.NoError(t, a.Ping(wait.Context(t), b.peer()), "itself")
}

// The certificates are those that an outsider or a dishonest node could create.
func TestInvalidCertificatesAreRejected(t *testing.T) {
	b := newMesh(t, "b", rejectAll(t))
	id := b.identity
	authority, signer, err := newCA(testKey(1))
	require.NoError(t, err)
	own, ownSigner, err := newCA(testKey(9))
	require.NoError(t, err)
	minted := func(p node.Process, by *x509.Certificate, key ed25519.PrivateKey) []tls.Certificate {
		certificate, err := issueCertificate(p, by, key)
		require.NoError(t, err)
		return []tls.Certificate{certificate}
	}
	// The subject names one node and the SAN another.
	public, private, err := ed25519.GenerateKey(nil)
	require.NoError(t, err)
	template := &x509.Certificate{
		SerialNumber: big.NewInt(5),
		NotBefore:    validFrom,
		NotAfter:     validUntil,
		DNSNames:     []string{hostname(node.Process{Name: "c", Boot: "boot-c"})},
		ExtKeyUsage:  []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	}
	template.Subject.CommonName, template.Subject.SerialNumber = "a", "boot-a"
	der, err := x509.CreateCertificate(rand.Reader, template, authority, public, signer)
	require.NoError(t, err)

	for what, change := range map[string]func(*tls.Config){
		"no certificate":      func(c *tls.Config) { c.Certificates = nil },
		"another CA":          func(c *tls.Config) { c.Certificates = minted(node.Process{Name: "a", Boot: "boot-a"}, own, ownSigner) },
		"the node's own name": func(c *tls.Config) { c.Certificates = minted(b.peer(), authority, signer) },
		"no name":             func(c *tls.Config) { c.Certificates = minted(node.Process{}, authority, signer) },
		"two names": func(c *tls.Config) {
			c.Certificates = []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: private}}
		},
		"another ALPN protocol": func(c *tls.Config) { c.NextProtos = []string{"h3"} },
		"no ALPN protocol":      func(c *tls.Config) { c.NextProtos = nil },
	} {
		t.Run(what, func(t *testing.T) {
			config := id.client(b.peer())
			config.Certificates = minted(node.Process{Name: "a", Boot: "boot-a"}, authority, signer)
			change(config)
			conn, err := quic.DialAddr(wait.Context(t), b.Addr().String(), config, &quic.Config{EnableDatagrams: true})
			if err != nil {
				return // refused immediately
			}
			defer func() { _ = conn.CloseWithError(0, "") }()
			if q, err := conn.OpenStream(); err == nil {
				_, _ = q.Write(appendRequest(appendPreamble(nil, opRequest, "kind"), 0, nil))
			}
			_ = conn.SendDatagram([]byte("datagram"))
			wait.Receive(t, "the connection closes", conn.Context().Done())
			assert.Empty(t, b.Status(), "it counts as a peer")
		})
	}
}

// Random and QUIC-like packets must neither disrupt the node nor create state.
func TestGarbagePacketsAreIgnored(t *testing.T) {
	b := newMesh(t, "b", handler{})
	stranger, err := net.DialUDP("udp", nil, net.UDPAddrFromAddrPort(b.Addr()))
	require.NoError(t, err)
	defer func() { _ = stranger.Close() }()
	source := mathrand.NewChaCha8([32]byte{})
	random := mathrand.New(source)
	for i := range 5000 {
		packet := make([]byte, random.IntN(1400)+1)
		_, _ = source.Read(packet) // never fails
		switch i % 3 {
		case 1: // looks like a QUIC v1 Initial
			packet = append([]byte{0xc3, 0, 0, 0, 1, 8}, packet...)
			packet = append(packet, make([]byte, 1200)...)
		case 2: // looks like a short header
			packet[0] = 0x40 | packet[0]&0x3f
		}
		_, _ = stranger.Write(packet)
	}
	a := newMesh(t, "a", handler{})
	require.NoError(t, a.Ping(wait.Context(t), b.peer()))
	assert.Len(t, b.Status(), 1)
}

func TestKeyLengthIsValidated(t *testing.T) {
	for _, wrong := range [][][]byte{nil, {nil}, {make([]byte, 31)}, {testKey(1), make([]byte, 33)}} {
		_, err := newIdentity(node.Process{Name: "a", Boot: "a"}, wrong)
		assert.Error(t, err, "%d keys were accepted", len(wrong))
	}
}
