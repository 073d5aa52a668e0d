package replication

import (
	"container/heap"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"hubbub/cluster/node"
	"hubbub/cluster/ownership"
)

// Timeouts of the real link and directory.
const (
	linkTimeout  = time.Second
	probeTimeout = 400 * time.Millisecond
	claimTTL     = 25 * time.Second
)

// simulation runs the cores of several nodes on one goroutine. Streams that break stand in for QUIC, an unreliable
// failure detector for memberlist, and a model of its rules for the directory. It implements roomsim.Cluster.
type simulation struct {
	now     time.Time
	random  *rand.Rand
	events  eventQueue
	serial  int
	nodes   []*process
	cuts    map[[2]int]bool
	pipes   []*pipe
	bad     bool
	encodes bool // frames pass through JSON, which is slow
	trace   func(format string, args ...any)
	notes   []string // what the nodes have done, for a script's outcome
}

func (s *simulation) note(line string) {
	if !slices.Contains(s.notes, line) {
		s.notes = append(s.notes, line)
	}
}

type event struct {
	at     time.Time
	serial int
	on     *process // nil for an event of the network
	run    func()
}

type eventQueue []*event

func (q eventQueue) Len() int      { return len(q) }
func (q eventQueue) Swap(i, j int) { q[i], q[j] = q[j], q[i] }
func (q *eventQueue) Push(e any)   { *q = append(*q, e.(*event)) }

func (q eventQueue) Less(i, j int) bool {
	return q[i].at.Before(q[j].at) || q[i].at.Equal(q[j].at) && q[i].serial < q[j].serial
}

func (q *eventQueue) Pop() any {
	last := (*q)[len(*q)-1]
	*q = (*q)[:len(*q)-1]
	return last
}

func (s *simulation) after(d time.Duration, on *process, run func()) {
	s.serial++
	heap.Push(&s.events, &event{s.now.Add(d), s.serial, on, run})
}

func (s *simulation) between(least, most time.Duration) time.Duration {
	return least + time.Duration(s.random.Int64N(int64(most-least)))
}

func (s *simulation) latency() time.Duration {
	if s.bad {
		return s.between(time.Millisecond, 350*time.Millisecond)
	}
	return s.between(100*time.Microsecond, 2*time.Millisecond)
}

func (s *simulation) Now() time.Time { return s.now }

func (s *simulation) Sleep(d time.Duration) {
	end := s.now.Add(d)
	for steps := 0; len(s.events) > 0 && !s.events[0].at.After(end); steps++ {
		if steps > 1_000_000 {
			panic("the nodes are in a busy loop")
		}
		e := heap.Pop(&s.events).(*event)
		switch s.now = e.at; {
		case e.on == nil:
			e.run()
		case e.on.dead:
		case e.on.isPaused():
			e.at = e.on.pausedUntil
			heap.Push(&s.events, e)
		default:
			e.run()
			e.on.settle()
		}
	}
	s.now = end
}

func (s *simulation) Degrade(bad bool) { s.bad = bad }

func (s *simulation) Cut(from, to int, cut bool) {
	s.cuts[[2]int{from, to}] = cut
	s.changed(s.nodes[from], s.nodes[to])
}

func (s *simulation) Pause(i int, d time.Duration) {
	s.nodes[i].pausedUntil = s.now.Add(d)
	s.changed(s.nodes[i])
	s.after(d, nil, func() { s.changed() })
}

func (s *simulation) Crash(i int) {
	s.nodes[i].dead = true
	s.changed(s.nodes[i])
}

func (s *simulation) Start(i int) {
	s.serial++
	p := newProcess(s, i, node.Process{Name: fmt.Sprint("node", i), Boot: fmt.Sprint(s.serial)})
	s.nodes[i] = p
	for _, other := range s.nodes {
		if other != nil && other != p && s.connected(p, other) {
			p.alive[other.index], other.alive[i] = other, p
			p.learn(other.claim)
			s.after(0, other, other.tick)
		}
	}
	s.changed()
}

