package backup

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/signaling/client"
	"hubbub/test/helpers/cli"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/logcapture"
)

func TestDatabaseWithoutTablesIsNoBackup(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	file := filepath.Join(data, databaseFile)
	require.NoError(t, os.WriteFile(file, nil, 0o600))
	for range 2 {
		assert.Equal(t, cli.ExitFailed, cli.Run(t, nil, "backup", t.TempDir(), "--data="+data).Code)
		assert.Equal(t, cli.ExitFailed, cli.Run(t, nil, "restore", file, "--data="+t.TempDir()).Code)
		cli.Run(t, nil, "doctor", "--data="+data) // creates the table of schema versions
	}
}

func TestDoctorNoticesLostData(t *testing.T) {
	t.Parallel()
	data, backups := dataWithAccount(t, "lost"), t.TempDir()
	putFile(t, data)
	cli.Run(t, nil, "backup", backups, "--data="+data).Printed(t)
	require.NoError(t, os.Remove(filepath.Join(data, databaseFile)))
	require.NoError(t, database.Open(t, storage.Location{File: filepath.Join(data, databaseFile)}).Close())
	codes, r := diagnose(t, "--data="+data, "--backups="+backups)
	assert.Equal(t, []string{"uploads_unclaimed", "backups_foreign", "backups_none"}, codes)
	assert.Equal(t, cli.ExitProblems, r.Code)
	assert.NotContains(t, r.Stdout, "Delete them")
}

func TestDoctorSparesUploadsOfStagedRestore(t *testing.T) {
	t.Parallel()
	data, file := dataWithAccount(t, "own"), filepath.Join(t.TempDir(), "backup.db")
	putFile(t, data)
	cli.Run(t, nil, "backup", file, "--data="+data).Printed(t)
	database.Exec(t, database.Open(t, storage.Location{File: filepath.Join(data, databaseFile)}), `DELETE FROM files`)
	assert.Contains(t, cli.Run(t, nil, "restore", file, "--data="+data).Printed(t), "when you restart it")
	codes, _ := diagnose(t, "--data="+data, "--backups="+file)
	assert.Equal(t, []string{"restore_pending"}, codes)
}

func TestRepairContinuesAfterAFailure(t *testing.T) {
	t.Parallel()
	data, file := dataWithAccount(t, "own"), filepath.Join(t.TempDir(), "backup.db")
	first := putFile(t, data)
	second := strings.TrimSuffix(first, "1") + "2"
	db := database.Open(t, storage.Location{File: filepath.Join(data, databaseFile)})
	database.Exec(t, db, `UPDATE files SET preview = 2`)
	require.NoError(t, os.WriteFile(second, []byte("thumbnail"), 0o600))
	cli.Run(t, nil, "backup", file, "--data="+data).Printed(t)
	require.NoError(t, os.RemoveAll(filepath.Dir(first)))
	require.NoError(t, os.MkdirAll(filepath.Join(first, "in the way"), 0o700))
	codes, _ := diagnose(t, "--repair", "--data="+data, "--backups="+file)
	assert.Equal(t, []string{"check_failed"}, codes)
	assert.Equal(t, "thumbnail", logcapture.File(t, second))
}

func TestBackupRebuildsDamagedSearchIndex(t *testing.T) {
	t.Parallel()
	u, file, restored := startUsedServer(t, ""), filepath.Join(t.TempDir(), "backup.db"), t.TempDir()
	u.Signal(syscall.SIGTERM)
	db := database.Open(t, storage.Location{File: filepath.Join(u.data, databaseFile)})
	database.Exec(t, db, `DELETE FROM search_data WHERE id > 10`)
	made := cli.Run(t, nil, "backup", file, "--data="+u.data)
	made.Printed(t)
	assert.Contains(t, made.Stderr, "search index is damaged")
	cli.Run(t, nil, "restore", file, "--data="+restored).Printed(t)
	codes, _ := diagnose(t, "--data="+restored, "--backups="+file)
	assert.Empty(t, codes)
}

func TestDoctorShowsWhyTheServersBackupFailed(t *testing.T) {
	t.Parallel()
	data := dataWithAccount(t, "own")
	s := cli.StartServer(
		t,
		nil,
		"--data="+data,
		"--backups=s3+http://k:hunter2@"+cli.ClosedAddress(t)+"/bucket?region=r",
	)
	s.Await(&s.Stderr, `("backup failed")`)
	s.Signal(syscall.SIGTERM)
	backups := "--backups=" + t.TempDir()
	codes, r := diagnose(t, "--data="+data, backups)
	assert.Equal(t, []string{"backup_failed"}, codes)
	assert.NotContains(t, r.Stdout, "hunter2")
	s = cli.StartServer(t, nil, "--data="+data, backups)
	s.Await(&s.Stderr, `("backup verified")`)
	s.Signal(syscall.SIGTERM)
	codes, _ = diagnose(t, "--data="+data)
	assert.Empty(t, codes)
}

