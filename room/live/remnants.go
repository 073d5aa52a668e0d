package live

import (
	"context"
	"slices"
	"sync"
	"time"

	"hubbub/cluster/link"
	"hubbub/cluster/rpc"
	"hubbub/internal/quota"
	"hubbub/internal/task"
	"hubbub/room/replica"
	"hubbub/room/replication"
)

// kindRemnant is the kind of a stream that carries one replica.Snapshot to the owner node, and back whether it was
// merged.
const kindRemnant = "remnant"

// remnantInterval is how often a node checks whether the room of a remnant has an owner.
const remnantInterval = time.Second

// remnantIndex lists the kept remnants by room. It is safe for concurrent use.
type remnantIndex struct {
	mu     sync.Mutex
	byName map[string][]*replica.Snapshot
}

func (x *remnantIndex) add(name string, state *replica.Snapshot) (remove func()) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.byName == nil {
		x.byName = make(map[string][]*replica.Snapshot)
	}
	x.byName[name] = append(x.byName[name], state)
	return func() {
		x.mu.Lock()
		defer x.mu.Unlock()
		x.byName[name] = slices.DeleteFunc(x.byName[name], func(s *replica.Snapshot) bool { return s == state })
		if len(x.byName[name]) == 0 {
			delete(x.byName, name)
		}
	}
}

func (x *remnantIndex) of(name string) (all []replica.Snapshot) {
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, state := range x.byName[name] {
		all = append(all, *state)
	}
	return all
}

// keepRemnant holds the last state of a room that has ended here, until an owner of the same room has merged it, no node
// can continue the room, or replication.RemnantTTL has passed. It does not block.
func (rs *Rooms) keepRemnant(name string, payer quota.Key, remnant replication.Remnant) {
	size := freeMemory + replica.Restore(remnant.State).Size()
	if rs.ctx.Err() != nil || !rs.memory.Acquire(payer, size) {
		rs.log.Warn("dropping the state of a room that another node may continue", "room", name)
		return
	}
	var unsaved int64
	if remnant.Unsaved {
		unsaved = 1
	}
	rs.unsavedRemnants.Add(unsaved)
	forget := rs.remnants.add(name, &remnant.State)
	rs.cfg.Tasks.Go(func() {
		defer forget()
		defer rs.memory.Release(payer, size)
		ctx, cancel := context.WithTimeout(rs.ctx, replication.RemnantTTL)
		defer cancel()
		// One survey could miss a replica that moves between two nodes.
		for surveys := 0; surveys < 2 && task.Sleep(ctx, remnantInterval) == nil; surveys++ {
			if rs.offerRemnant(ctx, &remnant.State) {
				break
			}
			if rs.mayContinue(ctx, name, remnant.State.Model.CreatedAt) {
				surveys = -1
			}
		}
		if rs.ctx.Err() == nil { // otherwise Close reports it
			rs.unsavedRemnants.Add(-unsaved)
		}
	})
}

// mayContinue reports whether a node has participants in the room that was opened at created, or cannot be asked.
func (rs *Rooms) mayContinue(ctx context.Context, name string, created time.Time) bool {
	others := len(rs.nodes.Others())
	if len(rs.nodes.Absent()) > 0 {
		return true
	}
	ctx, cancel := context.WithTimeout(ctx, surveyTimeout)
	defer cancel()
	own, _ := rs.serveReplica(ctx, rs.self, replicaRequest{Room: name}) // never fails
	all := rpc.CallAll[replicaResponse](ctx, rs.nodes, kindReplica, replicaRequest{Room: name})
	return len(all) < others || slices.ContainsFunc(append(all, own),
		func(a replicaResponse) bool { return a.Holds && a.Created == created.UnixMilli() })
}

func (rs *Rooms) offerRemnant(ctx context.Context, state *replica.Snapshot) (merged bool) {
	claim, known := rs.nodes.Directory.Known(state.Model.Name)
	if !known || claim.Owner == rs.self {
		return known && rs.recoverRemnant(*state)
	}
	ctx, cancel := context.WithTimeout(ctx, attachTimeout)
	defer cancel()
	a, err := rpc.Call[replicaResponse](ctx, rs.nodes, claim.Owner, kindReplica,
		replicaRequest{Room: claim.Room, Remnant: new(state.Lineage())})
	if err != nil || !a.Continues {
		return false
	}
	stream, err := rs.nodes.Links.Open(ctx, claim.Owner, kindRemnant)
	if err != nil {
		return false
	}
	defer stream.Close()
	defer context.AfterFunc(ctx, stream.Close)()
	writeFrame(state, stream)
	merged, _ = readFrame[bool](stream) // false after an error
	return merged
}

func (rs *Rooms) serveRemnant(stream *link.Stream) {
	if state, err := readFrame[replica.Snapshot](stream); err == nil {
		writeFrame(rs.recoverRemnant(state), stream)
	}
}

func (rs *Rooms) recoverRemnant(state replica.Snapshot) (merged bool) {
	if r := rs.find(state.Model.Name); r != nil {
		r.complete(replication.Recovered{State: state, Merged: &merged})
	}
	return merged
}
