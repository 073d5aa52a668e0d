package docs

import (
	"path"
	"regexp"
	"strings"
	"testing"

	"hubbub/test/helpers/prose"
)

var (
	contributorPage = regexp.MustCompile(
		`^(CONTRIBUTING\.md|docs/contribute/|web/(app|e2e|lint)/|cmd/|internal/|test/)`)
	// pathSpan matches a relative path, which may have wildcards, and may end in a Go name as in sfu/mix.Mixer.
	pathSpan   = regexp.MustCompile(`^(?:\./)?([\w.*-]+(?:/[\w.*-]+?)*?)(?:/|/\.\.\.|\.[A-Z][\w.]*)?$`)
	sourceFile = regexp.MustCompile(`\w\.(go|ts|mjs|svelte|sql|md)$`)
	generated  = regexp.MustCompile(`/(dist|node_modules)\b`)
	// placeholder matches the upper-case part of a path such as service/AREA/NAME.
	placeholder = regexp.MustCompile(`\b(NAME|AREA|GROUP|TOPIC|N+)(\b|_)`)
	testName    = regexp.MustCompile(`^(?:\w+\.)?((?:Test|Fuzz|Benchmark)[A-Z]\w*)$`)
	testFunc    = regexp.MustCompile(`\nfunc ((?:Test|Fuzz|Benchmark)\w+)\(`)
)

// TestNamedPathsExist checks paths that begin with a folder of the repository's root. Pages for contributors may also
// name the end of a path, such as a file of the package that they describe.
func TestNamedPathsExist(t *testing.T) {
	tails := make(map[string]bool) // every run of elements in a file's path
	folders, topFolders := make(map[string]bool), make(map[string]bool)
	for _, file := range prose.Files(t, ".") {
		parts := strings.Split(file, "/")
		topFolders[parts[0]] = len(parts) > 1
		for to := range parts {
			folders[parts[to]] = folders[parts[to]] || to < len(parts)-1
			for from := range to + 1 {
				tail := strings.Join(parts[from:to+1], "/")
				module := strings.TrimSuffix(strings.TrimSuffix(tail, ".ts"), ".svelte") // as the web app names them
				tails[tail], tails[module] = true, true
			}
		}
	}
	exists := func(pattern string) bool {
		if !strings.Contains(pattern, "*") {
			return tails[pattern]
		}
		for tail := range tails {
			if matches, _ := path.Match(pattern, tail); matches {
				return true
			}
		}
		return false
	}
	check := prose.Check(func(page prose.Page) (faults []prose.Fault) {
		for _, span := range page.Spans {
			for _, named := range span.Find(pathSpan) {
				first, _, _ := strings.Cut(named.Text, "/")
				nested := strings.Contains(span.Text, "/")
				isTail := nested && folders[first] || sourceFile.MatchString(named.Text)
				ours := nested && topFolders[first] || isTail && contributorPage.MatchString(page.File)
				pattern := placeholder.ReplaceAllString(named.Text, "*")
				if ours && !generated.MatchString(pattern) && !exists(pattern) {
					faults = append(faults, named.Fault("is not in the repository"))
				}
			}
		}
		return faults
	})
	check.Try(t, "CONTRIBUTING.md", prose.Examples{
		"`cmd/hubbub/` `./test/sizes` `internal/task.Group` `hubbub/main.go` `cmd/*/main.go` `cmd/NAME` `and/or`": "",

		"`signaling/outward`": "signaling/outward",
		"`hearsay.go`":        "hearsay.go",
		"`cmd/*/none.go`":     "cmd/*/none.go",
	})
	check.Run(t, prose.Current(t), prose.Exceptions{
		"NOTES.md":             "a file of a release",
		"web/client/room.html": "a file that the reader writes",
	})
}

func TestCitedTestsExist(t *testing.T) {
	declared := make(map[string]bool)
	for _, file := range prose.Files(t, `_test\.go$|^test/.*\.go$`) {
		for _, found := range testFunc.FindAllStringSubmatch(prose.Read(t, file).Text, -1) {
			declared[found[1]] = true
		}
	}
	check := prose.Check(func(page prose.Page) (faults []prose.Fault) {
		for _, span := range page.Spans {
			for _, name := range span.Find(testName) {
				if !declared[name.Text] {
					faults = append(faults, name.Fault("is not a test"))
				}
			}
		}
		return faults
	})
	check.Try(t, "CONTRIBUTING.md", prose.Examples{"`TestCitedTestsExist`": "", "`FuzzNothing`": "FuzzNothing"})
	check.Run(t, prose.Current(t), nil)
}
