package loadtest

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"time"

	"github.com/pion/dtls/v3"
	"github.com/pion/srtp/v3"
	"github.com/pion/transport/v4/packetio"
)

// srtpProfile is AES-128-GCM (RFC 7714), as between browsers and Hubbub.
const srtpProfile = srtp.ProtectionProfileAeadAes128Gcm

// dtlsTransport is the net.PacketConn of a participant's DTLS. The receiving goroutine fills the
// buffer that it reads from.
type dtlsTransport struct {
	*packetio.Buffer
	send   func(datagram []byte)
	remote net.Addr
}

func (t dtlsTransport) ReadFrom(b []byte) (int, net.Addr, error) {
	n, err := t.Read(b)
	return n, t.remote, err
}

func (t dtlsTransport) WriteTo(b []byte, _ net.Addr) (int, error) {
	t.send(b)
	return len(b), nil
}

func (t dtlsTransport) LocalAddr() net.Addr            { return t.remote }
func (t dtlsTransport) SetDeadline(at time.Time) error { return t.SetReadDeadline(at) }
func (dtlsTransport) SetWriteDeadline(time.Time) error { return nil } // sending does not block

// handshake is the client's half of DTLS-SRTP (RFC 5764). It does not verify the server's
// certificate. It also enables the participant's receiver reports.
func (p *participant) handshake(
	ctx context.Context, server netip.AddrPort, certificate tls.Certificate,
) (out, in *srtp.Context, err error) {
	remote := net.UDPAddrFromAddrPort(server)
	p.conn, err = dtls.ClientWithOptions(dtlsTransport{p.dtls, p.send, remote}, remote,
		dtls.WithCertificates(certificate),
		dtls.WithSRTPProtectionProfiles(dtls.SRTP_AEAD_AES_128_GCM),
		dtls.WithExtendedMasterSecret(dtls.RequireExtendedMasterSecret),
		dtls.WithInsecureSkipVerify(true),
	)
	if err != nil {
		return nil, nil, fmt.Errorf("create DTLS client: %w", err)
	}
	if err := p.conn.HandshakeContext(ctx); err != nil {
		return nil, nil, fmt.Errorf("DTLS handshake: %w", err)
	}
	state, ok := p.conn.ConnectionState()
	if !ok {
		return nil, nil, errors.New("DTLS has no state to export keys from")
	}
	config := srtp.Config{Profile: srtpProfile}
	if err := config.ExtractSessionKeysFromDTLS(&state, true); err != nil {
		return nil, nil, fmt.Errorf("export the SRTP keys: %w", err)
	}
	keys := config.Keys
	if out, err = srtp.CreateContext(keys.LocalMasterKey, keys.LocalMasterSalt, config.Profile); err != nil {
		return nil, nil, fmt.Errorf("create SRTP context: %w", err)
	}
	if in, err = srtp.CreateContext(keys.RemoteMasterKey, keys.RemoteMasterSalt, config.Profile); err != nil {
		return nil, nil, fmt.Errorf("create SRTP context: %w", err)
	}
	// Reports are sent by another goroutine than RTP, and a context is not safe for concurrent use.
	reports, err := srtp.CreateContext(keys.LocalMasterKey, keys.LocalMasterSalt, config.Profile)
	if err != nil {
		return nil, nil, fmt.Errorf("create SRTCP context: %w", err)
	}
	p.reporter.enable(reports)
	return out, in, nil
}
