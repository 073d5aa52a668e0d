package replication

import (
	"cmp"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"hubbub/cluster/node"
	"hubbub/cluster/ownership"
	"hubbub/room"
	"hubbub/room/replica"
	"hubbub/test/helpers/roomsim"
)

const roomName = "tea"

// process is a node. It does for its core what package live does.
type process struct {
	sim   *simulation
	index int
	self  node.Process
	skew  time.Duration

	dead, draining bool
	pausedUntil    time.Time
	alive          []*process // as its failure detector sees the others
	claim          ownership.Claim
	holds          bool
	requested      int

	core     *Core
	inUse    bool
	tickAt   time.Time
	later    []Input
	pipes    map[Stream]*pipe
	requests map[uint64]simRequest
	members  map[string]*roomsim.Session // by participant
	remnants []*replica.Snapshot
	relays   map[node.Process]bool // the nodes with which it exchanges audio
	route    *pipe                 // on which the owner has last opened a relay
	resyncs  bool                  // the members are to be compared with the replica
}

type simRequest struct {
	session *roomsim.Session
	done    roomsim.Done
}

func newProcess(s *simulation, index int, self node.Process) *process {
	return &process{
		sim: s, index: index, self: self, skew: s.between(0, 20*time.Millisecond),
		alive: make([]*process, len(s.nodes)), pipes: make(map[Stream]*pipe),
		relays:   make(map[node.Process]bool),
		requests: make(map[uint64]simRequest), members: make(map[string]*roomsim.Session),
	}
}

func (p *process) isPaused() bool { return p.sim.now.Before(p.pausedUntil) }

func (p *process) open() {
	if p.core != nil {
		return
	}
	p.inUse, p.tickAt = false, time.Time{}
	p.core = New(p.sim.now.Add(p.skew), Config{
		Room: roomName, Self: p.self, Cluster: p, Grace: roomsim.Grace, Emit: p.handle,
		Open: func(now time.Time) *replica.Replica {
			return replica.New(roomName, now, replica.Config{Grace: roomsim.Grace, History: 1000, Guests: true})
		},
		Remnants:    p.listRemnants,
		IsStored:    func() bool { return false },
		Check:       func(*replica.Replica, *replica.Command) error { return nil },
		EncodeError: func(err error) []byte { return fmt.Appendf(nil, "%q", err) },
		Seed: func() (seed [32]byte) {
			binary.LittleEndian.PutUint64(seed[:], p.sim.random.Uint64())
			return seed
		},
	})
}

func (p *process) log(v any) {
	if p.sim.trace == nil {
		return
	}
	if c, is := v.(Committed); is {
		v = fmt.Sprint(c.Outcome.Entry.Position, " ", c.Outcome.Entry.Command.Kind)
	}
	b, _ := json.Marshal(v)
	p.sim.trace("%s     %d %T %.220s", p.sim.now.UTC().Format("04:05.000"), p.index, v, b)
}

func (p *process) step(in Input) {
	if p.core != nil {
		p.core.Step(p.sim.now.Add(p.skew), in)
	}
}

func (p *process) tick() { p.step(Tick{}) }

// settle runs after each event.
func (p *process) settle() {
	defer p.listen()
	for p.core != nil {
		switch inUse := len(p.members)+len(p.requests) > 0; {
		case inUse != p.inUse:
			p.inUse = inUse
			p.step(Use{inUse})
		case len(p.later) > 0:
			in := p.later[0]
			p.later = p.later[1:]
			p.step(in)
		case p.resyncs:
			p.resyncs = false
			p.reconcile()
		default:
			if at := p.core.Deadline(); !at.IsZero() && (p.tickAt.IsZero() || at.Before(p.tickAt)) {
				p.tickAt = at
				p.sim.after(max(0, at.Sub(p.sim.now.Add(p.skew))), p, func() {
					if p.tickAt.Equal(at) {
						p.tickAt = time.Time{}
						p.tick()
					}
				})
			}
			return
		}
	}
}

// routeFrame stands in for the frame with which package live opens a relay.
const routeFrame = "route"

// listen lets the members hear the owner, if both ends have opened the relay on their present stream.
func (p *process) listen() {
	if p.route == nil || p.route.broken || p.pipes[p.route.id] == nil || !p.relays[p.route.from.self] {
		return
	}
	owner := p.route.from
	if owner.core == nil || !owner.core.Owns() || owner.core.leader.latest == nil || !owner.relays[p.self] {
		return
	}
	if f := owner.core.leader.followerOf(p.self); f != nil && f.Stream == p.route.reverse.id {
		for _, s := range p.sessions() {
			s.Hears(owner.core.leader.latest)
		}
	}
}

