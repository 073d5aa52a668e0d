package recording

import (
	"context"
	"encoding/json"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
	"hubbub/service/chat/files/filedb"
	"hubbub/service/media/recording/recorddb"
	"hubbub/test/helpers/database"
)

// otherNode is a cluster with one other node.
type otherNode struct {
	rpc.Peers

	absent, buffers bool
}

func (otherNode) Others() []node.Member { return make([]node.Member, 1) }

func (n otherNode) Absent() []node.Process {
	if n.absent {
		return make([]node.Process, 1)
	}
	return nil
}

func (n otherNode) Request(context.Context, node.Process, string, []byte) ([]byte, error) {
	return json.Marshal(n.buffers)
}

func TestPostingWaitsForANodeThatMayHaveAudio(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		quiet                        time.Duration // since the last write
		last, cutOff, buffers, ready bool
	}{
		"after an outage, a writer is still open": {quiet: time.Second},
		"it does not return":                      {quiet: flushGrace, ready: true},
		"its node is cut off":                     {quiet: time.Minute, cutOff: true},
		"its node has no database":                {quiet: time.Hour, buffers: true},
		"another node is cut off":                 {last: true, cutOff: true, ready: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ctx, now := t.Context(), time.Now()
			r := &Recordings{
				Config: Config{DB: database.File(t), Nodes: otherNode{absent: test.cutOff, buffers: test.buffers}},
			}
			of := recorddb.Recording{
				ID: "r1", Owner: person.Person{ID: "ada"}, Began: now.Add(-time.Hour), Ended: now.Add(-2 * time.Minute),
				Cause: filedb.EndStopped, Heartbeat: now.Add(-test.quiet),
			}
			require.NoError(t, r.DB.Write(ctx, func(q storage.Querier) error {
				require.NoError(t, recorddb.Begin(ctx, q, of))
				_, err := recorddb.Add(ctx, q, recorddb.Chunk{Recording: of.ID, Writer: "w", Last: test.last}, now)
				return err
			}))
			ready, err := r.claim(ctx, &of, now, now.Add(-claimTTL))
			require.NoError(t, err)
			assert.Equal(t, test.ready, ready)
		})
	}
}
