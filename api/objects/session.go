package objects

import (
	"hubbub/api/identity"
	"hubbub/room"
	"hubbub/sfu/turn"
)

// Session is the part of the connect response that does not depend on features.
type Session struct {
	Session string        `json:"session"`
	User    identity.User `json:"user"`
	// The resume token, with which another connection can continue the session.
	Resume string `json:"resume"`
	// An earlier session was resumed.
	Resumed bool `json:"resumed"`
	// The session of `resume` has ended with close code 4003 and this reason, which a disconnected client has missed.
	// Join its room again only if the user wants to. Absent after a ban or a key change, for which `join` is refused.
	Removed string `json:"removed,omitempty"`
	// The guest token, which keeps a guest's identity in later sessions.
	Guest string `json:"guest,omitempty"`
	// Unix milliseconds.
	ServerTime int64 `json:"serverTime"`
	// The name of the node that has the connection.
	Node       string           `json:"node"`
	ICEServers []turn.ICEServer `json:"iceServers"`
	Limits     Limits           `json:"limits"`
	Grants     Grants           `json:"grants"`
	// When the access token and the session expire, in Unix milliseconds. Absent: never.
	Expires int64 `json:"expires,omitempty"`
	// The server admits users without a token.
	Guests bool `json:"guests"`
	// The request had `separateScreenAudio`, and this node supports it.
	SeparateScreenAudio bool `json:"separateScreenAudio,omitempty"`
	// The node carries voice over a WebSocket. Use it where WebRTC fails (`auto`), or until WebRTC has connected (`first`).
	WebSocketVoice string `json:"webSocketVoice,omitempty" enum:"auto,first"`
}

// Limits has the limits on what a client may send.
type Limits struct {
	// Maximum message length, in Unicode code points.
	Text int `json:"text"`
	// Largest `attributes`, in bytes of JSON.
	Attributes int `json:"attributes"`
	// Most audio slots.
	Slots int `json:"slots"`
	// Maximum video slots; 0 if video is disabled.
	VideoSlots int `json:"videoSlots"`
	// Requests per second, with a burst of twice that.
	RatePerSecond int `json:"ratePerSecond"`
}

// Grants is a session's permissions. All fields are always present.
type Grants struct {
	// The one room that may be joined, `*` for any.
	Room string `json:"room"`
	// The initial role in a room; a host may change it.
	Role    room.Role             `json:"role"`
	Whisper identity.WhisperScope `json:"whisper"`
	Call    bool                  `json:"call"`
	// List rooms, and who is online.
	List bool `json:"list"`
	// Moderate every room, without being its host.
	Admin bool `json:"admin"`
	// Change the display name; false if the token sets it.
	Rename bool `json:"rename"`
}
