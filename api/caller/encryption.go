package caller

import (
	"encoding/base64"
	"strings"

	"hubbub/api/wire"
	"hubbub/room"
)

// Sizes of the opaque values of end-to-end encryption, in characters of base64url.
const (
	MaxKeyID      = 64
	MaxKeyPackage = 256
	// MaxCommit has room for [room.MaxEncrypted] participants.
	MaxCommit = 13_000
	// MaxKeyHistory has room for 30 replaced keys.
	MaxKeyHistory = 1_024
	// maxCiphertext has room for MaxText characters of four bytes each.
	maxCiphertext = 22_000
)

// CheckOpaque validates a param that the server relays without reading: 1 to limit characters of base64url.
func CheckOpaque(name, value string, limit int) *wire.Error {
	if len(value) > limit {
		return wire.TooLarge("%s has %d characters, must be at most %d", name, len(value), limit)
	}
	// The decoder skips line breaks.
	if _, err := base64.RawURLEncoding.DecodeString(value); err != nil || value == "" ||
		strings.ContainsAny(value, "\r\n") {
		return wire.Invalid("%s must be base64url without padding, and not empty", name)
	}
	return nil
}

// CheckCiphertext validates the text of a message in an encrypted room.
func CheckCiphertext(text string) *wire.Error {
	encoded, found := strings.CutPrefix(text, room.CiphertextPrefix)
	if !found {
		return NeedsPlaintext("unencrypted chat")
	}
	return CheckOpaque("text", encoded, maxCiphertext)
}

// NeedsPlaintext reports that a feature is refused because the room is end-to-end encrypted.
func NeedsPlaintext(feature string) *wire.Error {
	return wire.Conflict("%s is %s", feature, room.ErrNeedsPlaintext).WithEncryption(wire.PlaintextRefused)
}
