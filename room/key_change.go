package room

import (
	"errors"
	"fmt"
	"slices"
	"time"
)

// maxRetiredKeys limits the replaced key IDs that a room remembers. An older one fails as any wrong key does.
const maxRetiredKeys = 32

// ErrOutdatedKey means that a participant's request was made under a key that the room has replaced.
var ErrOutdatedKey = errors.New("the room's link was changed in the meantime")

// KeyChangedError is an ErrWrongKey for a key that the room has replaced.
type KeyChangedError struct {
	// Next replaced that key. It is nil if another change has followed.
	Next *KeyChange
}

func (KeyChangedError) Error() string { return "this room's link was changed: ask for the new link" }

func (KeyChangedError) Unwrap() error { return ErrWrongKey }

// KeyChange is the last replacement of an encrypted room's key (docs/protocol/key-change.md). It is immutable, and sent
// between nodes as JSON.
type KeyChange struct {
	By         string // the author's user ID
	KeyPackage string // the author's, under the replaced key
	Commit     string // the new key, encrypted for each recipient
	History    string // the replaced keys, encrypted with the new one

	// The remaining fields are never sent to clients.
	KeyID      string
	Retired    []string // replaced key IDs, newest first
	Recipients []string // participant IDs
}

// KeyChangeRequest is a host's request to replace the key. It is sent between nodes as JSON.
type KeyChangeRequest struct {
	Admin           bool // see ModerationRequest
	KeyID, NewKeyID string
	Commit, History string
	// Recipients are the participants who stay, besides the author.
	Recipients []string
	// Remove is a participant to remove as a moderator does, or "". They may have left.
	Remove string
}

// ChangeKey replaces the room's key, and removes every participant who does not receive the new one. The key packages
// of the others are void until they present new ones. Repeating the last change does nothing.
//
// It fails with ErrNotEncrypted, ErrForbidden, ErrInvalid, or ErrOutdatedKey if another change was first.
func (r *Room) ChangeKey(now time.Time, by string, q KeyChangeRequest) ([]Event, error) {
	author := r.byID[by]
	switch {
	case !r.Encrypted():
		return nil, ErrNotEncrypted
	case author == nil || !q.Admin && author.Role != Host:
		return nil, fmt.Errorf("%w: only hosts can change the link", ErrForbidden)
	case slices.Index(r.retiredKeys(), q.KeyID) == 0 && r.keyChange.KeyID == q.NewKeyID && r.keyChange.Commit == q.Commit:
		return nil, nil
	case q.KeyID != r.keyID() || author.KeyPackage == "":
		return nil, ErrOutdatedKey
	case q.NewKeyID == q.KeyID || slices.Contains(r.retiredKeys(), q.NewKeyID):
		return nil, fmt.Errorf("%w: the room has had this key", ErrInvalid)
	case q.Remove == by || slices.Contains(q.Recipients, q.Remove):
		return nil, fmt.Errorf("%w: cannot remove yourself or a recipient", ErrInvalid)
	}
	change := &KeyChange{
		By: author.User, KeyPackage: author.KeyPackage, Commit: q.Commit, History: q.History,
		KeyID: q.NewKeyID, Retired: limitRetired(slices.Concat([]string{q.KeyID}, r.retiredKeys())),
	}
	for _, m := range r.members {
		if m == author || slices.Contains(q.Recipients, m.ID) {
			change.Recipients = append(change.Recipients, m.ID)
		}
	}
	var events []Event
	if target := r.byID[q.Remove]; target != nil {
		events = r.expel(now, target, ModerationRequest{Action: Remove})
		for i := range events {
			events[i].KeyChanged = events[i].Kind == Left
		}
	}
	return append(events, r.switchKey(change)...), nil
}

func (r *Room) switchKey(change *KeyChange) (events []Event) {
	for _, m := range slices.Clone(r.members) {
		if !slices.Contains(change.Recipients, m.ID) {
			left := r.remove(m, Removed)
			left[0].KeyChanged = true
			events = append(events, left...)
		}
	}
	r.keyChange = change
	events = append(events, r.changed()...)
	for _, m := range r.members {
		next := m.Participant
		m.keyID, next.KeyPackage = change.KeyID, ""
		events = append(events, r.update(m, next)...)
	}
	return append(events, r.ensureHost(nil)...)
}

// AdoptKeyChange merges the last key change of a diverged replica. It applies if it descends from this room's key.
// Otherwise this room's key stays, and the other counts as replaced if both sides have changed the same one.
func (r *Room) AdoptKeyChange(other *KeyChange) []Event {
	retired := r.retiredKeys()
	switch {
	case other == nil || other.KeyID == r.keyID() || slices.Contains(retired, other.KeyID):
	case slices.Contains(other.Retired, r.keyID()):
		return r.switchKey(other)
	case slices.ContainsFunc(other.Retired, func(id string) bool { return slices.Contains(retired, id) }):
		ours := *r.keyChange
		ours.Retired = limitRetired(slices.Concat(retired[:1], []string{other.KeyID}, retired[1:]))
		r.keyChange = &ours
	}
	return nil
}

// checkRetired returns a KeyChangedError if the room has replaced this key.
func (r *Room) checkRetired(keyID string) error {
	switch slices.Index(r.retiredKeys(), keyID) {
	case -1:
		return nil
	case 0:
		return KeyChangedError{Next: r.keyChange}
	}
	return KeyChangedError{}
}

func (r *Room) retiredKeys() []string {
	if r.keyChange == nil {
		return nil
	}
	return r.keyChange.Retired
}

func limitRetired(ids []string) []string { return ids[:min(len(ids), maxRetiredKeys)] }
