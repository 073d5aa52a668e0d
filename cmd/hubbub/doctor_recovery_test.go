package main

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/cmd/internal/settings"
	"hubbub/internal/storage"
	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/logcapture"
)

func TestDatabaseWithoutTablesIsNoBackup(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	file := filepath.Join(data, databaseFile)
	require.NoError(t, os.WriteFile(file, nil, 0o600))
	for range 2 {
		assert.Equal(t, exitFailed, runHere(t, nil, "backup", t.TempDir(), "--data="+data).code)
		assert.Equal(t, exitFailed, runHere(t, nil, "restore", file, "--data="+t.TempDir()).code)
		runHere(t, nil, "doctor", "--data="+data) // creates the table of schema versions
	}
}

func TestDoctorNoticesLostData(t *testing.T) {
	t.Parallel()
	data, backups := dataWithAccount(t, "lost"), t.TempDir()
	putFile(t, data)
	runHere(t, nil, "backup", backups, "--data="+data).printed(t)
	require.NoError(t, os.Remove(filepath.Join(data, databaseFile)))
	require.NoError(t, database.Open(t, storage.Location{File: filepath.Join(data, databaseFile)}).Close())
	codes, r := diagnose(t, "--data="+data, "--backups="+backups)
	assert.Equal(t, []string{"uploads_unclaimed", "backups_foreign", "backups_none"}, codes)
	assert.Equal(t, exitProblems, r.code)
	assert.NotContains(t, r.stdout, "Delete them")
}

func TestDoctorSparesUploadsOfStagedRestore(t *testing.T) {
	t.Parallel()
	data, file := dataWithAccount(t, "own"), filepath.Join(t.TempDir(), "backup.db")
	putFile(t, data)
	runHere(t, nil, "backup", file, "--data="+data).printed(t)
	database.Exec(t, database.Open(t, storage.Location{File: filepath.Join(data, databaseFile)}), `DELETE FROM files`)
	assert.Contains(t, runHere(t, nil, "restore", file, "--data="+data).printed(t), "when you restart it")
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
	runHere(t, nil, "backup", file, "--data="+data).printed(t)
	require.NoError(t, os.RemoveAll(filepath.Dir(first)))
	require.NoError(t, os.MkdirAll(filepath.Join(first, "in the way"), 0o700))
	codes, _ := diagnose(t, "--repair", "--data="+data, "--backups="+file)
	assert.Equal(t, []string{"check_failed"}, codes)
	assert.Equal(t, "thumbnail", logcapture.File(t, second))
}

func TestBackupRebuildsDamagedSearchIndex(t *testing.T) {
	t.Parallel()
	u, file, restored := startUsedServer(t, ""), filepath.Join(t.TempDir(), "backup.db"), t.TempDir()
	u.signal(syscall.SIGTERM)
	db := database.Open(t, storage.Location{File: filepath.Join(u.data, databaseFile)})
	database.Exec(t, db, `DELETE FROM search_data WHERE id > 10`)
	made := runHere(t, nil, "backup", file, "--data="+u.data)
	made.printed(t)
	assert.Contains(t, made.stderr, "search index is damaged")
	runHere(t, nil, "restore", file, "--data="+restored).printed(t)
	codes, _ := diagnose(t, "--data="+restored, "--backups="+file)
	assert.Empty(t, codes)
}

func TestDoctorShowsWhyTheServersBackupFailed(t *testing.T) {
	t.Parallel()
	data := dataWithAccount(t, "own")
	s := startServer(t, nil, "--data="+data, "--backups=s3+http://k:hunter2@"+closedAddress(t)+"/bucket?region=r")
	s.await(&s.stderr, `("backup failed")`)
	s.signal(syscall.SIGTERM)
	backups := "--backups=" + t.TempDir()
	codes, r := diagnose(t, "--data="+data, backups)
	assert.Equal(t, []string{"backup_failed"}, codes)
	assert.NotContains(t, r.stdout, "hunter2")
	s = startServer(t, nil, "--data="+data, backups)
	s.await(&s.stderr, `("backup verified")`)
	s.signal(syscall.SIGTERM)
	codes, _ = diagnose(t, "--data="+data)
	assert.Empty(t, codes)
}

