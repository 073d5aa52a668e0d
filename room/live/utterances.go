package live

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"hubbub/room/replication"
)

// utteranceTTL is how long a node remembers an utterance. One that is unresolved by then shows as a gap.
const utteranceTTL = 30 * time.Second

// utterance is the last caption of some speech that the server transcribes. Every node that relays it remembers it, so
// that its own readers get a gap if the speaker's node, the owner node or the transcriber never resolves it.
type utterance struct {
	Caption

	own   bool // this node transcribes it
	seen  time.Time
	timer *time.Timer
}

func (u *utterance) isPending() bool { return u.Gap != nil }

// trackUtterance remembers a caption, or returns false if it is a repetition.
func (cs *captioning) trackUtterance(c Caption, own bool) bool {
	if known := cs.utterances[c.Utterance]; known != nil {
		resolves := known.isPending() && c.Gap == nil
		if resolves {
			known.Caption = c
		}
		return resolves
	}
	if cs.utterances == nil {
		cs.utterances = make(map[string]*utterance)
	}
	u := &utterance{Caption: c, own: own, seen: time.Now()}
	cs.utterances[c.Utterance] = u
	u.timer = cs.room.after(utteranceTTL, func() {
		if cs.utterances[u.Utterance] != u {
			return
		}
		cs.forgetUtterance(u.Utterance)
		if u.isPending() {
			cs.show(Caption{Users: u.Users, Frame: u.Gap})
		}
	})
	return true
}

func (cs *captioning) forgetUtterance(id string) {
	if u := cs.utterances[id]; u != nil {
		u.timer.Stop()
		delete(cs.utterances, id)
	}
}

// recentUtterances returns the remembered utterances, oldest first.
func (cs *captioning) recentUtterances() []*utterance {
	return slices.SortedFunc(maps.Values(cs.utterances), func(a, b *utterance) int {
		return cmp.Or(a.seen.Compare(b.seen), cmp.Compare(a.Utterance, b.Utterance))
	})
}

// interruptUtterances resolves those that this node has stopped transcribing as gaps, on all nodes.
func (cs *captioning) interruptUtterances() {
	for _, u := range cs.recentUtterances() {
		if u.own && u.isPending() {
			cs.relay(Caption{Users: u.Users, Frame: u.Gap, Utterance: u.Utterance}, cs.room.rooms.self)
		}
	}
}

// endUtterances is for a room that ends on this node, while its streams to other nodes are still open.
func (cs *captioning) endUtterances() {
	cs.interruptUtterances()
	for id := range cs.utterances {
		cs.forgetUtterance(id)
	}
}

// repeatUtterances sends the recent utterances on a new stream between the owner node and a follower, because either
// may have missed some during a failover.
func (cs *captioning) repeatUtterances(to replication.Stream) {
	for _, u := range cs.recentUtterances() {
		cs.room.write(to, roomFrame{Caption: &u.Caption})
	}
}
