package media

import (
	"context"
	"crypto/sha256"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pion/dtls/v3"
	"github.com/pion/dtls/v3/pkg/crypto/selfsign"
	"github.com/pion/rtcp"
	"github.com/pion/rtp"
	"github.com/pion/srtp/v3"
	"github.com/pion/stun/v4"
	"github.com/pion/transport/v4/packetio"

	"hubbub/test/helpers/wait"
)

// maxDatagram is the receive buffer size.
const maxDatagram = 1500

// Client is a lightweight media client for tests with hundreds of peers: one socket, one goroutine, no PeerConnection.
// It sends one audio track.
type Client struct {
	ID string
	// Lose selects incoming datagrams to drop. Set it before Connect.
	Lose func(datagram []byte) bool
	// KeepDTLS keeps the DTLS connection open after the handshake. Set it before Connect.
	KeepDTLS bool
	DTLS     *dtls.Conn

	// Seq, Timestamp and Packet (unencrypted) describe the last packet.
	Seq       uint16
	Timestamp uint32
	Packet    []byte

	t        testing.TB
	hear     func(header *rtp.Header, payload []byte)
	conn     *net.UDPConn
	pipe     *dtlsPipe
	answered chan struct{} // signaled on each check response
	done     sync.WaitGroup
	deaf     atomic.Bool

	username, password string // for checks

	in, out *srtp.Context
	keyed   chan struct{} // closed once the SRTP contexts are set
	sealed  []byte
	header  rtp.Header
}

// certificate is shared by all clients.
var certificate = sync.OnceValues(selfsign.GenerateSelfSigned)

// NewClient returns a client that calls hear for each RTP packet, from a single goroutine.
func NewClient(t testing.TB, id string, hear func(header *rtp.Header, payload []byte)) *Client {
	t.Helper()
	c := &Client{
		ID: id, t: t, hear: hear,
		answered: make(chan struct{}, 64), keyed: make(chan struct{}),
		Packet: make([]byte, 0, maxDatagram), sealed: make([]byte, 0, maxDatagram),
	}
	c.pipe = &dtlsPipe{Buffer: packetio.NewBuffer(), client: c}
	return c
}

// Fingerprint is the SHA-256 hash of the client's certificate as it stands in its offer.
func (c *Client) Fingerprint() string {
	c.t.Helper()
	own, err := certificate()
	if err != nil {
		c.t.Fatal(err)
	}
	return strings.ReplaceAll(fmt.Sprintf("% X", sha256.Sum256(own.Certificate[0])), " ", ":")
}

// Offer is the package's Offer with the client's fingerprint.
func (c *Client) Offer(slots int) string {
	c.t.Helper()
	return strings.ReplaceAll(Offer(slots), fingerprint, c.Fingerprint())
}

// Connect connects the client to a server that has these ICE credentials.
func (c *Client) Connect(server netip.AddrPort, ufrag, password string) {
	c.t.Helper()
	c.username, c.password = ufrag+":"+Ufrag, password
	var err error
	if c.conn, err = net.DialUDP("udp", nil, net.UDPAddrFromAddrPort(server)); err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(c.Close)
	c.done.Go(c.receive)
	wait.Until(c.t, c.ID+"'s check is answered", func() bool {
		c.Check()
		select {
		case <-c.answered:
			return true
		case <-time.After(20 * time.Millisecond):
			return false
		}
	})
	own, err := certificate()
	if err != nil {
		c.t.Fatal(err)
	}
	if err := c.agreeOnKeys(own); err != nil {
		c.t.Fatal(err)
	}
	close(c.keyed)
	if !c.KeepDTLS {
		// Suppress the close_notify alert.
		c.pipe.muted.Store(true)
		_ = c.DTLS.Close()
	}
}

func (c *Client) agreeOnKeys(own tls.Certificate) (err error) {
	c.DTLS, err = dtls.ClientWithOptions(c.pipe, c.conn.RemoteAddr(),
		dtls.WithCertificates(own), dtls.WithInsecureSkipVerify(true),
		dtls.WithSRTPProtectionProfiles(dtls.SRTP_AEAD_AES_128_GCM, dtls.SRTP_AES128_CM_HMAC_SHA1_80),
		dtls.WithExtendedMasterSecret(dtls.RequireExtendedMasterSecret))
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), wait.Timeout)
	defer cancel()
	if err := c.DTLS.HandshakeContext(ctx); err != nil {
		return err
	}
	state, _ := c.DTLS.ConnectionState()
	chosen, _ := c.DTLS.SelectedSRTPProtectionProfile()
	config := srtp.Config{Profile: srtp.ProtectionProfile(chosen)}
	if err := config.ExtractSessionKeysFromDTLS(&state, true); err != nil {
		return err
	}
	keys := config.Keys
	if c.in, err = srtp.CreateContext(keys.RemoteMasterKey, keys.RemoteMasterSalt, config.Profile); err != nil {
		return err
	}
	c.out, err = srtp.CreateContext(keys.LocalMasterKey, keys.LocalMasterSalt, config.Profile)
	return err
}

