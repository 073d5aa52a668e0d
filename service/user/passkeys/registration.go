package passkeys

import (
	"context"
	"encoding/json"
	"time"

	"github.com/go-webauthn/webauthn/protocol"
	"github.com/go-webauthn/webauthn/webauthn"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/service/user/accounts"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/service/user/accounts/accountwire"
)

type addPasskeyParams struct {
	// The authenticator's response, as WebAuthn level 3 JSON. Omit it to get the options.
	Credential json.RawMessage `json:"credential,omitempty"`
	// A name for the passkey.
	Label string `json:"label,omitempty"`
}

// newPasskeyResult has the WebAuthn options in the first step, and all passkeys in the second.
type newPasskeyResult struct {
	// For `navigator.credentials.create`, as WebAuthn level 3 JSON.
	Options  any                   `json:"options,omitempty"`
	Passkeys []accountwire.Passkey `json:"passkeys,omitempty"`
}

// addPasskey registers a passkey in two steps: the first call returns the options, and the second stores the
// credential.
func (s *Service) addPasskey(ctx context.Context, c caller.Caller, in addPasskeyParams) (caller.Continuation, error) {
	label := accounts.CleanLabel(in.Label)
	party := s.relyingParty(c.Origin)
	if party == nil {
		return nil, errNoPasskeys
	}
	return s.cfg.Accounts.Continuation(ctx, func(ctx context.Context) (any, error) {
		owner, err := s.webauthnUser(ctx, c.User.ID)
		if err != nil {
			return nil, err
		}
		if in.Credential == nil {
			return s.beginRegistration(party, owner)
		}
		return s.finishRegistration(ctx, party, owner, in.Credential, label)
	}), nil
}

// registrationPurpose binds a registration challenge to a user.
func registrationPurpose(who identity.User) string { return "add a passkey for " + who.ID }

func (s *Service) beginRegistration(party *webauthn.WebAuthn, owner webauthnUser) (any, error) {
	challenge := s.challenge(registrationPurpose(identity.User{ID: owner.User}), time.Now())
	options, _, err := party.BeginRegistration(owner,
		webauthn.WithExclusions(webauthn.Credentials(owner.keys).CredentialDescriptors()),
		func(o *protocol.PublicKeyCredentialCreationOptions) error { o.Challenge = challenge; return nil })
	if err != nil {
		return nil, err
	}
	return optionsResult{options.Response}, nil
}

func (s *Service) finishRegistration(
	ctx context.Context, party *webauthn.WebAuthn, owner webauthnUser, raw []byte, label string,
) (any, error) {
	response, err := protocol.ParseCredentialCreationResponseBytes(raw)
	if err != nil {
		return nil, wire.Invalid("credential: %s", err)
	}
	challenge := response.Response.CollectedClientData.Challenge
	if !s.consumeChallenge(registrationPurpose(identity.User{ID: owner.User}), challenge, time.Now()) {
		return nil, wire.Conflict("passkey challenge expired: try again")
	}
	key, err := party.CreateCredential(owner, ceremony(party, challenge, owner.WebAuthnID()), response)
	if err != nil {
		return nil, wire.Invalid("credential: %s", err)
	}
	key.Attestation = webauthn.CredentialAttestation{} // large, and not requested
	stored, err := json.Marshal(key)
	if err != nil {
		return nil, err
	}
	err = s.store.AddPasskey(ctx, owner.User,
		accountdb.Passkey{ID: keyID(key), Label: label, Credential: stored, CreatedAt: time.Now()})
	if err != nil {
		return nil, err
	}
	return s.listPasskeys(ctx, owner.User)
}

type passkeysResult struct {
	Passkeys []accountwire.Passkey `json:"passkeys"`
}

func (s *Service) listPasskeys(ctx context.Context, user string) (any, error) {
	keys, err := s.store.Passkeys(ctx, user)
	return passkeysResult{accountwire.PasskeysOf(keys)}, err
}

type removePasskeyParams struct {
	// The passkey ID.
	Passkey string `json:"passkey"`
}

// removePasskey removes a passkey from the caller's account.
func (s *Service) removePasskey(
	ctx context.Context, c caller.Caller, in removePasskeyParams,
) (caller.Continuation, error) {
	return s.cfg.Accounts.Continuation(ctx, func(ctx context.Context) (any, error) {
		if err := s.store.RemovePasskey(ctx, c.User.ID, in.Passkey); err != nil {
			return nil, err
		}
		return s.listPasskeys(ctx, c.User.ID)
	}), nil
}
