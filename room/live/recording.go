package live

import (
	"cmp"
	"context"
	"time"

	"hubbub/room"
	"hubbub/room/replica"
	"hubbub/sfu"
)

// Recorder receives the audio of local participants in recorded rooms. Its methods run under the room lock and must not
// block.
type Recorder interface {
	// Begin reports a recording in a local room. r.Since uses this node's clock if the node saw the recording start.
	Begin(room string, r room.Recording, tap *sfu.Tap)
	// End reports that no more audio follows. at is earlier than now if the room has been empty since.
	End(r room.Recording, reason RecordingEnd, at time.Time)
}

// RecordingEnd is the reason why a recording ended on this node.
type RecordingEnd int

// Values of RecordingEnd.
const (
	Elsewhere RecordingEnd = iota // no local participants remain; the recording may continue on other nodes
	Stopped                       // the recording was stopped
	Emptied                       // the room ended
)

// recorded is the recording last reported to the Recorder.
type recorded struct {
	room.Recording

	tap       *sfu.Tap
	emptyAt   time.Time // when the last participant left, or zero
	following bool      // the node had a replica at the last syncRecording
}

// maxStartDelay is how long after a recording's start, by the owner node's clock, a node may learn of it and still use
// that moment as the start. It allows for clock skew.
const maxStartDelay = 2 * time.Second

// syncRecording opens or closes the audio tap to match the room's recording state. The room must be locked.
func (r *liveRoom) syncRecording() {
	var now room.Recording
	if r.isActive() {
		now = r.replica.Room().Recording()
		if r.replica.Room().Len() > 0 && now.ID == r.recorded.ID {
			r.recorded.emptyAt = time.Time{}
		} else if r.replica.Room().Len() == 0 && r.recorded.emptyAt.IsZero() {
			r.recorded.emptyAt = time.Now()
		}
	}
	following := r.recorded.following
	r.recorded.following = r.isActive()
	// A follower that arrives in an empty room has no audio, and its part would only lengthen the recording.
	arrivesInEmptyRoom := r.recorded.ID == "" && now.ID != "" && r.replica.Room().Len() == 0 && !r.core().Owns()
	if now.ID == r.recorded.ID || arrivesInEmptyRoom {
		return
	}
	recorder := r.rooms.cfg.Recorder()
	if recorder == nil {
		r.recorded.Recording = now
		return
	}
	if r.recorded.ID != "" {
		r.recorded.tap.Close()
		reason := Stopped
		if !r.recorded.emptyAt.IsZero() {
			reason = Emptied // its last participant has not returned
		}
		if !r.isActive() {
			reason = Elsewhere
			if r.core().Owns() {
				reason = Emptied
			}
		}
		recorder.End(r.recorded.Recording, reason, cmp.Or(r.recorded.emptyAt, time.Now()))
	}
	r.recorded = recorded{Recording: now, following: r.isActive()}
	if now.ID != "" {
		if following && time.Since(now.Since) <= maxStartDelay {
			now.Since = time.Now()
		}
		r.recorded.tap = r.router.Tap()
		recorder.Begin(r.name, now, r.recorded.tap)
	}
}

// Recording returns the active recording of the session's room, or the zero value.
func (s *Seat) Recording() (now room.Recording) {
	// Outside of a room, there is none.
	_ = s.read(func(_ room.Participant, model *room.Room) { now = model.Recording() })
	return now
}

// Record starts recording the session's room. Participants have been notified when it returns.
func (s *Seat) Record(ctx context.Context, r room.Recording) error {
	return s.execute(ctx, replica.Command{Kind: replica.Record, Recording: &r}, nil)
}

// StopRecording ends a recording of the session's room.
func (s *Seat) StopRecording(ctx context.Context, id string) error {
	return s.execute(ctx, replica.Command{Kind: replica.StopRecording, Recording: &room.Recording{ID: id}}, nil)
}

// StopRecording ends a recording if the room is open on this node. It does not wait for the outcome.
func (rs *Rooms) StopRecording(name, id string) {
	r := rs.find(name)
	if r == nil {
		return
	}
	r.do(func() {
		if !r.ended && r.replica != nil {
			r.post(&request{command: replica.Command{Kind: replica.StopRecording, Recording: &room.Recording{ID: id}}})
		}
	})
}

// Participant returns a participant of a room on this node, and their address as in
// [room.JoinRequest].
func (rs *Rooms) Participant(name, id string) (p room.Participant, origin string, here bool) {
	rs.read(name, func(state *replica.Replica) {
		p, here = state.Room().Participant(id)
		origin, _ = state.Room().Origin(id)
	})
	return p, origin, here
}
