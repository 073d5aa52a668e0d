package access

import (
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/simnet"
)

func TestRoomAccessReportsSilentNode(t *testing.T) {
	inprocess.TestSplittablePair(t, nil, func(t *testing.T, network *simnet.Network, a, _ *inprocess.Server) {
		link, err := a.Node.FirstOwner(t.Context())
		require.NoError(t, err)
		owner := a.Owner(t, link)
		owner.MustMakeRoom("tea", client.RoomSettings{Enter: new("invited")})
		owner.MustCall("invite", object{"room": "tea"}, nil)
		var page struct {
			Incomplete bool     `json:"incomplete"`
			Grants     []object `json:"grants"`
		}
		owner.MustCall("room_access", object{"room": "tea"}, &page)
		require.False(t, page.Incomplete)

		network.Split(map[string]int{"b": 1})
		owner.MustCall("room_access", object{"room": "tea"}, &page)
		require.True(t, page.Incomplete)
		require.Len(t, page.Grants, 1, "a host can still revoke it")
	})
}
