package phone

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"hubbub/cluster/node"
)

func TestOneRoundElectsOneLeader(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		all := make([]candidate, rapid.IntRange(1, 5).Draw(t, "nodes"))
		for i := range all {
			eligible := i == len(all)-1 || rapid.Bool().Draw(t, "eligible")
			all[i] = candidate{node.Process{Name: fmt.Sprint(i)}, eligible, eligible && rapid.Bool().Draw(t, "leading")}
		}
		var elected []candidate
		for i, self := range all {
			if self.Eligible && shouldLead(self, slices.Delete(slices.Clone(all), i, i+1)) {
				elected = append(elected, self)
			}
		}
		require.Len(t, elected, 1)
		require.Equal(t, slices.ContainsFunc(all, func(c candidate) bool { return c.Leading }), elected[0].Leading,
			"a leader stays")
	})
}
