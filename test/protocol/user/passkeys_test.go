package user

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"github.com/descope/virtualwebauthn"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
)

// authenticator is a virtual WebAuthn authenticator.
type authenticator struct {
	virtualwebauthn.Authenticator

	t     *testing.T
	party virtualwebauthn.RelyingParty
	key   virtualwebauthn.Credential
}

// atLocalhost points the browser at localhost, because passkeys do not work on an IP address.
func (b *browser) atLocalhost(user string) *authenticator {
	b.URL = strings.Replace(b.on.URL, "127.0.0.1", "localhost", 1)
	b.Header = http.Header{"Origin": {b.URL}}
	// The library drops leading zeros of a coordinate, which RFC 9053, section 7.1.1 forbids. So one
	// key in 128 is shorter than 77 bytes, and the server refuses it.
	var key virtualwebauthn.Credential
	for key.Key == nil || len(key.Key.AttestationData()) != 77 {
		key = virtualwebauthn.NewCredential(virtualwebauthn.KeyTypeEC2)
	}
	return &authenticator{
		t:     b.t,
		key:   key,
		party: virtualwebauthn.RelyingParty{ID: "localhost", Name: "localhost", Origin: b.URL},
		Authenticator: virtualwebauthn.NewAuthenticatorWithOptions(
			virtualwebauthn.AuthenticatorOptions{UserHandle: []byte(user)},
		),
	}
}

// challenge holds the options of a WebAuthn ceremony.
type challenge struct{ Options json.RawMessage }

func (a *authenticator) create(q challenge) json.RawMessage {
	options, err := virtualwebauthn.ParseAttestationOptions(string(q.Options))
	require.NoError(a.t, err)
	require.Equal(a.t, string(a.Options.UserHandle), options.UserID)
	return json.RawMessage(virtualwebauthn.CreateAttestationResponse(a.party, a.Authenticator, a.key, *options))
}

func (a *authenticator) get(q challenge) json.RawMessage {
	options, err := virtualwebauthn.ParseAssertionOptions(string(q.Options))
	require.NoError(a.t, err)
	return json.RawMessage(virtualwebauthn.CreateAssertionResponse(a.party, a.Authenticator, a.key, *options))
}

func TestPasskeySignIn(t *testing.T) {
	t.Parallel()
	s := serve(t, nil)
	require.False(t, s.browser().connect(client.ConnectParams{Name: "Gus"}).Hello.Home.Passkeys,
		"an IP address has no passkeys")
	b := s.browser()
	phone := b.atLocalhost("")
	in := b.signUp("ada", s.owner)
	phone.Options.UserHandle = []byte(in.Account.ID)
	ada := b.connect(client.ConnectParams{})
	require.True(t, ada.Hello.Home.Passkeys)

	var q challenge
	ada.MustCall("add_passkey", nil, &q)
	answer := phone.create(q)
	var own ownAccount
	ada.MustCall("add_passkey", object{"credential": answer, "label": "My phone"}, &own)
	require.Len(t, own.Passkeys, 1)
	require.Equal(t, "My phone", own.Passkeys[0].Label)
	require.Equal(t, 409, ada.ErrorCode("add_passkey", object{"credential": answer}), "the assertion is valid once")

	fresh := s.browser()
	fresh.atLocalhost("")
	require.NoError(t, fresh.post("passkey", object{}, &q))
	answer = phone.get(q)
	require.NoError(t, fresh.post("passkey", object{"credential": answer}, nil))
	require.Equal(t, in.Account.ID, fresh.connect(client.ConnectParams{}).User())
	require.Equal(t, 401, client.Code(fresh.post("passkey", object{"credential": answer}, nil)),
		"the assertion is valid once")

	stranger := fresh.atLocalhost(in.Account.ID) // with an unregistered key
	require.NoError(t, fresh.post("passkey", object{}, &q))
	require.Equal(t, 401, client.Code(fresh.post("passkey", object{"credential": stranger.get(q)}, nil)))
	ada.MustCall("add_passkey", nil, &q) // a challenge for another ceremony
	require.Equal(t, 401, client.Code(fresh.post("passkey", object{"credential": phone.get(q)}, nil)))
	phone.party.Origin = "https://evil.example"
	require.NoError(t, fresh.post("passkey", object{}, &q))
	require.Equal(t, 401, client.Code(fresh.post("passkey", object{"credential": phone.get(q)}, nil)))
	phone.party.Origin = b.URL
	require.Equal(t, 400, client.Code(fresh.post("passkey", object{"credential": object{"id": "x"}}, nil)))

	ada.MustCall("remove_passkey", object{"passkey": own.Passkeys[0].ID}, &own)
	require.Empty(t, own.Passkeys)
	require.NoError(t, fresh.post("passkey", object{}, &q))
	require.Equal(t, 401, client.Code(fresh.post("passkey", object{"credential": phone.get(q)}, nil)))
}