// post submits a command after the current step. A request with done times out.
func (p *process) post(s *roomsim.Session, c replica.Command, done roomsim.Done) {
	p.open()
	p.sim.serial++
	c.Request, c.From = uint64(p.sim.serial), p.self
	p.requests[c.Request], p.later = simRequest{s, done}, append(p.later, Submit{&c})
	if done != nil {
		p.sim.after(10*time.Second, p, func() {
			if p.finish(c.Request, errors.New("timeout")) {
				p.step(Cancel{c.Request})
			}
		})
	}
}

func (p *process) postFor(participant, session string, kind replica.Kind) {
	p.post(nil, replica.Command{Kind: kind, Participant: participant, Session: session}, nil)
}

func (p *process) finish(request uint64, err error) bool {
	q, pending := p.requests[request]
	if delete(p.requests, request); q.done != nil {
		q.done(nil, replica.Outcome{}, err)
	}
	return pending
}

func (p *process) receive(from *pipe, f *Frame) {
	switch {
	case from.id == 0 && f != nil:
		p.sim.serial++
		from.id = Stream(p.sim.serial)
		if last, valid := p.Claim(); !valid || last.Owner != p.self {
			from.reverse.send(&Frame{Refused: "not the owner"})
			return
		}
		p.open()
		p.pipes[from.id] = from.reverse
		p.step(Accepted{from.id, from.from.self, *f.Hello})
	case p.pipes[from.id] == nil:
	case f == nil:
		delete(p.pipes, from.id)
		from.broken, from.reverse.broken = true, true
		p.step(Closed{from.id})
	case f.Refused == routeFrame:
		p.route, p.relays = from, map[node.Process]bool{from.from.self: true}
	default:
		p.step(Received{from.id, *f})
	}
}

func (p *process) close(id Stream) {
	if out := p.pipes[id]; out != nil {
		delete(p.pipes, id)
		out.send(nil)
	}
}

func (p *process) handle(out Output) {
	p.log(out)
	switch out := out.(type) {
	case Committed:
		p.deliver(out.Outcome)
	case Rejected:
		p.finish(out.Request, cmp.Or(out.Err, errors.New(string(out.Encoded))))
	case Installed:
		p.installed(out.Before)
	case Synced:
		p.resyncs = true
	case Remnant:
		p.remnants = append(p.remnants, &out.State)
		p.offerRemnant(&out.State, int(RemnantTTL/time.Second))
	case Ended:
		for _, id := range slices.Sorted(maps.Keys(p.pipes)) {
			p.close(id)
		}
		if p.core, p.holds, p.resyncs = nil, false, false; len(p.later)+len(p.members) > 0 {
			panic("a room in use has ended")
		}
		clear(p.relays)
		p.release()
	case Send:
		for _, id := range out.Streams {
			if to := p.pipes[id]; to != nil {
				to.send(&out.Frame)
			}
		}
	case Close:
		p.close(out.Stream)
	case OpenRelay:
		p.relays[out.Peer] = true
		p.handle(Send{[]Stream{out.Stream}, Frame{Refused: routeFrame}})
	case CloseRelay:
		maps.DeleteFunc(p.relays,
			func(peer node.Process, _ bool) bool { return peer == out.Peer || out.Peer == node.Process{} })
	case RoleChanged:
		p.noteRole(out)
	case Merged:
		p.sim.note("two replicas have merged")
	case Learn:
		p.learn(out.Claim)
	default:
		p.operate(out)
	}
}

func (p *process) noteRole(change RoleChanged) {
	switch name := roomsim.NodeName(p.index); {
	case change.Cause == OwnerLost:
		p.sim.note("a node has taken over")
	case change.To == Detached:
		p.sim.note(name + " has detached")
	case change.From == HandingOver && change.Cause == Displaced:
		p.sim.note(name + " has handed over")
	}
}

