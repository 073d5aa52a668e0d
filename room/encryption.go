package room

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"time"
)

// The server relays the key agreement of end-to-end encryption (E2EE) and never holds a key. The formats are in
// docs/protocol/encryption.md.

// MaxEncrypted limits the participants of an encrypted room, because each key rotation sends each of them 64 bytes
// per participant.
const MaxEncrypted = 200

// CiphertextPrefix starts every message in an encrypted room.
const CiphertextPrefix = "e2ee1:"

// Errors of end-to-end encryption.
var (
	// ErrKeyRequired means that a client without a key tried to join an encrypted room.
	ErrKeyRequired = errors.New("this room is end-to-end encrypted: joining needs the key from its link")
	// ErrWrongKey means that the room is encrypted with another key.
	ErrWrongKey = errors.New("this room is end-to-end encrypted with a different key")
	// ErrNotEncrypted means that a client with a key found an unencrypted room.
	ErrNotEncrypted = errors.New("this room is not end-to-end encrypted")
	// ErrNeedsPlaintext means that a feature cannot work without reading the room's content.
	ErrNeedsPlaintext = errors.New("not available in an end-to-end encrypted room")
	// ErrStaleEpoch means that another participant has rotated the keys first.
	ErrStaleEpoch = errors.New("the keys have been rotated in the meantime")
)

// Keys is the current key distribution of an encrypted room; the zero value means none yet. It is sent between nodes
// as JSON.
type Keys struct {
	Epoch  int    // from 1
	Commit string // the epoch's secret, encrypted for each participant
}

// Encrypted reports whether the room is end-to-end encrypted. The first participant decides that.
func (r *Room) Encrypted() bool { return r.keyID() != "" }

// keyID returns the key ID that all participants share.
func (r *Room) keyID() string {
	if len(r.members) == 0 {
		return ""
	}
	return r.members[0].keyID
}

// CheckKey checks that a client with this key ID, or with none, fits the room's encryption. It fails with
// ErrKeyRequired, ErrWrongKey (possibly a KeyChangedError) or ErrNotEncrypted.
func (r *Room) CheckKey(keyID string) error {
	switch {
	case len(r.members) == 0 || keyID == r.keyID():
		return nil
	case keyID == "":
		return ErrKeyRequired
	case r.Encrypted():
		return cmp.Or(r.checkRetired(keyID), ErrWrongKey)
	}
	return ErrNotEncrypted
}

// limit returns the participant limit; 0 means unlimited.
func (r *Room) limit() int {
	if r.Encrypted() && (r.cfg.Limit == 0 || r.cfg.Limit > MaxEncrypted) {
		return MaxEncrypted
	}
	return r.cfg.Limit
}

// RotateKeys starts the next epoch of an encrypted room or a group call. Repeating the current one changes nothing. It
// fails with ErrNotEncrypted, or with ErrStaleEpoch unless the epoch is the next one.
func (r *Room) RotateKeys(_ time.Time, keys Keys) ([]Event, error) {
	switch {
	case !r.Encrypted() && !IsCall(r.name):
		return nil, ErrNotEncrypted
	case keys == r.keys:
		return nil, nil
	case keys.Epoch != r.keys.Epoch+1:
		return nil, fmt.Errorf("%w: the next epoch is %d", ErrStaleEpoch, r.keys.Epoch+1)
	}
	r.keys = keys
	return r.changed(), nil
}

// IsCiphertext reports whether a message has the form of those in encrypted rooms.
func IsCiphertext(text string) bool { return strings.HasPrefix(text, CiphertextPrefix) }
