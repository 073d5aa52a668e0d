package passkeys

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"strings"
	"time"
)

const (
	ceremonyTimeout = 5 * time.Minute // time limit for a WebAuthn ceremony
	// maxUsed limits the consumed challenges that a node remembers.
	maxUsed = 50_000
)

// A challenge consists of its expiry, random bytes, and an HMAC of both and its purpose, so any node can verify it
// without shared state.
const (
	challengeRandom = 16
	challengeSigned = 8 + challengeRandom
)

// challenge returns a new challenge for a purpose. Any node can verify it.
func (s *Service) challenge(purpose string, now time.Time) []byte {
	text := binary.BigEndian.AppendUint64(nil, uint64(now.Add(ceremonyTimeout).UnixMilli()))
	text = append(text, make([]byte, challengeRandom)...)
	_, _ = rand.Read(text[8:]) // never fails
	return append(text, s.cfg.Accounts.Key().Sign(purpose, text)...)
}

// consumeChallenge verifies a challenge and marks it as used.
func (s *Service) consumeChallenge(purpose, encoded string, now time.Time) bool {
	c, err := base64.RawURLEncoding.DecodeString(strings.TrimRight(encoded, "="))
	if err != nil || len(c) != challengeSigned+sha256.Size || len(s.cfg.Accounts.Key()) == 0 {
		return false
	}
	text, signature := c[:challengeSigned], c[challengeSigned:]
	if !hmac.Equal(signature, s.cfg.Accounts.Key().Sign(purpose, text)) ||
		now.UnixMilli() > int64(binary.BigEndian.Uint64(text)) {
		return false
	}
	repeated, _ := s.used.ContainsOrAdd(string(text), struct{}{})
	return !repeated
}
