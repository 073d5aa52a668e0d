package live

import (
	"context"

	"hubbub/internal/quota"
	"hubbub/room"
	"hubbub/sfu"
)

// Transcriber turns the speech of local participants into captions.
type Transcriber interface {
	// Begin reports that a local room is being transcribed. It runs under the room lock and must not block.
	Begin(*Transcription)
}

// Transcription is one period in which a room's state says that it is transcribed. Each node transcribes only its own
// participants, so they are notified before any audio is in the Tap. It is safe for concurrent use.
type Transcription struct {
	Tap *sfu.Tap

	room   *liveRoom
	ctx    context.Context
	cancel context.CancelFunc
}

// Context is done when the transcription has ended.
func (t *Transcription) Context() context.Context { return t.ctx }

// Speaker returns a local participant, and the key that their client's quotas are charged to.
func (t *Transcription) Speaker(id string) (p room.Participant, key quota.Key, here bool) {
	r := t.room
	r.mu.Lock()
	defer r.mu.Unlock()
	m := r.members[id]
	if m == nil || r.replica == nil {
		return p, key, false
	}
	p, here = r.replica.Room().Participant(id)
	return p, m.seat.client.QuotaKey(), here
}

// Send sends a caption to the viewers on all nodes, unless the transcription has ended.
func (t *Transcription) Send(c Caption) {
	r := t.room
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.captioning.transcription == t {
		r.relayCaption(c, r.rooms.self)
	}
}

// syncTranscription opens or closes the speech tap to match the room's state. The room must be locked.
func (r *liveRoom) syncTranscription() {
	transcriber, running := r.rooms.cfg.Transcriber, r.captioning.transcription
	if transcriber == nil {
		return
	}
	switch wanted := r.replica != nil && !r.ended && r.replica.Room().Captions().Transcribing; {
	case wanted && running == nil:
		t := &Transcription{Tap: r.router.SpeechTap(), room: r}
		t.ctx, t.cancel = context.WithCancel(r.rooms.ctx)
		r.captioning.transcription = t
		transcriber.Begin(t)
	case !wanted && running != nil:
		running.Tap.Close()
		running.cancel()
		r.captioning.transcription = nil
	}
}
