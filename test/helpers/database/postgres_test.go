package database

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestKillFreesSharedMemory(t *testing.T) {
	read := func(path ...string) string {
		text, err := os.ReadFile(filepath.Join(path...))
		require.NoError(t, err)
		return string(text)
	}
	server := NewPostgres(t)
	lock := strings.Split(read(server.data(), "postmaster.pid"), "\n")
	segment := `(?m)^ *\S+ +` + strings.Fields(lock[6])[1] + ` `
	require.Regexp(t, segment, read("/proc/sysvipc/shm"))
	require.NotContains(t, read("/proc", lock[0], "maps"), "/dev/shm/PostgreSQL")
	server.Kill()
	require.NotRegexp(t, segment, read("/proc/sysvipc/shm"))
}
