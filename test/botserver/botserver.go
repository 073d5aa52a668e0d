// Package botserver runs a server for the example bots, which read its URL and their token from the environment.
package botserver

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/test/inprocess"
	"hubbub/test/testclient"
)

// Start starts a server with a bot, sets HUBBUB and TOKEN for it, and returns the server's owner.
func Start(t *testing.T, bot string) *testclient.Person {
	t.Helper()
	s := inprocess.Start(t, nil)
	mux := http.NewServeMux()
	s.Node.Route(mux)
	web := httptest.NewServer(mux)
	t.Cleanup(web.Close)
	link, err := s.Node.FirstOwner(t.Context())
	require.NoError(t, err)
	owner := s.Owner(t, link)
	t.Setenv("HUBBUB", web.URL)
	t.Setenv("TOKEN", owner.MustMakeBot(bot).Token)
	return owner
}
