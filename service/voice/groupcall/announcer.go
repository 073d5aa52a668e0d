package groupcall

import (
	"context"
	"sync"

	"hubbub/api/identity"
	"hubbub/api/online"
	"hubbub/api/wire"
	"hubbub/cluster/rpc"
	"hubbub/room"
)

// kindChanged is the event that a group chat's call has other participants. It exists since node.GroupCalls.
const kindChanged = "group call"

// callObject is a GroupCall of the protocol: the call of a group chat.
type callObject struct {
	Conversation string `json:"conversation"`
	// The room to `join`.
	Room string `json:"room"`
	// The participants, in join order. Empty once the call is over.
	People []identity.User `json:"people"`
}

// callEvent is a GroupCallEvent of the protocol: the present state of a group chat's call.
type callEvent struct {
	Call callObject `json:"call"`
}

// A group chat's call has begun, changed its participants or ended. Sent to the members' clients that connect with
// `conversations`.
const noticeCall wire.Notice[callEvent] = "group_call"

func describe(ctx context.Context, rooms Rooms, id string) (callObject, error) {
	name := room.OfGroupChat(id)
	inside, err := rooms.Participants(ctx, name)
	return callObject{Conversation: id, Room: name, People: inside}, err
}

// change names a call and who may know of it. It has no participants: events of several nodes arrive in any order.
type change struct {
	Conversation string   `json:"conversation"`
	Members      []string `json:"members"`
}

// announcer sends the members of a group chat the state of its call. For each call, one goroutine at a time reads that
// state and sends it, so the last notification is current.
type announcer struct {
	cfg     Config
	ctx     context.Context
	changes *online.Topic[change]

	mu sync.Mutex
	// waiting has an entry for each call that has a goroutine: its next change, or nil.
	waiting map[string]*change
}

func newAnnouncer(ctx context.Context, cfg Config) *announcer {
	a := &announcer{cfg: cfg, ctx: ctx, waiting: make(map[string]*change)}
	a.changes = online.Subscribe(cfg.Hub, kindChanged, rpc.Momentary, a.receive)
	return a
}

// publish does not block.
func (a *announcer) publish(id string, members []string) {
	a.changes.Publish(members, change{Conversation: id, Members: members})
}

func (a *announcer) receive(c change) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if _, isRunning := a.waiting[c.Conversation]; !isRunning {
		a.cfg.Tasks.Go(func() { a.run(c.Conversation) })
	}
	a.waiting[c.Conversation] = &c
}

func (a *announcer) run(id string) {
	for c := a.take(id); c != nil; c = a.take(id) {
		a.send(*c)
	}
}

// take returns a call's next change. With nil, the call's goroutine must end.
func (a *announcer) take(id string) *change {
	a.mu.Lock()
	defer a.mu.Unlock()
	next := a.waiting[id]
	if next == nil {
		delete(a.waiting, id)
	} else {
		a.waiting[id] = nil
	}
	return next
}

func (a *announcer) send(c change) {
	ctx, cancel := context.WithTimeout(a.ctx, workTimeout)
	defer cancel()
	call, err := describe(ctx, a.cfg.Rooms, c.Conversation)
	if err != nil {
		a.cfg.Log.Debug("failed to read a group call", "err", err) // clients repeat group_calls
		return
	}
	frame := noticeCall.Frame(callEvent{call})
	for _, user := range c.Members {
		for _, client := range a.cfg.Hub.Of(user) {
			if client.ReadsConversations {
				client.Send(online.NoSender, frame)
			}
		}
	}
}
