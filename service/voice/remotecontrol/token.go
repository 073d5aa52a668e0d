package remotecontrol

import (
	"context"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"net/http"
	"strings"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/records"
	"hubbub/api/wire"
	"hubbub/internal/policy"
)

const (
	// kindToken is a user's token. Its value is the token's SHA-256 hash.
	kindToken records.Kind = "remote_token"
	// kindIssuer is a storedIssuer. Nodes of earlier releases expect only the hash in kindToken.
	kindIssuer records.Kind = "remote_token_issuer"
	// tokenPrefix starts a token. The user ID in base64url, a dot and a secret follow.
	tokenPrefix = "hbr_"
)

func hashOf(token string) string {
	sum := sha256.Sum256([]byte(token))
	return hex.EncodeToString(sum[:])
}

// storedIssuer belongs to the token with its hash, which a node of an earlier release may have replaced.
type storedIssuer struct {
	policy.Issuer

	Hash string `json:"hash"`
}

// userOf returns the user of a stored token.
func (s *Service) userOf(token string) (user string, valid bool) {
	encoded, _, _ := strings.Cut(strings.TrimPrefix(token, tokenPrefix), ".")
	id, err := base64.RawURLEncoding.DecodeString(encoded)
	stored, found := s.cfg.Records.Get(kindToken, string(id), "")
	matches := subtle.ConstantTimeCompare([]byte(stored.Value), []byte(hashOf(token))) == 1
	return string(id), err == nil && found && matches
}

// issuerOf returns the issuer of a user's token. One of an earlier release lasts until the account's first revocation.
func (s *Service) issuerOf(user string) policy.Issuer {
	token, _ := s.cfg.Records.Get(kindToken, user, "")
	record, _ := s.cfg.Records.Get(kindIssuer, user, "")
	var stored storedIssuer
	if json.Unmarshal([]byte(record.Value), &stored) != nil || stored.Hash != token.Value {
		stored.Issuer = policy.Issuer{User: user, Kind: policy.TokenUser, At: 1}
	}
	if account, _ := s.cfg.Account(user); account.Rank != 0 && stored.Kind&policy.Accounts == 0 {
		stored.Kind = policy.Account // also a guest who has signed up since
	}
	return stored.Issuer
}

// isRevoked reports whether a new password or the like has revoked a user's stored token.
func (s *Service) isRevoked(user string) bool {
	err := s.cfg.Access.CheckIssuer(s.issuerOf(user), policy.ControlRemotely, caller.Target{})
	refusal, refused := errors.AsType[*wire.Error](err)
	return refused && refusal.Code == http.StatusUnauthorized
}

// HasToken reports whether a user has a valid remote-control token. It does not block.
func (s *Service) HasToken(user string) bool {
	_, found := s.cfg.Records.Get(kindToken, user, "")
	return found && !s.isRevoked(user)
}

// Recheck releases a user's press and reports the change, if their token was revoked with their account's other
// credentials. It does not block.
func (s *Service) Recheck(user string) {
	if _, found := s.cfg.Records.Get(kindToken, user, ""); found && s.isRevoked(user) {
		s.end(user)
		s.cfg.Changed(user)
	}
}

type remoteTokenResult struct {
	// It is returned only once.
	Token string `json:"token"`
}

// create creates the caller's remote-control token, and revokes any earlier one. A new password revokes it too.
func (s *Service) create(ctx context.Context, c caller.Caller, _ struct{}) (caller.Continuation, error) {
	token := tokenPrefix + base64.RawURLEncoding.EncodeToString([]byte(c.User.ID)) + "." + identity.NewID()
	// The account's last revocation stands for the time of issue, so that the nodes' clocks need not agree.
	account, _ := s.cfg.Account(c.User.ID)
	issuer, expires := storedIssuer{c.AsIssuer(""), hashOf(token)}, records.ExpiryFor(c.Identity)
	issuer.At = max(account.PasswordChanged.UnixMilli(), 1)
	return func() (any, error) {
		return remoteTokenResult{token}, s.cfg.Records.Write(ctx, c.QuotaKey.Network,
			records.Record{Kind: kindToken, Owner: c.User.ID, Value: issuer.Hash, Expires: expires},
			records.Record{Kind: kindIssuer, Owner: c.User.ID, Value: string(wire.Encode(issuer)), Expires: expires})
	}, nil
}

// revoke revokes the caller's remote-control token, if there is one, and releases its press.
func (s *Service) revoke(ctx context.Context, c caller.Caller, _ struct{}) (caller.Continuation, error) {
	return func() (any, error) {
		return struct{}{}, s.cfg.Records.Write(ctx, c.QuotaKey.Network,
			records.Record{Kind: kindToken, Owner: c.User.ID}, records.Record{Kind: kindIssuer, Owner: c.User.ID})
	}, nil
}
