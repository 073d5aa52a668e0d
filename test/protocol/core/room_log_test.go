package core

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
)

func TestRoomLogHasStructuredChanges(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		ada := s.Member(t, "ada", nil)
		ada.MustMakeRoom("tea", client.RoomSettings{})
		latest := func() client.RoomLogEntry {
			log, err := ada.RoomLog(t.Context(), "tea", 0)
			require.NoError(t, err)
			return log[0]
		}
		require.Nil(t, latest().Changes, "a make entry")

		for _, change := range []client.RoomSettings{
			{Title: new("Tea, keep: 0")},
			{Title: new(`Tea", "keep": 0, topic: x`)},
			{ // longer than detail can be
				Title:    new("Tea"),
				Topic:    new(strings.Repeat("é", 200)),
				Enter:    new("members"),
				Speak:    new("hosts"),
				Keep:     new(30),
				Limit:    new(3),
				Asides:   new("off"),
				Sounds:   new("off"),
				Record:   new("all"),
				Quality:  new(16),
				Idle:     new(5),
				IdleRoom: new("afk"),
			},
			{Title: new(""), Topic: new(""), Keep: new(0), Limit: new(0)},
		} {
			_, err := ada.ChangeRoom(t.Context(), "tea", change)
			require.NoError(t, err)
			require.Equal(t, &change, latest().Changes)
		}

		_, err := ada.ChangeRoom(t.Context(), "tea", client.RoomSettings{Keep: new(0), Limit: new(5)})
		require.NoError(t, err)
		require.Equal(t, &client.RoomSettings{Limit: new(5)}, latest().Changes, "an unchanged setting is omitted")
		require.Equal(t, "limit: 5", latest().Detail)
	})
}
