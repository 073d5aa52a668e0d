package caller

import "hubbub/room"

// Seat is a session's room membership. It is safe for concurrent use, and comparable: each session has one seat for
// life. No method waits for the network, but all except Connected and Notify take the room's lock.
//
// A service that needs more declares its own interface, and a function in its configuration that converts to it. The
// compiler checks that conversion in package server, and archlint refuses type assertions.
type Seat interface {
	// Room returns the name of the current room, or "".
	Room() string
	// RoomWith returns the current room's name if the user is in it too, or "".
	RoomWith(user string) string
	// Participant returns the session's participant. It fails outside a room.
	Participant() (room.Participant, error)
	// Participants returns everyone in the current room.
	Participants() []room.Participant
	// Encrypted reports whether the current room is end-to-end encrypted.
	Encrypted() bool
	// MayInvite reports whether the current room lets all participants invite.
	MayInvite() bool
	// Rules returns the current room's rules. It fails outside a room.
	Rules() (room.Rules, error)
	// Connected reports whether the session has a connection.
	Connected() bool
	// Notify queues a frame for the client, or drops it while the session is disconnected.
	Notify(frame []byte)
}
