// Package webpush builds Web Push requests (RFC 8030) with payload encryption (RFC 8291) and VAPID authentication (RFC
// 8292).
package webpush

import (
	"bytes"
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/base64"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"golang.org/x/net/publicsuffix"
)

// MaxPayload is the maximum payload size in bytes. Shorter payloads are padded.
const MaxPayload = 512

// tokenTTL is the lifetime of a VAPID token. The standard allows up to a day.
const tokenTTL = 12 * time.Hour

// Signer signs requests with the VAPID key that subscriptions are bound to. It is safe for concurrent use.
type Signer struct {
	key    *ecdsa.PrivateKey
	public string
}

// NewKey generates a key for NewSigner.
func NewKey() (string, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return "", fmt.Errorf("generate key: %w", err)
	}
	encoded, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return "", fmt.Errorf("encode a key: %w", err)
	}
	return base64.RawStdEncoding.EncodeToString(encoded), nil
}

// NewSigner returns a Signer for a key from NewKey.
func NewSigner(key string) (*Signer, error) {
	encoded, err := base64.RawStdEncoding.DecodeString(key)
	if err != nil {
		return nil, fmt.Errorf("decode a key: %w", err)
	}
	parsed, err := x509.ParsePKCS8PrivateKey(encoded)
	if err != nil {
		return nil, fmt.Errorf("parse a key: %w", err)
	}
	private, ok := parsed.(*ecdsa.PrivateKey)
	if !ok || private.Curve != elliptic.P256() {
		return nil, fmt.Errorf("key is %T, want ECDSA P-256", parsed)
	}
	public, err := private.PublicKey.Bytes()
	if err != nil {
		return nil, fmt.Errorf("encode a public key: %w", err)
	}
	return &Signer{key: private, public: base64.RawURLEncoding.EncodeToString(public)}, nil
}

// PublicKey is the applicationServerKey that browsers subscribe with, in base64url.
func (s *Signer) PublicKey() string { return s.public }

// FallbackContact is for senders without a public URL. example.com accepts no mail.
const FallbackContact = "mailto:nobody@example.com"

// IsContact reports whether push services accept a URL as the VAPID contact. Apple rejects non-public names, such as
// localhost or hub.local, with 403 BadJwtToken (github.com/web-push-libs/web-push/issues/947).
func IsContact(address string) bool {
	u, err := url.Parse(address)
	if err != nil || u.Scheme != "https" || net.ParseIP(u.Hostname()) != nil {
		return false
	}
	suffix, listed := publicsuffix.PublicSuffix(u.Hostname())
	return suffix != u.Hostname() && (listed || strings.Contains(suffix, "."))
}

// authorize returns the Authorization header for a push service (RFC 8292, 3). Apple's needs the
// contact, which the standard only recommends.
func (s *Signer) authorize(endpoint *url.URL, contact string, now time.Time) (string, error) {
	claims := jwt.MapClaims{
		"aud": endpoint.Scheme + "://" + endpoint.Host,
		"exp": now.Add(tokenTTL).Unix(),
		"sub": contact,
	}
	token, err := jwt.NewWithClaims(jwt.SigningMethodES256, claims).SignedString(s.key)
	if err != nil {
		return "", fmt.Errorf("sign a push message: %w", err)
	}
	return "vapid t=" + token + ", k=" + s.public, nil
}

// Message is a push message.
type Message struct {
	Endpoint string // URL
	Contact  string // a URL that satisfies IsContact, or FallbackContact
	To       Keys
	Payload  []byte        // up to MaxPayload bytes
	TTL      time.Duration // how long the push service stores it for an offline browser
	// Topic replaces an undelivered message with the same topic. Up to 32 base64url characters.
	Topic string
}

// NewRequest builds the request for a message. The push service responds with 201 on success, and 404 or 410 if the
// subscription has expired.
func (s *Signer) NewRequest(ctx context.Context, m Message, now time.Time) (*http.Request, error) {
	endpoint, err := url.Parse(m.Endpoint)
	if err != nil {
		return nil, fmt.Errorf("parse an endpoint: %w", err)
	}
	body, err := encrypt(m.To, m.Payload)
	if err != nil {
		return nil, err
	}
	authorization, err := s.authorize(endpoint, m.Contact, now)
	if err != nil {
		return nil, err
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, m.Endpoint, bytes.NewReader(body))
	if err != nil {
		return nil, fmt.Errorf("create request: %w", err)
	}
	r.Header.Set("Authorization", authorization)
	r.Header.Set("Content-Encoding", "aes128gcm")
	r.Header.Set("Content-Type", "application/octet-stream")
	r.Header.Set("TTL", strconv.Itoa(int(m.TTL.Seconds())))
	r.Header.Set("Topic", m.Topic)
	r.Header.Set("Urgency", "high") // always, so that calls are indistinguishable from messages
	return r, nil
}
