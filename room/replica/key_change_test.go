package replica_test

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/cluster/node"
	"hubbub/room"
	"hubbub/room/replica"
)

// partitioned returns two replicas of a room with the key "A". The host ana and eve are on node 0, and the host ben
// and cleo on node 1.
func partitioned(t *testing.T) (sides [2]*world) {
	t.Helper()
	w := newWorld()
	for i, user := range []string{"ana", "eve", "ben", "cleo"} {
		c := join(user, user, process(i/2))
		c.Join.Request.KeyID, c.Join.Request.KeyPackage = "A", user+"A"
		if i%2 == 0 {
			c.Join.Request.Role, c.Join.Request.RoleFixed = room.Host, true
		}
		w.must(t, c)
	}
	return [2]*world{w, {Replica: w.Clone(), epoch: 2, now: w.now}}
}

func (w *world) changeKey(t *testing.T, by, to string, recipients ...string) {
	t.Helper()
	q := room.KeyChangeRequest{KeyID: "A", NewKeyID: to, Commit: to}
	for _, user := range recipients {
		p, _ := w.BySession(user)
		q.Recipients = append(q.Recipients, p.ID)
	}
	author, _ := w.BySession(by)
	w.must(t, replica.Command{Kind: replica.ChangeKey, Session: by, Participant: author.ID, KeyChange: &q})
}

func (w *world) merge(other *world) {
	follows := func(node.Process) replica.Presence { return replica.Arriving }
	w.Replica = replica.Restore(replica.Merge(w.Snapshot(), other.Snapshot(), 3, "merger", follows))
}

func (w *world) requireKey(t *testing.T, current, retired string, users ...string) {
	t.Helper()
	r := replica.Restore(w.Snapshot()).Room()
	require.NoError(t, r.CheckKey(current))
	_, changed := errors.AsType[room.KeyChangedError](r.CheckKey(retired))
	require.True(t, changed, "the key %s counts as replaced", retired)
	var present []string
	for _, m := range r.Export().Members {
		require.Equal(t, current, m.KeyID)
		present = append(present, m.Participant.User)
	}
	require.ElementsMatch(t, users, present)
}

func TestMergeKeepsKeyChangeOfLosingSide(t *testing.T) {
	sides := partitioned(t)
	sides[1].changeKey(t, "ben", "B", "ana", "cleo")
	sides[0].merge(sides[1])
	sides[0].requireKey(t, "B", "A", "ana", "ben", "cleo")
}

func TestMergeDoesNotBringBackOldKey(t *testing.T) {
	sides := partitioned(t)
	sides[1].changeKey(t, "ben", "B", "ana", "cleo")
	sides[1].must(t, replica.Command{Kind: replica.DisconnectNode, Lost: new(process(0))})
	sides[1].merge(sides[0])
	sides[1].requireKey(t, "B", "A", "ana", "ben", "cleo")
	ana, _ := sides[1].BySession("ana")
	require.Equal(t, room.Active, ana.State)
	require.Empty(t, ana.KeyPackage, "it was made under the old key")
}

func TestMergeOfTwoKeyChangesEndsInOneKey(t *testing.T) {
	sides := partitioned(t)
	sides[0].changeKey(t, "ana", "B", "ben")
	sides[1].changeKey(t, "ben", "C", "ana", "cleo")
	sides[0].merge(sides[1])
	sides[0].requireKey(t, "B", "A", "ana", "ben")
	sides[0].requireKey(t, "B", "C", "ana", "ben")
}
