package client

import (
	"reflect"
	"testing"

	"github.com/stretchr/testify/assert"
)

// Programs may compare these structs or use them as map keys, which a new slice or map field would break. Make such a
// field a pointer, or omit it, in cmd/apigen/goclient.yaml.
func TestGeneratedStructsStayComparable(t *testing.T) {
	t.Parallel()
	for _, v := range []any{
		Account{}, AsidePerson{}, AuditQuery{}, Bot{}, BotChange{}, BotCommand{}, BroadcastListener{},
		BroadcastStatus{}, ByProvider{}, Call{}, CallEnd{}, CallEvent{}, Caption{}, CaptionCancelled{}, CaptionGap{},
		CaptionParams{}, CaptionPending{}, CaptionProblem{}, CaptionSettings{}, CaptionStatus{}, Change{},
		ChatReceipt{}, CommandEvent{}, ConnectParams{}, Connection{}, CustomEmoji{}, Departure{}, EmojiChangedEvent{},
		Grants{}, GroupMember{}, HistoryParams{}, Home{}, Invitation{}, KeyChange{}, LastingRoom{}, LeftEvent{},
		Limits{}, ListedMember{}, MadeBot{}, MemberSection{}, MentionName{}, Message{}, MovedEvent{}, NewAccount{},
		NewStreamKey{}, OnlineUser{}, Order{}, PartOfFile{}, Person{}, PersonView{}, PhoneCall{}, PictureSize{},
		PostsParams{}, PurgeResult{}, ReadEvent{}, ReconnectEvent{}, RecordedSpeaker{}, Recording{},
		RemoteControlEvent{}, Renewal{}, ReportParams{}, ReportsChangedEvent{}, ReportsParams{}, RoomEvent{},
		RoomGroup{}, RoomInfo{}, RoomKeys{}, RoomLogEntry{}, RoomPerson{}, RoomSettings{}, RoomSettingsEvent{},
		SearchParams{}, ServerMute{}, SignedIn{}, Slot{}, Sound{}, SoundEvent{}, StreamHealth{}, StreamKey{},
		StreamVideoHealth{}, ThinnedEvent{}, Timeout{}, TranscriptLine{}, Translation{}, TypingEvent{},
		UnreachedMention{}, User{}, UserGroup{}, UserReport{}, WatchedVideo{}, WebPage{}, Whisper{}, WhisperReceipt{},
		WhisperingEvent{},
	} {
		assert.True(t, reflect.TypeOf(v).Comparable(), "%T", v)
	}
}
