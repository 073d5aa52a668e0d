package blackbox

import (
	"testing"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/testclient"
)

func TestRejoinAndResumeWithoutOfferKeepPeerConnection(t *testing.T) {
	t.Parallel()
	a, b := two(t)
	room := a.Joined.Room.Name
	at := a.AudioSink.Count()
	stop := b.Voice.Talk(t)
	id := b.ID()
	joinAgain := func(p *testclient.Person) {
		p.In(room)
		assert.Equal(t, id, p.ID())
		assert.Empty(t, p.Joined.Answer)
		assert.Len(t, p.Joined.Slots, 2)
	}
	joinAgain(b)
	b.Abort()
	a.WantState(b.ID(), "reconnecting")
	b.WantHears(a) // media continue in both directions

	c := sharedServer(t).Connect(t, client.ConnectParams{Resume: b.Hello.Resume})
	c.Media, c.AudioSink, c.Voice = b.Media, b.AudioSink, b.Voice
	joinAgain(c)
	a.WantState(b.ID(), "active")
	stop()
	wantMutualAudio(a, c)
	heard := a.AudioSink.Heard(b.Voice, at)
	require.EqualValues(t, len(heard)-1, heard[len(heard)-1].Number-heard[0].Number, "a frame is missing")
}

func TestResumeWithOfferReplacesPeerConnection(t *testing.T) {
	t.Parallel()
	a, b := two(t)
	room := a.Joined.Room.Name
	b.Abort()
	c := sharedServer(t).Connect(t, client.ConnectParams{Resume: b.Hello.Resume}).WithSlots(room, 2)
	assert.Equal(t, b.ID(), c.ID())
	assert.Equal(t, b.Joined.Participant.CSRC, c.Joined.Participant.CSRC)
	wantMutualAudio(a, c)
	for _, s := range a.AudioSink.From(0) {
		require.Equal(t, b.Joined.Participant.CSRC, s.CSRC[0])
	}
}

func TestResumeWithoutOfferOrMediaReturns409(t *testing.T) {
	t.Parallel()
	a, b := two(t)
	room := a.Joined.Room.Name
	require.NoError(t, b.Media.Close()) // DTLS notifies the server
	wantSlotsEmpty(a)
	b.Abort()
	c := sharedServer(t).Connect(t, client.ConnectParams{Resume: b.Hello.Resume})
	testclient.WantError(t, c.TryJoin(room), 409)
	c.WithSlots(room, 2)
	assert.Equal(t, b.ID(), c.ID())
	a.WantHears(c)
}

func TestSecondDeviceTakesOverAudio(t *testing.T) {
	t.Parallel()
	a, first := two(t)
	second := sharedServer(
		t,
	).Connect(t, client.ConnectParams{Name: "Bea", Guest: first.Hello.Guest}).
		WithSlots(a.Joined.Room.Name, 2)
	first.WantClosed(client.CloseReplaced)
	wantMutualAudio(a, second)
}

func TestMediaIsDroppedAfterLeave(t *testing.T) {
	t.Parallel()
	for name, leave := range map[string]func(t *testing.T, host, p *testclient.Person){
		"leave": func(_ *testing.T, _, p *testclient.Person) { p.MustLeaveRoom() },
		"close 1000": func(t *testing.T, _, p *testclient.Person) {
			require.NoError(t, p.Close(websocket.CloseNormalClosure, ""))
		},
		"removed": func(_ *testing.T, host, p *testclient.Person) {
			host.MustModerate(client.Order{Participant: p.ID(), Action: "remove"})
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			all := fillRoom(t, 3)
			host, b, c := all[0], all[1], all[2]
			wantMutualAudio(host, b)
			leave(t, host, b)
			c.WantLeft(b.ID())
			// Their media close shortly afterwards. Audio sent until then may still arrive.
			atHost := host.AudioSink.Count()
			for quiet, rounds := 0, 0; quiet < 10; rounds++ {
				_ = b.Media.Send(
					client.Frame{Payload: []byte("gone"), Level: testclient.Loud, Voice: true},
				) // may be closed already
				heard := b.AudioSink.Count()
				c.WantHears(host)
				host.WantHears(c)
				if quiet++; b.AudioSink.Count() > heard {
					quiet = 0
				}
				require.Less(t, rounds, 100, "a departed participant still receives audio")
			}
			for _, s := range host.AudioSink.From(atHost) {
				// Earlier packets may still be in flight.
				require.True(t, s.Of(b.Voice) || s.CSRC[0] != b.Joined.Participant.CSRC,
					"a departed participant's audio is still forwarded")
			}
		})
	}
}
