package cluster

import (
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// member connects a user who is in no room and may list all others.
func (n *node) member(t *testing.T, user string) *testclient.Person {
	t.Helper()
	return n.endpoint().Connect(t, client.ConnectParams{Token: token(t, user, "speaker")})
}

// token is an access token of a user who may do everything but moderate, save in rooms where the
// role is host.
func token(t *testing.T, user, role string) string {
	t.Helper()
	return testclient.Token(t, user, testclient.Grants{"role": role, "list": true})
}

// two connects two users who are on different nodes.
func (c *cluster) two(t *testing.T) (ada, bea *testclient.Person) {
	t.Helper()
	return c.members[0].member(t, testclient.Unique("ada")), c.members[1].member(t, testclient.Unique("bea"))
}

// talkIn joins the call's room with audio from another device.
func (c *cluster) talkIn(t *testing.T, n *node, room, user string) *person {
	t.Helper()
	p := c.newPerson(t, user)
	p.user = user
	return p.withAudio().connectAndJoin(n, room, "speaker")
}

func TestCallRingsOnAllNodesAndOneDeviceAnswers(t *testing.T) {
	t.Parallel()
	c := sharedCluster(t)
	for range full(50, 5) {
		ada, bea := c.two(t)
		devices := []*testclient.Person{bea, c.members[0].member(t, bea.User()), c.members[2].member(t, bea.User())}
		call := ada.MustRing(bea.User(), "audio")
		for _, d := range devices {
			d.WantCall(call.ID, "ringing")
		}
		errs := make([]error, len(devices))
		var answering sync.WaitGroup
		for i, d := range devices {
			answering.Go(func() { _, errs[i] = d.Answer(wait.Context(t), call.ID, true) })
		}
		answering.Wait()
		lost := slices.DeleteFunc(errs, func(err error) bool { return err == nil })
		require.Len(t, lost, len(devices)-1, "devices that do not have the call")
		for _, err := range lost {
			testclient.WantError(t, err, 409)
		}
		late := c.members[1].member(t, ada.User())
		require.Len(t, late.Hello.Calls, 1, "another device of the caller")
		assert.Equal(t, "accepted", late.Hello.Calls[0].State)
		cem := c.members[2].member(t, testclient.Unique("cem"))
		assert.Equal(t, 486, cem.ErrorCode("call", map[string]string{"to": bea.User(), "media": "audio"}))
		late.MustHangUp(call.ID)
		for _, d := range append(devices, ada) {
			d.WantCall(call.ID, "ringing", "accepted", "ended")
		}
	}
}

func TestRingReachesAnotherNodeAndGrowsACall(t *testing.T) {
	t.Parallel()
	c := sharedCluster(t)
	type ringEvent struct{ Ring struct{ ID, State string } }
	var delays []time.Duration
	ring := func(from, to *testclient.Person, user string) (id string) {
		var sent ringEvent
		began := time.Now()
		from.MustCall("ring", map[string]string{"to": user}, &sent)
		testclient.Await(to, "ring", func(e ringEvent) bool { return e.Ring.ID == sent.Ring.ID })
		delays = append(delays, time.Since(began))
		return sent.Ring.ID
	}
	for range full(20, 3) {
		ada, bea := c.two(t)
		cem := c.members[2].member(t, testclient.Unique("cem"))
		call := bea.MustAccept(ada.MustRing(bea.User(), "audio").ID)
		ada.In(call.Room)
		bea.In(call.Room)
		bea.MustCall("approve_ring", map[string]string{"ring": ring(ada, bea, cem.User())}, nil)
		id := ring(ada, cem, cem.User())
		cem.In(call.Room)
		testclient.Await(ada, "ring", func(e ringEvent) bool { return e.Ring.ID == id && e.Ring.State == "accepted" })
		require.Zero(t, ada.ErrorCode("history", nil), "the first two are still in the room")
	}
	slices.Sort(delays)
	t.Logf("from the request to another node's user: median %v, longest %v", delays[len(delays)/2], slices.Max(delays))
}

// One call is ringing and two are accepted.
func TestCallsEndAfterNodeLossAndGracePeriod(t *testing.T) {
	t.Parallel()
	c := startCluster(t, clusterConfig{nodes: 2, redis: true, args: []string{"--grace", "4s"}})
	ada, bea := c.two(t)
	cem, dora := c.two(t)
	ringing := ada.MustRing(bea.User(), "audio")
	accepted := dora.MustAccept(cem.MustRing(dora.User(), "audio").ID)
	cem.In(accepted.Room)
	dora.In(accepted.Room)
	bea.WantCall(ringing.ID, "ringing")
	began := time.Now()
	require.NoError(t, c.members[0].Kill())
	bea.WantCall(ringing.ID, "ringing", "cancelled")
	assert.GreaterOrEqual(t, time.Since(began), 4*time.Second, "cancelled before the grace period ended")
	dora.WantCall(accepted.ID, "ringing", "accepted", "ended")
}
