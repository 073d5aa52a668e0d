package sso

import (
	"context"
	"crypto/cipher"
	"encoding/base64"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"strings"
	"time"

	"hubbub/api/caller"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/service/user/accounts"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/service/user/accounts/accounthttp"
	"hubbub/service/user/sso/oidc"
)

const (
	// oidcPath starts the authorization flow (POST) and is its redirect URI (GET).
	oidcPath = "/v1/account/provider"
	// oidcCookie binds the state to the browser that started the flow (CSRF protection).
	oidcCookie = "hubbub_errand"
	// oidcStateTTL is how long a user may take at the provider, for example to find their phone or change their
	// password.
	oidcStateTTL = time.Hour
	// maxReturnPath limits the post-login path, in bytes.
	maxReturnPath = 512
)

// oidcState is a pending authorization. It travels encrypted in the state parameter, so any node can complete the flow
// and none stores it.
type oidcState struct {
	oidc.Challenge

	Until    int64  `json:"until"`             // Unix ms
	Redirect string `json:"redirect"`          // redirect URI, which the token request must repeat
	To       string `json:"to"`                // post-login path in the web app
	Link     string `json:"link,omitempty"`    // invitation secret
	User     string `json:"user,omitempty"`    // account that is linking an identity
	Guest    string `json:"guest,omitempty"`   // user ID of a guest who is upgrading to an account
	Another  bool   `json:"another,omitempty"` // create an account even if the login is taken
}

// stateCipher returns the cipher for oidcState. The label is part of the key derivation and must not change.
func (s *Service) stateCipher() (cipher.AEAD, error) {
	return s.cfg.Accounts.Key().Cipher("errands at the provider")
}

// sealState encrypts the state and binds it to one browser.
func (s *Service) sealState(e oidcState, browser string) (string, error) {
	sealing, err := s.stateCipher()
	if err != nil {
		return "", err
	}
	text, err := json.Marshal(e)
	sealed := sealing.Seal(nil, nil, text, []byte(browser)) // it makes a random nonce by itself
	return base64.RawURLEncoding.EncodeToString(sealed), err
}

// openState decrypts a state parameter. It returns false for another browser, and after oidcStateTTL.
func (s *Service) openState(r *http.Request, state string) (e oidcState, ok bool) {
	cookie, err := r.Cookie(oidcCookie)
	if err != nil {
		return e, false
	}
	sealed, err := base64.RawURLEncoding.DecodeString(state)
	if err != nil {
		return e, false
	}
	sealing, err := s.stateCipher()
	if err != nil {
		return e, false
	}
	text, err := sealing.Open(nil, nil, sealed, []byte(cookie.Value))
	if err != nil || json.Unmarshal(text, &e) != nil {
		return oidcState{}, false
	}
	return e, time.Now().UnixMilli() < e.Until
}

type startBody struct {
	// The path in the web app to return to. Defaults to `/`.
	To string `json:"to,omitempty"`
	// An invitation's secret, from the fragment of its URL.
	Link string `json:"link,omitempty"`
	// A guest's resume token. A new account keeps the guest's user ID.
	Resume string `json:"resume,omitempty"`
	// Link the identity to the signed-in account.
	Add bool `json:"add,omitempty"`
	// Create a new account even if one with the same login exists.
	Another bool `json:"another,omitempty"`
}

// startResult is an ErrandResult of the protocol: where single sign-on continues.
type startResult struct {
	// The authorization URL to send the browser to.
	Address string `json:"address"`
}

