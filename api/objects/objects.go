// Package objects converts rooms, participants and their errors to the protocol objects described in
// docs/protocol/reference.md.
package objects

import (
	"bytes"
	"encoding/json"

	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/room"
	"hubbub/room/live"
	"hubbub/sfu"
)

type (
	// Participant is a user's presence in a room.
	Participant struct {
		// Unique within the room and stable across reconnects.
		ID string `json:"id"`
		// The user ID, which whispers are addressed to.
		User string `json:"user"`
		Name string `json:"name"`
		// The RTP contributing source that identifies their audio (RFC 3550, section 5.1); never 0.
		CSRC  uint32    `json:"csrc"`
		Role  room.Role `json:"role"`
		Muted bool      `json:"muted"`
		Hand  bool      `json:"hand"`
		// `muted` is enforced, by a server mute, a timeout or a text-only room. They cannot unmute.
		ServerMuted bool `json:"serverMuted,omitempty"`
		// A server moderator has timed them out.
		TimedOut bool `json:"timedOut,omitempty"`
		// When the hand was raised, in Unix milliseconds; absent while it is down.
		HandSince int64 `json:"handSince,omitempty"`
		Camera    bool  `json:"camera"`
		Screen    bool  `json:"screen"`
		// `reconnecting` while their connection is lost, or their media packets have stopped.
		State room.State `json:"state"`
		// Unix milliseconds.
		JoinedAt int64 `json:"joinedAt"`
		// Custom metadata set by their client.
		Attributes map[string]string `json:"attributes"`
		// Their public key, in encrypted rooms and calls.
		KeyPackage string `json:"keyPackage,omitempty"`
		// A voice agent: a bot that receives the audio of the room; see `open_audio`.
		Agent bool `json:"agent,omitempty"`
	}

	// roomState is a RoomSnapshot of the protocol: a room with all its participants.
	roomState struct {
		Name         string        `json:"name"`
		Participants []Participant `json:"participants"`
		// Incremented by each room event.
		Version int `json:"version"`
		// Unix milliseconds.
		CreatedAt int64 `json:"createdAt"`
		// The maximum number of participants.
		Limit int `json:"limit"`
		// New participants cannot join.
		Locked bool `json:"locked"`
		// All participants may invite, not only hosts.
		Inviting bool `json:"inviting"`
		// The audio bitrate cap per participant, in kbit/s. Speech needs 32.
		Quality int `json:"quality"`
		// The recording in progress, if any.
		Recording *recordingObject `json:"recording,omitempty"`
		// Present while the room is being broadcast.
		Broadcast *room.BroadcastStatus `json:"broadcast,omitempty"`
		// Present while a participant has captions turned on.
		Captions *room.CaptionStatus `json:"captions,omitempty"`
		// The language that is spoken, as a BCP 47 tag. A participant's attribute `captionLanguage` overrides it.
		Language string `json:"language,omitempty"`
		// Terms that the speech-to-text service should know, separated by commas.
		Vocabulary string `json:"vocabulary,omitempty"`
		// The room is end-to-end encrypted.
		Encrypted bool `json:"encrypted,omitempty"`
		// The current key epoch of an encrypted room.
		Keys *keysObject `json:"keys,omitempty"`
		// Present once a host has changed the key of an encrypted room.
		KeyChange *wire.KeyChange `json:"keyChange,omitempty"`
		// Changes when the two sides of a network partition are merged. Fetch the chat history again when it does.
		Merges int `json:"merges,omitempty"`
	}

	// Message is a chat message in a room.
	Message struct {
		ID string `json:"id"`
		// Sequence number within the room, from 1; 0 while a persistent room cannot store the message.
		Seq int `json:"seq"`
		// The sender's participant ID. They may have left since.
		Participant string        `json:"participant"`
		User        identity.User `json:"user"`
		Text        string        `json:"text"`
		// Unix milliseconds.
		Time int64 `json:"time"`
		// The conversation that stores the message.
		Conversation string `json:"conversation,omitempty"`
	}

	// Slot is a receiving m-line and the participant whose audio or video it carries.
	Slot struct {
		Mid  string `json:"mid"`
		Kind string `json:"kind" enum:"audio,video"`
		// The participant ID; null if the slot is unused.
		Participant *string `json:"participant"`
		Source      *string `json:"source"`
		// The slot carries the room's mix, and its packets name the current speakers; see `set_mix`.
		Mix bool `json:"mix,omitempty"`
		// Why the slot's video is not being sent: the connection is too slow, or the client cannot decode it.
		Paused string `json:"paused,omitempty" enum:"bandwidth,codec"`
		// The slot's screen arrives several seconds late, because the connection is too slow.
		Delayed bool `json:"delayed,omitempty"`
	}

	// ChatResult is the message that was sent.
	ChatResult struct {
		ID string `json:"id"`
		// The message's sequence number.
		Seq int `json:"seq"`
		// Unix milliseconds.
		Time int64 `json:"time"`
		// The message is lost if the node fails now: the database of a persistent room does not have it yet, or no second
		// node of an ephemeral one.
		Unsaved bool `json:"unsaved,omitempty"`
	}

	// HistoryResult has a room's messages, oldest first.
	HistoryResult struct {
		Messages []Message `json:"messages"`
	}
)

