// Package roomsim searches for histories in which a replicated room breaks its guarantees. A [Script] of user actions
// and faults is generated from a seed, and [Run] plays it on a [Cluster]: real nodes in room/live, or the replication
// core alone in room/replication.
package roomsim

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"hubbub/room/replica"
)

// Step is a fault or a command kind, and the milliseconds that pass after it. Its arguments select among what exists
// when it runs, so a script stays valid without any of its steps.
type Step struct {
	Op      string
	A, B, C int
	Wait    int
}

// Script is one history.
type Script struct {
	Seed      uint64 // of the network's delays and of IDs
	Nodes     int
	Encrypted bool
	Steps     []Step
}

const users = 6

// Generate returns the script of a seed. Each script uses only some of the faults and kinds, which reaches states that
// the full mix hides (Groce et al., "Swarm Testing", 2012).
func Generate(seed uint64) Script {
	r := rand.New(rand.NewPCG(seed, 1))
	s := Script{Seed: seed, Nodes: []int{2, 3, 3, 3, 4}[r.IntN(5)], Encrypted: r.IntN(8) == 0}
	faults := []string{"heal"}
	for _, fault := range []string{"isolate", "cut", "mute", "pause", "crash", "drain", "degrade", "hold"} {
		if r.IntN(2) == 0 {
			faults = append(faults, fault)
		}
	}
	actions := []string{string(replica.Join), string(replica.Chat), string(replica.Moderate)}
	for _, kind := range replica.Kinds() {
		if r.IntN(3) == 0 {
			actions = append(actions, string(kind))
		}
	}
	actions = append(actions, actions[:3]...)
	waits := []int{0, 0, 1, 3, 20, 20, 100, 300, 300, 700, 1500, 1500, 4000}
	if r.IntN(3) == 0 {
		waits = append(waits, 25_000)
	}
	add := func(op string, wait int) {
		s.Steps = append(s.Steps, Step{op, r.IntN(60), r.IntN(60), r.IntN(60), wait})
	}
	for range 1 + r.IntN(4) {
		add(string(replica.Join), 300)
	}
	for range 8 + r.IntN(30) {
		ops := actions
		if r.IntN(4) == 0 {
			ops = faults
		}
		add(ops[r.IntN(len(ops))], waits[r.IntN(len(waits))])
	}
	return s
}

const headerFormat, stepFormat = "seed %d nodes %d encrypted %t", "%s %d %d %d wait %d"

// String returns the text that Parse reads.
func (s Script) String() string {
	text := fmt.Appendf(nil, headerFormat+"\n", s.Seed, s.Nodes, s.Encrypted)
	for _, step := range s.Steps {
		text = fmt.Appendf(text, stepFormat+"\n", step.Op, step.A, step.B, step.C, step.Wait)
	}
	return string(text)
}

// Parse reads a script. Lines that begin with # are comments.
func Parse(text string) (s Script, err error) {
	for line := range strings.Lines(text) {
		var step Step
		switch {
		case strings.HasPrefix(line, "#"):
		case s.Nodes == 0:
			_, err = fmt.Sscanf(line, headerFormat, &s.Seed, &s.Nodes, &s.Encrypted)
		default:
			_, err = fmt.Sscanf(line, stepFormat, &step.Op, &step.A, &step.B, &step.C, &step.Wait)
			s.Steps = append(s.Steps, step)
		}
		if err != nil {
			return s, fmt.Errorf("read %q: %w", line, err)
		}
	}
	return s, nil
}

// Shrink removes steps for as long as the script fails.
func Shrink(s Script, fails func(Script) bool) Script {
	for shrunk := true; shrunk; {
		shrunk = false
		for i := range slices.Backward(s.Steps) {
			for _, keepsTime := range []bool{false, true} {
				shorter := s
				shorter.Steps = slices.Delete(slices.Clone(s.Steps), i, i+1)
				if keepsTime && i > 0 {
					shorter.Steps[i-1].Wait += s.Steps[i].Wait
				}
				if fails(shorter) {
					s, shrunk = shorter, true
					break
				}
			}
		}
	}
	return s
}
