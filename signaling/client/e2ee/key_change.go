package e2ee

import (
	"crypto/ecdh"
	"crypto/rand"
	"encoding/binary"
	"slices"
)

// The formats of a key change are in docs/protocol/key-change.md.
const (
	keyChangePurpose = "key change"
	keyChangeEpoch   = 1
	kindKeyHistory   = 0xff
	numberSize       = 8
	historyHeader    = 1 + numberSize
	historyEntry     = numberSize + keySize
	maxReplacedKeys  = 16
	// maxFollowed limits the changes that are remembered, which an older connection may still show.
	maxFollowed = 8
)

// KeyChange is the keyChange of a room's state.
type KeyChange struct{ By, KeyPackage, Commit, History string }

// Proposal is a key change that the server has not accepted yet.
type Proposal struct {
	KeyChange

	KeyID, NewKeyID string
}

// roomKeys are a room's current key and the replaced ones.
type roomKeys struct {
	room, key string
	used      map[string]bool // never returned to
	followed  []string        // commits and histories
	history   keyHistory
}

type keyHistory struct {
	createdAt int64         // the room's
	keys      []replacedKey // newest first
}

type replacedKey struct {
	key     string
	lastSeq int64    // of the last message that it may open
	keys    *keyring // nil until needed
}

// Key returns the room's current key.
func (g *Group) Key() string { return g.roomKeys.key }

// Propose makes a new key for this client, which is user, and those members who can follow a change and whom include
// accepts. It returns their users. lastSeq is that of the newest message received. ok is false unless this client is a
// member.
func (g *Group) Propose(
	user string, createdAt, lastSeq int64, include func(user string) bool,
) (p Proposal, recipients []string, ok bool) {
	self := g.member(g.keys.id)
	if self == nil {
		return p, nil, false
	}
	members := []member{*self}
	for _, m := range g.members {
		if m.id != self.id && m.check == NameVerified && m.known.declaration.capabilities&CanChangeKey != 0 &&
			include(m.User) {
			members, recipients = append(members, m), append(recipients, m.User)
		}
	}
	p.By, p.Commit = user, g.keys.commit(keyChangePurpose, keyChangeEpoch, members)
	p.KeyID, p.KeyPackage = g.JoinParams(user)
	own, _ := g.keys.openCommit(keyChangePurpose, keyChangeEpoch, p.Commit, members)
	next := g.keyringOf(encode(own.secret))
	replaced := append([]replacedKey{{key: g.Key(), lastSeq: lastSeq}}, g.replacedKeys(createdAt)...)
	p.NewKeyID, p.History = next.keyID, next.sealHistory(keyHistory{createdAt, replaced})
	return p, recipients, true
}

// Follow reports whether the group has the key that a change has set, after taking it from the change if necessary. It
// then has a new key pair, and needs a new key package. If the result is false, stop using the group.
func (g *Group) Follow(c KeyChange) bool {
	k, name := &g.roomKeys, c.Commit+" "+c.History
	if slices.Contains(k.followed, name) {
		return true
	}
	history, ok := g.keys.openHistory(c.History)
	if !ok {
		if history, ok = g.takeKey(c); !ok {
			g.setKeyring(g.keys) // forgets the epochs
			return false
		}
	}
	for _, replaced := range history.keys {
		k.used[replaced.key] = true
	}
	k.history, k.followed = history, append(k.followed[max(0, len(k.followed)-maxFollowed+1):], name)
	return true
}

func (g *Group) takeKey(c KeyChange) (keyHistory, bool) {
	author, ok := g.keys.verify(c.By, decode(c.KeyPackage))
	if !ok {
		return keyHistory{}, false
	}
	opened, ok := g.keys.openCommit(keyChangePurpose, keyChangeEpoch, c.Commit, []member{author})
	key := encode(opened.secret)
	if !ok || g.roomKeys.used[key] {
		return keyHistory{}, false
	}
	next := g.keyringOf(key)
	history, ok := next.openHistory(c.History)
	if !ok {
		return keyHistory{}, false
	}
	if len(history.keys) > 0 && history.keys[0].key == g.Key() {
		history.keys[0].keys = g.keys // with its key pair, which text whispers need
	}
	g.roomKeys.key, g.roomKeys.used[key] = key, true
	g.setKeyring(next)
	return history, true
}

// ReadEarlierChat is [Group.ReadChat] for a message from before a key change, given its seq and the room's createdAt.
func (g *Group) ReadEarlierChat(e Envelope, createdAt, seq int64) (Message, bool) {
	current, replaced := g.keys, g.replacedKeys(createdAt)
	defer func() { g.keys = current }()
	for i := range replaced {
		r := &replaced[i]
		if seq > r.lastSeq {
			continue
		}
		if r.keys == nil {
			r.keys = g.keyringOf(r.key)
		}
		g.keys = r.keys
		if m, ok := g.ReadChat(e); ok {
			return m, true
		}
	}
	return Message{}, false
}

// replacedKeys returns none for a room that was opened again, which numbers its messages from 1.
func (g *Group) replacedKeys(createdAt int64) []replacedKey {
	if g.roomKeys.history.createdAt != createdAt {
		return nil
	}
	return g.roomKeys.history.keys
}

// keyringOf returns a keyring with a new key pair. The key must have the right size.
func (g *Group) keyringOf(key string) *keyring {
	return must(newKeyring(key, g.roomKeys.room, must(ecdh.P256().GenerateKey(rand.Reader))))
}

func (k *keyring) sealHistory(h keyHistory) string {
	content := binary.BigEndian.AppendUint64([]byte{kindKeyHistory}, uint64(h.createdAt))
	for _, r := range h.keys[:min(len(h.keys), maxReplacedKeys)] {
		content = append(binary.BigEndian.AppendUint64(content, uint64(r.lastSeq)), decode(r.key)...)
	}
	nonce := random(nonceSize)
	return encode(k.chat.Seal(slices.Clone(nonce), nonce, content, []byte(keyChangePurpose)))
}

// openHistory returns false unless it was made for this keyring's room key.
func (k *keyring) openHistory(sealed string) (h keyHistory, ok bool) {
	content, ok := openWithNonce(k.chat, decode(sealed), keyChangePurpose)
	if !ok || len(content)%historyEntry != historyHeader || content[0] != kindKeyHistory {
		return h, false
	}
	h.createdAt = int64(binary.BigEndian.Uint64(content[1:]))
	for entry := range slices.Chunk(content[historyHeader:], historyEntry) {
		h.keys = append(h.keys,
			replacedKey{key: encode(entry[numberSize:]), lastSeq: int64(binary.BigEndian.Uint64(entry))})
	}
	h.keys = h.keys[:min(len(h.keys), maxReplacedKeys)]
	return h, true
}
