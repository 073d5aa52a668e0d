package passkeys

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"github.com/go-webauthn/webauthn/protocol"
	"github.com/go-webauthn/webauthn/webauthn"

	"hubbub/api/wire"
	"hubbub/service/user/accounts/accountdb"
)

var errNoPasskeys = wire.Forbidden("passkeys require HTTPS with a host name, or localhost")

// isKnownHost reports whether name is a configured host name. localhost need not be one.
func (s *Service) isKnownHost(name string) bool {
	return slices.ContainsFunc(append([]string{s.cfg.Address}, s.cfg.Origins()...), func(address string) bool {
		u, err := url.Parse(address)
		return err == nil && strings.EqualFold(u.Hostname(), name)
	})
}

// relyingParty returns the relying party for an origin, or nil if the origin cannot use passkeys, as with an IP
// address.
func (s *Service) relyingParty(origin string) *webauthn.WebAuthn {
	u, err := url.Parse(origin)
	if err != nil {
		return nil
	}
	host := strings.ToLower(u.Hostname())
	if _, err := netip.ParseAddr(host); err == nil || host == "" {
		return nil
	}
	local := host == "localhost" || strings.HasSuffix(host, ".localhost")
	if !local && (u.Scheme != "https" || !s.isKnownHost(host)) {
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

func (o webauthnUser) WebAuthnID() []byte { return []byte(o.User) }

func (o webauthnUser) WebAuthnName() string { return o.Login }

func (o webauthnUser) WebAuthnDisplayName() string { return o.Name }

func (o webauthnUser) WebAuthnCredentials() []webauthn.Credential { return o.keys }

// webauthnUser loads an account with its passkeys.
func (s *Service) webauthnUser(ctx context.Context, user string) (webauthnUser, error) {
	a, err := s.store.ByUser(ctx, user)
	if err != nil {
		return webauthnUser{}, err
	}
	stored, err := s.store.Passkeys(ctx, user)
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

// optionsResult has the options of a ceremony, as WebAuthn level 3 JSON.
type optionsResult struct {
	Options any `json:"options"`
}

func keyID(c *webauthn.Credential) string { return base64.RawURLEncoding.EncodeToString(c.ID) }
