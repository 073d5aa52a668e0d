package main

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/cmd/internal/doctor"
	"hubbub/cmd/internal/locate"
	"hubbub/cmd/internal/settings"
	"hubbub/internal/storage"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/logcapture"
)

func TestRestorePrefersOwnBackups(t *testing.T) {
	t.Parallel()
	own, backups := "--data="+dataWithAccount(t, "own"), t.TempDir()
	runHere(t, nil, "backup", backups, own).printed(t)
	runHere(t, nil, "backup", backups, "--data="+dataWithAccount(t, "other")).printed(t)
	made, err := filepath.Glob(filepath.Join(backups, "hubbub-2*", databaseFile))
	require.NoError(t, err)
	require.Len(t, made, 2)
	assert.Equal(t, made[1]+"  (another server's data)\n"+made[0]+"\n",
		runHere(t, nil, "restore", "--list", backups, own).printed(t))
	assert.Contains(t, runHere(t, nil, "restore", "--verify", backups, own).printed(t), made[0])
	restored := runHere(t, nil, "restore", backups, own)
	assert.Contains(t, restored.printed(t), "Restoring "+made[0])
	assert.Contains(t, restored.stderr, "passed over, the newest being "+made[1])
	assert.Contains(t, runHere(t, nil, "restore", made[1], own).printed(t), "Restoring "+made[1])
}

func TestRestoreCanBeUndone(t *testing.T) {
	t.Parallel()
	data, other, file := dataWithAccount(t, "own"), dataWithAccount(t, "other"), filepath.Join(t.TempDir(), "backup")
	for _, folder := range []string{data, other} {
		require.NoError(t, os.WriteFile(filepath.Join(folder, keyFile), []byte(folder), 0o600))
	}
	runHere(t, nil, "backup", file, "--data="+other).printed(t)
	runHere(t, nil, "restore", file, "--data="+data).printed(t)
	require.Equal(t, other, logcapture.File(t, filepath.Join(data, keyFile)))
	saved, err := filepath.Glob(filepath.Join(data, databaseFile+".2*[0-9]"))
	require.NoError(t, err)
	require.Len(t, saved, 1)
	undone := runHere(t, nil, "restore", saved[0], "--data="+data)
	undone.printed(t)
	assert.Empty(t, undone.stderr)
	assert.Equal(t, data, logcapture.File(t, filepath.Join(data, keyFile)))
}

func TestStartRetriesFailedBackup(t *testing.T) {
	t.Parallel()
	data, backups := dataWithAccount(t, "own"), t.TempDir()
	runHere(t, nil, "backup", backups, "--data="+data).printed(t)
	failure := filepath.Join(data, "backup-failure")
	require.NoError(t, os.WriteFile(failure, []byte("permission denied"), 0o600))
	s := startServer(t, nil, "--data="+data, "--backups="+backups)
	s.await(&s.stderr, `("backup verified")`)
	assert.NoFileExists(t, failure)
}

func TestConfigCheckLooksInDataFolder(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	require.NoError(t, os.Symlink("unmounted", filepath.Join(data, filesFolder)))
	runHere(t, nil, "config", "check", "--data="+data).wantRefusal(t, exitConfig, "links to unmounted")
	require.NoError(t, locate.MarkMigrated(data, storage.Location{Postgres: "postgres://127.0.0.1/hubbub"}, ""))
	runHere(t, nil, "config", "check", "--data="+data).wantRefusal(t, exitConfig, "was migrated to")
}

func TestLeftoverManifestOfEarlierReleaseIsExplained(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "backup")
	runHere(t, nil, "backup", file, "--data="+dataWithAccount(t, "own")).printed(t)
	require.NoError(t, storage.EditBackup(file, func(db *storage.DB) error {
		database.Exec(t, db, `DELETE FROM schema WHERE version_id > 124`)
		return nil
	}))
	manifest, data := filepath.Join(file+".files", "manifest.jsonl"), "--data="+t.TempDir()
	runHere(t, nil, "restore", file, data).wantRefusal(t, exitFailed, "delete "+manifest)
	require.NoError(t, os.Remove(manifest))
	runHere(t, nil, "restore", file, data).printed(t)
}

func TestAccountChangesWaitForStagedRestore(t *testing.T) {
	t.Parallel()
	data := dataWithAccount(t, "own")
	staged := storage.StagedDatabase(storage.Location{File: filepath.Join(data, databaseFile)})
	require.NoError(t, os.WriteFile(staged, nil, 0o600))
	for _, args := range [][]string{{"create", "bob"}, {"reset", "ada"}, {"disable", "ada"}, {"delete", "ada", "--yes"}} {
		runHere(t, nil, append([]string{"account"}, append(args, "--data="+data)...)...).
			wantRefusal(t, exitFailed, "staged restore")
	}
}

