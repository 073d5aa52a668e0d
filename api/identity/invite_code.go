package identity

import (
	"crypto/sha256"
	"encoding/base64"
	"math/big"
	"regexp"
	"slices"
	"strings"

	"github.com/golang-jwt/jwt/v5"
)

// An invite code has 128 bits. Clients must never take it for the damaged key of an encrypted room, so it lacks the
// letters that end a key, and the digits of escapes such as "=3D". It has no punctuation for a chat app to cut off.
const (
	inviteCodeLength   = 23
	inviteCodeAlphabet = "abcdefhijklmnopqrstuvxyzBCDEFGHIJKLMNOPRSTUVWXYZ"
)

var inviteCodeForm = regexp.MustCompile(`^[a-zA-Z]{23}$`)

// IsInviteCode reports whether a token has the form of an invite code, which no other token has.
func IsInviteCode(token string) bool { return inviteCodeForm.MatchString(token) }

// InviteCodeOf returns the short form of a signed invitation. It depends on the signature, so it is as secret as that.
func InviteCodeOf(token string) string {
	sum := sha256.Sum256([]byte("hubbub invite code " + token))
	rest, base := new(big.Int).SetBytes(sum[:]), big.NewInt(int64(len(inviteCodeAlphabet)))
	code := make([]byte, inviteCodeLength)
	for i := range code {
		_, digit := rest.DivMod(rest, base, new(big.Int))
		code[i] = inviteCodeAlphabet[digit.Int64()]
	}
	return string(code)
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
