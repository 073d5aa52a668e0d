package main

import (
	"flag"
	"fmt"
	"io"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/cmd/internal/settings"
	"hubbub/service/admin/audit"
	"hubbub/test/helpers/prose"
)

var update = flag.Bool("update", false, "write the generated tables in docs/ instead of comparing them")

// flagTable matches a docs section that is generated from a command's flags, between two comments:
//
//	<!-- flags of serve: go test ./cmd/hubbub -run Documentation -update -->
//	<!-- end of flags -->
var (
	flagTable = regexp.MustCompile(`(?ms)^(<!-- flags of (\w+):[^\n]*-->\n).*?(<!-- end of flags -->)`)
	flagName  = regexp.MustCompile(`--[a-z][a-z-]*`)
)

// TestDocumentationHasTheFlags compares the tables of flags in docs/ with the commands themselves.
func TestDocumentationHasTheFlags(t *testing.T) {
	parser, err := newParser(new(commandLine), settings.NewSources(), io.Discard, io.Discard)
	require.NoError(t, err)
	tables := make(map[string]string)
	for _, command := range parser.Model.Leaves(true) {
		tables[command.Name] = renderFlags(command.Flags)
		tables[strings.ReplaceAll(command.Path(), " ", "_")] = tables[command.Name] // where names repeat
	}
	found := make(map[string]bool)
	for _, page := range prose.Pages(t) {
		want := flagTable.ReplaceAllStringFunc(page.Text, func(part string) string {
			match := flagTable.FindStringSubmatch(part)
			found[match[2]] = true
			require.Contains(t, tables, match[2], "%s: commands", page.File)
			return match[1] + tables[match[2]] + match[3]
		})
		compareOrUpdate(t, page, want)
	}
	for _, command := range []string{"serve", "invite", "token", "reset", "nodes", "backup"} {
		assert.True(t, found[command], "a table with the flags of %s", command)
	}
}

// TestDocumentationHasTheAuditActions compares the manual's table with the actions that a filter accepts.
func TestDocumentationHasTheAuditActions(t *testing.T) {
	table := "| group | actions |\n|---|---|\n"
	actions := audit.Actions()
	for _, group := range slices.Sorted(maps.Keys(actions)) {
		table += fmt.Sprintf("| `%s` | `%s` |\n", group, strings.Join(actions[group], "`, `"))
	}
	const file = "docs/operate/audit-log.md"
	page := prose.Parse(file, prose.Read(t, file).Text)
	section := regexp.MustCompile(`(?ms)^(<!-- actions:[^\n]*-->\n).*?(<!-- end of actions -->)`)
	require.Regexp(t, section, page.Text)
	compareOrUpdate(t, page, section.ReplaceAllString(page.Text, "${1}"+table+"${2}"))
}

// compareOrUpdate checks that a page has the generated text, or writes it with -update.
func compareOrUpdate(t *testing.T, page prose.Page, want string) {
	t.Helper()
	if *update && want != page.Text {
		require.NoError(t, os.WriteFile(prose.Path(t, page.File), []byte(want), 0o644))
		return
	}
	assert.Equal(t, want, page.Text, "%s is stale: go test ./cmd/hubbub -run Documentation -update", page.File)
}

// renderFlags makes a table, or one with a heading for each group of flags.
func renderFlags(flags []*kong.Flag) string {
	var b strings.Builder
	group := ""
	for i, f := range flags {
		if f.Group != nil && f.Group.Title != group {
			group = f.Group.Title
			fmt.Fprintf(&b, "\n### %s\n\n", group)
			i = 0
		}
		if i == 0 {
			b.WriteString("| flag | default | meaning |\n|---|---|---|\n")
		}
		defaultText := f.Tag.Get("unset")
		switch {
		case f.HasDefault:
			defaultText = "`" + f.Default + "`"
		case f.IsBool():
			defaultText = "`false`"
		case f.Required:
			defaultText = "required"
		}
		fmt.Fprintf(&b, "| `--%s` | %s | %s |\n", f.Name, defaultText, flagName.ReplaceAllString(f.Help, "`$0`"))
	}
	return b.String()
}
