package live

import (
	"cmp"
	"encoding/binary"
	"sync"
	"sync/atomic"
	"time"

	"hubbub/cluster/node"
	"hubbub/room/replica"
	"hubbub/sfu"
)

// relayOverlap is how long media still goes to a former follower after an ownership change, since nodes reach the new
// owner at different times.
const relayOverlap = 1500 * time.Millisecond

// relays exchange a room's media with other nodes. The owner has one for each follower, and a
// follower has one for the owner. Guarded by the room's lock.
type relays struct {
	room    *liveRoom
	byNode  map[node.Process]*relay
	closing map[*relay]struct{} // closed after relayOverlap
}

// relay connects the room's router on this node with the router on another node.
type relay struct {
	media      *sfu.Relay
	route      uint32              // for incoming packets
	registered map[string]struct{} // participants whose media is accepted from the other node
}

func (rl *relays) areClosing() bool { return len(rl.closing) > 0 }

// open starts relaying with a follower that listens on route number. It returns the local route number, or 0 on
// failure.
func (rl *relays) open(p node.Process, number uint32) uint32 {
	rt := rl.room.rooms.routes.next()
	if !rl.attach(p, rt, number) {
		return 0
	}
	rl.rerouteAll()
	return rt
}

// openToOwner starts relaying with the owner, which replaces any previous owner as the media source.
func (rl *relays) openToOwner(p node.Process, rt, number uint32) {
	if !rl.attach(p, rt, number) {
		return
	}
	if state := rl.room.replica; state != nil {
		// Register before unregistering from the other relays, so that participants keep their slots.
		for id, seat := range state.Seats() {
			if seat.Process != rl.room.rooms.self {
				rl.byNode[p].register(state, id)
			}
		}
	}
	for other, former := range rl.byNode {
		if other != p {
			delete(rl.byNode, other)
			rl.closeLater(former)
		}
	}
}

// maxRelayedVideos is the number of a room's videos that a node offers to another. It is far above the video slots, since
// each viewer chooses their own. Only those that are watched are sent.
const maxRelayedVideos = 256

// attach creates a relay to a node, replacing any existing one. It sends to route number and receives on rt.
func (rl *relays) attach(p node.Process, rt, number uint32) bool {
	rs := rl.room.rooms
	media, err := rl.room.router.AttachRelay(sfu.RelayConfig{
		Streams: rs.cfg.Slots, VideoStreams: maxRelayedVideos * min(rs.cfg.VideoSlots, 1),
		Send:      routeSender(rs.nodes.Links.SendDatagram, p, number),
		SendVideo: routeSender(rs.nodes.Links.SendBulk, p, number),
	})
	if err != nil {
		rs.log.Error("failed to attach media relay", "room", rl.room.name, "node", p.Name, "err", err)
		return false
	}
	added := &relay{media: media, route: rt, registered: make(map[string]struct{})}
	rs.routes.byNumber.Store(rt, media)
	if rl.byNode == nil {
		rl.byNode, rl.closing = make(map[node.Process]*relay), make(map[*relay]struct{})
	}
	before := rl.byNode[p]
	rl.byNode[p] = added
	if before != nil {
		for id := range before.registered {
			// Skip participants on a third node that we relay with: the peer gets their media from us. Participants who
			// moved to this node are still heard through the peer until their new media connects.
			if seat, _ := rl.room.replica.Seat(id); seat.Process == p || rl.byNode[seat.Process] == nil {
				rl.inherit(added, before, id)
			}
		}
		rl.end(before)
	}
	return true
}

// inherit carries a participant's media over from a replaced relay.
func (rl *relays) inherit(added, before *relay, participant string) {
	added.registered[participant] = struct{}{}
	added.media.Inherit(before.media, participant)
	if rl.relayFor(participant) != added {
		rl.unregisterLater(added, participant)
	}
}

func (rl *relays) end(old *relay) {
	rl.room.rooms.routes.byNumber.CompareAndDelete(old.route, old.media)
	old.media.Close()
}

// close stops relaying with a node.
func (rl *relays) close(p node.Process) {
	if old := rl.byNode[p]; old != nil {
		delete(rl.byNode, p)
		rl.end(old)
	}
}

// closeLater closes a relay after relayOverlap, by when the peer has one to the new owner.
func (rl *relays) closeLater(old *relay) {
	rl.closing[old] = struct{}{}
	rl.room.after(relayOverlap, func() {
		if _, closing := rl.closing[old]; closing {
			delete(rl.closing, old)
			rl.end(old)
		}
	})
}

func (rl *relays) closeAll() {
	for p := range rl.byNode {
		rl.close(p)
	}
	for old := range rl.closing {
		delete(rl.closing, old)
		rl.end(old)
	}
}

