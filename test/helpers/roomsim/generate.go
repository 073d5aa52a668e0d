package roomsim

import (
	"math/rand/v2"
	"slices"
	"time"

	"hubbub/room/replica"
)

// draw is a fault or a command kind, and three random numbers that choose its subject, object and variant.
type draw struct {
	op                       string
	subject, object, variant int
}

// drawRange is a multiple of every number of choices.
const drawRange = 60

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
	add := func(op string, waitMs int) {
		d := &draw{op, r.IntN(drawRange), r.IntN(drawRange), r.IntN(drawRange)}
		s.Steps = append(s.Steps, Step{draw: d, Wait: time.Duration(waitMs) * time.Millisecond})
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

// resolve turns a draw into a step that can run now. It has no subject if there is none.
func (w *world) resolve(d *draw) Step {
	n := w.script.Nodes
	a, b := NodeName(d.subject%n), NodeName((d.subject%n+1+d.object%(n-1))%n)
	switch d.op {
	case "heal", "degrade", "hold":
		return Step{Subject: network, Verb: d.op + "s"}
	case "isolate":
		return Step{Subject: a, Verb: isIsolated}
	case "cut":
		return Step{Subject: a, Verb: losesLink, Object: b}
	case "mute":
		return Step{Subject: a, Verb: cannotSend, Object: b}
	case "drain":
		return Step{Subject: a, Verb: drains, Object: b}
	case "pause":
		lengthMs := []int{400, 1500, 1500, 3000, 8000, 30_000}[d.variant%6]
		length := time.Duration(lengthMs) * time.Millisecond
		return Step{Subject: a, Verb: pauses, Object: length.String()}
	case "crash":
		return Step{Subject: a, Verb: crashes, Object: w.refugeFrom(d.subject%n, d.variant)}
	case string(replica.Join):
		verb := joins
		if d.variant%4 == 0 {
			verb = opensDevice
		}
		return Step{Subject: userName(d.subject % users), Verb: verb, Object: NodeName(d.object % n)}
	}
	return w.resolveAction(d)
}

// refugeFrom returns the first node on which the users of a crashed one resume, or "" if they do not.
func (w *world) refugeFrom(crashed, variant int) string {
	others := slices.DeleteFunc(w.running(), func(n int) bool { return n == crashed || w.isPaused(n) })
	if len(others) == 0 || variant%4 == 0 {
		return ""
	}
	return NodeName(others[variant%len(others)])
}

func (w *world) resolveAction(d *draw) Step {
	live := slices.DeleteFunc(slices.Clone(w.current[:]), func(s *Session) bool { return s == nil || !s.isLive() })
	if len(live) == 0 {
		return Step{}
	}
	s := live[d.subject%len(live)]
	state := w.Inspect(s.Node).Replica
	v := variantOf(replica.Kind(d.op), d.variant)
	if state == nil || state.Room().Len() == 0 || v.verb() == "" {
		return Step{}
	}
	step := Step{Subject: s.Who.User, Verb: v.verb()}
	switch people := state.Room().Participants(); {
	case v.kind == replica.Override:
		step.Object = userName(v.choice % users)
	case v.hasTarget():
		step.Object = people[d.object%len(people)].User
	}
	return step
}
