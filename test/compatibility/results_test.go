package compatibility

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// results has, for each probe, what a program could rely on: the callers who were allowed, an exit code or a default
// value. A probe that was refused to all has no values.
type results map[string][]string

// observer collects the results of parallel probes.
type observer struct {
	mu      sync.Mutex
	results results
}

// note records that a probe ran, and a value if it holds.
func (o *observer) note(probe, value string, holds bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	values := o.results[probe]
	if holds && !slices.Contains(values, value) {
		values = append(values, value)
	}
	o.results[probe] = values
}

// String returns the text of a record: on each line a probe, a tab and its values.
func (r results) String() string {
	var text strings.Builder
	for _, probe := range slices.Sorted(maps.Keys(r)) {
		if len(r[probe]) > 0 {
			fmt.Fprintf(&text, "%s\t%s\n", probe, strings.Join(slices.Sorted(slices.Values(r[probe])), " "))
		}
	}
	return text.String()
}

func parseResults(text string) (results, error) {
	r := make(results)
	for line := range strings.Lines(text) {
		probe, values, _ := strings.Cut(line, "\t")
		if r[probe] = strings.Fields(values); len(r[probe]) == 0 {
			return nil, fmt.Errorf("expected a probe, a tab and values but got %q", line)
		}
	}
	return r, nil
}

// record is what one release did.
type record struct {
	release string
	results results
}

// correction names results of earlier releases that were wrong.
type correction struct {
	// last is the last release with the wrong result. Whatever later ones allowed must stay allowed.
	last   string
	reason string
	// lost has the values that are no longer observed, by probe and separated by spaces. A method counts for both
	// transports.
	lost map[string]string
}

// compare returns what a release did that is neither observed now nor corrected, and the corrections that excuse
// nothing. The records are in the order of their releases.
func compare(records []record, now results, corrections []correction) (faults []string) {
	type loss struct{ probe, value string }
	needed := make(map[loss]bool)
	for age, then := range records {
		isCorrected := func(l loss) bool {
			return slices.ContainsFunc(corrections, func(c correction) bool {
				return age <= slices.IndexFunc(records, func(r record) bool { return r.release == c.last }) &&
					slices.Contains(strings.Fields(c.lost[l.probe]), l.value)
			})
		}
		for probe, values := range then.results {
			observed, probed := now[probe]
			lost := slices.DeleteFunc(slices.Clone(values), func(value string) bool {
				if slices.Contains(observed, value) {
					return true
				}
				l := loss{strings.TrimPrefix(probe, overHTTP), value}
				needed[l] = needed[l] || isCorrected(l)
				return isCorrected(l)
			})
			if !probed {
				faults = append(faults, fmt.Sprintf("%s: recorded from %s, but no longer probed", probe, then.release))
			} else if len(lost) > 0 {
				faults = append(faults, fmt.Sprintf("%s: %s had %v, which is lost", probe, then.release, lost))
			}
		}
	}
	for _, c := range corrections {
		for probe, values := range c.lost {
			for value := range strings.FieldsSeq(values) {
				if !needed[loss{probe, value}] {
					faults = append(faults, fmt.Sprintf("%s: the correction of %s excuses nothing", probe, value))
				}
			}
		}
	}
	slices.Sort(faults)
	return faults
}

func TestCompare(t *testing.T) {
	t.Parallel()
	records := []record{
		{"v1", results{"post": {"bot", "guest", "key"}, "backup": {"0"}}},
		{"v2", results{"post": {"bot", "key"}, "backup": {"0"}}},
	}
	correct := func(last, callers string) []correction {
		return []correction{{last: last, lost: map[string]string{"post": callers}}}
	}
	for name, c := range map[string]struct {
		now         results
		corrections []correction
		want        []string
	}{
		"additions": {now: results{"post": {"bot", "guest", "key", "host"}, "backup": {"0"}, "pin": nil}},
		"a refusal": {
			now:  results{"post": {"bot", "key"}, "backup": {"0"}},
			want: []string{"post: v1 had [guest], which is lost"},
		},
		"another exit code": {
			now:  results{"post": {"bot", "guest", "key"}, "backup": {"1"}},
			want: []string{"backup: v1 had [0], which is lost", "backup: v2 had [0], which is lost"},
		},
		"a removed probe": {
			now: results{"post": {"bot", "guest", "key"}},
			want: []string{
				"backup: recorded from v1, but no longer probed", "backup: recorded from v2, but no longer probed",
			},
		},
		"a correction": {now: results{"post": {"bot", "key"}, "backup": {"0"}}, corrections: correct("v1", "guest")},
		"a correction for another caller": {
			now: results{"post": {"key"}, "backup": {"0"}}, corrections: correct("v2", "guest"),
			want: []string{"post: v1 had [bot], which is lost", "post: v2 had [bot], which is lost"},
		},
		"a correction of an earlier release": {
			now: results{"post": {"guest", "key"}, "backup": {"0"}}, corrections: correct("v1", "bot"),
			want: []string{"post: v2 had [bot], which is lost"},
		},
		"a needless correction": {
			now: results{"post": {"bot", "guest", "key"}, "backup": {"0"}}, corrections: correct("v2", "bot"),
			want: []string{"post: the correction of bot excuses nothing"},
		},
	} {
		assert.Equal(t, c.want, compare(records, c.now, c.corrections), name)
	}
}

func TestRecordFormat(t *testing.T) {
	t.Parallel()
	parsed, err := parseResults(results{`post {"text":"a b"}`: {"key", "bot"}, "refused": nil}.String())
	require.NoError(t, err)
	assert.Equal(t, results{`post {"text":"a b"}`: {"bot", "key"}}, parsed)
	_, err = parseResults("post bot\n")
	require.ErrorContains(t, err, "post bot")
}