// operate starts an operation that takes time.
func (p *process) operate(out Output) {
	core := p.core
	complete := func(in Input) {
		if p.log(in); p.core == core {
			p.step(in)
		}
	}
	switch out := out.(type) {
	case Locate:
		p.locate(out.Lost, func(failed bool) { complete(Located{failed}) })
	case Open:
		owner := p.find(out.Owner)
		p.call(owner, linkTimeout, func(respond func()) { respond() }, func(ok bool) {
			in := Opened{Attempt: out.Attempt}
			if ok && p.core == core && p.sim.connected(p, owner) {
				p.sim.serial++
				in.Stream = Stream(p.sim.serial)
				p.pipes[in.Stream] = p.sim.connect(p, owner)
				p.pipes[in.Stream].reverse.id = in.Stream
			}
			complete(in)
		})
	case Survey:
		p.survey(out, complete)
	case Invite:
		to := p.find(out.To)
		p.call(to, linkTimeout, func(func()) { to.invited(p, out) }, func(bool) {})
	case Offer:
		p.checkSuccessor(out.To)
		to, offer, accepted := p.find(out.To), p.claim, false
		offer.Owner, offer.Epoch = out.To, offer.Epoch+1
		if to == nil {
			p.later = append(p.later, Offered{})
			return
		}
		p.call(to, 3*time.Second, func(respond func()) {
			to.take(offer)
			accepted = to.claim == offer
			p.sim.after(5*time.Second, to, func() {
				if to.core == nil {
					to.release()
				}
			})
			respond()
		}, func(ok bool) {
			if ok && accepted {
				p.learn(offer)
			}
			complete(Offered{})
		})
	}
}

// checkSuccessor fails if a node is offered the room without its whole log. It would reuse the numbers of entries.
func (p *process) checkSuccessor(successor node.Process) {
	to := p.find(successor)
	if to == nil || to.core == nil || to.core.role != Following {
		return
	}
	if has, log := to.core.Replica().Position(), p.core.leader.latest.Position(); has.Index < log.Index {
		panic(fmt.Sprintf("the successor has entry %d of %d", has.Index, log.Index))
	}
}

func (p *process) survey(out Survey, complete func(Input)) {
	found, open := Surveyed{Attempt: out.Attempt}, 1
	finish := func() {
		if open--; open == 0 {
			complete(found)
		}
	}
	for _, other := range p.alive {
		if other == nil || other.self == out.Lost {
			continue
		}
		open++
		holds := false
		p.call(other, probeTimeout, func(respond func()) {
			holds = other.core != nil && other.core.Replica() != nil && other.core.Replica().Room().Len() > 0
			if holds && out.Wake {
				other.step(Invited{Wake: true})
			}
			respond()
		}, func(ok bool) {
			if !ok {
				found.Silent = append(found.Silent, other.self)
			} else if holds {
				found.Holders = append(found.Holders, other.self)
			}
			finish()
		})
	}
	p.sim.after(0, p, finish)
}

func (p *process) invited(by *process, invite Invite) {
	var in Invited
	if invite.Bridge {
		in.Bridge = &Bridge{For: by.self}
		for _, other := range p.alive {
			if other != nil && p.sim.connected(p, other) {
				in.Bridge.Reaches = append(in.Bridge.Reaches, other.self)
			}
		}
		if !slices.Contains(in.Bridge.Reaches, invite.Claim.Owner) {
			return
		}
	}
	p.learn(invite.Claim)
	p.open()
	p.step(in)
}

func (p *process) listRemnants() (all []replica.Snapshot) {
	for _, state := range p.remnants {
		all = append(all, *state)
	}
	return all
}

func (p *process) offerRemnant(state *replica.Snapshot, tries int) {
	p.sim.after(time.Second, p, func() {
		merged := false
		if last, valid := p.Claim(); valid && p.sim.connected(p, p.find(last.Owner)) {
			owner := p.find(last.Owner)
			owner.step(Recovered{*state, &merged})
			owner.settle()
		}
		if !merged && tries > 1 {
			p.offerRemnant(state, tries-1)
		} else {
			p.remnants = slices.DeleteFunc(p.remnants, func(s *replica.Snapshot) bool { return s == state })
		}
	})
}

func (p *process) sessions() []*roomsim.Session {
	return slices.SortedFunc(maps.Values(p.members), func(a, b *roomsim.Session) int { return a.User - b.User })
}

func (p *process) end(s *roomsim.Session, reason room.LeaveReason) {
	delete(p.members, s.Participant)
	s.End(reason)
}

