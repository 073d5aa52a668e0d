package main

import (
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/cmd/internal/settings"
	"hubbub/test/helpers/program"
)

// tool runs a third-party program in a folder and returns its output.
func tool(t *testing.T, folder, name string, args ...string) string {
	t.Helper()
	if name != "bash" {
		name = program.Find(t, name)
	}
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Dir, cmd.Env = folder, append(os.Environ(), "HOME="+folder)
	output, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s", output)
	return string(output)
}

func TestCompletion(t *testing.T) {
	t.Parallel()
	// Each prints the completions of the line in its first argument.
	for shell, complete := range map[string]string{
		"bash": `source ./script; read -ra COMP_WORDS <<<"${1//=/ = }"; COMP_CWORD=$((${#COMP_WORDS[@]} - 1)); _hubbub; echo "${COMPREPLY[@]}"`,
		"fish": `source ./script; complete -C $argv[2]`,
		"zsh": `zmodload zsh/zpty; zpty shell zsh -f
			zpty -w shell 'autoload compinit; compinit -uD; source ./script; show() { zle complete-word; print -r -- "<""<$BUFFER>"">"; exit }; zle -N show; bindkey "^I" show; echo READY$?'
			zpty -r shell out '*READY0*'; zpty -wn shell "$1"$'\t'; zpty -r shell out '*<<*>>*'; print -r -- "$out"`,
	} {
		t.Run(shell, func(t *testing.T) {
			t.Parallel()
			folder := t.TempDir()
			require.NoError(t, os.WriteFile(filepath.Join(folder, "script"),
				[]byte(runHere(t, nil, "completion", shell).Printed(t)), 0o600))
			require.NoError(t, os.Mkdir(filepath.Join(folder, "storage"), 0o700))
			for line, want := range map[string]string{
				"hubbub mig":                        "migrate",
				"hubbub account cr":                 "create",
				"hubbub config check --backup-int":  "--backup-interval",
				"hubbub serve --transport=pi":       "pion",
				"hubbub account create --role mode": "moderator",
				"hubbub serve --media-w":            "--media-workers",
				"hubbub serve --lan":                "--lanes",
				"hubbub migrate --data=sto":         "storage",
				"hubbub restore scr":                "script",
				"hubbub completion fi":              "fish",
			} {
				assert.Contains(t, tool(t, folder, shell, "-c", complete, "test", line), want, line)
			}
		})
	}
}

func TestManPage(t *testing.T) {
	t.Parallel()
	page := runHere(t, nil, "man").Printed(t)
	parser, err := newParser(new(commandLine), settings.NewSources(), io.Discard, io.Discard)
	require.NoError(t, err)
	plain := strings.ReplaceAll(page, `\-`, "-")
	for _, command := range parser.Model.Leaves(true) {
		assert.Contains(t, plain, `.SS "`+command.FullPath())
		for _, f := range command.Flags {
			assert.True(t, f.Hidden || strings.Contains(plain, `\fB--`+f.Name+`\fR`), f.Name)
			for _, alias := range f.Aliases {
				assert.Contains(t, plain, "--"+alias)
			}
		}
	}
	folder := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(folder, "hubbub.1"), []byte(page), 0o600))
	assert.Empty(t, tool(t, folder, "mandoc", "-Tlint", "-Wwarning", "hubbub.1"))
}
