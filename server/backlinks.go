package server

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"sync/atomic"

	"hubbub/api/wire"
	"hubbub/room"
	"hubbub/room/live"
	"hubbub/service/chat/conversation"
	"hubbub/service/chat/whisper"
	"hubbub/service/integration/bots"
	"hubbub/service/media/agent"
	"hubbub/service/voice/call"
	"hubbub/service/voice/roomcatalog"
	"hubbub/signaling"
)

// backlinks are all dependencies of a service on one that is built later. Keep them few: the compiler cannot check
// their order.
type backlinks struct {
	// Rooms and the hub exist before the services that they consult. They do so only for a client or another node.
	sessions   late[*signaling.Sessions]
	catalog    late[*roomcatalog.Catalog]
	listenLink late[func(room string) (stored room.BroadcastStatus, suspended string)]
	waiting    late[func(room string) room.BroadcastStatus]
	recorder   late[live.Recorder] // set to nil if this node does not record
	// Messages and calls exist before the push notifications about them.
	notifier  late[conversation.Notifier]
	reachable late[func(ctx context.Context, user string) (name string, reachable bool)]
	// Messages exist before the list of online users, whom they can mention.
	onlineUsers late[func(ctx context.Context) ([]string, error)]

	privacyChanged   event[[]string] // with the users whose blocks or status changed
	remoteChanged    event[string]   // with the user whose remote-control token changed
	userErased       event[string]   // with the user whose connections must end
	userLeft         event[departure]
	seatChanged      event[*live.Seat]
	retentionChanged event[struct{}]
	callChanged      event[call.Call]
	ringChanged      event[call.Call]
	membersDeparted  event[formerMembers]
	messageSent      event[bots.Message]
}

// departure is a user who has left a room.
type departure struct{ room, user string }

// formerMembers are users who have left a group chat, or were removed.
type formerMembers struct {
	conversation string
	users        []string
}

// late is a value that New sets after handing out the means to get it. It is safe for concurrent use.
type late[T any] struct{ value atomic.Pointer[T] }

func (l *late[T]) set(value T) { l.value.Store(&value) }

func (l *late[T]) isSet() bool { return l.value.Load() != nil }

// get panics if the value is not set yet, which is a fault in the order of New.
func (l *late[T]) get() T {
	value := l.value.Load()
	if value == nil {
		panic(fmt.Sprintf("server: %v is used before it is built", reflect.TypeFor[T]()))
	}
	return *value
}

// event passes values from a service to those that are built later, if any. Subscribers miss what is emitted before
// they exist, when the server has no clients yet. emit may be called concurrently, but subscribe only by New.
type event[T any] struct{ subscribers atomic.Pointer[[]func(T)] }

func (e *event[T]) subscribe(f func(T)) {
	e.subscribers.Store(new(append(slices.Clone(e.all()), f)))
}

// emit calls the subscribers in order, on the caller's goroutine.
func (e *event[T]) emit(value T) {
	for _, f := range e.all() {
		f(value)
	}
}

func (e *event[T]) all() []func(T) {
	if all := e.subscribers.Load(); all != nil {
		return *all
	}
	return nil
}

// These services need more of a client's connection than online.Conn has, and assert it at run time.
var (
	_ agent.Conn   = (*wire.Conn)(nil)
	_ whisper.Conn = (*wire.Conn)(nil)
)