// startOIDC starts single sign-on and returns the provider's authorization URL.
func (s *Service) startOIDC(ctx context.Context, r *accounthttp.Request, in startBody) (int, any, error) {
	if s.provider == nil {
		return 0, nil, wire.NotFound("single sign-on is not configured")
	}
	origin := r.Header.Get("Origin")
	if origin != "" && !r.IsSameOrigin() {
		return 0, nil, wire.Forbidden("single sign-on is only available from the server's own origin")
	}
	e := oidcState{
		Challenge: oidc.NewChallenge(),
		Until:     time.Now().Add(oidcStateTTL).UnixMilli(),
		Link:      in.Link,
		Another:   in.Another,
	}
	e.Redirect = strings.TrimSuffix(s.cfg.Address, "/") + oidcPath
	if origin != "" {
		e.Redirect = origin + oidcPath
	}
	var err error
	if e.To, err = checkReturnPath(in.To); err != nil {
		return 0, nil, err
	}
	if in.Add {
		who, err := r.Caller(ctx)
		if err == nil {
			err = s.cfg.Guard.Check(caller.Viewer{Identity: who}, nil, policy.SecureAccount, caller.Target{})
		}
		if err != nil {
			return 0, nil, err
		}
		e.User = who.User.ID
	}
	if in.Resume != "" {
		guest, _ := s.cfg.Guest(ctx, in.Resume)
		e.Guest = guest.ID // empty if the guest session has ended
	}
	browser := s.bindBrowser(r)
	state, err := s.sealState(e, browser)
	if err != nil {
		return 0, nil, err
	}
	address, err := s.provider.AuthURL(ctx, e.Redirect, state, e.Challenge)
	if errors.Is(err, oidc.ErrUnavailable) {
		return 0, nil, wire.Unavailable("%s is unavailable", s.provider.Name)
	}
	return http.StatusOK, startResult{address}, err
}

// bindBrowser sets and returns the browser's random ID. An existing one is reused, so that flows in several tabs work.
func (s *Service) bindBrowser(r *accounthttp.Request) string {
	browser := accounts.NewSecret()
	if cookie, err := r.Cookie(oidcCookie); err == nil && len(cookie.Value) == len(browser) {
		browser = cookie.Value
	}
	http.SetCookie(r.Writer, &http.Cookie{ //nolint:gosec // Secure wherever there is HTTPS
		// Lax, because the callback is a cross-site navigation.
		Name:     oidcCookie,
		Value:    browser,
		Path:     oidcPath,
		MaxAge:   int(oidcStateTTL.Seconds()),
		HttpOnly: true,
		SameSite: http.SameSiteLaxMode,
		Secure:   r.IsSecure(),
	})
	return browser
}

// checkReturnPath validates the post-login path, to prevent open redirects.
func checkReturnPath(to string) (string, error) {
	if to == "" {
		return "/", nil
	}
	u, err := url.Parse(to)
	if err != nil || u.Scheme != "" || u.Host != "" || u.User != nil || !strings.HasPrefix(u.Path, "/") ||
		strings.HasPrefix(u.Path, "//") || len(to) > maxReturnPath {
		return "", wire.Invalid("to is %.64q, must be a local path of at most %d bytes", to, maxReturnPath)
	}
	return (&url.URL{Path: u.Path, RawPath: u.RawPath}).String(), nil
}

// outcome is the result of an OIDC flow, passed to the web app in the query string.
type outcome string

const (
	outcomeSignedIn            outcome = "done"        // signed in
	outcomeLinked              outcome = "added"       // identity linked
	outcomeDeclined            outcome = "declined"    // canceled at the provider
	outcomeExpired             outcome = "expired"     // state expired or cookie lost
	outcomeProviderUnavailable outcome = "away"        // provider unavailable
	outcomeUnavailable         outcome = "unavailable" // database unavailable or rate limited
	outcomeFailed              outcome = "failed"      // see the log
	outcomeUninvited           outcome = "uninvited"   // sign-up requires an invitation
	outcomeNotMember           outcome = "outsider"    // rejected by --oidc-member
	outcomeLoginTaken          outcome = "namesake"    // a local account has the same login
	outcomeIdentityTaken       outcome = "taken"       // identity is linked to another account
	outcomePending             outcome = "waiting"     // account is pending approval
	outcomeDisabled            outcome = "disabled"    // account is disabled
)

type callbackQuery struct {
	Code string `json:"code,omitempty"`
	// The state from the authorization request.
	State string `json:"state,omitempty"`
	Error string `json:"error,omitempty"`
}

