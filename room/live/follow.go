package live

import (
	"context"
	"errors"
	"slices"
	"time"

	"hubbub/cluster/link"
	"hubbub/cluster/node"
	"hubbub/cluster/ownership"
	"hubbub/room"
	"hubbub/room/replica"
)

// attachTimeout limits opening a stream to the owner node.
const attachTimeout = 2 * time.Second

// remoteOwner is another node that owns the room. Guarded by the room's lock.
type remoteOwner struct {
	node   node.Process
	stream *link.Stream
	next   *ownership.Claim // claim of a newer owner, if known
}

func (o *remoteOwner) isLocal() bool { return false }

// submit implements owner. If the stream has ended, the command is resubmitted to the next owner.
func (o *remoteOwner) submit(c replica.Command) { _ = writeFrame(o.stream, roomFrame{Command: &c}) }

var (
	errRefused = errors.New("node does not own the room")
	errMoved   = errors.New("room has a new owner")
)

// follow replicates the room from the owner node. It returns nil when the room ends locally, errRefused if the peer is
// not the owner, and errMoved, with the new claim if known, when ownership changes. Any other error means that the
// owner is unreachable.
func (r *liveRoom) follow(claim ownership.Claim) (*ownership.Claim, error) {
	rs := r.rooms
	if _, alive := rs.nodes.Find(claim.Owner); !alive {
		return nil, link.ErrUnreachable
	}
	ctx, cancel := context.WithTimeout(rs.ctx, attachTimeout)
	stream, err := rs.nodes.Links.Open(ctx, claim.Owner, kindRoom)
	cancel()
	if err != nil {
		return nil, err
	}
	defer stream.Close()
	stop := context.AfterFunc(rs.ctx, stream.Close)
	defer stop()

	hello := helloFrame{Room: r.name, Epoch: claim.Epoch, Generation: replica.Generation}
	rt := rs.routes.add()
	hello.Route = rt.number
	r.do(func() {
		if r.replica != nil {
			hello.Position = r.replica.Position()
		}
		if r.ended {
			stream.Close()
			return
		}
		r.stream = stream // closed when the room ends
	})
	routed := false
	defer func() {
		if !routed {
			rs.routes.remove(rt)
		}
		r.do(func() {
			if o, ok := r.owner.(*remoteOwner); ok && o.stream == stream {
				r.setOwner(nil)
			}
		})
	}()
	if err := writeFrame(stream, roomFrame{Hello: &hello}); err != nil {
		return r.followResult(stream, err)
	}
	for {
		frame, err := readFrame(stream)
		if err != nil {
			return r.followResult(stream, err)
		}
		switch {
		case frame.Refused != "":
			return nil, errRefused
		case frame.Moved != nil:
			return frame.Moved, errMoved
		case frame.Route != nil:
			routed = true
			r.do(func() { r.relays.openToOwner(claim.Owner, rt, *frame.Route) })
		default:
			if !rs.cfg.Guard.Run(func() { r.do(func() { err = r.receive(claim.Owner, stream, frame) }) }) {
				err = errPanicked
			}
			if err != nil {
				return nil, err
			}
		}
	}
}

// followResult maps a stream error to the results of follow. The stream may have been closed because the room ended
// locally or has a newer owner.
func (r *liveRoom) followResult(stream *link.Stream, err error) (next *ownership.Claim, _ error) {
	if isClosed(r.done) {
		return nil, nil
	}
	r.do(func() {
		if o, ok := r.owner.(*remoteOwner); ok && o.stream == stream {
			next = o.next
		}
	})
	if next != nil {
		return next, errMoved
	}
	return nil, err
}

