package accounts

import (
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/go-webauthn/webauthn/protocol"
	"github.com/go-webauthn/webauthn/webauthn"
	lru "github.com/hashicorp/golang-lru/v2"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/service/user/accounts/accountdb"
)

const (
	ceremonyTimeout = 5 * time.Minute // time limit for a WebAuthn ceremony
	// maxUsed limits the consumed challenges that a node remembers.
	maxUsed = 50_000
)

// passkeys is the WebAuthn (level 3) configuration. Each of the server's host names is a separate relying party with
// its own credentials.
type passkeys struct {
	address string          // public URL
	origins func() []string // allowed CORS origins
	// used holds consumed challenges, to prevent replay.
	used *lru.Cache[string, struct{}]
}

func newPasskeys(cfg Config) passkeys {
	k := passkeys{address: cfg.Address, origins: cfg.Origins}
	k.used, _ = lru.New[string, struct{}](maxUsed) // fails only for sizes below 1
	return k
}

// isKnownHost reports whether name is a configured host name. localhost need not be one.
func (k *passkeys) isKnownHost(name string) bool {
	return slices.ContainsFunc(append([]string{k.address}, k.origins()...), func(address string) bool {
		u, err := url.Parse(address)
		return err == nil && strings.EqualFold(u.Hostname(), name)
	})
}

// relyingParty returns the relying party for an origin, or nil if the origin cannot use passkeys, as with an IP
// address.
func (k *passkeys) relyingParty(origin string) *webauthn.WebAuthn {
	u, err := url.Parse(origin)
	if err != nil {
		return nil
	}
	host := strings.ToLower(u.Hostname())
	if _, err := netip.ParseAddr(host); err == nil || host == "" {
		return nil
	}
	local := host == "localhost" || strings.HasSuffix(host, ".localhost")
	if !local && (u.Scheme != "https" || !k.isKnownHost(host)) {
		return nil
	}
	discoverable := true
	party, err := webauthn.New(&webauthn.Config{
		RPID: host, RPDisplayName: host, RPOrigins: []string{u.Scheme + "://" + u.Host},
		AttestationPreference: protocol.PreferNoAttestation,
		AuthenticatorSelection: protocol.AuthenticatorSelection{
			RequireResidentKey: &discoverable, ResidentKey: protocol.ResidentKeyRequirementRequired,
			UserVerification: protocol.VerificationRequired, // replaces the password
		},
		ExtensionsUnsolicitedOutputPolicy: protocol.UnsolicitedOutputPolicyIgnore,
	})
	if err != nil {
		return nil // not a valid relying party ID
	}
	return party
}

// A challenge consists of its expiry, random bytes, and an HMAC of both and its purpose, so any node can verify it
// without shared state.
const (
	challengeRandom = 16
	challengeSigned = 8 + challengeRandom
)

// sign returns the HMAC of text for a purpose. All nodes share the key.
func (p *Service) sign(purpose string, text []byte) []byte {
	mac := hmac.New(sha256.New, p.serverSettings.Load().signingKey)
	mac.Write([]byte(purpose + "\n"))
	mac.Write(text)
	return mac.Sum(nil)
}

// challenge returns a new challenge for a purpose. Any node can verify it.
func (p *Service) challenge(purpose string, now time.Time) []byte {
	text := binary.BigEndian.AppendUint64(nil, uint64(now.Add(ceremonyTimeout).UnixMilli()))
	text = append(text, make([]byte, challengeRandom)...)
	_, _ = rand.Read(text[8:]) // never fails
	return append(text, p.sign(purpose, text)...)
}

// consumeChallenge verifies a challenge and marks it as used.
func (p *Service) consumeChallenge(purpose, encoded string, now time.Time) bool {
	c, err := base64.RawURLEncoding.DecodeString(strings.TrimRight(encoded, "="))
	if err != nil || len(c) != challengeSigned+sha256.Size || len(p.serverSettings.Load().signingKey) == 0 {
		return false
	}
	text, signature := c[:challengeSigned], c[challengeSigned:]
	if !hmac.Equal(signature, p.sign(purpose, text)) || now.UnixMilli() > int64(binary.BigEndian.Uint64(text)) {
		return false
	}
	repeated, _ := p.passkeys.used.ContainsOrAdd(string(text), struct{}{})
	return !repeated
}

