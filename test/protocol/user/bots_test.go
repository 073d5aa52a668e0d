package user

import (
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

func TestBotLifecycleAndPermissions(t *testing.T) {
	t.Parallel()
	s, owner := owned(t)
	b, _ := s.member(owner, "bea")
	bea := b.connect(client.ConnectParams{})
	require.Equal(t, 403, bea.ErrorCode("make_bot", object{"name": "Dice"}))
	require.Equal(t, 403, bea.ErrorCode("bots", nil))
	require.Equal(t, 400, owner.ErrorCode("make_bot", object{"name": ""}))

	made := owner.MustMakeBot("Dice")
	require.Equal(t, []any{true, "member", owner.User(), true},
		[]any{made.Bot.Bot, made.Bot.Role, made.Bot.Maker, made.Bot.HasToken})
	require.Zero(t, made.Bot.SeenAt)
	require.Equal(t, 401, client.Code(s.browser().signIn("bot-"+made.Bot.ID, "")))
	bot := s.Connect(t, client.ConnectParams{Token: made.Token})
	require.Equal(t, "Dice", bot.Hello.User.Name)
	require.Empty(t, bot.Hello.Guest)
	require.True(t, bot.Hello.Home.Account.Bot)
	require.NoError(t, s.HTTPClient(made.Token).Call(t.Context(), "ping", nil, nil))

	t.Run("a bot cannot be a host or change its credentials", func(t *testing.T) {
		require.Equal(t, "speaker", bot.In("tea").Joined.Participant.Role)
		require.Equal(t, "host", bea.In("tea").Joined.Participant.Role)
		for method, params := range map[string]object{
			"make_bot": {"name": "Other"}, "add_passkey": {}, "delete_account": {"current": ""},
			"change_account": {"password": "battery staple", "current": ""},
		} {
			require.Equal(t, 403, bot.ErrorCode(method, params), method)
		}
		require.Equal(t, 403, owner.ErrorCode("make_link", object{"kind": "reset", "user": made.Bot.ID}))
		require.Equal(t, 403, owner.ErrorCode("change_person", object{"user": made.Bot.ID, "role": "owner"}))
		bot.MustCall("change_account", object{"about": "Rolls"}, nil)
	})

	t.Run("a new token revokes the old one", func(t *testing.T) {
		renewed, err := owner.ChangeBot(t.Context(),
			client.BotChange{User: made.Bot.ID, Name: new("Dicey"), Token: "new"})
		require.NoError(t, err)
		require.Equal(t, []string{"Dicey", "Rolls"}, []string{renewed.Bot.Name, renewed.Bot.About})
		bot.WantClosed(client.CloseUnauthorized)
		require.Equal(t, 401, s.ConnectErrorCode(t, client.ConnectParams{Token: made.Token}))
		bot = s.Connect(t, client.ConnectParams{Token: renewed.Token})
		revoked, err := owner.ChangeBot(t.Context(), client.BotChange{User: made.Bot.ID, Token: "none"})
		require.NoError(t, err)
		require.False(t, revoked.Bot.HasToken)
		bot.WantClosed(client.CloseUnauthorized)
		require.Equal(t, 401, s.ConnectErrorCode(t, client.ConnectParams{Token: renewed.Token}))
	})

	t.Run("its messages remain after its removal", func(t *testing.T) {
		renewed, err := owner.ChangeBot(t.Context(), client.BotChange{User: made.Bot.ID, Token: "new"})
		require.NoError(t, err)
		bot = s.Connect(t, client.ConnectParams{Token: renewed.Token})
		room := owner.MustOpenConversation(
			client.OpenParams{Room: owner.MustMakeRoom("kitchen", client.RoomSettings{}).Name},
		)
		bot.MustPost(room.ID, "seven")
		require.NoError(t, owner.RemoveBot(t.Context(), made.Bot.ID))
		bot.WantClosed(client.CloseUnauthorized)
		posts, err := owner.Posts(t.Context(), client.PostsParams{Conversation: room.ID})
		require.NoError(t, err)
		require.Equal(t, []any{"Dicey", "seven", true}, []any{posts[0].From.Name, posts[0].Text, posts[0].Automatic})
		left, err := owner.Bots(t.Context())
		require.NoError(t, err)
		require.Empty(t, left)
		require.Equal(t, 404, owner.ErrorCode("remove_bot", object{"user": made.Bot.ID}))
		require.Equal(t, 404, owner.ErrorCode("remove_bot", object{"user": bea.User()}))
	})
}

func TestCommandsReachABotOnAnotherNode(t *testing.T) {
	t.Parallel()
	nodes := serveNodes(t, nil)
	ada := nodes[0].ada()
	made := ada.MustMakeBot("Dice")
	bot := nodes[1].browser().connect(client.ConnectParams{Token: made.Token})
	require.NoError(t, bot.SetCommands(t.Context(), map[string]string{"roll": "Rolls"}))

	direct := ada.MustOpenConversation(client.OpenParams{User: made.Bot.ID})
	ada.WantCommand(direct.ID, "roll")
	ada.MustPost(direct.ID, "/roll 2d6")
	notified := testclient.Await(bot, "command", func(e client.CommandEvent) bool { return e.Name == "roll" })
	require.Equal(t, "2d6", notified.Text)
	require.NoError(t, bot.Respond(t.Context(), notified, "[Again](/roll 1d6)"))
	answer := ada.WantPost("[Again](/roll 1d6)")
	require.NoError(t, ada.Press(t.Context(), direct.ID, answer.Seq, "/roll 1d6"))
	require.Equal(t, "1d6",
		testclient.Await(bot, "command", func(e client.CommandEvent) bool { return e.Pressed }).Text)
	bot.MustLeave()
	wait.Until(t, "the bot is offline",
		func() bool { return client.Code(ada.Press(t.Context(), direct.ID, answer.Seq, "/roll 1d6")) == 480 })
}

func TestCallMarksItsBot(t *testing.T) {
	t.Parallel()
	s, owner := owned(t)
	bot := s.Connect(t, client.ConnectParams{Token: owner.MustMakeBot("Agent").Token})
	c := bot.MustAccept(owner.MustRing(bot.User(), "audio").ID)
	require.Equal(t, []bool{false, true}, []bool{c.FromBot, c.ToBot})
	owner.MustHangUp(c.ID)
	c = bot.MustRing(owner.User(), "audio")
	require.Equal(t, []bool{true, false}, []bool{c.FromBot, c.ToBot})
}
