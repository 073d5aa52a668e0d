package live

import (
	"context"
	"slices"
	"sync"
	"time"

	"hubbub/cluster/link"
	"hubbub/cluster/node"
	"hubbub/cluster/ownership"
	"hubbub/cluster/rpc"
	"hubbub/internal/task"
	"hubbub/room/replica"
	"hubbub/room/replication"
)

// RPC kinds.
const (
	kindReplica = "replica" // checks whether a node has a replica of a room
	kindInvite  = "standby" // asks a node to follow a room
)

const (
	locateTimeout = 2 * time.Second
	// surveyTimeout limits asking all nodes for a replica, or pinging them.
	surveyTimeout = 400 * time.Millisecond
	// unusedTimeout is how long this node holds a claim for a room that is not open here. The claim was requested on
	// behalf of another node, which may never connect.
	unusedTimeout = 5 * time.Second
)

// handleIO carries out an output of the core that concerns other nodes. It does not block.
func (r *liveRoom) handleIO(out replication.Output) {
	rs := r.rooms
	switch out := out.(type) {
	case replication.Send:
		streams := make([]*link.Stream, len(out.Streams))
		for i, id := range out.Streams {
			streams[i] = r.replication.streams[id]
		}
		writeFrame(&out.Frame, streams...)
	case replication.Close:
		if stream := r.replication.streams[out.Stream]; stream != nil {
			delete(r.replication.streams, out.Stream)
			stream.Close()
		}
	case replication.Learn:
		rs.nodes.Directory.Learn(out.Claim)
	case replication.Locate:
		r.operate(r.urgency(), func(func()) { r.locate(out.Lost) })
	case replication.Open:
		r.operate(r.urgency(), func(done func()) { r.dial(out, done) })
	case replication.Survey:
		r.operate(r.urgency(), func(func()) { r.complete(rs.survey(r.name, out)) })
	case replication.Invite:
		r.invite(out)
	case replication.Offer:
		r.operate(task.Urgent, func(func()) { // the room is paused
			defer r.complete(replication.Offered{})
			r.offer(rs.ctx, out.To)
		})
	}
}

// complete gives the core the result of an operation.
func (r *liveRoom) complete(in replication.Input) { r.do(func() { r.step(in) }) }

// locate asks the directory for an owner. If there is none, this node gets the claim.
func (r *liveRoom) locate(lost ownership.Claim) {
	rs := r.rooms
	ctx, cancel := context.WithTimeout(rs.ctx, locateTimeout)
	defer cancel()
	var err error
	if lost.Epoch == 0 {
		_, err = rs.nodes.Directory.Locate(ctx, r.name)
	} else {
		_, err = rs.nodes.Directory.TakeOver(ctx, r.name, lost)
	}
	if err != nil {
		rs.log.Debug("failed to locate owner node", "room", r.name, "err", err)
	}
	r.complete(replication.Located{Failed: err != nil})
	rs.releaseUnlessOpen(r.name)
}

// release gives up the claim of a room that has ended here, if this node has it. The room's last events are stored
// first, or the next owner's could overtake them. It does not block.
func (rs *Rooms) release(name string) {
	if rs.nodes.IsStandalone() {
		return
	}
	if claim, _ := rs.nodes.Directory.Known(name); claim.Owner != rs.self || rs.cfg.EventSink == nil {
		rs.releaseUnlessOpen(name)
		return
	}
	rs.countFlushing(name, 1)
	rs.cfg.Tasks.Go(func() {
		ctx, cancel := context.WithTimeout(rs.ctx, flushTimeout)
		defer cancel()
		rs.cfg.EventSink.Flush(ctx, name)
		rs.countFlushing(name, -1)
		rs.releaseUnlessOpen(name)
	})
}

func (rs *Rooms) countFlushing(name string, change int) {
	rs.mu.Lock()
	defer rs.mu.Unlock()
	if rs.flushing[name] += change; rs.flushing[name] == 0 {
		delete(rs.flushing, name)
	}
}

// releaseUnlessOpen leaves the claim to a room of that name that has opened here in the meantime.
func (rs *Rooms) releaseUnlessOpen(name string) {
	rs.mu.Lock()
	defer rs.mu.Unlock()
	if rs.byName[name] == nil && rs.flushing[name] == 0 {
		rs.nodes.Directory.Release(name)
	}
}

// ClaimChanged implements cluster.Rooms.
func (rs *Rooms) ClaimChanged(name string, now ownership.Claim, known bool) {
	if r := rs.find(name); r != nil {
		r.complete(replication.Tick{})
	} else if known && now.Owner == rs.self && rs.ctx.Err() == nil {
		rs.cfg.Tasks.Go(func() {
			if task.Sleep(rs.ctx, unusedTimeout) == nil {
				rs.releaseUnlessOpen(name)
			}
		})
	}
}

type replicaRequest struct {
	Room    string           `json:"room"`
	Wake    bool             `json:"wake,omitempty"` // see replication.Survey
	Remnant *replica.Lineage `json:"remnant,omitempty"`
}

