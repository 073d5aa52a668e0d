package main

import (
	"encoding/json"
	"io"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/cmd/internal/settings"
	"hubbub/test/logcapture"
)

var (
	shellBlock = regexp.MustCompile("(?s)```sh\n(.*?)\n```")
	codeSpan   = regexp.MustCompile("`([^`\n]+)`")
	unit       = regexp.MustCompile(`(?m)^ExecStart=(.*)$`)
	comment    = regexp.MustCompile(`(?m)^# {3,}(.*)$`) // commands in the comments of deploy/
	variable   = regexp.MustCompile(`\bHUBBUB_[A-Z_]+\b`)
	makeTarget = regexp.MustCompile(`(?m)^([a-z0-9-]+):`)
	word       = regexp.MustCompile(`(?:[^\s'"]|'[^']*'|"[^"]*")+`)
)

// TestDocumentedCommandsExist checks the hubbub commands and flags, make targets and npm scripts that the docs
// mention.
func TestDocumentedCommandsExist(t *testing.T) {
	t.Parallel()
	makefile := logcapture.File(t, "../../Makefile")
	var targets []string
	for _, found := range makeTarget.FindAllStringSubmatch(makefile, -1) {
		targets = append(targets, found[1])
	}
	checked := 0
	for path, lines := range documentedCommands(t) {
		for _, line := range lines {
			line, _, _ = strings.Cut(line, " #")
			words := word.FindAllString(strings.TrimSpace(line), -1)
			isRedirect := func(w string) bool { return w == "|" || w == ">" || w == "2>&1" }
			if last := slices.IndexFunc(words, isRedirect); last >= 0 {
				words = words[:last]
			}
			for len(words) > 0 && (words[0] == "sudo" || words[0] == "exec") {
				words = words[1:]
			}
			if len(words) < 2 {
				continue
			}
			switch filepath.Base(words[0]) {
			case "hubbub":
				checked++
				require.NoError(t, parses(words[1:]), "%s: %s", path, line)
			case "make":
				checked++
				assert.Contains(t, targets, words[1], "%s: %s", path, line)
			case "npm":
				checked++
				assert.True(t, hasScript(t, path, words[1:]), "%s: %s: no such script", path, line)
			}
		}
	}
	assert.GreaterOrEqual(t, checked, 50, "commands found")
}

// documentedCommands are the lines of shell blocks, code spans, units and comments, by file.
func documentedCommands(t *testing.T) map[string][]string {
	t.Helper()
	all := make(map[string][]string)
	for _, pattern := range []string{"*.md", "docs/*.md", "deploy/*.*", "deploy/*file*", "deploy/*/*", "web/*/README.md", "cmd/*/README.md"} {
		paths, err := filepath.Glob("../../" + pattern)
		require.NoError(t, err)
		require.NotEmpty(t, paths, pattern)
		for _, path := range paths {
			text := strings.ReplaceAll(logcapture.File(t, path), "\\\n", " ") // a command on several lines
			var lines []string
			for _, block := range shellBlock.FindAllStringSubmatch(text, -1) {
				lines = append(lines, strings.Split(block[1], "\n")...)
			}
			for _, form := range []*regexp.Regexp{codeSpan, unit, comment} {
				for _, found := range form.FindAllStringSubmatch(text, -1) {
					lines = append(lines, found[1])
				}
			}
			all[path] = lines
		}
	}
	return all
}

// parses validates hubbub arguments. A bare command name is valid.
func parses(args []string) error {
	parser, err := newParser(new(commandLine), settings.NewSources(), io.Discard, io.Discard)
	if err != nil {
		return err
	}
	if last := args[len(args)-1]; last == "--help" || last == "--version" {
		return nil // which end the process
	}
	for _, command := range parser.Model.Leaves(true) {
		if command.FullPath() == "hubbub "+strings.Join(args, " ") || len(args) == 1 && command.Name == args[0] {
			return nil
		}
	}
	// A file on the command's target machine.
	args = slices.DeleteFunc(slices.Clone(args), func(arg string) bool { return strings.HasPrefix(arg, "--config=/") })
	for i, arg := range args {
		args[i] = strings.NewReplacer(`"`, "", "'", "").Replace(arg)
	}
	_, err = parser.Parse(args)
	return err
}

// hasScript looks for `npm run SCRIPT` and `npm test` in the package that the document names by -w,
// or lies in.
func hasScript(t *testing.T, document string, args []string) bool {
	t.Helper()
	folder := filepath.Dir(document)
	if i := slices.Index(args, "-w"); i >= 0 && i+1 < len(args) {
		folder = "../../web/" + args[i+1]
	}
	script := args[0]
	if script == "run" && len(args) > 1 {
		script = args[1]
	}
	if script == "install" || script == "ci" || script == "publish" {
		return true // npm's own
	}
	var found struct{ Scripts map[string]string }
	require.NoError(t, json.Unmarshal([]byte(logcapture.File(t, filepath.Join(folder, "package.json"))), &found))
	return found.Scripts[script] != ""
}

// TestExampleEnvVarsAreValidSettings checks the variables set in deploy/.
func TestExampleEnvVarsAreValidSettings(t *testing.T) {
	// These are of `hubbub nodes`, `hubbub chat` and `hubbub remote`.
	known := slices.AppendSeq([]string{"HUBBUB_ADMIN", "HUBBUB_TOKEN", "HUBBUB_ROOM_KEY",
		"HUBBUB_REMOTE_URL", "HUBBUB_REMOTE_TOKEN"},
		maps.Values(settingsOfServe(t)))
	known = append(known, "HUBBUB_LANES") // an alias
	for _, pattern := range []string{"../../README.md", "../../docs/*.md", "../../deploy/*.*", "../../deploy/*file*", "../../deploy/*/*"} {
		paths, _ := filepath.Glob(pattern)
		for _, path := range paths {
			for _, name := range variable.FindAllString(logcapture.File(t, path), -1) {
				assert.Contains(t, known, name, path)
			}
		}
	}
}
