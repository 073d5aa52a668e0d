package main

import (
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/cmd/internal/locate"
	"hubbub/cmd/internal/settings"
	"hubbub/test/helpers/cli"
	"hubbub/test/helpers/database"
)

// TestEveryCommandLocatesItsServer fails for a new command until it embeds folderFlags or is listed here.
func TestEveryCommandLocatesItsServer(t *testing.T) {
	t.Parallel()
	exempt := []string{
		"serve", "config check", "config show", // take all settings
		"loadtest", "chat", "remote", "check", // clients of any server
		"completion", "man", "version",
	}
	parser, err := newParser(new(commandLine), settings.NewSources(), io.Discard, io.Discard)
	require.NoError(t, err)
	for _, command := range parser.Model.Leaves(true) {
		if slices.Contains(exempt, command.Path()) {
			continue
		}
		assert.Implements(t, (*interface {
			locate() (*locate.Server, error)
		})(nil), command.Target.Addr().Interface(), command.Path())
		for _, flag := range command.Flags {
			isTarget := command.Name == "migrate" && (flag.Name == "database" || flag.Name == "files")
			if len(settings.FromArguments([]string{"--" + flag.Name + "=1"})) > 0 && !isTarget {
				assert.True(t, flag.Tag.Has("located"), "%s --%s bypasses locate", command.Path(), flag.Name)
			}
		}
	}
}

func TestCommandsFindServerStartedByHand(t *testing.T) {
	t.Parallel()
	env, data := []string{"XDG_DATA_HOME=" + t.TempDir()}, t.TempDir()
	s := cli.StartServer(t, env, "--data", data, "--api-key=key:"+cli.Secret)
	assert.Contains(t, cli.Run(t, env, "account", "create", "ada").Printed(t), s.URL+"/join#")
	assert.Contains(t, cli.Run(t, env, "nodes").Printed(t), strings.TrimPrefix(s.URL, "http://"))
	if runtime.GOOS == "linux" {
		assert.Equal(t, "ada", claimsOf(t, cli.Run(t, env, "token", "--user=ada").Printed(t), cli.Secret)["sub"])
	}
	s.Signal(syscall.SIGTERM)
	cli.Run(t, env, "account", "list").WantRefusal(t, exitFailed, "set --config, --data or --database")
	cli.Run(t, env, "token", "--user=ada", "--data", data).WantRefusal(t, exitUsage, "HUBBUB_API_KEY")
}

func TestMigratedDatabaseIsNotUsed(t *testing.T) {
	t.Parallel()
	url, data := database.PostgresURL(t), t.TempDir()
	mark, config := filepath.Join(data, locate.MigratedFile), filepath.Join(t.TempDir(), "hubbub.yaml")
	s := cli.StartServer(t, nil, "--data", data)
	s.Owner(t, s.OwnersLink())
	s.Signal(syscall.SIGTERM)
	require.NoError(t, os.WriteFile(config, []byte("data: "+data+"\ndatabase: "+url), 0o600))
	runHere(t, nil, "migrate", "--config", config).Printed(t)
	runHere(t, nil, "account", "reset", "boss", "--data", data).WantRefusal(t, exitUsage, "was migrated to", mark)
	cli.Run(t, nil, cli.Serving("--data", data)...).WantRefusal(t, exitConfig, "was migrated to", mark)

	require.NoError(t, os.Remove(mark)) // the way back, and the state after an earlier release's migration
	runHere(t, nil, "account", "list", "--data", data).Printed(t)
	s = cli.StartServer(t, nil, "--data", data, "--config", config)
	s.Await(&s.Stderr, `(marked as migrated)`)
	_, secret, _ := strings.Cut(runHere(t, nil, "account", "reset", "boss", "--data", data).Printed(t), "#")
	assert.Equal(t, 200, s.Account("link", `{"link":"`+strings.TrimSpace(secret)+`"}`))
	assert.FileExists(t, mark)
}
