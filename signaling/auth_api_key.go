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
func (a *Auth) byAPIKey(r *http.Request) (who identity.Identity, given bool, err error) {
	id, secret, isBasic := r.BasicAuth()
	if !isBasic || !a.tokens.HasKey(id) {
		return who, false, nil
	}
	who, err = a.authenticateKey(r, id, secret)
	return who, true, err
}

// RequireAPIKey authenticates a request that only an API key may make.
func (a *Auth) RequireAPIKey(r *http.Request) (identity.Identity, error) {
	if id, secret, isBasic := r.BasicAuth(); isBasic {
		return a.authenticateKey(r, id, secret)
	}
	return identity.Identity{}, wire.Unauthorized("authentication required: use Authorization: Basic with an API key")
}

// rateLimit charges an amount to a rate limit and returns 0, or returns how long the caller must
// wait.
type rateLimit func(now time.Time, amount int) (wait time.Duration)

// rateLimitOf returns the limit of the request's API key if it has a valid one, and otherwise that of
// its address in perAddress.
func (a *Auth) rateLimitOf(r *http.Request, perAddress *quota.NetworkLimiter) rateLimit {
	id, secret, _ := r.BasicAuth()
	if key, err := a.tokens.ByKey(id, secret); err == nil && !a.unlimited {
		return func(now time.Time, amount int) time.Duration {
			return a.keyRate.AdmitAmount(now, key.User.ID, amount)
		}
	}
	network := a.QuotaNetwork(r)
	return func(now time.Time, amount int) time.Duration { return perAddress.AdmitAmount(now, network, amount) }
}

// authenticateKey checks an API key, and records a failure.
func (a *Auth) authenticateKey(r *http.Request, id, secret string) (identity.Identity, error) {
	who, err := a.tokens.ByKey(id, secret)
	if err != nil {
		a.keyRejected(a.ClientAddress(r))
	}
	return who, err
}
