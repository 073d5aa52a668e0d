package backup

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
	"hubbub/test/helpers/cli"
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
	s := cli.StartServer(t, nil, "--data="+first)
	s.Owner(t, s.OwnersLink())
	putFile(t, first)
	require.Contains(t, cli.Run(t, nil, "backup", file, "--data="+first).Printed(t),
		file+".files contains the uploaded files")

	const owner = `{"login":"boss","password":"correct horse"}`
	other := cli.StartServer(t, nil, "--data="+second)
	require.Equal(t, http.StatusUnauthorized, other.Account("sign_in", owner))
	require.Contains(t, cli.Run(t, nil, "restore", file, "--data="+second).Printed(t), "when you restart it")
	require.Equal(t, "hello", logcapture.File(t, filepath.Join(second, "files", "ab", "abc.1")))
	require.Equal(t, http.StatusUnauthorized, other.Account("sign_in", owner))
	other.Signal(syscall.SIGTERM)
	other = cli.StartServer(t, nil, "--data="+second)
	require.Equal(t, http.StatusOK, other.Account("sign_in", owner))
}

// TestRestoreReportsMissingFiles moves a backup without its files directory.
func TestRestoreReportsMissingFiles(t *testing.T) {
	t.Parallel()
	data, file := t.TempDir(), filepath.Join(t.TempDir(), "monday.db")
	database.Open(t, storage.Location{File: filepath.Join(data, databaseFile)})
	putFile(t, data)
	require.Zero(t, cli.Run(t, nil, "backup", file, "--data="+data).Code)
	moved := filepath.Join(t.TempDir(), "elsewhere.db")
	require.NoError(t, os.Rename(file, moved))

	elsewhere := t.TempDir()
	without := cli.Run(t, nil, "restore", moved, "--data="+elsewhere)
	require.Equal(t, cli.ExitFailed, without.Code)
	require.Contains(t, without.Stdout, "was restored from the backup")
	require.Contains(t, without.Stderr, "1 of 1 uploaded files")
	require.Contains(t, without.Stderr, moved+".files")
	earlier := filepath.Join(t.TempDir(), "earlier.db") // of a release that wrote no manifest
	require.NoError(t, storage.Backup(t.Context(), storage.Location{File: moved}, earlier))
	require.NoError(t, storage.EditBackup(earlier, func(db *storage.DB) error {
		database.Exec(t, db, `DELETE FROM schema WHERE version_id > 124`)
		return nil
	}))
	external := cli.Run(t, nil, "restore", earlier, "--data="+elsewhere,
		"--files=s3+http://k:s@"+cli.ClosedAddress(t)+"/bucket?region=r")
	require.Zero(t, external.Code)
	require.Contains(t, external.Stderr, "could not be checked")
	require.NoError(t, os.Rename(file+".files", moved+".files"))
	require.Equal(
		t,
		cli.Result{
			Stdout: filepath.Join(
				elsewhere,
				databaseFile,
			) + " was restored from the backup. The previous database was saved next to it.\n" +
				"Repeat any account deletions, bans and revocations that came after the backup.\n",
		},
		cli.Run(t, nil, "restore", moved, "--data="+elsewhere),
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
		{[]string{"backup", "x", "--data=" + t.TempDir()}, cli.ExitFailed, "no database found in"},
		{[]string{"backup", "x", "--data=memory"}, cli.ExitUsage, "has no database file"},
		{[]string{"backup", "x", "--database=mysql://db"}, cli.ExitUsage, "--database"},
		{[]string{"backup", "-", data}, cli.ExitFailed, "cannot go through a pipe"},
		{[]string{"backup", data}, cli.ExitUsage, "--backups: not set"},
		{[]string{"backup", filepath.Join(folder, "no", "x"), data}, cli.ExitFailed, "does not exist"},
		{[]string{"backup", filepath.Join(folder, databaseFile), data}, cli.ExitFailed, "own database"},
		{[]string{"backup", "ftp://user:hunter2@" + cli.ClosedAddress(t), data}, cli.ExitFailed, "expected s3://"},
		{[]string{"restore", "-", data}, cli.ExitFailed, "cannot go through a pipe"},
		{[]string{"restore", data}, cli.ExitUsage, "or latest"},
		{[]string{"restore", t.TempDir(), data}, cli.ExitFailed, "has no backup"},
		{[]string{"restore", "latest", data, "--backups=" + t.TempDir()}, cli.ExitFailed, "has no backup"},
		{[]string{"restore", "--cancel", data}, cli.ExitFailed, "no restore is waiting"},
		{[]string{"restore", filepath.Join(t.TempDir(), "x"), "--data=" + t.TempDir()}, cli.ExitFailed, "no such file"},
	} {
		refused := cli.Run(t, nil, c.arguments...)
		refused.WantRefusal(t, c.code, c.says)
		require.NotContains(t, refused.Stderr, "hunter2")
	}
}