// connected reports whether two processes can talk now.
func (s *simulation) connected(a, b *process) bool {
	return !a.dead && !b.dead && !a.isPaused() && !b.isPaused() &&
		!s.cuts[[2]int{a.index, b.index}] && !s.cuts[[2]int{b.index, a.index}]
}

// near reports whether two processes can talk directly or through a third.
func (s *simulation) near(a, b *process) bool {
	return slices.ContainsFunc(s.nodes, func(via *process) bool { return s.connected(a, via) && s.connected(via, b) })
}

// changed lets links time out, failure detectors notice and gossip catch up after a fault has begun or ended.
func (s *simulation) changed(affected ...*process) {
	s.pipes = slices.DeleteFunc(s.pipes, func(p *pipe) bool { return p.broken })
	for _, p := range s.pipes {
		if slices.Contains(affected, p.from) {
			s.after(s.between(linkTimeout*3/4, linkTimeout*5/4), nil, func() {
				if !s.connected(p.from, p.to) {
					p.fail()
				}
			})
		}
	}
	for _, p := range s.nodes {
		if p == nil {
			continue
		}
		s.after(s.between(100*time.Millisecond, 2*time.Second), p, func() { p.detect(false) })
		s.after(s.between(2*time.Second, 6*time.Second), p, func() { p.detect(true) })
	}
}

// detect updates the process's view of the others, and gossips its claim.
func (p *process) detect(findsDead bool) {
	for i, other := range p.sim.nodes {
		switch {
		case other == p:
		case p.sim.near(p, other):
			p.alive[i] = other
		case findsDead:
			p.alive[i] = nil
		}
	}
	p.gossip()
	p.claimChanged()
}

// pipe is one direction of a stream.
type pipe struct {
	from, to *process
	id       Stream // at the receiver; 0 until it has accepted the stream
	reverse  *pipe
	frames   []*Frame // nil closes the stream
	broken   bool
}

func (s *simulation) connect(a, b *process) *pipe {
	out, in := &pipe{from: a, to: b}, &pipe{from: b, to: a}
	out.reverse, in.reverse = in, out
	s.pipes = append(s.pipes, out, in)
	return out
}

func (p *pipe) send(f *Frame) {
	s := p.from.sim
	if s.encodes && f != nil {
		b, err := json.Marshal(f)
		if f = new(Frame); err != nil || json.Unmarshal(b, f) != nil {
			panic("a frame does not pass through JSON")
		}
	}
	if p.frames = append(p.frames, f); len(p.frames) == 1 && !p.broken {
		s.after(s.latency(), p.to, p.deliver)
	}
}

func (p *pipe) deliver() {
	s := p.from.sim
	switch {
	case p.broken:
	case s.cuts[[2]int{p.from.index, p.to.index}]:
		s.after(200*time.Millisecond, p.to, p.deliver)
	case s.bad && s.random.IntN(40) == 0:
		p.fail()
	default:
		frames := p.frames
		p.frames = nil
		for _, f := range frames {
			p.to.receive(p, f)
			p.to.settle()
		}
	}
}

func (p *pipe) fail() {
	for _, end := range []*pipe{p, p.reverse} {
		if !end.broken {
			end.broken = true
			p.from.sim.after(p.from.sim.between(0, 200*time.Millisecond), end.to, func() { end.to.receive(end, nil) })
		}
	}
}

// call is a request to another process. Its handler may run although the caller times out.
func (p *process) call(to *process, timeout time.Duration, handle func(respond func()), done func(ok bool)) {
	s, finished := p.sim, false
	finish := func(ok bool) {
		if !finished {
			finished = true
			done(ok)
		}
	}
	s.after(timeout, p, func() { finish(false) })
	if s.cuts[[2]int{p.index, to.index}] || s.cuts[[2]int{to.index, p.index}] {
		return
	}
	s.after(s.latency(), to, func() {
		handle(func() {
			if !s.cuts[[2]int{to.index, p.index}] {
				s.after(s.latency(), p, func() { finish(true) })
			}
		})
	})
}

// Others implements Cluster.
func (p *process) Others() (others []node.Member) {
	for _, other := range p.alive {
		if other != nil {
			others = append(
				others,
				node.Member{Process: other.self, Draining: other.draining, Capability: node.Current},
			)
		}
	}
	return others
}

