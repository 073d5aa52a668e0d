// Package docs tests the documentation in this directory.
package docs

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/test/logcapture"
)

var (
	code    = regexp.MustCompile("(?s)```.*?```|`[^`\n]*`")
	link    = regexp.MustCompile(`\]\(([^)\s]+)\)`)
	heading = regexp.MustCompile(`(?m)^#+ (.*)$`)
	anchor  = regexp.MustCompile(`<a id="([^"]+)">`)
	// unslugged is what GitHub leaves out of a heading's anchor.
	unslugged = regexp.MustCompile(`[^\p{L}\p{M}\p{N}_ -]`)
)

// TestLinksLeadSomewhere follows the links between the repository's pages, to headings too.
func TestLinksLeadSomewhere(t *testing.T) {
	known := make(map[string]map[string]bool) // the anchors of pages
	for _, page := range pages(t) {
		text := code.ReplaceAllString(logcapture.File(t, page), "")
		for _, found := range link.FindAllStringSubmatch(text, -1) {
			path, to, _ := strings.Cut(found[1], "#")
			if strings.Contains(path, ":") {
				continue // another site
			}
			target := page
			if path != "" {
				target = filepath.Join(filepath.Dir(page), path)
			}
			if _, err := os.Stat(target); err != nil {
				t.Errorf("%s: %s is a broken link", page, found[1])
				continue
			}
			if to != "" && known[target] == nil {
				known[target] = anchors(logcapture.File(t, target))
			}
			assert.True(t, to == "" || known[target][to], "%s: %s has no such heading", page, found[1])
		}
	}
}

// pages returns all Markdown files in the repository.
func pages(t *testing.T) []string {
	t.Helper()
	var found []string
	require.NoError(t, filepath.WalkDir("..", func(path string, entry fs.DirEntry, err error) error {
		name := entry.Name()
		if entry.IsDir() && path != ".." && (name == "node_modules" || strings.HasPrefix(name, ".")) {
			return filepath.SkipDir
		}
		if filepath.Ext(name) == ".md" {
			found = append(found, path)
		}
		return err
	}))
	return found
}

// anchors returns a page's link targets.
func anchors(page string) map[string]bool {
	all := make(map[string]bool)
	for _, found := range anchor.FindAllStringSubmatch(page, -1) {
		all[found[1]] = true
	}
	for _, found := range heading.FindAllStringSubmatch(page, -1) {
		slug := unslugged.ReplaceAllString(strings.ToLower(found[1]), "")
		all[strings.ReplaceAll(slug, " ", "-")] = true
	}
	return all
}
