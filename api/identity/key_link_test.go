package identity_test

import (
	"strings"
	"testing"

	"hubbub/api/identity"
)

func TestRoomNameMadeFromKeyLinkIsRefused(t *testing.T) {
	const key = "Zk3_pQ7x-Lm9aB2cVt8RhQ"
	for _, name := range []string{"https:voice.example.orgrplansk" + key, "http:localhost:8080rplansk" + key[:12]} {
		if err := identity.CheckIdentifier("room", name); err == nil || strings.Contains(err.Message, key[:8]) {
			t.Errorf("%s: %v", name, err)
		}
	}
	for _, name := range []string{key, "app.org:room-k" + key, "https:example.orgrworkshop-kickoff-2027"} {
		if err := identity.CheckIdentifier("room", name); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}
