package e2ee

import (
	"errors"
	"slices"
)

// Errors of [Group.SealWhisper].
var (
	ErrNotMember    = errors.New("in an end-to-end encrypted room, a whisper reaches only its connected participants")
	ErrNameMismatch = errors.New("the server lists the recipient under a name that they did not choose")
	// ErrNameUnchecked means that the recipient has just arrived. Try again after the next [Group.Update].
	ErrNameUnchecked = errors.New("the recipient's name has not been checked yet")
)

// SealWhisper encrypts a message from this user for one member. A reconnecting one may come back with another key
// pair, so they are refused.
func (g *Group) SealWhisper(user, to, text string) (string, error) {
	i := slices.IndexFunc(g.members, func(m member) bool { return m.User == to })
	switch {
	case i < 0 || !g.members[i].Active:
		return "", ErrNotMember
	case g.members[i].check == NameFailed:
		return "", ErrNameMismatch
	case g.members[i].check == NameChecking:
		return "", ErrNameUnchecked
	}
	recipient, nonce := g.members[i], random(nonceSize)
	inner := g.keys.pairKey("text whisper", recipient, g.keys.id, recipient.id).
		Seal(slices.Clone(nonce), nonce, []byte(text), []byte(user))
	return g.sealText(kindWhisper, user, string(slices.Concat(g.keys.keyPackage(user), inner))), nil
}
