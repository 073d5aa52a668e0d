// Package botserver runs a server for the example bots, which read its URL and their token from the environment.
package botserver

import (
	"net"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/testclient"
)

// Start starts a server with a bot, sets HUBBUB and TOKEN for it, and returns the server's owner.
func Start(t *testing.T, bot string) *testclient.Person {
	t.Helper()
	owner, _ := StartBreakable(t, bot)
	return owner
}

// StartBreakable is like Start. disconnect breaks the bot's WebSockets.
func StartBreakable(t *testing.T, bot string) (owner *testclient.Person, disconnect func()) {
	t.Helper()
	s := inprocess.Start(t, nil)
	mux := http.NewServeMux()
	s.Node.Route(mux)
	web := httptest.NewUnstartedServer(mux)
	var sockets sync.Map
	web.Config.ConnState = func(c net.Conn, state http.ConnState) {
		if state == http.StateHijacked {
			sockets.Store(c, nil)
		}
	}
	web.Start()
	t.Cleanup(web.Close)
	link, err := s.Node.FirstOwner(t.Context())
	require.NoError(t, err)
	owner = s.Owner(t, link)
	t.Setenv("HUBBUB", web.URL)
	t.Setenv("TOKEN", owner.MustMakeBot(bot).Token)
	return owner, func() {
		for c := range sockets.Range {
			_ = c.(net.Conn).Close()
		}
	}
}
