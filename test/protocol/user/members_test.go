package user

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// memberList returns the list as "section: login status, …; …".
func memberList(p *person, query client.MemberQuery) string {
	p.T.Helper()
	page, err := p.Members(p.T.Context(), query)
	require.NoError(p.T, err)
	var sections []string
	for _, section := range page.Sections {
		var names []string
		for _, m := range page.Members[:section.Count] {
			names = append(names, cmp.Or(m.Login, m.Name)+" "+m.Status)
		}
		page.Members = page.Members[section.Count:]
		sections = append(sections, fmt.Sprint(cmp.Or(section.Name, section.Kind), ": ", strings.Join(names, ", ")))
	}
	return strings.Join(sections, "; ")
}

func TestMemberListFollowsPresenceGroupsAndAccess(t *testing.T) {
	t.Parallel()
	s := serve(t, unlimited)
	ada := s.ada()
	b, bea := s.member(ada, "bea")
	require.Equal(t, "owner: ada online; offline: bea offline", memberList(ada, client.MemberQuery{}))

	c, cem := s.member(ada, "cem")
	testclient.Await(ada, "members_changed", func(struct{}) bool { return true })
	_, dan := s.member(ada, "dan")
	inside, outside := b.connect(client.ConnectParams{}), c.connect(client.ConnectParams{})
	guest := s.browser().connect(client.ConnectParams{Name: "Gus"})
	_, err := ada.MakeGroup(t.Context(), "Raid", bea, dan)
	require.NoError(t, err)
	require.Equal(t, "owner: ada online; Raid: bea online; online: Gus online, cem online; offline: dan offline",
		memberList(outside, client.MemberQuery{}))
	require.Equal(t, "online: cem online", memberList(ada, client.MemberQuery{Search: "THE C"}))
	require.Equal(t, "online: cem online", memberList(ada, client.MemberQuery{Users: []string{cem, "nobody"}}))

	ada.MustCall("make_room", object{"name": "den", "enter": "invited"}, nil)
	require.NoError(t, ada.SetRoomRole(t.Context(), "den", bea, "speaker"))
	require.Equal(t, "owner: ada online; Raid: bea online", memberList(inside, client.MemberQuery{Room: "den"}))
	require.Equal(t, 404, outside.ErrorCode("members", object{"room": "den"}))
	require.Equal(t, 403, guest.ErrorCode("members", object{}))
	for _, wrong := range []object{{"offset": -1}, {"limit": 201}, {"room": "a b"}, {"search": strings.Repeat("x", 65)}} {
		require.Equal(t, 400, ada.ErrorCode("members", wrong), "%v", wrong)
	}

	ada.MustCall("change_person", object{"user": dan, "state": "disabled"}, nil)
	require.Empty(t, memberList(ada, client.MemberQuery{Search: "dan"}))
}

func TestIdleNeedsAllConnectionsAndYieldsToAChosenStatus(t *testing.T) {
	t.Parallel()
	s := serve(t, unlimited)
	ada := s.ada()
	b, bea := s.member(ada, "bea")
	desk, phone := b.connect(client.ConnectParams{}), b.connect(client.ConnectParams{})
	want := func(list string) {
		t.Helper()
		require.Equal(t, list, memberList(ada, client.MemberQuery{Users: []string{bea}}))
	}
	require.NoError(t, desk.SetIdle(t.Context(), true))
	want("online: bea online")
	require.NoError(t, phone.SetIdle(t.Context(), true))
	want("online: bea idle")
	require.NoError(t, desk.SetStatus(t.Context(), "dnd"))
	want("online: bea dnd")
	require.NoError(t, desk.SetStatus(t.Context(), "online"))
	require.NoError(t, phone.SetIdle(t.Context(), false))
	want("online: bea online")

	require.NoError(t, desk.SetStatus(t.Context(), "invisible"))
	want("offline: bea offline")
	testclient.Await(phone, "user_state", func(state client.UserState) bool { return state.Invisible })
	online, err := ada.Users(t.Context(), "")
	require.NoError(t, err)
	require.Len(t, online, 1)
	require.NoError(t, desk.SetStatus(t.Context(), "idle"))
	want("online: bea idle")
}

