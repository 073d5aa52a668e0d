package chat

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

func TestCommandReachesBotWithAccess(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		link, err := s.Node.FirstOwner(t.Context())
		require.NoError(t, err)
		ada := s.Owner(t, link)
		made := ada.MustMakeBot("Dice")
		bot := s.Connect(t, client.ConnectParams{Token: made.Token})
		other := s.Connect(t, client.ConnectParams{Token: ada.MustMakeBot("Other").Token})
		require.NoError(t, bot.SetCommands(t.Context(), map[string]string{"Roll": "Rolls dice", "vote": ""}))
		testclient.WantError(t, other.SetCommands(t.Context(), map[string]string{"roll": "Me too"}), 409)
		testclient.WantError(t, ada.SetCommands(t.Context(), map[string]string{"roll": "Me too"}), 403)
		for _, wrong := range []map[string]string{{"a b": ""}, {"": ""}, {"W": ""}, {"x/y": ""}} {
			testclient.WantError(t, bot.SetCommands(t.Context(), wrong), 400)
		}

		notified := 0
		wants := func(what string, want ...client.CommandEvent) {
			t.Helper()
			all := testclient.Received[client.CommandEvent](bot, "command")
			require.Equal(t, want, append([]client.CommandEvent(nil), all[notified:]...), what)
			notified = len(all)
		}
		boss := ada.Hello.User
		open := ada.MustOpenConversation(client.OpenParams{Room: ada.MustMakeRoom("open", client.RoomSettings{}).Name})
		closed := ada.MustOpenConversation(
			client.OpenParams{Room: ada.MustMakeRoom("closed", client.RoomSettings{Enter: new("invited")}).Name},
		)
		seq := ada.MustPost(open.ID, "/ROLL  2d6\nfor tea").Seq
		wants(
			"a persistent room",
			client.CommandEvent{
				Name:         "roll",
				Text:         "2d6\nfor tea",
				From:         boss,
				Room:         "open",
				Conversation: open.ID,
				Seq:          seq,
			},
		)
		ada.MustPost(open.ID, "/tmp/x is full")
		ada.MustPost(open.ID, "/unknown")
		ada.MustPost(open.ID, "say /roll")
		_, err = ada.React(t.Context(), open.ID, seq, "👍", false)
		require.NoError(t, err)
		ada.MustPost(closed.ID, "/roll")
		wants("what is none, and a room that the bot may not enter")

		direct := ada.MustOpenConversation(client.OpenParams{User: made.Bot.ID})
		seq = ada.MustPost(direct.ID, "/roll").Seq
		wants("between the two", client.CommandEvent{Name: "roll", From: boss, Conversation: direct.ID, Seq: seq})

		ada.In("passing").MustChat("/roll")
		wants("a room that does not last, without the bot")
		bot.In("passing")
		for range 2 { // the response was lost
			_, err = ada.Chat(t.Context(), "/roll", "once")
			require.NoError(t, err)
		}
		wants("with the bot", client.CommandEvent{Name: "roll", From: boss, Room: "passing"})
		bot.MustChat("/roll")
		wants("what the bot says itself")

		offered, err := ada.Commands(t.Context(), open.ID)
		require.NoError(t, err)
		require.Equal(t, []client.BotCommand{{Name: "roll", About: "Rolls dice", Bot: bot.Hello.User}}, offered)
		offered, err = ada.Commands(t.Context(), closed.ID)
		require.NoError(t, err)
		require.Empty(t, offered)
		require.Equal(t, 409, ada.ErrorCode("commands", map[string]any{"room": "open"}))

		poll := bot.MustPost(open.ID, "Tea? [Yes](/vote yes)").Seq
		gus := s.Guest(t, "Gus")
		require.NoError(t, gus.Press(t.Context(), open.ID, poll, "/vote yes"))
		wants(
			"a button",
			client.CommandEvent{
				Name:         "vote",
				Text:         "yes",
				From:         gus.Hello.User,
				Room:         "open",
				Conversation: open.ID,
				Seq:          poll,
				Pressed:      true,
			},
		)
		testclient.WantError(t, ada.Press(t.Context(), open.ID, 1, "/vote yes"), 404)
		testclient.WantError(t, gus.Press(t.Context(), closed.ID, 1, "/vote yes"), 403)
		bot.MustLeave()
		testclient.WantError(t, ada.Press(t.Context(), open.ID, poll, "/vote yes"), 480)
		offered, err = ada.Commands(t.Context(), open.ID)
		require.NoError(t, err)
		require.True(t, offered[0].Away)
	})
}