// receive handles a frame from the owner.
func (r *liveRoom) receive(from node.Process, stream *link.Stream, frame roomFrame) error {
	switch {
	case r.ended:
	case frame.Want != nil && r.replica != nil:
		// The owner does not send its generation.
		return writeFrame(stream, roomFrame{CatchUp: catchUpFrom(r.replica, *frame.Want, 0)})
	case frame.Welcome != nil:
		before := r.replica
		previous, _ := r.owner.(*remoteOwner)
		repeated := previous != nil && previous.stream == stream
		r.catchUp(frame.Welcome)
		if r.replica == nil {
			return errors.New("owner node sent no room state")
		}
		r.setOwner(&remoteOwner{node: from, stream: stream})
		r.relays.rerouteAll()
		r.mergeFrom(before)
		r.resubmit()
		r.reconcileMembers()
		if !repeated {
			r.repeatUtterances(func(f roomFrame) { _ = writeFrame(stream, f) }) // acknowledge fails too
		}
		return r.acknowledge(stream)
	case frame.Entry != nil && r.replica != nil:
		outcome, err := r.replica.Apply(*frame.Entry)
		if err != nil {
			r.resetReplica(err)
			return err
		}
		// Acknowledge first: the owner's participants are waiting for the commit.
		err = r.acknowledge(stream)
		r.deliver(outcome)
		return err
	case frame.Caption != nil:
		r.relayCaption(*frame.Caption, from)
	case frame.Reject != nil:
		r.requests.reject(frame.Reject.Request, RefusedError(frame.Reject.Error))
	}
	return nil
}

func (r *liveRoom) acknowledge(stream *link.Stream) error {
	at := r.replica.Position()
	return writeFrame(stream, roomFrame{Ack: &at})
}

// resetReplica makes the owner send a snapshot to replace a diverged replica.
func (r *liveRoom) resetReplica(err error) {
	r.rooms.log.Error("room replica diverged from the owner node", "room", r.name, "err", err)
	r.replica = withoutPosition(r.replica)
}

// catchUp applies missing entries, delivering each to local participants, or restores a snapshot. After a snapshot,
// mergeFrom makes clients refetch the room.
func (r *liveRoom) catchUp(c *catchUp) {
	for _, e := range c.Entries {
		outcome, err := r.replica.Apply(e)
		if err != nil {
			r.resetReplica(err)
			return
		}
		r.deliver(outcome)
	}
	if c.Snapshot == nil {
		return
	}
	r.replica = replica.Restore(*c.Snapshot)
	for id, m := range r.members {
		if p, here := r.replica.Room().Participant(id); here {
			m.updated(p)
		}
	}
}

// mergeFrom sends the owner what the previous local replica has and the owner's state lacks: local participants,
// messages and moderation decisions.
func (r *liveRoom) mergeFrom(before *replica.Replica) {
	if before == nil || before == r.replica {
		return
	}
	diverged := before.DivergedFrom(r.rooms.self, r.replica)
	// Skip participants who left while there was no owner.
	diverged.Members = slices.DeleteFunc(diverged.Members, func(d replica.DivergedMember) bool {
		m := r.members[d.Member.Participant.ID]
		return m == nil || m.seat.session != d.Seat.Session
	})
	seen, now := before.Room().Info().Version, r.replica.Room().Info().Version
	if diverged.Empty(now) {
		// Clients detect a gap only if a version is skipped. With at most one new version, the owner must create
		// another, unless the roster is unchanged.
		same := haveSameRoster(before, r.replica)
		if now > seen+1 || same && now > seen {
			r.forceResync()
		}
		if now > seen+1 || same {
			return
		}
	}
	r.post(&request{command: replica.Command{Kind: replica.Adopt, Diverged: &diverged}})
}

func haveSameRoster(a, b *replica.Replica) bool {
	if a.Room().Len() != b.Room().Len() {
		return false
	}
	for _, p := range a.Room().Participants() {
		if other, here := b.Room().Participant(p.ID); !here || !p.Equal(other) {
			return false
		}
	}
	return true
}

// reconcileMembers corrects the owner's view of which participants are on this node and whether they are connected.
func (r *liveRoom) reconcileMembers() {
	r.watchStalls()
	for id, m := range r.members {
		seat, seated := r.replica.Seat(id)
		p, _ := r.replica.Room().Participant(id)
		if !seated || seat.Session != m.seat.session {
			continue
		}
		switch connected := m.seat.client.Connected(); {
		case connected && p.State == room.Reconnecting:
			r.postFor(id, seat.Session, replica.Return)
		case !connected && p.State == room.Active:
			r.postFor(id, seat.Session, replica.Disconnect)
		}
	}
	for id, seat := range r.replica.Seats() {
		if seat.Process == r.rooms.self && r.members[id] == nil && !r.requests.isJoining(seat.Session) {
			r.abandon(id, seat.Session)
		}
	}
}
