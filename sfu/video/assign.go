package video

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"hubbub/sfu/track"
	"hubbub/sfu/video/encoding"
	"hubbub/sfu/worker"
)

// Watch is a video that a subscriber has asked for.
type Watch struct {
	Participant string
	Source      track.Source
	MaxHeight   int // the displayed height in pixels; 0: no limit
}

// watchKey identifies a video in a watch list.
type watchKey struct {
	participant string
	source      track.Source
}

// choice is a video that is to have a slot.
type choice struct {
	track     *track.Track
	rank      int // lower ranks get slots and bandwidth first
	maxHeight int
}

// Watch replaces the list of videos that the subscriber gets, in order of priority. A nil list selects them
// automatically, and an empty one selects none. It takes effect with the next AssignVideo.
func (s *Subscriber) Watch(list []Watch) {
	var watched map[watchKey]choice
	if list != nil {
		watched = make(map[watchKey]choice, len(list))
	}
	for i, w := range slices.Backward(list) {
		watched[watchKey{w.Participant, w.Source}] = choice{rank: i, maxHeight: w.MaxHeight}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.watched = watched
}

// AssignVideo implements Sink: it gives the slots to the first of the watched tracks, or without a watch list to the
// first of all. A track that stays keeps its slot.
func (s *Subscriber) AssignVideo(now time.Duration, live []*track.Track) {
	defer worker.RecoverDelivery(s.client, nil, nil)
	s.mu.Lock()
	defer s.mu.Unlock()
	chosen := s.choose(live)
	defer clear(chosen)
	moved, resized := false, false
	for _, t := range s.slots {
		if t.occupant != nil && !slices.ContainsFunc(chosen, func(c choice) bool { return c.track == t.occupant }) {
			s.occupy(now, t, nil)
			moved = true
		}
	}
	for _, c := range chosen {
		t := s.slotOf(c.track)
		if t == nil {
			if t = s.freeSlotFor(c.track); t == nil {
				continue
			}
			s.occupy(now, t, c.track)
			moved = true
		}
		resized = resized || t.maxHeight != c.maxHeight
		t.rank, t.maxHeight = c.rank, c.maxHeight
	}
	if moved {
		maps.DeleteFunc(s.keyframes, func(_ *track.Track, due time.Duration) bool { return due < now })
	}
	if moved || resized {
		s.allocate(now)
		s.client.schedule()
	}
	if moved {
		s.publish()
	}
}

// choose returns the tracks that get the slots, valid until the next call. A watched track that the client cannot
// decode gets a spare one, which says so.
func (s *Subscriber) choose(live []*track.Track) []choice {
	chosen := s.chosen[:0]
	for i, c := range live {
		if c.Participant == s.own {
			continue
		}
		decodable := slices.ContainsFunc(s.slots, func(t *slot) bool { return t.canDecode(c) })
		if s.watched == nil {
			if len(chosen) == len(s.slots) {
				break
			}
			if decodable {
				chosen = append(chosen, choice{track: c, rank: i})
			}
		} else if w, ok := s.watched[watchKey{c.Participant.ID, c.Source}]; ok {
			if w.track = c; !decodable {
				w.rank += len(s.watched)
			}
			chosen = append(chosen, w)
		}
	}
	slices.SortFunc(chosen, func(a, b choice) int { return cmp.Compare(a.rank, b.rank) })
	s.chosen = chosen
	clear(chosen[min(len(chosen), len(s.slots)):])
	return chosen[:min(len(chosen), len(s.slots))]
}

// freeSlotFor returns the best free slot for a track, or nil.
//
// The nth video slot shares a MediaStream with the nth audio slot, and a browser delays that audio to match the video.
// The best slot is therefore the one beside the track's own audio. Next is one beside no audio, and the last of those,
// since audio fills its slots from the first.
func (s *Subscriber) freeSlotFor(c *track.Track) *slot {
	const foreign, unused, unpaired, own, decodes = 0, 1, 2, 3, 4
	sound := track.Microphone
	if c.Source == track.Screen {
		sound = track.ScreenAudio
	}
	audio := s.audioSlots()
	var best *slot
	bestScore := -1
	for i, t := range s.slots {
		score := foreign
		switch {
		case t.occupant != nil:
			continue
		case i >= len(audio):
			score = unpaired
		case audio[i].Participant == "":
			score = unused
		case audio[i].Participant == c.Participant.ID && audio[i].Source == sound:
			score = own
		}
		later := score == unused
		if t.canDecode(c) {
			score += decodes
		}
		if score > bestScore || score == bestScore && later {
			best, bestScore = t, score
		}
	}
	return best
}

// occupy gives a slot to a track, or frees it if c is nil.
func (s *Subscriber) occupy(now time.Duration, t *slot, c *track.Track) {
	if t.occupant != nil {
		s.discardBacklog(t, false)
	}
	t.occupy(s, c)
	t.occupiedAt = now
	s.updateInterest()
}

// canDecode reports whether the client supports the track's current codec.
func (t *slot) canDecode(c *track.Track) bool {
	_, ok := t.codec(encoding.Codec(c.Codec.Load()))
	return ok
}

func (s *Subscriber) slotOf(c *track.Track) *slot {
	for _, t := range s.slots {
		if t.occupant == c {
			return t
		}
	}
	return nil
}

// publish calls changed with the current content of the slots.
func (s *Subscriber) publish() {
	seen := make([]track.Slot, 0, len(s.slots))
	for _, t := range s.slots {
		slot := track.Slot{Mid: t.plan.Mid, Kind: "video"}
		if c := t.occupant; c != nil {
			slot.Participant, slot.Source, slot.Paused = c.Participant.ID, c.Source, t.reason
			slot.Delayed = t.delayed
		}
		seen = append(seen, slot)
	}
	s.changed(seen)
}
