package live

import (
	"encoding/json"
	"errors"
	"time"

	"hubbub/cluster/link"
	"hubbub/cluster/node"
	"hubbub/room/replica"
)

// followerGrace is how long a follower has to reopen its stream before its participants are marked as disconnected.
const followerGrace = 500 * time.Millisecond

// maxHeld limits the commands buffered per follower during a handover. On overflow the stream is closed; the follower
// reconnects and resubmits them.
const maxHeld = 4096

var errPanicked = errors.New("panic while handling a frame from another node")

// follower is another node with participants in a room that this node owns. Guarded by the room's
// lock.
type follower struct {
	node     node.Process
	stream   *link.Stream
	position replica.Position  // of its replica when the stream opened
	acked    uint64            // index of the last acknowledged entry
	welcomed bool              // caught up; receives new entries
	held     []replica.Command // buffered while the owner is paused

	generation int // see replica.Generation
}

// write sends a frame. Errors are ignored, because the read in serveFollower fails too.
func (f *follower) write(frame roomFrame) { _ = writeFrame(f.stream, frame) }

// serveFollower serves a follower's stream until it ends.
func (rs *Rooms) serveFollower(stream *link.Stream) {
	first, err := readFrame(stream)
	if err != nil || first.Hello == nil {
		return
	}
	f := &follower{
		node:       stream.Peer(),
		stream:     stream,
		position:   first.Hello.Position,
		generation: first.Hello.Generation,
	}
	r, o, release := rs.ownedRoom(first.Hello.Room, openingNode(f.node))
	defer release()
	if r == nil {
		f.write(roomFrame{Refused: "this node does not own the room"})
		return
	}
	admitted := false
	r.do(func() { admitted = o.admit(f, first.Hello.Route) })
	if !admitted {
		f.write(roomFrame{Refused: "this node does not own the room any more"})
		return
	}
	for {
		frame, err := readFrame(stream)
		if err != nil {
			break
		}
		if !rs.cfg.Guard.Run(func() { r.do(func() { o.receive(f, frame) }) }) && frame.Command != nil {
			f.reject(frame.Command, rs.cfg.Encoder.EncodeError(errPanicked))
		}
	}
	r.do(func() { o.onFollowerClosed(f) })
}

func (f *follower) reject(c *replica.Command, refusal []byte) {
	f.write(roomFrame{Reject: &rejectFrame{Request: c.Request, Error: refusal}})
}

// admit adds a follower, or returns false if this node no longer owns the room. Media is relayed immediately; entries
// wait until any takeover has finished.
func (o *localOwner) admit(f *follower, route uint32) bool {
	if o.ended || o.room.ended {
		return false
	}
	if before := o.followers[f.node]; before != nil {
		before.stream.Close()
		o.remove(before)
	}
	if len(o.followers) == 0 && o.takeover == nil {
		o.latest = o.room.replica.Clone()
	}
	o.followers[f.node] = f
	if number := o.room.relays.open(f.node, route); number != 0 {
		f.write(roomFrame{Route: &number})
	}
	for id, seat := range o.latest.Seats() {
		if seat.Process == f.node {
			o.room.relays.reroute(id)
		}
	}
	if o.takeover != nil {
		o.requestMissing(f)
	} else {
		o.welcome(f)
	}
	return true
}

// welcome catches a follower up and subscribes it to new entries.
func (o *localOwner) welcome(f *follower) {
	f.welcomed = true
	f.write(roomFrame{Welcome: catchUpFrom(o.latest, f.position, f.generation)})
	// An older follower ends all stalls.
	o.room.watchStalls()
	if o.latest.Room().CaptionDemandOf(nodeID(f.node)).Wanted { // it had readers before this stream
		o.room.repeatUtterances(f.write)
	}
}

// receive handles a frame from a follower.
func (o *localOwner) receive(f *follower, frame roomFrame) {
	if o.ended || o.followers[f.node] != f {
		return
	}
	switch {
	case frame.CatchUp != nil && o.takeover != nil:
		o.applyMissing(f, frame.CatchUp)
	case frame.Ack != nil:
		f.acked = max(f.acked, frame.Ack.Index)
		o.commitUntil(f.acked)
	case frame.Caption != nil:
		o.room.relayCaption(*frame.Caption, f.node)
	case frame.Command != nil && f.welcomed:
		c := *frame.Command
		c.From = f.node // trust the authenticated stream, not the frame
		o.submitFor(f, c)
	}
}

