package main

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/cli"
)

func TestConfigCheck(t *testing.T) {
	t.Parallel()
	folder := t.TempDir()
	file := filepath.Join(folder, "hubbub.yaml")
	require.NoError(t, os.WriteFile(file, []byte("\uFEFFroom-limit: 0\r\n"), 0o600))
	for want, args := range map[string][]string{
		"(from the file":                      {"--config=" + file},
		"its alias --lanes":                   {"--lanes=1", "--media-workers=2"},
		"--domain for HTTPS, or --public-url": {"--listen=0.0.0.0:8080"},
		"must differ":                         {"--listen=127.0.0.1:8081"},
		"Percent-encode":                      {"--database=postgres://hubbub:a b@127.0.0.1/hubbub"},
		"unknown flag":                        {"--nonsense"},
		"--tls-cert":                          {"--domain=127.0.0.1", "--tls-cert=" + file, "--tls-key=" + file},
		"is not a folder":                     {"--data=" + file},
		"sslmode is invalid":                  {"--database=postgres://127.0.0.1/hubbub?sslmode=maybe"},
		"no database to back up":              {"--data=memory", "--backups=" + folder},
		"expected a folder or s3":             {"--backups=user@nas:/backups"},
		"expected s3://KEY":                   {"--backups=s3://bucket"},
		"unknown time zone":                   {"--backups=" + folder, "--backup-time=03:30 Mars"},
		"divides a day":                       {"--backups=" + folder, "--backup-time=03:30", "--backup-interval=7h"},
		"must be at least 1m":                 {"--backup-interval=5s"},
		"such as 30d":                         {"--backup-interval=daily"},
	} {
		runHere(t, nil, append([]string{"config", "check"}, args...)...).WantRefusal(t, exitConfig, want)
	}

	data := filepath.Join(folder, "new")
	valid := runHere(t, nil, "config", "check", "--domain=127.0.0.1", "--data="+data, "--backups="+data+"/backups",
		"--admin-listen=0.0.0.0:1", "--limits=off", "--trusted-proxies=0.0.0.0/0")
	assert.Equal(t, "The configuration is valid.\n", valid.Printed(t))
	assert.Contains(t, valid.Stderr, "admin endpoint is unauthenticated")
	assert.Contains(t, valid.Stderr, "rate limits are off")
	assert.Contains(t, valid.Stderr, "every address is a trusted proxy")
	assert.NotContains(t, valid.Stderr, "guest mode")
	assert.NoDirExists(t, data)

	doubtful := runHere(t, nil, "config", "check", "--data="+data, "--backups="+data+"/files/backups",
		"--public-url=http://192.0.2.1", "--media-ip=192.0.2.1")
	assert.Contains(t, doubtful.Stderr, "which the server cleans up")
	assert.Contains(t, doubtful.Stderr, "not HTTPS")
}

func TestConfigCheckWarnsOfUploadsLeftInTheDataFolder(t *testing.T) {
	t.Parallel()
	const warning, bucket = "uploads in the data folder are not served", "--files=s3://key:secret@127.0.0.1/files"
	data := t.TempDir()
	check := func(flags ...string) string {
		return runHere(t, nil, append([]string{"config", "check", "--data=" + data}, flags...)...).Stderr
	}
	assert.NotContains(t, check(bucket), warning)
	require.NoError(t, os.MkdirAll(filepath.Join(data, filesFolder, "ab"), 0o700))
	require.NoError(t, os.WriteFile(filepath.Join(data, filesFolder, "ab", "abc.1"), []byte("hello"), 0o600))
	assert.Contains(t, check(bucket), warning)
	assert.NotContains(t, check(), warning)
}

func TestConfigCheckWarnsOfSettingsWithoutTheirFeature(t *testing.T) {
	t.Parallel()
	for want, args := range map[string][]string{
		"set --backups, or remove --backup-interval and --backup-keep": {"--backup-interval=6h", "--backup-keep=28"},
		"set --translate-url, or remove --translate-key":               {"--translate-key=hunter2"},
		"or remove --sip-max-calls":                                    {"--sip-max-calls=2"},
	} {
		r := runHere(t, nil, append([]string{"config", "check"}, args...)...)
		r.Printed(t)
		assert.Contains(t, r.Stderr, want)
	}
	used := runHere(t, nil, "config", "check", "--backups="+t.TempDir(), "--backup-keep=28")
	assert.NotContains(t, used.Stderr, "no effect")
}

func TestConfigCheckReadsTheFlagsOfAServerWithoutAFile(t *testing.T) {
	t.Parallel()
	env := []string{"XDG_DATA_HOME=" + t.TempDir()}
	cli.StartServer(t, env, "--data="+t.TempDir(), "--public-url=https://voice.example.org", "--media-ip=127.0.0.1")
	checked := cli.Run(t, env, "config", "check")
	assert.Equal(t, "The configuration is valid.\n", checked.Printed(t))
	assert.NotContains(t, checked.Stderr, "guest mode")
}

func TestConfigShow(t *testing.T) {
	t.Parallel()
	folder := t.TempDir()
	config, secret := filepath.Join(folder, "hubbub.yaml"), filepath.Join(folder, "secret")
	for file, content := range map[string]string{
		config: "room-limit: 5\ngrace: 1s\nvideo-slots: 2\ntranslate-url: http://ada:hunter2@127.0.0.1:1\n" +
			"translate-key-file: " + secret,
		secret:                           "hunter2",
		filepath.Join(folder, "api-key"): "id:hunter2" + cli.Secret,
	} {
		require.NoError(t, os.WriteFile(file, []byte(content), 0o600))
	}
	home := []string{"XDG_DATA_HOME=" + t.TempDir()}
	env := append([]string{"HUBBUB_GRACE=2s", "HUBBUB_ROOM_LIMIT=6", "CREDENTIALS_DIRECTORY=" + folder}, home...)
	args := []string{"--config=" + config, "--room-limit=7", "--data=" + t.TempDir()}
	check := func(shown string, more ...string) {
		t.Helper()
		assert.NotContains(t, shown, "hunter2")
		for _, row := range append(more,
			config, "room-limit flag 7", "grace variable 2s", "video-slots file 2", "file-size default 100MiB",
			"translate-url file http://127.0.0.1:1 ", "translate-key secret file (hidden)",
		) {
			assert.Contains(t, strings.Join(strings.Fields(shown), " "), row)
		}
	}
	check(cli.Run(t, env, append([]string{"config", "show"}, args...)...).Printed(t), "api-key credential (hidden)")
	if runtime.GOOS == "linux" { // elsewhere, a process's flags and variables cannot be read
		cli.StartServer(t, env, args...)
		check(cli.Run(t, home, "config", "show").Printed(t))
	}
}
