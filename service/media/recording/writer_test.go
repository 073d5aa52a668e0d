package recording

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/room"
	"hubbub/sfu"
)

func TestSpeakerLimitCountsUsersPerAddress(t *testing.T) {
	t.Parallel()
	var (
		next    room.Participant
		address string
	)
	w := newWriter("tea", room.Recording{Since: time.Now()}, nil,
		func(string) (room.Participant, string, bool) { return next, address, true })
	joins := 0
	speaks := func(user, from string) int {
		joins++
		next, address = room.Participant{User: user, Name: fmt.Sprint("Name ", joins)}, from
		return w.speakerOf(source{fmt.Sprint(joins), sfu.Microphone})
	}
	for range 2 * maxSpeakers {
		require.Equal(t, 1, speaks("ada", "home"), "the same user under another name")
	}
	for i := 2; i <= maxSpeakersPerAddress; i++ {
		require.Equal(t, i, speaks(fmt.Sprint("guest", i), "home"))
	}
	require.Zero(t, speaks("one more", "home"))
	require.NotZero(t, speaks("bea", "office"))
}

func TestLateWriterUsesRecordingStartTime(t *testing.T) {
	t.Parallel()
	since := time.Now().Add(-1500 * time.Millisecond).Round(0)
	require.WithinDuration(t, since, newWriter("tea", room.Recording{Since: since}, nil, nil).began, 0)
}
