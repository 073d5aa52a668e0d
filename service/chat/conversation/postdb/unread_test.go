package postdb_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/service/chat/conversation/postdb"
)

// requireUnread checks a user's unread and mention counts.
func requireUnread(t *testing.T, s *postdb.Store, id postdb.ID, who string, unread, mentions int) {
	t.Helper()
	c := seenBy(t, s, id, who)
	require.Equal(t, []int{unread, mentions}, []int{c.Unread, c.Mentions}, who)
}

func TestMentionsAreCountedAmongUnreadPosts(t *testing.T) {
	each(t, func(t *testing.T, s *postdb.Store) {
		id := room(t, s, "tea", -1)
		require.NoError(t, s.Follow(t.Context(), id, bob))
		for _, mentions := range [][]string{{"bob", "*"}, {"*"}, {"carol"}} {
			say(t, s, postdb.Draft{Conversation: id, From: ada, Text: "hello", Mentions: mentions})
		}
		requireUnread(t, s, id, "bob", 3, 2)
		unread, mentions, err := s.Read(t.Context(), id, "bob", 1)
		require.NoError(t, err)
		require.Equal(t, []int{2, 1}, []int{unread, mentions})
		_, err = s.Delete(t.Context(), id, 3, "ada", false)
		require.NoError(t, err)
		requireUnread(t, s, id, "bob", 1, 1)
		_, _, err = s.Read(t.Context(), id, "carol", 1)
		require.ErrorIs(t, err, postdb.ErrForbidden)
	})
}

func TestMissedCallIsUnreadForCallee(t *testing.T) {
	each(t, func(t *testing.T, s *postdb.Store) {
		c := direct(t, s, ada, bob)
		say(t, s, postdb.Draft{Conversation: c.ID, From: ada, Text: "may I call?"})
		for _, state := range []string{"ended", "declined"} {
			say(
				t,
				s,
				postdb.Draft{
					Conversation: c.ID,
					From:         ada,
					Kind:         postdb.KindCall,
					Call:         &postdb.Call{Media: "audio", State: state},
				},
			)
			requireUnread(t, s, c.ID, "bob", 1, 0)
		}
		for i, state := range []string{postdb.CallMissed, postdb.CallCancelled} {
			say(
				t,
				s,
				postdb.Draft{
					Conversation: c.ID,
					From:         ada,
					Kind:         postdb.KindCall,
					Call:         &postdb.Call{Media: "audio", State: state},
				},
			)
			requireUnread(t, s, c.ID, "bob", 2+i, 0)
		}
		requireUnread(t, s, c.ID, "ada", 0, 0)
	})
}

func TestMentionAddedByEditIsUnread(t *testing.T) {
	each(t, func(t *testing.T, s *postdb.Store) {
		tea := room(t, s, "tea", -1)
		require.NoError(t, s.Follow(t.Context(), tea, bob))
		say(t, s, postdb.Draft{Conversation: tea, From: carol, Text: "hi"}) // Carol does not follow the room
		say(t, s, postdb.Draft{Conversation: tea, From: ada, Text: "who makes tea?"})
		say(t, s, postdb.Draft{Conversation: tea, From: ada, Text: "anybody?"})
		_, _, err := s.Read(t.Context(), tea, "bob", 3)
		require.NoError(t, err)
		requireUnread(t, s, tea, "bob", 0, 0)

		edit := func(text string, mentions ...string) []string {
			_, called, err := s.Edit(t.Context(), tea, 2, "ada", text, postdb.Mentioned{Mentions: mentions})
			require.NoError(t, err)
			return called
		}
		require.Equal(t, []string{"bob", "carol"}, edit("@Bob, @Carol, tea?", "bob", "carol"))
		requireUnread(t, s, tea, "bob", 1, 1)
		requireUnread(t, s, tea, "carol", 1, 1)
		c := seenBy(t, s, tea, "bob")
		mentioning, err := s.UnreadMentions(t.Context(), c, "bob", 5)
		require.NoError(t, err)
		require.Equal(t, []string{"@Bob, @Carol, tea?"}, texts(mentioning))

		require.Empty(t, edit("@Bob, tea?", "bob"))
		requireUnread(t, s, tea, "bob", 1, 1)
		requireUnread(t, s, tea, "carol", 0, 0)
		unread, mentions, err := s.Read(t.Context(), tea, "bob", 3)
		require.NoError(t, err)
		require.Equal(t, []int{0, 0}, []int{unread, mentions})

		require.Equal(t, []string{postdb.Everyone}, edit("tea, everyone!", postdb.Everyone))
		requireUnread(t, s, tea, "bob", 1, 1)
		requireUnread(t, s, tea, "ada", 0, 0)
		say(t, s, postdb.Draft{Conversation: tea, From: bob, Text: "me"})
		requireUnread(t, s, tea, "bob", 0, 0)
	})
}

func TestLatestPostSkipsDeleted(t *testing.T) {
	each(t, func(t *testing.T, s *postdb.Store) {
		ctx := t.Context()
		two := direct(t, s, ada, bob)
		tea, silent, unkept := room(t, s, "tea", -1), room(t, s, "silent", -1), room(t, s, "unkept", 0)
		for _, id := range []postdb.ID{tea, silent, unkept} {
			require.NoError(t, s.Follow(ctx, id, ada))
		}
		say(t, s, postdb.Draft{Conversation: unkept, From: bob, Text: "gone"})
		say(t, s, postdb.Draft{Conversation: tea, From: bob, Text: strings.Repeat("上海", 200)})
		for range 3 {
			p := say(t, s,
				postdb.Draft{Conversation: tea, From: bob, Text: "a slip", Mentions: []string{"ada"}, Reply: 1})
			_, err := s.Delete(ctx, tea, p.Seq, "bob", false)
			require.NoError(t, err)
		}
		call := &postdb.Call{Media: "video", State: "ended", Duration: time.Minute}
		say(t, s, postdb.Draft{Conversation: two.ID, From: bob, Kind: postdb.KindCall, Call: call})

		latest := func() map[postdb.ID]*postdb.Post {
			all, err := s.List(ctx, "ada", 100)
			require.NoError(t, err)
			require.NoError(t, s.AddLatest(ctx, all))
			found := make(map[postdb.ID]*postdb.Post)
			for _, c := range all {
				found[c.ID] = c.Latest
			}
			return found
		}
		now := latest()
		require.Len(t, now, 4)
		require.Nil(t, now[silent])
		require.Nil(t, now[unkept])
		require.Equal(t, 1, now[tea].Seq)
		require.Equal(t, bob, now[tea].From)
		require.Equal(t, strings.Repeat("上海", 100), now[tea].Text)
		require.Equal(t, postdb.KindCall, now[two.ID].Kind)
		require.Equal(t, call, now[two.ID].Call)

		names := []postdb.MentionName{{ID: "ada", Name: "Ada"}}
		_, _, err := s.Edit(ctx, tea, 1, "bob", "shorter", postdb.Mentioned{Names: names})
		require.NoError(t, err)
		require.Equal(t, "shorter", latest()[tea].Text)
		require.Equal(t, names, latest()[tea].MentionNames)
		_, err = s.Delete(ctx, tea, 1, "bob", false)
		require.NoError(t, err)
		require.Nil(t, latest()[tea])
	})
}
