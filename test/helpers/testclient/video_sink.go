package testclient

import (
	"context"
	"slices"
	"sync"
	"testing"
	"time"

	"hubbub/signaling/client"
	"hubbub/signaling/client/vp8"
	"hubbub/test/helpers/wait"
)

// VideoSink records the video frames that a client receives.
type VideoSink struct {
	mu       sync.Mutex
	pictures []vp8.Picture
}

// Add records a frame.
func (e *VideoSink) Add(p vp8.Picture) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.pictures = append(e.pictures, p)
}

// From returns the frames from index i on.
func (e *VideoSink) From(i int) []vp8.Picture {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.pictures[i:len(e.pictures):len(e.pictures)]
}

// Count returns the number of frames received.
func (e *VideoSink) Count() int { return len(e.From(0)) }

// Seen returns a source's decodable frames from index i on.
func (e *VideoSink) Seen(s *client.VideoSender, i int) []vp8.Picture {
	return slices.DeleteFunc(slices.Clone(e.From(i)),
		func(p vp8.Picture) bool { return p.Stream != s.Stream() || !p.Decodable })
}

// Longest returns the longest gap in a participant's video since from.
func (e *VideoSink) Longest(csrc uint32, from time.Time) (longest time.Duration) {
	for _, p := range e.From(0) {
		if slices.Equal(p.CSRC, []uint32{csrc}) && p.Decodable && p.Arrived.After(from) {
			longest, from = max(longest, p.Arrived.Sub(from)), p.Arrived
		}
	}
	return longest
}

// SendVideo sends from a camera or screen until stop is called or the test ends.
func SendVideo(t testing.TB, s *client.VideoSender) (stop func()) {
	t.Helper()
	ctx, cancel := context.WithCancel(context.WithoutCancel(t.Context()))
	var running sync.WaitGroup
	running.Go(func() {
		if err := s.Run(ctx); err != nil {
			t.Errorf("sending video: %v", err)
		}
	})
	stop = func() {
		cancel()
		running.Wait()
	}
	t.Cleanup(stop)
	return stop
}

// WantSees waits for half a second of new video from a source and checks its CSRC.
func (p *Person) WantSees(of *Person, source *client.VideoSender) {
	p.T.Helper()
	begin := p.VideoSink.Count()
	wait.Until(p.T, p.Hello.User.Name+" sees "+of.Hello.User.Name,
		func() bool { return len(p.VideoSink.Seen(source, begin)) >= 15 })
	csrc := of.Joined.Participant.CSRC
	for _, picture := range p.VideoSink.Seen(source, begin) {
		if !slices.Equal(picture.CSRC, []uint32{csrc}) {
			p.T.Fatalf("a video frame of %s has CSRC %v, want %d", of.Hello.User.Name, picture.CSRC, csrc)
		}
	}
}

// WantNoVideoErrors fails the test for invalid packets on any video slot.
func (p *Person) WantNoVideoErrors() {
	p.T.Helper()
	for mid, stats := range p.Media.VideoStats() {
		if len(stats.Faults) > 0 {
			p.T.Errorf("%s, slot %s: %v", p.Hello.User.Name, mid, stats.Faults)
		}
	}
}
