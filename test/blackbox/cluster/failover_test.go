package cluster

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/wait"
)

// faultScenario is a fault scenario: one room on three nodes, each with two participants, one of whom chats.
type faultScenario struct {
	*cluster
	room   string
	people []*person
}

func startFaultScenario(t *testing.T) *faultScenario {
	t.Helper()
	c := &faultScenario{cluster: startCluster(t, clusterConfig{nodes: 3, redis: true})}
	c.room, c.people = c.fillRoom(t, 6, c.members...)
	c.write()
	wantWritten(t, full(7, 2), c.people[:3]...)
	return c
}

// write has one client per node chat until stopSending.
func (c *faultScenario) write() {
	for _, p := range c.people[:3] {
		p.startChatting(150 * time.Millisecond)
	}
}

// wantRecovered waits until all six are back in the room, exchange audio and have the same chat history.
func (c *faultScenario) wantRecovered(t *testing.T) {
	t.Helper()
	wantAllHeard(t, c.people)
	wantSameRoster(t, c.people)
	wantSameChat(t, c.people...)
}

// wantReconnected waits until disconnected clients have resumed elsewhere and returns the longest recovery time.
func wantReconnected(t *testing.T, all []*person) (longest time.Duration) {
	t.Helper()
	for _, p := range all {
		wait.Until(t, p.user+" is back", func() bool { return len(p.moved()) > 0 })
		for _, m := range p.moved() {
			assert.NotEqual(t, m.from, m.to, "%s reconnected to a dead node", p.user)
			longest = max(longest, m.back.Sub(m.began))
		}
	}
	return longest
}

// kill kills a node and checks that its clients resume elsewhere while the others see them as reconnecting.
func (c *faultScenario) kill(t *testing.T, f *measurements, what string, n *node) (rest []*person, from time.Time) {
	t.Helper()
	lost, rest := on(n, c.people), notOn(n, c.people)
	from = time.Now()
	require.NoError(t, n.Kill())
	f.add(t, what+" killed: its people are back on another node", wantReconnected(t, lost), 3*time.Second)
	c.wantRecovered(t)
	wantUntouched(t, rest)
	for _, w := range rest {
		for _, p := range lost {
			assert.True(t, w.saw(p.reconnects), "%s was not notified that %s is reconnecting", w.user, p.user)
			assert.False(t, w.saw(p.left), "%s was notified that %s left", w.user, p.user)
		}
	}
	return rest, from
}

func TestOwnerNodeFailover(t *testing.T) {
	t.Parallel()
	repeat(t, func(t *testing.T, f *measurements) {
		c := startFaultScenario(t)
		owner := c.owner(t, c.room)
		rest, from := c.kill(t, f, "owner", owner)
		to := time.Now()
		var edges [][]*person
		for _, n := range c.up() {
			edges = append(edges, on(n, rest))
		}
		f.silence(t, "owner killed: silence between people on one edge", worstSilence(edges, from, to),
			100*time.Millisecond)
		f.silence(t, "owner killed: silence between people on different edges", longestSilence(rest, rest, from, to),
			2*time.Second)
		assert.NotEqual(t, owner.name, c.owner(t, c.room).name, "the owner was killed")
	})
}

func TestEdgeNodeFailover(t *testing.T) {
	t.Parallel()
	repeat(t, func(t *testing.T, f *measurements) {
		c := startFaultScenario(t)
		owner := c.owner(t, c.room)
		edge := c.members[2]
		if edge == owner {
			edge = c.members[1]
		}
		rest, from := c.kill(t, f, "edge", edge)
		f.silence(t, "edge killed: silence between the others", longestSilence(rest, rest, from, time.Now()),
			100*time.Millisecond)
		wantConsecutiveVersions(t, rest)
		assert.Equal(t, owner.name, c.owner(t, c.room).name)
	})
}
