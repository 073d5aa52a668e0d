package testclient

import (
	"slices"
	"testing"

	"hubbub/signaling/client"
	"hubbub/test/helpers/wait"
)

// MustRing calls a user, failing the test on error.
func (p *Person) MustRing(user, media string) client.Call {
	p.T.Helper()
	c, err := p.Ring(wait.Context(p.T), user, media)
	if err != nil {
		p.T.Fatalf("%s calls %s: %v", p.Hello.User.Name, user, err)
	}
	return c
}

// MustAccept answers a call, once it rings.
func (p *Person) MustAccept(call string) client.Call {
	p.T.Helper()
	return p.answer(call, true)
}

// MustDecline refuses a call, once it rings.
func (p *Person) MustDecline(call string) client.Call {
	p.T.Helper()
	return p.answer(call, false)
}

func (p *Person) answer(call string, accept bool) client.Call {
	p.T.Helper()
	Await(p, "call", func(e client.CallEvent) bool { return e.Call.ID == call })
	c, err := p.Answer(wait.Context(p.T), call, accept)
	if err != nil {
		p.T.Fatalf("%s answers: %v", p.Hello.User.Name, err)
	}
	return c
}

// MustHangUp ends a call.
func (p *Person) MustHangUp(call string) client.Call {
	p.T.Helper()
	c, err := p.HangUp(wait.Context(p.T), call)
	if err != nil {
		p.T.Fatalf("%s hangs up: %v", p.Hello.User.Name, err)
	}
	return c
}

// WantCall waits for the last of these call states and checks that exactly these were received, in order.
func (p *Person) WantCall(call string, states ...string) {
	p.T.Helper()
	Await(p, "call",
		func(e client.CallEvent) bool { return e.Call.ID == call && e.Call.State == states[len(states)-1] })
	p.WantOpen() // flushes earlier notifications
	var received []string
	for _, e := range Received[client.CallEvent](p, "call") {
		if e.Call.ID == call {
			received = append(received, e.Call.State)
		}
	}
	if !slices.Equal(received, states) {
		p.T.Errorf("%s received the states %v, want %v", p.Hello.User.Name, received, states)
	}
}

// MustWhisper sends a whisper to a user, and returns "delivered" or "stored".
func (p *Person) MustWhisper(user, text string) (status string) {
	p.T.Helper()
	r, err := p.Whisper(wait.Context(p.T), user, text, "")
	if err != nil {
		p.T.Fatalf("%s whispers: %v", p.Hello.User.Name, err)
	}
	return r.Status
}

// ReceivedWhispers returns the texts of all whispers received on this connection.
func (p *Person) ReceivedWhispers() []string {
	p.T.Helper()
	var texts []string
	for _, w := range Received[client.Whisper](p, "whisper") {
		texts = append(texts, w.Text)
	}
	return texts
}

// WantWhispers waits for whispers, and checks that these are all, in this order.
func (p *Person) WantWhispers(texts ...string) {
	p.T.Helper()
	wait.Until(p.T, p.Hello.User.Name+" gets their whispers",
		func() bool { return len(p.ReceivedWhispers()) >= len(texts) })
	p.WantOpen() // flushes any extra whisper
	if got := p.ReceivedWhispers(); !slices.Equal(got, texts) {
		p.T.Errorf("%s (%s) received %q, want %q", p.Hello.User.Name, p.Hello.Node, got, texts)
	}
}

// MustAck acknowledges the i-th whisper received.
func (p *Person) MustAck(i int) {
	p.T.Helper()
	if err := p.Ack(wait.Context(p.T), Received[client.Whisper](p, "whisper")[i].ID); err != nil {
		p.T.Error(err)
	}
}

// MustOpenConversation finds or creates a conversation.
func (p *Person) MustOpenConversation(params client.OpenParams) client.Conversation {
	p.T.Helper()
	c, err := p.OpenConversation(wait.Context(p.T), params)
	if err != nil {
		p.T.Fatalf("%s opens a conversation: %v", p.Hello.User.Name, err)
	}
	return c
}

// MustPost posts a message, which must be persisted immediately.
func (p *Person) MustPost(conversation, text string, mentions ...string) client.PostReceipt {
	p.T.Helper()
	r, err := p.Post(wait.Context(p.T), client.PostParams{Conversation: conversation, Text: text, Mentions: mentions})
	if err != nil || r.Pending != "" {
		p.T.Fatalf("%s posts: %+v, %v", p.Hello.User.Name, r, err)
	}
	return r
}

// WantPost waits for a message with this text.
func (p *Person) WantPost(text string) client.Post {
	p.T.Helper()
	return Await(p, "post", func(e client.PostEvent) bool { return e.Post.Text == text }).Post
}

// MustMakeRoom creates a persistent room.
func (p *Person) MustMakeRoom(name string, s client.RoomSettings) client.LastingRoom {
	p.T.Helper()
	made, err := p.MakeRoom(wait.Context(p.T), name, s)
	if err != nil {
		p.T.Fatalf("%s creates the room %s: %v", p.Hello.User.Name, name, err)
	}
	return made
}

// Reader connects a user with conversations enabled.
func (p Endpoint) Reader(t testing.TB, user string) *Person {
	t.Helper()
	return p.Connect(t, client.ConnectParams{Token: Token(t, user, nil), Conversations: true})
}