func TestMemberListCombinesAllNodes(t *testing.T) {
	t.Parallel()
	nodes := serveNodes(t, nil)
	ada := nodes[0].ada()
	require.Equal(t, "owner: ada online", memberList(ada, client.MemberQuery{}))
	there, bea := nodes[1].member(ada, "bea")
	testclient.Await(ada, "members_changed", func(struct{}) bool { return true })
	here := nodes[0].browser()
	require.NoError(t, here.signIn("bea", secret))
	desk, phone := here.connect(client.ConnectParams{}), there.connect(client.ConnectParams{})
	for _, step := range []struct {
		on   *person
		idle bool
		want string
	}{{desk, true, "online"}, {phone, true, "idle"}, {desk, false, "online"}} {
		require.NoError(t, step.on.SetIdle(t.Context(), step.idle))
		require.Eventually(t, func() bool {
			return memberList(ada, client.MemberQuery{Users: []string{bea}}) == "online: bea "+step.want
		}, wait.Timeout, 10*time.Millisecond)
	}
}

func TestOnlyAccountsLearnLoginsAndNamesakes(t *testing.T) {
	t.Parallel()
	s, ada := owned(t)
	b, bea := s.member(ada, "bea")
	lookUp := func(p *person) client.ListedMember {
		var found struct{ People []client.ListedMember }
		p.MustCall("people", object{"users": []string{bea}}, &found)
		require.Len(t, found.People, 1)
		return found.People[0]
	}
	require.False(t, lookUp(ada).Namesake)
	b.connect(client.ConnectParams{}).MustCall("change_account", object{"name": "ＴＨＥ аda"}, nil)
	seen := lookUp(ada)
	require.Equal(t, []any{"bea", true}, []any{seen.Login, seen.Namesake})
	sender, _ := b.get("/v1/notifications/users/" + bea)
	require.JSONEq(t, `{"account":true,"login":"bea"}`, string(sender))
	seen = lookUp(s.browser().connect(client.ConnectParams{Name: "Gus"}))
	require.Equal(t, []any{"", false}, []any{seen.Login, seen.Namesake})
}

func TestBlockedUserCannotRenameASharedGroupChat(t *testing.T) {
	t.Parallel()
	s, ada := owned(t)
	b, bea := s.member(ada, "bea")
	_, cem := s.member(ada, "cem")
	blocked := b.connect(client.ConnectParams{Conversations: true})
	var opened struct{ Conversation client.Conversation }
	ada.MustCall("open_conversation", object{"users": []string{bea, cem}}, &opened)
	rename := object{"conversation": opened.Conversation.ID, "name": "Plans"}
	blocked.MustCall("change_conversation", rename, nil)
	require.NoError(t, ada.Block(t.Context(), bea))
	require.Equal(t, 403, blocked.ErrorCode("change_conversation", rename))
	ada.MustCall("change_conversation", rename, nil)
}

func TestListsMarkDecisionsOfAHigherRank(t *testing.T) {
	t.Parallel()
	s := serve(t, unlimited)
	ada := s.ada()
	b, bea := s.member(ada, "bea")
	_, cem := s.member(ada, "cem")
	ada.MustCall("change_person", object{"user": bea, "role": "moderator"}, nil)
	ada.MustCall("make_room", object{"name": "den"}, nil)
	require.NoError(t, ada.SetRoomRole(t.Context(), "den", cem, "banned"))
	ada.MustCall("timeout", object{"user": cem, "duration": 600_000}, nil)
	ada.MustCall("ban_user", object{"user": "eve"}, nil)
	ada.MustCall("change_person", object{"user": cem, "state": "disabled"}, nil)
	for p, want := range map[*person]int{ada: 0, b.connect(client.ConnectParams{}): 1} {
		for method, params := range map[string]object{
			"room_people": {"room": "den"}, "timeouts": {}, "banned_users": {}, "accounts": {},
		} {
			var lists map[string][]struct{ Locked bool }
			p.MustCall(method, params, &lists)
			require.Equal(t, want, strings.Count(fmt.Sprint(lists), "true"), method)
		}
	}
}