func TestRestoreExplainsDataFolder(t *testing.T) {
	t.Parallel()
	runHere(t, nil, "restore", dataWithAccount(t, "old"), "--data="+t.TempDir()).
		wantRefusal(t, exitFailed, "is a server's data folder", "hubbub backup")
}

func TestRestoreWarnsAboutLinkedDatabase(t *testing.T) {
	t.Parallel()
	data, other, file := t.TempDir(), dataWithAccount(t, "own"), filepath.Join(t.TempDir(), "backup.db")
	runHere(t, nil, "backup", file, "--data="+other).printed(t)
	require.NoError(t, os.Symlink(filepath.Join(other, databaseFile), filepath.Join(data, databaseFile)))
	assert.Contains(t, runHere(t, nil, "restore", file, "--data="+data).stderr, "is a link")
}

func TestDanglingLinkToUploadsIsNamed(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	require.NoError(t, os.Symlink(filepath.Join(data, "unmounted"), filepath.Join(data, filesFolder)))
	assert.Contains(t, runBinary(t, nil, serving("--data", data)...).stderr, "which does not exist: mount")
}

func TestConfigCheckFindsTheServersFile(t *testing.T) {
	t.Parallel()
	env, config := []string{"XDG_DATA_HOME=" + t.TempDir()}, filepath.Join(t.TempDir(), "hubbub.yaml")
	assert.Contains(t, runBinary(t, env, "config", "check").stderr, "no configuration file")
	require.NoError(t, os.WriteFile(config, []byte("room-limit: 5"), 0o600))
	startServer(t, env, "--data", t.TempDir(), "--config", config)
	assert.Contains(t, runBinary(t, env, "config", "check").printed(t), config)
	require.NoError(t, os.WriteFile(config, []byte("audit-retention: 6m"), 0o600))
	runBinary(t, env, "config", "check").wantRefusal(t, exitConfig, "audit-retention")

	require.NoError(t, os.WriteFile(config, []byte("database: postgres://"+closedAddress(t)+"/new"), 0o600))
	assert.Contains(t, runBinary(t, env, "doctor").stdout, "the next start switches to another --database")
}

func TestBackupsInTemporaryFolderAreDoubtful(t *testing.T) {
	t.Parallel()
	for folder, want := range map[string]bool{"/var/tmp/hb": true, "/tmp": true, "/tmpdisk/hb": false} {
		var log logcapture.Text
		cfg := &settings.Server{Data: "/srv/hubbub", Backups: settings.Backups{Folder: folder}}
		warnAboutDeletion(cfg, slog.New(slog.NewTextHandler(&log, nil)))
		assert.Equal(t, want, strings.Contains(log.String(), "temporary folder"), folder)
	}
}

func TestServerWarnsAboutUnmigratedDatabase(t *testing.T) {
	t.Parallel()
	url := database.PostgresURL(t)
	s := startServer(t, nil, "--data="+dataWithAccount(t, "own"), "--database="+url)
	s.await(&s.stderr, `(has data that was not migrated)`)
}

func TestServerRunsWithoutItsBackupDisk(t *testing.T) {
	t.Parallel()
	data, link := dataWithAccount(t, "own"), filepath.Join(t.TempDir(), "backups")
	require.NoError(t, os.Symlink(link+"-unmounted", link))
	s := startServer(t, nil, "--data="+data, "--backups="+link)
	s.await(&s.stderr, `("backup failed")`)
	codes, _ := diagnose(t, "--data="+data)
	assert.Equal(t, []string{"backup_failed", "backups_absent"}, codes)
	runHere(t, nil, "backup", "--data="+data, "--backups="+link+"-2").wantRefusal(t, exitFailed, "mount its disk")
}