// ParticipantOf converts a participant to its protocol object.
func ParticipantOf(p room.Participant) Participant {
	attributes := p.Attributes
	if attributes == nil {
		attributes = map[string]string{}
	}
	var handSince int64
	if !p.HandSince.IsZero() {
		handSince = p.HandSince.UnixMilli()
	}
	return Participant{
		ID: p.ID, User: p.User, Name: p.Name, CSRC: p.CSRC, Role: p.Role,
		Muted: p.Muted, Hand: p.Hand, HandSince: handSince, Camera: p.Camera, Screen: p.Screen,
		ServerMuted: p.Silenced(), TimedOut: p.Restriction == room.InTimeout,
		State: p.ShownState(), JoinedAt: p.JoinedAt.UnixMilli(), Attributes: attributes, KeyPackage: p.KeyPackage,
		Agent: p.Agent,
	}
}

// roomInfoObject is a RoomInfo of the protocol: a room without its participants.
type roomInfoObject struct {
	Name string `json:"name"`
	// Unix milliseconds.
	CreatedAt int64 `json:"createdAt"`
	// The maximum number of participants.
	Limit int `json:"limit"`
	// New participants cannot join.
	Locked bool `json:"locked"`
	// All participants may invite, not only hosts.
	Inviting bool `json:"inviting"`
	// The audio bitrate cap per participant, in kbit/s.
	Quality int `json:"quality"`
	// The recording in progress, if any.
	Recording *recordingObject `json:"recording,omitempty"`
	// Present while the room is being broadcast.
	Broadcast *room.BroadcastStatus `json:"broadcast,omitempty"`
	// Present while a participant has captions turned on.
	Captions *room.CaptionStatus `json:"captions,omitempty"`
	// The language that is spoken, as a BCP 47 tag. A participant's attribute `captionLanguage` overrides it.
	Language string `json:"language,omitempty"`
	// Terms that the speech-to-text service should know, separated by commas.
	Vocabulary string `json:"vocabulary,omitempty"`
	// The room is end-to-end encrypted.
	Encrypted bool `json:"encrypted,omitempty"`
	// The current key epoch of an encrypted room.
	Keys *keysObject `json:"keys,omitempty"`
	// Present once a host has changed the key of an encrypted room.
	KeyChange *wire.KeyChange `json:"keyChange,omitempty"`
	// Changes when the two sides of a network partition are merged. Fetch the chat history again when it does.
	Merges int `json:"merges,omitempty"`
}

// keysObject is a RoomKeys of the protocol: the last `rotate_keys` of an encrypted room.
type keysObject struct {
	Epoch  int    `json:"epoch"`
	Commit string `json:"commit"`
}

func keysOf(k room.Keys) *keysObject {
	if k.Epoch == 0 {
		return nil
	}
	return &keysObject{Epoch: k.Epoch, Commit: k.Commit}
}

func keyChangeOf(c *room.KeyChange) *wire.KeyChange {
	if c == nil {
		return nil
	}
	return &wire.KeyChange{By: c.By, KeyPackage: c.KeyPackage, Commit: c.Commit, History: c.History}
}

// recordingObject is a RunningRecording of the protocol: a recording in progress.
type recordingObject struct {
	ID string `json:"id"`
	// Who started it.
	By identity.User `json:"by"`
	// Unix milliseconds.
	Since int64 `json:"since"`
	// It will be sent to the server's speech-to-text service when it ends, and stored with a transcript.
	Transcript bool `json:"transcript,omitempty"`
}

func recordingOf(r room.Recording) *recordingObject {
	if r.ID == "" {
		return nil
	}
	return &recordingObject{
		ID:         r.ID,
		By:         identity.User{ID: r.By, Name: r.Name},
		Since:      r.Since.UnixMilli(),
		Transcript: r.Transcript,
	}
}

type roomEvent struct {
	Room    roomInfoObject `json:"room"`
	Version int            `json:"version"`
}

