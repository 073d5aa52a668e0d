package replication

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/roomsim"
)

var (
	seeds     = flag.Uint64("seeds", 2000, "number of generated scripts")
	firstSeed = flag.Uint64("first-seed", 1, "seed of the first script")
	failures  = flag.Int("failures", 1, "stop after this many failed scripts")
	update    = flag.Bool("update", false, "write the expected outcome of the scripts in testdata")
)

// newSimulation starts the nodes of a script. trace may be nil.
func newSimulation(script roomsim.Script, trace func(format string, args ...any)) *simulation {
	s := &simulation{
		now: time.Unix(1_800_000_000, 0), random: rand.New(rand.NewPCG(script.Seed, 2)), trace: trace,
		nodes: make([]*process, script.Nodes), cuts: make(map[[2]int]bool), encodes: script.Seed%16 == 0,
	}
	for i := range s.nodes {
		s.Start(i)
	}
	return s
}

// play runs a script. trace may be nil.
func play(script roomsim.Script, trace func(format string, args ...any)) (result roomsim.Result) {
	s := newSimulation(script, trace)
	result = roomsim.Run(s, script, trace)
	result.Outcome = append(result.Outcome, s.notes...)
	return result
}

// A failing script is shrunk, and written to testdata, where TestScripts plays it from then on.
func TestSimulation(t *testing.T) {
	t.Parallel()
	failed := 0
	for seed := *firstSeed; seed < *firstSeed+*seeds && failed < *failures; seed++ {
		result := play(roomsim.Generate(seed), nil)
		if result.Err == nil {
			continue
		}
		failed++
		script := roomsim.Shrink(result.Played, func(s roomsim.Script) bool { return play(s, nil).Err != nil })
		err := play(script, nil).Err
		name := filepath.Join("testdata", fmt.Sprint("seed-", seed, ".txt"))
		headline, _, _ := strings.Cut(err.Error(), "\n")
		t.Errorf("%s (%d steps): %v", name, len(script.Steps), err)
		require.NoError(t, os.WriteFile(name, fmt.Appendf(nil, "# %.110s\n%s", headline, script), 0o600))
	}
}

func history(script roomsim.Script) (string, error) {
	var b strings.Builder
	result := play(script, func(format string, args ...any) { fmt.Fprintf(&b, format+"\n", args...) })
	return b.String(), result.Err
}

// commonOutcome plays a script with 50 sets of delays, and returns the lines that all outcomes have.
func commonOutcome(t *testing.T, script roomsim.Script) (always []string) {
	t.Helper()
	for round := range 50 {
		result := play(script, nil)
		if result.Err != nil {
			text, err := history(script)
			t.Fatalf("seed %d\n%s\n%v", script.Seed, text, err)
		}
		if round == 0 {
			always = result.Outcome
		}
		always = slices.DeleteFunc(always, func(line string) bool { return !slices.Contains(result.Outcome, line) })
		script.Seed += 2
	}
	return always
}

func TestScripts(t *testing.T) {
	t.Parallel()
	names, err := filepath.Glob("testdata/*.txt")
	require.NoError(t, err)
	require.NotEmpty(t, names)
	for _, name := range names {
		t.Run(filepath.Base(name), func(t *testing.T) {
			text, err := os.ReadFile(name)
			require.NoError(t, err)
			script, err := roomsim.Parse(string(text))
			require.NoError(t, err)
			always := commonOutcome(t, script)
			if *update {
				steps, _, _ := strings.Cut(string(text), "----\n")
				lines := slices.Concat([]string{steps + "----"}, always, []string{""})
				require.NoError(t, os.WriteFile(name, []byte(strings.Join(lines, "\n")), 0o600))
				return
			}
			require.Subset(t, always, script.Expected)
		})
	}
}

func TestTextOfAScriptReplaysItsSeedExactly(t *testing.T) {
	t.Parallel()
	for seed := range uint64(30) {
		first, _ := history(roomsim.Generate(seed))
		script, err := roomsim.Parse(play(roomsim.Generate(seed), nil).Played.String())
		require.NoError(t, err)
		second, _ := history(script)
		require.Equal(t, first, second)
	}
}
