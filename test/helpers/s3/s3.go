// Package s3 starts an S3 server for tests.
package s3

import (
	"context"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/loopback"
	"hubbub/test/helpers/tier"
	"hubbub/test/helpers/wait"
)

// Start starts the S3 server that the environment names, which ends with the test. It returns the
// address. There is a bucket "files", for the access key "key" with the secret "secret".
func Start(t testing.TB, flags ...string) (address string) {
	t.Helper()
	tier.All(t)
	command, folder := os.Getenv("VERSITYGW"), t.TempDir()
	if _, err := os.Stat(command); err != nil { //nolint:gosec // the environment is the tests' own
		if command != "" {
			t.Fatal(err)
		}
		t.Skip("make test-all builds the S3 server and names its command")
	}
	require.NoError(t, os.Mkdir(filepath.Join(folder, "files"), 0o700))
	address = net.JoinHostPort(loopback.Host(t), strconv.Itoa(loopback.Port))
	ctx, stop := context.WithCancel(context.WithoutCancel(t.Context()))
	arguments := append([]string{"--access", "key", "--secret", "secret", "--port", address, "posix"},
		append(flags, folder)...)
	server := exec.CommandContext(ctx, command, arguments...) //nolint:gosec // the test's own
	require.NoError(t, server.Start())
	ended := make(chan struct{})
	go func() {
		_ = server.Wait() // always fails after a kill
		close(ended)
	}()
	t.Cleanup(func() { stop(); <-ended })
	wait.Success(t, "connections to the S3 server", func() error {
		select {
		case <-ended:
			t.Fatal("the S3 server exited")
		default:
		}
		c, err := net.Dial("tcp", address) //nolint:noctx // on this machine
		if err == nil {
			err = c.Close()
		}
		return err
	})
	return address
}
