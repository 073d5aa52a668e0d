package bridge

import (
	"slices"
	"sync"
	"sync/atomic"

	"hubbub/service/media/phone/line"
	"hubbub/sfu"
	"hubbub/sfu/mix"
)

// ducking is the room's volume during a prompt.
const ducking = 0.25

// Line is the part of a line.Line that an Earpiece uses.
type Line interface {
	Status() line.Status
	Send(c line.Codec, payload []byte)
}

// Earpiece sends one caller audio every 20 ms. Listen and Close must not be called concurrently.
type Earpiece struct {
	mixers *Mixers
	line   Line
	mixer  *mixer
	speaks atomic.Bool

	// Confined to the mixer.
	participant string
	own         *downmix
	encoder     encoder

	mu      sync.Mutex
	prompts []*playback
}

// Prompt is a message to one caller.
type Prompt struct {
	Name string
	PCM  []float32 // mono at 16 kHz
	// Essential protects it from Interrupt.
	Essential bool
	// Chime leaves the room at its full volume.
	Chime bool
}

type playback struct {
	Prompt

	played int
	done   chan struct{}
}

// NewEarpiece starts sending silence. The caller must close the Earpiece.
func (ms *Mixers) NewEarpiece(l Line) *Earpiece {
	e := &Earpiece{mixers: ms, line: l, own: newDownmix()}
	e.mixer = ms.add(e, nil)
	return e
}

// Listen switches to a room in which the caller is a participant, or to silence if room is nil.
func (e *Earpiece) Listen(room *sfu.Router, participant string) {
	e.mixers.remove(e, e.mixer)
	e.participant = participant
	e.mixer = e.mixers.add(e, room)
}

// Close stops sending.
func (e *Earpiece) Close() { e.mixers.remove(e, e.mixer) }

// SetSpeaking sets whether the caller can be heard. Changing the encoder is audible, so it follows this rather than
// each pause.
func (e *Earpiece) SetSpeaking(speaks bool) { e.speaks.Store(speaks) }

// Play queues a prompt, unless one of that name is already waiting. The result is closed when it has been played or
// interrupted.
func (e *Earpiece) Play(p Prompt) <-chan struct{} {
	e.mu.Lock()
	defer e.mu.Unlock()
	if i := slices.IndexFunc(e.prompts, func(q *playback) bool { return q.Name == p.Name }); i >= 0 {
		return e.prompts[i].done
	}
	e.prompts = append(e.prompts, &playback{Prompt: p, done: make(chan struct{})})
	return e.prompts[len(e.prompts)-1].done
}

// Interrupt drops the prompts that are not essential.
func (e *Earpiece) Interrupt() { e.drop(func(p *playback) bool { return !p.Essential }) }

// Clear drops all prompts.
func (e *Earpiece) Clear() { e.drop(func(*playback) bool { return true }) }

// Withdraw drops a prompt that is no longer true.
func (e *Earpiece) Withdraw(name string) { e.drop(func(p *playback) bool { return p.Name == name }) }

func (e *Earpiece) drop(matches func(*playback) bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.prompts = slices.DeleteFunc(e.prompts, func(p *playback) bool {
		if !matches(p) {
			return false
		}
		close(p.done)
		return true
	})
}

// needsOwnMix reports whether the shared mix would be wrong for this caller. Their voice outlasts a mute by the length
// of the jitter buffer.
func (e *Earpiece) needsOwnMix(f mix.Frame) bool {
	if e.speaks.Load() ||
		slices.ContainsFunc(f, func(v mix.Voice) bool { return v.Source.Participant == e.participant }) {
		return true
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	return len(e.prompts) > 0
}

// render returns the payload of the caller's own mix.
func (e *Earpiece) render(f mix.Frame, c line.Codec) []byte {
	pcm := e.own.render(f, e.participant)
	e.addPrompt(pcm)
	return e.encoder.encode(c, pcm)
}

func (e *Earpiece) addPrompt(pcm []float32) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if len(e.prompts) == 0 {
		return
	}
	p := e.prompts[0]
	part := p.PCM[p.played:min(p.played+len(pcm), len(p.PCM))]
	volume := float32(ducking)
	if p.Chime {
		volume = 1
	}
	for i, sample := range part {
		pcm[i] = volume*pcm[i] + sample
	}
	if p.played += len(part); p.played == len(p.PCM) {
		close(p.done)
		e.prompts = slices.Delete(e.prompts, 0, 1)
	}
}
