package cluster

import (
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/tier"
	"hubbub/test/helpers/wait"
)

func TestRedisOutageAndRecovery(t *testing.T) {
	t.Parallel()
	repeat(t, func(t *testing.T, f *measurements) {
		c := startFaultScenario(t)
		outside := c.members[0].connectWithAcks(
			t,
			testclient.Unique("outside"),
		) // in no room: without Redis only their node knows of them
		from := time.Now()
		c.redis.kill()
		for i, p := range c.people[:3] {
			p.whisperTo(c.people[(i+1)%3], 300*time.Millisecond)
		}
		newcomer := c.joinWithAudio(t, c.members[1], c.room, "newcomer")
		f.add(t, "Redis away: joining", time.Since(from), 0)
		everyone := slices.Concat(c.people, []*person{newcomer})
		wantAllHeard(t, everyone)
		other := c.joinWithAudio(t, c.members[2], testclient.Unique("room"), "other") // a new room opens
		other.leave()
		sleep(time.Until(from.Add(full(30*time.Second, 6*time.Second)))) // presence renewal fails
		wantAllWhispers(t, c.people...)
		c.write()
		wantAllHeard(t, c.people)
		f.silence(t, "Redis away: silence in the room", longestSilence(c.people, c.people, from, time.Now()),
			100*time.Millisecond)

		back := time.Now()
		require.NoError(t, c.redis.start())
		for _, p := range everyone {
			for _, other := range everyone {
				wantOnline(t, p.seat().Person, "", other.user, outside.User())
			}
		}
		// Two users outside any room find each other through presence alone.
		whisper(t, c.members[2].member(t, testclient.Unique("stranger")), outside.User(), "are you there?", "delivered")
		f.add(t, "Redis back: presence is whole, and a whisper to another node delivered", time.Since(back),
			15*time.Second)
		c.people = everyone
		c.wantRecovered(t)
		wantConsecutiveVersions(t, everyone)
		wantUntouched(t, everyone)
	})
}

func TestWhispersDuringRedisOutage(t *testing.T) {
	t.Parallel()
	c := startCluster(t, clusterConfig{nodes: 3, redis: true})
	ada, bea := c.members[0].member(t, testclient.Unique("ada")),
		c.members[1].connectWithAcks(t, testclient.Unique("bea"))
	other, gone := c.members[1].member(t, testclient.Unique("cem")), testclient.Unique("dora")
	whisper(t, ada, "absent", "before", "stored")
	whisper(t, other, bea.User(), "one that waits", "delivered")
	c.redis.kill()
	whisper(t, ada, bea.User(), "to another node", "delivered")
	bea.WantWhispers("one that waits", "to another node")
	assert.Equal(t, client.CodeUnavailable,
		ada.ErrorCode("whisper", map[string]string{"to": "nobody", "text": "is anybody there?"}))
	assert.Contains(t, online(ada, ""), bea.User())
	late := c.members[2].connectWithAcks(t, gone) // her pending whispers cannot be read yet
	whisper(t, ada, gone, "there you are", "delivered")
	late.WantWhispers("there you are")

	require.NoError(t, c.redis.start())
	wait.Success(t, "whispers are stored in Redis again", func() error {
		_, err := ada.Whisper(wait.Context(t), "absent", "after", "after")
		return err
	})
	c.members[2].connectWithAcks(t, "absent").WantWhispers("after") // this Redis has no persistence
	for _, n := range c.members {
		wantPending(t, n, gone)
	}
	whisper(t, ada, bea.User(), "all is well", "delivered")
}

func TestCallsWithoutRedis(t *testing.T) {
	t.Parallel()
	c := startCluster(t, clusterConfig{nodes: 2, redis: true})
	ada, bea := c.two(t)
	cem, dora := c.members[0].member(t, testclient.Unique("cem")), c.members[0].member(t, testclient.Unique("dora"))
	call := bea.MustAccept(ada.MustRing(bea.User(), "audio").ID)
	c.redis.kill()
	// An accepted call continues and can be ended.
	wantAllHeard(
		t,
		[]*person{c.talkIn(t, c.members[0], call.Room, ada.User()), c.talkIn(t, c.members[1], call.Room, bea.User())},
	)
	for to, code := range map[string]int{bea.User(): 503, "nobody": 480, ada.User(): 486} { // the last is of the same node
		assert.Equal(t, code, cem.ErrorCode("call", map[string]string{"to": to, "media": "audio"}), "calling %s", to)
	}
	ada.MustHangUp(call.ID)
	bea.WantCall(call.ID, "ringing", "accepted", "ended")

	// Users on the same node can call each other.
	local := dora.MustAccept(cem.MustRing(dora.User(), "audio").ID)
	require.NoError(t, c.redis.start())
	// Redis restarted empty. Cross-node calls work again, and the local call ends normally.
	var again client.Call
	wait.Success(t, "calling another node", func() (err error) {
		again, err = ada.Ring(wait.Context(t), bea.User(), "audio")
		return err
	})
	wait.Success(t, "answering on that node", func() error {
		_, err := bea.Answer(wait.Context(t), again.ID, true)
		return err
	})
	cem.MustHangUp(local.ID)
	dora.WantCall(local.ID, "ringing", "accepted", "ended")
}

func TestCallMovesToAnotherNodeWithoutRedis(t *testing.T) {
	t.Parallel()
	c := startCluster(t, clusterConfig{nodes: 3, redis: true})
	ada, bea := c.two(t)
	call := bea.MustAccept(ada.MustRing(bea.User(), "audio").ID)
	ada.In(call.Room)
	bea.In(call.Room)
	c.redis.kill()
	ada.Abort()
	moved := c.members[2].endpoint().Connect(t, client.ConnectParams{Resume: ada.Hello.Resume})
	require.Len(t, moved.Hello.Calls, 1)
	moved.In(call.Room).MustHangUp(call.ID)
	bea.WantCall(call.ID, "ringing", "accepted", "ended")
}

// Pausing Redis stands in for a node that is too busy to read its response in time.
func TestCallSurvivesItsNodeAndARedisTimeout(t *testing.T) {
	tier.All(t)
	t.Parallel()
	c := startCluster(t, clusterConfig{nodes: 2, redis: true, args: []string{"--grace", "1m"}})
	lost, survivor := c.members[0], c.members[1]
	ada, bea := lost.member(t, "ada"), lost.member(t, "bea")
	call := bea.MustAccept(ada.MustRing(bea.User(), "audio").ID)
	ada.In(call.Room)
	bea.In(call.Room)
	require.NoError(t, lost.Kill())
	wait.Until(t, "the survivor is alone", survivor.isAlone)

	outages := func() int { return strings.Count(survivor.Log(), `"Redis unavailable"`) }
	before := outages()
	require.NoError(t, c.redis.cmd.Process.Signal(syscall.SIGSTOP))
	var unpause sync.WaitGroup
	defer unpause.Wait()
	unpause.Go(func() {
		assert.True(t, poll(wait.Timeout, func() bool { return outages() > before }), "the survivor times out")
		assert.NoError(t, c.redis.cmd.Process.Signal(syscall.SIGCONT))
	})
	resumed := survivor.endpoint().Connect(t, client.ConnectParams{Resume: ada.Hello.Resume})
	assert.Len(t, resumed.Hello.Calls, 1)
}