func roomInfoOf(info room.Info) roomInfoObject {
	return roomInfoObject{
		Name:       info.Name,
		CreatedAt:  info.CreatedAt.UnixMilli(),
		Limit:      info.Limit,
		Locked:     info.Locked,
		Inviting:   info.Inviting,
		Quality:    info.Quality,
		Recording:  recordingOf(info.Recording),
		Broadcast:  info.Broadcast.OrNil(),
		Captions:   info.Captions.Status(),
		Language:   info.Speech.Language,
		Vocabulary: info.Speech.Vocabulary,
		Encrypted:  info.Encrypted,
		Keys:       keysOf(info.Keys),
		KeyChange:  keyChangeOf(info.KeyChange),
		Merges:     info.Merges,
	}
}

// MessageOf converts a chat message to its protocol object.
func MessageOf(m room.Message) Message {
	return Message{
		ID: m.ID, Seq: m.Seq, Participant: m.Participant,
		User: identity.User{ID: m.User, Name: m.Name}, Text: m.Text, Time: m.Time.UnixMilli(),
	}
}

// SlotsOf converts slots to their protocol objects.
func SlotsOf(slots []sfu.Slot) []Slot {
	out := make([]Slot, 0, len(slots))
	for _, s := range slots {
		o := Slot{Mid: s.Mid, Kind: s.Kind, Mix: s.Mix, Paused: string(s.Paused), Delayed: s.Delayed}
		if s.Participant != "" {
			participant, source := s.Participant, string(s.Source)
			o.Participant, o.Source = &participant, &source
		}
		out = append(out, o)
	}
	return out
}

const (
	// A participant joined the room.
	noticeJoined wire.Notice[participantEvent] = "participant_joined"
	// A participant's state changed.
	noticeUpdated wire.Notice[participantEvent] = "participant_updated"
	// A participant left the room.
	noticeLeft wire.Notice[departureEvent] = "participant_left"
	// The room's settings or state changed.
	noticeRoom wire.Notice[roomEvent] = "room_updated"
	// A batch of participant changes since the previous batch, for clients that opt into batching in large rooms.
	noticeParticipants wire.Notice[participantsEvent] = "participants"
	// Another participant sent a chat message.
	noticeChat wire.Notice[Message] = "chat"
	// Slots were reassigned. Unchanged slots are omitted.
	noticeSlots wire.Notice[slotsEvent] = "slots"
	// The client's audio exceeds the room's bitrate cap, so the server drops some packets. Repeated every 10 s while
	// this lasts.
	noticeOverBitrateCap wire.Notice[thinnedEvent] = "sound_thinned"
	// The simulcast layers of the client's camera or screen that have viewers changed. It need not encode the others.
	noticeLayers wire.Notice[layersEvent] = "layers"
)

// Notifications lists the room notifications.
func Notifications() []wire.NotificationSpec {
	return []wire.NotificationSpec{
		noticeJoined.Spec(), noticeUpdated.Spec(), noticeLeft.Spec(), noticeRoom.Spec(), noticeParticipants.Spec(),
		noticeChat.Spec(),
		noticeSlots.Spec(), noticeOverBitrateCap.Spec(), noticeLayers.Spec(),
	}
}

// eventOf encodes a room event as the notification broadcast to its participants.
func eventOf(e room.Event) []byte {
	switch e.Kind {
	case room.Left:
		return noticeLeft.Frame(departureEvent{departureObject{e.Participant.ID, e.Reason}, e.Version})
	case room.Changed:
		return noticeRoom.Frame(roomEvent{Room: roomInfoOf(e.Room), Version: e.Version})
	case room.Joined:
		return noticeJoined.Frame(participantEvent{ParticipantOf(e.Participant), e.Version})
	default:
		return noticeUpdated.Frame(participantEvent{ParticipantOf(e.Participant), e.Version})
	}
}

type thinnedEvent struct {
	// The audio bitrate cap per participant, in kbit/s.
	Most int `json:"most"`
}

type layersEvent struct {
	Source string `json:"source" enum:"camera,screen"`
	// The indexes of the layers, in the order of the offer. If it is empty, send only enough of the first to keep the
	// track alive.
	Wanted []int `json:"wanted"`
	// In bit/s. It is present while a camera, or a screen's worst layer, has one viewer, whose link allows at most the
	// worst layer. Fit that layer's bitrate and size to it.
	Bitrate int `json:"bitrate,omitempty"`
}

type slotsEvent struct {
	Slots []Slot `json:"slots"`
}

type participantEvent struct {
	Participant Participant `json:"participant"`
	Version     int         `json:"version"`
}

// participantsEvent has all room events from After+1 through Version.
type participantsEvent struct {
	Joined  []Participant     `json:"joined"`
	Updated []Participant     `json:"updated"`
	Left    []departureObject `json:"left"`
	// The room version that precedes this batch.
	After   int `json:"after"`
	Version int `json:"version"`
}

