package roomsim

import (
	"fmt"
	"slices"

	"hubbub/room"
)

// Result is what a script has done.
type Result struct {
	// Played is the script with names in place of random choices.
	Played Script
	// Outcome describes the healed room, one fact per line.
	Outcome []string
	// Err is the first broken guarantee.
	Err error
}

func (w *world) outcome() []string {
	for _, n := range w.running() {
		if node := w.Inspect(n); node.Owns && node.Replica != nil {
			return slices.Concat(w.describeUsers(node.Replica.Room()), describeRoom(node.Replica.Room()))
		}
	}
	return []string{"the room has ended"}
}

func (w *world) describeUsers(model *room.Room) (lines []string) {
	for _, s := range w.current {
		if s == nil {
			continue
		}
		user := s.Who.User
		p, isSeated := model.ByUser(user)
		switch {
		case !isSeated:
			lines = append(lines, user+" is not in the room")
		case p.State == room.Reconnecting:
			lines = append(lines, user+" is reconnecting")
		case p.Muted:
			lines = append(lines, user+" is in the room", user+" is muted")
		default:
			lines = append(lines, user+" is in the room")
		}
	}
	return lines
}

func describeRoom(model *room.Room) (lines []string) {
	s := model.Export()
	for _, d := range s.Rules.Decisions {
		if d.State == room.StateBanned && d.User != "" {
			lines = append(lines, d.User+" is banned")
		}
	}
	if s.Rules.Locked {
		lines = append(lines, "the room is locked")
	}
	lines = append(lines, fmt.Sprint("messages: ", len(s.Messages)))
	if len(s.Broadcast.Keys) > 0 {
		lines = append(lines, fmt.Sprint("stream keys and listen links: ", len(s.Broadcast.Keys)))
	}
	return lines
}
