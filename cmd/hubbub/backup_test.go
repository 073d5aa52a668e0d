package main

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/logcapture"
)

// putFile adds an uploaded file to a server's data directory, and returns its path.
func putFile(t *testing.T, data string) (sent string) {
	t.Helper()
	db, err := storage.OpenShared(t.Context(), storage.Location{File: filepath.Join(data, databaseFile)})
	require.NoError(t, err)
	database.Exec(t, db, `INSERT INTO files (id, owner, holder, space, length, content, metadata, details)
		VALUES ('abc', 'ada', 'ada', 5, 5, 1, '', '{"name":"notes.txt"}')`)
	require.NoError(t, db.Close())
	sent = filepath.Join(data, "files", "ab", "abc.1")
	require.NoError(t, os.MkdirAll(filepath.Dir(sent), 0o700))
	require.NoError(t, os.WriteFile(sent, []byte("hello"), 0o600))
	return sent
}

func TestOnlineBackupAndRestore(t *testing.T) {
	t.Parallel()
	first, second, file := t.TempDir(), t.TempDir(), filepath.Join(t.TempDir(), "backup")
	s := startServer(t, nil, "--data="+first)
	s.Owner(t, s.ownersLink())
	putFile(t, first)
	require.Contains(t, runBinary(t, nil, "backup", file, "--data="+first).printed(t),
		file+".files contains the uploaded files")

	const owner = `{"login":"boss","password":"correct horse"}`
	other := startServer(t, nil, "--data="+second)
	require.Equal(t, http.StatusUnauthorized, other.account("sign_in", owner))
	require.Contains(t, runBinary(t, nil, "restore", file, "--data="+second).printed(t), "when you restart it")
	require.Equal(t, "hello", logcapture.File(t, filepath.Join(second, "files", "ab", "abc.1")))
	require.Equal(t, http.StatusUnauthorized, other.account("sign_in", owner))
	other.signal(syscall.SIGTERM)
	other = startServer(t, nil, "--data="+second)
	require.Equal(t, http.StatusOK, other.account("sign_in", owner))
}

// TestRestoreReportsMissingFiles moves a backup without its files directory.
func TestRestoreReportsMissingFiles(t *testing.T) {
	t.Parallel()
	data, file := t.TempDir(), filepath.Join(t.TempDir(), "monday.db")
	database.Open(t, storage.Location{File: filepath.Join(data, databaseFile)})
	putFile(t, data)
	require.Zero(t, runBinary(t, nil, "backup", file, "--data="+data).code)
	moved := filepath.Join(t.TempDir(), "elsewhere.db")
	require.NoError(t, os.Rename(file, moved))

	elsewhere := t.TempDir()
	without := runBinary(t, nil, "restore", moved, "--data="+elsewhere)
	require.Equal(t, exitFailed, without.code)
	require.Contains(t, without.stdout, "was restored from the backup")
	require.Contains(t, without.stderr, "1 of 1 uploaded files")
	require.Contains(t, without.stderr, moved+".files")
	earlier := filepath.Join(t.TempDir(), "earlier.db") // of a release that wrote no manifest
	require.NoError(t, storage.Backup(t.Context(), storage.Location{File: moved}, earlier))
	require.NoError(t, storage.EditBackup(earlier, func(db *storage.DB) error {
		database.Exec(t, db, `DELETE FROM schema WHERE version_id > 124`)
		return nil
	}))
	external := runBinary(t, nil, "restore", earlier, "--data="+elsewhere,
		"--files=s3+http://k:s@"+closedAddress(t)+"/bucket?region=r")
	require.Zero(t, external.code)
	require.Contains(t, external.stderr, "could not be checked")
	require.NoError(t, os.Rename(file+".files", moved+".files"))
	require.Equal(
		t,
		result{
			stdout: filepath.Join(
				elsewhere,
				databaseFile,
			) + " was restored from the backup. The previous database was saved next to it.\n" +
				"Repeat any account deletions, bans and revocations that came after the backup.\n",
		},
		runBinary(t, nil, "restore", moved, "--data="+elsewhere),
	)
}

func TestBackupErrors(t *testing.T) {
	t.Parallel()
	folder := t.TempDir()
	data := "--data=" + folder
	database.Open(t, storage.Location{File: filepath.Join(folder, databaseFile)})
	for _, c := range []struct {
		arguments []string
		code      int
		says      string
	}{
		{[]string{"backup", "x", "--data=" + t.TempDir()}, exitFailed, "no database found in"},
		{[]string{"backup", "x", "--data=memory"}, exitUsage, "has no database file"},
		{[]string{"backup", "x", "--database=mysql://db"}, exitUsage, "--database"},
		{[]string{"backup", "-", data}, exitFailed, "cannot go through a pipe"},
		{[]string{"backup", data}, exitUsage, "--backups: not set"},
		{[]string{"backup", filepath.Join(folder, "no", "x"), data}, exitFailed, "does not exist"},
		{[]string{"backup", filepath.Join(folder, databaseFile), data}, exitFailed, "own database"},
		{[]string{"backup", "ftp://user:hunter2@" + closedAddress(t), data}, exitFailed, "expected s3://"},
		{[]string{"restore", "-", data}, exitFailed, "cannot go through a pipe"},
		{[]string{"restore", data}, exitUsage, "or latest"},
		{[]string{"restore", t.TempDir(), data}, exitFailed, "has no backup"},
		{[]string{"restore", "latest", data, "--backups=" + t.TempDir()}, exitFailed, "has no backup"},
		{[]string{"restore", "--cancel", data}, exitFailed, "no restore is waiting"},
		{[]string{"restore", filepath.Join(t.TempDir(), "x"), "--data=" + t.TempDir()}, exitFailed, "no such file"},
	} {
		refused := runHere(t, nil, c.arguments...)
		refused.wantRefusal(t, c.code, c.says)
		require.NotContains(t, refused.stderr, "hunter2")
	}
}

