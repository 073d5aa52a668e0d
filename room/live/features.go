package live

import (
	"slices"
	"time"

	"hubbub/cluster/node"
	"hubbub/room"
	"hubbub/room/replication"
)

// features is the one observer through which captions, broadcast and recording follow a room. They compare the room's
// state with their own, and so need no events. All methods run under the room lock.
type features struct {
	broadcast broadcasting
	captions  captioning
	recording recording
}

func (f *features) attach(r *liveRoom) {
	f.broadcast.room, f.captions.room, f.recording.room = r, r, r
}

// changed follows every change. It may submit commands.
func (f *features) changed() {
	f.broadcast.sync()
	f.captions.sync()
}

// settled follows changed, once the room has ended or is known to go on. It opens and closes the audio taps.
func (f *features) settled() {
	f.recording.sync()
	f.captions.syncTranscription()
}

// needRoom reports whether the room must stay on this node without participants.
func (f *features) needRoom() bool { return f.broadcast.audience != nil || f.captions.awaitsReaders() }

// synced follows a new owner, which may accept what the last one has refused.
func (f *features) synced() { f.broadcast.listeners.refused, f.captions.demand.refused = false, false }

// welcomed follows a new stream between the owner node and a follower.
func (f *features) welcomed(peer node.Process, stream replication.Stream) {
	if f.captions.isReadOn(peer) {
		f.captions.repeatUtterances(stream)
	}
}

// received handles what another node has sent outside the log.
func (f *features) received(frame roomFrame, from node.Process) {
	f.captions.relay(*frame.Caption, from)
}

// deviceLeft follows a member's leaving, or their change to another device.
func (f *features) deviceLeft(m *member) { f.captions.setViewer(m, false) }

// ending precedes the end of the room on this node, while its streams are open.
func (f *features) ending() { f.captions.endUtterances() }

// orphanGrace is how long the announcement of a node that has stopped following the room still counts. It outlasts
// relayOverlap, during which that node still gets media.
const orphanGrace = 2 * relayOverlap

// announcement is what a feature tells the room about this node, such as its number of listeners.
type announcement struct {
	pending *request
	refused bool // the owner has rejected the last one
	orphans *time.Timer
}

// settle returns the owner's refusal of the pending request, once.
func (a *announcement) settle(r *liveRoom) (refusal error) {
	if a.pending == nil || r.requests.has(a.pending.command.Request) {
		return nil
	}
	select {
	case refusal = <-a.pending.result:
	default:
	}
	a.pending, a.refused = nil, a.refused || refusal != nil
	return refusal
}

// send submits a request, unless another is pending or it would be in vain.
func (a *announcement) send(r *liveRoom, q *request) {
	if a.pending == nil && !a.refused && r.hasOwner() {
		a.pending = q
		r.post(q)
	}
}

// watchOrphans makes the owner withdraw the announcements of nodes that no longer follow it. announced lists the nodes
// in a state, by their nodeID.
func (a *announcement) watchOrphans(r *liveRoom, announced func(*room.Room) []string, withdraw func(string) *request) {
	orphans := func() []string {
		latest := r.core().Latest()
		if latest == nil || r.ended {
			return nil
		}
		return slices.DeleteFunc(announced(latest.Room()), r.isPeer)
	}
	if a.orphans != nil || len(orphans()) == 0 {
		return
	}
	a.orphans = r.after(orphanGrace, func() {
		a.orphans = nil
		for _, id := range orphans() {
			r.post(withdraw(id))
		}
	})
}
