package oidc

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/coreos/go-oidc/v3/oidc"
)

const signingRemedy = "choose RS256 or ES256 for this client at the provider (Authentik: select a Signing Key; LemonLDAP::NG: ID Token signature algorithm)"

// isPublicKey reports whether a JWS algorithm uses a key from the provider's key set. go-oidc
// verifies no others.
func isPublicKey(algorithm string) bool {
	return algorithm != "none" && !strings.HasPrefix(algorithm, "HS")
}

// symmetricOnly reports whether discovery lists algorithms, none of which can be verified.
func (k *discovery) symmetricOnly() bool {
	return len(k.algorithms) > 0 && !slices.ContainsFunc(k.algorithms, isPublicKey)
}

// verify checks the signature, issuer and audience of an ID token.
func (k *discovery) verify(ctx context.Context, raw string) (*oidc.IDToken, error) {
	id, err := k.verifier.Verify(ctx, raw)
	if err == nil {
		return id, nil
	}
	// A provider may list RS256 and still use HS512 for this client.
	encoded, _, _ := strings.Cut(raw, ".")
	var header struct {
		Algorithm string `json:"alg"`
	}
	if text, _ := base64.RawURLEncoding.DecodeString(encoded); json.Unmarshal(text, &header) == nil &&
		!isPublicKey(header.Algorithm) {
		return nil, fmt.Errorf("the ID token is signed with %.16q, which is not supported: %s", header.Algorithm,
			signingRemedy)
	}
	return nil, fmt.Errorf("ID token rejected: %s", shorten(err))
}
