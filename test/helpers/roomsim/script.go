// Package roomsim searches for histories in which a replicated room breaks its guarantees. A [Script] of user actions
// and faults is generated from a seed, and [Run] plays it on a [Cluster]: real nodes in room/live, or the replication
// core alone in room/replication.
package roomsim

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// Step is a user's action or a fault, and the time that passes after it. A step whose user is not in the room, or whose
// node is down, does nothing, so a script stays valid without any of its steps.
type Step struct {
	Subject string // a user or a node; "network" for a fault of all links
	Verb    string
	Object  string // a user, a node or a duration, if the verb has one
	Wait    time.Duration

	draw *draw // of a generated step, whose other fields depend on what exists when it runs
}

// Script is one history.
type Script struct {
	Seed      uint64 // of the network's delays and of IDs. With an even one, ana is a host by her token
	Nodes     int
	Encrypted bool
	Steps     []Step
	// Expected holds the lines of [Result.Outcome] that no delay may change.
	Expected []string
}

const (
	headerFormat = "seed %d nodes %d encrypted %t"
	separator    = "----" // between the steps and the expected outcome
	waitMark     = ", wait "
)

// String returns the line that a script has for the step.
func (s Step) String() string {
	line := strings.TrimSpace(s.Subject + " " + s.Verb + " " + s.Object)
	if s.Wait > 0 {
		line += waitMark + s.Wait.String()
	}
	return line
}

// String returns the text that Parse reads.
func (s Script) String() string {
	lines := []string{fmt.Sprintf(headerFormat, s.Seed, s.Nodes, s.Encrypted)}
	for _, step := range s.Steps {
		lines = append(lines, step.String())
	}
	return strings.Join(slices.Concat(lines, []string{separator}, s.Expected), "\n") + "\n"
}

// Parse reads a script. Lines that begin with # are comments.
func Parse(text string) (s Script, err error) {
	steps, expected, _ := strings.Cut(text, separator+"\n")
	for line := range strings.Lines(expected) {
		s.Expected = append(s.Expected, strings.TrimSpace(line))
	}
	for line := range strings.Lines(steps) {
		var step Step
		switch {
		case strings.HasPrefix(line, "#"):
		case s.Nodes == 0:
			_, err = fmt.Sscanf(line, headerFormat, &s.Seed, &s.Nodes, &s.Encrypted)
		default:
			step, err = parseStep(strings.TrimSpace(line))
			s.Steps = append(s.Steps, step)
		}
		if err != nil {
			return s, fmt.Errorf("read %q: %w", line, err)
		}
	}
	return s, nil
}

func parseStep(line string) (step Step, err error) {
	action, wait, waits := strings.Cut(line, waitMark)
	step.Subject, action, _ = strings.Cut(action, " ")
	step.Verb, step.Object, _ = strings.Cut(action, " ")
	if waits {
		step.Wait, err = time.ParseDuration(wait)
	}
	return step, err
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

const users = 6

func userName(user int) string { return [users]string{"ana", "ben", "cem", "dia", "eli", "fay"}[user] }

// userNumber returns -1 for any other name.
func userNumber(name string) int {
	for user := range users {
		if userName(user) == name {
			return user
		}
	}
	return -1
}

// NodeName returns the name that scripts have for a node.
func NodeName(node int) string { return fmt.Sprint("n", node) }

// nodeNumber returns -1 for any other name.
func nodeNumber(name string) (node int) {
	if _, err := fmt.Sscanf(name, "n%d", &node); err != nil {
		return -1
	}
	return node
}
