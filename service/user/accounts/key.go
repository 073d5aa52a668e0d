package accounts

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"

	"hubbub/api/wire"
)

// Key is the secret that all nodes share. Its purposes are part of stored data and of tokens, and must not change.
type Key []byte

// Sign returns the HMAC of text for a purpose.
func (k Key) Sign(purpose string, text []byte) []byte {
	mac := hmac.New(sha256.New, k)
	mac.Write([]byte(purpose + "\n"))
	mac.Write(text)
	return mac.Sum(nil)
}

// Cipher returns a cipher whose key is derived for one purpose. It returns a protocol error if k is empty.
func (k Key) Cipher(purpose string) (cipher.AEAD, error) {
	if len(k) == 0 {
		return nil, wire.Unavailable("database unavailable")
	}
	block, err := aes.NewCipher(k.Sign(purpose, nil))
	if err != nil {
		return nil, err
	}
	return cipher.NewGCMWithRandomNonce(block)
}

// Key returns the key that all nodes share. It is empty until the database has been read, and does not block.
func (s *Service) Key() Key { return s.settings.Load().key }

// InvitationKey returns the key that signs room invitations when no API keys are configured. It is stable across nodes
// and restarts, and nil until the database has been read.
func (s *Service) InvitationKey() []byte {
	if len(s.Key()) == 0 {
		return nil
	}
	return s.Key().Sign("invitation to a room", nil)
}

// NewSecret returns 256 random bits.
func NewSecret() string {
	bits := make([]byte, 32)
	_, _ = rand.Read(bits) // never fails
	return hex.EncodeToString(bits)
}
