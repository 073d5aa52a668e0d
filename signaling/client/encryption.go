package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"sync"
	"time"

	"hubbub/internal/keylink"
	"hubbub/signaling/client/e2ee"
)

const (
	// keyWait is how long a received packet waits for its key, which travels by signaling.
	keyWait = 500 * time.Millisecond
	// rotationPause is the minimum time between our own key rotations, and rotationRetry the time after a failed one.
	rotationPause = 200 * time.Millisecond
	rotationRetry = time.Second
)

// ErrNeedsPlaintext is returned, before anything is sent, for what this package cannot encrypt in an end-to-end
// encrypted room: video and translation.
var ErrNeedsPlaintext = errors.New("not available in an end-to-end encrypted room")

// GenerateRoomKey returns a new key for an end-to-end encrypted room. Its link is /r/NAME#k=KEY.
func GenerateRoomKey() string {
	key := e2ee.GenerateKey()
	keylink.Guard(key)
	return key
}

// Encryption is one participant's keys in an end-to-end encrypted room (docs/protocol/encryption.md). Pass it in
// [JoinParams], also when joining again after a reconnect. The audio of the Media that joins and [Client.Chat] are
// then encrypted, and keys rotate by themselves. All methods are safe for concurrent use.
type Encryption struct {
	room     string
	updating chan struct{} // holds a value during an update of the name or attributes
	sending  sync.Mutex    // orders sealed messages and key packages on the wire; taken before mu

	mu      sync.Mutex
	err     error // see Err
	lastSeq int64 // of the newest message known
	group   *e2ee.Group
	current *keyedRoom    // the membership whose state counts; two overlap while a node drains
	changed chan struct{} // closed and replaced after each update of group

	attributes map[string]string // ours, as last accepted by the server
}

// NewEncryption prepares to join a room with its key.
func NewEncryption(room, key string) (*Encryption, error) {
	group, err := e2ee.NewGroup(key, room)
	if err != nil {
		return nil, err
	}
	keylink.Guard(key)
	return &Encryption{room: room, group: group, changed: make(chan struct{}), updating: make(chan struct{}, 1)}, nil
}

// Ready waits until there is a key to send with, normally one round trip after the join. Until then [Media.Send] drops
// frames.
func (e *Encryption) Ready(ctx context.Context) error {
	if err := e.await(ctx, e.group.CanSend); err != nil {
		return fmt.Errorf("waiting for the encryption key: %w", err)
	}
	return nil
}

// Open decrypts a message from a chat notification or [Client.History]. whisper says that it was sent to this client
// alone. If ok is false, ignore the message: it is a whisper to someone else, forged, repeated, or not from
// the name that it bears.
func (e *Encryption) Open(m Message) (text string, whisper, ok bool) {
	opened, ok := e.Read(m)
	if !ok || opened.Check == e2ee.NameFailed || opened.Name != m.User.Name {
		return "", false, false
	}
	return opened.Text.Text, opened.Whisper, true
}

// Read is like [Encryption.Open], but returns the sender's name to show instead of refusing a message whose name the
// server has changed. Both refuse a message that they have read under another Seq as a replay, so retain its text by
// its ID for when [Room.Merges] changes.
func (e *Encryption) Read(m Message) (e2ee.Message, bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	envelope := e2ee.Envelope{ID: fmt.Sprint(m.Seq, " ", m.ID), User: m.User.ID, Name: m.User.Name, Sealed: m.Text}
	opened, ok := e.group.ReadChat(envelope)
	if ok {
		e.lastSeq = max(e.lastSeq, int64(m.Seq))
	} else if e.current != nil {
		return e.group.ReadEarlierChat(envelope, e.current.snapshot().CreatedAt, int64(m.Seq))
	}
	return opened, ok
}

func (e *Encryption) canSend() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.group.CanSend()
}

func (e *Encryption) encrypt(packet []byte) ([]byte, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.group.EncryptAudio(packet)
}

// decrypt returns false if the packet must be dropped. It waits until the deadline for a key that is on its way.
func (e *Encryption) decrypt(at e2ee.Arrival, packet []byte, deadline time.Time) (e2ee.Audio, bool) {
	for {
		e.mu.Lock()
		opened, err := e.group.OpenAudio(at, packet)
		changed := e.changed
		e.mu.Unlock()
		if !errors.Is(err, e2ee.ErrNoKey) || !time.Now().Before(deadline) {
			return opened, err == nil
		}
		select {
		case <-changed:
		case <-time.After(time.Until(deadline)):
		}
	}
}

// update applies the state of a membership. rotation is nil unless it is our turn and mayRotate is set. next is zero if
// nothing is due.
func (e *Encryption) update(from *keyedRoom, mayRotate bool) (rotation *e2ee.Rotation, next time.Time) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.current != from || e.err != nil {
		return nil, next
	}
	rotate, next := e.group.Update(time.Now(), from.state())
	e.signalChange()
	if rotate && mayRotate {
		return new(e.group.Rotation()), next
	}
	return nil, next
}