func TestBackedUpKeyKeepsItsComma(t *testing.T) {
	t.Parallel()
	const secret = "0123456789abcdef0123456789abcdef"
	cfg, problems := settings.Values{"api-key": "app:" + secret + `\,x`}.Parse()
	require.Empty(t, problems)
	files, err := settingsFiles("", cfg, nil, nil)
	require.NoError(t, err)
	assert.Equal(t, settings.EnvironmentLine("api-key", "app:"+secret+`\,x`), files[environmentFile])
}

func TestUnescapedAtInDatabasePasswordIsRefused(t *testing.T) {
	t.Parallel()
	refused := runHere(t, nil, "config", "check", "--database=postgres://ada:p@hunter2@127.0.0.1/hubbub")
	refused.wantRefusal(t, exitConfig, "%40")
	assert.NotContains(t, refused.stderr, "hunter2")
}

func TestEmptyFlagDoesNotSelectLocalServer(t *testing.T) {
	t.Parallel()
	env := []string{"XDG_DATA_HOME=" + t.TempDir()}
	for _, flag := range []string{"--data=", "--config="} {
		refused := runBinary(t, env, "restore", "--list", flag)
		assert.NotZero(t, refused.code)
		assert.Contains(t, refused.stderr, "is empty")
	}
}

func TestConfigCheckShowsLocalServersStagedRestore(t *testing.T) {
	t.Parallel()
	env, data := []string{"XDG_DATA_HOME=" + t.TempDir()}, t.TempDir()
	startServer(t, env, "--data", data)
	staged := storage.StagedDatabase(storage.Location{File: filepath.Join(data, databaseFile)})
	require.NoError(t, os.WriteFile(staged, nil, 0o600))
	assert.Contains(t, runBinary(t, env, "config", "check").stderr, "restore staged")
}

func TestBackupOfEmptyServerIsNotOwn(t *testing.T) {
	t.Parallel()
	empty, backups := dataWithAccount(t, "empty"), "--backups="+t.TempDir()
	db := database.Open(t, storage.Location{File: filepath.Join(empty, databaseFile)})
	database.Exec(t, db, `DELETE FROM accounts`)
	require.NoError(t, db.Close())
	runHere(t, nil, "backup", "--data="+empty, backups).printed(t)
	data := "--data=" + dataWithAccount(t, "own")
	codes, _ := diagnose(t, data, backups)
	assert.Contains(t, codes, "backups_none")
	s := startServer(t, nil, data, backups)
	s.await(&s.stderr, `("backup verified")`)
}

func TestDoctorAsksServerAboutFullDisk(t *testing.T) {
	t.Parallel()
	admin := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, "# TYPE hubbub_database_disk_full gauge\nhubbub_database_disk_full 1\n")
	}))
	defer admin.Close()
	var printed string
	(&doctor.Doctor{
		Settings: new(settings.Server), Folder: t.TempDir(),
		Configuration: func(context.Context) ([]error, []string) { return nil, nil },
		Require:       func(...string) error { return nil },
		Open:          func(context.Context) (*storage.DB, error) { return nil, io.EOF },
		Space:         func(string) (uint64, uint64, error) { return 1 << 40, 1 << 40, nil },
		Metrics:       func(ctx context.Context) string { return readMetrics(ctx, admin.Listener.Addr().String()) },
	}).Run(t.Context(), func(check doctor.Check) { printed += fmt.Sprint(check) })
	assert.Contains(t, printed, "Do not restart")
}

func TestRemedyForAnotherDatabaseLeadsToTheRestoredData(t *testing.T) {
	t.Parallel()
	for restoredTo, want := range map[string]string{
		"postgres://db/new": "set `database` in it to the --database of this restore",
		"":                  "keep `database` in it only if your data has survived there",
	} {
		srv := &locate.Server{Settings: &settings.Server{Database: restoredTo}}
		assert.Contains(t, storeRemedy(srv, "database", "postgres://db/old"), want)
	}
}

func TestRestoreWarnsIfTheBackupsConfigurationNamesOtherStores(t *testing.T) {
	t.Parallel()
	data, backups, config := dataWithAccount(t, "own"), t.TempDir(), filepath.Join(t.TempDir(), "hubbub.yaml")
	require.NoError(t, os.WriteFile(config, []byte("data: "+data), 0o600))
	runHere(t, nil, "backup", backups, "--config="+config).printed(t)
	elsewhere := t.TempDir()
	assert.Contains(t, runHere(t, nil, "restore", backups, "--data="+elsewhere).stderr,
		"set `data: "+elsewhere+"` in it, or restore again with --data="+data)
	require.NoError(t, os.RemoveAll(data))
	same := runHere(t, nil, "restore", backups, "--data="+data)
	assert.Contains(t, same.printed(t), "restored-hubbub.yaml")
	assert.NotContains(t, same.stderr, "would not find")
}
