package media

import (
	"log/slog"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/sfu"
	fake "hubbub/test/helpers/media"
	"hubbub/test/helpers/studio"
)

func TestConnectionMovesBetweenRooms(t *testing.T) {
	t.Parallel()
	s := studio.Start(t, sfu.Config{}, slog.New(slog.DiscardHandler))
	enter := func(name, room string) *studio.Mover {
		m := studio.NewMover(t, s.Guest(t, name))
		require.True(t, m.SwitchTo(room))
		return m
	}
	bea, cem, ada := enter("bea", tea), enter("cem", "coffee"), enter("ada", tea)
	ada.Reach(bea, "for the first room")
	bea.Reach(ada, "from the first room")

	ada.IgnoresCheck.Store(true)
	require.True(t, ada.SwitchTo("coffee"))
	for range 10 {
		ada.Say("still under way")
		bea.Say("behind her back")
	}
	cem.Reach(ada, "from the second room")
	ada.IgnoresCheck.Store(false)
	ada.Reach(cem, "for the second room")

	require.True(t, ada.SwitchTo(tea))
	bea.Reach(ada, "from the first room again")
	ada.Reach(bea, "for the first room again")

	for _, words := range []string{"still under way", "for the second room"} {
		assert.False(t, bea.HasHeard(words), words)
	}
	for _, words := range []string{"still under way", "for the first room"} {
		assert.False(t, cem.HasHeard(words), words)
	}
	assert.False(t, ada.HasHeard("behind her back"))
	heard := ada.Heard()
	for i, p := range heard[1:] {
		require.Equal(t, heard[i].SequenceNumber+1, p.SequenceNumber, "the slot's stream continues")
	}
}

func TestJoinIsTextOnlyWithoutAKeptConnection(t *testing.T) {
	t.Parallel()
	s := studio.Start(t, sfu.Config{VideoSlots: 1}, slog.New(slog.DiscardHandler))
	ada := studio.NewMover(t, s.Guest(t, "ada"))
	ada.In(tea)
	assert.False(t, ada.SwitchTo("coffee"), "a join without keepMedia closes it")

	bea := &studio.Mover{Person: s.Guest(t, "bea")}
	bea.MustCall("join", map[string]any{"room": tea, "offer": fake.OfferWith(1, fake.Video("v", "recvonly"))}, nil)
	assert.False(t, bea.SwitchTo("coffee"), "a connection with video")
}
