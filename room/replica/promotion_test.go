package replica_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/room"
	"hubbub/room/replica"
)

func TestTimedOutUserDoesNotBecomeHost(t *testing.T) {
	t.Parallel()
	now := time.UnixMilli(1)
	create := func() *replica.Replica {
		return replica.New("tea", now, replica.Config{Limit: 5, Guests: true})
	}
	owner := create()
	var log []replica.Entry
	submit := func(c replica.Command) room.Participant {
		o, err := owner.Sequence(1, "boot", now, [32]byte{byte(len(log))}, c)
		require.NoError(t, err)
		log = append(log, o.Entry)
		return o.Participant
	}
	join := func(user string, restriction room.Restriction) room.Participant {
		return submit(replica.Command{Kind: replica.Join, Session: user, Join: &replica.JoinParams{
			Request: room.JoinRequest{User: user, Name: user, Role: room.Speaker, Restriction: restriction},
		}})
	}
	roleOfCy := func(r *replica.Replica) room.Role {
		p, _ := r.BySession("cy")
		return p.Role
	}
	ada, cy := join("ada", room.Unrestricted), join("cy", room.InTimeout)
	submit(replica.Command{Kind: replica.Leave, Session: "ada", Participant: ada.ID})
	require.Equal(t, room.Speaker, roleOfCy(owner))
	require.True(t, log[2].SkipsTimedOut, "a follower of v0.2.0 needs that to match its owner")

	submit(replica.Command{Kind: replica.Restrict, Session: "cy", Participant: cy.ID})
	require.Equal(t, room.Host, roleOfCy(owner))
}
