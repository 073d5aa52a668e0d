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

// maxStartDelay is how long after a recording's start, by the owner node's clock, a node may learn of it and still use
// that moment as the start. It allows for clock skew.
const maxStartDelay = 2 * time.Second

// recording is a room's recording state on this node. Guarded by the room lock.
type recording struct {
	room *liveRoom

	reported  room.Recording // to the Recorder, last
	tap       *sfu.Tap
	emptyAt   time.Time // when the last participant left, or zero
	wasActive bool      // the room was at the last sync
}

// sync opens or closes the audio tap to match the room's state.
func (rec *recording) sync() {
	r := rec.room
	var now room.Recording
	if r.isActive() {
		now = r.replica.Room().Recording()
		rec.noteEmptiness(now)
	}
	sawStart := rec.wasActive && time.Since(now.Since) <= maxStartDelay
	rec.wasActive = r.isActive()
	if now.ID == rec.reported.ID || rec.arrivesInEmptyRoom() {
		return
	}
	recorder := r.rooms.cfg.Recorder()
	if recorder != nil && rec.reported.ID != "" {
		rec.tap.Close()
		recorder.End(rec.reported, rec.endReason(), cmp.Or(rec.emptyAt, time.Now()))
	}
	rec.reported, rec.tap, rec.emptyAt = now, nil, time.Time{}
	if recorder != nil && now.ID != "" {
		if sawStart {
			now.Since = time.Now()
		}
		rec.tap = r.router.Tap()
		recorder.Begin(r.name, now, rec.tap)
	}
}

func (rec *recording) noteEmptiness(now room.Recording) {
	switch isEmpty := rec.room.replica.Room().Len() == 0; {
	case !isEmpty && now.ID == rec.reported.ID:
		rec.emptyAt = time.Time{}
	case isEmpty && rec.emptyAt.IsZero():
		rec.emptyAt = time.Now()
	}
}

// arrivesInEmptyRoom reports whether this node is a follower whose part would have no audio, and only lengthen the file.
func (rec *recording) arrivesInEmptyRoom() bool {
	r := rec.room
	return rec.reported.ID == "" && r.replica.Room().Len() == 0 && !r.core().Owns()
}

func (rec *recording) endReason() RecordingEnd {
	switch r := rec.room; {
	case !r.isActive() && !r.core().OwnedLast():
		return Elsewhere
	case !r.isActive() || !rec.emptyAt.IsZero():
		return Emptied
	}
	return Stopped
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
