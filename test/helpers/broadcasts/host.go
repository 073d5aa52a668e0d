// Package broadcasts has the parties of a broadcast of [studio.Room]: its host, WHIP and WHEP clients, and listeners.
package broadcasts

import (
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/studio"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// StreamKey creates a stream key.
func StreamKey(host *testclient.Person) client.NewStreamKey {
	host.T.Helper()
	key, err := host.CreateStreamKey(wait.Context(host.T), studio.Room, "Show")
	require.NoError(host.T, err)
	return key
}

// SetLink switches the listen link on or off.
func SetLink(host *testclient.Person, enabled bool) (token string) {
	host.T.Helper()
	settings, err := host.SetListenLink(wait.Context(host.T), studio.Room, enabled)
	require.NoError(host.T, err)
	return settings.ListenToken
}

// ShowSpeakers sets whether listeners see who speaks.
func ShowSpeakers(host *testclient.Person, show bool) client.BroadcastSettings {
	host.T.Helper()
	settings, err := host.ShowSpeakers(wait.Context(host.T), studio.Room, show)
	require.NoError(host.T, err)
	require.Equal(host.T, show, settings.ShowSpeakers)
	return settings
}

// WantStatus waits until the last notification has this broadcast status.
func WantStatus(p *testclient.Person, want client.BroadcastStatus) {
	p.T.Helper()
	wait.Until(p.T, "the broadcast status", func() bool {
		now := p.Joined.Room.Broadcast
		for _, e := range testclient.Received[struct{ Room client.RoomInfo }](p, "room_updated") {
			now = e.Room.Broadcast
		}
		return now == nil && want == client.BroadcastStatus{} || now != nil && *now == want
	})
}
