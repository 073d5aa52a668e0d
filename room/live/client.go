package live

import (
	"hubbub/internal/quota"
	"hubbub/room"
	"hubbub/sfu"
)

// Client is a room's view of a session. Only Ended may block.
type Client interface {
	// QuotaKey is the key to which the client's rooms and their memory are charged.
	QuotaKey() quota.Key
	// Connected reports whether the session has a connection.
	Connected() bool
	// Notify queues a frame, or drops it while disconnected.
	Notify(frame []byte)
	// AcceptsBatches reports whether the client supports batched events ([Encoder.Changes]). The result never changes.
	AcceptsBatches() bool
	// Replaced closes the connection because another session took over the participant.
	Replaced()
	// Removed closes the connection because a moderator removed the participant.
	Removed()
	// LeftRoom reports that the participant left a room. It is called with the room locked.
	LeftRoom(room string, reason room.LeaveReason)
	// Ended reports that the session has permanently lost its participant. No lock is held.
	Ended()
}

// Encoder encodes notifications and responses for clients. Its methods run under the room lock, so that all clients see
// the same order, and must not block.
type Encoder interface {
	// Event, Changes, Message, Slots, Layers and BitrateExceeded encode notifications. BitrateExceeded warns a client
	// that its audio is over the room's bitrate cap, given in kbit/s.
	Event(room.Event) []byte
	Changes(Changes) []byte
	Message(room.Message) []byte
	Slots([]sfu.Slot) []byte
	Layers(sfu.Layers) []byte
	BitrateExceeded(maxKbps int) []byte
	// Participant encodes a participant for Room.
	Participant(room.Participant) []byte
	// Room appends Joined.Room to a buffer. The result depends only on the room's version.
	Room(to []byte, info room.Info, participants [][]byte) []byte
	// EncodeError encodes a command's error as JSON. The submitting node gets it as a [RefusedError].
	EncodeError(error) []byte
}

// Joined is the response to a join.
type Joined struct {
	Room        []byte // by [Encoder.Room]; valid until JoinRequest.Reply returns
	Participant room.Participant
	Answer      string     // SDP; "" without an offer
	Slots       []sfu.Slot // nil without media
	KeptMedia   bool       // see JoinRequest.KeepMedia
}

// ConflictError means that a request conflicts with the participant's current state.
type ConflictError string

func (e ConflictError) Error() string { return string(e) }

// UnavailableError is a transient failure; the request may be retried.
type UnavailableError string

func (e UnavailableError) Error() string { return string(e) }

const errOwnerUnavailable = UnavailableError("owner node is unavailable")

// RefusedError is an error from a remote owner node, encoded by [Encoder.EncodeError].
type RefusedError []byte

func (e RefusedError) Error() string { return "rejected by the owner node: " + string(e) }

// CloseListener is a Client that distinguishes the closing of its room from its own removal.
type CloseListener interface {
	// RoomClosed is called instead of Removed.
	RoomClosed()
}

// endForRemoval ends a client's session. order is nil unless a moderation request has removed it.
func endForRemoval(c Client, order *room.ModerationRequest) {
	if listener, ok := c.(CloseListener); ok && order != nil && order.Closing {
		listener.RoomClosed()
	} else {
		c.Removed()
	}
}
