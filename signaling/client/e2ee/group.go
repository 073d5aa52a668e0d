package e2ee

import (
	"crypto/ecdh"
	"crypto/rand"
	"fmt"
	"slices"
	"time"
)

const (
	// turn is the time between the turns of two members to rotate the keys.
	turn = time.Second
	// switchDelay lets the others receive a new epoch before we send under it.
	switchDelay = 500 * time.Millisecond
	// grace is how long a replaced epoch is decrypted, and how long we send under one with a departed member.
	grace     = 10 * time.Second
	maxEpochs = 32
	// fullTurns is the number of turns after which they get ever shorter, so that all of them come within twice as
	// many, well before grace.
	fullTurns = 4
)

// Room is the part of a room's state that the key agreement needs.
type Room struct {
	Participants []Participant // in join order
	Epoch        int           // 0 if there is no commit
	Commit       string
}

// Participant is an entry of the room's roster.
type Participant struct {
	User, KeyPackage string
	Active           bool // not reconnecting
	Name             string
	Declaration      string // the attribute [DeclarationAttribute]
	CSRC             uint32
}

// Rotation is the params of rotate_keys.
type Rotation struct {
	Epoch  int    `json:"epoch"`
	Commit string `json:"commit"`
}

type knownEpoch struct {
	epoch

	keys                              map[uint64]frameKey
	receivedAt, replacedAt, exposedAt time.Time
	expired                           bool
}

func (e *knownEpoch) key(keyID uint64) frameKey {
	key, ok := e.keys[keyID]
	if !ok {
		key = deriveFrameKey(e.secret, keyID)
		e.keys[keyID] = key
	}
	return key
}

// Group is one client's keys in one encrypted room. It has its own key pair, and lasts across reconnects. It is not
// safe for concurrent use.
type Group struct {
	roomKeys roomKeys
	keys     *keyring
	verified map[Participant]*member // nil if invalid; the keys have only User and KeyPackage
	members  []member                // in join order

	current    Rotation    // the room's commit
	latest     *knownEpoch // nil if we cannot decrypt current
	outdatedAt time.Time   // since when current has not matched the members
	epochs     []*knownEpoch
	sending    *knownEpoch
	counter    uint64         // never restarts, so no commit can make us reuse a nonce
	csrcs      map[uint32]int // how many participants have each
	replay     replayWindows

	own                ownName
	capabilities       Capabilities
	sequence           uint32 // of our last declaration
	known              map[knownKey]*known
	messages, captions seenNonces
}

// NewGroup creates the keys for joining a room. It fails with [ErrInvalidKey].
func NewGroup(key, room string) (*Group, error) {
	private, err := ecdh.P256().GenerateKey(rand.Reader)
	if err != nil {
		return nil, fmt.Errorf("generating a key pair: %w", err)
	}
	keys, err := newKeyring(key, room, private)
	if err != nil {
		return nil, err
	}
	return &Group{
		keys: keys, capabilities: CanChangeKey,
		roomKeys: roomKeys{room: room, key: key, used: map[string]bool{key: true}},
	}, nil
}

// setKeyring continues as a newcomer under another room key. The keyring must have a new key pair.
func (g *Group) setKeyring(keys *keyring) {
	g.drop(func(*knownEpoch) bool { return true })
	g.keys, g.verified, g.members, g.current, g.latest, g.outdatedAt = keys, nil, nil, Rotation{}, nil, time.Time{}
}

// JoinParams returns the keyId and keyPackage of a join by this user.
func (g *Group) JoinParams(user string) (keyID, keyPackage string) {
	return g.keys.keyID, encode(g.keys.keyPackage(user))
}

// CanSend reports whether there is a key to send with.
func (g *Group) CanSend() bool { return g.sending != nil }

// Update brings the keys in line with the room. Call it after each change, and at next unless that is zero. If rotate
// is set, it is this client's turn to send a [Group.Rotation].
func (g *Group) Update(now time.Time, room Room) (rotate bool, next time.Time) {
	rank := g.verify(room.Participants)
	if keys := (Rotation{room.Epoch, room.Commit}); keys != g.current {
		g.receive(now, keys)
	}
	next = earliest(g.chooseSending(now), g.expire(now))
	next = earliest(next, g.checkNames(now, room.Participants))
	if g.latest != nil && g.isPrivate(g.latest) && len(g.latest.members) == len(g.members) {
		g.outdatedAt = time.Time{}
		return false, next
	}
	if !g.isMember(g.keys.id) {
		return false, next
	}
	if g.outdatedAt.IsZero() {
		g.outdatedAt = now
	}
	due := g.outdatedAt
	if g.latest != nil {
		if slices.ContainsFunc(g.members, func(m member) bool { return !slices.Contains(g.latest.members, m.id) }) {
			rank++ // the newcomer goes first
		}
		due = due.Add(waitForTurn(rank))
	}
	if now.Before(due) {
		return false, earliest(next, due)
	}
	return true, next
}

