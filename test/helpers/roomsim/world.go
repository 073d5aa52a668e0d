package roomsim

import (
	"fmt"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"hubbub/room"
	"hubbub/room/replica"
)

// Grace is the grace period that a Cluster's nodes must have.
const Grace = 20 * time.Second

// Done receives the result of a request, with the replica of its node unless it has failed.
type Done func(state *replica.Replica, o replica.Outcome, err error)

// Cluster is the nodes under test, numbered from 0. It calls sessions and Done one at a time, and only during its
// methods. A request to a node that crashes may never be done.
type Cluster interface {
	Now() time.Time
	Sleep(d time.Duration)

	Join(s *Session, done Done)
	Execute(s *Session, c replica.Command, done Done)
	Leave(s *Session)
	Disconnect(s *Session)

	// Cut drops the packets in one direction, or lets them pass again.
	Cut(from, to int, cut bool)
	// Degrade makes all links lossy and slow, or good again.
	Degrade(bad bool)
	Pause(node int, d time.Duration)
	// Drain makes a node hand its rooms over. Crash stops it without notice, and Start replaces it.
	Drain(node int)
	Crash(node int)
	Start(node int)
	Inspect(node int) Node
}

// Node is what one node has of the room.
type Node struct {
	Replica *replica.Replica // nil if it has none; valid until the next call of the Cluster
	Owns    bool
	Epoch   uint64 // of the claim that it knows
	Needed  bool   // a drain has to wait
	Relays  []int  // the nodes with which it exchanges audio
}

// calmPeriod is how long after the last fault all nodes must agree, and a second node must have everything.
const calmPeriod = 15 * time.Second

// longestPartition is how long a side keeps the state of a room that has ended there, less some margin.
const longestPartition = 4 * time.Minute

// world plays a script.
type world struct {
	Cluster
	ledger

	script   Script
	trace    func(format string, args ...any)
	failure  error
	sessions []*Session
	current  [users]*Session // the newest session of each user
	serial   int             // makes values unique

	down        []bool
	pausedUntil []time.Time
	cuts        map[[2]int]bool
	degraded    bool
	calmFrom    time.Time // end of the last fault
	troubleFrom time.Time // start of the first fault since the cluster was calm
	stoppedAt   time.Time // when a node last stopped or started
}

// Run plays a script, and heals all faults. trace may be nil.
func Run(c Cluster, s Script, trace func(format string, args ...any)) (result Result) {
	w := &world{
		Cluster: c, script: s, trace: trace, ledger: ledger{writes: make(map[string][]*write)},
		down: make([]bool, s.Nodes), pausedUntil: make([]time.Time, s.Nodes), cuts: make(map[[2]int]bool),
	}
	defer func() { // a cluster reports by panicking
		if r := recover(); r != nil {
			result.Err = fmt.Errorf("panic: %v\n%s", r, debug.Stack())
		}
	}()
	result.Played = s
	played := &result.Played
	played.Steps = nil
	for _, step := range s.Steps {
		wait := step.Wait
		if step.draw != nil {
			step = w.resolve(step.draw)
		}
		if step.Subject != "" {
			step.Wait = 0
			played.Steps = append(played.Steps, step)
			w.run(step)
		}
		if last := len(played.Steps) - 1; last >= 0 {
			played.Steps[last].Wait += wait
		}
		w.sleep(wait)
		if w.failure != nil {
			return Result{Played: *played, Err: w.failure}
		}
	}
	w.heal()
	w.sleep(w.calmFrom.Add(calmPeriod).Sub(w.Now()))
	w.checkConverged()
	return Result{Played: *played, Outcome: w.outcome(), Err: w.failure}
}

func (w *world) run(step Step) {
	w.log("> %s", step)
	switch user, node := userNumber(step.Subject), nodeNumber(step.Subject); {
	case user >= 0:
		w.act(user, step)
	case strings.HasSuffix(step.Subject, otherDevice):
		w.actOn(w.otherDeviceOf(strings.TrimSuffix(step.Subject, otherDevice)), step)
	case node >= 0:
		w.fault(node, step)
	case step.Verb == "heals":
		w.heal()
	case step.Verb == "degrades":
		w.disturb(0)
		w.degraded = true
		w.Degrade(true)
	case step.Verb == "holds":
		w.checkSettles()
	default:
		w.fail("unknown step %q", step)
	}
}

func (w *world) log(format string, args ...any) {
	if w.trace != nil {
		w.trace(w.Now().UTC().Format("04:05.000 ")+format, args...)
	}
}

