package recording

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/recordings"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

// recordAndLeave returns the host of the recorded room tea, which has been empty for 5 s.
func recordAndLeave(t *testing.T, s *inprocess.Server) *testclient.Person {
	t.Helper()
	host := s.Reader(t, "ada")
	host.MustMakeRoom(tea, client.RoomSettings{})
	host.MustOpenConversation(client.OpenParams{Room: tea})
	recordings.Set(host.In(tea), true)
	host.MustLeaveRoom()
	time.Sleep(5 * time.Second)
	return host
}

// wantRecorded checks what a user sees of tea before joining.
func wantRecorded(t *testing.T, s *inprocess.Server, want bool) {
	t.Helper()
	door, err := s.HTTPClient(testclient.Token(t, "dan", nil)).Door(t.Context(), tea)
	require.NoError(t, err)
	require.Equal(t, want, door.Recorded, "the pre-join info")
	var list struct{ Rooms []struct{ Recorded bool } }
	s.Member(t, "dan", testclient.Grants{"list": true}).MustCall("rooms", nil, &list)
	require.Equal(t, want, slices.Contains(list.Rooms, struct{ Recorded bool }{true}), "the room list")
}

func TestRecordingOutlastsABrieflyEmptyRoom(t *testing.T) {
	inprocess.TestPair(t, scenario.TokensAndGuests, func(t *testing.T, a, b *inprocess.Server) {
		host := recordAndLeave(t, a)
		for _, s := range []*inprocess.Server{b, a} {
			wantRecorded(t, a, true)
			wantRecorded(t, b, true)
			again := s.Member(t, "ada", nil).In(tea)
			require.NotNil(t, again.Joined.Room.Recording)
			time.Sleep(20 * time.Second)
			again.MustLeaveRoom()
			time.Sleep(5 * time.Second)
		}
		time.Sleep(time.Minute)
		about := recordings.AwaitFile(host).Recording
		require.Equal(t, "empty", about.End)
		require.InDelta(t, 50_000, about.Duration, 3000, "it ends when the last participant left")
		wantRecorded(t, a, false)
		wantRecorded(t, b, false)
	})
}

func TestRecordingOfAnEmptyRoomCanBeStopped(t *testing.T) {
	inprocess.TestPair(t, scenario.TokensAndGuests, func(t *testing.T, a, b *inprocess.Server) {
		host := recordAndLeave(t, a)
		wantRecorded(t, b, true)
		b.Member(t, "ada", nil).MustCall("record", object{"room": tea, "recording": false}, nil)
		require.Nil(t, b.Member(t, "bea", nil).In(tea).Joined.Room.Recording)
		recordings.AwaitFile(host)
	})
}

func TestRecordingEndsWhenSomebodyElseEntersTheEmptyRoom(t *testing.T) {
	inprocess.TestPair(t, scenario.TokensAndGuests, func(t *testing.T, a, b *inprocess.Server) {
		host := recordAndLeave(t, a)
		require.Nil(t, b.Member(t, "bea", nil).In(tea).Joined.Room.Recording)
		about := recordings.AwaitFile(host).Recording
		require.Equal(t, "empty", about.End)
		require.Less(t, int(about.Duration), 3000, "it ends when the last participant left")
	})
}
