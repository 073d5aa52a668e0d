package media

import (
	"encoding/binary"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/require"

	"hubbub/sfu"
	"hubbub/sfu/codec"
	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/media"
	"hubbub/test/helpers/studio"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/tone"
	"hubbub/test/helpers/wait"
)

// agentNotice has the fields of all notifications that follow open_audio.
type agentNotice struct {
	User             client.User
	CSRC             uint32
	Speaking         bool
	Played, Duration int
	Reason           string
}

func startAgentServer(t *testing.T) *inprocess.Server {
	t.Helper()
	t.Parallel()
	log, _ := studio.NewLog(t)
	return studio.Start(t, sfu.Config{}, log)
}

func agentToken(t *testing.T, user string) client.ConnectParams {
	t.Helper()
	return client.ConnectParams{Token: testclient.Token(t, "bot:"+user, testclient.Grants{"agent": true})}
}

func agentIn(t *testing.T, s *inprocess.Server, user, room string, separate bool) *testclient.Agent {
	t.Helper()
	a := s.Agent(t, agentToken(t, user), separate)
	a.In(room)
	return a
}

func csrcOf(a *testclient.Agent) uint32 { return a.Joined.Participant.CSRC }

func wantDropped(a *testclient.Agent, reason string) agentNotice {
	a.T.Helper()
	return testclient.Await(a.Person, "audio_dropped", func(n agentNotice) bool { return n.Reason == reason })
}

// wantWithout waits until the agent's mix has one tone without another.
func wantWithout(a *testclient.Agent, heard, absent float64) {
	a.T.Helper()
	wait.Until(a.T, "a tone is absent", func() bool {
		return !slices.ContainsFunc(
			a.Hears(0, heard),
			func(f []byte) bool { return testclient.ToneLevel(f, absent) > 0.1 },
		)
	})
}

func TestAgentTalksWithAWebRTCClient(t *testing.T) {
	s := startAgentServer(t)
	ada := s.Member(t, "ada", nil)
	ear := studio.JoinAndHum(ada)
	bot := agentIn(t, s, "bot", tea, false)
	joined := testclient.Await(ada, "participant_joined", func(client.ParticipantEvent) bool { return true })
	require.True(t, joined.Participant.Agent)
	speaker := testclient.Await(bot.Person, "speaking", func(n agentNotice) bool { return n.Speaking })
	require.Equal(t, "ada", speaker.User.ID)
	require.Equal(t, ada.Joined.Participant.CSRC, speaker.CSRC)

	for chunk := range slices.Chunk(testclient.PCM(studio.CallerTone, 60_000), 100_001) { // splits samples
		bot.Say(chunk)
	}
	wait.Until(t, "Ada hears the agent", func() bool {
		pcm := ear.Samples(csrcOf(bot))
		return len(pcm) > 20*codec.FrameSize && tone.Heard(pcm, studio.CallerTone)
	})
	wantWithout(bot, studio.HostTone, studio.CallerTone)
	require.Len(t, bot.Frames()[0], 2*testclient.AgentRate/50)

	var result struct{ Played, Cleared int }
	bot.MustCall("clear_audio", nil, &result)
	require.Greater(t, result.Played, 400)
	require.Equal(t, 60_000, result.Played+result.Cleared)
	bot.Say(testclient.PCM(studio.OtherTone, 130))
	require.Equal(t, result.Played+130,
		testclient.Await(bot.Person, "audio_played", func(agentNotice) bool { return true }).Played)

	ada.MustUpdate(client.Change{Muted: new(true)})
	testclient.Await(bot.Person, "speaking", func(n agentNotice) bool { return !n.Speaking && n.User.ID == "ada" })
}

func TestAgentGetsSpeakersSeparately(t *testing.T) {
	s := startAgentServer(t)
	bot, one, two := agentIn(t, s, "bot", tea, true), agentIn(t, s, "one", tea, false), agentIn(t, s, "two", tea, false)
	bot.Say(testclient.PCM(studio.HostTone, 60_000))
	one.Say(testclient.PCM(studio.CallerTone, 60_000))
	two.Say(testclient.PCM(studio.OtherTone, 60_000))
	require.Less(t, testclient.ToneLevel(bot.Hears(csrcOf(one), studio.CallerTone)[9], studio.OtherTone), 0.2)
	require.Less(t, testclient.ToneLevel(bot.Hears(csrcOf(two), studio.OtherTone)[9], studio.CallerTone), 0.2)
	for _, frame := range bot.Frames() {
		require.NotEqual(t, csrcOf(bot), binary.LittleEndian.Uint32(frame))
	}
}