func (w *world) fail(format string, args ...any) {
	if w.failure == nil {
		w.failure = fmt.Errorf(format, args...)
	}
}

// sleep lets time pass. Afterwards clients refetch what they know to have missed.
func (w *world) sleep(d time.Duration) {
	w.Sleep(max(0, d))
	for _, s := range w.sessions {
		if s.isLive() && s.stale && !w.isPaused(s.Node) {
			if state := w.Inspect(s.Node).Replica; state != nil {
				s.fetch(state.Room())
			}
		}
	}
	w.checkAudience()
	var open []time.Time
	for _, n := range w.running() {
		if state := w.Inspect(n).Replica; state != nil {
			open = append(open, state.Room().Info().CreatedAt)
		}
	}
	w.endAllBut(open)
	if w.isCalm() {
		w.secure(w.Now().Add(-2 * time.Second))
	} else if !w.troubleFrom.IsZero() && w.Now().Sub(w.troubleFrom) > longestPartition {
		w.endanger(-1)
		w.endanger(-1)
	}
}

func (w *world) isPaused(node int) bool { return w.Now().Before(w.pausedUntil[node]) }

// isCalm reports whether the cluster has had time to recover from all faults.
func (w *world) isCalm() bool {
	return len(w.cuts) == 0 && !w.degraded && len(w.running()) > 1 && w.Now().Sub(w.calmFrom) >= calmPeriod
}

func (w *world) running() (nodes []int) {
	for n, down := range w.down {
		if !down {
			nodes = append(nodes, n)
		}
	}
	return nodes
}

func (w *world) disturb(d time.Duration) {
	if w.isCalm() {
		w.troubleFrom = w.Now()
	}
	if end := w.Now().Add(d); end.After(w.calmFrom) {
		w.calmFrom = end
	}
}

func (w *world) fault(node int, step Step) {
	peer := nodeNumber(step.Object)
	switch step.Verb {
	case isIsolated:
		for other := range w.script.Nodes {
			w.cut(node, other)
			w.cut(other, node)
		}
	case losesLink:
		w.cut(node, peer)
		w.cut(peer, node)
	case cannotSend:
		w.cut(node, peer)
	case pauses:
		if length, err := time.ParseDuration(step.Object); err != nil {
			w.fail("%w", err)
		} else if w.isUp(node) {
			w.disturb(length)
			w.pausedUntil[node] = w.Now().Add(length)
			w.Pause(node, length)
		}
	case crashes:
		if w.isUp(node) {
			w.crash(node, peer)
		}
	case drains:
		if w.isUp(node) && w.isUp(peer) {
			w.drain(node, peer)
		}
	default:
		w.fail("unknown step %q", step)
	}
}

func (w *world) isUp(node int) bool { return !w.down[node] && !w.isPaused(node) }

func (w *world) cut(from, to int) {
	if from != to {
		w.disturb(0)
		w.cuts[[2]int{from, to}] = true
		w.Cut(from, to, true)
	}
}

func (w *world) heal() {
	w.log("heal")
	w.disturb(0)
	for from := range w.script.Nodes {
		for to := range w.script.Nodes {
			if w.cuts[[2]int{from, to}] {
				w.Cut(from, to, false)
			}
		}
	}
	for node, down := range w.down {
		if down {
			w.down[node], w.stoppedAt = false, w.Now()
			w.Start(node)
		}
	}
	clear(w.cuts)
	w.degraded = false
	w.Degrade(false)
}

// crash kills a node. Its users resume on refuge and the nodes after it, if that is running.
func (w *world) crash(node, refuge int) {
	wasCalm := w.isCalm()
	orphans := w.stop(node, true)
	others := slices.DeleteFunc(w.running(), w.isPaused)
	choice := slices.Index(others, refuge)
	if choice < 0 {
		return
	}
	w.sleep(200 * time.Millisecond)
	var resumed []*Session
	for i, s := range orphans {
		resumed = append(resumed, w.join(s.User, others[(choice+i)%len(others)], true))
	}
	if wasCalm {
		w.sleep(4 * time.Second)
		for i, s := range orphans {
			w.checkResumed(s, resumed[i])
		}
	}
}

// stop ends a node's process, and returns the sessions that were in the room there.
func (w *world) stop(node int, abrupt bool) (orphans []*Session) {
	w.disturb(0)
	w.down[node], w.stoppedAt = true, w.Now()
	w.Crash(node)
	if abrupt {
		w.endanger(node)
	}
	for _, s := range w.sessions {
		if s.Node == node && !s.lost {
			if s.isLive() && w.current[s.User] == s {
				orphans = append(orphans, s)
			}
			s.lost = true
		}
	}
	return orphans
}

