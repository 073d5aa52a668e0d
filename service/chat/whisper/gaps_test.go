package whisper

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"hubbub/api/online"
	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/internal/quota"
	"hubbub/internal/storage"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/tasks"
)

// fakeCluster connects nodes by function calls. It retries no broadcast before retryBroadcasts.
type fakeCluster struct {
	t     *testing.T
	nodes []*fakeNode
	inbox *sharedInbox // nil if each node has its own

	mu     sync.Mutex
	missed []func()
}

// fakeNode is a node of a fakeCluster. It has no presence, so whispers go to all nodes.
type fakeNode struct {
	cluster      *fakeCluster
	self         node.Process
	handlers     map[string]rpc.Handler
	whispers     *Whispers
	stalled      atomic.Bool // requests to it time out
	believedDead atomic.Bool
}

func (n *fakeNode) Self() node.Process                       { return n.self }
func (*fakeNode) IsStandalone() bool                         { return false }
func (n *fakeNode) Register(kind string, handle rpc.Handler) { n.handlers[kind] = handle }

func (n *fakeNode) Others() (others []node.Member) {
	for _, other := range n.cluster.nodes {
		if other != n && !other.believedDead.Load() {
			others = append(others, node.Member{Process: other.self})
		}
	}
	return others
}

func (*fakeNode) IsBehind(context.Context, node.Process) bool { return false }

func (n *fakeNode) Absent() (absent []node.Process) {
	for _, other := range n.cluster.nodes {
		if other != n && other.believedDead.Load() {
			absent = append(absent, other.self)
		}
	}
	return absent
}

func (n *fakeNode) Find(p node.Process) (node.Member, bool) {
	return node.Member{Process: p}, !slices.Contains(n.Absent(), p)
}

func (n *fakeNode) Request(ctx context.Context, to node.Process, kind string, body []byte) ([]byte, error) {
	other := n.cluster.nodes[slices.IndexFunc(n.cluster.nodes, func(o *fakeNode) bool { return o.self == to })]
	if other.stalled.Load() || other.believedDead.Load() {
		return nil, context.DeadlineExceeded
	}
	return other.handlers[kind](ctx, n.self, body)
}

func (n *fakeNode) Broadcast(ctx context.Context, kind, _ string, event any) {
	for _, other := range n.cluster.nodes {
		send := func() bool {
			_, err := rpc.Call[struct{}](context.WithoutCancel(ctx), n, other.self, kind, event)
			return err == nil
		}
		if other != n && !send() {
			n.cluster.mu.Lock()
			n.cluster.missed = append(n.cluster.missed, func() { send() })
			n.cluster.mu.Unlock()
		}
	}
}

func (c *fakeCluster) retryBroadcasts() {
	c.mu.Lock()
	missed := c.missed
	c.missed = nil
	c.mu.Unlock()
	for _, retry := range missed {
		retry()
	}
}

// sharedInbox is an inbox that the service takes to be shared.
type sharedInbox struct {
	Inbox

	reads    atomic.Int32 // calls of Pending
	failures atomic.Int32 // how many of the next calls of PendingIDs fail
}

func (in *sharedInbox) Pending(ctx context.Context, user string) ([]Whisper, error) {
	in.reads.Add(1)
	return in.Inbox.Pending(ctx, user)
}

func (in *sharedInbox) PendingIDs(ctx context.Context, user string) ([]string, error) {
	if in.failures.Add(-1) >= 0 {
		return nil, errors.New("the inbox does not respond")
	}
	return in.Inbox.PendingIDs(ctx, user)
}

// inCluster runs a test with three nodes, in virtual time.
func inCluster(t *testing.T, shared bool, test func(t *testing.T, c *fakeCluster)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		open := func() Inbox {
			return NewDatabase(database.Open(t, storage.Location{Memory: true}), DefaultLimits(), time.Now)
		}
		c := &fakeCluster{t: t}
		if shared {
			c.inbox = &sharedInbox{Inbox: open()}
		}
		for _, name := range []string{"n1", "n2", "n3"} {
			c.nodes = append(c.nodes,
				&fakeNode{cluster: c, self: node.Process{Name: name}, handlers: make(map[string]rpc.Handler)})
		}
		for _, n := range c.nodes {
			var inbox Inbox = c.inbox
			if !shared {
				inbox = open()
			}
			ctx, group := tasks.Group(t)
			log := slog.New(slog.DiscardHandler)
			n.whispers = New(ctx, Config{
				Nodes: n, Inbox: inbox, Tasks: group, Log: log,
				Hub:    online.NewHub(ctx, online.Config{Nodes: n, Tasks: group, Log: log}),
				Counts: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "whispers"}, []string{"status"}),
			})
		}
		<-time.After(2 * membershipInterval) // virtual time, in which each node notices the others
		test(t, c)
	})
}

