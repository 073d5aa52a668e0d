package client

import (
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/api/spec"
)

// TestTypesMatchProtocol fails when a field is added, removed or changed in the server only. This package declares its
// own protocol types.
func TestTypesMatchProtocol(t *testing.T) {
	var description struct {
		Components struct {
			Schemas map[string]struct {
				Properties map[string]struct {
					Type string
				}
			}
		}
	}
	require.NoError(t, json.Unmarshal([]byte(spec.OpenRPC), &description))
	for name, own := range map[string]any{
		"Call": Call{}, "CallResult": CallEvent{}, "ChatResult": ChatReceipt{}, "ConnectResult": ConnectResult{},
		"Connection": Connection{}, "Departure": Departure{},
		"DepartureEvent": LeftEvent{}, "Grants": Grants{}, "Insider": Insider{}, "Interior": Interior{},
		"Invitation": Invitation{}, "JoinResult": JoinResult{}, "Limits": Limits{},
		"Message": Message{}, "NegotiateResult": NegotiateResult{}, "OnlineUser": OnlineUser{},
		"Participant":      Participant{},
		"ParticipantEvent": ParticipantEvent{}, "ParticipantsEvent": ParticipantsEvent{}, "ReadEvent": ReadEvent{},
		"ReconnectNotice": ReconnectEvent{}, "RenewResult": Renewal{}, "RoomEvent": RoomEvent{}, "RoomInfo": RoomInfo{},
		"RoomSnapshot": Room{},
		"RoomSummary":  RoomView{}, "RoomsEvent": RoomsEvent{}, "Slot": Slot{}, "SlotsEvent": SlotsEvent{},
		"TypingEvent": TypingEvent{},
		"User":        User{}, "Whisper": Whisper{}, "WhisperReceipt": WhisperReceipt{},
		"WhisperingEvent": WhisperingEvent{},
		"Aside":           Aside{}, "AsideEvent": AsideEvent{}, "AsidePerson": AsidePerson{},
		"AsideResult": AsideResult{},
		"Caption":     Caption{}, "CaptionProblem": CaptionProblem{}, "CaptionStatus": CaptionStatus{},
		"CaptionPending": CaptionPending{}, "CaptionGap": CaptionGap{}, "CaptionCancelled": CaptionCancelled{},
		"TranscriptLine": TranscriptLine{},
		"PartOfFile":     PartOfFile{}, "RecordedSpeaker": RecordedSpeaker{}, "RecordedTalk": RecordedTalk{},
		"RunningRecording": Recording{},
	} {
		members := make(map[string]reflect.Type)
		for _, f := range reflect.VisibleFields(reflect.TypeOf(own)) {
			if member, _, _ := strings.Cut(f.Tag.Get("json"), ","); !f.Anonymous && member != "-" {
				members[member] = f.Type
			}
		}
		described := description.Components.Schemas[name].Properties
		require.Equal(t, slices.Sorted(maps.Keys(described)), slices.Sorted(maps.Keys(members)), name)
		for member, of := range described {
			kinds := map[string][]reflect.Kind{
				"string": {reflect.String}, "boolean": {reflect.Bool}, "array": {reflect.Slice},
				"object":  {reflect.Map},
				"integer": {reflect.Int, reflect.Int64, reflect.Uint32, reflect.Float64},
			}[of.Type]
			if kinds != nil && members[member].Kind() != reflect.Pointer {
				require.Contains(t, kinds, members[member].Kind(), "%s.%s", name, member)
			}
		}
	}
}
