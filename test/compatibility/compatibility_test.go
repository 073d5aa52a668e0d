// Package compatibility enforces the compatibility promise. It probes the server binary from outside, and compares the
// results with those that the same probes had with each release. `make compatibility-records` writes these to testdata.
//
// The probes also run against the first release, so they must not take a method, flag or command for granted.
package compatibility

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/process"
)

var recordAs = flag.String("record", "", "write the results of HUBBUB_BLACKBOX_BINARY as the record of this `release`")

func recordPath(release string) string { return filepath.Join("testdata", release+".txt") }

func TestMain(m *testing.M) {
	// The probes never wait, so more at once would only starve the audio tests of other packages.
	flag.Parse()
	if err := flag.Set("test.parallel", "2"); err != nil {
		panic(err)
	}
	m.Run()
}

func TestWhatReleasesAllowedIsAllowed(t *testing.T) {
	t.Setenv("TEST_SERVER_FLAGS", "") // these requests meet the race detector in test/protocol
	path, err := process.Build(t.Context())
	require.NoError(t, err)
	process.NoteSources(t)
	b, o := newBinary(t, path), &observer{results: make(results)}
	t.Run("probes", func(t *testing.T) {
		for _, c := range callers() {
			t.Run(c.name, func(t *testing.T) {
				t.Parallel()
				probeAccess(t, b, o, c)
			})
		}
		for name, probe := range map[string]func(*testing.T, binary, *observer){
			"tokens": probeTokens, "settings": probeSettings, "defaults": probeDefaults, "commands": probeCommands,
			"stories": probeStories,
		} {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				probe(t, b, o)
			})
		}
	})
	require.False(t, t.Failed(), "the results are incomplete")
	if *recordAs != "" {
		require.NoError(t, os.WriteFile(recordPath(*recordAs), []byte(o.results.String()), 0o600))
		return
	}
	if faults := compare(readRecords(t), o.results, corrections()); len(faults) > 0 {
		t.Errorf("Make each new restriction opt-in, or list a wrong result in corrections_test.go. "+
			"After changing a probe, run `make compatibility-records`.\n%s", strings.Join(faults, "\n"))
	}
}

// readRecords returns the record of every release, oldest first.
func readRecords(t *testing.T) (records []record) {
	t.Helper()
	releases, err := os.ReadFile("../../packaging/releases.txt")
	require.NoError(t, err)
	for line := range strings.Lines(string(releases)) {
		release, _, _ := strings.Cut(line, " ")
		text, err := os.ReadFile(recordPath(release))
		require.NoError(t, err, "run `make compatibility-records`")
		parsed, err := parseResults(string(text))
		require.NoError(t, err, release)
		require.NotEmpty(t, parsed, release)
		records = append(records, record{release, parsed})
	}
	require.NotEmpty(t, records)
	return records
}
