package client

import (
	"encoding/json"
	"fmt"
)

// User is an identity across rooms and devices.
type User struct {
	ID   string `json:"id"`
	Name string `json:"name"`
}

// Participant is a user in a room.
type Participant struct {
	ID         string            `json:"id"` // unique in the room, stable across reconnects within the grace period
	User       string            `json:"user"`
	Name       string            `json:"name"`
	CSRC       uint32            `json:"csrc"` // identifies the participant in RTP packets
	Role       string            `json:"role"` // "host", "speaker", "listener"
	Muted      bool              `json:"muted"`
	Hand       bool              `json:"hand"`
	HandSince  int64             `json:"handSince"` // Unix milliseconds; 0 while the hand is down
	Camera     bool              `json:"camera"`
	Screen     bool              `json:"screen"`
	State      string            `json:"state"`    // "active", "reconnecting"
	JoinedAt   int64             `json:"joinedAt"` // Unix milliseconds
	Attributes map[string]string `json:"attributes"`
	// ServerMuted means that they cannot unmute, because of a server mute, a timeout (TimedOut) or a text-only room.
	ServerMuted bool   `json:"serverMuted"`
	TimedOut    bool   `json:"timedOut"`
	KeyPackage  string `json:"keyPackage"` // their public key, with end-to-end encryption
	Agent       bool   `json:"agent"`      // a bot that receives the room's audio as PCM
}

// Room is the snapshot of a room.
type Room struct {
	Name         string        `json:"name"`
	Participants []Participant `json:"participants"`
	Version      int           `json:"version"`
	CreatedAt    int64         `json:"createdAt"` // Unix milliseconds
	Limit        int           `json:"limit"`     // maximum participants
	Locked       bool          `json:"locked"`    // new participants cannot join
	Inviting     bool          `json:"inviting"`  // everyone may invite, not only hosts
	Quality      int           `json:"quality"`   // audio bitrate cap per participant, in kbit/s

	Recording *Recording `json:"recording"` // nil unless a recording is in progress
	Encrypted bool       `json:"encrypted"` // end-to-end
	Keys      *RoomKeys  `json:"keys"`      // nil unless the room is encrypted
	KeyChange *KeyChange `json:"keyChange"` // nil unless a host has changed its key

	Broadcast *BroadcastStatus `json:"broadcast"` // nil unless the room is being broadcast
	Captions  *CaptionStatus   `json:"captions"`  // nil unless somebody has captions turned on

	Language   string `json:"language"` // see CaptionSettings
	Vocabulary string `json:"vocabulary"`

	// Merges changes when the two sides of a network partition are merged, after which a [Message] may have another Seq.
	Merges int `json:"merges"`
}

// RoomInfo is a room without its participants.
type RoomInfo struct {
	Name      string `json:"name"`
	CreatedAt int64  `json:"createdAt"` // Unix milliseconds
	Limit     int    `json:"limit"`     // maximum participants
	Locked    bool   `json:"locked"`    // new participants cannot join
	Inviting  bool   `json:"inviting"`  // everyone may invite, not only hosts
	Quality   int    `json:"quality"`   // audio bitrate cap per participant, in kbit/s

	Recording *Recording `json:"recording"` // nil unless a recording is in progress
	Encrypted bool       `json:"encrypted"` // end-to-end
	Keys      *RoomKeys  `json:"keys"`      // nil unless the room is encrypted
	KeyChange *KeyChange `json:"keyChange"` // nil unless a host has changed its key

	Broadcast *BroadcastStatus `json:"broadcast"` // nil unless the room is being broadcast
	Captions  *CaptionStatus   `json:"captions"`  // nil unless somebody has captions turned on

	Language   string `json:"language"` // see CaptionSettings
	Vocabulary string `json:"vocabulary"`

	// Merges changes when the two sides of a network partition are merged, after which a [Message] may have another Seq.
	Merges int `json:"merges"`
}

// KeyChange is the last replacement of an end-to-end encrypted room's key. [Encryption] follows it by itself.
type KeyChange struct {
	By         string `json:"by"` // the author's user ID
	KeyPackage string `json:"keyPackage"`
	Commit     string `json:"commit"`
	History    string `json:"history"`
}

// RoomKeys is the current key epoch of an end-to-end encrypted room.
type RoomKeys struct {
	Epoch  int    `json:"epoch"`
	Commit string `json:"commit"`
}

// Participant finds a participant by id.
func (r Room) Participant(id string) (Participant, bool) {
	for _, p := range r.Participants {
		if p.ID == id {
			return p, true
		}
	}
	return Participant{}, false
}

// Message is a chat message in a room.
type Message struct {
	ID          string `json:"id"`
	Seq         int    `json:"seq"` // sequence number within the room, from 1
	Participant string `json:"participant"`
	User        User   `json:"user"`
	Text        string `json:"text"`
	Time        int64  `json:"time"` // Unix milliseconds
	// Conversation is where a persistent room stores the message.
	Conversation string `json:"conversation,omitempty"`
}

// Whisper is a private message to one user.
type Whisper struct {
	ID   string `json:"id"`
	From User   `json:"from"`
	To   string `json:"to"` // user ID
	Text string `json:"text"`
	Time int64  `json:"time"` // Unix milliseconds
	Room string `json:"room,omitempty"`
	// Conversation and Seq identify the corresponding direct message, if it is stored.
	Conversation string `json:"conversation,omitempty"`
	Seq          int    `json:"seq,omitempty"`
}