func TestRestoreExplainsDataFolder(t *testing.T) {
	t.Parallel()
	cli.Run(t, nil, "restore", dataWithAccount(t, "old"), "--data="+t.TempDir()).
		WantRefusal(t, cli.ExitFailed, "is a server's data folder", "hubbub backup")
}

func TestRestoreWarnsAboutLinkedDatabase(t *testing.T) {
	t.Parallel()
	data, other, file := t.TempDir(), dataWithAccount(t, "own"), filepath.Join(t.TempDir(), "backup.db")
	cli.Run(t, nil, "backup", file, "--data="+other).Printed(t)
	require.NoError(t, os.Symlink(filepath.Join(other, databaseFile), filepath.Join(data, databaseFile)))
	assert.Contains(t, cli.Run(t, nil, "restore", file, "--data="+data).Stderr, "is a link")
}

func TestDanglingLinkToUploadsIsNamed(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	require.NoError(t, os.Symlink(filepath.Join(data, "unmounted"), filepath.Join(data, filesFolder)))
	assert.Contains(t, cli.Run(t, nil, cli.Serving("--data", data)...).Stderr, "which does not exist: mount")
}

func TestConfigCheckFindsTheServersFile(t *testing.T) {
	t.Parallel()
	env, config := []string{"XDG_DATA_HOME=" + t.TempDir()}, filepath.Join(t.TempDir(), "hubbub.yaml")
	assert.Contains(t, cli.Run(t, env, "config", "check").Stderr, "no configuration file")
	require.NoError(t, os.WriteFile(config, []byte("room-limit: 5"), 0o600))
	cli.StartServer(t, env, "--data", t.TempDir(), "--config", config)
	assert.Contains(t, cli.Run(t, env, "config", "check").Printed(t), config)
	require.NoError(t, os.WriteFile(config, []byte("audit-retention: 6m"), 0o600))
	cli.Run(t, env, "config", "check").WantRefusal(t, cli.ExitConfig, "audit-retention")

	require.NoError(t, os.WriteFile(config, []byte("database: postgres://"+cli.ClosedAddress(t)+"/new"), 0o600))
	assert.Contains(t, cli.Run(t, env, "doctor").Stdout, "the next start switches to another --database")
}

func TestServerWarnsAboutUnmigratedDatabase(t *testing.T) {
	t.Parallel()
	url := database.PostgresURL(t)
	s := cli.StartServer(t, nil, "--data="+dataWithAccount(t, "own"), "--database="+url)
	s.Await(&s.Stderr, `(has data that was not migrated)`)
}

func TestServerRunsWithoutItsBackupDisk(t *testing.T) {
	t.Parallel()
	data, link := dataWithAccount(t, "own"), filepath.Join(t.TempDir(), "backups")
	require.NoError(t, os.Symlink(link+"-unmounted", link))
	s := cli.StartServer(t, nil, "--data="+data, "--backups="+link)
	s.Await(&s.Stderr, `("backup failed")`)
	codes, _ := diagnose(t, "--data="+data)
	assert.Equal(t, []string{"backup_failed", "backups_absent"}, codes)
	cli.Run(t, nil, "backup", "--data="+data, "--backups="+link+"-2").WantRefusal(t, cli.ExitFailed, "mount its disk")
}

func TestManualBackupUsesScheduledOnes(t *testing.T) {
	t.Parallel()
	data, scheduled, file := dataWithAccount(t, "own"), t.TempDir(), filepath.Join(t.TempDir(), "usb.db")
	upload, flags := putFile(t, data), []string{"--data=" + data, "--backups=" + scheduled}
	cli.Run(t, nil, append([]string{"backup"}, flags...)...).Printed(t)
	require.NoError(t, os.WriteFile(upload, []byte("jello"), 0o600))
	assert.Contains(t, cli.Run(t, nil, append([]string{"backup", file}, flags...)...).Stderr, "Damaged on the server")
	assert.Equal(t, "hello", logcapture.File(t, file+".files/ab/abc.1"))

	codes, _ := diagnose(t, flags...)
	assert.Equal(t, []string{"uploads_damaged"}, codes)
	copies, err := filepath.Glob(scheduled + "/*/hubbub.db.files/ab/abc.1")
	require.NoError(t, err)
	require.NoError(t, os.Remove(copies[0]))
	codes, _ = diagnose(t, flags...)
	assert.Equal(t, []string{"uploads_lost", "backup_incomplete"}, codes)
}

