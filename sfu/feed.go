package sfu

import (
	"slices"
	"sync/atomic"

	"hubbub/sfu/audio"
	"hubbub/sfu/mix"
	"hubbub/sfu/track"
)

// FeedSlots is the number of simultaneous speakers in a Feed.
const FeedSlots = 6

// Feed delivers the active speakers of a room, on all nodes, to a consumer on this node, such as a mixer. Muted
// participants and listeners are never in it. A room can have several.
type Feed struct {
	router *Router
	audio  *audio.Feed
	closed atomic.Bool
}

// OpenFeed starts a Feed, which the caller must close.
func (r *Router) OpenFeed() *Feed {
	f := &Feed{router: r, audio: audio.NewFeed(r.sfu.leastLoadedWorker().Queue, FeedSlots)}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.feeds = append(r.feeds, f)
	r.updateFanout()
	return f
}

// Drain calls push for each packet that has arrived since the last call. push must not retain the payload. Drain must
// not be called concurrently.
func (f *Feed) Drain(push func(mix.Packet)) {
	f.audio.Drain(func(p *audio.Packet) {
		if f.closed.Load() {
			return
		}
		push(mix.Packet{
			Source: mix.Source{
				Participant: p.Track.Participant.ID,
				CSRC:        p.Track.Participant.CSRC,
				Kind:        p.Track.Source,
			},
			Stream:    p.Position.Source,
			Number:    p.Position.Number,
			Timestamp: p.Position.Timestamp,
			Payload:   p.Payload(),
		})
	})
}

// Close ends the feed, including its video in an Audience. It is idempotent.
func (f *Feed) Close() {
	r := f.router
	r.mu.Lock()
	defer r.mu.Unlock()
	if f.closed.Swap(true) {
		return
	}
	r.feeds = slices.DeleteFunc(r.feeds, func(other *Feed) bool { return other == f })
	r.updateFanout()
	f.audio.Close()
}

// voicedAt returns when each participant last spoke, in nanoseconds on the workers' clock.
func (f *Feed) voicedAt() map[*track.Participant]int64 {
	r := f.router
	r.mu.Lock()
	defer r.mu.Unlock()
	spoke := make(map[*track.Participant]int64)
	for _, t := range r.registry.Tracks {
		if at := t.VoicedAt.Load(); t.Source == track.Microphone && at > 0 {
			spoke[t.Participant] = at
		}
	}
	return spoke
}
