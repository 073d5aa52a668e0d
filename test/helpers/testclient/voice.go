package testclient

import (
	"encoding/binary"
	"hash/crc32"
	"slices"
	"sync"
	"testing"
	"time"

	"hubbub/signaling/client"
)

// FrameTime is the duration of an audio frame.
const FrameTime = 20 * time.Millisecond

// Loud is the audio level of speech, in -dBov.
const Loud = 20

// Voice sends uniquely tagged frames through one or more microphones. Like a real microphone's, its clock keeps running
// while it is silent.
type Voice struct {
	tag uint32

	mu          sync.Mutex
	microphones []*client.Media
	sent        []time.Time   // when each frame was sent; frames are numbered from 1
	clock       time.Duration // RTP time since the first frame
}

// NewVoice returns a voice that sends through the microphones.
func NewVoice(microphones ...*client.Media) *Voice {
	return &Voice{tag: uint32(serial.Add(1)), microphones: microphones}
}

// Into replaces the voice's microphones.
func (v *Voice) Into(microphones ...*client.Media) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.microphones = microphones
}

// Count returns the number of the newest frame.
func (v *Voice) Count() uint32 { return uint32(len(v.times())) }

// times are when the frames so far were sent.
func (v *Voice) times() []time.Time {
	v.mu.Lock()
	defer v.mu.Unlock()
	return slices.Clip(v.sent)
}

// Send sends one frame and returns its number. A microphone that is closed, or not connected yet,
// loses it.
func (v *Voice) Send(level uint8, speech bool) uint32 {
	v.mu.Lock()
	defer v.mu.Unlock()
	now := time.Now()
	v.sent = append(v.sent, now)
	number := uint32(len(v.sent))
	v.keepTime(now)
	payload := frame(v.tag, number, now)
	for _, m := range v.microphones {
		_ = m.Send(client.Frame{Payload: payload, Level: level, Voice: speech})
	}
	return number
}

// keepTime advances the microphones' clocks when they have fallen behind the real one: after a
// pause, or after a delay of the test itself.
func (v *Voice) keepTime(now time.Time) {
	if behind := now.Sub(v.sent[0]) - v.clock; behind > 4*FrameTime {
		behind = behind.Round(FrameTime)
		for _, m := range v.microphones {
			m.Pause(behind)
		}
		v.clock += behind
	}
	v.clock += FrameTime
}

// Say sends n frames in real time, and returns the number of the first.
func (v *Voice) Say(n int, level uint8, speech bool) (first uint32) {
	tick := time.NewTicker(FrameTime)
	defer tick.Stop()
	first = v.Send(level, speech)
	for range n - 1 {
		<-tick.C
		v.Send(level, speech)
	}
	return first
}

// Talk sends frames in the background until stop is called or the test ends.
func (v *Voice) Talk(t testing.TB) (stop func()) {
	t.Helper()
	done := make(chan struct{})
	var talking sync.WaitGroup
	talking.Go(func() {
		tick := time.NewTicker(FrameTime)
		defer tick.Stop()
		for {
			select {
			case <-done:
				return
			case <-tick.C:
				v.Send(Loud, true)
			}
		}
	})
	stop = sync.OnceFunc(func() {
		close(done)
		talking.Wait()
	})
	t.Cleanup(stop)
	return stop
}

// Frame payload. The server does not decode it, so only the first byte must be valid Opus.
const (
	opusTOC   = 0x78 // CELT, fullband, 20 ms, mono (RFC 6716, section 3.1)
	frameSize = 60
)

// epoch is the origin of the frames' send times.
var epoch = time.Now()

func frame(tag, number uint32, at time.Time) []byte {
	payload := append(make([]byte, 0, frameSize), opusTOC)
	payload = binary.BigEndian.AppendUint32(payload, tag)
	payload = binary.BigEndian.AppendUint32(payload, number)
	payload = binary.BigEndian.AppendUint64(payload, uint64(at.Sub(epoch)))
	payload = payload[:frameSize-4]
	return binary.BigEndian.AppendUint32(payload, crc32.ChecksumIEEE(payload))
}

// readFrame reports false for a corrupted payload.
func readFrame(payload []byte) (tag, number uint32, at time.Time, whole bool) {
	if len(payload) != frameSize ||
		binary.BigEndian.Uint32(payload[frameSize-4:]) != crc32.ChecksumIEEE(payload[:frameSize-4]) {
		return 0, 0, time.Time{}, false
	}
	sent := time.Duration(binary.BigEndian.Uint64(payload[9:]))
	return binary.BigEndian.Uint32(payload[1:]), binary.BigEndian.Uint32(payload[5:]), epoch.Add(sent), true
}
