package backup

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/cmd/internal/locate"
	"hubbub/internal/storage"
	"hubbub/test/helpers/cli"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/logcapture"
)

func TestRestorePrefersOwnBackups(t *testing.T) {
	t.Parallel()
	own, backups := "--data="+dataWithAccount(t, "own"), t.TempDir()
	cli.Run(t, nil, "backup", backups, own).Printed(t)
	cli.Run(t, nil, "backup", backups, "--data="+dataWithAccount(t, "other")).Printed(t)
	made, err := filepath.Glob(filepath.Join(backups, "hubbub-2*", databaseFile))
	require.NoError(t, err)
	require.Len(t, made, 2)
	assert.Equal(t, made[1]+"  (another server's data)\n"+made[0]+"\n",
		cli.Run(t, nil, "restore", "--list", backups, own).Printed(t))
	assert.Contains(t, cli.Run(t, nil, "restore", "--verify", backups, own).Printed(t), made[0])
	restored := cli.Run(t, nil, "restore", backups, own)
	assert.Contains(t, restored.Printed(t), "Restoring "+made[0])
	assert.Contains(t, restored.Stderr, "passed over, the newest being "+made[1])
	assert.Contains(t, cli.Run(t, nil, "restore", made[1], own).Printed(t), "Restoring "+made[1])
}

func TestRestoreCanBeUndone(t *testing.T) {
	t.Parallel()
	data, other, file := dataWithAccount(t, "own"), dataWithAccount(t, "other"), filepath.Join(t.TempDir(), "backup")
	for _, folder := range []string{data, other} {
		require.NoError(t, os.WriteFile(filepath.Join(folder, keyFile), []byte(folder), 0o600))
	}
	cli.Run(t, nil, "backup", file, "--data="+other).Printed(t)
	cli.Run(t, nil, "restore", file, "--data="+data).Printed(t)
	require.Equal(t, other, logcapture.File(t, filepath.Join(data, keyFile)))
	saved, err := filepath.Glob(filepath.Join(data, databaseFile+".2*[0-9]"))
	require.NoError(t, err)
	require.Len(t, saved, 1)
	undone := cli.Run(t, nil, "restore", saved[0], "--data="+data)
	undone.Printed(t)
	assert.Empty(t, undone.Stderr)
	assert.Equal(t, data, logcapture.File(t, filepath.Join(data, keyFile)))
}

func TestStartRetriesFailedBackup(t *testing.T) {
	t.Parallel()
	data, backups := dataWithAccount(t, "own"), t.TempDir()
	cli.Run(t, nil, "backup", backups, "--data="+data).Printed(t)
	failure := filepath.Join(data, "backup-failure")
	require.NoError(t, os.WriteFile(failure, []byte("permission denied"), 0o600))
	s := cli.StartServer(t, nil, "--data="+data, "--backups="+backups)
	s.Await(&s.Stderr, `("backup verified")`)
	assert.NoFileExists(t, failure)
}

func TestConfigCheckLooksInDataFolder(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	require.NoError(t, os.Symlink("unmounted", filepath.Join(data, filesFolder)))
	cli.Run(t, nil, "config", "check", "--data="+data).WantRefusal(t, cli.ExitConfig, "links to unmounted")
	require.NoError(t, locate.MarkMigrated(data, storage.Location{Postgres: "postgres://127.0.0.1/hubbub"}, ""))
	cli.Run(t, nil, "config", "check", "--data="+data).WantRefusal(t, cli.ExitConfig, "was migrated to")
}

func TestLeftoverManifestOfEarlierReleaseIsExplained(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "backup")
	cli.Run(t, nil, "backup", file, "--data="+dataWithAccount(t, "own")).Printed(t)
	require.NoError(t, storage.EditBackup(file, func(db *storage.DB) error {
		database.Exec(t, db, `DELETE FROM schema WHERE version_id > 124`)
		return nil
	}))
	manifest, data := filepath.Join(file+".files", "manifest.jsonl"), "--data="+t.TempDir()
	cli.Run(t, nil, "restore", file, data).WantRefusal(t, cli.ExitFailed, "delete "+manifest)
	require.NoError(t, os.Remove(manifest))
	cli.Run(t, nil, "restore", file, data).Printed(t)
}

