package media

import (
	"log/slog"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/sfu"
	"hubbub/signaling/client"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/tone"
	"hubbub/test/helpers/wait"
)

func TestWhatStopsScreenAudio(t *testing.T) {
	t.Parallel()
	s := startMediaServer(t, sfu.Config{}, slog.New(slog.DiscardHandler))
	for name, c := range map[string]struct {
		source                sfu.Source
		separate, unannounced bool
		order                 client.Order
		heard                 bool
	}{
		"not the presenter's mute":  {source: sfu.ScreenAudio, separate: true, heard: true},
		"not a host's mute":         {source: sfu.ScreenAudio, separate: true, order: client.Order{Action: "mute"}, heard: true},
		"mute, without the option":  {source: sfu.ScreenAudio},
		"mute, without a screen":    {source: sfu.ScreenAudio, separate: true, unannounced: true},
		"mute stops the microphone": {source: sfu.Microphone, separate: true},
		"a server mute":             {source: sfu.ScreenAudio, separate: true, order: client.Order{Action: "server_mute"}},
		"the listener role":         {source: sfu.ScreenAudio, separate: true, order: client.Order{Action: "role", Role: "listener"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			room := testclient.Unique("cinema")
			host, other := newMover(
				t,
				s.Member(t, testclient.Unique("host"), testclient.Grants{"role": "host"}),
			), newMover(
				t,
				s.Guest(t, "other"),
			)
			presenter := newMoverOf(
				t,
				s.Connect(t, client.ConnectParams{Name: "ada", SeparateScreenAudio: c.separate}),
				c.source,
			)
			require.Equal(t, c.separate, presenter.Hello.SeparateScreenAudio)
			for _, m := range []*mover{host, other, presenter} {
				require.True(t, m.switchTo(room))
			}
			presenter.reach(host, "the opening credits")

			presenter.MustUpdate(client.Change{Screen: new(!c.unannounced), Muted: new(c.order.Action == "")})
			if c.order.Action != "" {
				c.order.User = presenter.User()
				host.MustModerate(c.order)
			}
			if c.heard {
				presenter.reach(host, "the film")
				return
			}
			for range 20 {
				presenter.say("the film")
			}
			other.reach(host, "afterwards")
			assert.False(t, host.hasHeard("the film"))
		})
	}
}

// presentMuted joins a room muted, and shares a screen that plays a tone.
func presentMuted(t *testing.T, at testclient.Endpoint, room string, frequency float64) {
	p := at.Connect(t, client.ConnectParams{Token: testclient.Token(t, "presenter", nil), SeparateScreenAudio: true})
	presenter := newMoverOf(t, p, sfu.ScreenAudio)
	presenter.MustCall("join", map[string]any{"room": room, "keepMedia": true, "muted": true}, nil)
	presenter.MustUpdate(client.Change{Screen: new(true)})
	packets := tone.Packets(frequency)
	every20ms(t, func(n int) { presenter.device.Speak(packets[n%len(packets)], 20, true) })
}

func TestMutedPresenterIsHeardAcrossNodesAndBroadcast(t *testing.T) {
	wait.Slow(t)
	t.Parallel()
	_, at := startThreeNodes(t)
	host := at[0].Member(t, "ada", testclient.Grants{"role": "host"}).WithSlots(tea, 2)
	token := setLink(host, true)
	presentMuted(t, at[1], tea, 700)
	heard, _ := listen(t, at[0], token)
	heard.want(t, 700)
	host.MustModerate(client.Order{User: "presenter", Action: "server_mute"})
	hum(t, host.Media, 400)
	heard.want(t, 400)
}

func TestMutedPresenterIsRecorded(t *testing.T) {
	t.Parallel()
	s := startMediaServer(t, sfu.Config{}, slog.New(slog.DiscardHandler))
	host := s.Reader(t, "ada")
	room := host.MustMakeRoom(testclient.Unique("cinema"), client.RoomSettings{}).Name
	host.MustOpenConversation(client.OpenParams{Room: room})
	viewer := newMover(t, host)
	require.True(t, viewer.switchTo(room))
	record(host, true)
	presentMuted(t, s.Endpoint, room, 700)
	wait.Until(t, "a second of the film", func() bool {
		viewer.mu.Lock()
		defer viewer.mu.Unlock()
		return len(viewer.heard) > 50
	})
	record(host, false)
	speakers := recorded(host).Recording.Speakers
	require.Len(t, speakers, 1)
	assert.Equal(t, "presenter", speakers[0].User.ID)
	assert.True(t, speakers[0].Screen)
	assert.Greater(t, speakers[0].Spoken, int64(500))
}
