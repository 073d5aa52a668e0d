package docs

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/prose"
)

var (
	metricName = regexp.MustCompile(`\bhubbub_[a-z0-9_]+`)
	// seriesSuffix matches what a histogram's series add to its name.
	seriesSuffix = regexp.MustCompile(`_(bucket|sum|count)$`)
	metricRow    = regexp.MustCompile("(?m)^\\| `(hubbub_\\w+)` \\| (\\w+) \\|[^|]*\\| (.*) \\|$")
	// declaresMetrics matches source that uses Prometheus, or the helpers of package server.
	declaresMetrics = regexp.MustCompile(`client_golang/prometheus"|\bmetrics\.(count|measure)`)
	// declaration matches a name and the first literal of its help text, as arguments or as fields.
	declaration = regexp.MustCompile(`(?:\(\s*|Name:\s+)"([a-z][a-z0-9_]+)",\s+(?:Help:\s+)?"([A-Z0-9][^"]* [^"]*)"`)
)

// metric is a row of the reference, or a declaration. A declaration may lack the beginning of the name, which a helper
// adds, and the end of the help text.
type metric struct {
	prose.Fragment // the name

	kind, help string
}

func (declared metric) isDescribedBy(row metric) bool {
	return strings.HasSuffix("_"+row.Text, "_"+declared.Text) && strings.HasPrefix(row.help, declared.help)
}

// metricsIn returns the matches of metricRow or declaration.
func metricsIn(file prose.Fragment, pattern *regexp.Regexp) (found []metric) {
	names := file.Find(pattern)
	for i, groups := range pattern.FindAllStringSubmatch(file.Text, -1) {
		m := metric{Fragment: names[i], help: groups[len(groups)-1]}
		if pattern == metricRow {
			m.kind = groups[2]
		}
		found = append(found, m)
	}
	return found
}

// referenceRows returns the rows of the generated table, which cmd/hubbub compares with what servers export.
func referenceRows(t *testing.T) (rows []metric) {
	t.Helper()
	for _, page := range prose.Pages(t) {
		if strings.Contains(page.Text, "\n<!-- metrics:") {
			rows = append(rows, metricsIn(page.Fragment, metricRow)...)
		}
	}
	require.NotEmpty(t, rows)
	return rows
}

func compareMetrics(declared, rows []metric) (faults []prose.Fault) {
	for _, d := range declared {
		if !slices.ContainsFunc(rows, d.isDescribedBy) {
			faults = append(faults, d.Fault("needs a row with its help text in the table of metrics"))
		}
	}
	for _, row := range rows {
		if !slices.ContainsFunc(declared, func(d metric) bool { return d.isDescribedBy(row) }) {
			faults = append(faults, row.Fault("is not declared with this help text"))
		}
	}
	return faults
}

// TestReferenceHasEveryDeclaredMetric reads the source, because a scrape lacks the metrics of features that are off,
// and those that appear only after their first event.
func TestReferenceHasEveryDeclaredMetric(t *testing.T) {
	example := metricsIn(prose.Fragment{Text: `m.counter("cats_total", "Cats seen.")`}, declaration)
	row := func(text string) []metric { return metricsIn(prose.Fragment{Text: text}, metricRow) }
	assert.Empty(t, compareMetrics(example, row("| `hubbub_cats_total` | counter |  | Cats seen. |")))
	assert.Len(t, compareMetrics(example, row("| `hubbub_dogs_total` | counter |  | Cats seen. |")), 2)

	var declared []metric
	for _, file := range prose.Files(t, `\.go$`) {
		if strings.HasSuffix(file, "_test.go") || strings.HasPrefix(file, "test/") {
			continue
		}
		if source := prose.Read(t, file); declaresMetrics.MatchString(source.Text) {
			declared = append(declared, metricsIn(source, declaration)...)
		}
	}
	prose.Report(t, compareMetrics(declared, referenceRows(t)), nil)
}

func TestNamedMetricsExist(t *testing.T) {
	rows := referenceRows(t)
	check := prose.Check(func(page prose.Page) (faults []prose.Fault) {
		for _, name := range page.Find(metricName) {
			if !slices.ContainsFunc(rows, func(row metric) bool {
				return row.Text == name.Text ||
					row.kind == "histogram" && row.Text == seriesSuffix.ReplaceAllString(name.Text, "") ||
					strings.HasSuffix(name.Text, "_") && strings.HasPrefix(row.Text, name.Text) // hubbub_sfu_*
			}) {
				faults = append(faults, name.Fault("is not a metric"))
			}
		}
		return faults
	})
	check.Try(t, "docs/operate/monitoring.md", prose.Examples{
		"`hubbub_rooms`, `hubbub_phone_*` and `rate(hubbub_caption_delay_seconds_sum[5m])`": "",

		"`hubbub_room`":      "hubbub_room",
		"`hubbub_rooms_sum`": "hubbub_rooms_sum",
		"`hubbub_fax_*`":     "hubbub_fax_",
	})
	check.Run(t, prose.Current(t), prose.Exceptions{
		"hubbub_device": "a cookie",
	})
}