// drain moves a node's users to another one, and stops it when it is no longer needed or after a timeout.
func (w *world) drain(node, to int) {
	wasCalm := w.isCalm()
	w.Drain(node)
	var moves [][2]*Session
	needed := true
	for i := 0; i < 25 && needed; i++ {
		for _, s := range w.current {
			if s != nil && s.Node == node && s.isLive() {
				moves = append(moves, [2]*Session{s, w.join(s.User, to, true)})
			}
		}
		w.sleep(200 * time.Millisecond)
		needed = w.Inspect(node).Needed
	}
	stays := func(s *Session) bool { return s.Node == node && s.isLive() } // its move was refused
	if wasCalm = wasCalm && !slices.ContainsFunc(w.sessions, stays); wasCalm && needed {
		w.fail("node %d cannot drain", node)
	}
	for _, move := range moves {
		if wasCalm {
			w.checkResumed(move[0], move[1])
		}
	}
	w.stop(node, !wasCalm)
}

// join starts a session of a user, which resumes their last one or is another device.
func (w *world) join(user, node int, resumes bool) *Session {
	w.serial++
	name := userName(user)
	s := &Session{ID: fmt.Sprint(name, "-", w.serial), User: user, Node: node, world: w, began: w.Now()}
	s.Who = room.JoinRequest{User: name, Name: name, Role: room.Speaker, Origin: name + "'s address"}
	if user == 0 && w.script.Seed%2 == 0 {
		s.Who.Role, s.Who.RoleFixed = room.Host, true
	}
	if w.script.Encrypted {
		s.Who.KeyID, s.Who.KeyPackage = w.keyAt(node), s.ID
	}
	if last := w.current[user]; last != nil && resumes {
		s.Resumes = append([]string{last.ID}, last.Resumes[:min(len(last.Resumes), 7)]...)
		s.NodeLost = last.lost
	}
	w.sessions, w.current[user] = append(w.sessions, s), s
	w.log("%s joins on node %d, resuming %v", s.ID, node, s.Resumes)
	resets := w.begin(s, fieldsOf(name), anything)
	brings := w.begin(s, []string{name + ".restriction"}, string(s.Who.Restriction))
	if !slices.ContainsFunc(w.sessions, (*Session).isLive) { // the first participant chooses the key
		brings = append(brings, w.begin(s, []string{"encryption key " + s.Who.KeyID}, "on")...)
	}
	known := w.participantIDs(user)
	for _, other := range w.sessions { // across a partition, it may join as a participant who was removed
		if other.User == user && other.Participant != "" {
			resets = append(resets, w.begin(s, []string{"participant " + other.Participant}, anything)...)
		}
	}
	w.Join(s, func(state *replica.Replica, o replica.Outcome, err error) {
		w.log("%s joined as %s: %v", s.ID, o.Participant.ID, err)
		if err != nil {
			return
		}
		s.Participant, s.joined, s.created = o.Participant.ID, w.Now(), state.Room().Info().CreatedAt
		s.fetch(state.Room())
		s.messages = messageIDs(state.Room())
		w.checkStranger(s)
		// A join that overlaps a removal may take effect after it, also in a room that it has emptied.
		late := w.begin(s, []string{"participant " + s.Participant}, "on")
		if state.Room().Len() == 1 && !slices.Contains(known, s.Participant) {
			late = append(late, w.begin(s, []string{"encryption key " + s.Who.KeyID}, "on")...)
		}
		for _, own := range late {
			own.began, own.ended = s.began, w.Now()
		}
		for _, own := range brings {
			own.ended = w.Now()
		}
		for _, reset := range resets {
			reset.ended = w.Now()
			// A session that resumes the user's only participant changes none of its fields.
			reset.void = len(s.Resumes) > 0 && slices.Equal(known, []string{s.Participant}) && w.isCalm()
		}
	})
	return s
}

func (w *world) participantIDs(user int) (ids []string) {
	for _, s := range w.sessions {
		if s.User == user && s.isLive() && !slices.Contains(ids, s.Participant) {
			ids = append(ids, s.Participant)
		}
	}
	return ids
}

// keyAt returns the key of an encrypted room as a node knows it, or else as any does.
func (w *world) keyAt(node int) string {
	for _, n := range append([]int{node}, w.running()...) {
		if state := w.Inspect(n).Replica; state != nil && state.Room().Len() > 0 {
			return state.Room().Export().Members[0].KeyID
		}
	}
	return "first key"
}
