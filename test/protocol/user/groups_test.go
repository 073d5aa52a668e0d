package user

import (
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

func TestGroupGrantsAccessAndRolesOnAllNodes(t *testing.T) {
	inprocess.TestPair(t, scenario.TokensAndGuests, func(t *testing.T, a, b *inprocess.Server) {
		mod, ada, ben := a.Member(t, "mod", testclient.Grants{"admin": true}), b.Reader(t, "ada"), b.Reader(t, "ben")
		id := mod.MustMakeRoom("raid", client.RoomSettings{Enter: new("invited")}).Conversation
		team, err := mod.MakeGroup(t.Context(), "Raid team", "ada", "ben")
		require.NoError(t, err)
		_, err = mod.MakeGroup(t.Context(), "raid TEAM ")
		testclient.WantError(t, err, 409)
		testclient.WantError(t, ada.TryJoin("raid"), 403)

		require.NoError(t, mod.SetRoomGroup(t.Context(), "raid", team.ID, "speaker"))
		require.Equal(t, "speaker", ada.In("raid").Joined.Participant.Role)
		mod.MustPost(id, "@Raid team go", team.Mention())
		require.Equal(t, []string{team.Mention(), "ben"}, ben.WantPost("@Raid team go").Mentions)

		require.NoError(t, mod.SetRoomGroup(t.Context(), "raid", team.ID, "host"))
		testclient.Await(ada, "participant_updated",
			func(e client.ParticipantEvent) bool { return e.Participant.Role == "host" })
		listed, err := ada.RoomGroups(t.Context(), "raid")
		require.NoError(t, err)
		require.Equal(t, []client.RoomGroup{{ID: team.ID, Name: "Raid team", Role: "host"}}, listed)
		require.NoError(t, mod.SetRoomRole(t.Context(), "raid", "ben", "banned"))
		testclient.WantError(t, ben.TryJoin("raid"), 403)

		cy := b.Reader(t, "cy")
		_, err = mod.ChangeGroup(t.Context(), team.ID, client.GroupChange{Remove: []string{"ada"}, Add: []string{"cy"}})
		require.NoError(t, err)
		ada.WantClosed(client.CloseRemoved)
		require.Equal(t, 403, b.Reader(t, "ada").ErrorCode("posts", object{"conversation": id}))
		cy.MustCall("posts", object{"conversation": id}, nil)
		require.NoError(t, mod.RemoveGroup(t.Context(), team.ID))
		require.Equal(t, 403, cy.ErrorCode("posts", object{"conversation": id}))
	})
}

func TestOnlyUsersWhoSeeAGroupMentionIt(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		mod, ada := s.Member(t, "mod", testclient.Grants{"admin": true}), s.Reader(t, "ada")
		id := mod.MustMakeRoom("tea", client.RoomSettings{}).Conversation
		team, err := mod.MakeGroup(t.Context(), "Team", "ada")
		require.NoError(t, err)
		ada.In("tea")
		s.Guest(t, "Guest").In("tea").MustPost(id, "from a guest", team.Mention(), "mod")
		require.Equal(t, []string{"mod"}, ada.WantPost("from a guest").Mentions)
		mod.MustPost(id, "to no group", "group:unknown")
		require.Empty(t, ada.WantPost("to no group").Mentions)
	})
}
