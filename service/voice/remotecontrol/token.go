package remotecontrol

import (
	"context"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/base64"
	"encoding/hex"
	"strings"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/records"
)

const (
	// kindToken is a user's token. Its value is the token's SHA-256 hash.
	kindToken records.Kind = "remote_token"
	// tokenPrefix starts a token. The user ID in base64url, a dot and a secret follow.
	tokenPrefix = "hbr_"
)

func hashOf(token string) string {
	sum := sha256.Sum256([]byte(token))
	return hex.EncodeToString(sum[:])
}

// userOf returns the user of a valid token.
func (s *Service) userOf(token string) (user string, valid bool) {
	encoded, _, _ := strings.Cut(strings.TrimPrefix(token, tokenPrefix), ".")
	id, err := base64.RawURLEncoding.DecodeString(encoded)
	stored, found := s.cfg.Records.Get(kindToken, string(id), "")
	return string(
			id,
		), err == nil && found &&
			subtle.ConstantTimeCompare([]byte(stored.Value), []byte(hashOf(token))) == 1
}

// HasToken reports whether a user has a remote-control token. It does not block.
func (s *Service) HasToken(user string) bool {
	_, found := s.cfg.Records.Get(kindToken, user, "")
	return found
}

type remoteTokenResult struct {
	// It is returned only once.
	Token string `json:"token"`
}

// create creates the caller's remote-control token, and revokes any earlier one.
func (s *Service) create(ctx context.Context, c caller.Caller, _ struct{}) (caller.Continuation, error) {
	token := tokenPrefix + base64.RawURLEncoding.EncodeToString([]byte(c.User.ID)) + "." + identity.NewID()
	return func() (any, error) {
		return remoteTokenResult{token}, s.cfg.Records.Write(ctx, c.QuotaKey.Network, records.Record{
			Kind: kindToken, Owner: c.User.ID, Value: hashOf(token), Expires: records.ExpiryFor(c.Identity),
		})
	}, nil
}

// revoke revokes the caller's remote-control token, if there is one, and releases its press.
func (s *Service) revoke(ctx context.Context, c caller.Caller, _ struct{}) (caller.Continuation, error) {
	return func() (any, error) {
		return struct{}{}, s.cfg.Records.Write(ctx, c.QuotaKey.Network,
			records.Record{Kind: kindToken, Owner: c.User.ID})
	}, nil
}