// withEachInbox runs a test with a shared inbox, and with one per node.
func withEachInbox(t *testing.T, test func(t *testing.T, c *fakeCluster)) {
	t.Helper()
	t.Run("shared", func(t *testing.T) { inCluster(t, true, test) })
	t.Run("per node", func(t *testing.T) { inCluster(t, false, test) })
}

// send sends whispers from Ada to Bea, and waits for the status of each.
func (n *fakeNode) send(texts ...string) {
	t := n.cluster.t
	t.Helper()
	for _, text := range texts {
		m := Whisper{ID: text, From: "ada", To: "bea", Text: text, Time: time.Now()}
		sent, err := n.whispers.Send(t.Context(), m, false, quota.Key{})
		require.NoError(t, err)
		_, err = sent.Wait(t.Context())
		sent.Release()
		require.NoError(t, err)
	}
}

// fakeConn records the whispers that it gets, and acknowledges none.
type fakeConn struct {
	tasks interface{ Go(f func()) }

	mu    sync.Mutex
	texts []string
}

func (*fakeConn) WaitForSpace() bool { return true }

func (c *fakeConn) Start(f func()) bool {
	c.tasks.Go(f)
	return true
}

func (c *fakeConn) Send(frame []byte) {
	var notification struct {
		Params object `json:"params"`
	}
	if err := json.Unmarshal(frame, &notification); err != nil {
		notification.Params.Text = err.Error()
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.texts = append(c.texts, notification.Params.Text)
}

// received returns the texts so far, once no node has work left.
func (c *fakeConn) received() []string {
	synctest.Wait()
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.texts)
}

// connect connects a device of Bea, and waits until it has read the inbox.
func (n *fakeNode) connect() *fakeConn {
	n.cluster.t.Helper()
	conn := &fakeConn{tasks: n.whispers.Tasks}
	client := &online.Client{User: "bea", Conn: conn}
	require.NoError(n.cluster.t, n.whispers.Hub.Join(client))
	n.whispers.begin(client)
	synctest.Wait()
	return conn
}

func TestMissedWhispersPrecedeNewOnes(t *testing.T) {
	withEachInbox(t, func(t *testing.T, c *fakeCluster) {
		from, to := c.nodes[0], c.nodes[1]
		bea := to.connect()
		from.send("one")
		to.stalled.Store(true)
		from.send("two", "three")
		to.stalled.Store(false)
		from.send("four")
		require.Equal(t, []string{"one", "two", "three", "four"}, bea.received())
		c.retryBroadcasts()
		require.Len(t, bea.received(), 4, "the retries repeat nothing")
	})
}

// The first node's retries never come, as if it had crashed.
func TestMissedWhispersPrecedeThoseSentFromAnotherNode(t *testing.T) {
	for name, next := range map[string]int{"the recipient's node": 1, "a third node": 2} {
		t.Run(name, func(t *testing.T) {
			inCluster(t, true, func(t *testing.T, c *fakeCluster) {
				bea := c.nodes[1].connect()
				c.nodes[1].stalled.Store(true)
				c.nodes[0].send("one")
				c.nodes[1].stalled.Store(false)
				c.nodes[next].send("two")
				require.Equal(t, []string{"one", "two"}, bea.received())
			})
		})
	}
}

func TestWhisperReachesANodeThatWasBelievedDead(t *testing.T) {
	withEachInbox(t, func(t *testing.T, c *fakeCluster) {
		bea := c.nodes[1].connect()
		c.nodes[1].believedDead.Store(true)
		c.nodes[0].send("one")
		require.Empty(t, bea.received())
		c.nodes[1].believedDead.Store(false)
		c.retryBroadcasts()
		require.Equal(t, []string{"one"}, bea.received())
	})
}

