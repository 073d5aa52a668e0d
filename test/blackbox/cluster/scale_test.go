package cluster

import (
	"flag"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/wait"
)

var scaleRooms = flag.String("rooms", "200", "the numbers of rooms for TestScale, separated by commas")

// talkingRooms is the number of further rooms, whose three participants have audio.
const talkingRooms = 3

// TestScale drains and kills one of three nodes with many rooms. Nobody may lose their participant, role or mute.
func TestScale(t *testing.T) {
	for size := range strings.SplitSeq(*scaleRooms, ",") {
		rooms, err := strconv.Atoi(size)
		require.NoError(t, err, "-rooms")
		t.Run(size+" rooms, drain", func(t *testing.T) {
			loseNode(t, rooms, func(n *node) { n.drain(t) })
		})
		t.Run(size+" rooms, crash", func(t *testing.T) {
			loseNode(t, rooms, func(n *node) { require.NoError(t, n.Kill()) })
		})
	}
}

func loseNode(t *testing.T, rooms int, lose func(*node)) {
	c := startCluster(t, clusterConfig{nodes: 3, redis: true, args: []string{"--allow-guests"}})
	empty := c.cpuTime()
	all := c.gather(t, rooms)
	perJoin := (c.cpuTime() - empty) / time.Duration(len(all.guests))
	var talking [][]*person
	for range talkingRooms {
		_, people := c.fillRoom(t, 3, c.members...)
		talking = append(talking, people)
	}
	lost, movers := c.members[0], 0
	for _, g := range all.guests {
		if g.firstNode == lost {
			movers++
		}
	}

	steady, before, began := c.cpuRate(), c.cpuTime(), time.Now()
	lose(lost)
	exited := time.Since(began)
	isOver := func() bool { return all.moves.Load() >= int64(movers) && all.away.Load() == 0 }
	require.True(t, poll(2*wait.Timeout, isOver), "%d of %d guests are back", all.moves.Load(), movers)
	back := time.Now()
	perMove := (c.cpuTime() - before - time.Duration(steady*float64(back.Sub(began)))) / time.Duration(movers)
	for _, people := range talking {
		wantAllHeard(t, people)
	}

	t.Logf("%d of %d users moved, %d as new participants, with %d retries", movers, len(all.guests),
		all.replaced.Load(), all.retries.Load())
	t.Logf("the node ended after %s, all were back after %s, and the longest silence was %s",
		exited.Round(100*time.Millisecond), back.Sub(began).Round(100*time.Millisecond),
		worstSilence(talking, began, time.Now()).Round(10*time.Millisecond))
	t.Logf("CPU of all nodes: %s per join, %s per move, %.0f ms/s before and %.0f ms/s after",
		perJoin.Round(10*time.Microsecond), perMove.Round(10*time.Microsecond), 1000*steady, 1000*c.cpuRate())
	assert.Zero(t, all.replaced.Load(), "users who lost their participant, role or mute")
	assert.EqualValues(t, movers, all.moves.Load(), "users who reconnected")
}

// cpuTime returns the CPU time that all nodes have used, including those that have ended.
func (c *cluster) cpuTime() (sum time.Duration) {
	for _, n := range c.members {
		sum += n.CPUTime()
	}
	return sum
}

// cpuRate returns the cores that all nodes use in the next seconds.
func (c *cluster) cpuRate() float64 {
	const span = 3 * time.Second
	before := c.cpuTime()
	sleep(span)
	return float64(c.cpuTime()-before) / float64(span)
}
