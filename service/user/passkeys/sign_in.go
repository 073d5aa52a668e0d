package passkeys

import (
	"context"
	"encoding/json"
	"net/http"
	"time"

	"github.com/go-webauthn/webauthn/protocol"
	"github.com/go-webauthn/webauthn/webauthn"

	"hubbub/api/wire"
	"hubbub/service/user/accounts/accounthttp"
	"hubbub/service/user/accounts/accountwire"
)

type passkeyBody struct {
	// The authenticator's response, as WebAuthn level 3 JSON. Omit it to get the options.
	Credential json.RawMessage `json:"credential,omitempty"`
}

// passkeySignInResult has the WebAuthn options in the first step, and the token and account in the second.
type passkeySignInResult struct {
	// For `navigator.credentials.get`, as WebAuthn level 3 JSON.
	Options any                  `json:"options,omitempty"`
	Token   string               `json:"token,omitempty"`
	Account *accountwire.Account `json:"account,omitempty"`
}

// signInByPasskey signs in with a passkey in two steps: the first request returns the options, and the second verifies
// the credential.
func (s *Service) signInByPasskey(
	ctx context.Context, r *accounthttp.Request, in passkeyBody,
) (status int, result any, err error) {
	defer func() { s.cfg.SignIn.CountRejection(r, "passkey", "", err) }()
	const purpose = "sign in"
	party := s.relyingParty(r.Origin())
	if party == nil {
		return 0, nil, errNoPasskeys
	}
	if in.Credential == nil {
		options, _, err := party.BeginDiscoverableLogin(webauthn.WithChallenge(s.challenge(purpose, time.Now())))
		if err != nil {
			return 0, nil, err
		}
		return http.StatusOK, optionsResult{options.Response}, nil
	}
	response, err := protocol.ParseCredentialRequestResponseBytes(in.Credential)
	if err != nil {
		return 0, nil, wire.Invalid("credential: %s", err)
	}
	challenge := response.Response.CollectedClientData.Challenge
	if !s.consumeChallenge(purpose, challenge, time.Now()) {
		return 0, nil, wire.Unauthorized("passkey challenge expired: try again")
	}
	var owner webauthnUser
	var lookupErr error
	find := func(_, user []byte) (webauthn.User, error) {
		owner, lookupErr = s.webauthnUser(ctx, string(user))
		return owner, lookupErr
	}
	_, key, err := party.ValidatePasskeyLogin(find, ceremony(party, challenge, nil), response)
	switch {
	case s.cfg.Accounts.IsUnavailable(lookupErr):
		return 0, nil, lookupErr
	case err != nil:
		s.cfg.Log.Debug("passkey rejected", "err", err)
		return 0, nil, wire.Unauthorized("unknown passkey")
	case key.Authenticator.CloneWarning:
		s.cfg.Log.Warn("passkey rejected: the authenticator may be cloned", "user", owner.User)
		return 0, nil, wire.Unauthorized("this passkey may have been cloned")
	}
	stored, err := json.Marshal(key)
	if err != nil {
		return 0, nil, err
	}
	if err := s.store.TouchPasskey(ctx, keyID(key), stored, time.Now()); err != nil {
		return 0, nil, err
	}
	result, err = s.cfg.SignIn.Complete(ctx, r, owner.Account, r.NewDevice())
	return http.StatusOK, result, err
}
