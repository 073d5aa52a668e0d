package main

import (
	"archive/zip"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/test/helpers/database"
)

func TestAccountRequestsWithAndWithoutAServer(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	account := func(args ...string) result {
		return runBinary(t, nil, append(append([]string{"account"}, args...), "--data", data)...)
	}
	for _, login := range []string{"ada", "ben", "cy"} {
		cmd := command(t, nil, "account", "create", login, "--password-stdin", "--data", data)
		cmd.Stdin = strings.NewReader("correct horse")
		launch(t, cmd).end().printed(t)
	}
	account("role", "ada", "owner").printed(t)
	assert.Contains(t, account("delete", "ada", "--yes").stderr, "owner")
	assert.Contains(t, account("delete", "cy").stderr, "nothing was deleted")
	assert.Equal(t, "cy is deleted\n", account("delete", "cy", "--yes").stdout)

	s := startServer(t, nil, "--data", data)
	const signIn = `{"login":"ben","password":"correct horse"}`
	account("disable", "ben").printed(t)
	assert.Equal(t, http.StatusForbidden, s.account("sign_in", signIn))
	account("enable", "ben").printed(t)
	assert.Equal(t, http.StatusOK, s.account("sign_in", signIn))

	file := filepath.Join(t.TempDir(), "ben.zip")
	account("export", "ben", "-o", file).printed(t)
	archive, err := zip.OpenReader(file)
	require.NoError(t, err)
	assert.Equal(t, "data.json", archive.File[0].Name)
	require.NoError(t, archive.Close())
	info, err := os.Stat(file)
	require.NoError(t, err)
	assert.Equal(t, os.FileMode(0o600), info.Mode().Perm())
	account("export", "ben", "-o", file).wantRefusal(t, exitFailed, "exists")
	assert.Contains(t, account("export", "ben", "--json", "--output=-").printed(t), `"login":"ben"`)

	account("delete", "ben", "--yes").printed(t)
	s.await(&s.stderr, "(account deleted)")
	assert.Equal(t, http.StatusUnauthorized, s.account("sign_in", signIn))
	account("export", "ben").wantRefusal(t, exitFailed, "no account")
	log := runHere(t, nil, "audit-log", "--action=account.deleted", "--format=jsonl", "--data", data).printed(t)
	assert.Equal(t, 2, strings.Count(log, `"via":"cli"`), log)
}

func TestLoginThatIsAnothersIDIsAmbiguous(t *testing.T) {
	t.Parallel()
	data := dataWithAccount(t, "own")
	var id string
	db := database.Open(t, storage.Location{File: filepath.Join(data, databaseFile)})
	database.Scan(t, db, &id, `SELECT p.id FROM people p JOIN accounts a ON a.person = p.key`)
	runHere(t, nil, "account", "export", id, "--json", "--output=-", "--data", data).printed(t)
	runHere(t, nil, "account", "create", id, "--data", data).wantRefusal(t, exitFailed, "already taken")
	runHere(t, nil, "account", "create", "ben", "--data", data).printed(t)
	database.Exec(t, db, `UPDATE accounts SET login = $1, login_key = $1 WHERE login = 'ben'`, id) // as it once could
	runHere(t, nil, "account", "export", id, "--output=-", "--data", data).wantRefusal(t, exitFailed, "user ID of ada")
}
