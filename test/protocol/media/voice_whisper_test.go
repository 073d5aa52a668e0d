package media

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/media"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// The audio is tested in voice_whisper_audio_test.go and in test/blackbox.

func isEnded(a client.Aside) bool { return a.Ended }

func includes(user string) func(client.Aside) bool {
	return func(a client.Aside) bool {
		return slices.ContainsFunc(a.People, func(p client.AsidePerson) bool { return p.ID == user })
	}
}

func TestVoiceWhisperPermissions(t *testing.T) {
	t.Parallel()
	s := inprocess.Start(t, scenario.TokensAndGuests)
	ada, bea := s.Member(t, "ada", nil), s.Member(t, "bea", nil).In("tea")
	refused := func(p *person, to ...string) int {
		t.Helper()
		return p.ErrorCode("aside", object{"to": to, "offer": media.Offer(1)})
	}
	require.Equal(t, 409, refused(ada, "bea"), "in no room")
	ada.In("tea")
	nine := []string{"1", "2", "3", "4", "5", "6", "7", "8", "9"}
	for _, to := range [][]string{{}, {"ada"}, {"two words"}, nine} {
		require.Equal(t, 400, refused(ada, to...), "%q", to)
	}
	require.Equal(t, 400, ada.ErrorCode("aside", object{"to": []string{"bea"}, "offer": "v=0"}))
	require.Equal(t, 403, refused(s.Member(t, "mute", testclient.Grants{"whisper": "none"}).In("tea"), "bea"))
	near := s.Member(t, "near", testclient.Grants{"whisper": "room"}).In("tea")
	require.Equal(t, 403, refused(near, "elsewhere"))
	listener := s.Member(t, "cem", testclient.Grants{"role": "listener"}).In("tea")
	require.Equal(t, 403, refused(listener, "bea"))

	a := scenario.StartVoiceWhisper(near, "bea", "cem")
	scenario.JoinVoiceWhisper(bea, a)
	scenario.JoinVoiceWhisper(listener, a)
	require.Equal(t, 403, listener.ErrorCode("speak_aside", object{"aside": a.ID, "speaking": true}))
	for method, params := range map[string]object{
		"join_aside": {"offer": media.Offer(1)}, "speak_aside": {"speaking": true}, "leave_aside": {},
	} {
		params["aside"] = a.ID
		require.Equal(t, 404, ada.ErrorCode(method, params), method)
	}
}

func TestServerStatusCountsWhisperingUsersOnce(t *testing.T) {
	t.Parallel()
	s := inprocess.Start(t, scenario.TokensAndGuests)
	ada, bea := s.Member(t, "ada", nil).In("tea"), s.Member(t, "bea", nil).In("tea")
	scenario.JoinVoiceWhisper(bea, scenario.StartVoiceWhisper(ada, "bea"))
	backend := s.HTTPClient("")
	backend.Key = testclient.TestKey.Flag()
	var status struct{ Nodes []struct{ Participants int } }
	require.NoError(t, backend.Call(t.Context(), "server_status", nil, &status))
	require.Equal(t, 2, status.Nodes[0].Participants)
}

func TestVoiceWhisperEndConditions(t *testing.T) {
	t.Parallel()
	s := inprocess.Start(t, nil)
	for name, end := range map[string]func(ada *person, a client.Aside){
		"by request":          func(ada *person, a client.Aside) { ada.MustCall("leave_aside", object{"aside": a.ID}, nil) },
		"by starting another": func(ada *person, _ client.Aside) { scenario.StartVoiceWhisper(ada, "nobody") },
		"by leaving the room": func(ada *person, _ client.Aside) { ada.MustLeaveRoom() },
		"with the connection": func(ada *person, _ client.Aside) { ada.Abort() },
		"when made a listener": func(ada *person, _ client.Aside) {
			ada.MustModerate(client.Order{Participant: ada.ID(), Action: "role", Role: "listener"})
		},
	} {
		room := testclient.Unique("ends")
		ada, bea, cem := s.Guest(t, "Ada").In(room), s.Guest(t, "Bea").In("elsewhere"), s.Guest(t, "Cem").In(room)
		a := scenario.StartVoiceWhisper(ada, bea.User(), cem.User())
		scenario.JoinVoiceWhisper(bea, a)
		scenario.JoinVoiceWhisper(cem, a)
		ada.WantVoiceWhisper(a.ID, includes(bea.User()))
		ada.WantVoiceWhisper(a.ID, includes(cem.User()))
		// A recipient who leaves affects nobody else, and may rejoin.
		cem.MustCall("leave_aside", object{"aside": a.ID}, nil)
		cem.WantVoiceWhisper(a.ID, isEnded)
		cem.MustCall("join_aside", object{"aside": a.ID, "offer": media.Offer(1)}, nil)
		end(ada, a)
		bea.WantVoiceWhisper(a.ID, isEnded)
		wait.Until(t, "the room is free",
			func() bool { return s.Node.Rooms().List(t.Context())["call:aside:"+a.ID] == 0 })
		require.Equal(t, 404, bea.ErrorCode("speak_aside", object{"aside": a.ID, "speaking": true}), name)
	}
}

