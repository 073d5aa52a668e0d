package call

import (
	"context"

	"hubbub/api/identity"
	"hubbub/api/online"
	"hubbub/api/wire"
	"hubbub/room"
)

// RingObject is a Ring of the protocol: one user's invitation to another to join a room now.
type RingObject struct {
	ID   string        `json:"id"`
	From identity.User `json:"from"`
	To   identity.User `json:"to"`
	// The room that `from` is in. `to` accepts the ring by joining it.
	Room string `json:"room"`
	// The display name of a persistent room or a group chat.
	Title string `json:"title,omitempty"`
	// The group chat whose call this is.
	Conversation string `json:"conversation,omitempty"`
	// The first 5 participants when it began to ring, and how many there were.
	People       []identity.User `json:"people"`
	Participants int             `json:"participants"`
	// Set in a proposal: `from` and `to` are in a call, and `from` wants to add this user. See `approve_ring`.
	Adds *identity.User `json:"adds,omitempty"`
	// Starts as `ringing`, and ends in one of the other states.
	State string `json:"state" enum:"ringing,accepted,declined,cancelled,missed"`
	// When it stops ringing, in Unix milliseconds.
	ExpiresAt int64 `json:"expiresAt"`
}

// RingResult is a response or notification about one ring.
type RingResult struct {
	Ring RingObject `json:"ring"`
}

// A ring's state changed. Sent to all devices of both users.
const noticeRing wire.Notice[RingResult] = "ring"

// ringStateOf returns a ring's state as clients know it.
func ringStateOf(c Call) State {
	if c.State == Ended {
		return Accepted
	}
	return c.State
}

func ringObjectOf(c Call) RingObject {
	conversation, _ := room.GroupChatOf(c.Room)
	return RingObject{
		ID:           c.ID,
		From:         identity.User{ID: c.From, Name: c.FromName},
		To:           identity.User{ID: c.To, Name: c.ToName},
		Room:         c.Room,
		Title:        c.Invitation.Title,
		Conversation: conversation,
		People:       c.Invitation.People,
		Participants: c.Invitation.Participants,
		Adds:         c.Invitation.Adds,
		State:        string(ringStateOf(c)),
		ExpiresAt:    c.Expires.UnixMilli(),
	}
}

func ringFrameFor(_ *online.Client, c Call) []byte {
	if c.State == Accepted { // the table inserts this step before Ended
		return nil
	}
	return noticeRing.Frame(RingResult{ringObjectOf(c)})
}

// Begin reads a client's rings. The result subscribes it to them like [Calls.Begin], and does not wait.
func (rs *Rings) Begin(ctx context.Context, to *online.Client) (subscribe func(reply func([]RingObject))) {
	found, _ := rs.ringing.load(ctx, to.User)
	return func(reply func([]RingObject)) {
		rs.ringing.subscribe(to, found, func(active []Call) {
			var objects []RingObject
			for _, c := range active {
				objects = append(objects, ringObjectOf(c))
			}
			reply(objects)
		})
	}
}
