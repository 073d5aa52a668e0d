package user

import (
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/server"
	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/pushservice"
	"hubbub/test/helpers/testclient"
)

// typed posts a text whose mentions the server resolves.
func typed(p *person, conversation, text string, names ...client.MentionName) client.PostReceipt {
	p.T.Helper()
	sent, err := p.Post(p.T.Context(),
		client.PostParams{Conversation: conversation, Text: text, ParseMentions: true, MentionNames: names})
	require.NoError(p.T, err)
	return sent
}

func TestMentionsAreResolvedFromTheText(t *testing.T) {
	inCommunity(t, func(t *testing.T, s community) {
		ada, ben, cy := s.owner, s.join("ben"), s.join("cy2")
		tea := ada.MustMakeRoom("tea", client.RoomSettings{}).Conversation
		team, err := ada.MakeGroup(t.Context(), "红队", cy.User())
		require.NoError(t, err)

		sent := typed(ada, tea, "@the Ben are you coming? Not `@cy2`")
		require.Equal(t, []client.MentionName{{ID: ben.User(), Name: "the Ben"}}, sent.MentionNames)
		require.Equal(t, sent.MentionNames, ben.WantPost("@the Ben are you coming? Not `@cy2`").MentionNames)
		require.Equal(t, []string{cy.User(), team.Mention()}, typed(ada, tea, "@cy2, @红队来吧").Mentions)
		require.Empty(t, ada.MustPost(tea, "@ben @everyone").Mentions, "only on request")

		guest := client.MentionName{ID: "guest-1", Name: "The ben"}
		require.ElementsMatch(t, []string{ben.User(), guest.ID}, typed(ada, tea, "@The ben", guest).Mentions)
		all := client.MentionName{ID: "*", Name: "所有人"}
		require.Equal(t, []string{"*"}, typed(ada, tea, "@所有人", all).Mentions)

		require.NoError(t, cy.MarkAllRead(t.Context()))
		ada.MustCall("edit", object{"conversation": tea, "seq": 1, "text": "@cy2 then", "parseMentions": true}, nil)
		require.True(t, cy.WantPost("@cy2 then").Mentioned)
		require.False(t, ben.WantPost("@cy2 then").Mentioned, "his client corrects its count")
		require.Equal(t, [2]int{1, 1}, counts(cy)["tea"])
		require.Contains(t, inbox(cy), "@cy2 then*")
	})
}

func TestSenderLearnsOfMentionsThatReachNobody(t *testing.T) {
	inCommunity(t, func(t *testing.T, s community) {
		ada, ben, cy := s.owner, s.join("ben"), s.join("cy2")
		tea := ada.MustMakeRoom("tea", client.RoomSettings{}).Conversation
		require.NoError(t, cy.Block(t.Context(), ben.User()))
		sent := typed(ben, tea, "@everyone @here @cy2")
		require.Equal(t, []client.UnreachedMention{
			{ID: "*", Name: "everyone", Reason: "forbidden"}, {ID: "@here", Name: "here", Reason: "forbidden"},
		}, sent.Unreached)
		require.Equal(t, []string{cy.User()}, sent.Mentions, "the response does not reveal a block")
		require.Equal(t, [2]int{1, 0}, counts(ada)["tea"])
		require.Equal(t, [2]int{0, 0}, counts(cy)["tea"])

		vault := ada.MustMakeRoom("vault", client.RoomSettings{Enter: new("invited")}).Conversation
		for _, id := range []string{vault, ada.MustOpenConversation(client.OpenParams{User: ben.User()}).ID} {
			require.Equal(t, []client.UnreachedMention{{ID: cy.User(), Name: "cy2", Reason: "no_access"}},
				typed(ada, id, "ask @cy2").Unreached)
		}
	})
}

func TestReplyMentionsItsAuthor(t *testing.T) {
	inCommunity(t, func(t *testing.T, s community) {
		ada, ben := s.owner, s.join("ben")
		tea := ada.MustMakeRoom("tea", client.RoomSettings{}).Conversation
		reply := client.PostParams{Conversation: tea, Text: "yes", Reply: ben.MustPost(tea, "tea?").Seq}
		sent, err := ada.Post(t.Context(), reply)
		require.NoError(t, err)
		require.True(t, ben.WantPost("yes").Mentioned)
		_, err = ada.Edit(t.Context(), tea, sent.Seq, "yes!", nil)
		require.NoError(t, err)
		require.Equal(t, []string{"yes!*"}, inbox(ben))

		own, err := ben.Post(t.Context(), reply)
		require.NoError(t, err)
		require.Empty(t, own.Mentions)
	})
}

func TestHereMentionsThoseWhoAreOnline(t *testing.T) {
	inCommunity(t, func(t *testing.T, s community) {
		ada, ben := s.owner, s.join("ben")
		away, _ := s.member(ada, "cy2")
		tea := ada.MustMakeRoom("tea", client.RoomSettings{}).Conversation
		counts(ben)
		typed(ada, tea, "@here now")
		require.True(t, ben.WantPost("@here now").Mentioned)
		cy := away.connect(client.ConnectParams{Conversations: true})
		ada.MustCall("edit", object{"conversation": tea, "seq": 1, "text": "@here soon", "parseMentions": true}, nil)
		require.Equal(t, [2]int{1, 1}, counts(ben)["tea"])
		require.Equal(t, [2]int{1, 0}, counts(cy)["tea"])
		require.Empty(t, inbox(cy))
	})
}

func TestActiveDeviceSilencesTheOthers(t *testing.T) {
	var pushed atomic.Int32
	service := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { pushed.Add(1) }))
	service.Config.SetKeepAlivesEnabled(false) // virtual time does not advance while a socket is open
	t.Cleanup(service.Close)
	keys := pushservice.New(t, nil).Subscribe().Keys
	inprocess.Test(t, func(cfg *server.Config) {
		cfg.AllowRequestsTo = []string{service.Listener.Addr().String()}
	}, func(t *testing.T, node *inprocess.Server) {
		s := own(t, node)
		ada := s.ada()
		b, ben := s.member(ada, "ben")
		phone, laptop := b.connect(client.ConnectParams{Conversations: true}), s.browser().signedInAs("ben")
		phone.MustCall("subscribe", object{"endpoint": service.URL, "keys": keys}, nil)
		id := ada.MustOpenConversation(client.OpenParams{User: ben}).ID
		for want, active := range []bool{true, false} {
			seq := ada.MustPost(id, "hi").Seq
			laptop.MustCall("told", object{"conversation": id, "seq": seq, "active": active}, nil)
			time.Sleep(time.Minute)
			require.EqualValues(t, want, pushed.Load())
		}
		require.Len(t, testclient.Received[struct{ Seq int }](phone, "told"), 1)
	})
}
