package user

import (
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/openid"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

func TestModeratedUserNeedsApprovalForANewAccount(t *testing.T) {
	t.Parallel()
	at := openid.Start(t)
	s := serve(t, withOIDC(at, nil))
	owner := s.browser()
	owner.visit(at, client.ByProvider{Link: s.owner}, openid.Claims{"sub": "ada"})
	ada := owner.connect(client.ConnectParams{})
	ada.MustMakeRoom("tea", client.RoomSettings{})
	for subject, tc := range map[string]struct {
		method string
		params object
		want   string
	}{
		"timed":    {"timeout", object{"duration": 600_000}, "waiting"},
		"banned":   {"set_room_role", object{"room": "tea", "role": "banned"}, "waiting"},
		"reported": {"report", object{"reason": "spam"}, "waiting"},
		"welcome":  {"set_room_role", object{"room": "tea", "role": "speaker"}, "done"},
	} {
		b, claims := s.browser(), openid.Claims{"sub": subject, "name": subject}
		b.visit(at, client.ByProvider{}, claims)
		p := b.connect(client.ConnectParams{})
		tc.params["user"] = p.User()
		ada.MustCall(tc.method, tc.params, nil)
		p.MustCall("delete_account", object{"current": ""}, nil)
		require.Equal(t, "/?sign-in="+tc.want, s.browser().visit(at, client.ByProvider{}, claims), subject)
	}
}

func TestTimedOutUserKeepsTheirNames(t *testing.T) {
	t.Parallel()
	s := serve(t, scenario.TokensAndGuests)
	owner := s.ada()
	b, _ := s.member(owner, "bea")
	token := testclient.Sign(t, testclient.TestKey, map[string]any{"sub": "tom"})
	bea, gus := b.connect(client.ConnectParams{}), s.Guest(t, "Gus")
	tom := s.Connect(t, client.ConnectParams{Token: token, Name: "Tom"})
	for _, duration := range []int{600_000, 0} {
		for _, p := range []*person{bea, gus, tom} {
			owner.MustCall("timeout", object{"user": p.User(), "duration": duration}, nil)
		}
		kept := duration > 0
		require.Equal(t, kept, bea.ErrorCode("change_account", object{"login": "rude", "current": secret}) == 403)
		again := s.Connect(t, client.ConnectParams{Guest: gus.Hello.Guest, Name: "Rude"})
		require.Equal(t, kept, again.Hello.User.Name == "Gus")
		again = s.Connect(t, client.ConnectParams{Token: token, Name: "Rude"})
		require.Equal(t, kept, again.Hello.User.Name == "Tom")
	}
}