func waitForTurn(n int) time.Duration {
	if n <= fullTurns {
		return time.Duration(n) * turn
	}
	return 2*fullTurns*turn - fullTurns*fullTurns*turn/time.Duration(n)
}

// Rotation returns a commit of a new secret for the members of the last Update, which must have asked for it.
func (g *Group) Rotation() Rotation {
	return Rotation{Epoch: g.current.Epoch + 1, Commit: g.keys.commit("room", g.current.Epoch+1, g.members)}
}

// verify sets the members, and returns the number of active ones before us.
func (g *Group) verify(participants []Participant) (rank int) {
	verified := make(map[Participant]*member, len(participants))
	g.members, g.csrcs = nil, make(map[uint32]int, len(participants))
	for _, p := range participants {
		g.csrcs[p.CSRC]++
		name := Participant{User: p.User, KeyPackage: p.KeyPackage}
		m, cached := g.verified[name]
		if !cached {
			if found, ok := g.keys.verify(p.User, decode(p.KeyPackage)); ok {
				m = &found
			}
		}
		verified[name] = m
		if m == nil || g.isMember(m.id) {
			continue
		}
		m.Participant = p
		g.members = append(g.members, *m)
		if p.Active && !g.isMember(g.keys.id) {
			rank++
		}
	}
	g.verified = verified
	return rank
}

func (g *Group) isMember(id memberID) bool { return g.member(id) != nil }

// member returns nil if there is none with this ID.
func (g *Group) member(id memberID) *member {
	for i := range g.members {
		if g.members[i].id == id {
			return &g.members[i]
		}
	}
	return nil
}

// isPrivate reports whether only current members have the epoch's secret.
func (g *Group) isPrivate(e *knownEpoch) bool {
	return !slices.ContainsFunc(e.members, func(id memberID) bool { return !g.isMember(id) })
}

func (g *Group) receive(now time.Time, keys Rotation) {
	if g.latest != nil {
		g.latest.replacedAt = now
	}
	g.current, g.latest, g.outdatedAt = keys, nil, time.Time{}
	opened, ok := g.keys.openCommit("room", keys.Epoch, keys.Commit, g.members)
	if !ok {
		return
	}
	// Frames name an epoch by its low byte, and a recreated room counts from 1 again.
	g.drop(func(e *knownEpoch) bool { return byte(e.number) == byte(opened.number) })
	if len(g.epochs) == maxEpochs {
		oldest := g.epochs[0]
		g.drop(func(e *knownEpoch) bool { return e == oldest })
	}
	g.latest = &knownEpoch{epoch: opened, keys: make(map[uint64]frameKey), receivedAt: now}
	g.epochs = append(g.epochs, g.latest)
}

func (g *Group) drop(unwanted func(*knownEpoch) bool) {
	g.epochs = slices.DeleteFunc(g.epochs, func(e *knownEpoch) bool {
		e.expired = unwanted(e)
		return e.expired
	})
	if g.sending != nil && g.sending.expired {
		g.sending = nil
	}
}

// chooseSending returns when the choice changes next.
func (g *Group) chooseSending(now time.Time) (next time.Time) {
	if g.latest != nil && g.latest != g.sending && g.isPrivate(g.latest) {
		addsMember := g.sending == nil ||
			slices.ContainsFunc(g.latest.members,
				func(id memberID) bool { return !slices.Contains(g.sending.members, id) })
		if at := g.latest.receivedAt.Add(switchDelay); addsMember || !now.Before(at) {
			g.sending = g.latest
		} else {
			next = at
		}
	}
	if g.sending == nil || g.isPrivate(g.sending) {
		return next
	}
	if g.sending.exposedAt.IsZero() {
		g.sending.exposedAt = now
	}
	if stop := g.sending.exposedAt.Add(grace); now.Before(stop) {
		return earliest(next, stop)
	}
	g.sending = nil
	return next
}

// expire returns when the next epoch expires.
func (g *Group) expire(now time.Time) (next time.Time) {
	g.drop(func(e *knownEpoch) bool {
		if e == g.sending || e == g.latest {
			return false
		}
		at := e.replacedAt.Add(grace)
		if now.Before(at) {
			next = earliest(next, at)
		}
		return !now.Before(at)
	})
	return next
}

// epochOf returns the epoch that a key ID names, or nil.
func (g *Group) epochOf(keyID uint64) *knownEpoch {
	for _, e := range g.epochs {
		if byte(e.number) == byte(keyID) {
			return e
		}
	}
	return nil
}

// earliest treats the zero time as never.
func earliest(a, b time.Time) time.Time {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}