// Call is a one-to-one call and its state.
type Call struct {
	ID        string `json:"id"`
	From      User   `json:"from"`
	To        User   `json:"to"`
	Media     string `json:"media"`     // "audio", "video"
	Room      string `json:"room"`      // the room to join once accepted
	State     string `json:"state"`     // "ringing", "accepted", "declined", "cancelled", "missed", "ended"
	ExpiresAt int64  `json:"expiresAt"` // when ringing times out, in Unix milliseconds
	// Elsewhere means that another of the user's sessions has placed or answered the call.
	Elsewhere bool `json:"elsewhere,omitempty"`
	FromBot   bool `json:"fromBot,omitempty"` // From is a bot
	ToBot     bool `json:"toBot,omitempty"`   // To is a bot
	Backend   bool `json:"backend,omitempty"` // started by [HTTP.CreateCall]
}

// Slot is a receive-only m-line and the participant it currently carries.
type Slot struct {
	Mid         string `json:"mid"`
	Kind        string `json:"kind"`              // "audio", "video"
	Participant string `json:"participant"`       // "" when empty (null on the wire)
	Source      string `json:"source"`            // "microphone", …; "" when empty
	Mix         bool   `json:"mix"`               // it carries the room's mix
	Paused      string `json:"paused,omitempty"`  // why its video is not sent: "bandwidth", "codec"; "" while it is
	Delayed     bool   `json:"delayed,omitempty"` // its screen arrives several seconds late
}

// OnlineUser is an entry of the list of users.
type OnlineUser struct {
	ID     string `json:"id"`
	Name   string `json:"name"`
	Room   string `json:"room,omitempty"`
	Status string `json:"status,omitempty"` // "idle", "dnd"; "" for online
}

// RoomSummary is an entry of the list of rooms.
type RoomSummary struct {
	Name         string `json:"name"`
	Participants int    `json:"participants"`
}

// Grants are a session's permissions, from its token or the guest defaults.
type Grants struct {
	Room    string `json:"room"`    // "*" for any
	Role    string `json:"role"`    // "host", "speaker", "listener"
	Whisper string `json:"whisper"` // "room", "any", "none"
	Call    bool   `json:"call"`
	List    bool   `json:"list"`
	Admin   bool   `json:"admin"`
	Rename  bool   `json:"rename"` // may change their own name
}

// Limits are the limits that the server imposes on a client.
type Limits struct {
	Text          int     `json:"text"`          // code points of a chat message or whisper
	Attributes    int     `json:"attributes"`    // bytes of JSON
	Slots         int     `json:"slots"`         // audio slots
	VideoSlots    int     `json:"videoSlots"`    // 0 where the server has no video
	RatePerSecond float64 `json:"ratePerSecond"` // requests per connection
}

// Notification is a JSON-RPC notification from the server.
type Notification struct {
	Method string
	Params json.RawMessage
}

// Decode decodes the params into v, which depending on the method is one of the …Event structs, a [Message] or a
// [Whisper].
func (n Notification) Decode(v any) error {
	if err := json.Unmarshal(n.Params, v); err != nil {
		return fmt.Errorf("decoding the notification %s: %w", n.Method, err)
	}
	return nil
}

// ParticipantEvent is the params of participant_joined and participant_updated.
type ParticipantEvent struct {
	Version     int         `json:"version"`
	Participant Participant `json:"participant"`
}

// LeftEvent is the params of participant_left.
type LeftEvent struct {
	Version int    `json:"version"`
	ID      string `json:"id"`
	Reason  string `json:"reason"` // "left", "timeout", "removed", "banned"
}

// Departure is a participant who left, in a [ParticipantsEvent].
type Departure struct {
	ID     string `json:"id"`
	Reason string `json:"reason"` // as in LeftEvent
}

// ParticipantsEvent is the params of participants: a batch of a large room's events from After+1 through Version. Each
// participant appears once.
type ParticipantsEvent struct {
	After   int           `json:"after"`
	Version int           `json:"version"`
	Joined  []Participant `json:"joined"`
	Updated []Participant `json:"updated"`
	Left    []Departure   `json:"left"`
}

// RoomEvent is the params of room_updated.
type RoomEvent struct {
	Version int      `json:"version"`
	Room    RoomInfo `json:"room"`
}

// SlotsEvent is the params of slots: only those that changed.
type SlotsEvent struct {
	Slots []Slot `json:"slots"`
}

// ThinnedEvent is the params of sound_thinned: the client's audio exceeds the room's bitrate cap.
type ThinnedEvent struct {
	Most int `json:"most"` // the cap, in kbit/s
}

// LayersEvent is the params of layers: the simulcast layers of the client's camera or screen that have viewers.
type LayersEvent struct {
	Source string `json:"source"`
	Wanted []int  `json:"wanted"` // indexes in the order of the offer; empty if nobody watches
	// Bitrate is what a camera's worst layer should be fitted to for its only viewer, in bit/s; 0: nothing.
	Bitrate int `json:"bitrate"`
}

// CallEvent is the params of call: the state of one of the user's calls changed.
type CallEvent struct {
	Call Call `json:"call"`
}

// ReconnectEvent is the params of reconnect: leave this node within After ms.
type ReconnectEvent struct {
	Reason string  `json:"reason"`
	After  float64 `json:"after"` // ms
}
