package main

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/prose"
)

var (
	metricsTable = regexp.MustCompile(`(?ms)^(<!-- metrics:[^\n]*-->\n).*?(<!-- end of metrics -->)`)
	metricsRow   = regexp.MustCompile("(?m)^\\| `(hubbub_\\w+)` \\|.*\n")
	metricFamily = regexp.MustCompile(`(?m)^# HELP (hubbub_\w+) (.*)\n# TYPE \w+ (\w+)\n[^{\s]+(?:\{(.*)\})?`)
	labelName    = regexp.MustCompile(`(\w+)="`)
)

// TestDocumentationHasTheMetrics compares the metrics reference with what servers export. Some metrics appear only
// after their first event, so existing rows are kept; the tests in docs/ compare those with the source.
func TestDocumentationHasTheMetrics(t *testing.T) {
	t.Parallel()
	pages := slices.DeleteFunc(prose.Pages(t), func(page prose.Page) bool {
		return !metricsTable.MatchString(page.Text)
	})
	require.Len(t, pages, 1, "pages with the table of metrics")
	text := pages[0].Text
	rows := make(map[string]string)
	for _, row := range metricsRow.FindAllStringSubmatch(metricsTable.FindString(text), -1) {
		rows[row[1]] = row[0]
	}
	families := metricFamily.FindAllStringSubmatch(scrapeAllMetrics(t), -1)
	require.NotEmpty(t, families)
	for _, family := range families {
		var labels []string
		for _, label := range labelName.FindAllStringSubmatch(family[4], -1) {
			if label[1] != "le" {
				labels = append(labels, "`"+label[1]+"`")
			}
		}
		rows[family[1]] = fmt.Sprintf("| %#q | %s | %s | %s |\n", family[1], family[3], strings.Join(labels, ", "),
			family[2])
	}
	table := "| metric | type | labels | meaning |\n|---|---|---|---|\n" + strings.Join(
		slices.Sorted(maps.Values(rows)),
		"",
	)
	compareOrUpdate(t, pages[0], metricsTable.ReplaceAllString(text, "${1}"+table+"${2}"))
}
