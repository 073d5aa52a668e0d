package useradmin

import (
	"log/slog"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/service/user/accounts/accountdb"
	"hubbub/test/helpers/testaccounts"
)

func TestDisablingOwnAccountRespondsBeforeDisconnect(t *testing.T) {
	t.Parallel()
	core := testaccounts.New(t)
	s := New(
		Config{DB: core.DB, Accounts: core, Updated: func(accountdb.Account) {}, Log: slog.New(slog.DiscardHandler)},
	)
	cont, err := s.changePerson(t.Context(), core.Ada, changePersonParams{User: "ada", State: new(accountdb.Disabled)})
	require.NoError(t, err)
	core.RequireResponseBeforeSignOut(t, cont)
}

func TestLinksUseServerOrigin(t *testing.T) {
	for _, test := range []struct {
		address string // the configured address
		origins []string
		page    string
		want    string
	}{
		{"https://voice.example.org/", nil, "https://voice.example.org", "https://voice.example.org/"},
		{"https://voice.example.org/", nil, "http://192.168.1.5:8080", "http://192.168.1.5:8080/"}, // same server, different host name
		{"https://voice.example.org/", nil, "", "https://voice.example.org/"},
		{"https://voice.example.org/", []string{"https://club.example"}, "https://club.example", "https://voice.example.org/"},
		{"http://127.0.0.1:8080/", []string{"http://localhost:8000"}, "http://localhost:8000", "http://127.0.0.1:8080/"},
		{"http://127.0.0.1:8080/", []string{"*"}, "http://localhost:8000", "http://127.0.0.1:8080/"},
		// Behind a proxy, with only the origin configured.
		{"http://127.0.0.1:8080/", []string{"https://voice.example.org"}, "https://voice.example.org", "https://voice.example.org/"},
	} {
		s := &Service{cfg: Config{Address: test.address, Origins: func() []string { return test.origins }}}
		assert.Equal(t, test.want, s.address(test.page), "on %q of a server at %s", test.page, test.address)
	}
}
