package docs

import (
	"regexp"
	"testing"

	"hubbub/test/helpers/prose"
)

// brokenHeader matches the line above a table's delimiter row, unless it begins with a pipe.
var brokenHeader = regexp.MustCompile(`(?m)^ *([^| \n].*)\n *\|[-:| ]+\|$`)

// TestTablesHaveHeaders finds a header that was wrapped into the paragraph above it.
func TestTablesHaveHeaders(t *testing.T) {
	check := prose.Check(func(page prose.Page) (faults []prose.Fault) {
		for _, line := range page.Find(brokenHeader) {
			faults = append(faults, line.Fault("is not the header of the table below it"))
		}
		return faults
	})
	check.Try(t, "docs/README.md", prose.Examples{
		"Text.\n\n| a | b |\n|---|--:|\n| 1 | 2 |": "",
		"Text |\na | b |\n|---|--:|\n| 1 | 2 |":    "a | b |",
	})
	check.Run(t, prose.Pages(t), nil)
}
