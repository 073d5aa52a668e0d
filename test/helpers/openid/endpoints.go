package openid

import (
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"
)

// Behavior is how a provider differs from the simplest one, which has all claims in the ID token and
// issues no refresh tokens.
type Behavior struct {
	// InUserInfo are the claims that only UserInfo has, as with Authelia and GitLab.
	InUserInfo []string
	// Refreshes makes it issue rotating refresh tokens. Reusing one revokes its successors.
	Refreshes bool
	// Idle is how long an unused refresh token stays valid, as with Keycloak; 0: forever.
	Idle time.Duration
	// OneTokenPerUser makes a sign-in invalidate the user's earlier refresh tokens, as with Dex.
	OneTokenPerUser bool
	// NoRefreshedIDToken leaves the ID token out of refresh responses.
	NoRefreshedIDToken bool
	// Algorithms are listed in discovery; nil: ES256.
	Algorithms []string
	// HeaderAlgorithm replaces the algorithm in the header of ID tokens.
	HeaderAlgorithm string

	// These replace the responses to all refresh and UserInfo requests, and the invalid_grant for a
	// disabled user.
	RefreshFailure, UserInfoFailure, DisabledFailure *Failure
}

// Failure is an OAuth error response. TOKEN in the description stands for the token of the request.
type Failure struct {
	Status            int
	Code, Description string
}

func (f *Failure) response(token string) (int, Claims) {
	return f.Status, Claims{"error": f.Code, "error_description": strings.ReplaceAll(f.Description, "TOKEN", token)}
}

// Counts are about refresh requests.
type Counts struct {
	Requests int
	Reused   int // with a token that was rotated before
}

type user struct {
	disabled bool
	changed  Claims // since the sign-in
	newest   *grant
}

// grant is one sign-in.
type grant struct {
	user    *user
	claims  Claims
	current string // the valid refresh token; empty: revoked
	usedAt  time.Time
}

// Behave replaces the provider's behavior.
func (p *Provider) Behave(b Behavior) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.behavior = b
}

// Counts returns the counts so far.
func (p *Provider) Counts() Counts {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.counts
}

// RefreshTokens returns all that were issued.
func (p *Provider) RefreshTokens() []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Collect(maps.Keys(p.refresh))
}

// SetDisabled disables or enables a user who has signed in. No logout token is sent.
func (p *Provider) SetDisabled(subject string, disabled bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.users[subject].disabled = disabled
}

// Change changes the claims of a user who has signed in, until the next sign-in. nil removes a claim.
func (p *Provider) Change(subject string, claims Claims) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.users[subject].changed = claims
}

// EndSession revokes the refresh tokens of a session. No logout token is sent.
func (p *Provider) EndSession(sid string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, g := range p.refresh {
		if g.claims["sid"] == sid {
			g.current = ""
		}
	}
}

// serveJSON makes a handler that calls respond with p.mu held.
func (p *Provider) serveJSON(respond func(*http.Request) (int, Claims)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		p.mu.Lock()
		defer p.mu.Unlock()
		status, body := respond(r)
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(status)
		_ = json.NewEncoder(w).Encode(body)
	}
}

func (p *Provider) discovery(*http.Request) (int, Claims) {
	algorithms := p.behavior.Algorithms
	if algorithms == nil {
		algorithms = []string{oidc.ES256}
	}
	return http.StatusOK, Claims{
		"issuer":                                p.URL,
		"authorization_endpoint":                p.URL + "/auth",
		"token_endpoint":                        p.URL + "/token",
		"userinfo_endpoint":                     p.URL + "/userinfo",
		"jwks_uri":                              p.URL + "/keys",
		"id_token_signing_alg_values_supported": algorithms,
	}
}

func invalidGrant(description string) (int, Claims) {
	return http.StatusBadRequest, Claims{"error": "invalid_grant", "error_description": description}
}

func (p *Provider) token(r *http.Request) (int, Claims) {
	if id, secret, _ := r.BasicAuth(); id != ClientID || secret != url.QueryEscape(ClientSecret) {
		return http.StatusUnauthorized, Claims{"error": "invalid_client"}
	}
	if r.PostFormValue("grant_type") == "refresh_token" {
		return p.renew(r.PostFormValue("refresh_token"))
	}
	code := r.PostFormValue("code")
	came, known := p.came[code]
	delete(p.came, code)
	if !known || r.PostFormValue("redirect_uri") != came.redirect ||
		oauth2.S256ChallengeFromVerifier(r.PostFormValue("code_verifier")) != came.challenge {
		return invalidGrant("Code not valid")
	}
	u := p.users[came.claims["sub"]]
	if u == nil {
		u = &user{}
		p.users[came.claims["sub"]] = u
	}
	u.changed, u.newest = nil, &grant{user: u, claims: came.claims}
	return http.StatusOK, p.issue(u.newest)
}

func (p *Provider) renew(token string) (int, Claims) {
	p.counts.Requests++
	b, g := p.behavior, p.refresh[token]
	switch {
	case b.RefreshFailure != nil:
		return b.RefreshFailure.response(token)
	case g == nil || g.current == "":
		return invalidGrant("Session not active")
	case g.current != token:
		p.counts.Reused++
		g.current = ""
		return invalidGrant("Maximum allowed refresh token reuse exceeded")
	case g.user.disabled && b.DisabledFailure != nil:
		return b.DisabledFailure.response(token)
	case g.user.disabled:
		return invalidGrant("User disabled")
	case b.Idle > 0 && time.Since(g.usedAt) > b.Idle, b.OneTokenPerUser && g != g.user.newest:
		return invalidGrant("Token is not active")
	}
	response := p.issue(g)
	if b.NoRefreshedIDToken {
		delete(response, "id_token")
	}
	return http.StatusOK, response
}

// claimsOf returns the current claims of a grant, either those for UserInfo or the others.
func (p *Provider) claimsOf(g *grant, userInfo bool) Claims {
	all := maps.Clone(g.claims)
	maps.Copy(all, g.user.changed)
	maps.DeleteFunc(all, func(name string, value any) bool {
		return name != "sub" && (slices.Contains(p.behavior.InUserInfo, name) != userInfo || userInfo && value == nil)
	})
	return all
}

func (p *Provider) issue(g *grant) Claims {
	id, access := p.Sign(p.claimsOf(g, false)), rand.Text()
	if algorithm := p.behavior.HeaderAlgorithm; algorithm != "" {
		_, rest, _ := strings.Cut(id, ".")
		id = base64.RawURLEncoding.EncodeToString([]byte(`{"alg":"`+algorithm+`"}`)) + "." + rest
	}
	p.access[access] = g
	response := Claims{"access_token": access, "token_type": "Bearer", "id_token": id}
	if p.behavior.Refreshes {
		g.current, g.usedAt = rand.Text(), time.Now()
		p.refresh[g.current] = g
		response["refresh_token"], response["refresh_expires_in"] = g.current, int(p.behavior.Idle.Seconds())
	}
	return response
}

func (p *Provider) userInfo(r *http.Request) (int, Claims) {
	token := strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer ")
	g := p.access[token]
	switch {
	case p.behavior.UserInfoFailure != nil:
		return p.behavior.UserInfoFailure.response(token)
	case g == nil:
		return http.StatusUnauthorized, Claims{"error": "invalid_token"}
	}
	return http.StatusOK, p.claimsOf(g, true)
}
