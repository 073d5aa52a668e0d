package prose

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestParseFindsMarkupOutsideCode(t *testing.T) {
	page := Parse("a.md", strings.Join([]string{
		"# The `first` [title](b.md)",
		"**Run-in.** Press **Join",
		"voice**, run `hubbub",
		"serve` and see ![it](c.png). `**no** [no](no.md)` ``a ` b``",
		"1. **Step**: then",
		"   ```sh",
		"   # no heading, **no** `span`",
		"   ```",
		"| **Term** | **Label.** |",
		"# The first title",
		`<a id="old"></a> <img alt="" src="d.png"> <!-- **no** -->`,
	}, "\n"))
	at := func(line int, text string) Fragment { return Fragment{"a.md", line, text} }
	assert.Equal(t, []Block{{at(7, "# no heading, **no** `span`\n"), "sh"}}, page.Blocks)
	assert.Equal(t, []Fragment{at(1, "first"), at(3, "hubbub serve"), at(4, "**no** [no](no.md)"), at(4, "a ` b")},
		page.Spans)
	assert.Equal(t, []Bold{
		{at(2, "Run-in."), true, true}, {at(2, "Join voice"), false, false}, {at(5, "Step"), true, true},
		{at(9, "Term"), true, true}, {at(9, "Label."), false, false},
	}, page.Bold)
	assert.Equal(t, []Fragment{at(1, "b.md"), at(4, "c.png"), at(11, "d.png")}, page.Links)
	assert.Equal(t, map[string]bool{"the-first-title": true, "the-first-title-1": true, "old": true}, page.Anchors)
}

func TestPagesIncludeFoldersButNoDependencies(t *testing.T) {
	var names []string
	for _, page := range Pages(t) {
		assert.NotContains(t, page.File, "node_modules")
		names = append(names, page.File)
	}
	assert.Subset(t, names, []string{"README.md", "docs/operate/cluster/setup.md", "web/client/README.md"})
}

func TestOnlyTheNewestReleaseIsCurrent(t *testing.T) {
	const changelog = "## v2, today\n### Added\na\n## v1\n### Added\nb"
	assert.Equal(t, "## v2, today\n### Added\na\n\n\n", newestRelease(changelog))
	const steps = "## A\n### To v2\na\n### To v1\nb\n## B\nc\n### To v2\nd\n### To v1\ne"
	assert.Equal(t, "## A\n### To v2\na\n\n\n## B\nc\n### To v2\nd\n\n", newestRelease(steps))
}

func TestFaultsHavePositionsAndExceptionsMustBeNeeded(t *testing.T) {
	faults := []Fault{Fragment{"a.md", 3, "--x"}.Fault("is no flag"), Fragment{"a.md", 4, "--rm"}.Fault("is no flag")}
	assert.Equal(t, []string{`a.md:3: "--x" is no flag`, `no page needs the exception "--y": remove it`},
		messages(faults, Exceptions{"--rm": "Docker's", "--y": "another program's"}))
}
