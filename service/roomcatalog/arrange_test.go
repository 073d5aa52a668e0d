package roomcatalog_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/inprocess"
	"hubbub/test/people"
	"hubbub/test/scenario"
)

func TestRoomListIsArrangedOnAllNodes(t *testing.T) {
	inprocess.TestPair(t, scenario.TokensAndGuests, func(t *testing.T, a, b *inprocess.Server) {
		mod, ada := a.Member(t, "mod", people.Grants{"admin": true}), b.Member(t, "ada", people.Grants{"list": true})
		mod.MakesRoom("tea", client.RoomSettings{Category: new(" Hangouts ")})
		mod.MakesRoom("raid", client.RoomSettings{})
		require.NoError(t, mod.ArrangeRooms(t.Context(), []string{"tea", "raid"}, map[string]string{"raid": "游戏"}))
		people.WantError(t, mod.ArrangeRooms(t.Context(), []string{"raid", "raid"}, nil), 400)
		people.WantError(t, mod.ArrangeRooms(t.Context(), []string{"raid", "tea"}, map[string]string{"tea": "a\nb"}), 400)
		rooms, err := ada.WatchRooms(t.Context(), true)
		require.NoError(t, err)
		raid, tea := rooms[0].Lasting, rooms[1].Lasting
		require.Equal(t, []any{"Hangouts", 1, "游戏", 2}, []any{tea.Category, tea.Position, raid.Category, raid.Position})

		mod.In("tea")
		for _, muted := range []bool{false, true} {
			mod.MustUpdate(client.Change{Muted: &muted})
			people.Await(ada, "rooms", func(e client.RoomsEvent) bool {
				return len(e.Rooms) == 1 && len(e.Rooms[0].People) == 1 && e.Rooms[0].People[0].Muted == muted
			})
		}
	})
}

func TestTextOnlyRoomAdmitsVoiceClientsSilently(t *testing.T) {
	t.Parallel()
	s := inprocess.Start(t, scenario.TokensAndGuests)
	host := s.Member(t, "host", nil)
	host.MakesRoom("notes", client.RoomSettings{TextOnly: new(true)})
	host.In("notes")
	old := s.Member(t, "old", nil).WithSlots("notes", 2)
	require.True(t, old.Joined.Participant.Muted && old.Joined.Participant.ServerMuted)
	require.Equal(t, 403, old.ErrorCode("update", map[string]any{"muted": false}))
	require.False(t, old.MustUpdate(client.Change{Camera: new(true)}).Camera)
	old.MustChat("hello")
	people.Await(host, "chat", func(m client.Message) bool { return m.Text == "hello" })

	_, err := host.ChangeRoom(t.Context(), "notes", client.RoomSettings{TextOnly: new(false)})
	require.NoError(t, err)
	require.False(t, old.MustUpdate(client.Change{Muted: new(false)}).Muted)
	_, err = host.ChangeRoom(t.Context(), "notes", client.RoomSettings{TextOnly: new(true)})
	require.NoError(t, err)
	require.True(t, old.MustUpdate(client.Change{Hand: new(true)}).Muted)
}