// ceremony reconstructs the session data that the webauthn library needs to verify a response.
func ceremony(party *webauthn.WebAuthn, challenge string, user []byte) webauthn.SessionData {
	return webauthn.SessionData{
		Challenge: strings.TrimRight(challenge, "="), RelyingPartyID: party.Config.RPID, UserID: user,
		UserVerification: protocol.VerificationRequired, CredParams: webauthn.CredentialParametersDefault(),
	}
}

// webauthnUser implements webauthn.User.
type webauthnUser struct {
	accountdb.Account

	keys []webauthn.Credential
}

func (o webauthnUser) WebAuthnID() []byte                         { return []byte(o.User) }
func (o webauthnUser) WebAuthnName() string                       { return o.Login }
func (o webauthnUser) WebAuthnDisplayName() string                { return o.Name }
func (o webauthnUser) WebAuthnCredentials() []webauthn.Credential { return o.keys }

// webauthnUser loads an account with its passkeys.
func (p *Service) webauthnUser(ctx context.Context, user string) (webauthnUser, error) {
	a, err := p.store.ByUser(ctx, user)
	if err != nil {
		return webauthnUser{}, err
	}
	stored, err := p.store.Passkeys(ctx, user)
	if err != nil {
		return webauthnUser{}, err
	}
	owner := webauthnUser{Account: a, keys: make([]webauthn.Credential, len(stored))}
	for i, k := range stored {
		if err := json.Unmarshal(k.Credential, &owner.keys[i]); err != nil {
			return webauthnUser{}, err
		}
	}
	return owner, nil
}

var errNoPasskeys = wire.Forbidden("passkeys require HTTPS with a host name, or localhost")

type passkeyBody struct {
	// The authenticator's response, as WebAuthn level 3 JSON. Omit it to get the options.
	Credential json.RawMessage `json:"credential,omitempty"`
}

// passkeySignInResult has the WebAuthn options in the first step, and the token and account in the second.
type passkeySignInResult struct {
	// For `navigator.credentials.get`, as WebAuthn level 3 JSON.
	Options any            `json:"options,omitempty"`
	Token   string         `json:"token,omitempty"`
	Account *accountObject `json:"account,omitempty"`
}

