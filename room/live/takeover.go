package live

import (
	"context"
	"slices"
	"time"

	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/room/replica"
)

// takeoverTimeout is how long a new owner waits for the room's other nodes to follow it. They detect the old owner's
// failure independently, by link timeout.
const takeoverTimeout = 800 * time.Millisecond

// takeover is the state of a new owner while it collects missing log entries. The failed owner may have sent an entry
// to only one node, which may have delivered it already.
type takeover struct {
	awaited map[node.Process]struct{} // nodes that have not responded yet
	timer   *time.Timer
}

// holdersTimeout limits the query for nodes that hold a replica.
const holdersTimeout = 400 * time.Millisecond

// kindReplica is the RPC that checks whether a node has a replica of a room.
const kindReplica = "replica"

type replicaRequest struct {
	Room string `json:"room"`
}

type replicaResponse struct {
	Node  node.Process `json:"node"`
	Holds bool         `json:"holds"`
}

func (rs *Rooms) serveReplica(_ context.Context, _ node.Process, q replicaRequest) (replicaResponse, error) {
	a := replicaResponse{Node: rs.self}
	rs.read(q.Room, func(*replica.Replica) { a.Holds = true })
	return a, nil
}

// holders returns the other nodes that hold a replica of a room whose owner failed. Nodes that time out are included,
// since they may have one. It is used by a new owner without a replica, when a client resumed through this node.
func (rs *Rooms) holders(name string, lost node.Process) []node.Process {
	ctx, cancel := context.WithTimeout(rs.ctx, holdersTimeout)
	defer cancel()
	var others []node.Process
	for _, other := range rs.nodes.Others() {
		if other.Process != lost { // it would not respond
			others = append(others, other.Process)
		}
	}
	enough := func([]replicaResponse) bool { return true }
	for _, a := range rpc.CallLikely(ctx, rs.nodes, others, kindReplica, replicaRequest{Room: name}, enough) {
		if !a.Holds {
			others = slices.DeleteFunc(others, func(p node.Process) bool { return p == a.Node })
		}
	}
	return others
}

// takeOver starts a failover. It waits for the holders and for the nodes that have participants according to the local
// replica.
func (o *localOwner) takeOver(lost node.Process, holders []node.Process) {
	awaited := make(map[node.Process]struct{})
	for _, holder := range holders {
		awaited[holder] = struct{}{}
	}
	for _, seat := range o.latest.Seats() {
		_, alive := o.room.rooms.nodes.Find(seat.Process)
		if seat.Process != o.room.rooms.self && seat.Process != lost && alive {
			awaited[seat.Process] = struct{}{}
		}
	}
	o.takeover = &takeover{awaited: awaited}
	o.takeover.timer = o.room.after(takeoverTimeout, func() {
		if o.takeover != nil && !o.ended {
			o.finishTakeover()
		}
	})
	o.markSynced(lost)
}

// requestMissing requests any entries that a follower has and this node lacks.
func (o *localOwner) requestMissing(f *follower) {
	if f.position.After(o.latest.Position()) {
		at := o.latest.Position()
		f.write(roomFrame{Want: &at})
		return
	}
	o.markSynced(f.node)
}

// applyMissing applies the entries that a follower sent.
func (o *localOwner) applyMissing(f *follower, c *catchUp) {
	if f.position.After(o.latest.Position()) { // otherwise another follower already sent them
		before := o.room.replica
		o.room.catchUp(c)
		o.latest = o.room.replica
		o.room.mergeFrom(before)
	}
	o.markSynced(f.node)
}

// markSynced records that this node has all of p's entries. The takeover finishes after the last node.
func (o *localOwner) markSynced(p node.Process) {
	delete(o.takeover.awaited, p)
	if len(o.takeover.awaited) == 0 {
		o.finishTakeover()
	}
}

// finishTakeover ends the takeover and starts sequencing commands.
func (o *localOwner) finishTakeover() {
	o.takeover.timer.Stop()
	o.takeover = nil
	if len(o.followers) > 0 {
		o.latest = o.room.replica.Clone()
	}
	missing := make(map[node.Process]struct{})
	for _, seat := range o.latest.Seats() {
		if o.followers[seat.Process] == nil && seat.Process != o.room.rooms.self {
			missing[seat.Process] = struct{}{}
		}
	}
	for _, f := range o.followers {
		o.welcome(f)
	}
	for p := range missing {
		if _, alive := o.room.rooms.nodes.Find(p); alive {
			o.disconnectAfterGrace(p)
		} else {
			o.disconnectNode(p)
		}
	}
	o.room.emitRoster()
	o.room.relays.closeOthers(o)
	o.room.relays.rerouteAll()
	o.room.resubmit()
	o.room.later(o.room.reconcileMembers)
	o.room.later(o.room.configure) // the policy may have changed under the previous owner
	o.armExpiry()
}