func TestPressChecksTheButton(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		link, err := s.Node.FirstOwner(t.Context())
		require.NoError(t, err)
		ada := s.Owner(t, link)
		bot := s.Connect(t, client.ConnectParams{Token: ada.MustMakeBot("Poll").Token})
		require.NoError(t, bot.SetCommands(t.Context(), map[string]string{"vote": "", "reset": "Resets"}))
		tea := ada.MustMakeRoom("tea", client.RoomSettings{}).Conversation
		poll := bot.MustPost(tea, "Tea? [Yes](/vote yes)").Seq
		press := func(command string) int { return client.Code(ada.Press(t.Context(), tea, poll, command)) }

		require.Equal(t, []int{0, 404, 404, 404},
			[]int{press("/vote yes"), press("/reset all"), press("/vote no"), press("/vote")})
		_, err = bot.Edit(t.Context(), tea, poll, "Sure? [No](/vote no)", nil)
		require.NoError(t, err)
		require.Equal(t, []int{404, 0}, []int{press("/vote yes"), press("/vote no")}, "after an edit")
		_, err = bot.Delete(t.Context(), tea, poll)
		require.NoError(t, err)
		require.Equal(t, 404, press("/vote no"), "a deleted post")
		require.Len(t, testclient.Received[any](bot, "command"), 2)
	})
}

func TestBotWithoutAccessReceivesNoRoomEvents(t *testing.T) {
	for name, revoke := range map[string]func(owner *testclient.Person, bot string){
		"banned": func(owner *testclient.Person, bot string) {
			owner.MustCall("set_room_role", object{"room": "tea", "user": bot, "role": "banned"}, nil)
		},
		"not invited": func(owner *testclient.Person, _ string) {
			scenario.ChangeRoom(owner, "tea", client.RoomSettings{Enter: new("invited")})
		},
	} {
		t.Run(name, func(t *testing.T) {
			inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
				link, err := s.Node.FirstOwner(t.Context())
				require.NoError(t, err)
				ada := s.Owner(t, link)
				bot := s.Connect(t, client.ConnectParams{Token: ada.MustMakeBot("Poll").Token, Conversations: true})
				require.NoError(t, bot.SetCommands(t.Context(), map[string]string{"vote": "Votes"}))
				tea := bot.MustOpenConversation(
					client.OpenParams{Room: ada.MustMakeRoom("tea", client.RoomSettings{}).Name},
				).ID
				poll := bot.MustPost(tea, "Tea? [Yes](/vote yes)").Seq
				revoke(ada, bot.User())
				s.Settle()
				before := len(bot.Notifications())

				testclient.WantError(t, ada.Press(t.Context(), tea, poll, "/vote yes"), 403)
				ada.MustPost(tea, "/vote no", bot.User())
				ada.In("tea").MustChat("/vote maybe")
				_, err = ada.React(t.Context(), tea, poll, "👍", false)
				require.NoError(t, err)
				require.NoError(t, ada.NotifyTyping(tea))
				require.NoError(t, ada.PlaySound(t.Context(), "bell"))
				time.Sleep(10 * time.Second) // periodic notifications
				require.Empty(t, bot.Notifications()[before:])
			})
		})
	}
}
