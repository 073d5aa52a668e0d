package replication

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime/debug"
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
)

// play runs a script. trace may be nil.
func play(script roomsim.Script, trace func(format string, args ...any)) (err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("panic: %v\n%s", r, debug.Stack())
		}
	}()
	s := &simulation{
		now: time.Unix(1_800_000_000, 0), random: rand.New(rand.NewPCG(script.Seed, 2)), trace: trace,
		nodes: make([]*process, script.Nodes), cuts: make(map[[2]int]bool), encodes: script.Seed%16 == 0,
	}
	for i := range s.nodes {
		s.Start(i)
	}
	return roomsim.Run(s, script, trace)
}

// A failing script is shrunk, and written to testdata, where TestScripts plays it from then on.
func TestSimulation(t *testing.T) {
	t.Parallel()
	failed := 0
	for seed := *firstSeed; seed < *firstSeed+*seeds && failed < *failures; seed++ {
		script := roomsim.Generate(seed)
		if play(script, nil) == nil {
			continue
		}
		failed++
		script = roomsim.Shrink(script, func(s roomsim.Script) bool { return play(s, nil) != nil })
		err := play(script, nil)
		name := filepath.Join("testdata", fmt.Sprint("seed-", seed, ".txt"))
		headline, _, _ := strings.Cut(err.Error(), "\n")
		t.Errorf("%s (%d steps): %v", name, len(script.Steps), err)
		require.NoError(t, os.WriteFile(name, fmt.Appendf(nil, "# %.110s\n%s", headline, script), 0o600))
	}
}

func history(script roomsim.Script) (string, error) {
	var b strings.Builder
	err := play(script, func(format string, args ...any) { fmt.Fprintf(&b, format+"\n", args...) })
	return b.String(), err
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
			for range 50 { // any change of the core shifts the random delays
				if play(script, nil) != nil {
					text, err := history(script)
					t.Fatalf("seed %d\n%s\n%v", script.Seed, text, err)
				}
				script.Seed += 2
			}
		})
	}
}

func TestSeedReplaysExactly(t *testing.T) {
	t.Parallel()
	for seed := range uint64(30) {
		first, _ := history(roomsim.Generate(seed))
		second, _ := history(roomsim.Generate(seed))
		require.Equal(t, first, second)
	}
}
