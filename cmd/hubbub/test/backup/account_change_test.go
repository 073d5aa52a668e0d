package backup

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
	"hubbub/test/helpers/cli"
	"hubbub/test/helpers/database"
)

func TestAccountRequestsWithAndWithoutAServer(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	account := func(args ...string) cli.Result {
		return cli.Run(t, nil, append(append([]string{"account"}, args...), "--data", data)...)
	}
	for _, login := range []string{"ada", "ben", "cy"} {
		cmd := cli.Command(t, nil, "account", "create", login, "--password-stdin", "--data", data)
		cmd.Stdin = strings.NewReader("correct horse")
		cli.Launch(t, cmd).End().Printed(t)
	}
	account("role", "ada", "owner").Printed(t)
	assert.Contains(t, account("delete", "ada", "--yes").Stderr, "owner")
	assert.Contains(t, account("delete", "cy").Stderr, "nothing was deleted")
	assert.Equal(t, "cy is deleted\n", account("delete", "cy", "--yes").Stdout)

	s := cli.StartServer(t, nil, "--data", data)
	const signIn = `{"login":"ben","password":"correct horse"}`
	account("disable", "ben").Printed(t)
	assert.Equal(t, http.StatusForbidden, s.Account("sign_in", signIn))
	account("enable", "ben").Printed(t)
	assert.Equal(t, http.StatusOK, s.Account("sign_in", signIn))

	file := filepath.Join(t.TempDir(), "ben.zip")
	account("export", "ben", "-o", file).Printed(t)
	archive, err := zip.OpenReader(file)
	require.NoError(t, err)
	assert.Equal(t, "data.json", archive.File[0].Name)
	require.NoError(t, archive.Close())
	info, err := os.Stat(file)
	require.NoError(t, err)
	assert.Equal(t, os.FileMode(0o600), info.Mode().Perm())
	account("export", "ben", "-o", file).WantRefusal(t, cli.ExitFailed, "exists")
	assert.Contains(t, account("export", "ben", "--json", "--output=-").Printed(t), `"login":"ben"`)

	account("delete", "ben", "--yes").Printed(t)
	s.Await(&s.Stderr, "(account deleted)")
	assert.Equal(t, http.StatusUnauthorized, s.Account("sign_in", signIn))
	account("export", "ben").WantRefusal(t, cli.ExitFailed, "no account")
	log := cli.Run(t, nil, "audit-log", "--action=account.deleted", "--format=jsonl", "--data", data).Printed(t)
	assert.Equal(t, 2, strings.Count(log, `"via":"cli"`), log)
}

func TestLoginThatIsAnothersIDIsAmbiguous(t *testing.T) {
	t.Parallel()
	data := dataWithAccount(t, "own")
	var id string
	db := database.Open(t, storage.Location{File: filepath.Join(data, databaseFile)})
	database.Scan(t, db, &id, `SELECT p.id FROM people p JOIN accounts a ON a.person = p.key`)
	cli.Run(t, nil, "account", "export", id, "--json", "--output=-", "--data", data).Printed(t)
	cli.Run(t, nil, "account", "create", id, "--data", data).WantRefusal(t, cli.ExitFailed, "already taken")
	cli.Run(t, nil, "account", "create", "ben", "--data", data).Printed(t)
	database.Exec(t, db, `UPDATE accounts SET login = $1, login_key = $1 WHERE login = 'ben'`, id) // as it once could
	cli.Run(t, nil, "account", "export", id, "--output=-", "--data", data).
		WantRefusal(t, cli.ExitFailed, "user ID of ada")
}