func TestMissingRecipientIsReinvited(t *testing.T) {
	t.Parallel()
	s := inprocess.Start(t, nil)
	ada, bea := s.Guest(t, "Ada").In("tea"), s.Guest(t, "Bea")
	a := scenario.StartVoiceWhisper(ada, bea.User())
	bea.WantOpen()
	require.Empty(t, testclient.Received[any](bea, "aside"), "in no room")
	scenario.JoinVoiceWhisper(bea.In("tea"), a)
	ada.WantVoiceWhisper(a.ID, includes(bea.User()))
	bea.MustLeaveRoom()
	bea.WantVoiceWhisper(a.ID, isEnded)
	ada.WantVoiceWhisper(a.ID, func(now client.Aside) bool { return len(now.People) == 1 })
}

func TestRecipientIsReinvitedAfterLeavingTemporarily(t *testing.T) {
	t.Parallel()
	s := inprocess.Start(t, nil)
	ada, bea := s.Guest(t, "Ada").In("tea"), s.Guest(t, "Bea").In("tea")
	a := scenario.StartVoiceWhisper(ada, bea.User())
	scenario.JoinVoiceWhisper(bea, a)
	bea.MustCall("leave_aside", object{"aside": a.ID, "temporary": true}, nil)
	bea.MustLeaveRoom()
	bea.In("tea")
	wait.Until(t, "an invitation follows the end", func() bool {
		events := testclient.Received[client.AsideEvent](bea, "aside")
		ended := slices.IndexFunc(events, func(e client.AsideEvent) bool { return e.Aside.Ended })
		return ended >= 0 && !events[len(events)-1].Aside.Ended
	})
}

func TestHostsControlVoiceWhisperVisibility(t *testing.T) {
	t.Parallel()
	s := inprocess.Start(t, scenario.TokensOnly)
	ada, bea, cem := s.Member(t, "ada", nil), s.Member(t, "bea", nil), s.Member(t, "cem", nil)
	require.Equal(t, "hidden", ada.MustMakeRoom("tea", client.RoomSettings{}).Asides)
	require.Equal(t, "shown", scenario.ChangeRoom(ada, "tea", client.RoomSettings{Asides: new("shown")}).Asides)
	for _, p := range []*person{ada, bea, cem} {
		p.In("tea")
	}
	a := scenario.StartVoiceWhisper(ada, "bea")
	scenario.JoinVoiceWhisper(bea, a)
	signs := func() []client.WhisperingEvent { return testclient.Received[client.WhisperingEvent](cem, "whispering") }
	require.NoError(t, ada.SpeakAside(t.Context(), a.ID, true))
	bea.WantVoiceWhisper(a.ID, ada.IsSpeaking)
	require.NoError(t, ada.SpeakAside(t.Context(), a.ID, false))
	require.NoError(t, ada.SpeakAside(t.Context(), a.ID, true))
	require.Equal(t, "off", scenario.ChangeRoom(ada, "tea", client.RoomSettings{Asides: new("off")}).Asides)
	bea.WantVoiceWhisper(a.ID, isEnded)
	wait.Until(t, "Cem is notified of the end", func() bool { return len(signs()) == 4 })
	for i, sign := range signs() {
		require.Equal(t, client.WhisperingEvent{Participant: ada.ID(), Whispering: i%2 == 0}, sign)
	}
	require.Empty(t, testclient.Received[any](cem, "aside"))
	require.Equal(t, 403, ada.ErrorCode("aside", object{"to": []string{"bea"}, "offer": media.Offer(1)}))
}

func TestVoiceWhisperDoesNotReachARoomThatBansItsSender(t *testing.T) {
	t.Parallel()
	s := inprocess.Start(t, scenario.TokensAndGuests)
	host, troll := s.Member(t, "host", nil), s.Member(t, "troll", nil).In("elsewhere")
	host.MustMakeRoom(tea, client.RoomSettings{})
	bea := s.Member(t, "bea", nil).In(tea)
	a := scenario.StartVoiceWhisper(troll, "bea")
	scenario.JoinVoiceWhisper(bea, a)
	scenario.SetRole(host, tea, "troll", "banned")
	bea.WantVoiceWhisper(a.ID, isEnded)
	require.Equal(t, 404, bea.ErrorCode("join_aside", object{"aside": a.ID, "offer": media.Offer(1)}))
}
