package conversation

import (
	"net/netip"

	"hubbub/api/identity"
	"hubbub/service/chat/conversation/postdb"
)

// Rooms is the catalog of persistent rooms, which decides who may use their conversations. Its methods must not block.
type Rooms interface {
	// ConversationOf returns a room's conversation, or false unless the room is persistent.
	ConversationOf(room string) (postdb.RoomConversation, bool)
	// ReadableConversations returns the conversations of all persistent rooms that Admit allows.
	ReadableConversations(who identity.Identity, network netip.Prefix) []postdb.RoomConversation
	// Admit returns a protocol error unless the user may read a room's messages.
	Admit(room string, who identity.Identity, network netip.Prefix) error
	// MayPost returns a protocol error if only others may post in a room. It returns nil for an unknown room or "".
	MayPost(room string, who identity.Identity) error
	// MayModerate reports whether the user moderates a persistent room.
	MayModerate(room string, who identity.Identity) bool
}
