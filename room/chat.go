package room

import (
	"fmt"
	"time"
)

// Message is a message in the room's chat.
type Message struct {
	ID          string
	Seq         int    // per room, from 1, without gaps
	Participant string // sender's ID; they may have left since. "" if sent from outside the room
	User, Name  string // of the sender, when the message was sent
	Text        string
	Time        time.Time
}

// Chat appends a message. A non-empty nonce is a per-user idempotency key: if the user repeats it, even on another
// connection, Chat adds nothing and returns the original message and true. A nonce expires with its message. The caller
// validates the lengths of text and nonce. It fails with ErrNotFound.
func (r *Room) Chat(now time.Time, id, text, nonce string) (m Message, repeated bool, err error) {
	sender, ok := r.byID[id]
	if !ok {
		return Message{}, false, fmt.Errorf("chatting as %q: %w", id, ErrNotFound)
	}
	if _, sent := r.chat.byNonce(sender.User, nonce); !sent && r.keyChange != nil && sender.KeyPackage == "" {
		return Message{}, false, ErrOutdatedKey // nobody would decrypt it
	}
	m, repeated = r.appendMessage(
		Message{Participant: sender.ID, User: sender.User, Name: sender.Name, Text: text, Time: now},
		nonce,
	)
	return m, repeated, nil
}

// Announce appends a message from a user who is not in the room. The nonce works as in Chat.
func (r *Room) Announce(now time.Time, user, name, text, nonce string) (m Message, repeated bool) {
	return r.appendMessage(Message{User: user, Name: name, Text: text, Time: now}, nonce)
}

// appendMessage assigns an ID and a sequence number to a new message and stores it.
func (r *Room) appendMessage(m Message, nonce string) (stored Message, repeated bool) {
	if sent, ok := r.chat.byNonce(m.User, nonce); ok {
		return sent, true
	}
	m.ID, m.Seq = r.cfg.NewID(), r.chat.seq+1
	r.chat.add(m, nonce)
	return m, false
}

// History returns up to limit retained messages with after < Seq < before, oldest first; 0 means unbounded. If more
// match, it returns the oldest when after is set, for forward paging, and the newest otherwise. A negative after starts
// at the oldest retained message.
func (r *Room) History(before, after, limit int) []Message {
	first, end := max(r.chat.oldest(), min(after, r.chat.seq)+1), r.chat.seq+1
	if before > 0 {
		end = min(end, before)
	}
	if limit > 0 && end-first > limit {
		if after != 0 {
			end = first + limit
		} else {
			first = end - limit
		}
	}
	if end <= first {
		return nil
	}
	found := make([]Message, 0, end-first)
	for seq := first; seq < end; seq++ {
		found = append(found, r.chat.at(seq).message)
	}
	return found
}

// HistorySize returns the size of the retained messages in bytes, as defined by Config.HistoryBytes.
func (r *Room) HistorySize() int { return r.chat.size }

// NoHistory makes TrimHistory drop the newest message too.
const NoHistory = -1

// TrimHistory evicts the oldest messages until the rest fit in bytes. The newest is always retained.
func (r *Room) TrimHistory(bytes int) { r.chat.trim(bytes) }

// chatLog retains the newest messages, indexed by sequence number and nonce.
type chatLog struct {
	seq        int // of the newest message ever
	maxEntries int
	maxBytes   int              // 0: unlimited. The newest entry is always retained
	entries    []entry          // oldest first
	size       int              // in bytes
	nonces     map[nonceKey]int // to sequence number
}

type entry struct {
	message Message
	nonce   string
}

// entrySize is the overhead of an entry in bytes: two structs and a nonce index entry.
const entrySize = 256

// size depends only on the message, so that all replicas evict the same messages.
func (e *entry) size() int {
	m := &e.message
	return entrySize + len(m.ID) + len(m.Participant) + len(m.User) + len(m.Name) + len(m.Text) + len(e.nonce)
}

type nonceKey struct{ user, nonce string }

func newChatLog(maxEntries, maxBytes int) chatLog {
	return chatLog{maxEntries: max(maxEntries, 0), maxBytes: maxBytes, nonces: make(map[nonceKey]int)}
}

// oldest returns the seq of the oldest entry, or seq+1 if there is none.
func (l *chatLog) oldest() int { return l.seq - len(l.entries) + 1 }

// at returns the entry for seq, which must still be retained.
func (l *chatLog) at(seq int) *entry { return &l.entries[seq-l.oldest()] }

func (l *chatLog) byNonce(user, nonce string) (Message, bool) {
	seq, ok := l.nonces[nonceKey{user, nonce}]
	if !ok {
		return Message{}, false
	}
	return l.at(seq).message, true
}

func (l *chatLog) has(id string) bool {
	for i := range l.entries {
		if l.entries[i].message.ID == id {
			return true
		}
	}
	return false
}

// add appends a message, which must have the next Seq.
func (l *chatLog) add(m Message, nonce string) {
	l.seq = m.Seq
	if l.maxEntries == 0 {
		return
	}
	if len(l.entries) == l.maxEntries {
		l.drop()
	}
	l.entries = append(l.entries, entry{message: m, nonce: nonce})
	l.size += l.entries[len(l.entries)-1].size()
	if nonce != "" {
		l.nonces[nonceKey{m.User, nonce}] = m.Seq
	}
	if l.maxBytes > 0 {
		l.trim(l.maxBytes)
	}
}

// trim evicts the oldest entries down to bytes, but never the newest.
func (l *chatLog) trim(bytes int) {
	for l.size > bytes && len(l.entries) > 1 || bytes == NoHistory && len(l.entries) > 0 {
		l.drop()
	}
}

func (l *chatLog) drop() {
	oldest := &l.entries[0]
	l.size -= oldest.size()
	delete(l.nonces, nonceKey{oldest.message.User, oldest.nonce})
	*oldest = entry{} // the backing array lives until append reallocates
	l.entries = l.entries[1:]
}
