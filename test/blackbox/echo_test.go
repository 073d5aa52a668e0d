package blackbox

import (
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// TestEchoWithoutRoom tests each transport in turn, like the connection test, while the user is also in a room.
func TestEchoWithoutRoom(t *testing.T) {
	t.Parallel()
	s := start(t, "--turn-listen=127.0.0.1:0")
	ana, ben := s.Guest(t, "Ana").WithSlots("tea", 2), s.Guest(t, "Ben").WithSlots("tea", 2)
	for _, way := range []struct {
		name   string
		engine client.EngineConfig
		media  client.MediaConfig
	}{
		{"UDP", client.EngineConfig{}, client.MediaConfig{Slots: 1}},
		{"TCP", client.EngineConfig{TCP: true}, client.MediaConfig{Slots: 1}},
		{"TURN", client.EngineConfig{}, client.MediaConfig{Slots: 1, Relays: ana.Hello.ICEServers}},
	} {
		media, heard := testclient.Device(t, testclient.Engine(t, way.engine), way.media)
		got, err := media.Echo(wait.Context(t), ana.Client)
		require.NoError(t, err, way.name)
		require.Empty(t, got.Reached, "no client connects over the internet here")
		require.NoError(t, media.Connected(wait.Context(t)), way.name)
		own := testclient.NewVoice(media)
		stop := own.Talk(t)
		wait.Until(t, "sound comes back by "+way.name, func() bool { return len(heard.Heard(own, 0)) > 10 })
		stop()
	}
	wantMutualAudio(ana, ben)
	require.Len(t, ana.Joined.Room.Participants, 1, "an echo is not a participant")
}

func TestWatchersReceiveActiveSpeakers(t *testing.T) {
	t.Parallel()
	s := start(t, "--api-key", testclient.TestKey.Flag())
	ada, watcher := s.Member(t, "ada", nil), s.Member(t, "watcher", testclient.Grants{"list": true})
	ada.MustMakeRoom("tea", client.RoomSettings{})
	_, err := watcher.WatchRooms(wait.Context(t), true)
	require.NoError(t, err)
	stop := ada.WithSlots("tea", 0).Voice.Talk(t)
	for _, speaking := range []bool{true, false} {
		wait.Until(t, "they are reported as speaking, then as silent", func() bool {
			notified := testclient.Received[client.RoomsEvent](watcher, "rooms")
			if len(notified) == 0 {
				return false
			}
			inside := notified[len(notified)-1].Rooms[0].People
			return len(inside) == 1 && inside[0].Speaking == speaking
		})
		stop()
	}
}
