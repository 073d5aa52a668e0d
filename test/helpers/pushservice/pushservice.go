// Package pushservice is a fake Web Push service and browser. It implements RFC 8030, 8188, 8291 and 8292 independently
// of the sender's code.
package pushservice

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/ecdh"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
)

// Subscription is the JSON of a browser's PushSubscription.
type Subscription struct {
	Endpoint string `json:"endpoint"`
	Keys     struct {
		P256dh string `json:"p256dh"`
		Auth   string `json:"auth"`
	} `json:"keys"`
}

// Message is a decrypted push message.
type Message struct {
	Path   string // of the endpoint
	Text   []byte
	Life   time.Duration
	Topic  string
	Sender string // its public key, in base64url
	Claims jwt.MapClaims
}

// Receiver is safe for concurrent use.
type Receiver struct {
	// Messages is buffered. Overflowing it fails the test.
	Messages chan Message

	t       testing.TB
	server  *httptest.Server
	key     *ecdh.PrivateKey
	secret  []byte
	made    atomic.Int32
	refusal func(path string) int
}

// New starts a Receiver that ends with the test. refusal returns the status for requests that the
// push service refuses, and 0 for others; it may be nil.
func New(t testing.TB, refusal func(path string) int) *Receiver {
	t.Helper()
	key, err := ecdh.P256().GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	r := &Receiver{Messages: make(chan Message, 1000), t: t, key: key, secret: make([]byte, 16), refusal: refusal}
	_, _ = rand.Read(r.secret) // never fails
	r.server = httptest.NewServer(r)
	t.Cleanup(r.server.Close)
	return r
}

// Host is the service's address, as "127.0.0.1:1234".
func (r *Receiver) Host() string { return r.server.Listener.Addr().String() }

// Subscribe makes a subscription with an endpoint of its own.
func (r *Receiver) Subscribe() (s Subscription) {
	s.Endpoint = r.server.URL + "/push/" + strconv.Itoa(int(r.made.Add(1)))
	s.Keys.P256dh = base64.RawURLEncoding.EncodeToString(r.key.PublicKey().Bytes())
	s.Keys.Auth = base64.RawURLEncoding.EncodeToString(r.secret)
	return s
}

// ServeHTTP implements http.Handler.
func (r *Receiver) ServeHTTP(w http.ResponseWriter, in *http.Request) {
	if r.refusal != nil {
		if status := r.refusal(in.URL.Path); status != 0 {
			w.WriteHeader(status)
			return
		}
	}
	message, err := r.read(in)
	if err != nil {
		r.t.Errorf("a push message that browsers cannot decode: %v", err)
		w.WriteHeader(http.StatusBadRequest)
		return
	}
	w.WriteHeader(http.StatusCreated)
	select {
	case r.Messages <- message:
	default:
		r.t.Error("nobody reads the push messages")
	}
}

func (r *Receiver) read(in *http.Request) (m Message, err error) {
	m.Path, m.Topic = in.URL.Path, in.Header.Get("Topic")
	life, err := strconv.Atoi(in.Header.Get("TTL"))
	if err != nil || in.Method != http.MethodPost || in.Header.Get("Content-Encoding") != "aes128gcm" ||
		len(m.Topic) > 32 {
		return m, fmt.Errorf("%s with the header %v", in.Method, in.Header)
	}
	m.Life = time.Duration(life) * time.Second
	if m.Sender, m.Claims, err = r.identify(in.Header.Get("Authorization")); err != nil {
		return m, err
	}
	body, err := io.ReadAll(in.Body)
	if err != nil {
		return m, err
	}
	m.Text, err = r.decrypt(body)
	return m, err
}

// identify verifies the VAPID authorization.
func (r *Receiver) identify(authorization string) (sender string, claims jwt.MapClaims, err error) {
	token, sender, ok := strings.Cut(strings.TrimPrefix(authorization, "vapid t="), ", k=")
	if !ok {
		return "", nil, fmt.Errorf("the authorization is %q", authorization)
	}
	point, err := base64.RawURLEncoding.DecodeString(sender)
	if err != nil {
		return "", nil, err
	}
	key, err := ecdsa.ParseUncompressedPublicKey(elliptic.P256(), point)
	if err != nil {
		return "", nil, err
	}
	claims = jwt.MapClaims{}
	_, err = jwt.ParseWithClaims(token, claims, func(*jwt.Token) (any, error) { return key, nil },
		jwt.WithValidMethods([]string{"ES256"}), jwt.WithAudience(r.server.URL), jwt.WithExpirationRequired())
	if err != nil {
		return "", nil, err
	}
	if end, _ := claims.GetExpirationTime(); time.Until(end.Time) > 24*time.Hour {
		return "", nil, errors.New("the signature is good for more than a day")
	}
	return sender, claims, nil
}

// expand is HKDF (RFC 5869) for up to 32 bytes.
func expand(salt, secret []byte, info string, length int) []byte {
	extract := hmac.New(sha256.New, salt)
	extract.Write(secret)
	expand := hmac.New(sha256.New, extract.Sum(nil))
	expand.Write([]byte(info + "\x01"))
	return expand.Sum(nil)[:length]
}

func (r *Receiver) decrypt(body []byte) ([]byte, error) {
	const fixed = 16 + 4 + 1
	if len(body) < fixed || len(body) < fixed+int(body[fixed-1]) {
		return nil, errors.New("the body is too short")
	}
	salt, size, sender := body[:16], binary.BigEndian.Uint32(body[16:]), body[fixed:fixed+int(body[fixed-1])]
	record := body[fixed+len(sender):]
	if len(record) > int(size) || len(body) > 4096 {
		return nil, fmt.Errorf("a record of %d bytes where the header says %d, in a body of %d", len(record), size,
			len(body))
	}
	key, err := ecdh.P256().NewPublicKey(sender)
	if err != nil {
		return nil, err
	}
	shared, err := r.key.ECDH(key)
	if err != nil {
		return nil, err
	}
	secret := expand(r.secret, shared, "WebPush: info\x00"+string(r.key.PublicKey().Bytes())+string(sender), 32)
	block, err := aes.NewCipher(expand(salt, secret, "Content-Encoding: aes128gcm\x00", 16))
	if err != nil {
		return nil, err
	}
	gcm, err := cipher.NewGCM(block)
	if err != nil {
		return nil, err
	}
	padded, err := gcm.Open(nil, expand(salt, secret, "Content-Encoding: nonce\x00", 12), record, nil)
	if err != nil {
		return nil, err
	}
	text := strings.TrimRight(string(padded), "\x00")
	if !strings.HasSuffix(text, "\x02") {
		return nil, errors.New("the last record does not end like one")
	}
	return []byte(text[:len(text)-1]), nil
}