func TestScheduledBackupCanBeRestored(t *testing.T) {
	t.Parallel()
	data, backups, other := t.TempDir(), t.TempDir(), t.TempDir()
	runHere(t, nil, "account", "create", "ada", "--data="+data).printed(t)
	s := startServer(t, nil, "--data="+data, "--backups="+backups)
	file := s.await(&s.stderr, `"backup verified","file":"([^"]+)"`)
	_, metrics := get(t, s.admin+"/metrics")
	require.Regexp(t, `hubbub_backup_last_success_timestamp_seconds [1-9]`, metrics)
	runHere(t, nil, "restore", file, "--data="+other).printed(t)
	require.Contains(t, runHere(t, nil, "account", "list", "--data="+other).printed(t), "ada")
}

func TestBackupNamesDamagedUpload(t *testing.T) {
	t.Parallel()
	data, file := t.TempDir(), filepath.Join(t.TempDir(), "backup")
	database.Open(t, storage.Location{File: filepath.Join(data, databaseFile)})
	require.NoError(t, os.Truncate(putFile(t, data), 0))
	made := runHere(t, nil, "backup", file, "--data="+data)
	require.Equal(t, exitFailed, made.code)
	require.Contains(t, made.stderr, `abc.1 ("notes.txt"): has 0 bytes instead of 5`)
	runHere(t, nil, "restore", "--verify", file).wantRefusal(t, exitFailed, "abc.1")
}

// TestRecoveryAfterLostDisk restores into a server that has started empty, and has backed that up.
func TestRecoveryAfterLostDisk(t *testing.T) {
	t.Parallel()
	backups, config := t.TempDir(), filepath.Join(t.TempDir(), "hubbub.yaml")
	const settings = "public-url: https://localhost\nmedia-ip: 127.0.0.1\nbackup-keep: 1\n"
	require.NoError(t, os.WriteFile(config, []byte(settings), 0o600))
	serve := func(data string) (s *runningServer, invitation string) {
		s = launchServer(t, nil, "--data="+data, "--config="+config)
		s.URL = "http://" + s.await(&s.stderr, `"serving".*?"listen":"([^"]+)"`)
		_, invitation, _ = strings.Cut(s.invitation(), "#token=")
		return s, invitation
	}
	lost := t.TempDir()
	s, invitation := serve(lost)
	s.Owner(t, s.ownersLink())
	runHere(t, nil, "backup", backups, "--data="+lost).printed(t)
	key := logcapture.File(t, filepath.Join(lost, keyFile))
	s.signal(syscall.SIGTERM)

	data := t.TempDir()
	require.NoError(t, os.WriteFile(config, []byte(settings+"backups: "+backups), 0o600))
	s, _ = serve(data)
	s.await(&s.stderr, `(another server's data are not rotated)`)
	runHere(t, nil, "restore", "latest", "--data="+data).printed(t)
	require.Contains(t, runHere(t, nil, "config", "check", "--data="+data).stderr, "restore staged")
	runHere(t, nil, "restore", "--cancel", "--data="+data).printed(t)
	require.NotContains(t, runHere(t, nil, "config", "check", "--data="+data).stderr, "restore staged")
	require.NotEqual(t, key, logcapture.File(t, filepath.Join(data, keyFile)))
	restored := filepath.Join(data, "restored-hubbub.yaml")
	require.Contains(t, runHere(t, nil, "restore", backups, "--data="+data).printed(t), restored)
	require.Equal(t, settings, logcapture.File(t, restored))
	s.signal(syscall.SIGTERM)

	s, _ = serve(data)
	s.Connect(t, client.ConnectParams{Token: invitation, Name: "Gus"})
	require.Equal(t, http.StatusOK, s.account("sign_in", `{"login":"boss","password":"correct horse"}`))
	db, err := storage.OpenShared(t.Context(), storage.Location{File: filepath.Join(data, databaseFile)})
	require.NoError(t, err)
	var entries int
	database.Scan(t, db, &entries, `SELECT count(*) FROM audit_log WHERE action = 'server.restored'`)
	require.NoError(t, db.Close())
	require.Equal(t, 1, entries)
}