// closeOthers closes a new owner's relays to nodes that do not follow it. Live nodes get relayOverlap, since they may
// be about to follow. The previous owner, for example, still carries the media of participants who just moved off it.
func (rl *relays) closeOthers() {
	for p, old := range rl.byNode {
		if rl.room.isPeer(nodeID(p)) {
			continue
		}
		if _, alive := rl.room.rooms.nodes.Find(p); !alive {
			rl.close(p)
			continue
		}
		rl.room.after(relayOverlap, func() {
			if rl.room.core().Owns() && !rl.room.isPeer(nodeID(p)) && rl.byNode[p] == old {
				rl.close(p)
			}
		})
	}
}

// relayFor returns the relay that carries a participant's media, or nil if the participant is local, has left or
// publishes nothing.
func (rl *relays) relayFor(participant string) *relay {
	seat, seated := rl.room.replica.Seat(participant)
	if !seated || len(seat.Sources) == 0 || seat.Process == rl.room.rooms.self {
		return nil
	}
	if rl.room.core().Owns() {
		return rl.byNode[seat.Process]
	}
	for _, toOwner := range rl.byNode {
		return toOwner
	}
	return nil
}

// reroute accepts a participant's media from their current node.
func (rl *relays) reroute(participant string) {
	if len(rl.byNode) == 0 {
		return
	}
	from := rl.relayFor(participant)
	if from != nil {
		// Register before unregistering from the other relays, so that the participant keeps their slots.
		from.register(rl.room.replica, participant)
	}
	_, seated := rl.room.replica.Seat(participant)
	for _, other := range rl.byNode {
		switch {
		case other == from:
		case seated:
			rl.unregisterLater(other, participant)
		default:
			other.unregister(participant)
		}
	}
}

// rerouteAll calls reroute for every participant and unregisters those who left.
func (rl *relays) rerouteAll() {
	state := rl.room.replica
	if state == nil {
		return
	}
	for id := range state.Seats() {
		rl.reroute(id)
	}
	for _, l := range rl.byNode {
		for id := range l.registered {
			if _, seated := state.Seat(id); !seated {
				l.unregister(id)
			}
		}
	}
}

// unregisterLater removes a participant from a previous relay after drainTimeout. A participant moves to another node
// before their new media connects, so the old media continues until then.
func (rl *relays) unregisterLater(l *relay, participant string) {
	if _, registered := l.registered[participant]; !registered {
		return
	}
	rl.room.after(drainTimeout, func() {
		if !rl.room.ended && rl.relayFor(participant) != l {
			l.unregister(participant)
		}
	})
}

// register accepts a participant's media from the other node.
func (l *relay) register(state *replica.Replica, participant string) {
	p, here := state.Room().Participant(participant)
	seat, _ := state.Seat(participant)
	if !here || len(seat.Sources) == 0 {
		return
	}
	sources := make([]sfu.Source, len(seat.Sources))
	for i, kind := range seat.Sources {
		sources[i] = sfu.Source(kind)
	}
	l.registered[participant] = struct{}{}
	l.media.AddParticipant(participant, p.CSRC, sources...)
}

func (l *relay) unregister(participant string) {
	if _, registered := l.registered[participant]; registered {
		delete(l.registered, participant)
		l.media.RemoveParticipant(participant)
	}
}

// ReceiveDatagram implements cluster.Rooms. A datagram is a route number followed by a media packet.
func (rs *Rooms) ReceiveDatagram(_ node.Process, b []byte) {
	if len(b) < routeHeader {
		return
	}
	if media, found := rs.routes.byNumber.Load(binary.BigEndian.Uint32(b)); found {
		media.(*sfu.Relay).Receive(b[routeHeader:])
	}
}

// routeHeader is the length of a route's number, in bytes.
const routeHeader = 4

// routes maps the number in a datagram, which this node assigned to the sender, to its relay. It is safe for concurrent
// use.
type routes struct {
	byNumber sync.Map // of uint32 to *sfu.Relay
	last     atomic.Uint32
}

// next returns an unused number, which also serves to identify streams.
func (t *routes) next() uint32 { return cmp.Or(t.last.Add(1), t.last.Add(1)) }

// routeSender returns a function, not safe for concurrent use, that sends media to a route on another node. The link
// counts dropped packets.
func routeSender(send func(node.Process, []byte) error, to node.Process, number uint32) func([]byte) {
	datagram := make([]byte, routeHeader, 1600)
	binary.BigEndian.PutUint32(datagram, number)
	return func(packet []byte) { _ = send(to, append(datagram, packet...)) }
}
