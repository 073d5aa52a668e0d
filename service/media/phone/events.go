package phone

import (
	"encoding/json"

	"hubbub/api/online"
	"hubbub/api/wire"
	"hubbub/cluster/rpc"
)

// The states of an outgoing call, and the reasons for its end. The values are part of the protocol.
const (
	stateCalling, stateAnswered, stateJoined, stateEnded = "calling", "answered", "joined", "ended"

	reasonBusy, reasonNoAnswer, reasonUnknownNumber, reasonFailed = "busy", "no_answer", "unknown_number", "failed"
	reasonDeclined, reasonRefused, reasonCanceled, reasonLeft     = "declined", "refused", "canceled", "left"
)

// callObject is a PhoneCall of the protocol: a call that a host has placed.
type callObject struct {
	ID   string `json:"id"`
	Room string `json:"room"`
	// The number as it was dialed.
	Number string `json:"number"`
	// After `answered`, the person is asked to press 1 to join.
	State string `json:"state" enum:"calling,answered,joined,ended"`
	// Why the call has ended. `declined` includes not pressing 1, and `refused` means that the room did not let them in.
	Reason string `json:"reason,omitempty" enum:"busy,no_answer,unknown_number,failed,declined,refused,canceled,left"`
}

// The state of a call that this user has placed has changed. It may arrive before the response to `call_phone`.
const noticeCall wire.Notice[callObject] = "phone_call"

// userEvent carries a notification to the nodes of one user.
type userEvent struct {
	User  string          `json:"user"`
	Frame json.RawMessage `json:"frame"`
}

func (q dialRequest) object(state, reason string) callObject {
	return callObject{ID: q.ID, Room: q.To.Room, Number: q.Number, State: state, Reason: reason}
}

func (s *Service) notify(q dialRequest, state, reason string) {
	s.events.Publish([]string{q.By}, userEvent{q.By, noticeCall.Frame(q.object(state, reason))})
}

// subscribe delivers the notifications about calls to this node's clients.
func subscribe(hub *online.Hub) *online.Topic[userEvent] {
	return online.Subscribe(hub, kindCallEvent, rpc.Momentary, func(e userEvent) {
		for _, c := range hub.Of(e.User) {
			c.Send(online.NoSender, e.Frame)
		}
	})
}
