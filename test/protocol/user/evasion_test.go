package user

import (
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/openid"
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
