package room_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/room"
)

func TestOnlyOneRecordingAtATime(t *testing.T) {
	t.Parallel()
	begun := time.UnixMilli(1_000)
	r := room.New("veranda", begun, room.Config{})
	first := room.Recording{ID: "first", By: "ada", Name: "Ada"}
	events, err := r.Record(begun, first)
	require.NoError(t, err)
	first.Since = begun
	require.Equal(t, []room.Event{{Kind: room.Changed, Version: 1, Room: r.Info()}}, events)
	require.Equal(t, first, r.Info().Recording)

	events, err = r.Record(begun.Add(time.Second), room.Recording{ID: "first"})
	require.NoError(t, err, "the same command again")
	require.Empty(t, events)
	_, err = r.Record(begun, room.Recording{ID: "second"})
	require.ErrorIs(t, err, room.ErrRecorded)
	require.Empty(t, r.StopRecording(begun, "second"))

	r = room.Restore(r.Export(), room.Config{})
	require.Equal(t, first, r.Recording(), "another node knows it")
	require.Len(t, r.StopRecording(begun, "first"), 1)
	require.Zero(t, r.Info().Recording)
}

func TestRecordingEndsWhenAnEmptyRoomReopensEncrypted(t *testing.T) {
	t.Parallel()
	now := time.UnixMilli(1_000)
	r := room.New(
		"veranda",
		now,
		room.Config{NewID: func() string { return "p1" }, NewCSRC: func() uint32 { return 1 }},
	)
	_, err := r.Record(now, room.Recording{ID: "first"})
	require.NoError(t, err)
	_, _, err = r.Join(now, room.JoinRequest{User: "ada", Role: room.Speaker, KeyID: "key"})
	require.NoError(t, err)
	require.Zero(t, r.Recording())
}
