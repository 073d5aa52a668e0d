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
func (r *liveRoom) trackUtterance(c Caption, own bool) bool {
	if known := r.captioning.utterances[c.Utterance]; known != nil {
		resolves := known.isPending() && c.Gap == nil
		if resolves {
			known.Caption = c
		}
		return resolves
	}
	if r.captioning.utterances == nil {
		r.captioning.utterances = make(map[string]*utterance)
	}
	u := &utterance{Caption: c, own: own, seen: time.Now()}
	r.captioning.utterances[c.Utterance] = u
	u.timer = r.after(utteranceTTL, func() {
		if r.captioning.utterances[u.Utterance] != u {
			return
		}
		if r.forgetUtterance(u.Utterance); u.isPending() {
			r.showCaption(Caption{Users: u.Users, Frame: u.Gap})
		}
	})
	return true
}

func (r *liveRoom) forgetUtterance(id string) {
	if u := r.captioning.utterances[id]; u != nil {
		u.timer.Stop()
		delete(r.captioning.utterances, id)
	}
}

// recentUtterances returns the remembered utterances, oldest first.
func (r *liveRoom) recentUtterances() []*utterance {
	return slices.SortedFunc(maps.Values(r.captioning.utterances), func(a, b *utterance) int {
		return cmp.Or(a.seen.Compare(b.seen), cmp.Compare(a.Utterance, b.Utterance))
	})
}

// interruptUtterances resolves those that this node has stopped transcribing as gaps, on all nodes.
func (r *liveRoom) interruptUtterances() {
	for _, u := range r.recentUtterances() {
		if u.own && u.isPending() {
			r.relayCaption(Caption{Users: u.Users, Frame: u.Gap, Utterance: u.Utterance}, r.rooms.self)
		}
	}
}

// endUtterances is for a room that ends on this node, while its streams to other nodes are still open.
func (r *liveRoom) endUtterances() {
	r.interruptUtterances()
	for id := range r.captioning.utterances {
		r.forgetUtterance(id)
	}
}

// repeatUtterances sends the recent utterances on a new stream between the owner node and a follower, because either
// may have missed some during a failover.
func (r *liveRoom) repeatUtterances(to replication.Stream) {
	for _, u := range r.recentUtterances() {
		r.write(to, roomFrame{Caption: &u.Caption})
	}
}