func TestAgentIsSubjectToBlocksMutesAndBans(t *testing.T) {
	s := startAgentServer(t)
	ada := s.Member(t, "ada", testclient.Grants{"role": "host"})
	studio.JoinAndHum(ada)
	bot, other := agentIn(t, s, "bot", tea, false), agentIn(t, s, "other", tea, false)
	other.Say(testclient.PCM(studio.OtherTone, 120_000))
	bot.Hears(0, studio.OtherTone)
	bot.MustCall("block", map[string]string{"user": other.User()}, nil)
	wantWithout(bot, studio.HostTone, studio.OtherTone)

	bot.Say(testclient.PCM(studio.CallerTone, 60_000))
	other.Hears(0, studio.CallerTone)
	ada.MustModerate(client.Order{User: bot.User(), Action: "server_mute"})
	require.Greater(t, wantDropped(bot, "muted").Duration, 1000)
	bot.Say(testclient.PCM(studio.CallerTone, 60_000)[:100_001]) // a stream that continues after the mute
	wantWithout(other, studio.HostTone, studio.CallerTone)
	ada.MustModerate(client.Order{User: bot.User(), Action: "server_unmute"})
	bot.MustUpdate(client.Change{Muted: new(false)})
	bot.Say(testclient.PCM(studio.CallerTone, 60_000)[100_001:])
	other.Hears(0, studio.CallerTone)

	ada.MustModerate(client.Order{User: bot.User(), Action: "ban"})
	bot.WantClosed(client.CloseRemoved)
	testclient.WantError(t, s.Agent(t, agentToken(t, "bot"), false).TryJoin(tea), 403)
}

func TestAgentTakesNothingIntoTheNextRoom(t *testing.T) {
	s := startAgentServer(t)
	first, second := agentIn(t, s, "first", tea, false), agentIn(t, s, "second", "garden", true)
	first.Say(testclient.PCM(studio.HostTone, 120_000))
	second.Say(testclient.PCM(studio.OtherTone, 120_000))
	bot := agentIn(t, s, "bot", tea, false)
	bot.Say(testclient.PCM(studio.CallerTone, 60_000))
	bot.Hears(0, studio.HostTone)
	bot.MustCall("leave", map[string]bool{"keepMedia": true}, nil)
	wantDropped(bot, "not_in_room")
	bot.Say(testclient.PCM(studio.CallerTone, 60_000))
	left := len(bot.Frames())
	bot.In("garden")
	bot.Hears(0, studio.OtherTone)
	for _, frame := range bot.Frames()[left:] {
		require.Less(t, testclient.ToneLevel(frame, studio.HostTone), 0.5)
	}
	require.Empty(t, second.Frames())
}

func TestGreetingWaitsForTheCallersMedia(t *testing.T) {
	s := startAgentServer(t)
	link, err := s.Node.FirstOwner(t.Context())
	require.NoError(t, err)
	ada := s.Owner(t, link)
	made := ada.MustMakeBot("Reception")
	bot := s.Agent(t, client.ConnectParams{Token: made.Token}, false)
	call := ada.MustRing(made.Bot.ID, "audio")
	bot.MustAccept(call.ID)
	ada.MustCall("join", map[string]string{"room": call.Room, "offer": media.Offer(1)}, nil) // it never connects
	bot.In(call.Room)
	bot.Say(testclient.PCM(studio.OtherTone, 1000))
	wait.Until(t, "the greeting would have begun", func() bool { return len(bot.Frames()) > 75 })
	var queue struct{ Played, Cleared int }
	bot.MustCall("clear_audio", nil, &queue)
	require.Equal(t, []int{0, 1000}, []int{queue.Played, queue.Cleared})
}

