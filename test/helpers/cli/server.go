package cli

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/loopback"
	"hubbub/test/helpers/process"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// Secret has the minimum length of an API key secret.
const Secret = "0123456789abcdef0123456789abcdef"

// TestKey makes a server accept the tokens of package testclient.
var TestKey = "--api-key=" + testclient.TestKey.Flag()

// Serving are the arguments for a server on ephemeral ports.
func Serving(more ...string) []string {
	return append([]string{"serve", "--listen=127.0.0.1:0", "--admin-listen=127.0.0.1:0", "--media-port=0"}, more...)
}

// Server is a running `hubbub serve`.
type Server struct {
	*Child
	testclient.Endpoint
	Admin string // without a trailing slash
}

// LaunchServer starts a server, without persistence unless args enable it. It does not wait for readiness.
func LaunchServer(t *testing.T, env []string, args ...string) *Server {
	t.Helper()
	s := &Server{Child: Launch(t, Command(t, env, append(Serving("--data=memory"), args...)...))}
	s.Admin = "http://" + s.Await(&s.Stderr, `"admin":"([^"]+)"`)
	return s
}

// StartServer starts a server and waits until it is ready.
func StartServer(t *testing.T, env []string, args ...string) *Server {
	t.Helper()
	s := LaunchServer(t, env, args...)
	s.URL = s.Await(&s.Stdout, `ready: (https?://\S+?)/?\s`)
	return s
}

// Logged returns the log so far.
func (s *Server) Logged() string { return s.Stderr.String() }

// OwnersLink returns the first owner's setup link.
func (s *Server) OwnersLink() string {
	return s.Await(&s.Stdout, `Make it yours: +(https?://\S+)\s`)
}

// Invitation returns the invite link that a private server prints.
func (s *Server) Invitation() string {
	return s.Await(&s.Stdout, `(https://\S+/r/\S+#token=\S+)\s`)
}

// StartNodes starts a cluster with extra flags. The caller stops it.
func StartNodes(t *testing.T, count int, more ...string) process.Cluster {
	t.Helper()
	process.NoteSources(t)
	nodes, err := process.StartCluster(
		t.Context(),
		count,
		wait.Timeout,
		func(flags []string) (*process.Process, error) {
			return process.Start(process.Config{
				Command: slices.Concat([]string{binary, "serve"}, flags, more),
				Env:     []string{"XDG_DATA_HOME=" + t.TempDir()},
			})
		},
	)
	require.NoError(t, err)
	return nodes
}

// ClosedAddress is an address with no listener.
func ClosedAddress(t *testing.T) string {
	t.Helper()
	return fmt.Sprintf("%s:%d", loopback.Host(t), loopback.Port)
}
