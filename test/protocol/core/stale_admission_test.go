package core

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/server"
	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/simnet"
	"hubbub/test/helpers/testclient"
)

func TestNodeRemovesWhomItAdmittedAfterARoomBecamePrivate(t *testing.T) {
	t.Parallel()
	private := client.RoomSettings{Enter: new("invited")}
	for name, exists := range map[string]bool{"it is created": false, "it is changed": true} {
		t.Run(name, func(t *testing.T) {
			inprocess.TestNode(t,
				func(t *testing.T, network *simnet.Network, start func(func(*server.Config)) *inprocess.Server) {
					m := &mirrorTest{t: t, network: network, db: database.File(t), start: start}
					first, away := m.join("first"), m.join("away")
					link, err := first.Node.FirstOwner(t.Context())
					require.NoError(t, err)
					owner := first.Owner(t, link)
					if exists {
						owner.MustMakeRoom("den", client.RoomSettings{})
					}
					early := away.Member(t, "early", nil).In("den")
					network.Split(map[string]int{"away": 1})
					time.Sleep(16 * time.Second) // just after a poll
					if exists {
						scenario.ChangeRoom(owner, "den", private)
					} else {
						owner.MustMakeRoom("den", private)
					}
					time.Sleep(time.Second)

					away.Member(t, "late", nil).In("den").WantClosed(client.CloseRemoved)
					early.MustJoin(client.JoinParams{Room: "den"})
					require.Len(t, early.Joined.Room.Participants, 1)
				})
		})
	}
}

func TestNodeDemotesWhomItSeatedWithARevokedRole(t *testing.T) {
	inprocess.TestNode(t,
		func(t *testing.T, network *simnet.Network, start func(func(*server.Config)) *inprocess.Server) {
			m := &mirrorTest{t: t, network: network, db: database.File(t), start: start}
			first, away := m.join("first"), m.join("away")
			link, err := first.Node.FirstOwner(t.Context())
			require.NoError(t, err)
			owner, eve := first.Owner(t, link), away.Reader(t, "eve")
			owner.MustMakeRoom("den", client.RoomSettings{})
			owner.MustCall("set_room_role", object{"room": "den", "user": "eve", "role": "host"}, nil)
			network.Split(map[string]int{"away": 1})
			time.Sleep(16 * time.Second) // just after a poll
			owner.MustCall("set_room_role", object{"room": "den", "user": "eve", "role": nil}, nil)
			time.Sleep(time.Second)

			require.Equal(t, "host", eve.In("den").Joined.Participant.Role)
			testclient.Await(eve, "participant_updated",
				func(e client.ParticipantEvent) bool { return e.Participant.Role == "speaker" })
		})
}