type replicaResponse struct {
	Node  node.Process `json:"node"`
	Holds bool         `json:"holds"` // a replica with participants
	// Created is when that room was opened, in Unix milliseconds.
	Created int64 `json:"created,omitempty"`
	// Continues means that the replica continues the request's remnant.
	Continues bool `json:"continues,omitempty"`
}

func (rs *Rooms) serveReplica(_ context.Context, _ node.Process, q replicaRequest) (replicaResponse, error) {
	a := replicaResponse{Node: rs.self}
	if r := rs.find(q.Room); r != nil {
		r.read(func(state *replica.Replica) {
			a.Holds, a.Created = state.Room().Len() > 0, state.Room().Info().CreatedAt.UnixMilli()
			a.Continues = q.Remnant != nil && state.Continues(*q.Remnant)
		})
		if a.Holds && q.Wake {
			r.complete(replication.Invited{Wake: true})
		}
	}
	return a, nil
}

func (rs *Rooms) survey(name string, s replication.Survey) replication.Surveyed {
	ctx, cancel := context.WithTimeout(rs.ctx, surveyTimeout)
	defer cancel()
	found := replication.Surveyed{Attempt: s.Attempt}
	for _, other := range rs.nodes.Others() {
		if other.Process != s.Lost { // it would not respond
			found.Silent = append(found.Silent, other.Process)
		}
	}
	enough := func([]replicaResponse) bool { return true }
	request := replicaRequest{Room: name, Wake: s.Wake}
	for _, a := range rpc.CallLikely(ctx, rs.nodes, found.Silent, kindReplica, request, enough) {
		found.Silent = slices.DeleteFunc(found.Silent, func(p node.Process) bool { return p == a.Node })
		if a.Holds {
			found.Holders = append(found.Holders, a.Node)
		}
	}
	found.Busy = slices.ContainsFunc(found.Silent, rs.nodes.IsLinked)
	return found
}

// findOrphan returns a node that holds a room whose owner has failed. With wake, the holders take it over.
func (rs *Rooms) findOrphan(name string, wake bool) (holder node.Process, found bool) {
	if last, valid := rs.nodes.Directory.Last(name); !valid && last.Epoch > 0 && !last.Released {
		if all := rs.survey(name, replication.Survey{Lost: last.Owner, Wake: wake}).Holders; len(all) > 0 {
			return all[0], true
		}
	}
	return holder, false
}

type inviteRequest struct {
	Claim  ownership.Claim `json:"claim"`
	Bridge bool            `json:"bridge,omitempty"`
}

// invite sends an invitation, unless the last one for a standby still waits. The core notices if nothing comes of it.
func (r *liveRoom) invite(i replication.Invite) {
	if i.Bridge {
		r.operate(r.urgency(), func(func()) { r.rooms.sendInvitation(i) })
		return
	}
	if r.replication.inviting {
		return
	}
	r.replication.inviting = true
	r.operate(task.Background, func(func()) {
		var isNeeded bool
		r.read(func(*replica.Replica) { isNeeded = r.core().NeedsStandby() })
		if isNeeded {
			r.rooms.sendInvitation(i)
		}
		r.read(func(*replica.Replica) { r.replication.inviting = false })
	})
}

func (rs *Rooms) sendInvitation(i replication.Invite) {
	ctx, cancel := context.WithTimeout(rs.ctx, locateTimeout)
	defer cancel()
	if _, err := rpc.Call[struct{}](ctx, rs.nodes, i.To, kindInvite, inviteRequest{i.Claim, i.Bridge}); err != nil {
		rs.log.Debug("failed to invite node to follow", "room", i.Claim.Room, "node", i.To.Name, "err", err)
	}
}

func (rs *Rooms) serveInvite(ctx context.Context, from node.Process, q inviteRequest) (none struct{}, _ error) {
	var in replication.Invited
	if q.Bridge {
		in.Bridge = &replication.Bridge{For: from, Reaches: rs.reachable(ctx)}
		if !slices.Contains(in.Bridge.Reaches, q.Claim.Owner) {
			return none, nil
		}
	}
	rs.nodes.Directory.Learn(q.Claim)
	for accepted := false; !accepted; {
		r, err := rs.openFrom(rs.standbys, q.Claim.Room, openingNode(from))
		if err != nil {
			return none, err
		}
		r.do(func() {
			accepted = !r.ended
			r.step(in)
		})
	}
	return none, nil
}

// reachable returns the other nodes that respond to a ping.
func (rs *Rooms) reachable(ctx context.Context) (found []node.Process) {
	ctx, cancel := context.WithTimeout(ctx, surveyTimeout)
	defer cancel()
	var mu sync.Mutex
	var pings sync.WaitGroup
	for _, other := range rs.nodes.Others() {
		pings.Go(func() {
			if rs.nodes.Links.Ping(ctx, other.Process) == nil {
				mu.Lock()
				defer mu.Unlock()
				found = append(found, other.Process)
			}
		})
	}
	pings.Wait()
	return found
}
