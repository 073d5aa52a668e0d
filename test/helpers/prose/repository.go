package prose

import (
	"cmp"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/logcapture"
)

// Only these pages also describe earlier releases.
const (
	Changelog    = "CHANGELOG.md"
	UpgradeSteps = "docs/operate/upgrading.md"
	UpgradeNotes = "docs/reference/upgrade-notes.md"
	// earlierReleases describes nothing else.
	earlierReleases = "packaging/earlier-releases.md"
)

var (
	// notSource matches the folders of dependencies, build output and tools.
	notSource = regexp.MustCompile(`^bin$|(^|/)(dist|node_modules|test-results|playwright-report|\.[^/]+)$`)
	// release matches the heading of a release or of the upgrade to it, and captures the release's name.
	release = regexp.MustCompile(`^(?:##|### To) (Unreleased|v\d[^,\s]*)`)

	root  = sync.OnceValues(findRoot)
	files = sync.OnceValues(listFiles)
	// parsed caches pages by their path and text, since most tests read all of them.
	parsed sync.Map
)

// Path returns the location of a file that is named relative to the repository's root.
func Path(t testing.TB, file string) string {
	t.Helper()
	folder, err := root()
	require.NoError(t, err)
	return filepath.Join(folder, filepath.FromSlash(file))
}

// Read returns a whole file.
func Read(t testing.TB, file string) Fragment {
	t.Helper()
	return Fragment{file, 1, logcapture.File(t, Path(t, file))}
}

// Files returns the source files whose path matches a pattern, and requires that there is one.
func Files(t testing.TB, pattern string) []string {
	t.Helper()
	all, err := files()
	require.NoError(t, err)
	wanted := regexp.MustCompile(pattern)
	found := slices.DeleteFunc(slices.Clone(all), func(file string) bool { return !wanted.MatchString(file) })
	require.NotEmpty(t, found, "files that match %s", pattern)
	return found
}

// Pages returns every Markdown file of the repository. The caller must not change a page's slices.
func Pages(t testing.TB) (pages []Page) {
	t.Helper()
	for _, file := range Files(t, `\.md$`) {
		whole := Read(t, file)
		parse, _ := parsed.LoadOrStore(whole, sync.OnceValue(func() Page { return Parse(file, whole.Text) }))
		pages = append(pages, parse.(func() Page)())
	}
	return pages
}

// Current returns what describes the present product: [Pages] without the sections on earlier releases.
func Current(t testing.TB) []Page {
	t.Helper()
	pages := slices.DeleteFunc(Pages(t), func(page Page) bool { return page.File == earlierReleases })
	for i, page := range pages {
		if page.File == Changelog || page.File == UpgradeSteps || page.File == UpgradeNotes {
			pages[i] = Parse(page.File, newestRelease(page.Text))
		}
	}
	return pages
}

// newestRelease empties a page's sections on other releases than the first that it names.
func newestRelease(text string) string {
	lines := strings.Split(text, "\n")
	newest, earlier := "", false
	for i, line := range lines {
		if found := release.FindStringSubmatch(line); found != nil {
			newest = cmp.Or(newest, found[1])
			earlier = found[1] != newest
		} else if strings.HasPrefix(line, "## ") {
			earlier = false
		}
		if earlier {
			lines[i] = ""
		}
	}
	return strings.Join(lines, "\n")
}

// findRoot returns the nearest folder with a go.mod, from the working directory upwards.
func findRoot() (string, error) {
	folder, err := os.Getwd()
	for err == nil {
		if _, err := os.Stat(filepath.Join(folder, "go.mod")); err == nil || folder == filepath.Dir(folder) {
			return folder, err
		}
		folder = filepath.Dir(folder)
	}
	return "", err
}

func listFiles() (found []string, err error) {
	folder, err := root()
	if err != nil {
		return nil, err
	}
	err = fs.WalkDir(os.DirFS(folder), ".", func(file string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && file != "." && path.Base(file) != ".github" && notSource.MatchString(file):
			return fs.SkipDir
		case entry.Type().IsRegular():
			found = append(found, file)
		}
		return nil
	})
	return found, err
}
