package main

import (
	"encoding/json"
	"io"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/cmd/internal/settings"
	"hubbub/test/helpers/prose"
)

var (
	// shellLine matches a command with its continuation lines.
	shellLine = regexp.MustCompile(`(?:\\\n|.)+`)
	// deployedCommand matches a command in deploy/: of a unit, or indented in a comment.
	deployedCommand = regexp.MustCompile("(?m)(?:^ExecStart=|^# {3,})((?:\\\\\n|.)*)$")
	// fileToRead matches a flag whose file the parser would open, but which is on the reader's machine.
	fileToRead = regexp.MustCompile(`^--(config|[a-z-]+-file)=`)
	makeTarget = regexp.MustCompile(`(?m)^([a-z0-9-]+):`)
	word       = regexp.MustCompile(`(?:[^\s'"]|'[^']*'|"[^"]*")+`)
)

// documents returns the current pages, and the files of deploy/ as pages whose commands are spans.
func documents(t *testing.T) []prose.Page {
	t.Helper()
	pages := prose.Current(t)
	for _, file := range prose.Files(t, `^deploy/|^packaging/hubbub\.yaml$`) {
		page := prose.Parse(file, prose.Read(t, file).Text)
		page.Spans = slices.Concat(page.Spans, page.Find(deployedCommand))
		pages = append(pages, page)
	}
	return pages
}

// commandsIn returns a page's spans and the lines of its shell blocks, without comments.
func commandsIn(page prose.Page) []prose.Fragment {
	lines := slices.Clone(page.Spans)
	for _, block := range page.Blocks {
		if slices.Contains([]string{"sh", "bash", "console", "ini", ""}, block.Language) {
			lines = append(lines, block.Find(shellLine)...)
		}
	}
	for i, line := range lines {
		lines[i].Text, _, _ = strings.Cut(strings.ReplaceAll(line.Text, "\\\n", " "), " #")
	}
	return lines
}

// endsCommand reports whether a word is a shell operator.
func endsCommand(w string) bool {
	return slices.Contains([]string{"|", "||", "&", "&&", ";"}, w) ||
		strings.HasPrefix(strings.TrimPrefix(w, "2"), ">") || strings.HasPrefix(w, "<")
}

// TestDocumentedCommandsExist checks the hubbub commands, make targets and npm scripts that the docs mention.
func TestDocumentedCommandsExist(t *testing.T) {
	t.Parallel()
	targets := make(map[string]bool)
	for _, target := range prose.Read(t, "Makefile").Find(makeTarget) {
		targets[target.Text] = true
	}
	model, checked := commandModel(t), 0
	check := prose.Check(func(page prose.Page) (faults []prose.Fault) {
		for _, line := range commandsIn(page) {
			words := word.FindAllString(line.Text, -1)
			if last := slices.IndexFunc(words, endsCommand); last >= 0 {
				words = words[:last]
			}
			for len(words) > 0 && (words[0] == "sudo" || words[0] == "exec") {
				words = words[1:]
			}
			if len(words) < 2 {
				continue
			}
			switch path.Base(words[0]) {
			case "hubbub":
				checked++
				if err := parses(model, words[1:]); err != nil {
					faults = append(faults, line.Fault("is not a valid command: %v", err))
				}
			case "make":
				if !targets[words[1]] {
					faults = append(faults, line.Fault("names no target of the Makefile"))
				}
			case "npm":
				if !hasScript(t, page.File, words[1:]) {
					faults = append(faults, line.Fault("names no script of the package"))
				}
			}
		}
		return faults
	})
	check.Try(t, "CONTRIBUTING.md", prose.Examples{
		"`hubbub account`, `hubbub restore …`, `make build` and `npm test -w app`": "",

		"```sh\nsudo hubbub serve \\\n--grace=soon\n```": "sudo hubbub serve  --grace=soon",
		"`hubbub accounts list`":                         "hubbub accounts list",
		"`make nothing`":                                 "make nothing",
		"`npm run nothing -w app`":                       "npm run nothing -w app",
	})
	check.Run(t, documents(t), prose.Exceptions{
		"hubbub e2ee 1":        "a label in the key derivation",
		"hubbub remote ACTION": "stands for each of the actions above it",
	})
	assert.GreaterOrEqual(t, checked, 50, "commands found")
}

// parses validates hubbub arguments. These are valid too: a bare command name, one with the name of a flag, which
// TestDocumentedFlagsExist checks, and one whose arguments are left out with "…".
func parses(model *kong.Node, args []string) error {
	last := args[len(args)-1]
	if last == "--help" || last == "--version" {
		return nil // which end the process
	}
	command, rest := commandNamed(model, args)
	namesFlag := len(rest) == 1 && strings.HasPrefix(last, "--") && !strings.Contains(last, "=")
	if command != model && (len(rest) == 0 || namesFlag || last == "…") {
		return nil
	}
	args = slices.DeleteFunc(slices.Clone(args), fileToRead.MatchString)
	for i, arg := range args {
		args[i] = strings.NewReplacer(`"`, "", "'", "").Replace(arg)
	}
	for _, f := range command.Flags {
		if f.Required && len(f.Envs) > 0 { // an example may rely on the environment
			args = append(args, "--"+f.Name+"=https://voice.example.org")
		}
	}
	parser, err := newParser(new(commandLine), settings.NewSources(), io.Discard, io.Discard)
	if err == nil {
		_, err = parser.Parse(settings.Arguments(args))
	}
	return err
}

// hasScript looks for `npm run SCRIPT` and `npm test` in the package that the document names by -w, or lies in.
func hasScript(t *testing.T, document string, args []string) bool {
	t.Helper()
	folder := path.Dir(document)
	if i := slices.Index(args, "-w"); i >= 0 && i+1 < len(args) {
		folder = "web/" + args[i+1]
	}
	args = slices.DeleteFunc(slices.Clone(args), func(arg string) bool { return arg == "-s" })
	script := args[0]
	if script == "run" && len(args) > 1 {
		script = args[1]
	}
	if slices.Contains([]string{"install", "ci", "publish", "pack", "init"}, script) {
		return true // npm's own
	}
	if !strings.HasPrefix(folder, "web/") && folder != "examples/react" {
		folder = "web"
	}
	var found struct{ Scripts map[string]string }
	require.NoError(t, json.Unmarshal([]byte(prose.Read(t, folder+"/package.json").Text), &found))
	return found.Scripts[script] != ""
}
