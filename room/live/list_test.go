package live

import (
	"reflect"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/room/occupancy"
	"hubbub/test/helpers/wait"
)

func TestOccupancySpansNodes(t *testing.T) {
	inCluster(t, func(t *testing.T, c testCluster) {
		nodes := c.start(t, "a", "b")
		first, second := nodes[0], nodes[1]
		ana, ben := openTea(t, "ana", nodes...), enterTest(t, second, "tea", "ben")
		cleo := enterTest(t, second, "coffee", "cleo")
		tea := occupancy.Occupancy{
			Name:         "tea",
			Participants: 2,
			People:       []occupancy.Occupant{{ID: "ana", Name: "ana"}, {ID: "ben", Name: "ben"}},
		}
		coffee := occupancy.Occupancy{
			Name:         "coffee",
			Participants: 1,
			People:       []occupancy.Occupant{{ID: "cleo", Name: "cleo"}},
		}
		var inside map[string]*occupancy.Occupancy
		for _, rooms := range []*Rooms{first, second} {
			wait.Until(t, "the node knows the participants", func() bool { // shortly after they joined
				inside = rooms.Occupancy(t.Context(), 0)
				return reflect.DeepEqual(inside, map[string]*occupancy.Occupancy{"tea": &tea, "coffee": &coffee})
			})
		}
		again := second.Occupancy(t.Context(), 0)
		require.Same(t, inside["tea"], again["tea"], "unchanged state is not republished")
		require.Same(t, inside["coffee"], again["coffee"])

		ben.Leave(t.Context(), "")
		wait.Until(t, "the other node knows that a participant left",
			func() bool { return second.Occupancy(t.Context(), 0)["tea"].Participants == 1 })
		ana.Leave(t.Context(), "")
		cleo.Leave(t.Context(), "")
		wait.Until(t, "the room is empty",
			func() bool { return len(first.Occupancy(t.Context(), 0))+len(second.Occupancy(t.Context(), 0)) == 0 })
	})
}
