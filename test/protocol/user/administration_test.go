package user

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// TestBackendAdministersAnotherNode sends all requests to a node that has no participants.
func TestBackendAdministersAnotherNode(t *testing.T) {
	t.Parallel()
	nodes := serveNodes(t, scenario.TokensOnly)
	ctx, key := t.Context(), nodes[0].HTTPClient("")
	key.Key = testclient.TestKey.Flag()
	ada, ben := nodes[1].Reader(t, "ada"), nodes[1].Reader(t, "ben")
	ada.MustMakeRoom("tea", client.RoomSettings{})
	testclient.WantError(t, key.Record(ctx, "tea", true), 409)
	require.NoError(t, key.Record(ctx, "tea", false))
	ben.In("tea")
	ada.WithSlots("tea", 1)

	var live struct {
		Rooms []struct {
			Name      string
			Recording bool
			People    []struct {
				User               client.User
				Quality, Transport string
			}
		}
	}
	wait.Until(t, "the room and its connection", func() bool {
		require.NoError(t, key.Call(ctx, "live_rooms", object{"search": "TE"}, &live))
		return len(live.Rooms) == 1 && len(live.Rooms[0].People) == 2 && live.Rooms[0].People[0].Transport == "udp"
	})
	assert.Equal(t, "ada", live.Rooms[0].People[0].User.ID)
	assert.Equal(t, "none", live.Rooms[0].People[1].Quality)
	var status struct {
		Nodes []struct {
			Name, State  string
			Participants int
		}
		Storage struct {
			Database     string
			DatabaseSize int64
		}
	}
	require.NoError(t, key.Call(ctx, "server_status", nil, &status))
	require.Len(t, status.Nodes, 2)
	assert.Equal(t, []any{"b", "up", 2, "postgres"},
		[]any{status.Nodes[1].Name, status.Nodes[1].State, status.Nodes[1].Participants, status.Storage.Database})
	assert.Positive(t, status.Storage.DatabaseSize)

	wait.Success(t, "the recording starts", func() error { return key.Record(ctx, "tea", true) })
	started := testclient.Await(ben, "room_updated", func(e client.RoomEvent) bool { return e.Room.Recording != nil })
	assert.Equal(t, "key:tests", started.Room.Recording.By.ID)
	testclient.WantError(t, key.Record(ctx, "tea", true), 409)
	testclient.WantError(t, nodes[0].HTTPClient(testclient.Token(t, "ben", nil)).Record(ctx, "tea", false), 403)
	require.NoError(t, key.Record(ctx, "tea", false))
	wait.Until(t, "the recording stops", func() bool {
		updates := testclient.Received[client.RoomEvent](ben, "room_updated")
		return updates[len(updates)-1].Room.Recording == nil
	})

	require.NoError(t, key.BanUser(ctx, "ben", "", 0))
	ben.WantClosed(client.CloseRemoved)
	assert.Equal(t, 403, nodes[1].ConnectErrorCode(t, client.ConnectParams{Token: testclient.Token(t, "ben", nil)}))
	require.NoError(t, key.EraseUser(ctx, "ada"))
	ada.WantClosed(client.CloseRemoved)
}

func TestOnlyOwnersSeeTheServerStatus(t *testing.T) {
	t.Parallel()
	s, owner := owned(t)
	b, user := s.member(owner, "ben")
	ben := b.connect(client.ConnectParams{})
	for role, code := range map[string]int{"moderator": 403, "owner": 0, "member": 403} {
		owner.MustCall("change_person", object{"user": user, "role": role}, nil)
		for _, method := range []string{"server_status", "check_data", "live_rooms", "audit_log"} {
			assert.Equal(t, code, ben.ErrorCode(method, nil), "%s by a %s", method, role)
		}
	}
}
