package cluster

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// whisper sends a whisper and checks its status. On a busy machine the 2 s ack timeout may expire, so that it is
// stored.
func whisper(t *testing.T, from *testclient.Person, to, text, status string) {
	t.Helper()
	began := time.Now()
	got := from.MustWhisper(to, text)
	assert.True(t, got == status || status == "delivered" && time.Since(began) >= 2*time.Second,
		"the whisper %q is %q, want %q", text, got, status)
}

// connectWithAcks connects a device that acknowledges whispers immediately.
func (n *node) connectWithAcks(t *testing.T, user string) *testclient.Person {
	t.Helper()
	return n.endpoint().WithAcks().Connect(t, client.ConnectParams{Token: token(t, user, "speaker")})
}

// wantPending waits until a node's pending whispers are exactly these. Acks propagate with a delay.
func wantPending(t *testing.T, n *node, user string, texts ...string) {
	t.Helper()
	wait.Until(t, fmt.Sprintf("%q wait for %s on %s", texts, user, n.name), func() bool {
		late := n.member(t, user)
		defer late.Abort()
		poll(time.Second, func() bool { return len(late.ReceivedWhispers()) >= max(1, len(texts)) })
		return slices.Equal(late.ReceivedWhispers(), texts)
	})
}

// Nodes have a common inbox in Redis. Without Redis they keep whispers in memory, and pass them to
// each other.
func TestWhispersBetweenNodes(t *testing.T) {
	t.Parallel()
	for name, cluster := range map[string]func(t *testing.T) *cluster{
		"Redis":  sharedCluster,
		"memory": func(t *testing.T) *cluster { return startCluster(t, clusterConfig{nodes: 3}) },
	} {
		t.Run(name, func(t *testing.T) {
			c := cluster(t)
			t.Run("reach every device", func(t *testing.T) { whispersReachAll(t, c) })
			t.Run("are stored for offline users and delivered once, in order",
				func(t *testing.T) { whispersAreQueued(t, c) })
			t.Run("with the same nonce are sent once", func(t *testing.T) { whispersAreSentOnce(t, c) })
			t.Run("are stored for users who are moving", func(t *testing.T) {
				bea := c.members[1].member(t, testclient.Unique("bea"))
				bea.Abort()
				whisper(t, c.members[0].member(t, testclient.Unique("ada")), bea.User(), "are you there?", "stored")
				again := c.members[2].endpoint().WithAcks().Connect(t, client.ConnectParams{Resume: bea.Hello.Resume})
				again.WantWhispers("are you there?")
			})
			if name != "memory" {
				return
			}
			t.Run("outlive a node that drains", func(t *testing.T) {
				ada, n := c.members[2].member(t, testclient.Unique("ada")), c.members[2]
				whisper(t, ada, "absent", "before I go", "stored")
				ada.Abort()
				n.drain(t)
				c.members[0].member(t, "absent").WantWhispers("before I go")
			})
		})
	}
}

func whispersReachAll(t *testing.T, c *cluster) {
	ada, bea := c.members[0].member(t, testclient.Unique("ada")), testclient.Unique("bea")
	var devices []*testclient.Person
	for _, n := range c.members {
		devices = append(devices, n.connectWithAcks(t, bea))
	}
	var texts []string
	for i := range 10 {
		texts = append(texts, fmt.Sprint("line ", i))
		whisper(t, ada, bea, texts[i], "delivered")
		if i == 0 { // the order holds once a device has read the inbox, which comes first
			for _, d := range devices {
				d.WantWhispers(texts...)
			}
		}
	}
	for _, d := range devices {
		d.WantWhispers(texts...)
	}
	// One device's acknowledgement settles them for all devices on all nodes.
	wantPending(t, c.members[2], bea)
}

