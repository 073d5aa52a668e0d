package voice

import (
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

func TestRoomListIsArrangedOnAllNodes(t *testing.T) {
	inprocess.TestPair(t, scenario.TokensAndGuests, func(t *testing.T, a, b *inprocess.Server) {
		mod, ada := a.Member(t, "mod", testclient.Grants{"admin": true}),
			b.Member(t, "ada", testclient.Grants{"list": true})
		mod.MustMakeRoom("tea", client.RoomSettings{Category: new(" Hangouts ")})
		mod.MustMakeRoom("raid", client.RoomSettings{})
		require.NoError(t, mod.ArrangeRooms(t.Context(), []string{"tea", "raid"}, map[string]string{"raid": "游戏"}))
		testclient.WantError(t, mod.ArrangeRooms(t.Context(), []string{"raid", "raid"}, nil), 400)
		testclient.WantError(t,
			mod.ArrangeRooms(t.Context(), []string{"raid", "tea"}, map[string]string{"tea": "a\nb"}), 400)
		rooms, err := ada.WatchRooms(t.Context(), true)
		require.NoError(t, err)
		raid, tea := rooms[0].Lasting, rooms[1].Lasting
		require.Equal(t, []any{"Hangouts", 1, "游戏", 2}, []any{tea.Category, tea.Position, raid.Category, raid.Position})

		mod.In("tea")
		for _, muted := range []bool{false, true} {
			mod.MustUpdate(client.Change{Muted: &muted})
			testclient.Await(ada, "rooms", func(e client.RoomsEvent) bool {
				return len(e.Rooms) == 1 && len(e.Rooms[0].People) == 1 && e.Rooms[0].People[0].Muted == muted
			})
		}
	})
}

func TestTextOnlyRoomAdmitsVoiceClientsSilently(t *testing.T) {
	t.Parallel()
	s := inprocess.Start(t, scenario.TokensAndGuests)
	host := s.Member(t, "host", nil)
	host.MustMakeRoom("notes", client.RoomSettings{TextOnly: new(true)})
	host.In("notes")
	old := s.Member(t, "old", nil).WithSlots("notes", 2)
	require.True(t, old.Joined.Participant.Muted && old.Joined.Participant.ServerMuted)
	require.Equal(t, 403, old.ErrorCode("update", map[string]any{"muted": false}))
	require.False(t, old.MustUpdate(client.Change{Camera: new(true)}).Camera)
	old.MustChat("hello")
	testclient.Await(host, "chat", func(m client.Message) bool { return m.Text == "hello" })

	_, err := host.ChangeRoom(t.Context(), "notes", client.RoomSettings{TextOnly: new(false)})
	require.NoError(t, err)
	require.False(t, old.MustUpdate(client.Change{Muted: new(false)}).Muted)
	_, err = host.ChangeRoom(t.Context(), "notes", client.RoomSettings{TextOnly: new(true)})
	require.NoError(t, err)
	require.True(t, old.MustUpdate(client.Change{Hand: new(true)}).Muted)
}

func TestCategoriesHaveOneSpellingAndAreCreatedByModerators(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		ctx, mod, ada := t.Context(), s.Member(t, "mod", testclient.Grants{"admin": true, "list": true}),
			s.Member(t, "ada", nil)
		mod.MustMakeRoom("chess", client.RoomSettings{Category: new("Board games")})
		mod.MustMakeRoom("staff", client.RoomSettings{Category: new("Staff"), Enter: new("invited")})
		require.Equal(t, "Board games",
			ada.MustMakeRoom("go", client.RoomSettings{Category: new(" board  GAMES")}).Category)
		for _, category := range []string{"Mine", "Staff"} {
			require.Equal(t, 403, ada.ErrorCode("make_room", map[string]any{"name": "new", "category": category}))
			require.Equal(t, 403, ada.ErrorCode("change_room", map[string]any{"room": "go", "category": category}))
		}
		categories := func() (all []string) {
			rooms, err := mod.WatchRooms(ctx, false)
			require.NoError(t, err)
			for _, r := range rooms {
				all = append(all, r.Lasting.Category)
			}
			return all
		}
		require.NoError(t, mod.ArrangeRooms(ctx, []string{"staff"}, map[string]string{"staff": "BOARD GAMES"}))
		require.Equal(t, []string{"Board games", "Board games", "Board games"}, categories())
		require.NoError(t, mod.ArrangeRooms(ctx, []string{"go", "chess", "staff"},
			map[string]string{"go": "Board Games", "chess": "board games", "staff": ""}))
		require.Equal(t, []string{"Board Games", "Board Games", ""}, categories())
		testclient.WantError(t, mod.ArrangeRooms(ctx, []string{"go"}, map[string]string{"typo": "Games"}), 400)
	})
}
