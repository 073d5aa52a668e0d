package room

import "strings"

// CallPrefix starts the names of the private rooms of calls and voice whispers.
const CallPrefix = "call:"

// groupChatPrefix is followed by the ID of the conversation whose members may join the room.
const groupChatPrefix = CallPrefix + "chat:"

// OfGroupChat returns the name of a group chat's voice room.
func OfGroupChat(conversation string) string { return groupChatPrefix + conversation }

// GroupChatOf returns the conversation whose voice room has this name, if any.
func GroupChatOf(name string) (conversation string, is bool) {
	if conversation, is = strings.CutPrefix(name, groupChatPrefix); !is {
		return "", false
	}
	return conversation, true
}

// IsCall reports whether name is the room of a call or a voice whisper.
func IsCall(name string) bool { return strings.HasPrefix(name, CallPrefix) }
