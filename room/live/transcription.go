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
	Begin(Transcription)
}

// Transcription is one period in which a room's state says that it is transcribed. Each node transcribes only its own
// participants, so they are notified before any audio is in the Tap. It is safe for concurrent use.
type Transcription interface {
	// Tap returns the queue of the local participants' audio.
	Tap() *sfu.Tap
	// Context is done when the transcription has ended.
	Context() context.Context
	// Speaker returns a participant whose media is on this node, and the key that their quotas are charged to. It takes
	// the room lock.
	Speaker(id string) (p room.Participant, key quota.Key, here bool)
	// Setting returns the room's language and vocabulary, and up to n of its participants. It takes the room lock.
	Setting(n int) (room.Speech, []room.Participant)
	// Send sends a caption to the viewers on all nodes, unless the transcription has ended. It takes the room lock.
	Send(Caption)
}

// transcription implements Transcription.
type transcription struct {
	tap    *sfu.Tap
	room   *liveRoom
	ctx    context.Context
	cancel context.CancelFunc
}

func (t *transcription) Tap() *sfu.Tap { return t.tap }

func (t *transcription) Context() context.Context { return t.ctx }

func (t *transcription) Speaker(id string) (p room.Participant, key quota.Key, here bool) {
	r := t.room
	r.mu.Lock()
	defer r.mu.Unlock()
	p, here = r.replica.Room().Participant(id)
	if m := r.members[id]; m != nil {
		return p, m.seat.client.QuotaKey(), here
	}
	return p, quota.Key{User: p.User}, here // their session has moved to another node, and their media follows
}

func (t *transcription) Setting(n int) (room.Speech, []room.Participant) {
	r := t.room
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.replica.Room().Info().Speech, r.replica.Room().First(n)
}

func (t *transcription) Send(c Caption) {
	r := t.room
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.features.captions.transcription == t {
		r.features.captions.relay(c, r.rooms.self)
	}
}

// syncTranscription opens or closes the speech tap to match the room's state. The room must be locked.
func (cs *captioning) syncTranscription() {
	r := cs.room
	transcriber, running := r.rooms.cfg.Transcriber, cs.transcription
	if transcriber == nil {
		return
	}
	switch wanted := r.isActive() && r.replica.Room().NeedsTranscription(); {
	case wanted && running == nil:
		t := &transcription{tap: r.router.SpeechTap(), room: r}
		t.ctx, t.cancel = context.WithCancel(r.rooms.ctx)
		cs.transcription = t
		transcriber.Begin(t)
	case !wanted && running != nil:
		running.tap.Close()
		running.cancel()
		cs.interruptUtterances()
		cs.transcription = nil
	}
}
