package webhook

import (
	"reflect"

	"hubbub/api/identity"
	"hubbub/api/objects"
	"hubbub/api/wire"
	"hubbub/room"
	"hubbub/service/chat/files/filedb"
	"hubbub/service/voice/call"
)

// Event is an event type with payload D. Each constant of this type declares one, and its comment is the reference
// text.
type Event[D any] string

func (e Event[D]) described() wire.NotificationSpec {
	return wire.NotificationSpec{Name: string(e), Params: reflect.TypeFor[D]()}
}

const (
	// The first participant joined an empty room.
	roomBegan Event[roomData] = "room.began"
	// The last participant left a room.
	roomEnded Event[roomData] = "room.ended"
	// A participant joined a room.
	participantJoined Event[joinedData] = "participant.joined"
	// A participant left a room.
	participantLeft Event[leftData] = "participant.left"
	// A message was sent in a room.
	messageCreated Event[messageData] = "message.created"
	// A recording was finalized and posted to the room's conversation.
	recordingReady Event[recordingData] = "recording.ready"
	// A call started or changed state.
	callChanged Event[callData] = "call.changed"

	// A participant muted themselves, or was muted. Sent only on request.
	participantMuted Event[mutedData] = "participant.muted"
	// A participant unmuted. Sent only on request.
	participantUnmuted Event[mutedData] = "participant.unmuted"
	// A participant's role in a room changed. Sent only on request.
	participantRoleChanged Event[roleData] = "participant.role_changed"
	// A message in a persistent room was edited. Sent only on request.
	messageEdited Event[messageData] = "message.edited"
	// A message in a persistent room was deleted by its author or a moderator. Sent only on request.
	messageDeleted Event[deletedMessageData] = "message.deleted"
	// An account or a bot was created. Sent only on request.
	accountCreated Event[accountData] = "account.created"
	// An account's profile, login, password, role or state changed. Sent only on request.
	accountUpdated Event[accountData] = "account.updated"
	// An account or a bot was deleted, or a token user was erased. Sent only on request.
	accountDeleted Event[deletedAccountData] = "account.deleted"
	// A user reported a message or another user. Sent only on request.
	reportCreated Event[reportData] = "report.created"
	// A call rings for a user who has no connection. Calls to such users ring only if a receiver names this type.
	callOffline Event[offlineData] = "call.offline"
)

// isDefault reports whether receivers get an event type without naming it. The list never grows, since a receiver may
// reject types that it does not know.
func isDefault(kind string) bool {
	switch kind {
	case string(roomBegan),
		string(roomEnded),
		string(participantJoined),
		string(participantLeft),
		string(messageCreated),
		string(recordingReady),
		string(callChanged):
		return true
	}
	return false
}

// Events describes all event types.
func Events() []wire.NotificationSpec {
	return []wire.NotificationSpec{
		roomBegan.described(), roomEnded.described(), participantJoined.described(), participantLeft.described(),
		messageCreated.described(), recordingReady.described(), callChanged.described(),
		participantMuted.described(), participantUnmuted.described(), participantRoleChanged.described(),
		messageEdited.described(), messageDeleted.described(), accountCreated.described(), accountUpdated.described(),
		accountDeleted.described(), reportCreated.described(), callOffline.described(),
	}
}

// Kinds are the names of all events.
func Kinds() []string {
	var all []string
	for _, e := range Events() {
		all = append(all, e.Name)
	}
	return all
}

// roomData is a WebhookRoom of the protocol: the room that an event is about.
type roomData struct {
	Room string `json:"room"`
}

// joinedData is a WebhookJoined of the protocol: the participant who joined.
type joinedData struct {
	Room        string              `json:"room"`
	Participant objects.Participant `json:"participant"`
}

// leftData is a WebhookLeft of the protocol: the participant who left, and why.
type leftData struct {
	Room string `json:"room"`
	// After a node failure, the state that was last reported.
	Participant objects.Participant `json:"participant"`
	// `timeout` means the connection was lost and not resumed. `removed` and `banned` are moderator actions.
	Reason room.LeaveReason `json:"reason"`
}

// messageData is a WebhookMessage of the protocol: a message sent in a room.
type messageData struct {
	Room    string          `json:"room"`
	Message objects.Message `json:"message"`
	// Attachments.
	Files []filedb.File `json:"files,omitempty"`
	// Sent by an integration.
	Automatic bool `json:"automatic,omitempty"`
}

// recordingData is a WebhookRecording of the protocol: a recording that can be fetched.
type recordingData struct {
	Room string `json:"room"`
	// The id of the message that the recording is attached to.
	Message string `json:"message"`
	// Its `recording` field describes who speaks when.
	File filedb.File `json:"file"`
}

// callData is a WebhookCall of the protocol: a call between two people.
type callData struct {
	ID    string        `json:"id"`
	From  identity.User `json:"from"`
	To    identity.User `json:"to"`
	Media string        `json:"media" enum:"audio,video"`
	State call.State    `json:"state"`
	// Started with `create_call`.
	Backend bool `json:"backend,omitempty"`
	// With `backend`: `from` has not answered, so `to` has not been rung.
	Pending bool `json:"pending,omitempty"`
	// With a final state: the party, or `key:ID`, who caused it. Absent after a timeout or a lost connection.
	EndedBy string `json:"endedBy,omitempty"`
	// With `ended`: milliseconds since it was accepted, if known.
	Duration int64 `json:"duration,omitempty"`
}

// offlineData is a WebhookCallOffline of the protocol: a user to ring by other means.
type offlineData struct {
	// The user ID of the party to ring.
	User string `json:"user"`
	// When it stops ringing, in Unix milliseconds.
	ExpiresAt int64    `json:"expiresAt"`
	Call      callData `json:"call"`
}

// mutedData is a WebhookMuted of the protocol: the participant whose mute state changed.
type mutedData struct {
	Room        string              `json:"room"`
	Participant objects.Participant `json:"participant"`
}

// roleData is a WebhookRole of the protocol: the participant whose role changed.
type roleData struct {
	Room        string              `json:"room"`
	Participant objects.Participant `json:"participant"`
	// The role before the change.
	Previous room.Role `json:"previous"`
}

// deletedMessageData is a WebhookDeletedMessage of the protocol: a message that was deleted.
type deletedMessageData struct {
	Room string `json:"room"`
	// The id of the message.
	ID           string `json:"id"`
	Conversation string `json:"conversation"`
	Seq          int    `json:"seq"`
	// The user ID of the author or moderator who deleted it.
	By string `json:"by"`
}

// accountData is a WebhookAccountChange of the protocol: an account after a change.
type accountData struct {
	Account Account `json:"account"`
}

// Account is a WebhookAccount of the protocol: an account as webhook receivers see it.
type Account struct {
	// The user ID.
	ID    string `json:"id"`
	Login string `json:"login"`
	Name  string `json:"name"`
	Role  string `json:"role" enum:"owner,moderator,member"`
	State string `json:"state" enum:"active,waiting,disabled"`
	Bot   bool   `json:"bot,omitempty"`
}

// deletedAccountData is a WebhookDeletedAccount of the protocol: the user who was deleted.
type deletedAccountData struct {
	// The user ID.
	User string `json:"user"`
}
