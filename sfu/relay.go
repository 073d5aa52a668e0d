package sfu

import (
	"fmt"
	"slices"

	"hubbub/sfu/relay"
	"hubbub/sfu/relay/format"
	"hubbub/sfu/track"
)

// Relay connects a Router to the same room's Router on another node. The other node acts as a subscriber, with streams
// instead of slots, and as the publisher of its participants' media. A room's relays must not form a cycle. The methods
// are safe for concurrent use, but must not be called from RelayConfig.Send.
//
// A participant who moves between nodes keeps their slots as long as some Relay or Peer carries their media, so add or
// attach them on the new connection before removing them from the old one. Subscribers switch to the newer connection
// at its first packet, unless the same packets also arrive over the old one, in which case the path with fewer hops
// wins (see track.Position).
type Relay struct {
	router       *Router
	link         *relay.Link
	participants map[string][]*relay.Source // by participant; guarded by Router.mu
}

// RelayConfig configures a Relay.
type RelayConfig = relay.Config

// AttachRelay starts exchanging media with another node. It returns ErrClosed if the router is closed, and another
// error if cfg is invalid.
func (r *Router) AttachRelay(cfg relay.Config) (*Relay, error) {
	if cfg.Streams < 0 || cfg.VideoStreams < 0 || cfg.Send == nil {
		return nil, fmt.Errorf("attach relay: invalid config (audio streams %d, video streams %d, sender set %t)",
			cfg.Streams, cfg.VideoStreams, cfg.Send != nil)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.closed {
		return nil, fmt.Errorf("attach relay: %w", ErrClosed)
	}
	link := relay.NewLink(cfg, r.sfu.leastLoadedWorker().Queue, r.audioFanout, r.videoFanout, r.sfu.log)
	l := &Relay{router: r, link: link, participants: make(map[string][]*relay.Source)}
	r.relays = append(r.relays, l)
	r.updateFanout()
	link.Open()
	return l, nil
}

// AddParticipant accepts a participant's media from the other node, and preassigns slots if there are enough.
// participant and csrc are as in Attachment. sources defaults to the microphone. Calling it again replaces the sources,
// keeping unchanged ones.
func (l *Relay) AddParticipant(participant string, csrc uint32, sources ...Source) {
	if len(sources) == 0 {
		sources = []Source{Microphone}
	}
	keys := format.Keys(csrc, sources)
	l.change(participant, func(r *track.Registry) {
		l.removeSources(participant, keys)
		p := r.Join(participant, csrc)
		defer r.Leave(p)
		for _, key := range keys {
			if s := l.add(participant, key); s != nil {
				r.AddInput(p, &s.Input, r.Generation())
			}
		}
	})
}

// Inherit adds a participant from the relay that this one replaces. Of several connections that carry a participant's
// media the newest wins, and this relay takes the old one's rank. A participant who has since moved here or to a third
// node is thus not mistaken for having moved back.
func (l *Relay) Inherit(from *Relay, participant string) {
	l.change(participant, func(r *track.Registry) {
		for _, other := range from.participants[participant] {
			if s := l.add(participant, other.Key); s != nil {
				r.AddInputLike(&s.Input, &other.Input)
			}
		}
	})
}

// RemoveParticipant stops accepting the media of a participant who has left or moved. They lose their slots unless
// another connection carries their media.
func (l *Relay) RemoveParticipant(participant string) {
	l.change(participant, func(*track.Registry) { l.removeSources(participant, nil) })
}

// change calls f to modify a participant's sources, unless the relay is closed.
func (l *Relay) change(participant string, f func(*track.Registry)) {
	r := l.router
	r.mu.Lock()
	defer r.mu.Unlock()
	if slices.Contains(r.relays, l) {
		f(r.registry)
		r.updateFanout()
		l.link.Activate(l.participants[participant])
	}
}

// add adds a source, or returns nil if the key exists. The caller holds Router.mu.
func (l *Relay) add(participant string, key format.Key) *relay.Source {
	if slices.ContainsFunc(l.participants[participant], func(s *relay.Source) bool { return s.Key == key }) {
		return nil
	}
	s := l.link.NewSource(key)
	l.participants[participant] = append(l.participants[participant], s)
	return s
}

// removeSources removes a participant's sources except those in keep. The caller holds Router.mu.
func (l *Relay) removeSources(participant string, keep []format.Key) {
	kept := slices.DeleteFunc(l.participants[participant], func(s *relay.Source) bool {
		if slices.Contains(keep, s.Key) {
			return false
		}
		l.link.RemoveSource(s)
		l.router.registry.RemoveInput(&s.Input)
		return true
	})
	l.participants[participant] = kept
	if len(kept) == 0 {
		delete(l.participants, participant)
	}
}

// Receive handles a packet from the other node's RelayConfig.Send. It neither blocks nor retains the packet. Malformed
// packets and those of unknown participants are dropped and counted.
func (l *Relay) Receive(packet []byte) { l.link.Receive(packet) }

// Close closes the relay and is idempotent. Participants without another connection lose their slots.
func (l *Relay) Close() {
	r := l.router
	r.mu.Lock()
	defer r.mu.Unlock()
	i := slices.Index(r.relays, l)
	if i < 0 {
		return
	}
	r.relays = slices.Delete(r.relays, i, i+1)
	for participant := range l.participants {
		l.removeSources(participant, nil)
	}
	l.link.Close()
	r.updateFanout()
}
