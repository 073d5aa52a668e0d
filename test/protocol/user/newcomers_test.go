package user

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

// joins signs up an account, and connects it.
func (s *accountServer) joins(by *person, login string) *person {
	b, _ := s.member(by, login)
	return b.connect(client.ConnectParams{Conversations: true})
}

// newcomerCode returns the code of a refusal for being a newcomer, or 0 if the request succeeds.
func newcomerCode(p *person, method string, params object) int {
	p.T.Helper()
	err := p.Call(p.T.Context(), method, params, nil)
	refusal, refused := errors.AsType[*client.Error](err)
	require.True(p.T, err == nil || refused && refusal.Newcomer, "%s: %v", method, err)
	return client.Code(err)
}

// waysToPost returns a request for each way in which a participant of a room reaches a user.
func waysToPost(conversation, user string) map[string]object {
	return map[string]object{
		"post":    {"conversation": conversation, "text": "hi"},
		"react":   {"conversation": conversation, "seq": 1, "emoji": "👍"},
		"chat":    {"text": "hi"},
		"whisper": {"to": user, "text": "hi"},
		"call":    {"to": user, "media": "audio"},
	}
}

func TestPauseStopsGuestsAndNewAccountsOnAllNodes(t *testing.T) {
	inprocess.TestPair(t, scenario.TokensAndGuests, func(t *testing.T, a, b *inprocess.Server) {
		s := own(t, b)
		owner := own(t, a).ada()
		tea := owner.MustMakeRoom("tea", client.RoomSettings{}).Conversation
		owner.MustPost(tea, "welcome")
		bea, mod := s.joins(owner, "bea").In("tea"), s.joins(owner, "mod")
		gus, tom := b.Guest(t, "Gus").In("tea"), b.Reader(t, "tom")
		owner.MustCall("change_person", object{"user": mod.User(), "role": "moderator"}, nil)

		home, err := mod.PauseNewcomers(t.Context(), true)
		require.NoError(t, err)
		testclient.Await(gus, "server_changed", func(h client.Home) bool { return h.PausedAfter == home.PausedAfter })
		time.Sleep(time.Second)
		repeated, err := mod.PauseNewcomers(t.Context(), true)
		require.NoError(t, err)
		require.Equal(t, home.PausedAfter, repeated.PausedAfter)
		for method, params := range waysToPost(tea, owner.User()) {
			assert.Equal(t, 403, newcomerCode(bea, method, params), method)
			assert.Equal(t, 403, newcomerCode(gus, method, params), method)
		}
		assert.Equal(t, 403, newcomerCode(bea, "open_conversation", object{"users": []string{mod.User(), "tom"}}))
		assert.Equal(t, 403, newcomerCode(a.Guest(t, "Hal").In("elsewhere"), "chat", object{"text": "hi"}))
		bea.MustCall("posts", object{"conversation": tea}, nil)
		mod.MustPost(tea, "a moderator is no newcomer")
		tom.MustPost(tea, "nor is a token user")

		_, err = mod.PauseNewcomers(t.Context(), false)
		require.NoError(t, err)
		bea.MustPost(tea, "again")
		gus.MustChat("again")
		time.Sleep(time.Second) // the other node writes its audit log in the background
		for _, action := range []string{"server.newcomers_paused", "server.newcomers_resumed"} {
			assert.Equal(t, mod.User(), auditLog(owner, object{"action": action})[0].Actor.ID)
		}
	})
}

// postsUntilRefused returns how many requests succeed before a newcomer's rate refuses one.
func postsUntilRefused(p *person, method string, params object, most int) int {
	p.T.Helper()
	for i := range most {
		if code := newcomerCode(p, method, params); code != 0 {
			require.Equal(p.T, 429, code)
			return i
		}
	}
	return most
}

func TestPostingRateCountsEveryWayAndEachMention(t *testing.T) {
	inprocess.Test(t, scenario.Unlimited, func(t *testing.T, node *inprocess.Server) {
		s := own(t, node)
		owner := s.ada()
		tea := owner.MustMakeRoom("tea", client.RoomSettings{}).Conversation
		bea, hi := s.joins(owner, "bea").In("tea"), object{"conversation": tea, "text": "hi"}
		require.Equal(t, 40, postsUntilRefused(bea, "post", hi, 40), "the rate is opt-in")

		owner.MustCall("change_server", object{"limitNewcomers": true}, nil)
		for range 20 {
			bea.MustCall("typing", object{"conversation": tea}, nil)
		}
		for _, p := range []*person{bea, s.Guest(t, "Gus").In("tea")} {
			require.Equal(t, 15, postsUntilRefused(p, "post", hi, 40))
			for method, params := range waysToPost(tea, owner.User()) {
				assert.Equal(t, 429, newcomerCode(p, method, params), method)
			}
		}
		assert.Equal(t, 429, newcomerCode(bea, "edit", object{"conversation": tea, "seq": 1, "text": "ho"}))
		require.Equal(t, 40, postsUntilRefused(owner, "post", hi, 40))
		time.Sleep(4 * time.Second)
		require.Equal(t, 1, postsUntilRefused(bea, "post", hi, 40))

		var nine []string
		for i := range 9 {
			nine = append(nine, s.joins(owner, fmt.Sprint("user", i)).User())
		}
		team, err := owner.MakeGroup(t.Context(), "Team", nine...)
		require.NoError(t, err)
		for _, mentions := range [][]string{nine, {team.Mention()}} {
			time.Sleep(2 * time.Minute)
			hi["mentions"] = mentions
			assert.Equal(t, 2, postsUntilRefused(bea, "post", hi, 40))
		}
	})
}

func TestNewGuestsOfOneAddressShareARate(t *testing.T) {
	inprocess.Test(t, scenario.Unlimited, func(t *testing.T, s *inprocess.Server) {
		own(t, s).ada().MustCall("change_server", object{"limitNewcomers": true}, nil)
		posts := func(address string) int {
			return postsUntilRefused(s.From(address).Guest(t, "Gus").In(testclient.Unique("room")), "chat",
				object{"text": "hi"}, 40)
		}
		for range 20 {
			require.Equal(t, 15, posts("198.51.100.7"))
		}
		require.Zero(t, posts("198.51.100.7"))
		require.Equal(t, 15, posts("198.51.100.8"))
	})
}

func TestGroupRestrictsItsMentions(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, node *inprocess.Server) {
		s := own(t, node)
		owner := s.ada()
		tea, bea := owner.MustMakeRoom("tea", client.RoomSettings{}).Conversation, s.joins(owner, "bea")
		team, err := owner.MakeGroup(t.Context(), "Team", owner.User())
		require.NoError(t, err)
		reaches := func(p *person) bool {
			var posted struct {
				Mentions  []string
				Unreached []struct{ Reason string }
			}
			p.MustCall("post", object{"conversation": tea, "text": "@Team go", "parseMentions": true}, &posted)
			require.Len(t, posted.Unreached, 1-len(posted.Mentions), "the sender learns of a refusal")
			return len(posted.Mentions) == 1
		}
		for _, restricted := range []bool{true, false} {
			changed, err := owner.ChangeGroup(t.Context(), team.ID, client.GroupChange{RestrictMentions: &restricted})
			require.NoError(t, err)
			assert.Equal(t, restricted, changed.RestrictMentions)
			assert.Equal(t, !restricted, reaches(bea))
			assert.True(t, reaches(owner))
		}
	})
}
