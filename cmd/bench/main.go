//go:build linux

// Command bench measures the server's cost of forwarding media. See README.md.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"syscall"
	"time"

	"github.com/alecthomas/kong"

	"hubbub/test/helpers/process"
)

type commandLine struct {
	Run   runCommand   `cmd:"" default:"withargs" help:"Run the benchmarks and print the results."`
	Floor floorCommand `cmd:"" hidden:"" help:"Run the minimal forwarder with peers from standard input."`
}

// runCommand measures scenarios.
type runCommand struct {
	Scenarios []string      `arg:"" optional:"" help:"Scenarios to run. Default: the standard set."`
	Server    string        `default:"bin/bench/hubbub" help:"The server's binary."`
	Baseline  string        `type:"existingfile" placeholder:"BINARY" help:"Another build of the server to compare with, as a further target."`
	Subjects  []string      `default:"floor,lean,pion" help:"Targets: the floor (a minimal forwarder) and the server with each transport."`
	Runs      int           `default:"3" help:"Runs per scenario and target."`
	Duration  time.Duration `default:"8s" help:"Measurement time per run."`
	Retries   int           `default:"3" help:"Maximum retries of a run disturbed by other processes."`
	JSON      string        `name:"json" placeholder:"FILE" help:"Write the results of all runs to this file."`
	Add       bool          `help:"Append to the results already in the --json file."`
	Heaps     string        `type:"existingdir" placeholder:"DIR" help:"Save the server's heap profile after each forwarding run in this directory."`
	HalfCore  bool          `help:"Share the target's core with a busy loop, so that the target saturates before the load generator."`
	List      bool          `help:"List the scenarios."`
}

// busyLoop runs until its parent has ended.
const busyLoop = `while kill -0 $PPID; do :; done`

func main() {
	var commands commandLine
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	k := kong.Parse(&commands, kong.Name("bench"), kong.BindTo(ctx, (*context.Context)(nil)))
	k.FatalIfErrorf(k.Run())
}

// Run interleaves the scenarios and targets, so that drift in machine speed affects all targets equally.
func (c *runCommand) Run(ctx context.Context) error {
	if c.List {
		for _, s := range scenarios {
			fmt.Printf("%-12s %s\n", s.name, s.title)
		}
		return nil
	}
	chosen, err := choose(c.Scenarios)
	if err != nil {
		return err
	}
	bench, err := newBench(c.Server, c.Baseline, c.Duration)
	if err != nil {
		return err
	}
	bench.heaps = c.Heaps
	if c.HalfCore {
		rival, err := bench.run(bench.cores.target, process.Config{Command: []string{"sh", "-c", busyLoop}})
		if err != nil {
			return err
		}
		defer rival.Kill() //nolint:errcheck // it also ends with this process
		c.Retries = 0      // it would count as a disturbance
	}
	if c.Baseline != "" {
		c.Subjects = slices.Insert(c.Subjects, slices.Index(c.Subjects, floorName)+1, baselineName)
	}
	var all results
	if c.Add {
		if err := all.read(c.JSON); err != nil && !errors.Is(err, os.ErrNotExist) {
			return err
		}
	}
	for round := range c.Runs {
		for _, scenario := range chosen {
			for i, name := range c.Subjects {
				if name == floorName && !scenario.floor || scenario.once && (round > 0 || i < len(c.Subjects)-1) {
					continue
				}
				figures, err := c.measure(ctx, bench, scenario, name, all.runs(scenario.name, name))
				if err != nil {
					return fmt.Errorf("%s with %s: %w", scenario.name, name, err)
				}
				all.compareWorkers(scenario, name, figures)
				all.add(scenario.name, name, figures)
				if err := all.write(c.JSON); err != nil {
					return err
				}
			}
		}
	}
	fmt.Println(all.tables(c.Subjects))
	return nil
}

// measure performs one run and retries it if other processes used too much CPU. If every attempt was disturbed, it
// returns the least disturbed one.
func (c *runCommand) measure(ctx context.Context, b *bench, s *scenario, target string, run int) (figures, error) {
	var best figures
	for range 1 + c.Retries {
		begin := time.Now()
		f, err := s.measure(ctx, b, target, s, uint64(run))
		if err != nil {
			return nil, err
		}
		fmt.Fprintf(os.Stderr, "%-12s %-6s %5.1f s  %v\n", s.name, target, time.Since(begin).Seconds(), f)
		if best == nil || f[othersShare] < best[othersShare] {
			best = f
		}
		if best[othersShare] <= maxOthersShare {
			break
		}
		fmt.Fprintf(os.Stderr, "other processes used %.0f %% of a core\n", f[othersShare])
	}
	return best, nil
}
