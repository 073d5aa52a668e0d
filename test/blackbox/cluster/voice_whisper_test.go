package cluster

import (
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// Ada and Dee are in one room on two nodes, Bea is in another room on a third one.
func TestVoiceWhisperAcrossNodesStaysPrivate(t *testing.T) {
	t.Parallel()
	c := sharedCluster(t)
	engine, cfg := testclient.Engine(t, client.EngineConfig{}), client.MediaConfig{Slots: 3}
	in := func(n int, user, room string) *testclient.Person {
		p := c.members[n].member(t, testclient.Unique(user))
		p.JoinWith(client.JoinParams{Room: room}, engine, cfg)
		return p
	}
	room := testclient.Unique("whispers")
	ada, dee, bea := in(0, "ada", room), in(1, "dee", room), in(2, "bea", testclient.Unique("elsewhere"))
	own, theirs := ada.StartVoiceWhisper(engine, bea)
	// A busy machine loses packets, so resend until all but the last frame, which may be in flight, have arrived.
	arrives := func(from *testclient.Voice, at *testclient.AudioSink) func() bool {
		return func() bool { return len(at.HeardFrom(from, from.Say(26, testclient.Loud, true))) >= 25 }
	}
	wait.Until(t, "the whisper is received on the other node", arrives(own.Voice, theirs[0].AudioSink))
	wait.Until(t, "the reply is received", arrives(theirs[0].Voice, own.AudioSink))
	require.NoError(t, ada.SpeakAside(wait.Context(t), own.ID, true))
	bea.WantVoiceWhisper(own.ID, ada.IsSpeaking)

	stop := own.Voice.Talk(t)
	ada.Abort() // her media keep sending
	bea.WantVoiceWhisper(own.ID, func(now client.Aside) bool { return now.Ended })
	stop()
	dee.WantHears(ada) // within the grace period, as after any disconnect
	for _, voice := range []*testclient.Voice{own.Voice, theirs[0].Voice} {
		require.Empty(t, dee.AudioSink.Heard(voice, 0), "the whisper leaks into the room")
		require.Empty(t, ada.AudioSink.Heard(voice, 0))
	}
}

// The host, the sender and the recipient are each on another node.
func TestVoiceWhisperFollowsModerationAndGrantsAcrossNodes(t *testing.T) {
	t.Parallel()
	c := sharedCluster(t)
	engine, room := testclient.Engine(t, client.EngineConfig{}), testclient.Unique("whispers")
	in := func(n int, user string, grants testclient.Grants) *testclient.Person {
		return c.members[n].endpoint().Member(t, testclient.Unique(user), grants).In(room)
	}
	host, bea := in(0, "host", testclient.Grants{"role": "host"}), in(2, "bea", nil)
	ada := in(1, "ada", testclient.Grants{"whisper": "room"})
	own, theirs := ada.StartVoiceWhisper(engine, bea)
	require.NoError(t, ada.SpeakAside(wait.Context(t), own.ID, true))
	wait.Until(t, "the whisper is received", func() bool {
		return len(theirs[0].AudioSink.HeardFrom(own.Voice, own.Voice.Say(10, testclient.Loud, true))) > 0
	})

	host.MustModerate(client.Order{Participant: ada.ID(), Action: "mute"})
	ada.WantVoiceWhisper(own.ID, func(now client.Aside) bool { return now.Muted })
	require.Empty(t, theirs[0].AudioSink.HeardFrom(own.Voice, own.Voice.Say(15, testclient.Loud, true)))

	bea.MustLeaveRoom()
	bea.WantVoiceWhisper(own.ID, func(now client.Aside) bool { return now.Ended })
	bea.In(testclient.Unique("elsewhere"))
	again, _ := testclient.Device(t, engine, client.MediaConfig{Slots: 1})
	testclient.WantError(t, again.JoinAside(wait.Context(t), bea.Client, own.ID), 403)
}