// submitFor sequences a follower's command. A paused owner buffers it, since the next owner might never get the entry;
// the follower resubmits it there.
func (o *localOwner) submitFor(f *follower, c replica.Command) {
	switch {
	case !o.paused:
		if err := o.sequence(c); err != nil {
			f.reject(&c, o.room.rooms.cfg.Encoder.EncodeError(err))
		}
	case len(f.held) < maxHeld:
		f.held = append(f.held, c)
	default:
		f.stream.Close()
	}
}

// replicate sends an entry to the followers. It commits, and is delivered locally, once one of them acknowledges it.
func (o *localOwner) replicate(e replica.Entry) {
	frame, err := json.Marshal(roomFrame{Entry: &e})
	if err != nil {
		o.room.rooms.log.Error("failed to encode room log entry", "room", o.room.name, "err", err)
	}
	for _, f := range o.followers {
		switch {
		case !f.welcomed:
		case e.Generation() > f.generation:
			// The follower would reject the entry and close the stream, which interrupts audio.
			f.write(roomFrame{Welcome: catchUpFrom(o.latest, replica.Position{}, f.generation)})
		default:
			_ = f.stream.WriteFrame(frame) // serveFollower handles stream errors
		}
	}
	o.uncommitted = append(o.uncommitted, e)
	if len(o.uncommitted) == 1 {
		o.armCommit()
	}
}

func (o *localOwner) armCommit() {
	oldest := o.uncommitted[0].Index
	o.commit = o.room.after(commitTimeout, func() {
		if !o.ended && len(o.uncommitted) > 0 && o.uncommitted[0].Index == oldest {
			o.commitAll()
		}
	})
}

func (o *localOwner) commitAll() {
	if n := len(o.uncommitted); n > 0 {
		o.commitUntil(o.uncommitted[n-1].Index)
	}
}

// commitUntil applies entries up to index to the room's replica and delivers them locally.
func (o *localOwner) commitUntil(index uint64) {
	if len(o.uncommitted) == 0 || o.uncommitted[0].Index > index {
		return
	}
	o.commit.Stop()
	for len(o.uncommitted) > 0 && o.uncommitted[0].Index <= index {
		e := o.uncommitted[0]
		o.uncommitted = o.uncommitted[1:]
		outcome, err := o.room.replica.Apply(e)
		if err != nil {
			// Only possible if the model is nondeterministic, which is a bug.
			o.room.rooms.log.Error("failed to commit room log entry", "room", o.room.name, "err", err)
			o.uncommitted = nil
			o.room.replica = o.latest.Clone()
			return
		}
		o.room.deliver(outcome)
	}
	if len(o.uncommitted) > 0 {
		o.armCommit()
	}
}

// onFollowerClosed removes a follower whose stream has ended.
func (o *localOwner) onFollowerClosed(f *follower) {
	if o.ended || o.followers[f.node] != f {
		return
	}
	o.remove(f)
	o.room.relays.close(f.node)
	if o.takeover != nil {
		o.markSynced(f.node)
		return
	}
	o.disconnectAfterGrace(f.node)
}

func (o *localOwner) remove(f *follower) {
	delete(o.followers, f.node)
	if len(o.followers) == 0 && o.takeover == nil {
		o.commitAll()
		o.latest = o.room.replica
	}
}

// disconnectAfterGrace marks a node's participants as disconnected, unless it follows again within followerGrace.
func (o *localOwner) disconnectAfterGrace(p node.Process) {
	if !hasSeats(o.latest, p) {
		return
	}
	o.room.after(followerGrace, func() {
		switch {
		case o.ended || o.room.ended || o.takeover != nil || o.followers[p] != nil:
		case o.paused:
			o.disconnectAfterGrace(p) // in case the handover fails
		default:
			o.disconnectNode(p)
		}
	})
}

// disconnectNode marks a node's participants as disconnected on all replicas.
func (o *localOwner) disconnectNode(p node.Process) {
	if hasSeats(o.latest, p) {
		_ = o.sequence(replica.Command{Kind: replica.DisconnectNode, From: o.room.rooms.self, Lost: &p}) // cannot fail
	}
}

func hasSeats(r *replica.Replica, p node.Process) bool {
	for _, seat := range r.Seats() {
		if seat.Process == p {
			return true
		}
	}
	return false
}
