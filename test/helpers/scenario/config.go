// Package scenario holds the server configurations and client actions that the packages of test/protocol have
// in common. An action fails the test if the server rejects it.
package scenario

import (
	"strings"

	"hubbub/api/identity"
	"hubbub/server"
	"hubbub/test/helpers/testclient"
)

// APIKey is [testclient.TestKey] as the server configures it.
var APIKey = identity.APIKey{ID: testclient.TestKey.ID, Secret: testclient.TestKey.Secret}

// LongText has the maximum message length.
var LongText = strings.Repeat("😀", 4000)

// TokensOnly configures a server that requires access tokens.
func TokensOnly(cfg *server.Config) { cfg.Keys = []identity.APIKey{APIKey} }

// TokensAndGuests configures a server that accepts access tokens and also admits guests.
func TokensAndGuests(cfg *server.Config) {
	TokensOnly(cfg)
	cfg.Guests = true
}

// Unlimited disables rate limits.
func Unlimited(cfg *server.Config) { cfg.Unlimited = true }
