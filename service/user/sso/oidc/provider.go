// Package oidc is an OpenID Connect relying party for providers such as Keycloak, Authentik, Google and GitLab. It uses
// the Authorization Code Flow with PKCE (OpenID Connect Core 1.0, section 3.1; RFC 7636), supports Back-Channel Logout
// 1.0, and revalidates sign-ins with refresh tokens. It persists nothing.
//
// A [Provider] may be unavailable at startup or later. Discovery is retried every minute and on each sign-in attempt.
package oidc

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	lru "github.com/hashicorp/golang-lru/v2"
	"golang.org/x/oauth2"
	"golang.org/x/sync/singleflight"
	"golang.org/x/time/rate"

	"hubbub/internal/task"
)

const (
	// discoveryInterval is how often the discovery document is refreshed.
	discoveryInterval = time.Minute
	// requestTimeout limits each request to the provider.
	requestTimeout = 8 * time.Second
	// leeway is the tolerated clock skew.
	leeway = 5 * time.Minute
)

// Sentinel errors. They are wrapped with the cause for the operator.
var (
	// ErrUnavailable means that the provider did not respond.
	ErrUnavailable = errors.New("OIDC provider unavailable")
	// ErrInvalidCode means that the authorization code was already used or has expired.
	ErrInvalidCode = errors.New("authorization code is expired or already used")
	// ErrRevoked means that the provider permanently rejected a refresh token: the user is disabled or the session has
	// ended.
	ErrRevoked = errors.New("the provider rejected the refresh token")
)

// Provider is the configured OpenID Connect provider. It is safe for concurrent use.
type Provider struct {
	Settings

	log         *slog.Logger
	client      *http.Client
	discovery   atomic.Pointer[discovery] // nil until discovery succeeds
	unavailable atomic.Bool
	exchanges   singleflight.Group
	results     *lru.Cache[string, exchangeResult]

	// Revalidation would repeat these warnings for every user.
	withheldWarning, missingWarning rate.Sometimes
}

// discovery is the provider's metadata, with the clients derived from it.
type discovery struct {
	*oidc.Provider

	issuer     string
	document   string
	algorithms []string // for ID token signatures
	oauth      oauth2.Config
	verifier   *oidc.IDTokenVerifier
}

// New returns a Provider. [Provider.Run] performs discovery.
func New(s Settings, log *slog.Logger) *Provider {
	results, _ := lru.New[string, exchangeResult](exchangeCacheSize) // fails only for sizes below 1
	return &Provider{
		Settings: s, log: log, client: &http.Client{Timeout: requestTimeout, Transport: s.Transport}, results: results,
		withheldWarning: rate.Sometimes{Interval: time.Minute}, missingWarning: rate.Sometimes{Interval: time.Minute},
	}
}

// Run refreshes the discovery document periodically until ctx is done.
func (p *Provider) Run(ctx context.Context) {
	for {
		_, _ = p.discover(ctx) // already logged
		if task.Sleep(ctx, discoveryInterval) != nil {
			p.client.CloseIdleConnections()
			return
		}
	}
}

// Unavailable reports whether the last discovery request failed.
func (p *Provider) Unavailable() bool { return p.unavailable.Load() }

// discover fetches the provider's metadata (OpenID Connect Discovery 1.0).
func (p *Provider) discover(ctx context.Context) (*discovery, error) {
	ctx = oidc.ClientContext(ctx, p.client)
	issuer := p.Issuer
	found, err := oidc.NewProvider(ctx, issuer)
	other, mismatch := errors.AsType[*oidc.IssuerMismatchError](err)
	if mismatch && strings.TrimSuffix(other.Discovered, "/") == strings.TrimSuffix(issuer, "/") {
		issuer = other.Discovered // tokens must match it exactly
		found, err = oidc.NewProvider(ctx, issuer)
	} else if mismatch {
		err = fmt.Errorf("provider reports the issuer %s: check --oidc-issuer", other.Discovered)
	}
	if ctx.Err() != nil {
		return nil, fmt.Errorf("%w: %w", ErrUnavailable, ctx.Err()) // the caller gave up
	}
	if err != nil {
		if !p.unavailable.Swap(true) {
			p.log.Warn("OIDC provider unavailable, single sign-on suspended", "oidc-issuer", p.Issuer,
				"err", shorten(err))
		}
		return nil, fmt.Errorf("%w: %s", ErrUnavailable, shorten(err))
	}
	previous := p.discovery.Load()
	current, err := p.applyDiscovery(issuer, found)
	if err != nil {
		return nil, err
	}
	recovered := p.unavailable.Swap(false)
	switch {
	case current.symmetricOnly() && (recovered || current != previous):
		p.log.Warn("single sign-on unusable: the provider offers no public-key signature for ID tokens",
			"oidc-issuer", issuer, "algorithms", current.algorithms, "hint", signingRemedy)
	case recovered || previous == nil || previous.symmetricOnly() && !current.symmetricOnly():
		p.log.Info("OIDC provider available", "oidc-issuer", issuer)
	}
	return current, nil
}

