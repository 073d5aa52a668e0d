package agent

import (
	"sync"
	"time"

	"github.com/gorilla/websocket"

	"hubbub/api/wire"
	"hubbub/internal/quota"
	"hubbub/internal/task"
	"hubbub/room"
	"hubbub/sfu"
	"hubbub/sfu/codec"
	"hubbub/sfu/mix"
)

const (
	// maxQueued limits the audio that waits to be played, in bytes.
	maxQueued = wire.MaxBinary
	// maxCatchUp is the number of frames that are made up for after the process was stalled.
	maxCatchUp = 5
	// A greeting waits for connectTime frames after the caller has joined, and, if they are on this node, for settleTime
	// after their media has connected.
	connectTime, settleTime = 50, 15
)

// The values of audioDroppedEvent.Reason.
const whileMuted, outsideRoom, queueFull = "muted", "not_in_room", "queue_full"

// stream is the audio of one connection. It is safe for concurrent use.
type stream struct {
	format   openAudioParams
	conn     Conn
	seat     Seat
	quotaKey quota.Key

	mu     sync.Mutex
	visit  *visit // nil outside a room
	played int    // bytes, in earlier visits
	odd    []byte // half a sample: HTTP responses, which bots pass on, are split at any byte. Only clear drops it
}

// visit is an agent's stay in one room. Nothing carries over to the next room. stream.mu guards it.
type visit struct {
	peer     *sfu.Peer
	self     string // the participant's ID
	feed     *sfu.Feed
	mixer    *mix.Mixer
	hearing  *hearing
	voice    *voice
	finished chan struct{}
	// held counts down the frames for which a greeting waits until the other party of a call can hear it.
	held int
}

// enter starts the audio of the room that the session has joined.
func (st *stream) enter(tasks *task.Group) {
	st.exit(nil)
	self, err := st.seat.Participant()
	peer := st.seat.Peer()
	if peer == nil || err != nil {
		if st.seat.Room() != "" { // otherwise it has been removed or replaced already
			st.fail()
		}
		return
	}
	v := &visit{
		peer: peer, self: self.ID, feed: peer.Router().OpenFeed(), mixer: mix.New(codec.NewDecoder),
		hearing: newHearing(st.format, st.conn, st.seat), voice: newVoice(st.format.SendRate, peer.Inject),
		finished: make(chan struct{}),
	}
	if room.IsCall(st.seat.Room()) {
		v.held = connectTime
	}
	st.mu.Lock()
	defer st.mu.Unlock()
	st.visit = v
	tasks.Go(func() { st.run(v) })
}

// exit ends a visit, or with nil the current one.
func (st *stream) exit(v *visit) {
	st.mu.Lock()
	defer st.mu.Unlock()
	if st.visit == nil || v != nil && v != st.visit {
		return
	}
	v, st.visit = st.visit, nil
	close(v.finished)
	v.feed.Close()
	v.hearing.end()
	st.played += v.voice.played
	st.drop(len(v.voice.queue), outsideRoom)
}

// fail makes the agent reconnect.
func (st *stream) fail() {
	st.conn.Close(wire.Status{Code: websocket.CloseInternalServerErr, Text: "the audio has failed"})
}

// run is the clock of a visit. It ends with the visit, and so at the latest with the connection.
func (st *stream) run(v *visit) {
	defer func() {
		if st.seat.Peer() == v.peer && !isClosed(v.finished) { // after a panic, here or in the peer
			st.fail()
		}
		st.exit(v)
	}()
	start, ticker := time.Now(), time.NewTicker(codec.FrameDuration)
	defer ticker.Stop()
	for frames := 0; ; {
		select {
		case <-v.finished:
			return
		case <-v.peer.Done():
			return
		case <-ticker.C:
		}
		due := int(time.Since(start) / codec.FrameDuration)
		for frames < due {
			skipped := max(due-maxCatchUp-frames, 0)
			st.tick(v, skipped)
			frames += skipped + 1
		}
	}
}

// tick moves 20 ms of audio in each direction. skipped counts the frames before it that are not made up for.
func (st *stream) tick(v *visit, skipped int) {
	st.mu.Lock()
	defer st.mu.Unlock()
	if v != st.visit || isClosed(v.peer.Done()) {
		return
	}
	if !v.peer.IsPublishing() {
		st.dropUnforwarded(v.voice.clear())
	}
	if v.held > 0 && len(st.seat.Participants()) > 1 {
		if v.held--; v.peer.Router().IsConnecting() {
			v.held = max(v.held, settleTime)
		}
	}
	if v.held == 0 && v.voice.tick() {
		st.conn.Send(noticePlayed.Frame(audioPlayedEvent{st.millis(st.played + v.voice.played)}))
	}
	if v.voice.refused {
		st.refuse("loud noise, as from MP3, floats or big-endian samples")
	}
	hears := func(s mix.Source) bool { return s.Participant != v.self && !v.peer.Ignores(s.Participant) }
	v.feed.Supply(v.mixer, func(p mix.Packet) {
		if hears(p.Source) {
			v.mixer.Push(p)
			v.held = 0
		}
	})
	v.hearing.missed += skipped
	v.hearing.send(v.mixer.Next(), hears)
}

// receive queues a binary frame of the agent.
func (st *stream) receive(frame []byte) {
	st.mu.Lock()
	defer st.mu.Unlock()
	if container := containerOf(frame); container != "" {
		st.refuse(container)
		return
	}
	if len(st.odd) > 0 {
		frame = append(st.odd, frame...)
	}
	whole := len(frame) - len(frame)%sampleBytes
	frame, st.odd = frame[:whole], append([]byte(nil), frame[whole:]...)
	switch v := st.visit; {
	case v == nil:
		st.drop(len(frame), outsideRoom)
	case !v.peer.IsPublishing():
		st.dropUnforwarded(len(frame))
	case len(v.voice.queue)+len(frame) > maxQueued:
		st.drop(len(frame), queueFull)
	default:
		v.voice.add(frame)
	}
}

func (st *stream) clear() clearAudioResult {
	st.mu.Lock()
	defer st.mu.Unlock()
	st.odd = nil
	if st.visit == nil {
		return clearAudioResult{Played: st.millis(st.played)}
	}
	cleared := st.visit.voice.clear()
	return clearAudioResult{Played: st.millis(st.played + st.visit.voice.played), Cleared: st.millis(cleared)}
}

// refuse closes the connection, because the rest of what it sends would be played as noise.
func (st *stream) refuse(found string) {
	st.conn.Close(wire.Status{
		Code: websocket.CloseUnsupportedData,
		Text: "audio must be raw 16-bit little-endian mono PCM, but this is " + found,
	})
}

// drop reports bytes of audio that are not played.
func (st *stream) drop(bytes int, reason string) {
	if bytes > 0 {
		st.conn.Send(noticeDropped.Frame(audioDroppedEvent{st.millis(bytes), reason}))
	}
}

// dropUnforwarded is drop for a peer that is not publishing. A room also stops that just before it removes a participant.
func (st *stream) dropUnforwarded(bytes int) {
	switch {
	case bytes == 0:
	case st.seat.IsStaying():
		st.drop(bytes, whileMuted)
	default:
		st.drop(bytes, outsideRoom)
	}
}

// millis returns the duration of bytes of the agent's audio.
func (st *stream) millis(bytes int) int { return bytes / sampleBytes * 1000 / st.format.SendRate }

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}
