package live

import (
	"context"
	"errors"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/internal/quota"
	"hubbub/room"
	"hubbub/test/helpers/wait"
)

func joinWithKey(t *testing.T, rooms *Rooms, user, keyID string) (c *testClient, id string, err error) {
	t.Helper()
	c = newTestClient(user)
	who := room.JoinRequest{User: user, Role: room.Host, RoleFixed: true, KeyID: keyID, KeyPackage: user}
	_, err = rooms.Join(
		t.Context(),
		c.Seat,
		"tea",
		JoinRequest{Who: who, Reply: func(j Joined) { id = j.Participant.ID }},
	)
	return c, id, err
}

func TestKeyChangeSurvivesFailover(t *testing.T) {
	inCluster(t, func(t *testing.T, c testCluster) {
		nodes := c.start(t, "a", "b", "c")
		owner, follower := nodes[0], nodes[1]
		ana, _, err := joinWithKey(t, owner, "ana", "A")
		require.NoError(t, err)
		wait.Until(t, "the owner is known",
			func() bool { claim, _ := follower.nodes.Directory.Known("tea"); return claim.Owner == owner.self })
		ben, benID, err := joinWithKey(t, follower, "ben", "A")
		require.NoError(t, err)
		change := room.KeyChangeRequest{KeyID: "A", NewKeyID: "B", Commit: "commit", Recipients: []string{benID}}

		require.NoError(t, ana.ChangeKey(t.Context(), change))

		_ = owner.nodes.Close(t.Context())
		require.NoError(t, ben.Update(t.Context(), room.Change{KeyPackage: new("next")}, func(room.Participant) {}))
		_, _, err = joinWithKey(t, follower, "eve", "A")
		changed, _ := errors.AsType[room.KeyChangedError](err)
		require.Equal(t, "commit", changed.Next.Commit)
	})
}

// sharedKeys is a RetiredKeys for all nodes of a test.
type sharedKeys struct{ sync.Map }

func (k *sharedKeys) Retire(_ context.Context, _, keyID string, _ quota.Key) { k.Store(keyID, true) }

func (k *sharedKeys) IsRetired(_, keyID string) bool {
	_, retired := k.Load(keyID)
	return retired
}

func TestRetiredKeyDoesNotLockOutThoseWhoCanFollow(t *testing.T) {
	inCluster(t, func(t *testing.T, c testCluster) {
		nodes, keys := c.start(t, "a", "b"), &sharedKeys{}
		owner, other := nodes[0], nodes[1]
		owner.cfg.RetiredKeys, other.cfg.RetiredKeys = keys, keys
		ana, _, err := joinWithKey(t, owner, "ana", "A")
		require.NoError(t, err)
		wait.Until(t, "the owner is known",
			func() bool { claim, _ := other.nodes.Directory.Known("tea"); return claim.Owner == owner.self })
		require.NoError(
			t,
			ana.ChangeKey(t.Context(), room.KeyChangeRequest{KeyID: "A", NewKeyID: "B", Commit: "commit"}),
		)

		_, _, err = joinWithKey(t, other, "ben", "A")
		require.ErrorContains(t, err, "link was changed")
		_, _, err = joinWithKey(t, owner, "ben", "A")
		changed, _ := errors.AsType[room.KeyChangedError](err)
		require.Equal(t, "commit", changed.Next.Commit)

		keys.Retire(t.Context(), "tea", "B", quota.Key{}) // as by the other side of a partition
		_, _, err = joinWithKey(t, owner, "eve", "B")
		require.ErrorIs(t, err, room.ErrWrongKey)
		_, _, err = joinWithKey(t, owner, "ana", "B")
		require.NoError(t, err)
	})
}
