package user

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

func TestBlockStopsContactOnAllNodes(t *testing.T) {
	inprocess.TestPair(t, scenario.TokensAndGuests, func(t *testing.T, a, b *inprocess.Server) {
		ada, troll, cy := a.Reader(t, "ada"), b.Reader(t, "troll"), a.Reader(t, "cy")
		tea := ada.MustMakeRoom("tea", client.RoomSettings{}).Conversation
		for _, p := range []*testclient.Person{ada, troll, cy} {
			p.In("tea")
		}
		direct := troll.MustOpenConversation(client.OpenParams{User: "ada"}).ID
		troll.MustPost(direct, "before")
		require.NoError(t, ada.Block(t.Context(), "troll"))
		testclient.Await(ada, "user_state",
			func(e client.UserState) bool { return slices.Equal(e.Blocked, []client.User{troll.Hello.User}) })
		for method, params := range map[string]object{
			"whisper":           {"to": "ada", "text": "hi"},
			"post":              {"conversation": direct, "text": "hi"},
			"call":              {"to": "ada", "media": "audio"},
			"edit":              {"conversation": direct, "seq": 1, "text": "hi"},
			"react":             {"conversation": direct, "seq": 1, "emoji": "👍"},
			"typing":            {"conversation": direct},
			"aside":             {"to": []string{"ada"}, "offer": "v=0"},
			"open_conversation": {"users": []string{"ada", "cy"}},
		} {
			require.Equal(t, 403, troll.ErrorCode(method, params), method)
		}
		require.Equal(t, 403, ada.ErrorCode("whisper", object{"to": "troll", "text": "hi"}))
		require.Equal(t, direct, ada.MustOpenConversation(client.OpenParams{User: "troll"}).ID,
			"the history stays readable")

		require.NoError(t, troll.PlaySound(t.Context(), "bell"))
		troll.MustPost(tea, "@ada @cy", "ada", "cy")
		require.Equal(t, []string{"cy"}, ada.WantPost("@ada @cy").Mentions)
		testclient.Await(cy, "sound", func(client.SoundEvent) bool { return true })
		require.Empty(t, testclient.Received[any](ada, "sound"))

		require.Len(t, b.Reader(t, "ada").Hello.UserState.Blocked, 1)
		require.NoError(t, ada.Unblock(t.Context(), "troll"))
		troll.MustPost(direct, "after")
	})
}

func TestDoNotDisturbRefusesCalls(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		ada, ben := s.Reader(t, "ada"), s.Member(t, "ben", testclient.Grants{"list": true})
		testclient.WantError(t, ada.SetStatus(t.Context(), "asleep"), 400)
		require.NoError(t, ada.SetStatus(t.Context(), "dnd"))
		users, err := ben.Users(t.Context(), "")
		require.NoError(t, err)
		require.Equal(t, []string{"dnd", ""}, []string{users[0].Status, users[1].Status})

		_, err = ben.Ring(t.Context(), "ada", "audio")
		var refusal *client.Error
		require.ErrorAs(t, err, &refusal)
		require.True(t, refusal.Code == 486 && refusal.DoNotDisturb)
		testclient.Await(ada, "post", func(e struct{ Post client.Post }) bool { return e.Post.Kind == "call" })
		require.Empty(t, testclient.Received[any](ada, "call"))

		require.NoError(t, ada.SetStatus(t.Context(), "idle"))
		ada.WantCall(ben.MustRing("ada", "audio").ID, "ringing")
	})
}

func TestBlockAndDoNotDisturbEndCalls(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		ctx, ada, troll := t.Context(), s.Reader(t, "ada"), s.Reader(t, "troll")
		for _, c := range []struct {
			accept bool
			act    func() error
			want   string
		}{
			{false, func() error { return ada.Block(ctx, "troll") }, "declined"},
			{false, func() error { return troll.Block(ctx, "ada") }, "cancelled"},
			{true, func() error { return ada.Block(ctx, "troll") }, "ended"},
			{false, func() error { return ada.SetStatus(ctx, "dnd") }, "missed"},
		} {
			id := troll.MustRing("ada", "audio").ID
			states := []string{"ringing", c.want}
			if c.accept {
				states = []string{"ringing", "accepted", c.want}
				ada.MustCall("answer", object{"call": id, "accept": true}, nil)
			}
			require.NoError(t, c.act())
			ada.WantCall(id, states...)
			troll.WantCall(id, states...)
			require.NoError(t, ada.Unblock(ctx, "troll"))
			require.NoError(t, troll.Unblock(ctx, "ada"))
		}
	})
}
