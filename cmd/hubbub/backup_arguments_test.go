package main

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/logcapture"
)

// dataWithAccount returns the data folder of a stopped server that has an identity and an account.
func dataWithAccount(t *testing.T, key string) string {
	t.Helper()
	data := t.TempDir()
	runHere(t, nil, "account", "create", "ada", "--data="+data).printed(t)
	db := database.Open(t, storage.Location{File: filepath.Join(data, databaseFile)})
	database.Exec(t, db, `INSERT OR REPLACE INTO settings (name, value) VALUES ('signing key', $1)`, key)
	require.NoError(t, db.Close())
	return data
}

func TestBackupReplacesOnlyItsOwnBackup(t *testing.T) {
	t.Parallel()
	own, other, folder := "--data="+dataWithAccount(t, "own"), dataWithAccount(t, "other"), t.TempDir()
	config, foreign := filepath.Join(folder, "hubbub.yaml"), filepath.Join(folder, "foreign.db")
	require.NoError(t, os.WriteFile(config, []byte("domain: example.org"), 0o600))
	runHere(t, nil, "backup", foreign, "--data="+other).printed(t)
	for file, says := range map[string]string{
		config: "is not a backup", foreign: "another server's data",
		filepath.Join(other, databaseFile): "is the database of a server",
	} {
		before := logcapture.File(t, file)
		runHere(t, nil, "backup", file, own).wantRefusal(t, exitFailed, says)
		assert.Equal(t, before, logcapture.File(t, file))
	}
	assert.NoDirExists(t, config+".files")

	file := filepath.Join(folder, "own.db")
	for _, content := range []string{"", "damaged"} { // as mktemp leaves it, and then with a manifest
		require.NoError(t, os.WriteFile(file, []byte(content), 0o600))
		runHere(t, nil, "backup", file, own).printed(t)
	}
}

func TestBackupRefusesWhatIsNoPath(t *testing.T) {
	t.Parallel()
	data, folder := "--data="+dataWithAccount(t, "own"), t.TempDir()
	in := func(args ...string) result {
		cmd := command(t, nil, append(args, data)...)
		cmd.Dir = folder
		return launch(t, cmd).end()
	}
	for _, name := range []string{"backup", "restore"} {
		for _, location := range []string{"root@localhost:/backups/", "key:hunter2@localhost/bucket"} {
			refused := in(name, location)
			refused.wantRefusal(t, exitFailed, "Mount other remote storage")
			assert.NotContains(t, refused.stderr, "hunter2")
		}
		in(name, "list").wantRefusal(t, exitFailed, "--list")
	}
	diagnosis := in("doctor", "--backups=key:hunter2@localhost/bucket")
	assert.NotContains(t, diagnosis.stdout+diagnosis.stderr, "hunter2")
	in("backup", "latest").wantRefusal(t, exitFailed, "./latest")
	assert.Zero(t, logcapture.Files(t, folder))

	in("backup", "./latest").printed(t)
	in("restore", "--verify", "./latest").printed(t)
	in("restore", "--verify", "latest").wantRefusal(t, exitUsage, "--backups: not set")
}

func TestBackupKeepsSettingsFromFlagsAndVariables(t *testing.T) {
	t.Parallel()
	data, backups := dataWithAccount(t, "own"), t.TempDir()
	s := startServer(t, []string{"HUBBUB_AUDIT_RETENTION=forever", "HUBBUB_TRANSLATE_KEY=hunter2"},
		"--data="+data, "--backups="+backups, "--backup-keep=30", "--translate-url=http://"+closedAddress(t))
	scheduled := s.await(&s.stderr, `"backup verified","file":"([^"]+)"`)
	s.signal(syscall.SIGTERM)
	manual := filepath.Join(t.TempDir(), "manual.db")
	runHere(t, nil, "backup", manual, "--data="+data).printed(t)
	for _, from := range []string{scheduled, manual} {
		to := t.TempDir()
		assert.Contains(t, runHere(t, nil, "restore", from, "--data="+to).printed(t), "also had HUBBUB_TRANSLATE_KEY")
		restored := logcapture.File(t, filepath.Join(to, "restored-secrets.env"))
		assert.Contains(t, restored, "HUBBUB_AUDIT_RETENTION=\"forever\"\n")
		assert.Contains(t, restored, "HUBBUB_BACKUP_KEEP=\"30\"\n")
		assert.NotContains(t, restored, "hunter2")
		assert.NotContains(t, restored, "HUBBUB_DATA")
	}
}

// twoBackups returns a server's flags, and the folders of its backups.
func twoBackups(t *testing.T) (flags []string, older, newer string) {
	t.Helper()
	backups := t.TempDir()
	flags = []string{"--data=" + dataWithAccount(t, "own"), "--backups=" + backups}
	for range 2 {
		runHere(t, nil, append([]string{"backup"}, flags...)...).printed(t)
	}
	made, err := filepath.Glob(filepath.Join(backups, "hubbub-2*"))
	require.NoError(t, err)
	require.Len(t, made, 2)
	return flags, made[0], made[1]
}

func TestLostManifestIsDamage(t *testing.T) {
	t.Parallel()
	flags, older, newer := twoBackups(t)
	require.NoError(t, os.Remove(filepath.Join(newer, "hubbub.db.files", "manifest.jsonl")))
	runHere(t, nil, "restore", "--verify", newer).wantRefusal(t, exitFailed, "manifest.jsonl: missing")
	codes, _ := diagnose(t, flags...)
	assert.Equal(t, []string{"backup_damaged"}, codes)
	latest := runHere(t, nil, "restore", filepath.Dir(newer), "--data="+t.TempDir())
	assert.Contains(t, latest.stdout, "Restoring "+older)
	assert.Contains(t, latest.stderr, "Skipped a backup")
	named := runHere(t, nil, "restore", newer, "--data="+t.TempDir())
	assert.Contains(t, named.stdout, "was restored")
	assert.Contains(t, named.stderr, "the keys and settings were not restored")
	assert.Equal(t, exitFailed, named.code)
}

func TestBackupFromTheFutureIsNotTheLatest(t *testing.T) {
	t.Parallel()
	flags, older, newer := twoBackups(t)
	require.NoError(t, os.Rename(older, filepath.Join(filepath.Dir(older), "hubbub-29990101-000000")))
	codes, _ := diagnose(t, flags...)
	assert.Equal(t, []string{"backup_future"}, codes)
	latest := runHere(t, nil, "restore", filepath.Dir(newer), "--data="+t.TempDir())
	assert.Contains(t, latest.stdout, "Restoring "+newer)
	assert.Contains(t, latest.stderr, "dated in the future")
}

func TestAuditLogNamesTypos(t *testing.T) {
	t.Parallel()
	data := "--data=" + dataWithAccount(t, "own")
	runHere(t, nil, "audit-log", "--action=signin", data).wantRefusal(t, exitFailed, "sign_in")
	assert.Contains(t, runHere(t, nil, "audit-log", "--user=nobody", data).stderr, "no account has the login")
	assert.Contains(t, runHere(t, nil, "audit-log", "--room=tae", data).stderr, `the room "tae"`)
	assert.Empty(t, runHere(t, nil, "audit-log", "--user=ada", "--action=sign_in", data).stderr)
}
