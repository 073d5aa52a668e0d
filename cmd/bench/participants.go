//go:build linux

package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"hubbub/cmd/internal/loadtest"
	"hubbub/internal/task"
)

const (
	// warmUpParticipants join and leave first, to exclude one-time initialization.
	warmUpParticipants = 5
	// joinInterval leaves time for each measured join to finish before the next begins.
	joinInterval = 40 * time.Millisecond
	// settleTime lets the server release the garbage from joins.
	settleTime = 5 * time.Second
	// afterLastJoin lets the server finish the last join.
	afterLastJoin = 300 * time.Millisecond
)

// measureJoins measures what each of several joins costs the server, and how long it takes.
func measureJoins(ctx context.Context, b *bench, name string, s *scenario, _ uint64) (f figures, err error) {
	err = b.withTarget(ctx, name, s, s.plan, func(t *target, g *loadtest.Generator) error {
		if err := t.warmUp(ctx); err != nil {
			return err
		}
		before, err := t.clocks()
		if err != nil {
			return err
		}
		joins, err := t.join(ctx, g, loadtest.Pace{Concurrency: 1, Interval: joinInterval})
		if err != nil {
			return err
		}
		if err := task.Sleep(ctx, afterLastJoin); err != nil {
			return err
		}
		cost, err := t.costSince(before)
		if err != nil {
			return err
		}
		slices.SortFunc(joins, func(a, b loadtest.Join) int { return cmp.Compare(a.Connected, b.Connected) })
		f = figures{
			cpuPerJoin:  milliseconds(cost.target) / float64(len(joins)),
			joinP50:     milliseconds(joins[len(joins)/2].Connected),
			othersShare: 100 * cost.others.Seconds() / cost.elapsed.Seconds(),
		}
		return nil
	})
	return f, err
}

// rushTime is the period over which all participants join.
const rushTime = 10 * time.Second

// measureRush measures audio gaps and the slowest join during a mass join.
func measureRush(ctx context.Context, b *bench, name string, s *scenario, run uint64) (f figures, err error) {
	plan := s.plan
	plan.Seed = run
	err = b.withTarget(ctx, name, s, plan, func(t *target, g *loadtest.Generator) error {
		if err := t.warmUp(ctx); err != nil {
			return err
		}
		before, err := t.clocks()
		if err != nil {
			return err
		}
		g.Speak()
		g.StartMeasuring()
		joins := g.Join(ctx, loadtest.Server{URLs: t.urls()}, loadtest.Pace{
			Concurrency: plan.Participants, Interval: rushTime / time.Duration(plan.Participants),
		})
		cost, err := t.costSince(before)
		if err != nil {
			return err
		}
		if err := task.Sleep(ctx, afterLastJoin); err != nil {
			return err
		}
		stats := g.StopMeasuring()
		f = figures{
			slowestJoin: 0, refused: 0, longestGap: milliseconds(stats.LongestGap),
			cpuPerJoin:  milliseconds(cost.target) / float64(len(joins)),
			loadShare:   100 * cost.load.Seconds() / cost.elapsed.Seconds(),
			sendingLate: milliseconds(stats.SendingLate),
			othersShare: 100 * cost.others.Seconds() / cost.elapsed.Seconds(),
		}
		for _, j := range joins {
			if j.Err != nil {
				f[refused]++
			} else {
				f[slowestJoin] = max(f[slowestJoin], milliseconds(j.Connected))
			}
		}
		return nil
	})
	return f, err
}

// warmUp lets a few participants join and leave.
func (t *target) warmUp(ctx context.Context) error {
	g, err := loadtest.New(silent(1, warmUpParticipants))
	if err != nil {
		return err
	}
	if _, err = t.join(ctx, g, loadtest.Pace{Concurrency: 1}); err != nil {
		err = fmt.Errorf("warm up: %w", err)
	}
	return errors.Join(err, g.Close())
}

// measureEmpty measures the cost of a server that nobody uses.
func measureEmpty(ctx context.Context, b *bench, name string, s *scenario, _ uint64) (f figures, err error) {
	const span = 20 * time.Second // several rounds of most timers
	err = b.withTarget(ctx, name, s, silent(1, 1), func(t *target, _ *loadtest.Generator) error {
		if err := task.Sleep(ctx, settleTime); err != nil {
			return err
		}
		cost, err := t.costOf(ctx, span)
		if err != nil {
			return err
		}
		memory, err := residentMemory(t.ID())
		f = figures{cpuPerSecond: milliseconds(cost.target) / cost.elapsed.Seconds(), memoryInAll: memory / 1024}
		return err
	})
	return f, err
}

// measureIdle measures the cost of participants who have a microphone but send nothing.
func measureIdle(ctx context.Context, b *bench, name string, s *scenario, _ uint64) (f figures, err error) {
	err = b.withTarget(ctx, name, s, s.plan, func(t *target, g *loadtest.Generator) error {
		if err := t.warmUp(ctx); err != nil {
			return err
		}
		memoryBefore, goroutinesBefore, err := t.size(ctx)
		if err != nil {
			return err
		}
		if _, err := t.join(ctx, g, loadtest.Pace{Concurrency: maxConcurrentJoins}); err != nil {
			return err
		}
		if err := task.Sleep(ctx, settleTime); err != nil {
			return err
		}
		cost, err := t.costOf(ctx, b.duration)
		if err != nil {
			return err
		}
		memory, goroutines, err := t.size(ctx)
		if err != nil {
			return err
		}
		participants := float64(s.plan.Rooms * s.plan.Participants)
		f = figures{
			memoryEach:     (memory - memoryBefore) / participants,
			goroutinesEach: (goroutines - goroutinesBefore) / participants,
			idleEach:       float64(cost.target.Microseconds()) / cost.elapsed.Seconds() / participants,
			othersShare:    100 * cost.others.Seconds() / cost.elapsed.Seconds(),
		}
		return nil
	})
	return f, err
}

// size is the server's memory in KiB and its number of goroutines.
func (t *target) size(ctx context.Context) (memory, goroutines float64, err error) {
	families, err := t.metrics(ctx)
	if err != nil {
		return 0, 0, err
	}
	for _, m := range families["go_goroutines"].GetMetric() {
		goroutines = m.GetGauge().GetValue()
	}
	memory, err = residentMemory(t.ID())
	return memory, goroutines, err
}