func TestScheduledBackupCanBeRestored(t *testing.T) {
	t.Parallel()
	data, backups, other := t.TempDir(), t.TempDir(), t.TempDir()
	cli.Run(t, nil, "account", "create", "ada", "--data="+data).Printed(t)
	s := cli.StartServer(t, nil, "--data="+data, "--backups="+backups)
	file := s.Await(&s.Stderr, `"backup verified","file":"([^"]+)"`)
	_, metrics := cli.Get(t, s.Admin+"/metrics")
	require.Regexp(t, `hubbub_backup_last_success_timestamp_seconds [1-9]`, metrics)
	cli.Run(t, nil, "restore", file, "--data="+other).Printed(t)
	require.Contains(t, cli.Run(t, nil, "account", "list", "--data="+other).Printed(t), "ada")
}

func TestBackupNamesDamagedUpload(t *testing.T) {
	t.Parallel()
	data, file := t.TempDir(), filepath.Join(t.TempDir(), "backup")
	database.Open(t, storage.Location{File: filepath.Join(data, databaseFile)})
	require.NoError(t, os.Truncate(putFile(t, data), 0))
	made := cli.Run(t, nil, "backup", file, "--data="+data)
	require.Equal(t, cli.ExitFailed, made.Code)
	require.Contains(t, made.Stderr, `abc.1 ("notes.txt"): has 0 bytes instead of 5`)
	cli.Run(t, nil, "restore", "--verify", file).WantRefusal(t, cli.ExitFailed, "abc.1")
}

// TestRecoveryAfterLostDisk restores into a server that has started empty, and has backed that up.
func TestRecoveryAfterLostDisk(t *testing.T) {
	t.Parallel()
	backups, config := t.TempDir(), filepath.Join(t.TempDir(), "hubbub.yaml")
	const settings = "public-url: https://localhost\nmedia-ip: 127.0.0.1\nbackup-keep: 1\n"
	require.NoError(t, os.WriteFile(config, []byte(settings), 0o600))
	serve := func(data string) (s *cli.Server, invitation string) {
		s = cli.LaunchServer(t, nil, "--data="+data, "--config="+config)
		s.URL = "http://" + s.Await(&s.Stderr, `"serving".*?"listen":"([^"]+)"`)
		_, invitation, _ = strings.Cut(s.Invitation(), "#token=")
		return s, invitation
	}
	lost := t.TempDir()
	s, invitation := serve(lost)
	s.Owner(t, s.OwnersLink())
	cli.Run(t, nil, "backup", backups, "--data="+lost).Printed(t)
	key := logcapture.File(t, filepath.Join(lost, keyFile))
	s.Signal(syscall.SIGTERM)

	data := t.TempDir()
	require.NoError(t, os.WriteFile(config, []byte(settings+"backups: "+backups), 0o600))
	s, _ = serve(data)
	s.Await(&s.Stderr, `(another server's data are not rotated)`)
	cli.Run(t, nil, "restore", "latest", "--data="+data).Printed(t)
	require.Contains(t, cli.Run(t, nil, "config", "check", "--data="+data).Stderr, "restore staged")
	cli.Run(t, nil, "restore", "--cancel", "--data="+data).Printed(t)
	require.NotContains(t, cli.Run(t, nil, "config", "check", "--data="+data).Stderr, "restore staged")
	require.NotEqual(t, key, logcapture.File(t, filepath.Join(data, keyFile)))
	restored := filepath.Join(data, "restored-hubbub.yaml")
	require.Contains(t, cli.Run(t, nil, "restore", backups, "--data="+data).Printed(t), restored)
	require.Equal(t, settings, logcapture.File(t, restored))
	s.Signal(syscall.SIGTERM)

	s, _ = serve(data)
	s.Connect(t, client.ConnectParams{Token: invitation, Name: "Gus"})
	require.Equal(t, http.StatusOK, s.Account("sign_in", `{"login":"boss","password":"correct horse"}`))
	db, err := storage.OpenShared(t.Context(), storage.Location{File: filepath.Join(data, databaseFile)})
	require.NoError(t, err)
	var entries int
	database.Scan(t, db, &entries, `SELECT count(*) FROM audit_log WHERE action = 'server.restored'`)
	require.NoError(t, db.Close())
	require.Equal(t, 1, entries)
}
