package ownership

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"hubbub/cluster/node"
)

// claims draws from few nodes, boot IDs and epochs, so that claims collide.
var claims = rapid.Custom(func(t *rapid.T) Claim {
	owner := node.Process{
		Name: rapid.SampledFrom([]string{"ana", "bo", "cy"}).Draw(t, "owner"),
		Boot: rapid.SampledFrom([]string{"1", "2"}).Draw(t, "boot"),
	}
	return Claim{
		Room:     "r",
		Owner:    owner,
		Epoch:    rapid.Uint64Range(1, 4).Draw(t, "epoch"),
		Released: rapid.Bool().Draw(t, "released"),
	}
})

// A total order makes merging commutative, associative and idempotent.
func TestCompareIsATotalOrder(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		a, b, c := claims.Draw(t, "a"), claims.Draw(t, "b"), claims.Draw(t, "c")
		require.Equal(t, -Compare(b, a), Compare(a, b), "not antisymmetric")
		require.Equal(t, (a == b), (Compare(a, b) == 0), "comparison disagrees with equality")
		require.False(t, Compare(a, b) <= 0 && Compare(b, c) <= 0 && Compare(a, c) > 0, "not transitive")
	})
}

func TestClaimPrecedence(t *testing.T) {
	far, near := "ana", "bo"
	if Score("r", far) > Score("r", near) {
		far, near = near, far
	}
	ascending := []Claim{
		{Room: "r", Owner: node.Process{Name: near, Boot: "1"}, Epoch: 1, Released: true},
		{Room: "r", Owner: node.Process{Name: near, Boot: "1"}, Epoch: 1},
		{Room: "r", Owner: node.Process{Name: far, Boot: "1"}, Epoch: 2, Released: true},
		{Room: "r", Owner: node.Process{Name: near, Boot: "1"}, Epoch: 2, Released: true},
		{Room: "r", Owner: node.Process{Name: far, Boot: "1"}, Epoch: 2},
		{Room: "r", Owner: node.Process{Name: near, Boot: "1"}, Epoch: 2},
		{Room: "r", Owner: node.Process{Name: near, Boot: "2"}, Epoch: 2},
		{Room: "r", Owner: node.Process{Name: far, Boot: "1"}, Epoch: 3},
	}
	assert.True(t, slices.IsSortedFunc(ascending, Compare), "not in the order of epoch, held, score, boot")
}

func TestHome(t *testing.T) {
	_, ok := Home("r", slices.Values([]string(nil)))
	assert.False(t, ok, "a home node exists without nodes")
	nodes := []string{"10.0.0.1:7000", "10.0.0.2:7000", "10.0.0.3:7000", "10.0.0.4:7000", "10.0.0.5:7000"}
	const rooms = 20_000
	count := make(map[string]int)
	reversed := slices.Clone(nodes)
	slices.Reverse(reversed)
	for i := range rooms {
		room := fmt.Sprintf("room-%d", i)
		home, _ := Home(room, slices.Values(nodes))
		count[home]++
		again, _ := Home(room, slices.Values(reversed))
		require.Equal(t, home, again, "the home of %s depends on the order of nodes", room)
		fewer, _ := Home(room, slices.Values(nodes[1:]))
		require.True(t, home == nodes[0] || fewer == home, "%s moved although its home stayed", room)
	}
	for node, n := range count {
		assert.InEpsilon(t, rooms/5, n, 0.1, "rooms of %s", node)
	}
}

// The encoding must stay compatible with other releases.
func TestClaimAsJSON(t *testing.T) {
	c := Claim{Room: "r", Owner: node.Process{Name: "ana", Boot: "1"}, Epoch: 2, Released: true}
	const want = `{"Room":"r","Owner":"ana","Boot":"1","Epoch":2,"Released":true}`
	encoded, err := json.Marshal(c)
	require.NoError(t, err)
	assert.JSONEq(t, want, string(encoded))
	var got Claim
	require.NoError(t, json.Unmarshal([]byte(want), &got))
	assert.Equal(t, c, got)
}
