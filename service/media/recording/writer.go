package recording

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"sync"
	"time"

	"hubbub/api/identity"
	"hubbub/room"
	"hubbub/room/live"
	"hubbub/service/chat/files/filedb"
	"hubbub/service/media/recording/recorddb"
	"hubbub/sfu"
	"hubbub/sfu/opus/oggopus"
)

const (
	// maxPending limits the bytes buffered for the database, a few minutes of audio. Further packets are dropped and
	// counted.
	maxPending = 2 << 20
	// maxSpeakers bounds the tracks that a node adds to a recording. One address may have half of them.
	maxSpeakers           = 100
	maxSpeakersPerAddress = maxSpeakers / 2
	// maxSources bounds the cache of speaker numbers, to which each rejoin adds.
	maxSources = 10_000
)

// writer buffers the audio of this node's participants in a recorded room.
type writer struct {
	room.Recording

	room   string
	id     string
	began  time.Time // by this node's clock
	tap    *sfu.Tap
	lookup participantLookup
	// languageOf returns the language that a participant speaks. It is nil unless the recording gets a transcript.
	languageOf func(id string) string

	collecting sync.Mutex     // guards the next four
	sources    map[source]int // speaker numbers; 0: left out
	speakers   map[trackKey]int
	byAddress  map[string]int    // counts speakers
	callers    map[source]string // the names of phone callers, which hosts can change

	mu      sync.Mutex
	pending []byte // not yet persisted
	lost    int    // packets dropped by a full buffer
	number  int    // of the next chunk
	wrote   time.Time
	failing bool      // the last write failed; write loop only
	ended   time.Time // zero until then
	reason  live.RecordingEnd
}

// source identifies a participant's audio track.
type source struct {
	participant string
	kind        sfu.Source
}

// participantLookup returns a participant of the room, and their address.
type participantLookup func(id string) (p room.Participant, address string, here bool)

func newWriter(name string, r room.Recording, tap *sfu.Tap, lookup participantLookup) *writer {
	now := time.Now()
	return &writer{
		Recording: r,
		room:      name,
		id:        fmt.Sprintf("%012x%s", now.UnixMilli(), rand.Text()[:8]),
		tap:       tap,
		lookup:    lookup,
		began:     now.Add(-max(0, now.Sub(r.Since))), // with a monotonic reading, which Since may lack
		sources:   make(map[source]int),
		speakers:  make(map[trackKey]int),
		byAddress: make(map[string]int),
		callers:   make(map[source]string),
	}
}

// collect drains the tap.
func (w *writer) collect() {
	w.collecting.Lock()
	defer w.collecting.Unlock()
	languages := make(map[string]string)
	w.tap.Drain(func(s sfu.TapPacket) {
		if s.Source != sfu.Microphone && s.Source != sfu.ScreenAudio {
			return
		}
		if _, known := languages[s.Participant]; !known && w.languageOf != nil {
			languages[s.Participant] = w.languageOf(s.Participant)
		}
		if number := w.speakerOf(source{s.Participant, s.Source}); number != 0 {
			w.add(number, s, languages[s.Participant])
		}
	})
	w.renameCallers()
}

// renameCallers declares a phone caller again once a host has named them, so that the whole track has that name.
func (w *writer) renameCallers() {
	for from, name := range w.callers {
		p, _, here := w.lookup(from.participant)
		if !here {
			delete(w.callers, from)
			continue
		}
		who := speaker{user: identity.User{ID: p.User, Name: p.Name}}
		w.mu.Lock()
		if p.Name != name && len(w.pending) < maxPending {
			w.callers[from], w.pending = p.Name, appendSpeaker(w.pending, w.speakers[who.key()], who)
		}
		w.mu.Unlock()
	}
}

// speakerOf returns the speaker number of a source, or 0 if it is left out. A user who rejoins is the
// same speaker, under whichever name.
func (w *writer) speakerOf(from source) int {
	number, known := w.sources[from]
	if known {
		return number
	}
	p, address, here := w.lookup(from.participant)
	if !here {
		return 0
	}
	who := speaker{identity.User{ID: p.User, Name: p.Name}, from.kind == sfu.ScreenAudio}
	number, known = w.speakers[who.key()]
	if !known && len(w.speakers) < maxSpeakers && w.byAddress[address] < maxSpeakersPerAddress {
		number = len(w.speakers) + 1
		w.speakers[who.key()] = number
		w.byAddress[address]++
		w.mu.Lock()
		w.pending = appendSpeaker(w.pending, number, who)
		w.mu.Unlock()
	}
	if number != 0 && identity.IsPhoneID(p.User) {
		w.callers[from] = p.Name
	}
	if len(w.sources) >= maxSources {
		clear(w.sources)
	}
	w.sources[from] = number
	return number
}

func (w *writer) add(speaker int, s sfu.TapPacket, language string) {
	arrival := max(0, int64(s.Arrival.Sub(w.began)*oggopus.Rate/time.Second))
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.pending)+len(s.Payload) > maxPending {
		w.lost++
		return
	}
	w.pending = appendTiming(w.pending, timing{
		stream: s.Stream, sequence: s.Sequence, timestamp: s.Timestamp,
		silent: s.Silent, music: s.Music, ingest: s.Ingest, language: language,
	})
	w.pending = appendPacket(w.pending, speaker, arrival, s.Payload)
}

// end marks the writer as ended.
func (w *writer) end(reason live.RecordingEnd, at time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.ended, w.reason = cmp.Or(w.ended, at), reason
}

func (w *writer) endedAt() time.Time {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.ended
}

// cause returns why the whole recording ended, or "" if it may continue.
func (w *writer) cause(now time.Time) string {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case !w.ended.IsZero() && w.reason == live.Stopped:
		return filedb.EndStopped
	case !w.ended.IsZero() && w.reason == live.Emptied:
		return filedb.EndEmpty
	case now.Sub(w.began) >= MaxLength:
		return filedb.EndLong
	}
	return ""
}

// next returns the pending chunk and whether a write is due. Call written once it is persisted.
func (w *writer) next(now time.Time, last bool) (p recorddb.Chunk, due bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	p = recorddb.Chunk{
		Recording: w.ID,
		At:        max(0, now.Sub(w.began)),
		Writer:    w.id,
		Number:    w.number,
		Last:      last,
		Content:   w.pending,
	}
	return p, len(w.pending) > 0 || last || now.Sub(w.wrote) >= heartbeatInterval
}

// written drops a persisted chunk from the buffer and returns the packets lost since the last call.
func (w *writer) written(p recorddb.Chunk, now time.Time) (lost int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.pending = append([]byte(nil), w.pending[len(p.Content):]...)
	w.number++
	w.wrote = now
	lost, w.lost = w.lost, 0
	return lost + w.tap.Lost()
}
