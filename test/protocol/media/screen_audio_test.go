package media

import (
	"log/slog"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/sfu"
	"hubbub/signaling/client"
	"hubbub/test/helpers/studio"
	"hubbub/test/helpers/testclient"
)

func TestWhatStopsScreenAudio(t *testing.T) {
	t.Parallel()
	s := studio.Start(t, sfu.Config{}, slog.New(slog.DiscardHandler))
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
			host, other := studio.NewMover(
				t,
				s.Member(t, testclient.Unique("host"), testclient.Grants{"role": "host"}),
			), studio.NewMover(
				t,
				s.Guest(t, "other"),
			)
			presenter := studio.NewMoverOf(
				t,
				s.Connect(t, client.ConnectParams{Name: "ada", SeparateScreenAudio: c.separate}),
				c.source,
			)
			require.Equal(t, c.separate, presenter.Hello.SeparateScreenAudio)
			for _, m := range []*studio.Mover{host, other, presenter} {
				require.True(t, m.SwitchTo(room))
			}
			presenter.Reach(host, "the opening credits")

			presenter.MustUpdate(client.Change{Screen: new(!c.unannounced), Muted: new(c.order.Action == "")})
			if c.order.Action != "" {
				c.order.User = presenter.User()
				host.MustModerate(c.order)
			}
			if c.heard {
				presenter.Reach(host, "the film")
				return
			}
			for range 20 {
				presenter.Say("the film")
			}
			other.Reach(host, "afterwards")
			assert.False(t, host.HasHeard("the film"))
		})
	}
}
