package user

import (
	"fmt"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

func TestRulesHoldOnPostgreSQL(t *testing.T) {
	t.Parallel()
	nodes := serveNodes(t, scenario.TokensAndGuests)
	// succeeding sends the requests simultaneously to all nodes, and counts those that succeed.
	succeeding := func(n int, method string, params func(i int) object) (count int) {
		errs := make([]error, n)
		var all sync.WaitGroup
		for i := range n {
			all.Go(func() { errs[i] = nodes[i%len(nodes)].key().Call(t.Context(), method, params(i), nil) })
		}
		all.Wait()
		for _, err := range errs {
			if err == nil {
				count++
			} else {
				testclient.WantError(t, err, 409)
			}
		}
		return count
	}
	spellings := []string{"Équipe 1", "Équipe  1", "E\u0301quipe 1", " éQUIPE\u00a01", "Équipe\u200d 1", "Équipe １"}
	assert.Equal(
		t,
		1,
		succeeding(len(spellings), "make_group", func(i int) object { return object{"name": spellings[i]} }),
	)

	for i := range 97 {
		database.Exec(
			t,
			nodes[0].DB,
			`INSERT INTO records VALUES ('group', $1, '', $1, '', 0, 0, '')`,
			fmt.Sprint("group ", i),
		)
	}
	assert.Equal(
		t,
		2,
		succeeding(6, "make_group", func(i int) object { return object{"name": fmt.Sprint("Team ", i)} }),
	)

	database.Exec(t, nodes[0].DB, `INSERT INTO people (id, name, guest, seen_at)
		SELECT 'bot' || n, 'Bot', 0, 1 FROM generate_series(1, 99) n`)
	database.Exec(t, nodes[0].DB, `
		INSERT INTO accounts (person, login, login_key, name, name_key, password, role, state, about, created_at, maker)
		SELECT key, id, id, name, name, '', 'member', 'active', '', 1, 'ada' FROM people WHERE name = 'Bot'`)
	assert.Equal(t, 1, succeeding(6, "make_bot", func(int) object { return object{"name": "Clock"} }))

	ada := nodes[0].Reader(t, "ada")
	id := ada.MustMakeRoom("tea", client.RoomSettings{}).Conversation
	ada.MustPost(id, "hello")
	for _, n := range []int{1 << 31, 1<<53 - 1} {
		assert.Equal(t, 404, ada.ErrorCode("pin", object{"conversation": id, "seq": n, "pinned": true}))
		for _, name := range []string{"before", "after", "around", "changed"} {
			assert.Zero(t, ada.ErrorCode("posts", object{"conversation": id, name: n}), name)
		}
		assert.Equal(t, 400, ada.ErrorCode("change_room", object{"room": "tea", "limit": n}))
	}
	require.NoError(t, nodes[1].key().Call(t.Context(), "audit_log", object{"user": "ada", "before": 1 << 40}, nil))
}

func TestGroupsFromBeforeTheRulesStayUsable(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		database.Exec(t, s.DB, `UPDATE record_changes SET last = 1`)
		database.Exec(
			t,
			s.DB,
			`INSERT INTO records VALUES ('group', 'group a', '', 'Team', '', 0, 1, ''),
				('group', 'group b', '', 'team', '', 0, 1, '')`,
		)
		s = s.Restart(t, scenario.TokensAndGuests)
		mod := s.Member(t, "mod", testclient.Grants{"admin": true})
		mod.MustCall("change_group", object{"group": "b", "name": "team", "add": []string{"mod"}}, nil)
		mod.MustCall("change_group", object{"group": "b", "name": "Other"}, nil)
		require.Equal(t, 409, mod.ErrorCode("change_group", object{"group": "b", "name": "team"}))
	})
}

func TestDeletedUsersAreUnknown(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, node *inprocess.Server) {
		s := own(t, node)
		owner := s.ada()
		b, ben := s.member(owner, "ben")
		_, cy := s.member(owner, "cy")
		bot := owner.MustMakeBot("Clock").Bot.ID
		team, err := owner.MakeGroup(t.Context(), "Team", ben, bot)
		require.NoError(t, err)
		leaving := b.connect(client.ConnectParams{})
		leaving.MustCall("delete_account", object{"current": secret}, nil)
		owner.MustCall("remove_bot", object{"user": bot}, nil)
		s.Settle()
		var listed struct{ Members []object }
		owner.MustCall("group_members", object{"group": team.ID}, &listed)
		assert.Empty(t, listed.Members)
		for _, user := range []string{ben, bot} {
			assert.Equal(t, 404, owner.ErrorCode("change_group", object{"group": team.ID, "add": []string{user}}))
			assert.Equal(t, 404, owner.ErrorCode("timeout", object{"user": user, "duration": 60_000}))
			assert.Equal(t, 404, owner.ErrorCode("block", object{"user": user}))
			assert.Equal(t, 404, owner.ErrorCode("open_conversation", object{"users": []string{user, cy}}))
		}
	})
}
