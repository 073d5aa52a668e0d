package main

import (
	"os"
	"os/user"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/cmd/internal/locate"
)

func TestSudoWarnsOfTheInvokingUsersServer(t *testing.T) {
	t.Parallel()
	pi := &user.User{Username: "pi", HomeDir: t.TempDir()}
	theirs := dataFolderIn(pi.HomeDir)
	warning := func(srv locate.Server) string {
		var stderr strings.Builder
		warnAboutSudo(&srv, pi, &stderr)
		return stderr.String()
	}
	assert.Empty(t, warning(locate.Server{Folder: t.TempDir()}), "nobody has a server")

	require.NoError(t, os.MkdirAll(theirs, 0o700))
	require.NoError(t, os.WriteFile(filepath.Join(theirs, databaseFile), nil, 0o600))
	assert.Contains(t, warning(locate.Server{Folder: t.TempDir()}), "without sudo")
	assert.Empty(t, warning(locate.Server{Folder: t.TempDir(), Service: true}))
	assert.Empty(t, warning(locate.Server{Folder: t.TempDir(), Named: true}))
	assert.Empty(t, warning(locate.Server{Folder: theirs}))
}
