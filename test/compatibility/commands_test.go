package compatibility

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// probeCommands notes the exit codes of commands, beside a running server and then after it has stopped.
func probeCommands(t *testing.T, b binary, o *observer) {
	c := newCommunity(t, b)
	c.openRoom("tea", "link", c.bystander)
	c.expand("FILE")
	expand := strings.NewReplacer(
		"URL",
		c.URL,
		"SERVICE",
		b.service,
		"KEY",
		testclient.TestKey.Flag(),
		"ENCRYPTED",
		"https://example.org/r/plans#k="+strings.Repeat("A", 43),
		"PORTS",
		strings.Join(serving()[1:], " "),
	)
	_, help := b.run(t, c.folder, "", "--help")
	// A command is "arguments < input # situation".
	run := func(commands ...string) {
		for _, command := range commands {
			line, _, _ := strings.Cut(command, " # ")
			line, input, _ := strings.Cut(expand.Replace(line), " < ")
			args := strings.Fields(line)
			code, _ := b.run(t, c.folder, input, args...)
			// That a later release has added a command or a flag changes no exit code.
			exists := strings.Contains(help, "\n  "+args[0]+" ") && code != 2 || strings.Contains(command, "# usage")
			o.note("exit code of hubbub "+command, strconv.Itoa(code), exists)
		}
	}
	run(
		"version", "serve --help", "man", "completion bash",
		"dance # usage", "token # usage", "token --dance # usage", "serve --dance # usage",
		"serve PORTS --data=memory --room-limit=-1 # usage", "serve PORTS --config=missing.yaml # usage",
		"config check --data=memory", "config check --data=memory --room-limit=-1",
		"token --api-key=KEY --user=ada", "invite --api-key=KEY --url=https://example.org tea",
		"chat URL --name=Ada --room=tea < hello", "chat URL --token=forged --room=tea < hello",
		"chat URL --name=Ada --room=tea < ENCRYPTED", "chat URL --name=Ada --room=tea --allow-key-links < ENCRYPTED",
		"chat SERVICE --name=Ada --room=tea < hello",
		"check SERVICE", "loadtest --url=SERVICE --participants=1", "nodes --admin=SERVICE",
		"account list --data=data", "account reset --data=data member", "account reset --data=data nobody",
		"audit-log --data=data", "backup --data=data first.db", "backup --data=data first.db # again",
		"backup --data=missing other.db",
	)
	require.NoError(t, c.Signal(syscall.SIGTERM))
	o.note("exit code of hubbub serve # after SIGTERM", "0", c.Wait(wait.Timeout) == nil)
	require.NoError(t, os.WriteFile(filepath.Join(c.folder, "letter.txt"), []byte("Dear Ada"), 0o600))
	run(
		"restore --data=restored first.db", "restore --data=other missing.db", "restore --data=other letter.txt",
		"backup --data=data letter.txt # over another file",
	)
	uploads := filepath.Join(c.folder, "data", "files")
	require.DirExists(t, uploads)
	require.NoError(t, os.RemoveAll(uploads))
	require.NoError(t, os.Mkdir(uploads, 0o700))
	run("backup --data=data partial.db # with uploads missing")
}
