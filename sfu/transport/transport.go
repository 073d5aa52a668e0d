package transport

import (
	"context"
	"errors"
	"strings"

	"github.com/pion/rtcp"
	"github.com/pion/rtp"
)

// Transport provides ICE, DTLS and SRTP for one peer, without interpreting the media. It is implemented by the built-in
// lean transport and by package pion. Package ws implements it with a WebSocket instead.
//
// Its methods are safe for concurrent use, except that SendRTP, Prefetch and SendRTCP must be serialized.
type Transport interface {
	// Negotiate takes the client's parameters and returns the server's. The first call opens the transport. Later, new
	// ICE credentials cause an ICE restart (RFC 8839, section 4.4.1.1). The client's fingerprint must not change.
	Negotiate(ctx context.Context, client Parameters) (server Parameters, err error)
	// SendRTP encrypts and sends a packet. It does not retain or modify its arguments, and does not block on a slow
	// client. It fails until the transport is connected.
	SendRTP(header *rtp.Header, payload []byte) error
	// Prefetch loads the data that SendRTP needs into the CPU cache. The result is meaningless.
	Prefetch() int
	// SendRTCP encrypts and sends one compound packet.
	SendRTCP(packets []rtcp.Packet) error
	// SetReceiving sets whether incoming RTP is wanted. While it is not, the transport drops most
	// of it before decryption, but the Handler may still get packets.
	SetReceiving(wanted bool)
	// SetRate sets the client's rate limit in datagrams per second. The default suits audio only.
	SetRate(datagrams int)
	// Tick runs periodic work. It is called once a second, with no worker lock held.
	Tick()
	// Close closes the transport and waits for its goroutines, after which the Handler is not called. It must not be
	// called from the Handler.
	Close() error
}

// Opener opens transports on a port that it owns.
type Opener interface {
	// Open creates a client's transport, which delivers packets to handler.
	Open(handler Handler) (Transport, error)
	// Close closes the port. All transports must already be closed.
	Close() error
}

// Handler receives a Transport's packets and events. ReceiveRTP and ReceiveRTCP get decrypted packets, possibly with
// SSRCs that were not offered. Calls to each are serialized. They must not block or retain the packet.
type Handler interface {
	// WantsRTP reports whether a packet is worth decrypting. It is called on the ReceiveRTP goroutine, and not by all
	// transports. The header is unauthenticated, so it may only cause this packet to be dropped.
	WantsRTP(encrypted []byte) bool
	ReceiveRTP(packet []byte)
	ReceiveRTCP(packet []byte)
	// TransportConnected is called when packets can be sent. It may be called again after an
	// interruption.
	TransportConnected()
	// RecoverPanic recovers from a panic and closes the client's connection. Every function that handles the client's
	// packets defers it before taking any lock.
	RecoverPanic()
	// TransportGone is called when the client has closed the transport or it has failed. It is not called for an idle
	// client, which may recover with an ICE restart.
	TransportGone()
}

// Parameters are one side's ICE and DTLS parameters from its SDP.
type Parameters struct {
	ICEUfrag    string
	ICEPassword string
	Fingerprint Fingerprint
	// Passive is set if the client insists on being the DTLS server (a=setup:passive).
	Passive bool
	// FFmpeg is set for FFmpeg's WHIP muxer (libavformat/whip.c), which needs two workarounds. As the DTLS client
	// it answers checks only for about 50 ms; see earlyPath. And it stalls after any DTLS datagram that follows its
	// handshake, such as a repeated flight or a close_notify, whereas it exits with an error when consent expires.
	FFmpeg bool

	// WebSocket identifies a client's connection that uses a WebSocket, and then no other field is set. The server
	// responds with the Ticket that admits the WebSocket.
	WebSocket, Ticket string
}

// SameConnection reports whether two offers come from one connection of a client.
func (p Parameters) SameConnection(other Parameters) bool {
	return p.Fingerprint == other.Fingerprint && p.WebSocket == other.WebSocket
}

// Fingerprint is the hash of a certificate (RFC 8122, section 5).
type Fingerprint struct {
	Algorithm string // lower case
	Value     string // upper-case hexadecimal pairs with colons
}

// Valid reports whether the fingerprint is well-formed and uses a supported hash.
func (f Fingerprint) Valid() bool {
	octets, known := map[string]int{"sha-256": 32, "sha-384": 48, "sha-512": 64}[f.Algorithm]
	if !known || len(f.Value) != 3*octets-1 {
		return false
	}
	for i, c := range f.Value {
		if i%3 == 2 && c != ':' || i%3 != 2 && !strings.ContainsRune("0123456789ABCDEF", c) {
			return false
		}
	}
	return true
}

// NewFingerprint returns a normalized, comparable fingerprint.
func NewFingerprint(algorithm, value string) Fingerprint {
	return Fingerprint{Algorithm: strings.ToLower(algorithm), Value: strings.ToUpper(value)}
}

var (
	// ErrClosed is returned when an object or its connection is closed.
	ErrClosed = errors.New("closed")
)
