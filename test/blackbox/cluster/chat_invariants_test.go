package cluster

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/wait"
)

// wantSameChat stops the senders and checks that all have the same history, in which every message has the ID and the
// sequence number of its acknowledgement and its notifications.
func wantSameChat(t *testing.T, all ...*person) {
	t.Helper()
	byText := wantOneHistory(t, func(*node) bool { return false }, all)
	for _, p := range all {
		written := p.written()
		for i, a := range written {
			m := byText[a.text]
			assert.True(t, a.id == m.ID && a.seq == m.Seq, "the history has %+v for %+v", m, a)
			written[i].unsaved = nil
		}
		p.setWritten(written)
		_, notified := p.chat.state()
		for _, m := range notified {
			assert.Equal(t, byText[m.Text], m, "messages that %s (%s) received", p.user, p.node().name)
		}
	}
}

// wantMergedChat is like wantSameChat after a freeze or a partition, which may renumber messages. The unsaved messages
// of a lost node may be missing. Later checks expect the messages as they are now.
func wantMergedChat(t *testing.T, isLost func(*node) bool, all ...*person) {
	t.Helper()
	byText := wantOneHistory(t, isLost, all)
	for _, p := range all {
		var kept []acknowledged
		for _, a := range p.written() {
			if m, ok := byText[a.text]; ok {
				assert.True(t, a.id == m.ID || a.resent, "the history has %+v for %+v", m, a)
				kept = append(kept, acknowledged{id: m.ID, seq: m.Seq, text: m.Text})
			}
		}
		p.setWritten(kept)
		p.chat.forgetNotifications()
	}
}

// wantOneHistory stops the senders and waits until all nodes and clients have the same history: numbered from 1 without
// gaps, with every acknowledged message exactly once. It returns the messages by their text, which is unique.
func wantOneHistory(t *testing.T, isLost func(*node) bool, all []*person) map[string]client.Message {
	t.Helper()
	stopSending(all...)
	var history []client.Message
	var byText map[string]client.Message
	var problem error
	// A message is acknowledged once two nodes have it. The others follow shortly.
	poll(wait.Timeout, func() bool {
		history, byText = all[0].history(t), make(map[string]client.Message)
		for _, m := range history {
			byText[m.Text] = m
		}
		for _, p := range all {
			for _, a := range p.written() {
				if _, ok := byText[a.text]; !ok && (a.unsaved == nil || !isLost(a.unsaved)) {
					problem = fmt.Errorf("%s lacks the acknowledged message %+v", all[0].node().name, a)
					return false
				}
			}
			if problem = p.chatDiffers(t, history); problem != nil {
				return false
			}
		}
		return true
	})
	require.NoError(t, problem)
	require.NotEmpty(t, history, "no messages were sent")
	for i, m := range history {
		require.Equal(t, i+1, m.Seq, "sequence number in the history")
		assert.Equal(t, byText[m.Text], m, "a message is duplicated")
	}
	return byText
}

// chatDiffers reports how the history of the person's node or the person's list differs from a history. The list may
// lack messages from before the join, and an own one whose response was lost.
func (p *person) chatDiffers(t *testing.T, history []client.Message) error {
	t.Helper()
	if own := p.history(t); !slices.Equal(history, own) {
		return fmt.Errorf("%s has the history %+v, want %+v", p.node().name, own, history)
	}
	list, _ := p.chat.state()
	if len(list) > len(history) {
		return fmt.Errorf("%s (%s) shows %d messages of %d", p.user, p.node().name, len(list), len(history))
	}
	for _, m := range history {
		id, shown := list[m.Seq]
		if id != m.ID && (shown || m.User.ID != p.user && m.Time > p.seat().Joined.Participant.JoinedAt) {
			return fmt.Errorf("%s (%s) shows %q in place of %+v", p.user, p.node().name, id, m)
		}
	}
	return nil
}

func (p *person) setWritten(messages []acknowledged) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.sentMessages = messages
}
