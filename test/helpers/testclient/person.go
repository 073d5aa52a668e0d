package testclient

import (
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"hubbub/signaling/client"
	"hubbub/test/helpers/wait"
)

// Person is a test client that records all notifications. Methods starting with Must or Want fail the test on error.
type Person struct {
	*client.Client

	T      testing.TB
	At     Endpoint
	Hello  client.ConnectResult
	Joined client.JoinResult

	// Set only after joining with media.
	Media     *client.Media
	Voice     *Voice
	AudioSink *AudioSink
	VideoSink *VideoSink

	received *recorder
	dialled  chan struct{} // closed when Client is set
}

// onNotification runs on the connection's read goroutine.
func (p *Person) onNotification(n client.Notification) {
	p.received.add(n)
	var w client.Whisper
	if p.At.Acks && n.Method == "whisper" && n.Decode(&w) == nil {
		<-p.dialled
		_ = p.NotifyAck(w.ID) // a failure shows as a whisper that is not delivered
	}
}

// ID returns the participant's id.
func (p *Person) ID() string { return p.Joined.Participant.ID }

// User returns the user's id.
func (p *Person) User() string { return p.Hello.User.ID }

// MustConnect authenticates the connection.
func (p *Person) MustConnect(params client.ConnectParams) {
	p.T.Helper()
	hello, err := p.Connect(wait.Context(p.T), params)
	if err != nil {
		p.T.Fatalf("connect: %v", err)
	}
	p.Hello = hello
}

// In joins a room without media.
func (p *Person) In(room string) *Person {
	p.T.Helper()
	p.MustJoin(client.JoinParams{Room: room})
	return p
}

// MustJoin joins a room.
func (p *Person) MustJoin(params client.JoinParams) {
	p.T.Helper()
	joined, err := p.Join(wait.Context(p.T), params)
	if err != nil {
		p.T.Fatalf("%s joins %s: %v", p.Hello.User.Name, params.Room, err)
	}
	p.Joined = joined
}

// TryJoin joins a room without media and returns any error.
func (p *Person) TryJoin(room string) error {
	joined, err := p.Join(wait.Context(p.T), client.JoinParams{Room: room})
	if err == nil {
		p.Joined = joined
	}
	return err
}

// MustLeaveRoom leaves the room and stays connected.
func (p *Person) MustLeaveRoom() {
	p.T.Helper()
	if err := p.LeaveRoom(wait.Context(p.T)); err != nil {
		p.T.Fatalf("%s leaves the room: %v", p.Hello.User.Name, err)
	}
}

// MustLeave closes the connection cleanly. The server replies to the close frame before processing it, so the leave is
// complete on return only if the endpoint has Settle.
func (p *Person) MustLeave() {
	p.T.Helper()
	if err := p.Leave(); err != nil {
		p.T.Fatalf("%s leaves: %v", p.Hello.User.Name, err)
	}
	p.At.settle()
}

// MustChat sends a chat message to the room.
func (p *Person) MustChat(text string) client.ChatReceipt {
	p.T.Helper()
	r, err := p.Chat(wait.Context(p.T), text, "")
	if err != nil {
		p.T.Fatalf("%s chats: %v", p.Hello.User.Name, err)
	}
	return r
}

// MustUpdate updates the participant's state.
func (p *Person) MustUpdate(ch client.Change) client.Participant {
	p.T.Helper()
	r, err := p.Update(wait.Context(p.T), ch)
	if err != nil {
		p.T.Fatalf("%s updates: %v", p.Hello.User.Name, err)
	}
	return r
}

// MustModerate performs a moderation action.
func (p *Person) MustModerate(o client.Order) {
	p.T.Helper()
	if err := p.Moderate(wait.Context(p.T), o); err != nil {
		p.T.Fatalf("%s moderates (%s): %v", p.Hello.User.Name, o.Action, err)
	}
}

// MustCall calls any method. result may be nil.
func (p *Person) MustCall(method string, params, result any) {
	p.T.Helper()
	if err := p.Call(wait.Context(p.T), method, params, result); err != nil {
		p.T.Fatalf("%s calls %s: %v", p.Hello.User.Name, method, err)
	}
}

// ErrorCode calls a method and returns its error code, or 0 on success.
func (p *Person) ErrorCode(method string, params any) int {
	p.T.Helper()
	err := p.Call(wait.Context(p.T), method, params, nil)
	if err != nil && client.Code(err) == 0 {
		p.T.Fatalf("%s calls %s: %v", p.Hello.User.Name, method, err)
	}
	return client.Code(err)
}

