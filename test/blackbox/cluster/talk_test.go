package cluster

import (
	"context"
	"maps"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/testclient"
	"hubbub/test/wait"
)

// acknowledged is an acknowledged message or whisper, which must not be lost.
type acknowledged struct {
	id   string
	seq  int // of a message
	text string
	to   string // of a whisper
}

// startChatting sends chat messages continuously, through all faults, until stopSending.
func (p *person) startChatting(pause time.Duration) {
	p.keepSending(pause, &p.sentMessages, func(ctx context.Context, text string) (acknowledged, error) {
		r, err := p.seat().Chat(ctx, text, text)
		return acknowledged{id: r.ID, seq: r.Seq, text: text}, err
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
		for text := testclient.Unique(p.user); ; {
			ctx, cancel := context.WithTimeout(context.Background(), wait.Timeout)
			a, err := send(ctx, text)
			cancel()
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

// written returns the client's acknowledged messages and those that it received.
func (p *person) written() (posted []acknowledged, notified map[int]client.Message) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.sentMessages), maps.Clone(p.chat)
}

// wantWritten waits until each client has this many acknowledged messages.
func wantWritten(t *testing.T, messages int, all ...*person) {
	t.Helper()
	for _, p := range all {
		wait.Until(t, p.user+" has written", func() bool { posted, _ := p.written(); return len(posted) >= messages })
	}
}

// history reads a room's whole chat over the person's connection, oldest first.
func (p *person) history(t *testing.T) []client.Message {
	t.Helper()
	var all []client.Message
	for before := 0; before != 1; before = all[0].Seq { // 0: from the newest on
		page, err := p.seat().History(wait.Context(t), client.HistoryParams{Before: before, Limit: 200})
		require.NoError(t, err, "%s requests the history", p.user)
		if len(page) == 0 {
			break
		}
		all = append(page, all...)
	}
	return all
}

// wantSameChat stops the senders and checks that all have the same history: numbered from 1 without gaps or duplicates,
// with every acknowledged message exactly once under its acknowledged number.
func wantSameChat(t *testing.T, all ...*person) {
	t.Helper()
	stopSending(all...)
	var posted []acknowledged
	newest := 0
	for _, p := range all {
		own, _ := p.written()
		for _, a := range own {
			posted, newest = append(posted, a), max(newest, a.seq)
		}
	}
	// A message is acknowledged once two nodes have it. The others follow shortly.
	var reference []client.Message
	wait.Until(t, "the history is complete",
		func() bool { reference = all[0].history(t); return len(reference) >= newest })
	require.NotEmpty(t, reference, "no messages were sent")
	byText := make(map[string]client.Message)
	for i, m := range reference {
		require.Equal(t, i+1, m.Seq, "sequence number in the history")
		assert.Zero(t, byText[m.Text], "message %d is duplicated", m.Seq)
		byText[m.Text] = m
	}
	for _, a := range posted {
		m := byText[a.text]
		assert.Equal(t, acknowledged{id: m.ID, seq: m.Seq, text: m.Text}, a,
			"the history versus the acknowledged messages")
	}
	for _, p := range all {
		history := p.history(t)
		assert.True(t, slices.Equal(reference[:min(len(history), len(reference))], history), "%s has the history %+v",
			p.node().name, history)
		_, notified := p.written()
		for _, m := range notified {
			assert.Equal(t, byText[m.Text], m, "messages that %s (%s) received", p.user, p.node().name)
		}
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