func TestRestoreDoesNotGuessAmongServers(t *testing.T) {
	t.Parallel()
	home, file := t.TempDir(), filepath.Join(t.TempDir(), "backup.db")
	env, stopped := []string{"XDG_DATA_HOME=" + home}, filepath.Join(home, "hubbub")
	require.NoError(t, os.Rename(dataWithAccount(t, "own"), stopped))
	cli.Run(t, env, "backup", file).Printed(t)
	cli.StartServer(t, env, "--data", t.TempDir())
	cli.Run(t, env, "restore", file).WantRefusal(t, cli.ExitUsage, "several data folders")
	cli.Run(t, env, "restore", file, "--data", stopped).Printed(t)
}

func TestRestoreReusesNoNumbers(t *testing.T) {
	t.Parallel()
	data, file := t.TempDir(), filepath.Join(t.TempDir(), "backup.db")
	s := cli.StartServer(t, nil, "--data="+data, cli.TestKey)
	ada, _, _ := s.Reader(t, "ada"), s.Reader(t, "bea"), s.Reader(t, "cyd")
	old := ada.MustOpenConversation(client.OpenParams{User: "bea"}).ID
	ada.MustPost(old, "kept")
	cli.Run(t, nil, "backup", file, "--data="+data).Printed(t)
	lostChange := ada.MustPost(old, "lost").Change
	lostID := ada.MustOpenConversation(client.OpenParams{User: "cyd"}).ID
	s.Signal(syscall.SIGTERM)
	cli.Run(t, nil, "restore", file, "--data="+data).Printed(t)

	s = cli.StartServer(t, nil, "--data="+data, cli.TestKey)
	ada, _ = s.Reader(t, "ada"), s.Reader(t, "dee")
	assert.Greater(t, ada.MustPost(old, "new").Change, lostChange)
	assert.NotEqual(t, lostID, ada.MustOpenConversation(client.OpenParams{User: "dee"}).ID)
}

func TestInterruptedRestoreStopsCommands(t *testing.T) {
	t.Parallel()
	data := dataWithAccount(t, "own")
	require.NoError(t, os.WriteFile(filepath.Join(data, databaseFile+".restoring-20270101-000000"), nil, 0o600))
	cli.Run(t, nil, "account", "list", "--data="+data).WantRefusal(t, cli.ExitFailed, "was interrupted")
	codes, _ := diagnose(t, "--data="+data)
	assert.Contains(t, codes, "restore_pending")
}

func TestDamageBeforeTheFirstBackupIsFound(t *testing.T) {
	t.Parallel()
	u := startUsedServer(t, "")
	u.Signal(syscall.SIGTERM)
	files, err := filepath.Glob(filepath.Join(u.data, filesFolder, "??", "*"))
	require.NoError(t, err)
	require.NotEmpty(t, files)
	for _, file := range files {
		require.NoError(t, os.WriteFile(file, make([]byte, len(logcapture.File(t, file))), 0o600))
	}
	none := "--backups=" + t.TempDir()
	codes, _ := diagnose(t, "--data="+u.data, none)
	assert.Contains(t, codes, "uploads_lost")
	first := cli.Run(t, nil, "backup", t.TempDir(), "--data="+u.data, none)
	assert.Equal(t, cli.ExitFailed, first.Code)
	assert.Contains(t, first.Stderr, filepath.Base(files[0]))
}

func TestDoctorsOwnBackupsFlagLeavesTheScheduleValid(t *testing.T) {
	t.Parallel()
	data, backups, config := dataWithAccount(t, "own"), t.TempDir(), filepath.Join(t.TempDir(), "hubbub.yaml")
	schedule := "backup-keep: 3\nbackup-time: 03:30\nbackups: " + t.TempDir()
	require.NoError(t, os.WriteFile(config, []byte(schedule), 0o600))
	cli.Run(t, nil, "backup", backups, "--data="+data).Printed(t)
	codes, _ := diagnose(t, "--config="+config, "--data="+data, "--backups="+backups)
	assert.Empty(t, codes)
}