func TestAccountChangesWaitForStagedRestore(t *testing.T) {
	t.Parallel()
	data := dataWithAccount(t, "own")
	staged := storage.StagedDatabase(storage.Location{File: filepath.Join(data, databaseFile)})
	require.NoError(t, os.WriteFile(staged, nil, 0o600))
	for _, args := range [][]string{{"create", "bob"}, {"reset", "ada"}, {"disable", "ada"}, {"delete", "ada", "--yes"}} {
		cli.Run(t, nil, append([]string{"account"}, append(args, "--data="+data)...)...).
			WantRefusal(t, cli.ExitFailed, "staged restore")
	}
}

func TestUnescapedAtInDatabasePasswordIsRefused(t *testing.T) {
	t.Parallel()
	refused := cli.Run(t, nil, "config", "check", "--database=postgres://ada:p@hunter2@127.0.0.1/hubbub")
	refused.WantRefusal(t, cli.ExitConfig, "%40")
	assert.NotContains(t, refused.Stderr, "hunter2")
}

func TestEmptyFlagDoesNotSelectLocalServer(t *testing.T) {
	t.Parallel()
	env := []string{"XDG_DATA_HOME=" + t.TempDir()}
	for _, flag := range []string{"--data=", "--config="} {
		refused := cli.Run(t, env, "restore", "--list", flag)
		assert.NotZero(t, refused.Code)
		assert.Contains(t, refused.Stderr, "is empty")
	}
}

func TestConfigCheckShowsLocalServersStagedRestore(t *testing.T) {
	t.Parallel()
	env, data := []string{"XDG_DATA_HOME=" + t.TempDir()}, t.TempDir()
	cli.StartServer(t, env, "--data", data)
	staged := storage.StagedDatabase(storage.Location{File: filepath.Join(data, databaseFile)})
	require.NoError(t, os.WriteFile(staged, nil, 0o600))
	assert.Contains(t, cli.Run(t, env, "config", "check").Stderr, "restore staged")
}

func TestBackupOfEmptyServerIsNotOwn(t *testing.T) {
	t.Parallel()
	empty, backups := dataWithAccount(t, "empty"), "--backups="+t.TempDir()
	db := database.Open(t, storage.Location{File: filepath.Join(empty, databaseFile)})
	database.Exec(t, db, `DELETE FROM accounts`)
	require.NoError(t, db.Close())
	cli.Run(t, nil, "backup", "--data="+empty, backups).Printed(t)
	data := "--data=" + dataWithAccount(t, "own")
	codes, _ := diagnose(t, data, backups)
	assert.Contains(t, codes, "backups_none")
	s := cli.StartServer(t, nil, data, backups)
	s.Await(&s.Stderr, `("backup verified")`)
}

func TestRestoreWarnsIfTheBackupsConfigurationNamesOtherStores(t *testing.T) {
	t.Parallel()
	data, backups, config := dataWithAccount(t, "own"), t.TempDir(), filepath.Join(t.TempDir(), "hubbub.yaml")
	require.NoError(t, os.WriteFile(config, []byte("data: "+data), 0o600))
	cli.Run(t, nil, "backup", backups, "--config="+config).Printed(t)
	elsewhere := t.TempDir()
	assert.Contains(t, cli.Run(t, nil, "restore", backups, "--data="+elsewhere).Stderr,
		"set `data: "+elsewhere+"` in it, or restore again with --data="+data)
	require.NoError(t, os.RemoveAll(data))
	same := cli.Run(t, nil, "restore", backups, "--data="+data)
	assert.Contains(t, same.Printed(t), "restored-hubbub.yaml")
	assert.NotContains(t, same.Stderr, "would not find")
}
