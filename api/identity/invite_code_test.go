package identity_test

import (
	"strconv"
	"testing"

	"hubbub/api/identity"
	"hubbub/internal/keylink"
)

func TestInviteCodeIsNeverTakenForARoomKey(t *testing.T) {
	for i := range 10_000 {
		code := identity.InviteCodeOf(strconv.Itoa(i))
		address := "https://voice.example.org/r/tea#token=" + code
		link, _ := keylink.Parse(address)
		isIntact := identity.IsInviteCode(code) && link.Token == code
		if !isIntact || link.Encrypted || keylink.Contains(address+" now") {
			t.Fatalf("%s is read as %+v", address, link)
		}
	}
}