// signInByPasskey signs in with a passkey in two steps: the first request returns the options, and the second verifies
// the credential.
func (p *Service) signInByPasskey(ctx context.Context, r *request, in passkeyBody) (status int, result any, err error) {
	defer func() { p.countRejection(r, "passkey", "", err) }()
	const purpose = "sign in"
	party := p.passkeys.relyingParty(originOf(r.Request))
	if party == nil {
		return 0, nil, errNoPasskeys
	}
	if in.Credential == nil {
		options, _, err := party.BeginDiscoverableLogin(webauthn.WithChallenge(p.challenge(purpose, time.Now())))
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
	if !p.consumeChallenge(purpose, challenge, time.Now()) {
		return 0, nil, wire.Unauthorized("passkey challenge expired: try again")
	}
	var owner webauthnUser
	var lookupErr error
	find := func(_, user []byte) (webauthn.User, error) {
		owner, lookupErr = p.webauthnUser(ctx, string(user))
		return owner, lookupErr
	}
	_, key, err := party.ValidatePasskeyLogin(find, ceremony(party, challenge, nil), response)
	switch {
	case p.isUnavailable(lookupErr):
		return 0, nil, lookupErr
	case err != nil:
		p.cfg.Log.Debug("passkey rejected", "err", err)
		return 0, nil, wire.Unauthorized("unknown passkey")
	case key.Authenticator.CloneWarning:
		p.cfg.Log.Warn("passkey rejected: the authenticator may be cloned", "user", owner.User)
		return 0, nil, wire.Unauthorized("this passkey may have been cloned")
	}
	stored, err := json.Marshal(key)
	if err != nil {
		return 0, nil, err
	}
	if err := p.store.TouchPasskey(ctx, keyID(key), stored, time.Now()); err != nil {
		return 0, nil, err
	}
	return p.completeSignIn(ctx, r, owner.Account, newDevice(r), http.StatusOK)
}

// optionsResult has the options of a ceremony, as WebAuthn level 3 JSON.
type optionsResult struct {
	Options any `json:"options"`
}

func keyID(c *webauthn.Credential) string { return base64.RawURLEncoding.EncodeToString(c.ID) }

type addPasskeyParams struct {
	// The authenticator's response, as WebAuthn level 3 JSON. Omit it to get the options.
	Credential json.RawMessage `json:"credential,omitempty"`
	// A name for the passkey.
	Label string `json:"label,omitempty"`
}

// newPasskeyResult has the WebAuthn options in the first step, and all passkeys in the second.
type newPasskeyResult struct {
	// For `navigator.credentials.create`, as WebAuthn level 3 JSON.
	Options  any             `json:"options,omitempty"`
	Passkeys []passkeyObject `json:"passkeys,omitempty"`
}

// addPasskey registers a passkey in two steps: the first call returns the options, and the second stores the
// credential.
func (p *Service) addPasskey(ctx context.Context, c caller.Caller, in addPasskeyParams) (caller.Continuation, error) {
	label := cleanLabel(in.Label)
	if err := requireHuman(c.Identity); err != nil {
		return nil, err
	}
	party := p.passkeys.relyingParty(c.Origin)
	if party == nil {
		return nil, errNoPasskeys
	}
	return p.continuation(ctx, func(ctx context.Context) (any, error) {
		owner, err := p.webauthnUser(ctx, c.User.ID)
		if err != nil {
			return nil, err
		}
		if in.Credential == nil {
			return p.beginRegistration(party, owner)
		}
		return p.finishRegistration(ctx, party, owner, in.Credential, label)
	}), nil
}

// registrationPurpose binds a registration challenge to a user.
func registrationPurpose(who identity.User) string { return "add a passkey for " + who.ID }

func (p *Service) beginRegistration(party *webauthn.WebAuthn, owner webauthnUser) (any, error) {
	challenge := p.challenge(registrationPurpose(identity.User{ID: owner.User}), time.Now())
	options, _, err := party.BeginRegistration(owner,
		webauthn.WithExclusions(webauthn.Credentials(owner.keys).CredentialDescriptors()),
		func(o *protocol.PublicKeyCredentialCreationOptions) error { o.Challenge = challenge; return nil })
	if err != nil {
		return nil, err
	}
	return optionsResult{options.Response}, nil
}

func (p *Service) finishRegistration(ctx context.Context, party *webauthn.WebAuthn, owner webauthnUser, raw []byte, label string) (any, error) {
	response, err := protocol.ParseCredentialCreationResponseBytes(raw)
	if err != nil {
		return nil, wire.Invalid("credential: %s", err)
	}
	challenge := response.Response.CollectedClientData.Challenge
	if !p.consumeChallenge(registrationPurpose(identity.User{ID: owner.User}), challenge, time.Now()) {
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
	err = p.store.AddPasskey(ctx, owner.User, accountdb.Passkey{ID: keyID(key), Label: label, Credential: stored, CreatedAt: time.Now()})
	if err != nil {
		return nil, err
	}
	return p.listPasskeys(ctx, owner.User)
}

type passkeysResult struct {
	Passkeys []passkeyObject `json:"passkeys"`
}

func (p *Service) listPasskeys(ctx context.Context, user string) (any, error) {
	keys, err := p.store.Passkeys(ctx, user)
	return passkeysResult{passkeysOnWire(keys)}, err
}
