package backup

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/test/helpers/cli"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/logcapture"
)

// dataWithAccount returns the data folder of a stopped server that has an identity and an account.
func dataWithAccount(t *testing.T, key string) string {
	t.Helper()
	data := t.TempDir()
	cli.Run(t, nil, "account", "create", "ada", "--data="+data).Printed(t)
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
	cli.Run(t, nil, "backup", foreign, "--data="+other).Printed(t)
	for file, says := range map[string]string{
		config: "is not a backup", foreign: "another server's data",
		filepath.Join(other, databaseFile): "is the database of a server",
	} {
		before := logcapture.File(t, file)
		cli.Run(t, nil, "backup", file, own).WantRefusal(t, cli.ExitFailed, says)
		assert.Equal(t, before, logcapture.File(t, file))
	}
	assert.NoDirExists(t, config+".files")

	file := filepath.Join(folder, "own.db")
	for _, content := range []string{"", "damaged"} { // as mktemp leaves it, and then with a manifest
		require.NoError(t, os.WriteFile(file, []byte(content), 0o600))
		cli.Run(t, nil, "backup", file, own).Printed(t)
	}
}

func TestBackupRefusesWhatIsNoPath(t *testing.T) {
	t.Parallel()
	data, folder := "--data="+dataWithAccount(t, "own"), t.TempDir()
	in := func(args ...string) cli.Result {
		cmd := cli.Command(t, nil, append(args, data)...)
		cmd.Dir = folder
		return cli.Launch(t, cmd).End()
	}
	for _, name := range []string{"backup", "restore"} {
		for _, location := range []string{"root@localhost:/backups/", "key:hunter2@localhost/bucket"} {
			refused := in(name, location)
			refused.WantRefusal(t, cli.ExitFailed, "Mount other remote storage")
			assert.NotContains(t, refused.Stderr, "hunter2")
		}
		in(name, "list").WantRefusal(t, cli.ExitFailed, "--list")
	}
	diagnosis := in("doctor", "--backups=key:hunter2@localhost/bucket")
	assert.NotContains(t, diagnosis.Stdout+diagnosis.Stderr, "hunter2")
	in("backup", "latest").WantRefusal(t, cli.ExitFailed, "./latest")
	assert.Zero(t, logcapture.Files(t, folder))

	in("backup", "./latest").Printed(t)
	in("restore", "--verify", "./latest").Printed(t)
	in("restore", "--verify", "latest").WantRefusal(t, cli.ExitUsage, "--backups: not set")
}

func TestBackupKeepsSettingsFromFlagsAndVariables(t *testing.T) {
	t.Parallel()
	data, backups := dataWithAccount(t, "own"), t.TempDir()
	s := cli.StartServer(t, []string{"HUBBUB_AUDIT_RETENTION=forever", "HUBBUB_TRANSLATE_KEY=hunter2"},
		"--data="+data, "--backups="+backups, "--backup-keep=30", "--translate-url=http://"+cli.ClosedAddress(t))
	scheduled := s.Await(&s.Stderr, `"backup verified","file":"([^"]+)"`)
	s.Signal(syscall.SIGTERM)
	manual := filepath.Join(t.TempDir(), "manual.db")
	cli.Run(t, nil, "backup", manual, "--data="+data).Printed(t)
	for _, from := range []string{scheduled, manual} {
		to := t.TempDir()
		assert.Contains(t, cli.Run(t, nil, "restore", from, "--data="+to).Printed(t), "also had HUBBUB_TRANSLATE_KEY")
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
		cli.Run(t, nil, append([]string{"backup"}, flags...)...).Printed(t)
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
	cli.Run(t, nil, "restore", "--verify", newer).WantRefusal(t, cli.ExitFailed, "manifest.jsonl: missing")
	codes, _ := diagnose(t, flags...)
	assert.Equal(t, []string{"backup_damaged"}, codes)
	latest := cli.Run(t, nil, "restore", filepath.Dir(newer), "--data="+t.TempDir())
	assert.Contains(t, latest.Stdout, "Restoring "+older)
	assert.Contains(t, latest.Stderr, "Skipped a backup")
	named := cli.Run(t, nil, "restore", newer, "--data="+t.TempDir())
	assert.Contains(t, named.Stdout, "was restored")
	assert.Contains(t, named.Stderr, "the keys and settings were not restored")
	assert.Equal(t, cli.ExitFailed, named.Code)
}

func TestBackupFromTheFutureIsNotTheLatest(t *testing.T) {
	t.Parallel()
	flags, older, newer := twoBackups(t)
	require.NoError(t, os.Rename(older, filepath.Join(filepath.Dir(older), "hubbub-29990101-000000")))
	codes, _ := diagnose(t, flags...)
	assert.Equal(t, []string{"backup_future"}, codes)
	latest := cli.Run(t, nil, "restore", filepath.Dir(newer), "--data="+t.TempDir())
	assert.Contains(t, latest.Stdout, "Restoring "+newer)
	assert.Contains(t, latest.Stderr, "dated in the future")
}

func TestAuditLogNamesTypos(t *testing.T) {
	t.Parallel()
	data := "--data=" + dataWithAccount(t, "own")
	cli.Run(t, nil, "audit-log", "--action=signin", data).WantRefusal(t, cli.ExitFailed, "sign_in")
	assert.Contains(t, cli.Run(t, nil, "audit-log", "--user=nobody", data).Stderr, "no account has the login")
	assert.Contains(t, cli.Run(t, nil, "audit-log", "--room=tae", data).Stderr, `the room "tae"`)
	assert.Empty(t, cli.Run(t, nil, "audit-log", "--user=ada", "--action=sign_in", data).Stderr)
}
