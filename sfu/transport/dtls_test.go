package transport

import (
	"bytes"
	"context"
	"crypto/sha256"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pion/logging"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/wait"
)

// identityWithNegativeSerial patches a certificate, since crypto/x509 refuses to create one like it. That invalidates
// its self-signature, which DTLS-SRTP does not check.
func identityWithNegativeSerial(t *testing.T) *Identity {
	t.Helper()
	id, err := NewIdentity()
	require.NoError(t, err)
	const version, serialOne, serialMinusOne = "\xa0\x03\x02\x01\x02", "\x02\x01\x01", "\x02\x01\xff"
	original := id.Certificate.Certificate[0]
	der := bytes.Replace(original, []byte(version+serialOne), []byte(version+serialMinusOne), 1)
	require.NotEqual(t, original, der)
	sum := sha256.Sum256(der)
	id.Certificate.Certificate[0], id.Fingerprint = der, NewFingerprint("sha-256", colonHex(sum[:]))
	return id
}

// The DTLS certificate of FFmpeg 8.0 may have a negative serial number. Go parses that only with
// "godebug x509negativeserial=1" in go.mod.
func TestPeerCertificateMayHaveNegativeSerial(t *testing.T) {
	t.Parallel()
	ours, err := NewIdentity()
	require.NoError(t, err)
	theirs := identityWithNegativeSerial(t)

	var ourPipe, theirPipe *dtlsPipe
	ourPipe = newDTLSPipe(&net.UDPAddr{}, func(b []byte) error { _, err := theirPipe.Write(b); return err })
	theirPipe = newDTLSPipe(&net.UDPAddr{}, func(b []byte) error { _, err := ourPipe.Write(b); return err })
	ctx, logs := wait.Context(t), logging.NewDefaultLoggerFactory()
	peerDone := make(chan struct{})
	go func() {
		defer close(peerDone)
		if conn, _, err := handshake(
			ctx, theirPipe, theirs.Certificate, ours.Fingerprint, logs,
		); assert.NoError(t, err) {
			t.Cleanup(func() { _ = conn.Close() })
		}
	}()
	conn, _, err := dial(ctx, ourPipe, ours.Certificate, theirs.Fingerprint, logs)
	<-peerDone
	require.NoError(t, err)
	_ = conn.Close()
}

// FFmpeg takes the first ClientHello only as the sign to start DTLS. It stalls if a flight is repeated after its
// handshake, so the retransmission timeout must exceed the round-trip time.
func TestDiscardedClientHelloIsRepeatedAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ours, err := NewIdentity()
		require.NoError(t, err)
		peer := newDTLSPipe(&net.UDPAddr{}, nil)
		pipe := newDTLSPipe(&net.UDPAddr{}, func(b []byte) error { _, err := peer.Write(b); return err })
		ctx, cancel := context.WithTimeout(t.Context(), 900*time.Millisecond)
		defer cancel()
		_, _, err = dial(ctx, pipe, ours.Certificate, ours.Fingerprint, logging.NewDefaultLoggerFactory())
		require.Error(t, err, "the peer never answers")
		require.NoError(t, peer.Close())
		sent := peer.unprocessed()
		require.Len(t, sent, 2)
		require.True(t, IsClientHello(sent[1]))
	})
}