func whispersAreQueued(t *testing.T, c *cluster) {
	absent := testclient.Unique("absent")
	var texts []string
	for i, n := range c.members {
		from := n.member(t, testclient.Unique("ada"))
		for j := range 5 {
			texts = append(texts, fmt.Sprint("while you were away ", i, j))
			whisper(t, from, absent, texts[len(texts)-1], "stored")
		}
	}
	first, second := c.members[1].member(t, absent), c.members[2].member(t, absent)
	first.WantWhispers(texts...)
	second.WantWhispers(texts...)
	for i := range texts[:14] {
		second.MustAck(i)
	}
	first.MustAck(0) // again, and late
	for _, n := range c.members {
		wantPending(t, n, absent, texts[14:]...)
	}
}

// whispersAreSentOnce retries one whisper on different nodes, like a client that lost the response.
func whispersAreSentOnce(t *testing.T, c *cluster) {
	ada, bea := testclient.Unique("ada"), testclient.Unique("bea")
	var first client.WhisperReceipt
	again := func(i int) (status string) {
		t.Helper()
		r, err := c.members[i].member(t, ada).Whisper(wait.Context(t), bea, "once", "n1")
		require.NoError(t, err)
		if first.ID == "" {
			first = r
		}
		assert.True(t, r.ID == first.ID && r.Time == first.Time, "the same nonce again gives %+v, want %+v", r, first)
		return r.Status
	}
	for i := range c.members {
		assert.Equal(t, "stored", again(i), "status of a whisper to an unknown user")
	}
	device := c.members[2].member(t, bea)
	device.WantWhispers("once")
	device.MustAck(0)
	// A sender that got "stored" may get it again; a retry after the whisper is settled reports the delivery.
	wait.Until(t, "a duplicate is reported as delivered", func() bool { return again(0) == "delivered" })
	device.WantWhispers("once")
	wantPending(t, c.members[0], bea)
}

func TestWhispersReachMigratingUser(t *testing.T) {
	t.Parallel()
	c := sharedCluster(t)
	room := testclient.Unique("room")
	ada, bea := c.joinWithoutMedia(t, c.members[0], room, "ada"), c.joinWithoutMedia(t, c.members[1], room, "bea")
	ada.whisperTo(bea, 20*time.Millisecond)
	bea.whisperTo(ada, 20*time.Millisecond)
	for i := range full(10, 3) {
		wait.Until(t, "whispers are in flight", func() bool {
			bea.mu.Lock()
			defer bea.mu.Unlock()
			return len(bea.shown) > 2*i && len(bea.sentWhispers) > 2*i
		})
		bea.seat().Abort() // the network is lost; the client reconnects to another node
		wait.Until(t, "Bea reconnects", func() bool { return len(bea.moved()) == i+1 })
	}
	wantAllWhispers(t, ada, bea)
	wantSameRoster(t, []*person{ada, bea})
}

func TestPresenceAcrossNodes(t *testing.T) {
	t.Parallel()
	c := sharedCluster(t)
	room := testclient.Unique("room")
	var all []*testclient.Person
	var users []string
	for _, n := range c.members {
		all = append(all, n.member(t, testclient.Unique("p")).In(room))
		users = append(users, all[len(all)-1].User())
	}
	for _, p := range all {
		wantOnline(t, p, room, users...)
		wantOnline(t, p, "", users...)
	}
	all[0].MustLeave()
	for _, p := range all[1:] {
		wait.Until(t, "a user who left is offline", func() bool { return !slices.Contains(online(p, ""), users[0]) })
		wantOnline(t, p, room, users[1:]...)
	}
}

// wantOnline waits until a client's node lists these users as online, in a room or ("")
// anywhere.
func wantOnline(t *testing.T, p *testclient.Person, room string, users ...string) {
	t.Helper()
	wait.Until(t, fmt.Sprintf("%v are online on %s", users, p.Hello.Node), func() bool {
		seen := online(p, room)
		return !slices.ContainsFunc(users, func(u string) bool { return !slices.Contains(seen, u) })
	})
}

// online returns the users that a person's node lists.
func online(p *testclient.Person, room string) (ids []string) {
	users, _ := p.Users(wait.Context(p.T), room) // the node may still be reconnecting to Redis
	for _, u := range users {
		ids = append(ids, u.ID)
	}
	return ids
}