func TestWhisperReachesASecondDeviceOnAStalledNode(t *testing.T) {
	withEachInbox(t, func(t *testing.T, c *fakeCluster) {
		laptop, phone := c.nodes[1].connect(), c.nodes[2].connect()
		c.nodes[2].stalled.Store(true)
		c.nodes[0].send("one")
		c.nodes[2].stalled.Store(false)
		c.retryBroadcasts()
		require.Equal(t, []string{"one"}, laptop.received())
		require.Equal(t, []string{"one"}, phone.received())
	})
}

func TestGapsWhileTheInboxFails(t *testing.T) {
	for name, test := range map[string]struct {
		failures int32
		want     []string
	}{
		"a moment keeps the order":      {3, []string{"one", "two"}},
		"an outage delays only the gap": {1000, []string{"two", "one"}},
	} {
		t.Run(name, func(t *testing.T) {
			inCluster(t, true, func(t *testing.T, c *fakeCluster) {
				bea := c.nodes[1].connect()
				c.nodes[1].stalled.Store(true)
				c.nodes[0].send("one")
				c.nodes[1].stalled.Store(false)
				c.inbox.failures.Store(test.failures)
				c.nodes[0].send("two")
				require.Contains(t, bea.received(), "two")
				<-time.After(inboxRetryInterval) // virtual time
				require.Equal(t, test.want, bea.received())
			})
		})
	}
}

// Another device has acknowledged the first two whispers while all three are on their way.
func TestWhisperInTheInboxDoesNotOvertakeAcknowledgedOnes(t *testing.T) {
	inCluster(t, true, func(t *testing.T, c *fakeCluster) {
		bea := c.nodes[1].connect()
		var sent []Whisper
		for _, text := range []string{"one", "two", "three"} {
			sent = append(sent, Whisper{ID: text, From: "ada", To: "bea", Text: text, Time: <-time.After(time.Second)})
		}
		_, err := c.inbox.Store(t.Context(), sent[2])
		require.NoError(t, err)
		for _, m := range sent {
			c.nodes[1].whispers.deliver(m, "")
			synctest.Wait()
		}
		require.Equal(t, []string{"one", "two", "three"}, bea.received())
	})
}

func TestOrderHoldsAsSoonAsTheInboxIsBack(t *testing.T) {
	inCluster(t, true, func(t *testing.T, c *fakeCluster) {
		bea := c.nodes[1].connect()
		c.nodes[1].whispers.downSince.Store(new(time.Now().Add(-time.Minute)))
		c.nodes[1].stalled.Store(true)
		c.nodes[0].send("one")
		c.nodes[1].stalled.Store(false)
		c.nodes[0].send("two")
		require.Equal(t, []string{"one", "two"}, bea.received())
	})
}

func TestWhisperArrivesAfterItsNodeHasCrashed(t *testing.T) {
	inCluster(t, true, func(t *testing.T, c *fakeCluster) {
		bea := c.nodes[1].connect()
		c.nodes[1].stalled.Store(true)
		c.nodes[0].send("one")
		c.nodes[1].stalled.Store(false)
		require.Empty(t, bea.received())
		c.nodes[0].believedDead.Store(true)
		<-time.After(membershipInterval) // virtual time
		require.Equal(t, []string{"one"}, bea.received())
	})
}

func TestWhispersThatArriveTogetherAreSorted(t *testing.T) {
	d := &Device{queued: []Whisper{{ID: "two", Time: time.Unix(2, 0)}, {ID: "one", Time: time.Unix(1, 0)}}}
	todo, _ := d.next()
	require.Equal(t, []string{"one", "two"}, []string{todo.queued[0].ID, todo.queued[1].ID})
}

func TestInboxIsNotReadWithoutAGap(t *testing.T) {
	inCluster(t, true, func(t *testing.T, c *fakeCluster) {
		bea := c.nodes[1].connect()
		c.inbox.reads.Store(0)
		c.nodes[0].send("one", "two", "three")
		require.Equal(t, []string{"one", "two", "three"}, bea.received())
		require.Zero(t, c.inbox.reads.Load())
	})
}

func TestDeviceRemembersItsLatestWhispers(t *testing.T) {
	d := &Device{sent: make(map[string]delivery)}
	for i := range 3 * maxSent {
		d.markSent(Whisper{ID: strconv.Itoa(i)})
		require.False(t, d.lacks([]string{strconv.Itoa(max(0, i-maxSent))}, nil), "after %d whispers", i)
	}
	require.LessOrEqual(t, len(d.sent)+len(d.sentEarly), 2*maxSent)
}
