// Package tiers holds the lists that assign tests to tiers, and checks that of the Go packages.
// web/e2e/src/tiers.test.ts checks the TypeScript and browser tests.
package tiers

import (
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const root = "../.."

var (
	// tierNames say when a package runs. modeNames say how.
	tierNames = []string{"core", "ci", "benchmark"}
	modeNames = []string{"race", "no-race", "real-time"}
)

// entry is a line of go.txt.
type entry struct{ list, pattern string }

// matches implements the patterns ./folder and ./folder/... of `go help packages`.
func (e entry) matches(folder string) bool {
	parent, withChildren := strings.CutSuffix(e.pattern, "/...")
	return folder == parent || withChildren && strings.HasPrefix(folder, parent+"/")
}

func readEntries(t *testing.T) (entries []entry) {
	t.Helper()
	content, err := os.ReadFile("go.txt")
	require.NoError(t, err)
	for line := range strings.Lines(string(content)) {
		text, _, _ := strings.Cut(line, "#")
		fields := strings.Fields(text)
		if len(fields) == 0 {
			continue
		}
		require.Len(t, fields, 2, "a line has a list and a pattern: %s", line)
		require.Contains(t, slices.Concat(tierNames, modeNames), fields[0])
		entries = append(entries, entry{list: fields[0], pattern: fields[1]})
	}
	return entries
}

// testedFolders returns the folders with Go tests, for any platform. Reading them here makes `go test` notice new ones.
func testedFolders(t *testing.T) []string {
	t.Helper()
	folders := make(map[string]bool)
	require.NoError(t, fs.WalkDir(os.DirFS(root), ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		isHidden := name != "." && strings.HasPrefix(d.Name(), ".")
		if d.IsDir() && (isHidden || d.Name() == "node_modules" || name == "bin") {
			return fs.SkipDir
		}
		if strings.HasSuffix(name, "_test.go") {
			folders["./"+path.Dir(name)] = true
		}
		return nil
	}))
	return slices.Sorted(maps.Keys(folders))
}

func TestEveryPackageBelongsToATier(t *testing.T) {
	entries := readEntries(t)
	for _, folder := range testedFolders(t) {
		hasTier := slices.ContainsFunc(entries, func(e entry) bool {
			return slices.Contains(tierNames, e.list) && e.matches(folder)
		})
		assert.True(t, hasTier, "add %s to test/tiers/go.txt", folder)
	}
}

func TestEveryPatternMatchesTests(t *testing.T) {
	folders := testedFolders(t)
	for _, e := range readEntries(t) {
		assert.True(t, slices.ContainsFunc(folders, e.matches), "remove %s from test/tiers/go.txt", e.pattern)
	}
}

// TestBenchmarkPackagesHaveNoTests holds because no tier runs them.
func TestBenchmarkPackagesHaveNoTests(t *testing.T) {
	for _, e := range readEntries(t) {
		if e.list != "benchmark" {
			continue
		}
		files, err := filepath.Glob(filepath.Join(root, e.pattern, "*_test.go"))
		require.NoError(t, err)
		for _, file := range files {
			content, err := os.ReadFile(file)
			require.NoError(t, err)
			assert.NotRegexp(t, `(?m)^func Test\w*\(t `, string(content), file)
		}
	}
}