// WantClosed waits until the server has closed the connection with a code.
func (p *Person) WantClosed(code int) {
	p.T.Helper()
	select {
	case <-p.Done():
	case <-time.After(wait.Timeout):
		p.T.Fatalf("the connection of %s is still open, want it closed with %d", p.Hello.User.Name, code)
	}
	if got := client.CloseCode(p.Err()); got != code {
		p.T.Fatalf("the connection of %s ended with %v, want close code %d", p.Hello.User.Name, p.Err(), code)
	}
	if e, ok := errors.AsType[*client.CloseError](p.Err()); ok && e.Reason == "" {
		p.T.Errorf("close frame %d has no reason", code)
	}
}

// WantOpen pings the server to check that the connection is open.
func (p *Person) WantOpen() {
	p.T.Helper()
	if _, err := p.Ping(wait.Context(p.T)); err != nil {
		p.T.Fatalf("the connection of %s no longer works: %v", p.Hello.User.Name, err)
	}
}

// WantState waits for a notification that a participant is "active" or "reconnecting".
func (p *Person) WantState(participant, state string) {
	p.T.Helper()
	Await(p, "participant_updated", func(e client.ParticipantEvent) bool {
		return e.Participant.ID == participant && e.Participant.State == state
	})
}

// WantLeft waits for and returns a participant's leave event.
func (p *Person) WantLeft(participant string) client.LeftEvent {
	p.T.Helper()
	return Await(p, "participant_left", func(e client.LeftEvent) bool { return e.ID == participant })
}

// Await waits for the first matching notification of a method, including those already received.
func Await[E any](p *Person, method string, match func(E) bool) E {
	p.T.Helper()
	timeout := time.After(wait.Timeout)
	for seen := 0; ; {
		all, changed := p.received.from(seen)
		for _, n := range all {
			seen++
			if n.Method != method {
				continue
			}
			if e := decode[E](p, n); match(e) {
				return e
			}
		}
		select {
		case <-changed:
		case <-timeout:
			p.T.Fatalf("%s did not receive the expected %s; received: %s", p.Hello.User.Name, method, p.received)
		}
	}
}

// Received returns all notifications of a method so far. If the endpoint can settle, none is still in flight.
func Received[E any](p *Person, method string) []E {
	p.T.Helper()
	var received []E
	for _, n := range p.Notifications() {
		if n.Method == method {
			received = append(received, decode[E](p, n))
		}
	}
	return received
}

// Notifications is like Received, for all methods.
func (p *Person) Notifications() []client.Notification {
	p.At.settle()
	all, _ := p.received.from(0)
	return all
}

func decode[E any](p *Person, n client.Notification) E {
	p.T.Helper()
	var e E
	if err := n.Decode(&e); err != nil {
		p.T.Fatal(err)
	}
	return e
}

// recorder stores a connection's notifications.
type recorder struct {
	mu      sync.Mutex
	all     []client.Notification
	changed chan struct{} // closed and replaced at each one
}

func newRecorder() *recorder { return &recorder{changed: make(chan struct{})} }

func (r *recorder) add(n client.Notification) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.all = append(r.all, n)
	close(r.changed)
	r.changed = make(chan struct{})
}

func (r *recorder) from(i int) ([]client.Notification, <-chan struct{}) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.all[i:len(r.all):len(r.all)], r.changed
}

// String formats the most recent notifications.
func (r *recorder) String() string {
	all, _ := r.from(0)
	var b strings.Builder
	for _, n := range all[max(0, len(all)-20):] {
		fmt.Fprintf(&b, "\n  %s %.300s", n.Method, n.Params)
	}
	return b.String()
}

// reasons are the stable reasons of the protocol's table of errors.
var reasons = map[int]string{
	400: "invalid", 401: "unauthorized", 403: "forbidden", 404: "not_found", 409: "conflict", 413: "too_large",
	429: "rate_limited", 480: "offline", 486: "busy", 503: "unavailable", 507: "room_full",
}

// WantError checks an error's code and reason, and that it has a message.
func WantError(t testing.TB, err error, code int) {
	t.Helper()
	e, ok := errors.AsType[*client.Error](err)
	if !ok {
		t.Errorf("got %v, want error %d", err, code)
		return
	}
	if e.Code != code || e.Reason != reasons[code] || e.Message == "" {
		t.Errorf("got error %d %q (%q), want %d %q with a message", e.Code, e.Reason, e.Message, code, reasons[code])
	}
}

var serial atomic.Int64

// Unique returns a name that is unique within the process.
func Unique(prefix string) string { return fmt.Sprintf("%s-%d", prefix, serial.Add(1)) }