// NewCheck returns a connectivity check that nominates the path by which it is sent.
func (c *Client) NewCheck() []byte {
	return Check(c.t, c.username, c.password, Attribute(stun.AttrICEControlling, make([]byte, 8)...),
		Attribute(stun.AttrPriority, 1, 2, 3, 4), Attribute(stun.AttrUseCandidate))
}

// Check sends a connectivity check.
func (c *Client) Check() { c.Send(c.NewCheck()) }

// Send sends a raw datagram.
func (c *Client) Send(datagram []byte) { _, _ = c.conn.Write(datagram) }

// receive reads until the socket is closed.
func (c *Client) receive() {
	buffer := make([]byte, maxDatagram)
	var header rtp.Header
	for {
		n, err := c.conn.Read(buffer)
		if errors.Is(err, net.ErrClosed) || c.deaf.Load() {
			return
		}
		datagram := buffer[:n]
		switch {
		case n == 0, c.Lose != nil && c.Lose(datagram):
		case datagram[0] == 0:
			answer, err := Respond(datagram, Password)
			if err != nil {
				c.t.Errorf("%s received the check %x: %v", c.ID, datagram, err)
				return
			}
			c.Send(answer)
		case datagram[0] < 4:
			select {
			case c.answered <- struct{}{}:
			default:
			}
		case datagram[0] < 64:
			_, _ = c.pipe.Buffer.Write(datagram)
		case n > 1 && (datagram[1] < 192 || datagram[1] > 223) && c.hear != nil: // RTP (RFC 5761, section 4)
			<-c.keyed
			plain, err := c.in.DecryptRTP(datagram[:0], datagram, &header)
			if err != nil {
				c.t.Errorf("%s cannot decrypt: %v", c.ID, err)
				continue
			}
			c.hear(&header, plain[header.MarshalSize():])
		}
	}
}

// Speak sends one packet of 20 ms with a level.
func (c *Client) Speak(payload []byte, level uint8, voice bool) {
	c.Next(payload, level, voice)
	sealed, err := c.out.EncryptRTP(c.sealed, c.Packet, &c.header)
	if err != nil {
		c.t.Fatal(err)
	}
	if _, err := c.conn.Write(sealed); err != nil {
		c.t.Fatal(err)
	}
}

// Report sends a compound RTCP packet.
func (c *Client) Report(packets ...rtcp.Packet) {
	c.t.Helper()
	plain, err := rtcp.Marshal(packets)
	if err != nil {
		c.t.Fatal(err)
	}
	sealed, err := c.out.EncryptRTCP(nil, plain, nil)
	if err != nil {
		c.t.Fatal(err)
	}
	if _, err := c.conn.Write(sealed); err != nil {
		c.t.Fatal(err)
	}
}

// Next builds the next audio packet, matching Offer.
func (c *Client) Next(payload []byte, level uint8, voice bool) {
	c.Seq++
	c.Timestamp += 960
	if voice {
		level |= 0x80
	}
	c.Packet = append(c.Packet[:0], 0x90, 111, byte(c.Seq>>8), byte(c.Seq),
		byte(c.Timestamp>>24), byte(c.Timestamp>>16), byte(c.Timestamp>>8), byte(c.Timestamp), 0, 0, 5000>>8, 5000&0xff,
		0xbe, 0xde, 0, 1, 0x10, level, 0, 0)
	c.Packet = append(c.Packet, payload...)
}

// GoDeaf stops reading to exclude its cost from benchmarks. The kernel drops packets once the socket buffer is full.
func (c *Client) GoDeaf() {
	c.deaf.Store(true)
	_ = c.conn.SetReadDeadline(time.Now())
	c.done.Wait()
}

// Close closes the client without notifying the server.
func (c *Client) Close() {
	c.pipe.muted.Store(true)
	if c.DTLS != nil {
		_ = c.DTLS.Close()
	}
	_ = c.conn.Close()
	c.done.Wait()
}

// dtlsPipe is the net.PacketConn for a client's DTLS traffic.
type dtlsPipe struct {
	*packetio.Buffer
	client *Client
	muted  atomic.Bool
}

func (p *dtlsPipe) ReadFrom(b []byte) (int, net.Addr, error) {
	n, err := p.Read(b)
	return n, p.LocalAddr(), err
}

func (p *dtlsPipe) WriteTo(b []byte, _ net.Addr) (int, error) {
	if !p.muted.Load() {
		p.client.Send(b)
	}
	return len(b), nil
}

func (p *dtlsPipe) LocalAddr() net.Addr            { return p.client.conn.LocalAddr() }
func (p *dtlsPipe) SetDeadline(t time.Time) error  { return p.SetReadDeadline(t) }
func (*dtlsPipe) SetWriteDeadline(time.Time) error { return nil }
