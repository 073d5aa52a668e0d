package live

import (
	"crypto/rand"
	"errors"
	"slices"
	"time"

	"hubbub/cluster/link"
	"hubbub/cluster/node"
	"hubbub/cluster/ownership"
	"hubbub/room"
	"hubbub/room/replica"
	"hubbub/room/replication"
)

// replicating connects a room to its replication core. Guarded by the room lock.
type replicating struct {
	core     *replication.Core
	stepping bool
	queued   []replication.Input // that arose during a step
	reported bool                // the core has had a Use
	inUse    bool                // as last reported
	streams  map[replication.Stream]*link.Stream
	inviting bool // an invitation for a standby waits or is under way
	timer    *time.Timer
	tickAt   time.Time // of timer; zero if it is not armed
}

func (r *liveRoom) core() *replication.Core { return r.replication.core }

// roomCluster implements replication.Cluster.
type roomCluster struct{ room *liveRoom }

func (c roomCluster) Others() []node.Member { return c.room.rooms.nodes.Others() }

func (c roomCluster) Claim() (ownership.Claim, bool) {
	return c.room.rooms.nodes.Directory.Last(c.room.name)
}

func (r *liveRoom) startCore() {
	rs := r.rooms
	cfg := replication.Config{
		Room: r.name, Self: rs.self, Grace: rs.cfg.Grace,
		Open: r.newReplica, Check: r.checkCommand, EncodeError: rs.cfg.Encoder.EncodeError, Emit: r.handle,
		Remnants: func() []replica.Snapshot { return rs.remnants.of(r.name) },
		IsStored: func() bool { _, policy := rs.policy(r.name); return policy.Persistent },
		Seed: func() (seed [32]byte) {
			_, _ = rand.Read(seed[:]) // never fails (crypto/rand)
			return seed
		},
	}
	if !rs.nodes.IsStandalone() {
		cfg.Cluster, r.replication.streams = roomCluster{r}, make(map[replication.Stream]*link.Stream)
		rs.nodes.Directory.Watch(r.name)
	}
	r.replication.core = replication.New(time.Now(), cfg)
	r.replica = r.core().Replica()
}

func (r *liveRoom) stopCore() {
	for _, stream := range r.replication.streams {
		stream.Close()
	}
	if r.replication.timer != nil {
		r.replication.timer.Stop()
	}
}

// checkCommand refuses what the replica cannot judge by itself.
func (r *liveRoom) checkCommand(latest *replica.Replica, c *replica.Command) error {
	spareRole(latest.Room(), c)
	if c.Kind == replica.Join && c.Join != nil {
		return r.rooms.checkRetired(r.name, latest.Room(), c.Join.Request)
	}
	return nil
}

// spareRole keeps a resume or renewal from applying a newer default role. It changes the command and not the model, so that the
// replicas of every release agree on the result.
func spareRole(model *room.Room, c *replica.Command) {
	if c.Join != nil && c.Join.Request.SparesRoleIn(model) {
		spared := *c.Join
		spared.Request.RoleFixed = false
		c.Join = &spared
	}
}

// step gives the core an input: now, or after the step that is running. The room must be locked.
func (r *liveRoom) step(in replication.Input) {
	s := &r.replication
	if !s.inUse && r.isInUse() {
		s.reported, s.inUse, s.queued = true, true, append(s.queued, replication.Use{InUse: true})
	}
	s.queued = append(s.queued, in)
	if s.stepping {
		return
	}
	s.stepping = true
	defer func() { s.stepping, r.replica = false, s.core.Replica() }()
	for len(s.queued) > 0 {
		next := s.queued[0]
		s.queued = slices.Delete(s.queued, 0, 1)
		s.core.Step(time.Now(), next)
	}
	at := s.core.Deadline()
	if at.IsZero() || r.rooms.ctx.Err() != nil || !s.tickAt.IsZero() && !at.Before(s.tickAt) {
		return
	}
	s.tickAt = at
	if s.timer != nil {
		s.timer.Reset(time.Until(at))
		return
	}
	s.timer = r.after(time.Until(at), func() {
		s.tickAt = time.Time{}
		r.step(replication.Tick{})
	})
}

// reportUse tells the core whether the room is in use, and returns false if it knew. The room may end.
func (r *liveRoom) reportUse() bool {
	s := &r.replication
	if r.ended || s.reported && s.inUse == r.isInUse() {
		return false
	}
	s.reported, s.inUse = true, r.isInUse()
	r.step(replication.Use{InUse: s.inUse})
	return true
}

// handle carries out an output of the core. It does not block.
func (r *liveRoom) handle(out replication.Output) {
	r.replica = r.core().Replica()
	switch out := out.(type) {
	case replication.Committed:
		r.deliver(*out.Outcome)
	case replication.Rejected:
		r.requests.reject(out.Request, errorOf(out))
	case replication.Installed:
		r.installed(out.Before)
	case replication.Synced:
		r.synced()
	case replication.Welcomed:
		r.features.welcomed(out.Peer, out.Stream)
	case replication.RoleChanged:
		r.logRole(out)
	case replication.Merged:
		r.logMerge(out)
	case replication.OpenRelay:
		if number := r.relays.open(out.Peer, out.Route); number != 0 {
			r.write(out.Stream, roomFrame{Route: &number})
		}
	case replication.CloseRelay:
		r.relays.close(out.Peer)
		if out.Peer == (node.Process{}) {
			r.relays.closeAll()
		}
	case replication.Remnant:
		r.rooms.keepRemnant(r.name, r.memory.key, out)
	case replication.Ended:
		r.end()
	default:
		r.handleIO(out)
	}
}

func errorOf(r replication.Rejected) error {
	switch {
	case r.Err == nil:
		return RefusedError(r.Encoded)
	case errors.Is(r.Err, replication.ErrNoState):
		return UnavailableError(r.Err.Error())
	}
	return r.Err
}

func (r *liveRoom) synced() {
	r.features.synced()
	if r.core().Owns() {
		r.emitRoster()
		r.relays.closeOthers()
	}
	r.relays.rerouteAll()
	r.later(r.reconcileMembers)
	r.later(r.configure) // the policy may have changed under the previous owner
}

func (r *liveRoom) hasOwner() bool {
	_, has := r.core().Owner()
	return has
}

// isPeer reports whether a node, given by its nodeID, is this one or is in step with it.
func (r *liveRoom) isPeer(id string) bool {
	for p := range r.core().Peers() {
		if id == nodeID(p) {
			return true
		}
	}
	return id == nodeID(r.rooms.self)
}

// repair restores consistency after a panic interrupted an update. Participants without a local connection lose their
// seats, and clients see a version gap. The room must be locked.
func (r *liveRoom) repair() {
	if r.ended || r.replica == nil {
		return
	}
	r.replication.queued = slices.Insert(r.replication.queued, 0, replication.Input(replication.Repair{}))
	r.rooms.cfg.Tasks.Go(func() {
		r.do(func() {
			r.step(replication.Tick{})
			if !r.ended {
				// Adopting nothing only bumps the version.
				nothing := replica.Adoption{Version: r.replica.Room().Info().Version}
				r.post(&request{command: replica.Command{Kind: replica.Adopt, Adoption: &nothing}})
				r.reconcileMembers()
			}
		})
	})
}