func (p *process) deliver(o *replica.Outcome) {
	c := &o.Entry.Command
	var q simRequest
	if c.From == p.self {
		q = p.requests[c.Request]
		delete(p.requests, c.Request)
	}
	if old := p.members[o.Participant.ID]; c.Kind == replica.Join && old != nil && old.ID != c.Session {
		p.end(old, roomsim.Replaced)
	}
	for _, s := range p.sessions() {
		for _, e := range o.Events {
			if s.Event(e); e.Kind == room.Left && e.Participant.ID == s.Participant {
				p.end(s, e.Reason)
			}
		}
		for _, m := range o.Messages {
			s.Message(m)
		}
	}
	if c.Kind == replica.Adopt {
		p.showGap()
	}
	if q.done != nil {
		q.done(p.core.Replica(), *o, nil)
	}
	if c.Kind == replica.Join && q.session != nil {
		p.members[o.Participant.ID] = q.session
	}
	p.resyncs = p.resyncs || c.Kind == replica.Join && c.From == p.self && q.session == nil
}

func (p *process) showGap() {
	info := p.core.Replica().Room().Info()
	for _, s := range p.sessions() {
		s.Event(room.Event{Kind: room.Changed, Version: info.Version, Room: info})
	}
}

func (p *process) installed(before *replica.Replica) {
	state := p.core.Replica()
	for _, s := range p.sessions() {
		seat, _ := state.Seat(s.Participant)
		switch gone := state.DepartureOf(s.Who.User); {
		case seat.Session == s.ID || p.isJoining(seat.Session):
		case gone == nil:
			p.end(s, roomsim.Replaced)
		default:
			p.end(s, gone.Reason)
		}
	}
	if p.resyncs = true; before == nil {
		return
	}
	p.showGap()
	for _, m := range state.Room().History(0, 0, 0) {
		for _, s := range p.sessions() {
			s.Message(m)
		}
	}
}

func (p *process) isJoining(session string) bool {
	for _, q := range p.requests {
		if q.session != nil && q.session.ID == session && q.session.Participant == "" {
			return true
		}
	}
	return false
}

func (p *process) reconcile() {
	state := p.core.Replica()
	for _, participant := range state.Room().Participants() {
		seat, _ := state.Seat(participant.ID)
		switch s := p.members[participant.ID]; {
		case seat.Process != p.self || p.isJoining(seat.Session):
		case s == nil:
			p.postFor(participant.ID, seat.Session, replica.Leave)
		case s.Connected() && participant.State == room.Reconnecting:
			p.postFor(participant.ID, seat.Session, replica.Return)
		case !s.Connected() && participant.State == room.Active:
			p.postFor(participant.ID, seat.Session, replica.Disconnect)
		}
	}
}

// request runs f on a session's node, once that is no longer paused.
func (s *simulation) request(session *roomsim.Session, f func(p *process)) {
	p := s.nodes[session.Node]
	s.after(0, p, func() { f(p) })
	s.Sleep(0)
}

func (s *simulation) Join(session *roomsim.Session, done roomsim.Done) {
	s.request(session, func(p *process) {
		p.post(session, replica.Command{Kind: replica.Join, Session: session.ID, Join: &replica.JoinParams{
			Request: session.Who, Resumes: session.Resumes, NodeLost: session.NodeLost, Media: true,
		}}, done)
	})
}

func (s *simulation) Execute(session *roomsim.Session, c replica.Command, done roomsim.Done) {
	s.request(session, func(p *process) {
		if c.Session, c.Participant = session.ID, session.Participant; p.members[c.Participant] == session {
			p.post(session, c, done)
		}
	})
}

func (s *simulation) Leave(session *roomsim.Session) {
	s.request(session, func(p *process) {
		if p.members[session.Participant] == session {
			delete(p.members, session.Participant)
			p.postFor(session.Participant, session.ID, replica.Leave)
		}
	})
}

func (s *simulation) Disconnect(session *roomsim.Session) {
	s.Execute(session, replica.Command{Kind: replica.Disconnect}, nil)
}

func (s *simulation) Drain(i int) {
	p := s.nodes[i]
	p.draining = true
	p.step(Drain{})
	p.settle()
	s.after(50*time.Millisecond, p, func() { s.Drain(i) })
}

func (s *simulation) Inspect(i int) (n roomsim.Node) {
	p := s.nodes[i]
	if last, valid := p.Claim(); valid {
		n.Epoch = last.Epoch
	}
	for _, other := range s.nodes {
		if p.relays[other.self] {
			n.Relays = append(n.Relays, other.index)
		}
	}
	if c := p.core; c != nil {
		n.Replica, n.Owns = c.Replica(), c.Owns()
		n.Needed = n.Replica != nil && (n.Owns || c.IsStandby() || c.HasUnsaved())
	}
	return n
}
