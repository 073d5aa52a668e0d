package cluster

import (
	"context"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"hubbub/signaling/client"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// acknowledged is an acknowledged message or whisper, which must not be lost.
type acknowledged struct {
	id   string
	text string
	to   string // of a whisper

	seq     int   // of a message
	resent  bool  // so each side of a partition may have it under its own ID
	unsaved *node // the sender's node, if no second node had the message
}

// startChatting sends chat messages continuously, through all faults, until stopSending.
func (p *person) startChatting(pause time.Duration) {
	p.keepSending(pause, &p.sentMessages, func(ctx context.Context, text string) (acknowledged, error) {
		s := p.seat()
		r, err := s.Chat(ctx, text, text)
		if err != nil {
			return acknowledged{}, err
		}
		p.chat.addOwn(r)
		a := acknowledged{id: r.ID, seq: r.Seq, text: text}
		if r.Unsaved {
			a.unsaved = s.node
		}
		return a, nil
	})
}

// whisperTo whispers to a user continuously until stopSending.
func (p *person) whisperTo(to *person, pause time.Duration) {
	p.keepSending(pause, &p.sentWhispers, func(ctx context.Context, text string) (acknowledged, error) {
		r, err := p.seat().Whisper(ctx, to.user, text, text)
		return acknowledged{id: r.ID, text: text, to: to.user}, err
	})
}

// keepSending sends messages and records the acknowledged ones. It retries each, with its text as the nonce, until it
// succeeds. The last one may or may not have been accepted.
func (p *person) keepSending(
	pause time.Duration, kept *[]acknowledged, send func(context.Context, string) (acknowledged, error),
) {
	done := make(chan struct{})
	var running sync.WaitGroup
	running.Go(func() {
		for text, resent := testclient.Unique(p.user), false; ; {
			ctx, cancel := context.WithTimeout(context.Background(), wait.Timeout)
			a, err := send(ctx, text)
			cancel()
			a.resent, resent = resent, err != nil
			if err == nil {
				p.mu.Lock()
				*kept, text = append(*kept, a), testclient.Unique(p.user)
				p.mu.Unlock()
			} else if code := client.Code(err); code != 0 && code != client.CodeUnavailable &&
				code != client.CodeConflict {
				p.recordError("%v", err)
				return
			}
			select {
			case <-done:
				return
			case <-time.After(pause):
			}
		}
	})
	p.quiet = append(p.quiet, func() { close(done); running.Wait() })
}

// stopSending stops the senders and waits for requests in flight.
func stopSending(all ...*person) {
	for _, p := range all {
		for _, quiet := range p.quiet {
			quiet()
		}
		p.quiet = nil
	}
}

// written returns the client's acknowledged messages.
func (p *person) written() []acknowledged {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.sentMessages)
}

// wantWritten waits until each client has this many more acknowledged messages.
func wantWritten(t *testing.T, messages int, all ...*person) {
	t.Helper()
	before := make(map[*person]int)
	for _, p := range all {
		before[p] = len(p.written())
	}
	for _, p := range all {
		wait.Until(t, p.user+" has written", func() bool { return len(p.written()) >= before[p]+messages })
	}
}

// wantAllWhispers stops the senders and checks that every acknowledged whisper was delivered once and in order.
func wantAllWhispers(t *testing.T, all ...*person) {
	t.Helper()
	stopSending(all...)
	total := 0
	for _, from := range all {
		total += len(from.sentWhispers)
		texts := make(map[string][]string)
		for _, a := range from.sentWhispers {
			texts[a.to] = append(texts[a.to], a.text)
		}
		for _, to := range all {
			want := texts[to.user]
			poll(wait.Timeout, func() bool { return len(to.shownOf(from, want)) >= len(want) })
			assert.Equal(t, want, to.shownOf(from, want), "whispers of %s that were shown to %s", from.user, to.user)
		}
	}
	assert.NotZero(t, total, "no whispers were sent")
}

// shownOf lists, in order, the whispers that p received from a sender. One that was sent
// but not acknowledged may or may not have arrived.
func (p *person) shownOf(from *person, sent []string) (texts []string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, w := range p.shown {
		if w.From.ID == from.user && slices.Contains(sent, w.Text) {
			texts = append(texts, w.Text)
		}
	}
	return texts
}
