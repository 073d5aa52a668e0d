package blackbox

import (
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// One sender, two recipients (one in another room) and a bystander who must receive nothing.
type whisperers struct {
	ada, bea, cem, dee *testclient.Person
	engine             *client.Engine
}

func joinWhisperers(t *testing.T) whisperers {
	t.Helper()
	room := testclient.Unique("whispers")
	return whisperers{
		ada:    sharedServer(t).Guest(t, "Ada").WithSlots(room, 3),
		bea:    sharedServer(t).Guest(t, "Bea").WithSlots(room, 3),
		cem:    sharedServer(t).Guest(t, "Cem").WithSlots(testclient.Unique("elsewhere"), 3),
		dee:    sharedServer(t).Guest(t, "Dee").WithSlots(room, 3),
		engine: testclient.Engine(t, client.EngineConfig{}),
	}
}

// wantNoLeak fails if a voice whisper frame leaked into the room's audio.
func wantNoLeak(t *testing.T, whispered *testclient.Voice, from ...*testclient.Person) {
	t.Helper()
	for _, p := range from {
		require.Empty(t, p.AudioSink.Heard(whispered, 0), "%s receives the whisper in the room", p.Hello.User.Name)
	}
}

func TestVoiceWhisperReachesOnlyRecipients(t *testing.T) {
	t.Parallel()
	w := joinWhisperers(t)
	own, theirs := w.ada.StartVoiceWhisper(w.engine, w.bea, w.cem)
	for range 15 {
		// Ada talks to the room, whispers, then talks to the room again.
		w.ada.Voice.Say(3, testclient.Loud, true)
		first := own.Voice.Say(5, testclient.Loud, true)
		require.NoError(t, w.ada.SpeakAside(wait.Context(t), own.ID, true))
		own.Voice.Say(5, testclient.Loud, true)
		require.NoError(t, w.ada.SpeakAside(wait.Context(t), own.ID, false))
		for _, heard := range theirs {
			wait.Until(t, "the whole whisper is received",
				func() bool { return len(heard.AudioSink.HeardFrom(own.Voice, first)) == 10 })
		}
	}
	w.dee.WantHears(w.ada) // any audio sent to the room has arrived by now
	w.bea.WantHears(w.ada)
	wantNoLeak(t, own.Voice, w.bea, w.cem, w.dee)
	require.Empty(t, testclient.Received[any](w.dee, "aside"))
	require.Empty(t, testclient.Received[any](w.dee, "whispering"))
	w.bea.WantVoiceWhisper(own.ID, w.ada.IsSpeaking)

	// The reply reaches only the whisper's members.
	first := theirs[0].Voice.Say(10, testclient.Loud, true)
	for _, heard := range []*testclient.Aside{own, theirs[1]} {
		wait.Until(t, "the reply is received",
			func() bool { return len(heard.AudioSink.HeardFrom(theirs[0].Voice, first)) == 10 })
	}
	w.dee.WantHears(w.bea)
	wantNoLeak(t, theirs[0].Voice, w.ada, w.cem, w.dee)
}

func TestVoiceWhisperEndsOnSenderDisconnect(t *testing.T) {
	t.Parallel()
	for range 5 {
		w := joinWhisperers(t)
		own, theirs := w.ada.StartVoiceWhisper(w.engine, w.bea, w.cem)
		stop := own.Voice.Talk(t)
		wait.Until(t, "Bea receives the whisper", func() bool { return theirs[0].AudioSink.Count() > 0 })
		w.ada.Abort() // her media keep sending
		for _, p := range []*testclient.Person{w.bea, w.cem} {
			p.WantVoiceWhisper(own.ID, func(now client.Aside) bool { return now.Ended })
		}
		stop()
		first := own.Voice.Say(5, testclient.Loud, true)
		w.dee.WantHears(w.bea)
		w.bea.WantHears(w.dee)
		wantNoLeak(t, own.Voice, w.bea, w.cem, w.dee)
		require.LessOrEqual(t, len(theirs[0].AudioSink.HeardFrom(own.Voice, first)), 1,
			"the whisper outlives its connection")
	}
}
