// Package docs tests what the repository's Markdown pages name and link to. Commands, flags, settings and routes are
// tested in cmd/hubbub, which has their declarations.
package docs

import (
	"os"
	"path"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"hubbub/test/helpers/prose"
)

// pagePath matches the path of a page in a comment or message, but not in the URL of another project.
var pagePath = regexp.MustCompile(`(?:^|[^\w/.-])(?:\.\./)*(docs/[\w/-]+\.md(?:#[\w-]+)?)`)

// withExamples matches the tests that make up paths of pages.
var withExamples = regexp.MustCompile(`^(docs|packaging)/.*_test\.go$`)

// site is the pages by their path.
type site map[string]prose.Page

func readSite(t *testing.T) site {
	t.Helper()
	s := make(site)
	for _, page := range prose.Pages(t) {
		s[page.File] = page
	}
	return s
}

// resolve returns a link's target relative to the repository's root, or "" for another site.
func resolve(link prose.Fragment) (file, anchor string) {
	file, anchor, _ = strings.Cut(link.Text, "#")
	switch {
	case strings.Contains(file, ":"):
		return "", ""
	case file == "":
		return link.File, anchor
	}
	return path.Join(path.Dir(link.File), file), anchor
}

// follow returns the fault of a link to a file, if it has one.
func (s site) follow(t *testing.T, link prose.Fragment, file, anchor string) []prose.Fault {
	t.Helper()
	page, isPage := s[file]
	_, err := os.Stat(prose.Path(t, file))
	switch {
	case err != nil:
		return []prose.Fault{link.Fault("is a broken link")}
	case isPage && anchor != "" && !page.Anchors[anchor]:
		return []prose.Fault{link.Fault("names no heading of that page")}
	}
	return nil
}

func TestLinksLeadSomewhere(t *testing.T) {
	s := readSite(t)
	check := prose.Check(func(page prose.Page) (faults []prose.Fault) {
		for _, link := range page.Links {
			if file, anchor := resolve(link); file != "" {
				faults = append(faults, s.follow(t, link, file, anchor)...)
			}
		}
		return faults
	})
	check.Try(t, "docs/README.md", prose.Examples{
		"[a](operate/upgrading.md#rollback) [b](https://example.org/c) [d](protocol)": "",

		"[a](../CHANGELOG.md#downgrade)": "../CHANGELOG.md#downgrade",
		"[a](#nowhere)":                  "#nowhere",
		"[a](sso.md)":                    "sso.md",
		"![a](images/none.png)":          "images/none.png",
	})
	check.Run(t, prose.Pages(t), nil)
}

// TestSourceNamesExistingPages covers comments, messages, scripts, deploy/ and packaging/.
func TestSourceNamesExistingPages(t *testing.T) {
	s := readSite(t)
	check := prose.Check(func(source prose.Page) (faults []prose.Fault) {
		for _, named := range source.Find(pagePath) {
			file, anchor, _ := strings.Cut(named.Text, "#")
			faults = append(faults, s.follow(t, named, file, anchor)...)
		}
		return faults
	})
	check.Try(t, "deploy/hubbub.yaml", prose.Examples{
		"# See docs/README.md and https://example.org/docs/none.md.": "",
		"# See docs/sso.md.":           "docs/sso.md",
		"# See docs/README.md#nowhere": "docs/README.md#nowhere",
	})
	var sources []prose.Page
	for _, file := range prose.Files(t, ".") {
		if path.Ext(file) == ".md" || withExamples.MatchString(file) {
			continue
		}
		line := 0
		for text := range strings.Lines(prose.Read(t, file).Text) {
			if line++; strings.Contains(text, "docs/") { // much faster than the pattern
				sources = append(sources, prose.Page{Fragment: prose.Fragment{File: file, Line: line, Text: text}})
			}
		}
	}
	check.Run(t, sources, nil)
}

// TestUpgradeStepsNameReleases keeps the headings in step when a release is named, because scripts/release-notes finds
// a release's steps by its name.
func TestUpgradeStepsNameReleases(t *testing.T) {
	s := readSite(t)
	releases := make(map[string]bool)
	for _, heading := range s[prose.Changelog].Find(regexp.MustCompile(`(?m)^## ([^,\s]+)`)) {
		releases[heading.Text] = true
	}
	check := prose.Check(func(page prose.Page) (faults []prose.Fault) {
		for _, heading := range page.Find(regexp.MustCompile(`(?m)^### To (\S+)$`)) {
			if !releases[heading.Text] {
				faults = append(faults, heading.Fault("is no release in the changelog"))
			}
		}
		return faults
	})
	check.Try(t, prose.UpgradeSteps, prose.Examples{"### To v0.1.0": "", "### To v0.0.9": "v0.0.9"})
	check.Run(t, []prose.Page{s[prose.UpgradeSteps], s[prose.UpgradeNotes]}, nil)
}

// orphans returns the pages that their index does not link to, and the images that no page shows.
func (s site) orphans(files []string) (faults []prose.Fault) {
	type edge struct{ from, to string }
	linked := make(map[edge]bool)
	for _, page := range s {
		for _, link := range page.Links {
			file, _ := resolve(link)
			linked[edge{page.File, file}], linked[edge{"any page", file}] = true, true
		}
	}
	for _, file := range files {
		index := "docs/README.md"
		switch {
		case file == index:
			continue
		case strings.HasPrefix(file, "docs/images/"):
			index = "any page"
		case path.Dir(file) == "docs/protocol" && path.Base(file) != "README.md":
			index = "docs/protocol/README.md"
		}
		if !linked[edge{index, file}] {
			faults = append(faults, prose.Fragment{File: file, Line: 1, Text: file}.Fault("has no link from %s", index))
		}
	}
	return faults
}

func TestEveryPageIsInAnIndex(t *testing.T) {
	example := site{"docs/README.md": prose.Parse("docs/README.md", "[a](a.md) [b](protocol/b.md) ![c](images/c.png)")}
	assert.Empty(t, example.orphans([]string{"docs/README.md", "docs/a.md", "docs/images/c.png"}))
	assert.Len(t, example.orphans([]string{"docs/use/a.md", "docs/protocol/b.md", "docs/images/d.png"}), 3)

	prose.Report(t, readSite(t).orphans(prose.Files(t, `^docs/.*\.(md|png|webp|jpg|svg)$`)), nil)
}
