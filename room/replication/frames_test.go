package replication

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/internal/policy"
	"hubbub/room"
	"hubbub/room/replica"
)

func TestOlderNodesGetSnapshotForUnknownCommands(t *testing.T) {
	r := replica.New("tea", time.Now(), replica.Config{})
	do := func(c replica.Command) replica.Position {
		_, err := r.Sequence(1, "b", time.Now(), [32]byte{}, c)
		require.NoError(t, err)
		return r.Position()
	}
	before := do(replica.Command{Kind: replica.Expire})
	tuned := do(replica.Command{Kind: replica.SetQuality, Quality: 64})
	do(replica.Command{Kind: replica.Expire})

	assert.Len(t, catchUpFrom(r, before, replica.Generation).Entries, 2)
	assert.Len(t, catchUpFrom(r, tuned, 0).Entries, 1)
	assert.Equal(t, 64, catchUpFrom(r, before, 0).Snapshot.Model.Rules.Quality)
}

func TestOlderNodesDoNotApplyWhatOnlyABackendMayDo(t *testing.T) {
	entryOf := func(reach policy.Rank) *replica.Entry {
		request := &room.ModerationRequest{Rank: policy.Moderator, Reach: reach}
		return &replica.Entry{Command: replica.Command{Kind: replica.Moderate, Moderation: request}}
	}
	assert.Zero(t, entryOf(policy.Moderator).Generation())
	assert.Equal(t, 7, entryOf(policy.Owner).Generation())
}
