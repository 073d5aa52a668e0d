package user

import (
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

func TestRegistrationPolicy(t *testing.T) {
	t.Parallel()
	s, owner := owned(t)
	try := func(login, link string) int {
		return client.Code(
			s.browser().post("sign_up", object{"login": login, "password": secret, "name": login, "link": link}, nil),
		)
	}
	link := invite(owner, object{})
	for _, c := range []struct {
		registration            string
		stranger, invited, used int
	}{
		{"invite", 403, 0, 404}, {"approve", 0, 0, 404}, {"open", 0, 0, 404}, {"closed", 403, 403, 404},
	} {
		var changed struct{ Home client.Home }
		owner.MustCall("change_server", object{"registration": c.registration, "name": "Tea"}, &changed)
		require.Equal(t, c.registration, changed.Home.Registration)
		require.Equal(t, c.stranger, try(c.registration+"-a", ""), c.registration)
		require.Equal(t, c.invited, try(c.registration+"-b", link), c.registration)
		require.Equal(t, c.used, try(c.registration+"-c", "used up"), c.registration)
		require.Equal(t, "Tea", s.browser().connect(client.ConnectParams{Name: "Gus"}).Hello.Home.Name)
	}
	require.Equal(t, 400, owner.ErrorCode("change_server", object{"registration": "perhaps"}))
}

func TestAccountAwaitsApproval(t *testing.T) {
	t.Parallel()
	s, owner := owned(t)
	owner.MustCall("change_server", object{"registration": "approve"}, nil)
	b := s.browser()
	in := b.signUp("bea", "")
	require.Empty(t, in.Token)
	require.Equal(t, "waiting", in.Account.State)
	var refused *client.Error
	require.ErrorAs(t, b.signIn("bea", secret), &refused)
	require.Equal(t, 403, refused.Code)
	require.Equal(t, "waiting", refused.State)
	require.Equal(t, 401, client.Code(b.signIn("bea", "wrong horse")), "the account is revealed to an anonymous client")
	var waiting struct{ Accounts []client.Account }
	owner.MustCall("accounts", object{"state": "waiting"}, &waiting)
	require.Len(t, waiting.Accounts, 1)
	owner.MustCall("change_person", object{"user": in.Account.ID, "state": "active"}, nil)
	require.NoError(t, b.signIn("BEA", secret))
	require.Equal(t, in.Account.ID, b.connect(client.ConnectParams{}).User())
}

func TestSignUpValidation(t *testing.T) {
	t.Parallel()
	s, owner := owned(t)
	owner.MustCall("change_server", object{"registration": "open"}, nil)
	b := s.browser()
	for _, c := range []struct {
		login, password, name string
		code                  int
	}{
		{"a", secret, "A", 400}, {"a b", secret, "A", 400}, {"a\u202eb", secret, "A", 400},
		{"this-login-is-longer-than-it-may-be", secret, "A", 400},
		{"bea", "short", "A", 400}, {"bea", secret, "\u200b", 400}, {"ADA", secret, "A", 409},
	} {
		err := b.post("sign_up", object{"login": c.login, "password": c.password, "name": c.name}, nil)
		require.Equal(t, c.code, client.Code(err), "%+v", c)
	}
	require.Equal(t, 400, client.Code(b.post("sign_up", object{"login": 1}, nil)))
	require.Equal(t, 400, client.Code(b.post("sign_up", object{}, nil)))
	b.signUp("艾达", "")
}

func TestFirstOwnerLinkIsSingleUse(t *testing.T) {
	t.Parallel()
	s := serve(t, nil)
	ada := s.browser()
	var link struct{ Kind, Server string }
	require.NoError(t, ada.post("link", object{"link": s.owner}, &link))
	require.Equal(t, "owner", link.Kind)
	in := ada.signUp("Ada", s.owner)
	require.Equal(t, "owner", in.Account.Role)
	require.Equal(t, 404, client.Code(s.browser().post("link", object{"link": s.owner}, nil)))
	again, err := s.Node.FirstOwner(t.Context())
	require.NoError(t, err)
	require.Empty(t, again)

	p := ada.connect(client.ConnectParams{}) // cookie only
	require.Equal(t, in.Account.ID, p.User())
	require.Equal(t, "The Ada", p.Hello.User.Name)
	require.True(t, p.Hello.Grants.Admin)
	require.False(t, p.Hello.Grants.Rename)
	require.NotNil(t, p.Hello.Home.Account)
	require.Equal(t, "Ada", p.Hello.Home.Account.Login)
	require.Equal(t, "invite", p.Hello.Home.Registration)
	require.True(t, p.Hello.Home.Lasting)

	other := s.browser() // token only
	byToken := other.connect(client.ConnectParams{Token: in.Token})
	require.Equal(t, in.Account.ID, byToken.User())
	guest := other.connect(client.ConnectParams{Name: "Gus"})
	require.Nil(t, guest.Hello.Home.Account)
	require.NotEqual(t, in.Account.ID, guest.User())
}

func TestGuestUpgradeKeepsIDAndInvalidatesGuestToken(t *testing.T) {
	t.Parallel()
	nodes := serveNodes(t, nil)
	link := invite(nodes[0].ada(), object{})

	b := nodes[0].browser()
	guest := b.connect(client.ConnectParams{Name: "Gus"}).In("tea")
	as := client.ConnectParams{Name: "Gus", Guest: guest.Hello.Guest}
	second, third := b.connect(as), nodes[1].browser().connect(as)
	for _, tab := range []*person{guest, second, third} {
		require.Equal(t, guest.User(), tab.User())
		require.Equal(t, 403, tab.ErrorCode("account", nil))
	}
	var in client.SignedIn
	params := object{"login": "gus", "password": secret, "name": "Gustav", "link": link, "resume": guest.Hello.Resume}
	require.NoError(t, b.post("sign_up", params, &in))
	require.Equal(t, guest.User(), in.Account.ID)
	guest.MustCall("account", nil, nil) // all of the guest's sessions are upgraded
	second.MustCall("account", nil, nil)
	wait.Success(t, "the tab on the other node", func() error { return third.Call(t.Context(), "account", nil, nil) })

	for _, n := range nodes {
		stranger := n.browser().connect(as)
		require.NotEqual(t, in.Account.ID, stranger.User())
		require.NotEmpty(t, stranger.Hello.Guest)
		require.Equal(t, 403, stranger.ErrorCode("account", nil))
		same := n.browser().connect(client.ConnectParams{Token: in.Token, Guest: stranger.Hello.Guest})
		require.Equal(t, in.Account.ID, same.User())
		require.Empty(t, same.Hello.Guest)
	}

	again := b.connect(client.ConnectParams{Resume: guest.Hello.Resume})
	require.True(t, again.Hello.Resumed)
	require.Equal(t, "Gustav", again.Hello.User.Name)
	require.Equal(t, guest.ID(), again.In("tea").ID())

	params["login"] = "gus2" // the same guest once more
	require.NoError(t, nodes[0].browser().post("sign_up", params, &in))
	require.NotEqual(t, guest.User(), in.Account.ID)
}

func TestInvitationsGrantAccessToInviteOnlyRooms(t *testing.T) {
	t.Parallel()
	s, owner := owned(t)
	owner.MustMakeRoom("tea", client.RoomSettings{Enter: new("invited")})
	require.Equal(t, "host", owner.In("tea").Joined.Participant.Role)

	// Through a sign-up link.
	b := s.browser()
	b.signUp("bea", invite(owner, object{"rooms": []string{"tea", "coffee"}}))
	bea := b.connect(client.ConnectParams{}).In("tea")

	// Through a room invitation, as a guest and with an account.
	invitation, err := owner.Invite(t.Context(), 0)
	require.NoError(t, err)
	testclient.WantError(t, s.Guest(t, "Gus").TryJoin("tea"), 403)
	s.Connect(t, client.ConnectParams{Name: "Gus", Token: invitation.Token}).In("tea")
	b, cleo := s.member(owner, "cleo")
	testclient.WantError(t, b.connect(client.ConnectParams{}).TryJoin("tea"), 403)
	require.Equal(t, cleo, b.connect(client.ConnectParams{Token: invitation.Token}).In("tea").User())
	b.connect(client.ConnectParams{}).In("tea") // the invitation is not needed again

	// An account's room roles are deleted with it.
	decided, err := owner.RoomPeople(t.Context(), "tea")
	require.NoError(t, err)
	require.Len(t, decided, 3)
	bea.MustCall("delete_account", object{"current": secret}, nil)
	decided, err = owner.RoomPeople(t.Context(), "tea")
	require.NoError(t, err)
	require.Len(t, decided, 2)
	require.NoError(t, owner.Lock(t.Context(), true))
	owner.MustLeaveRoom()
	owner.In("tea") // a host can join a locked room
}
