package live

import (
	"crypto/rand"
	"time"

	"hubbub/cluster/node"
	"hubbub/cluster/ownership"
	"hubbub/room"
	"hubbub/room/replica"
)

// owner sequences a room's commands. It is a [localOwner] or a [remoteOwner].
type owner interface {
	// submit sends a command. If it gets no outcome, it is resubmitted to the next owner. The room must be locked.
	submit(c replica.Command)
	isLocal() bool
}

// setOwner changes where commands are submitted. While the owner is nil, they queue.
func (r *liveRoom) setOwner(o owner) {
	r.owner = o
	close(r.ownerChanged)
	r.ownerChanged = make(chan struct{})
}

// commitTimeout limits the wait for a follower's acknowledgement, normally one round trip.
const commitTimeout = 250 * time.Millisecond

// localOwner is this node acting as a room's owner (leader).
//
// It delivers an entry to local participants only after a follower has it, so no delivered event is lost if this node
// dies. It therefore keeps two replicas: latest has all entries, room.replica the committed ones. Without followers
// they are the same object.
//
// Guarded by the room lock.
type localOwner struct {
	room        *liveRoom
	epoch       uint64
	latest      *replica.Replica
	followers   map[node.Process]*follower
	uncommitted []replica.Entry
	commit      *time.Timer // for the oldest uncommitted entry
	expiry      *time.Timer // for disconnected participants
	takeover    *takeover   // non-nil only during a failover
	paused      bool        // during a handover
	ended       bool
	next        *ownership.Claim // the next owner's claim, if known
}

// becomeOwner makes this node the owner of a room, which must have a replica.
func (r *liveRoom) becomeOwner(epoch uint64) *localOwner {
	o := &localOwner{room: r, epoch: epoch, latest: r.replica, followers: make(map[node.Process]*follower)}
	r.setOwner(o)
	o.armExpiry()
	return o
}

func (o *localOwner) isLocal() bool { return true }

// isSequencing reports whether the owner currently accepts commands.
func (o *localOwner) isSequencing() bool { return o.takeover == nil && !o.paused && !o.ended }

// submit implements owner for local commands.
func (o *localOwner) submit(c replica.Command) {
	if !o.isSequencing() {
		return
	}
	if err := o.sequence(c); err != nil {
		o.room.requests.reject(c.Request, err)
	}
}

// sequence appends a command to the replicated log.
func (o *localOwner) sequence(c replica.Command) error {
	if c.Kind == replica.ChangeKey && o.hasFollowerBefore(c.Kind.Generation()) {
		return errOlderNode // its clients would not learn of the change
	}
	if c.Kind == replica.Join && c.Join != nil {
		if err := o.room.rooms.checkRetired(o.room.name, o.latest.Room(), c.Join.Request); err != nil {
			return err
		}
	}
	if beginsStall(c) && !o.replicatesStalls() {
		return ConflictError("a node of an earlier release serves this room")
	}
	var seed [32]byte
	_, _ = rand.Read(seed[:]) // never fails (crypto/rand)
	outcome, err := o.latest.Sequence(o.epoch, o.room.rooms.self.Boot, time.Now(), seed, c)
	if err != nil {
		return err
	}
	if len(o.followers) == 0 {
		o.room.deliver(outcome)
	} else {
		o.replicate(outcome.Entry)
	}
	for _, e := range outcome.Events {
		if e.Participant.State == room.Reconnecting {
			o.armExpiry()
			break
		}
	}
	return nil
}

// hasFollowerBefore reports whether a follower's [replica.Generation] is older.
func (o *localOwner) hasFollowerBefore(generation int) bool {
	for _, f := range o.followers {
		if f.generation < generation {
			return true
		}
	}
	return false
}

// armExpiry sets the timer that removes disconnected participants after their grace period.
func (o *localOwner) armExpiry() {
	next, waiting := o.latest.NextExpiry()
	if o.expiry != nil {
		o.expiry.Stop()
	}
	if !waiting {
		return
	}
	o.expiry = o.room.after(time.Until(next)+time.Millisecond, func() {
		if !o.isSequencing() {
			return
		}
		_ = o.sequence(replica.Command{Kind: replica.Expire, From: o.room.rooms.self}) // cannot fail
		o.armExpiry()
	})
}

// isNeeded reports whether the room has a participant, a follower or a takeover in progress.
func (o *localOwner) isNeeded() bool {
	return o.latest.Room().Len() > 0 || len(o.followers) > 0 || o.takeover != nil
}

// stepDown ends this node's ownership. next is the new owner's claim, or nil if unknown.
func (o *localOwner) stepDown(next *ownership.Claim) {
	if o.ended {
		return
	}
	o.commitAll()
	for _, f := range o.followers {
		f.write(roomFrame{Moved: next})
	}
	o.end()
	o.next = next
	o.room.setOwner(nil)
}

func (o *localOwner) end() {
	o.ended = true
	for _, timer := range []*time.Timer{o.expiry, o.commit} {
		if timer != nil {
			timer.Stop()
		}
	}
	if o.takeover != nil {
		o.takeover.timer.Stop()
	}
	for _, f := range o.followers {
		f.stream.Close()
	}
}

// repair restores consistency after a panic interrupted an update. The room must be locked.
//
// An owner with followers has two replicas, of which the panic corrupted at most one, and continues with the other. An
// owner without followers keeps its only replica as is. A follower requests a snapshot. Participants without a local
// connection lose their seats, and clients see a version gap.
func (r *liveRoom) repair() {
	if r.ended || r.replica == nil {
		return
	}
	if o, isLocal := r.owner.(*localOwner); isLocal {
		o.repair()
	} else {
		r.replica = withoutPosition(r.replica)
	}
	r.rooms.cfg.Tasks.Go(func() {
		r.do(func() {
			if r.ended || r.owner == nil {
				return
			}
			// An empty merge only bumps the version.
			nothing := replica.Diverged{Version: r.replica.Room().Info().Version}
			r.post(&request{command: replica.Command{Kind: replica.Adopt, Diverged: &nothing}})
			r.reconcileMembers()
		})
	})
}

func (o *localOwner) repair() {
	r := o.room
	if o.latest == r.replica {
		r.replica = replica.Restore(r.replica.Snapshot())
		o.latest = r.replica
		return
	}
	if r.replica.Position().Index+uint64(len(o.uncommitted)) != o.latest.Position().Index {
		// r.replica has failed to apply an entry.
		r.replica, o.uncommitted = o.latest.Clone(), nil
		return
	}
	latest := r.replica.Clone()
	for _, e := range o.uncommitted {
		if _, err := latest.Apply(e); err != nil {
			r.rooms.log.Error("failed to replay room log entry after a panic", "room", r.name, "err", err)
			return
		}
	}
	o.latest = latest
}

// withoutPosition returns a copy with a zero log position, to which the owner responds with a snapshot.
func withoutPosition(r *replica.Replica) *replica.Replica {
	s := r.Snapshot()
	s.Position = replica.Position{}
	return replica.Restore(s)
}
