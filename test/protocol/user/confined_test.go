package user

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

func TestConfinedTokenStaysWithinItsRoomAndLifetime(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		mod := s.Member(t, "mod", testclient.Grants{"admin": true})
		mod.MustMakeRoom("tea", client.RoomSettings{})
		vault := object{
			"conversation": mod.MustMakeRoom("vault", client.RoomSettings{Enter: new("invited")}).Conversation,
		}
		for _, confined := range []bool{false, true} {
			admin := s.Member(t, "ada", testclient.Grants{"admin": true, "room": "tea", "confined": confined})
			admin.MustCall("invite", object{"room": "tea"}, nil)
			assert.Equal(t, confined, admin.ErrorCode("invite", object{"room": "vault"}) == 403)

			end := time.Now().Add(time.Minute).Truncate(time.Second)
			host := s.Connect(t, client.ConnectParams{
				Token: testclient.TokenUntil(t, "ben", end, testclient.Grants{"role": "host", "confined": confined}),
			})
			assert.Equal(t, confined, host.ErrorCode("posts", vault) == 403)
			assert.Equal(t, confined, host.ErrorCode("invite", object{"room": "vault"}) == 403)
			assert.Equal(t, confined, scenario.Invite(host.In("tea"), time.Hour).Expires == end.UnixMilli())
		}
	})
}
