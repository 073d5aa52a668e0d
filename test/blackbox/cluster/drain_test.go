package cluster

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

func TestOwnerNodeDrain(t *testing.T) {
	t.Parallel()
	repeat(t, func(t *testing.T, f *measurements) {
		c := startFaultScenario(t)
		owner := c.owner(t, c.room)
		movers, rest := on(owner, c.people), notOn(owner, c.people)
		from := time.Now()
		owner.drain(t)
		f.add(t, "drain: from SIGTERM to the exit of the owner", time.Since(from), 0)
		wantReconnected(t, movers)
		c.wantRecovered(t)
		to := time.Now()
		f.silence(t, "drain: silence for those who stay", longestSilence(rest, c.people, from, to),
			100*time.Millisecond)
		f.silence(t, "drain: silence for those who move", longestSilence(movers, c.people, from, to),
			100*time.Millisecond)
		wantUntouched(t, rest)
		wantConsecutiveVersions(t, rest)
		wantMovedOnRequest(t, movers)
		for _, p := range movers {
			for _, w := range rest {
				assert.False(t, w.saw(p.left) || w.saw(p.reconnects), "%s saw that %s moved", w.user, p.user)
			}
		}
		assert.NotEqual(t, owner.name, c.owner(t, c.room).name)
	})
}

// joinIgnoringDrain joins a client that ignores reconnect requests.
func (p *person) joinIgnoringDrain(n *node, room string) *person {
	p.ignoresDrain = true
	return p.connectAndJoin(n, room, "speaker")
}

// TestDrainEndsWhenEmptyOrTimedOut uses first a very long drain timeout, then a short one.
func TestDrainEndsWhenEmptyOrTimedOut(t *testing.T) {
	t.Parallel()
	var f measurements
	c := startCluster(t, clusterConfig{nodes: 2, args: []string{"--drain-timeout=1h"}})
	long, short := c.members[0], c.members[1]
	began := time.Now()
	short.drain(t)
	f.add(t, "a node with nobody on it ends", time.Since(began), 5*time.Second)
	require.NoError(t, c.awaitConvergence()) // the other one knows
	c.args = []string{"--drain-timeout=1s"}
	c.startAgain(t, short)
	require.NoError(t, c.awaitConvergence())

	room := testclient.Unique("room")
	both := []*person{
		c.newPerson(t, "ada").withAudio().joinIgnoringDrain(long, room),
		c.newPerson(t, "ben").withAudio().joinIgnoringDrain(short, room),
	}
	require.NoError(t, long.terminate())
	asked := wait.Receive(t, "the reconnect notification", both[0].seat().reconnect)
	assert.True(t, asked.Reason != "" && asked.After > 0, "reconnect notification: %+v", asked)
	assert.False(t, long.ready(), "a draining node reports ready")
	_, err := long.try(t, client.ConnectParams{Token: token(t, "late", "speaker")})
	handshake, refused := errors.AsType[*client.HandshakeError](err)
	assert.True(t, client.Code(err) == 503 || refused && handshake.Status == 503, "connecting to a draining node: %v",
		err)
	wantAllHeard(t, both) // remaining clients are served until the end
	both[0].leave()
	require.NoError(t, long.Wait(wait.Timeout))

	c.startAgain(t, long) // clients are asked to move only if there is another node
	require.NoError(t, c.awaitConvergence())
	began = time.Now()
	short.drain(t)
	assert.GreaterOrEqual(t, time.Since(began), time.Second, "the node exited before the timeout")
	f.add(t, "a node with a remaining client exits", time.Since(began), 6*time.Second)
	asked = wait.Receive(t, "the reconnect notification", both[1].seat().reconnect)
	assert.LessOrEqual(t, asked.After, 1000.0, "milliseconds to move")
	both[1].seat().WantClosed(1012)
}

func TestRollingRestartKeepsParticipants(t *testing.T) {
	t.Parallel()
	c := startCluster(t, clusterConfig{nodes: 3, redis: true})
	const inRoom = 6
	var everyone []*person
	var rooms [][]*person
	for range full(5, 1) {
		_, all := c.fillRoom(t, inRoom, c.members...)
		rooms, everyone = append(rooms, all), append(everyone, all...)
		for i, p := range all {
			p.whisperTo(all[(i+1)%inRoom], 500*time.Millisecond)
		}
		all[0].startChatting(200 * time.Millisecond)
	}
	began := time.Now()
	for _, n := range c.members {
		c.restart(t, n)
	}
	t.Logf("%d people on three nodes, each restarted in turn: %s", len(everyone), time.Since(began).Round(time.Second))
	for _, all := range rooms {
		wantAllHeard(t, all)
		wantSameRoster(t, all)
	}
	t.Logf("the longest silence: %s", worstSilence(rooms, began, time.Now()))
	for _, all := range rooms {
		wantSameChat(t, all...)
		wantAllWhispers(t, all...)
	}
	assert.GreaterOrEqual(t, wantMovedOnRequest(t, everyone), len(everyone)*2/3)
}
