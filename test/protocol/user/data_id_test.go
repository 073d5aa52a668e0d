package user

import (
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/cluster"
	"hubbub/internal/storage"
	"hubbub/server"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/gossip"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/logcapture"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/simnet"
	"hubbub/test/helpers/testclient"
)

func TestNodeWithOtherDataIsReported(t *testing.T) {
	inprocess.TestNode(
		t,
		func(t *testing.T, network *simnet.Network, start func(func(*server.Config)) *inprocess.Server) {
			var nodes []*cluster.Nodes
			add := func(name string, db *storage.DB, bucket string) (*inprocess.Server, *logcapture.Text) {
				own, log := gossip.Listen(t, network, name, nodes...), new(logcapture.Text)
				s := start(func(cfg *server.Config) {
					scenario.TokensOnly(cfg)
					cfg.Nodes, cfg.ClusterKeys, cfg.Storage = own, [][]byte{gossip.Key}, db
					cfg.Host.Bucket, cfg.Logger = bucket, slog.New(slog.NewTextHandler(log, nil))
				})
				require.NoError(t, own.Start(s.Node.Rooms()))
				nodes = append(nodes, own)
				return s, log
			}
			shared := database.File(t)
			a, log := add("a", shared, "files")
			add("b", shared, "files")
			add("c", database.File(t), "files")
			add("d", shared, "other")
			gossip.Meet(t, nodes...)
			time.Sleep(time.Minute) // virtual
			for peer, want := range map[string]int{"b": 0, "c": 1, "d": 1} {
				assert.Equal(t, want, strings.Count(log.String(), `on all nodes" peer=`+peer), peer)
			}

			var status struct{ Nodes []struct{ DataID string } }
			backend := a.HTTPClient("")
			backend.Key = testclient.TestKey.Flag()
			require.NoError(t, backend.Call(t.Context(), "server_status", nil, &status))
			require.Len(t, status.Nodes, 4)
			assert.Equal(t, status.Nodes[0], status.Nodes[1])
			assert.NotEqual(t, status.Nodes[0], status.Nodes[2])
			assert.NotEqual(t, status.Nodes[0], status.Nodes[3])
		},
	)
}
