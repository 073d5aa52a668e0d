package chat

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

func TestPurgeDeletesRecentMessagesInRooms(t *testing.T) {
	onEachDatabase(t, func(t *testing.T, s *fileServer) {
		mod, host, spammer, ada := moderator(t, s.Endpoint, "mod"), s.user("host"), s.user("spammer"), s.user("ada")
		tea := host.MustMakeRoom("tea", client.RoomSettings{}).Conversation
		other := ada.MustMakeRoom("other", client.RoomSettings{}).Conversation
		spammer.MustPost(tea, "old")
		database.Exec(t, s.DB, `UPDATE posts SET at = $1`, time.Now().AddDate(0, 0, -8).UnixMilli())
		seq := host.MustPost(tea, "welcome").Seq
		_, err := spammer.React(t.Context(), tea, seq, "💩", false)
		require.NoError(t, err)
		spammer.MustPost(tea, "spam", "ada")
		file := spammer.post(tea, "spam.txt", "spam")
		spammer.MustPost(other, "spam")
		direct := spammer.with("ada")
		spammer.MustPost(direct, "private")
		purge := func(by *person, user, room string) (client.PurgeResult, error) {
			return by.PurgeMessages(t.Context(), user, room, time.Time{})
		}
		for _, refused := range [][2]string{{"spammer", ""}, {"spammer", "other"}, {"mod", "tea"}} {
			_, err := purge(host.Person, refused[0], refused[1])
			testclient.WantError(t, err, 403)
		}

		var result client.PurgeResult
		since := time.Now().AddDate(0, 0, -30).UnixMilli()
		require.NoError(t, overHTTP(host.Person, "purge_messages",
			map[string]any{"user": "spammer", "room": "tea", "since": since}, &result))
		require.Equal(t, client.PurgeResult{Deleted: 2}, result)
		testclient.Await(ada.Person, "post", func(e client.PostEvent) bool { return e.Post.Seq == 3 && e.Post.Deleted })
		posts := historyOf(ada.Person, tea)
		require.Equal(
			t,
			[]any{"old", "welcome", true, true},
			[]any{posts[0].Text, posts[1].Text, posts[2].Deleted, posts[3].Deleted},
		)
		require.Empty(t, posts[1].Reactions)
		require.Zero(t, unreadMentions(ada.Person, "tea"))
		_, err = ada.web.Download(t.Context(), file.ID)
		testclient.WantError(t, err, 404)

		result, err = purge(mod, "spammer", "")
		require.NoError(t, err)
		require.Equal(t, client.PurgeResult{Deleted: 1}, result)
		require.Equal(t, "private", historyOf(ada.Person, direct)[0].Text)

		for room, by := range map[string]string{"tea": "host", "other": "mod"} {
			var log []client.RoomLogEntry
			wait.Until(t, "the purge is in the room's log", func() bool {
				log, err = mod.RoomLog(t.Context(), room, 0)
				return err == nil && len(log) > 1
			})
			require.Len(t, log, 2, "the room's creation and one purge")
			require.Equal(t, []string{"purge", by, "spammer"}, []string{log[0].Action, log[0].By.ID, log[0].Target.ID})
		}
	})
}

func TestHostsDeleteOthersMessagesUnlessTimedOut(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		mod, host, ada := moderator(t, s.Endpoint, "mod"), s.Reader(t, "host"), s.Reader(t, "ada")
		id := host.MustMakeRoom("tea", client.RoomSettings{}).Conversation
		from := func(p *person) map[string]any {
			return map[string]any{"conversation": id, "seq": p.MustPost(id, "hi").Seq}
		}
		own, others, higher := from(host), from(ada), from(mod)
		host.MustCall("remove_preview", higher, nil)
		host.MustCall("delete", higher, nil)
		host.MustCall("delete", from(ada), nil)
		mod.MustCall("delete", from(host), nil)

		require.NoError(t, mod.SetTimeout(t.Context(), "host", time.Hour))
		require.Equal(t, 403, host.ErrorCode("delete", others))
		require.Equal(t, 403, host.ErrorCode("remove_preview", others))
		require.Equal(
			t,
			403,
			host.ErrorCode("purge_messages", map[string]any{"user": "ada", "room": "tea", "since": 0}),
		)
		host.MustCall("delete", own, nil)
	})
}
