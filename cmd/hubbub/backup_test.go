package main

import (
	"net/http"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/test/database"
	"hubbub/test/logcapture"
)

// putFile adds an uploaded file to a server's data directory.
func putFile(t *testing.T, data string) {
	t.Helper()
	sent := filepath.Join(data, "files", "ab", "abc.1")
	require.NoError(t, os.MkdirAll(filepath.Dir(sent), 0o700))
	require.NoError(t, os.WriteFile(sent, []byte("hello"), 0o600))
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
	db := database.Open(t, storage.Location{File: filepath.Join(data, databaseFile)})
	database.Exec(t, db, `INSERT INTO files (id, owner, holder, space, length, content, metadata, details)
		VALUES ('abc', 'ada', 'ada', 5, 5, 1, '', '{}')`)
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
	require.Zero(t, runBinary(t, nil, "restore", moved, "--data="+elsewhere, "--files=s3://k:s@host/bucket").code)
	require.NoError(t, os.Rename(file+".files", moved+".files"))
	require.Equal(
		t,
		result{
			stdout: filepath.Join(
				elsewhere,
				databaseFile,
			) + " was restored from the backup. The previous database was saved next to it.\n",
		},
		runBinary(t, nil, "restore", moved, "--data="+elsewhere),
	)
}

func TestBackupErrors(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		arguments []string
		code      int
		says      string
	}{
		{[]string{"backup", "x", "--data=" + t.TempDir()}, exitFailed, "no database found in"},
		{[]string{"backup", "x", "--data=memory"}, exitUsage, "has no database file"},
		{[]string{"backup", "x", "--database=postgres://hubbub@db/hubbub"}, exitUsage, "pg_dump"},
		{[]string{"restore", "x", "--database=postgres://hubbub@db/hubbub"}, exitUsage, "pg_restore"},
		{[]string{"restore", filepath.Join(t.TempDir(), "x"), "--data=" + t.TempDir()}, exitFailed, "no such file"},
	} {
		runHere(t, nil, c.arguments...).wantRefusal(t, c.code, c.says)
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
