package occupancy

import (
	"fmt"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/cluster"
	"hubbub/cluster/node"
	"hubbub/room"
)

// The test polls the tracker as another node would.
func TestServeReturnsDeltas(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		rooms := make(map[string]*room.Room)
		var speaking []string
		b := New(Config{
			Nodes: cluster.Standalone(node.Process{Name: "a", Boot: "first"}), Log: slog.New(slog.DiscardHandler),
			VisitOwned: func(seen func(string, *room.Room, []string)) {
				for name, r := range rooms {
					if r.Len() > 0 {
						seen(name, r, speaking)
					}
				}
			},
		})
		ids := uint32(0)
		cfg := room.Config{
			NewID:   func() string { ids++; return fmt.Sprint("p", ids) },
			NewCSRC: func() uint32 { ids++; return ids },
		}
		join := func(name, user string) string {
			if rooms[name] == nil {
				rooms[name] = room.New(name, time.Now(), cfg)
			}
			p, _, err := rooms[name].Join(time.Now(), room.JoinRequest{User: user, Name: user, Role: room.Speaker})
			require.NoError(t, err)
			return p.ID
		}
		known := uint64(0)
		poll := func() (a response, reported []string) {
			time.Sleep(time.Millisecond) // a scan from the same instant would be reused
			a, err := b.serve(t.Context(), node.Process{}, request{Known: map[string]uint64{"first": known}})
			require.NoError(t, err)
			known = a.Last
			for _, r := range a.Rooms {
				reported = append(reported, string(r))
			}
			return a, reported
		}

		ana := join("tea", "ana")
		join("coffee", "ben")
		a, reported := poll()
		require.True(t, a.Full)
		require.Len(t, reported, 2)
		_, reported = poll()
		require.Empty(t, reported)

		speaking = []string{ana}
		a, reported = poll()
		require.False(t, a.Full)
		require.Equal(t,
			[]string{`{"name":"tea","participants":1,"people":[{"id":"ana","name":"ana","speaking":true}]}`},
			reported)

		_, err := rooms["tea"].Leave(time.Now(), ana)
		require.NoError(t, err)
		_, reported = poll()
		require.Equal(t, []string{`{"name":"tea","participants":0}`}, reported)
		require.Len(t, b.All(t.Context(), 0), 1)

		before := known
		time.Sleep(2 * emptyRetention)
		poll()
		known = before - 1
		a, _ = poll()
		require.True(t, a.Full, "a reader that may have missed an empty room gets a full snapshot")
	})
}
