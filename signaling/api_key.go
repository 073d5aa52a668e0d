package signaling

import (
	"net/http"
	"time"

	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/quota"
)

// The rate limit of one API key. A backend sends the requests of all its users from one address, so
// this replaces the per-address limits.
const (
	keyCallsPerSecond = 500
	keyCallsBurst     = 5000
)

// byAPIKey authenticates a request by the API key in its Basic credentials. given is false unless they
// name one of the server's keys: browsers also send the credentials of a password-protected reverse
// proxy.
func (s *Server) byAPIKey(r *http.Request) (who identity.Identity, given bool, err error) {
	id, secret, isBasic := r.BasicAuth()
	if !isBasic || !s.sessions.tokens.HasKey(id) {
		return who, false, nil
	}
	who, err = s.authenticateKey(r, id, secret)
	return who, true, err
}

// requireAPIKey authenticates a request that only an API key may make.
func (s *Server) requireAPIKey(r *http.Request) (identity.Identity, error) {
	if id, secret, isBasic := r.BasicAuth(); isBasic {
		return s.authenticateKey(r, id, secret)
	}
	return identity.Identity{}, wire.Unauthorized("authentication required: use Authorization: Basic with an API key")
}

// rateLimit charges an amount to a rate limit and returns 0, or returns how long the caller must
// wait.
type rateLimit func(now time.Time, amount int) (wait time.Duration)

// rateLimitOf returns the limit of the request's API key if it has a valid one, and otherwise that of
// its address in perAddress.
func (s *Server) rateLimitOf(r *http.Request, perAddress *quota.NetworkLimiter) rateLimit {
	id, secret, _ := r.BasicAuth()
	if key, err := s.sessions.tokens.ByKey(id, secret); err == nil && !s.cfg.Unlimited {
		return func(now time.Time, amount int) time.Duration {
			return s.httpLimits.keys.AdmitAmount(now, key.User.ID, amount)
		}
	}
	network := s.quotaNetworkOf(r)
	return func(now time.Time, amount int) time.Duration { return perAddress.AdmitAmount(now, network, amount) }
}