// shorten truncates an error, which may contain a whole HTML page.
func shorten(err error) string { return fmt.Sprintf("%.300s", err) }

// applyDiscovery stores the provider's metadata. Cached signing keys are kept while the document is unchanged.
func (p *Provider) applyDiscovery(issuer string, found *oidc.Provider) (*discovery, error) {
	var document json.RawMessage
	var metadata struct {
		Methods    []string `json:"token_endpoint_auth_methods_supported"`
		Algorithms []string `json:"id_token_signing_alg_values_supported"`
	}
	if err := errors.Join(found.Claims(&document), found.Claims(&metadata)); err != nil {
		return nil, err
	}
	previous := p.discovery.Load()
	if previous != nil && previous.document == string(document) {
		return previous, nil
	}
	current := &discovery{
		Provider: found, issuer: issuer, document: string(document), algorithms: metadata.Algorithms,
		// checkExpiry checks expiry, with leeway for clock skew.
		verifier: found.Verifier(&oidc.Config{ClientID: p.ClientID, SkipExpiryCheck: true}),
		oauth: oauth2.Config{
			ClientID: p.ClientID, ClientSecret: p.ClientSecret, Endpoint: found.Endpoint(),
			Scopes: append([]string{oidc.ScopeOpenID},
				slices.DeleteFunc(slices.Clone(p.Scopes), func(s string) bool { return s == oidc.ScopeOpenID })...),
		},
	}
	// The default is client_secret_basic (OpenID Connect Discovery 1.0, section 3). Auto-detection would consume the
	// code on the first attempt.
	current.oauth.Endpoint.AuthStyle = oauth2.AuthStyleInHeader
	if p.ClientSecret == "" || len(metadata.Methods) > 0 && !slices.Contains(metadata.Methods, "client_secret_basic") {
		current.oauth.Endpoint.AuthStyle = oauth2.AuthStyleInParams
	}
	p.discovery.Store(current)
	return current, nil
}

// metadata returns the cached metadata, or runs discovery if the last attempt failed.
func (p *Provider) metadata(ctx context.Context) (*discovery, error) {
	if k := p.discovery.Load(); k != nil && !p.unavailable.Load() {
		return k, nil
	}
	return p.discover(ctx)
}

// Challenge holds the secrets that tie a response to one authorization request. It must be usable only by the browser
// that is signing in.
type Challenge struct {
	Nonce    string `json:"nonce"`
	Verifier string `json:"verifier"` // PKCE code verifier
}

// NewChallenge returns a random Challenge.
func NewChallenge() Challenge {
	return Challenge{Nonce: oauth2.GenerateVerifier(), Verifier: oauth2.GenerateVerifier()}
}

// AuthURL returns the authorization URL. The provider redirects back to redirect with the state and a code.
func (p *Provider) AuthURL(ctx context.Context, redirect, state string, q Challenge) (string, error) {
	k, err := p.metadata(ctx)
	if err != nil {
		return "", err
	}
	oauth := k.withRedirect(redirect)
	options := []oauth2.AuthCodeOption{oidc.Nonce(q.Nonce), oauth2.S256ChallengeOption(q.Verifier)}
	if p.Revalidate > 0 {
		options = append(options, requestRefreshToken(k.issuer, oauth)...)
	}
	return oauth.AuthCodeURL(state, options...), nil
}

func (k *discovery) withRedirect(redirect string) *oauth2.Config {
	oauth := k.oauth
	oauth.RedirectURL = redirect
	return &oauth
}