// oidcCallback completes single sign-on and redirects to the web app.
func (s *Service) oidcCallback(ctx context.Context, r *accounthttp.Request) (int, any, error) {
	if s.provider == nil {
		return 0, nil, wire.NotFound("single sign-on is not configured")
	}
	e, ok := s.openState(r.Request, r.URL.Query().Get("state"))
	result, err := outcomeExpired, error(nil)
	if ok {
		result, err = s.finishOIDC(ctx, r, e)
	}
	switch {
	case result == outcomeExpired && e.User == "" && s.isSignedIn(ctx, r):
		result = outcomeSignedIn // revisited with the browser's back button
	case result == outcomeFailed || result == outcomeProviderUnavailable:
		s.cfg.Log.Error("OIDC sign-in failed", "err", err)
	case err != nil:
		s.cfg.Log.Info("OIDC sign-in rejected", "outcome", string(result), "err", err)
	}
	back, err := url.Parse(e.To)
	switch {
	case err != nil || e.To == "":
		back = &url.URL{Path: "/"}
	case e.Link != "" && result != outcomeSignedIn && result != outcomePending:
		back = &url.URL{Path: "/join", Fragment: e.Link} // keep the invitation for another attempt
	}
	back.RawQuery = url.Values{"sign-in": {string(result)}}.Encode()
	r.Writer.Header().Set("Referrer-Policy", "no-referrer") // the URL contains the authorization code
	http.Redirect(r.Writer, r.Request, back.String(), http.StatusSeeOther)
	return 0, nil, nil
}

func (s *Service) isSignedIn(ctx context.Context, r *accounthttp.Request) bool {
	_, err := r.Caller(ctx)
	return err == nil
}

// finishOIDC handles the authorization response. The error is only for logging.
func (s *Service) finishOIDC(ctx context.Context, r *accounthttp.Request, e oidcState) (outcome, error) {
	query := r.URL.Query()
	// OpenID Connect Core 1.0, section 3.1.2.6, and RFC 6749, section 4.1.2.1.
	switch refusal := query.Get("error"); refusal {
	case "":
	case "access_denied", "login_required", "interaction_required", "consent_required", "account_selection_required":
		return outcomeDeclined, nil
	case "server_error", "temporarily_unavailable":
		return outcomeProviderUnavailable, errors.New(refusal + ": " + query.Get("error_description"))
	default:
		return outcomeFailed, errors.New(
			"provider rejected the authorization request: " + refusal + ": " + query.Get("error_description"),
		)
	}
	who, err := s.provider.Exchange(ctx, e.Redirect, query.Get("code"), e.Challenge)
	switch {
	case errors.Is(err, oidc.ErrInvalidCode):
		return outcomeExpired, err
	case errors.Is(err, oidc.ErrUnavailable):
		return outcomeProviderUnavailable, err
	case err != nil:
		return outcomeFailed, err
	case e.User != "":
		return s.outcomeOf(s.addIdentity(ctx, r, e.User, who), outcomeLinked)
	}
	return s.signInOIDC(ctx, r, e, who)
}

// backchannelLogout signs out the sessions named by the form field logout_token (OpenID Connect Back-Channel Logout
// 1.0). The operator registers this URL with the provider.
func (s *Service) backchannelLogout(ctx context.Context, r *accounthttp.Request) (int, any, error) {
	if s.provider == nil {
		return 0, nil, wire.NotFound("single sign-on is not configured")
	}
	r.Body = http.MaxBytesReader(r.Writer, r.Body, accounthttp.MaxBody)
	ended, err := s.provider.VerifyLogout(ctx, r.PostFormValue("logout_token"))
	if errors.Is(err, oidc.ErrUnavailable) {
		return 0, nil, wire.Unavailable("cannot fetch the provider's signing keys")
	}
	if err != nil {
		s.logoutWarnings.Do(func() { s.cfg.Log.Warn("logout token rejected", "err", err) })
		return 0, nil, wire.Invalid("logout_token: %s", err)
	}
	devices, err := s.store.RemoveDevicesOf(ctx, subjectOf(ended))
	if err != nil {
		return 0, nil, err
	}
	if s.revalidator != nil {
		var others []accountdb.SignedOut
		if others, err = s.store.EndSessionsOf(ctx, subjectOf(ended)); err == nil {
			devices = append(devices, others...)
		}
	}
	for _, d := range devices {
		s.cfg.Log.Info("device signed out by back-channel logout", "user", d.User, "device", d.Device)
		s.cfg.Accounts.Publish(ctx, accounts.Event{User: d.User, SignedOut: true, Device: d.Device})
	}
	return http.StatusOK, struct{}{}, err
}
