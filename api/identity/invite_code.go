package identity

import (
	"crypto/sha256"
	"encoding/base64"
	"math/big"
	"slices"
	"strings"

	"github.com/golang-jwt/jwt/v5"
)

// An invite code has 130 bits, and no punctuation that a chat app could cut off or read as markup.
const (
	inviteCodeLength   = 22
	inviteCodeAlphabet = "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
)

// IsInviteCode reports whether a token has the form of an invite code, which no other token has.
func IsInviteCode(token string) bool {
	return len(token) == inviteCodeLength && strings.Trim(token, inviteCodeAlphabet) == ""
}

// InviteCodeOf returns the short form of a signed invitation. It depends on the signature, so it is as secret as that.
func InviteCodeOf(token string) string {
	sum := sha256.Sum256([]byte("hubbub invite code " + token))
	digits := new(big.Int).SetBytes(sum[:]).Text(len(inviteCodeAlphabet))
	padded := strings.Repeat("0", inviteCodeLength) + digits
	return padded[len(padded)-inviteCodeLength:]
}

// WithoutSignature returns the part of a signed token that is no secret.
func WithoutSignature(token string) string { return token[:strings.LastIndexByte(token, '.')] }

// RestoreInvitation signs the result of [WithoutSignature] again, with the key that gives a code with codeID as [IDOf].
// It returns false if the server no longer has that key. serverKey may be nil.
func (ts *Tokens) RestoreInvitation(unsigned, codeID string, serverKey []byte) (token string, found bool) {
	for _, secret := range ts.invitationSecrets(serverKey) {
		signature, err := jwt.SigningMethodHS256.Sign(unsigned, secret)
		token = unsigned + "." + base64.RawURLEncoding.EncodeToString(signature)
		if err == nil && IDOf(InviteCodeOf(token)) == codeID {
			return token, true
		}
	}
	return "", false
}

// invitationSecrets returns every secret that may have signed a valid invitation.
func (ts *Tokens) invitationSecrets(serverKey []byte) (all [][]byte) {
	rings := []keyring{ts.accessPolicy.Load().keys}
	if former := ts.former.Load(); former != nil {
		rings = append(rings, *former)
	}
	for _, ring := range rings {
		for _, secrets := range ring {
			all = slices.Concat(all, secrets)
		}
	}
	if len(serverKey) > 0 {
		all = append(all, serverKey)
	}
	return all
}
