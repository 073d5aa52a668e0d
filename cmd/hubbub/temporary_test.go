package main

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/cli"
)

// With --data=memory no data outlives the server, even after a crash.
func TestAbandonedTempFilesAreRemoved(t *testing.T) {
	t.Parallel()
	env := []string{"TMPDIR=" + t.TempDir()}
	folders := func() []string {
		found, err := filepath.Glob(filepath.Join(env[0][len("TMPDIR="):], tempFolderPrefix+"*"))
		require.NoError(t, err)
		return found
	}
	killed := cli.StartServer(t, env)
	left := folders()
	require.Len(t, left, 1)
	require.NoError(t, os.WriteFile(filepath.Join(left[0], "picture"), nil, 0o600))
	killed.Signal(syscall.SIGKILL)
	require.Equal(t, left, folders())

	first := cli.StartServer(t, env)
	of := folders()
	require.Len(t, of, 1)
	require.NotEqual(t, left, of)
	second := cli.StartServer(t, env)
	require.Len(t, folders(), 2, "a running server keeps its directory")
	require.Contains(t, folders(), of[0])
	first.Signal(syscall.SIGTERM)
	second.Signal(syscall.SIGTERM)
	require.Empty(t, folders())
}