// Claim implements Cluster.
func (p *process) Claim() (ownership.Claim, bool) {
	return p.claim, p.claim.Epoch > 0 && !p.claim.Released && p.find(p.claim.Owner) != nil
}

// find returns a process that this one takes to be alive, or nil.
func (p *process) find(other node.Process) *process {
	for _, known := range p.alive {
		if known != nil && known.self == other {
			return known
		}
	}
	if other == p.self {
		return p
	}
	return nil
}

// learn merges a claim. One for this process that it has not asked for is refuted.
func (p *process) learn(c ownership.Claim) {
	if c.Epoch == 0 || ownership.Compare(p.claim, c) >= 0 {
		return
	}
	ours := !c.Released && c.Owner == p.self
	if p.holds = p.holds && ours; ours && !p.holds && p.requested == 0 {
		c.Epoch, c.Released = c.Epoch+1, true
	}
	p.claim = c
	p.gossip()
	p.sim.after(0, p, p.claimChanged)
}

func (p *process) claimChanged() {
	p.tick()
	if last, valid := p.Claim(); !valid && last.Epoch > 0 {
		p.sim.after(claimTTL, p, func() {
			if now, valid := p.Claim(); now == last && !valid {
				p.claim = ownership.Claim{}
			}
		})
	}
}

func (p *process) gossip() {
	c := p.claim
	for _, other := range p.alive {
		if other != nil && other.claim != c && p.sim.connected(p, other) {
			p.sim.after(p.sim.latency()*time.Duration(1+p.sim.random.IntN(4)), other, func() { other.learn(c) })
		}
	}
}

// take merges a claim that this process wants, if it is named.
func (p *process) take(c ownership.Claim) {
	p.requested++
	p.learn(c)
	p.requested--
	if last, valid := p.Claim(); valid && last.Owner == p.self {
		p.holds = true
	}
}

func (p *process) release() {
	if c := p.claim; p.requested == 0 && c.Owner == p.self && !c.Released {
		c.Epoch, c.Released = c.Epoch+1, true
		p.learn(c)
	}
}

// locate asks the home nodes in turn.
func (p *process) locate(lost ownership.Claim, done func(failed bool)) {
	if last, valid := p.Claim(); valid && (lost.Epoch == 0 || last.Owner != lost.Owner) {
		p.take(last)
		p.sim.after(0, p, func() { done(false) })
		return
	}
	homes := slices.DeleteFunc(append(slices.Clone(p.alive), p),
		func(home *process) bool { return home == nil || home.self == lost.Owner })
	slices.SortFunc(homes, func(a, b *process) int {
		return int(ownership.Score(roomName, b.self.Name)>>2) - int(ownership.Score(roomName, a.self.Name)>>2)
	})
	p.requested++
	var ask func()
	ask = func() {
		home, seen := homes[0], p.claim.Epoch
		var granted ownership.Claim
		p.call(home, linkTimeout, func(respond func()) {
			home.grant(p, lost, seen, func(c ownership.Claim) { granted = c; respond() })
		}, func(ok bool) {
			if homes = homes[1:]; !ok && len(homes) > 0 {
				ask()
				return
			}
			if ok {
				p.take(granted)
			}
			p.requested--
			done(!ok || granted.Epoch == 0)
			if !p.holds || p.core == nil {
				p.release()
			}
		})
	}
	ask()
}

// grant decides as the home node. It responds with the zero claim if the lost owner is alive.
func (p *process) grant(to *process, lost ownership.Claim, seen uint64, respond func(ownership.Claim)) {
	decide := func() {
		if last, valid := p.Claim(); !valid || last.Owner == lost.Owner {
			p.learn(ownership.Claim{Room: roomName, Owner: to.self, Epoch: max(last.Epoch, seen, lost.Epoch) + 1})
		}
		respond(p.claim)
	}
	switch owner := p.find(lost.Owner); {
	case owner == nil:
		decide()
	case p.sim.near(p, owner) && (!p.sim.bad || p.sim.random.IntN(2) == 0):
		respond(ownership.Claim{})
	default:
		p.sim.after(probeTimeout, p, decide)
	}
}