func TestAgentAnswersACall(t *testing.T) {
	s := startAgentServer(t)
	link, err := s.Node.FirstOwner(t.Context())
	require.NoError(t, err)
	made := s.Owner(t, link).MustMakeBot("Reception")
	bot, ada := s.Agent(t, client.ConnectParams{Token: made.Token}, false), s.Agent(t, agentToken(t, "ada"), false)
	bot.In(tea)
	var door struct{ People []struct{ Bot bool } }
	require.NoError(t, s.HTTPClient("").Do(t.Context(), http.MethodGet, "/v1/door?room=tea", "", nil, &door))
	require.True(t, door.People[0].Bot, "visitors see it before they join")
	bot.MustLeaveRoom()
	call := ada.MustRing(made.Bot.ID, "audio")
	require.True(t, call.FromBot && call.ToBot)
	bot.MustAccept(call.ID)
	require.Equal(t, 409, bot.ErrorCode("join", map[string]string{"room": call.Room, "keyPackage": "AAAA"}))
	bot.In(call.Room)
	require.Equal(t, 409, bot.ErrorCode("update", map[string]string{"keyPackage": "AAAA"}))
	bot.Say(testclient.PCM(studio.OtherTone, 1000))
	wait.Until(t, "the greeting would be over", func() bool { return len(bot.Frames()) > 55 })
	var queue struct{ Played, Cleared int }
	bot.MustCall("clear_audio", nil, &queue)
	require.Equal(t, []int{0, 1000}, []int{queue.Played, queue.Cleared}, "the greeting waits for the caller")
	bot.Say(testclient.PCM(studio.CallerTone, 60_000))
	ada.In(call.Room)
	ada.Hears(0, studio.CallerTone)
	ada.Say(testclient.PCM(studio.HostTone, 60_000))
	bot.Hears(0, studio.HostTone)
	ada.MustHangUp(call.ID)
	wantDropped(bot, "not_in_room")
}

func TestAgentsOfOneBackendCanTakeMoreThanHalfOfANode(t *testing.T) {
	s := startAgentServer(t)
	for i := range 110 {
		s.Connect(t, agentToken(t, strconv.Itoa(i))).MustCall("open_audio", map[string]int{"rate": 16000}, nil)
	}
}

func TestAgentRefusals(t *testing.T) {
	s := startAgentServer(t)
	rate := func(hertz int) map[string]int { return map[string]int{"rate": hertz} }
	require.Equal(t, 403, s.Member(t, "ada", nil).ErrorCode("open_audio", rate(16000)))
	require.Equal(
		t,
		401,
		s.ConnectErrorCode(
			t,
			client.ConnectParams{Token: testclient.Token(t, "ada", testclient.Grants{"agent": true})},
		),
	)
	late := s.Connect(t, agentToken(t, "late"))
	require.Equal(t, 400, late.ErrorCode("open_audio", rate(11025)))
	require.Equal(t, 409, late.In(tea).ErrorCode("open_audio", rate(16000)))

	s.Member(t, "bea", nil).
		MustCall("join", map[string]string{"room": "vault", "keyId": "AAAA", "keyPackage": "AAAA"}, nil)
	bot := s.Agent(t, agentToken(t, "bot"), false)
	require.ErrorContains(t, bot.TryJoin("vault"), "encrypted")
	require.Equal(t, 409,
		bot.ErrorCode("join", map[string]string{"room": "vault", "keyId": "AAAA", "keyPackage": "AAAA"}))
	bot.In(tea)
	require.Equal(t, 409, bot.ErrorCode("open_audio", rate(8000)))
	require.Equal(t, 409, bot.ErrorCode("negotiate", map[string]string{"offer": "v=0"}))
	require.Equal(
		t,
		409,
		bot.ErrorCode("join_aside", map[string]string{"aside": strings.Repeat("a", 26), "offer": "v=0"}),
	)
	for range 2 {
		bot.Say(make([]byte, 5<<20))
	}
	wantDropped(bot, "queue_full")
	_ = bot.Call(t.Context(), "renew", map[string]string{"token": testclient.Token(t, bot.User(), nil)}, nil) // closes
	bot.WantClosed(4001)
}

func TestAgentIsToldOfAWrongFormat(t *testing.T) {
	s := startAgentServer(t)
	swapped := testclient.PCM(313, 1000)
	slices.Reverse(swapped)
	for cause, frame := range map[string][]byte{"WAV": []byte("RIFF....WAVE"), "big-endian": swapped} {
		bot := agentIn(t, s, "bot", tea, false)
		bot.Say(frame)
		bot.WantClosed(websocket.CloseUnsupportedData)
		require.ErrorContains(t, bot.Err(), cause)
	}
}
