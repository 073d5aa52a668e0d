package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/cmd/internal/locate"
	"hubbub/signaling/client"
	"hubbub/test/helpers/cli"
	"hubbub/test/helpers/logcapture"
	"hubbub/test/helpers/wait"
)

// validKeys returns which of the API keys "old" and "new" the server accepts.
func validKeys(s *cli.Server) (valid []string) {
	for _, id := range []string{"old", "new"} {
		if (client.HTTP{URL: s.URL, Key: id + ":" + cli.Secret}).Call(s.Context(), "rooms", struct{}{}, nil) == nil {
			valid = append(valid, id)
		}
	}
	return valid
}

// execReload runs the unit's ExecReload= command as systemd would, with the variables of secrets.env.
func execReload(s *cli.Server, runtimeDirectory string, variables ...string) error {
	s.Helper()
	unit := logcapture.File(s, "../../deploy/hubbub.service")
	require.Contains(s, unit, "\nRuntimeDirectory=%N\n")
	line := regexp.MustCompile(`(?m)^ExecReload=(\S+) (\S+) '(.*)' (\S+) %t/%N \$MAINPID$`).FindStringSubmatch(unit)
	require.NotNil(s, line, "the format of ExecReload= changed")
	cmd := exec.Command(line[1], line[2], strings.ReplaceAll(line[3], "$$", "$"), line[4], runtimeDirectory,
		strconv.Itoa(s.Cmd.Process.Pid))
	cmd.Env = append([]string{"PATH=" + os.Getenv("PATH")}, variables...)
	output, err := cmd.CombinedOutput()
	assert.Empty(s, string(output))
	return err
}

func TestSystemdReloadRotatesSecretsFromEnvironmentFile(t *testing.T) {
	t.Parallel()
	if runtime.GOOS != "linux" {
		t.Skip("the unit is for Linux")
	}
	folder := t.TempDir()
	s := cli.StartServer(
		t,
		[]string{
			"RUNTIME_DIRECTORY=" + folder,
			"HUBBUB_API_KEY=old:" + cli.Secret,
			"HUBBUB_ORIGIN=https://one.example",
		},
	)
	require.Equal(t, []string{"old"}, validKeys(s))

	require.Error(t, execReload(s, folder, "HUBBUB_FILE_SIZE=banana"), "a refused reload")
	require.NoError(t, execReload(s, folder, "HUBBUB_API_KEY=new:"+cli.Secret, "HUBBUB_TRANSLATE_KEY=other",
		"OTEL_EXPORTER_OTLP_HEADERS=key=other"))
	wait.Until(t, "the reload", func() bool { return strings.Contains(s.Logged(), "settings reloaded") })
	assert.Equal(t, []string{"new"}, validKeys(s))
	assert.Contains(t, s.Logged(), `"changed":["api-key","origin"]`, "a removed variable is a change too")
	assert.Contains(t, s.Logged(), `"settings":["translate-key","OTEL_EXPORTER_OTLP_HEADERS"]`, "these need a restart")
	assert.NotContains(t, s.Logged(), "were not reloaded")

	snapshot := filepath.Join(folder, environmentSnapshot)
	require.NoError(t, os.WriteFile(snapshot, []byte("HUBBUB_API_KEY=old:"+cli.Secret), 0o600))
	sendSIGHUP(s, "is not the output of env -0", 1)
	assert.Equal(t, []string{"new"}, validKeys(s), "after a truncated snapshot")

	require.NoError(t, os.Remove(snapshot))
	sendSIGHUP(s, "settings reloaded", 2)
	assert.Equal(t, []string{"new"}, validKeys(s), "the revoked key must not return from the process environment")
	assert.NotContains(t, s.Logged(), cli.Secret)
}

func TestReloadNamesSecretsThatItCannotRotate(t *testing.T) {
	t.Parallel()
	credentials := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(credentials, "translate-key"), []byte("key"), 0o400))
	s := cli.StartServer(t, []string{"CREDENTIALS_DIRECTORY=" + credentials, "HUBBUB_API_KEY=old:" + cli.Secret})
	sendSIGHUP(s, "settings reloaded", 1)
	assert.Contains(t, s.Logged(), `stay valid until a restart","secrets":["translate-key","api-key"]`)
}

func TestCommandsWaitForTheStartingService(t *testing.T) {
	t.Setenv("RUNTIME_DIRECTORY", "")
	require.Contains(t, logcapture.File(t, "../../deploy/hubbub.service"), ">%t/%N/"+locate.StartingFile+"'\n")
	folder := t.TempDir()
	marker := filepath.Join(folder, locate.StartingFile)
	require.NoError(t, os.WriteFile(marker, nil, 0o600))
	cli.StartServer(t, []string{"RUNTIME_DIRECTORY=" + folder})
	assert.NoFileExists(t, marker)

	looks := 0
	find := func() *locate.Server { looks++; return &locate.Server{Starting: looks == 1} }
	var printed strings.Builder
	assert.False(t, awaitStart(find, &printed).Starting)
	assert.Contains(t, printed.String(), "Waiting for the server")

	looks = 0
	t.Setenv("RUNTIME_DIRECTORY", folder)
	assert.True(t, awaitStart(find, &printed).Starting, "a command of the unit itself must not wait")
}
