package replication

import (
	"maps"
	"time"

	"hubbub/room"
	"hubbub/room/replica"
)

// noteRecordedLeavers remembers who may return to a recording.
func (l *leader) noteRecordedLeavers(events []room.Event) {
	if l.latest.Room().Recording().ID == "" {
		l.leavers = nil
		return
	}
	for _, e := range events {
		if e.Kind != room.Left {
			continue
		}
		maps.DeleteFunc(l.leavers, func(_ string, at time.Time) bool { return l.now.Sub(at) > recordingGrace })
		if l.leavers == nil {
			l.leavers = make(map[string]time.Time)
		}
		l.leavers[e.Participant.User] = l.now
	}
}

// endsRecording reports whether a command brings somebody new into an empty room that is still recorded. The recording
// waits only for those who were in it, since a room may serve one customer after another.
func (l *leader) endsRecording(c replica.Command) bool {
	model := l.latest.Room()
	if c.Kind != replica.Join || c.Join == nil || model.Len() > 0 || model.Recording().ID == "" {
		return false
	}
	_, returns := l.leavers[c.Join.Request.User]
	return !returns && model.Admissible(c.Join.Request) == nil
}