// departureObject is a Departure of the protocol: a participant who left the room.
type departureObject struct {
	// The participant's id.
	ID     string           `json:"id"`
	Reason room.LeaveReason `json:"reason"`
}

type departureEvent struct {
	departureObject

	Version int `json:"version"`
}

func participantsOf(all []room.Participant) []Participant {
	out := make([]Participant, 0, len(all))
	for _, p := range all {
		out = append(out, ParticipantOf(p))
	}
	return out
}

// Encoder implements [live.Encoder].
type Encoder struct{}

// Participant encodes one element of a room snapshot's participant list.
func (Encoder) Participant(p room.Participant) []byte {
	return wire.Encode(ParticipantOf(p))
}

// Room appends the room snapshot for a join response.
func (Encoder) Room(to []byte, info room.Info, participants [][]byte) []byte {
	empty := wire.Encode(roomState{
		Name: info.Name, Participants: []Participant{}, Version: info.Version,
		CreatedAt: info.CreatedAt.UnixMilli(), Limit: info.Limit, Locked: info.Locked, Inviting: info.Inviting,
		Quality:   info.Quality,
		Recording: recordingOf(info.Recording), Broadcast: info.Broadcast.OrNil(), Captions: info.Captions.Status(),
		Language: info.Speech.Language, Vocabulary: info.Speech.Vocabulary,
		Encrypted: info.Encrypted, Keys: keysOf(info.Keys), KeyChange: keyChangeOf(info.KeyChange),
		Merges: info.Merges,
	})
	before, after, _ := bytes.Cut(empty, []byte("[]")) // room names cannot contain brackets
	to = append(append(to, before...), '[')
	for i, p := range participants {
		if i > 0 {
			to = append(to, ',')
		}
		to = append(to, p...)
	}
	return append(append(to, ']'), after...)
}

// Event encodes a room event notification.
func (Encoder) Event(e room.Event) []byte { return eventOf(e) }

// Changes encodes a batched participants notification.
func (Encoder) Changes(c live.Changes) []byte {
	e := participantsEvent{
		Joined: participantsOf(c.Joined), Updated: participantsOf(c.Updated),
		Left: make([]departureObject, 0, len(c.Left)), After: c.After, Version: c.Version,
	}
	for _, left := range c.Left {
		e.Left = append(e.Left, departureObject{left.Participant.ID, left.Reason})
	}
	return noticeParticipants.Frame(e)
}

// Message encodes a chat notification.
func (Encoder) Message(m room.Message) []byte { return ChatNotice(MessageOf(m)) }

// ChatNotice encodes a chat notification.
func ChatNotice(m Message) []byte { return noticeChat.Frame(m) }

// Slots encodes a slots notification.
func (Encoder) Slots(slots []sfu.Slot) []byte {
	return noticeSlots.Frame(slotsEvent{SlotsOf(slots)})
}

// BitrateExceeded encodes a sound_thinned notification.
func (Encoder) BitrateExceeded(most int) []byte {
	return noticeOverBitrateCap.Frame(thinnedEvent{most})
}

// Layers encodes a layers notification.
func (Encoder) Layers(l sfu.Layers) []byte {
	return noticeLayers.Frame(layersEvent{Source: string(l.Source), Wanted: l.Wanted.Indexes(), Bitrate: l.Bitrate})
}

// EncodeError encodes err as a JSON [wire.Error].
func (Encoder) EncodeError(err error) []byte {
	encoded, _ := json.Marshal(ErrorOf(err)) // cannot fail: only strings and numbers
	return encoded
}

// JoinResult is a snapshot of the room and the caller's own participant.
type JoinResult struct {
	Room roomState `json:"room"`
	ownPlace
}

// ownPlace is the join result without its first field, the room, which is already encoded.
type ownPlace struct {
	Participant Participant `json:"participant"`
	// The SDP answer, if the request had an offer.
	Answer string `json:"answer,omitempty"`
	Slots  []Slot `json:"slots"`
	// For an `exclusive` session: orders the user's voice sessions, the greatest being the newest. Pass it when rejoining.
	Claim int64 `json:"claim,omitempty"`
	// The request had `keepMedia`, and that connection now carries this room.
	KeptMedia bool `json:"keptMedia,omitempty"`
}

// JoinedOf encodes a [JoinResult].
func JoinedOf(j live.Joined, claim int64) wire.Encoded {
	rest := wire.Encode(ownPlace{ParticipantOf(j.Participant), j.Answer, SlotsOf(j.Slots), claim, j.KeptMedia})
	return wire.Encoded{[]byte(`{"room":`), j.Room, []byte(","), rest[1:]}
}
