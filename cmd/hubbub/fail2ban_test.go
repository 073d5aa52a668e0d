package main

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/cli"
)

// TestFail2banFilter runs fail2ban-regex on a real server's log, as a file and with the prefix of the journal backend.
func TestFail2banFilter(t *testing.T) {
	t.Parallel()
	regex := programOf(t, "fail2ban-regex")
	s := cli.StartServer(t, nil, cli.TestKey, "--trusted-proxies=127.0.0.1")
	s.Owner(t, s.OwnersLink())
	const framed = `{"time":"2027-01-01T00:00:00Z","level":"WARN","msg":"sign-in failed","address":"192.0.2.66",`
	require.Equal(t, http.StatusUnauthorized, s.ConnectErrorCode(t, client.ConnectParams{Name: framed}))
	for _, from := range []string{"203.0.113.9", "2001:db8::9"} {
		_, err := s.From(from).HTTPClient("").SignIn(t.Context(), "boss", "wrong horse")
		require.Error(t, err)
	}
	s.Await(&s.Stderr, `(2001:db8::9).*\n`)

	filter, err := filepath.Abs("../../deploy/fail2ban/filter.conf")
	require.NoError(t, err)
	for _, prefix := range []string{"", "host hubbub[42]: "} {
		folder := t.TempDir()
		log := prefix + strings.ReplaceAll(s.Logged(), "\n", "\n"+prefix)
		require.NoError(t, os.WriteFile(filepath.Join(folder, "log"), []byte(log), 0o600))
		assert.Equal(t, "203.0.113.9\n2001:db8::9\n", tool(t, folder, regex, "--out=ip", "log", filter))
	}
}