// joinEncrypted joins on a single connection, and starts the goroutine that rotates the keys and declares our name.
// That ends with the connection or the membership.
func (c *Client) joinEncrypted(ctx context.Context, p JoinParams) (JoinResult, error) {
	e, user := p.Encryption, c.user.Load()
	switch {
	case p.Room != e.room:
		return JoinResult{}, fmt.Errorf("join: the Encryption is for the room %q, not %q", e.room, p.Room)
	case p.Offer != "" && !p.byMedia:
		return JoinResult{}, errors.New("join: with Encryption, use Media.Join instead of an Offer")
	case user == nil:
		return JoinResult{}, errors.New("join: with Encryption, call Connect first")
	}
	params := struct {
		JoinParams

		KeyID      string `json:"keyId"`
		KeyPackage string `json:"keyPackage"`
	}{JoinParams: p}
	e.mu.Lock()
	params.KeyID, params.KeyPackage = e.group.JoinParams(*user)
	e.mu.Unlock()

	room := &keyedRoom{encryption: e, changed: make(chan struct{}, 1), ended: make(chan struct{})}
	c.joining.Store(room)
	defer c.joining.CompareAndSwap(room, nil)
	r, err := invoke[JoinResult](ctx, c, "join", params)
	if refused, _ := errors.AsType[*Error](
		err,
	); refused != nil && refused.keyChange != nil &&
		e.follow(refused.keyChange) {
		e.mu.Lock()
		params.KeyID, params.KeyPackage = e.group.JoinParams(*user)
		e.mu.Unlock()
		r, err = invoke[JoinResult](ctx, c, "join", params)
	}
	if err != nil {
		return r, err
	}
	if !r.Room.Encrypted { // an older server has ignored the key
		refusal := &Error{
			Code:       CodeConflict,
			Reason:     "conflict",
			Encryption: "not_encrypted",
			Message:    "the server did not create an end-to-end encrypted room",
		}
		return JoinResult{}, errors.Join(refusal, c.LeaveRoom(ctx))
	}
	room.start(r.Room)
	if !e.follow(room.snapshot().KeyChange) {
		return JoinResult{}, errors.Join(ErrKeyChanged, c.LeaveRoom(ctx))
	}
	e.mu.Lock()
	e.current, e.attributes = room, maps.Clone(r.Participant.Attributes)
	if e.group.Name() == "" {
		e.group.SetName(cmp.Or(*c.chosenName.Load(), r.Participant.Name))
	}
	e.mu.Unlock()
	c.setKeyedRoom(room)
	go c.rotateKeys(room) //nolint:contextcheck // it outlives the join
	return r, nil
}

// setKeyedRoom replaces the connection's encrypted membership, which may be nil.
func (c *Client) setKeyedRoom(room *keyedRoom) {
	if previous := c.keyed.Swap(room); previous != nil {
		close(previous.ended)
	}
}

// encryption returns the Encryption of the room that the client is in, or nil.
func (c *Client) encryption() *Encryption {
	if c.session != nil {
		if st := c.session.currentSeat(); st != nil {
			return st.encryption
		}
		if lost := c.session.lostEncryption.Load(); lost != nil {
			return lost
		}
	}
	if room := c.connection().keyed.Load(); room != nil {
		return room.encryption
	}
	return nil
}

// followKeys passes a notification to the encrypted memberships. It does not block.
func (c *Client) followKeys(n Notification) {
	for _, room := range []*keyedRoom{c.joining.Load(), c.keyed.Load()} {
		if room != nil {
			room.apply(n)
			if n.Method == "room_updated" { // at once, because the next message may be under a new key
				room.encryption.follow(room.snapshot().KeyChange)
				room.signal()
			}
		}
	}
}

func (c *Client) rotateKeys(room *keyedRoom) {
	var paused, presenting, declaring <-chan time.Time
	for {
		rotation, next := room.encryption.update(room, paused == nil)
		if rotation != nil {
			paused = c.requestRotation(rotation)
		}
		if presenting == nil {
			presenting = c.present(room)
		}
		if declaring == nil {
			declaring = c.declare(room)
		}
		var due <-chan time.Time
		if !next.IsZero() {
			due = time.After(time.Until(next))
		}
		select {
		case <-room.changed:
		case <-due:
		case <-paused:
			paused = nil
		case <-presenting:
			presenting = nil
		case <-declaring:
			declaring = nil
		case <-room.ended:
			return
		case <-c.done:
			return
		}
	}
}

// requestRotation sends rotate_keys. The channel is signaled when the next attempt may follow.
func (c *Client) requestRotation(rotation *e2ee.Rotation) <-chan time.Time {
	resume := make(chan time.Time, 1)
	go func() { // ends with the response, the connection or the timeout
		ctx, cancel := context.WithTimeout(context.Background(), stepTimeout)
		defer cancel()
		pause := rotationPause
		if err := c.Call(
			ctx,
			"rotate_keys",
			rotation,
			nil,
		); err != nil &&
			Code(err) != CodeConflict { // 409: another member was first
			pause = rotationRetry
		}
		time.AfterFunc(pause, func() { resume <- time.Now() })
	}()
	return resume
}
