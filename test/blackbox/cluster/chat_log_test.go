package cluster

import (
	"context"
	"maps"
	"slices"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/internal/task"
	"hubbub/signaling/client"
	"hubbub/test/helpers/wait"
)

// chatLog is a client's list of messages across its connections, maintained as docs/protocol/rooms.md specifies.
type chatLog struct {
	stale chan struct{} // signaled when the client must fetch the history

	mu       sync.Mutex
	list     map[int]string   // message IDs by sequence number
	recent   []client.Message // added since the last fetch began
	notified []client.Message
	merges   int
}

func newChatLog() *chatLog {
	return &chatLog{stale: make(chan struct{}, 1), list: make(map[int]string)}
}

func (l *chatLog) invalidate() { task.Wake(l.stale) }

// receive adds the message of a notification.
func (l *chatLog) receive(m client.Message) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.notified = append(l.notified, m)
	l.add(m)
}

// addOwn adds a message that the client has sent, of which it is not notified.
func (l *chatLog) addOwn(r client.ChatReceipt) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.add(client.Message{ID: r.ID, Seq: r.Seq})
}

// add appends a message. One that leaves a gap or contradicts the list invalidates it.
func (l *chatLog) add(m client.Message) {
	l.recent = append(l.recent, m)
	switch {
	case l.list[m.Seq] == m.ID:
	case m.Seq == len(l.list)+1 && !slices.Contains(slices.Collect(maps.Values(l.list)), m.ID):
		l.list[m.Seq] = m.ID
	default:
		l.invalidate()
	}
}

// setMerges takes the merge counter of a snapshot.
func (l *chatLog) setMerges(merges int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if merges != l.merges {
		l.merges = merges
		l.invalidate()
	}
}

// refetch replaces the list with the history and the messages that arrive meanwhile.
func (l *chatLog) refetch(s *seat) error {
	l.mu.Lock()
	l.recent = nil
	l.mu.Unlock()
	history, err := s.history()
	if err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	clear(l.list)
	for _, m := range history {
		l.list[m.Seq] = m.ID
	}
	for _, m := range slices.Clone(l.recent) {
		l.add(m)
	}
	return nil
}

// state returns the list, and all notifications so far.
func (l *chatLog) state() (list map[int]string, notified []client.Message) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return maps.Clone(l.list), slices.Clone(l.notified)
}

func (l *chatLog) wasNotified(id string) bool {
	_, notified := l.state()
	return slices.ContainsFunc(notified, func(m client.Message) bool { return m.ID == id })
}

// forgetNotifications drops those from before a merge, whose sequence numbers are outdated.
func (l *chatLog) forgetNotifications() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.notified = nil
}

// maintainChat fetches the history whenever the list is stale. If the connection breaks, the next one fetches it.
func (p *person) maintainChat() {
	for {
		select {
		case <-p.leaving:
			return
		case <-p.chat.stale:
			poll(wait.Timeout, func() bool {
				return client.Code(p.chat.refetch(p.seat())) != client.CodeUnavailable || p.isLeaving()
			})
		}
	}
}

// history reads a room's whole chat, oldest first.
func (s *seat) history() (all []client.Message, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), wait.Timeout)
	defer cancel()
	for before := 0; before != 1; before = all[0].Seq { // 0: from the newest on
		page, err := s.History(ctx, client.HistoryParams{Before: before, Limit: 200})
		if err != nil || len(page) == 0 {
			return all, err
		}
		all = append(page, all...)
	}
	return all, nil
}

// history reads a room's whole chat over the person's current connection.
func (p *person) history(t *testing.T) []client.Message {
	t.Helper()
	all, err := p.seat().history()
	require.NoError(t, err, "%s requests the history", p.user)
	return all
}