func TestManualBackupUsesScheduledOnes(t *testing.T) {
	t.Parallel()
	data, scheduled, file := dataWithAccount(t, "own"), t.TempDir(), filepath.Join(t.TempDir(), "usb.db")
	upload, flags := putFile(t, data), []string{"--data=" + data, "--backups=" + scheduled}
	runHere(t, nil, append([]string{"backup"}, flags...)...).printed(t)
	require.NoError(t, os.WriteFile(upload, []byte("jello"), 0o600))
	assert.Contains(t, runHere(t, nil, append([]string{"backup", file}, flags...)...).stderr, "Damaged on the server")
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
	runBinary(t, env, "backup", file).printed(t)
	startServer(t, env, "--data", t.TempDir())
	runBinary(t, env, "restore", file).wantRefusal(t, exitUsage, "several data folders")
	runBinary(t, env, "restore", file, "--data", stopped).printed(t)
}

func TestRestoreReusesNoNumbers(t *testing.T) {
	t.Parallel()
	data, file := t.TempDir(), filepath.Join(t.TempDir(), "backup.db")
	s := startServer(t, nil, "--data="+data, testKey)
	ada, _, _ := s.Reader(t, "ada"), s.Reader(t, "bea"), s.Reader(t, "cyd")
	old := ada.MustOpenConversation(client.OpenParams{User: "bea"}).ID
	ada.MustPost(old, "kept")
	runHere(t, nil, "backup", file, "--data="+data).printed(t)
	lostChange := ada.MustPost(old, "lost").Change
	lostID := ada.MustOpenConversation(client.OpenParams{User: "cyd"}).ID
	s.signal(syscall.SIGTERM)
	runHere(t, nil, "restore", file, "--data="+data).printed(t)

	s = startServer(t, nil, "--data="+data, testKey)
	ada, _ = s.Reader(t, "ada"), s.Reader(t, "dee")
	assert.Greater(t, ada.MustPost(old, "new").Change, lostChange)
	assert.NotEqual(t, lostID, ada.MustOpenConversation(client.OpenParams{User: "dee"}).ID)
}

func TestInterruptedRestoreStopsCommands(t *testing.T) {
	t.Parallel()
	data := dataWithAccount(t, "own")
	require.NoError(t, os.WriteFile(filepath.Join(data, databaseFile+".restoring-20270101-000000"), nil, 0o600))
	runHere(t, nil, "account", "list", "--data="+data).wantRefusal(t, exitFailed, "was interrupted")
	codes, _ := diagnose(t, "--data="+data)
	assert.Contains(t, codes, "restore_pending")
}

func TestDamageBeforeTheFirstBackupIsFound(t *testing.T) {
	t.Parallel()
	u := startUsedServer(t, "")
	u.signal(syscall.SIGTERM)
	files, err := filepath.Glob(filepath.Join(u.data, filesFolder, "??", "*"))
	require.NoError(t, err)
	require.NotEmpty(t, files)
	for _, file := range files {
		require.NoError(t, os.WriteFile(file, make([]byte, len(logcapture.File(t, file))), 0o600))
	}
	none := "--backups=" + t.TempDir()
	codes, _ := diagnose(t, "--data="+u.data, none)
	assert.Contains(t, codes, "uploads_lost")
	first := runHere(t, nil, "backup", t.TempDir(), "--data="+u.data, none)
	assert.Equal(t, exitFailed, first.code)
	assert.Contains(t, first.stderr, filepath.Base(files[0]))
}

func TestDoctorsOwnBackupsFlagLeavesTheScheduleValid(t *testing.T) {
	t.Parallel()
	data, backups, config := dataWithAccount(t, "own"), t.TempDir(), filepath.Join(t.TempDir(), "hubbub.yaml")
	schedule := "backup-keep: 3\nbackup-time: 03:30\nbackups: " + t.TempDir()
	require.NoError(t, os.WriteFile(config, []byte(schedule), 0o600))
	runHere(t, nil, "backup", backups, "--data="+data).printed(t)
	codes, _ := diagnose(t, "--config="+config, "--data="+data, "--backups="+backups)
	assert.Empty(t, codes)
}
