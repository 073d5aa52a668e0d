package whisper

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/assert"

	"hubbub/api/online"
	"hubbub/cluster/node"
	"hubbub/internal/quota"
	"hubbub/test/helpers/simpeers"
)

var (
	seeds     = flag.Uint64("seeds", 100, "how many seeds TestSimulation runs")
	firstSeed = flag.Uint64("first-seed", 1, "the first of them")
)

const (
	faultPeriod = 20 * time.Second
	// clientTimeout is how long a sender waits for a response before it turns to another node.
	clientTimeout = 4 * time.Second
)

// TestSimulation sends whispers through a cluster with faults. See the check methods for what must hold.
func TestSimulation(t *testing.T) {
	simpeers.Seeds(t, *firstSeed, *seeds, func(t *testing.T, c *simpeers.Cluster) {
		s := &simulation{
			t: t, cluster: c, until: time.Now().Add(faultPeriod), services: make(map[*simpeers.Node]*Whispers),
			sent: make(map[string]*sentWhisper), settled: make(map[string]Whisper),
		}
		c.Start(simpeers.Service{Start: s.start, Wipe: s.wipe})
		var senders sync.WaitGroup
		for _, user := range []string{"ada", "cem"} {
			senders.Go(func() { s.runSender(user) })
		}
		for _, device := range []string{"bea phone", "bea laptop", "bea tablet", "dan phone"} {
			c.Go(func() { s.runDevice(device[:3], device) })
		}
		c.Disturb(faultPeriod, 10*time.Second)
		senders.Wait()
		c.Sleep(4 * inboxRetryInterval)

		s.mu.Lock()
		defer s.mu.Unlock()
		s.checkNoneIsLost()
		for _, conn := range s.conns {
			s.checkOrder(conn)
		}
	})
}

type simulation struct {
	t       *testing.T
	cluster *simpeers.Cluster
	until   time.Time // users send and move

	mu       sync.Mutex
	services map[*simpeers.Node]*Whispers
	sent     map[string]*sentWhisper // by ID
	conns    []*simulatedConn
	pending  []Whisper          // the shared inbox
	settled  map[string]Whisper // by ID
}

// sentWhisper is the history of one whisper.
type sentWhisper struct {
	Whisper

	number   int       // among its sender's
	status   string    // the sender's response
	arrived  bool      // at any device
	acked    time.Time // by the first device
	unqueued bool      // an attempt to store it failed
	wiped    bool      // it was pending when the inbox was emptied
}

// checkNoneIsLost requires that each whisper with a response has reached a device, without a further connect or whisper.
// The only exception is one that was in the inbox when that was emptied.
func (s *simulation) checkNoneIsLost() {
	assert.NotEmpty(s.t, s.sent)
	for _, m := range s.sent {
		assert.True(s.t, m.arrived || m.wiped, "%s was %s, but never arrived", m.Text, m.status)
	}
}

// checkOrder requires each sender's order on a connection, with the exceptions of docs/protocol/whispers.md.
func (s *simulation) checkOrder(conn *simulatedConn) {
	for i, late := range conn.arrivals {
		for _, early := range conn.arrivals[:i] {
			if early.From != late.From || early.number < late.number {
				continue
			}
			unavailable := late.unqueued || s.cluster.HadOutage(early.at.Add(-2*listTimeout), early.at)
			acked := !late.acked.IsZero() && !late.acked.After(early.at)
			assert.True(
				s.t,
				unavailable || acked || late.wiped,
				"%s got %s before %s",
				conn.name,
				early.Text,
				late.Text,
			)
		}
	}
}

func (s *simulation) start(n *simpeers.Node) {
	w := New(n.Ctx, Config{
		Nodes: n, Inbox: simulatedInbox{s, n}, Hub: n.Hub, Tasks: n.Tasks, Log: slog.New(slog.DiscardHandler),
		ProcessOf: func(string, string) (node.Process, bool) { return node.Process{}, false },
		Counts:    prometheus.NewCounterVec(prometheus.CounterOpts{Name: "whispers"}, []string{"status"}),
	})
	s.mu.Lock()
	defer s.mu.Unlock()
	s.services[n] = w
}

func (s *simulation) serviceOf(n *simpeers.Node) *Whispers {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.services[n]
}

// runSender sends a few whispers at a time, and repeats those without a response through another node.
func (s *simulation) runSender(user string) {
	r := s.cluster.Random(user)
	n := s.cluster.Pick(r)
	for number := 0; time.Now().Before(s.until); s.cluster.Sleep(simpeers.Between(r, 0, 2*time.Second)) {
		var batch []Whisper
		s.mu.Lock()
		for range 1 + r.IntN(3) {
			number++
			to, nonce := []string{"bea", "dan"}[r.IntN(2)], fmt.Sprint(number)
			m := Whisper{ID: ID(user, to, nonce), From: user, To: to, Text: user + nonce + ">" + to}
			batch, s.sent[m.ID] = append(batch, m), &sentWhisper{Whisper: m, number: number}
		}
		s.mu.Unlock()
		for len(batch) > 0 {
			if answered := s.send(n, batch); r.IntN(10) > 0 { // otherwise the responses are lost
				batch = batch[answered:]
			}
			if len(batch) > 0 || r.IntN(10) == 0 {
				s.cluster.Sleep(simpeers.Between(r, 0, time.Second))
				n = s.cluster.Pick(r)
			}
		}
	}
}

// send pipelines whispers over one connection, and returns how many succeeded before the first that did not.
func (s *simulation) send(n *simpeers.Node, batch []Whisper) (answered int) {
	results := make(chan Result, len(batch))
	s.cluster.Go(func() {
		defer close(results)
		var waiting []Outgoing
		defer func() {
			for _, sent := range waiting {
				sent.Release()
			}
		}()
		for _, m := range batch {
			if !n.Await() {
				break
			}
			s.cluster.Logf("%s is sent through %s", m.Text, n)
			m.Time = <-time.After(time.Microsecond) // no two have the same
			sent, err := s.serviceOf(n).Send(n.Ctx, m, false, quota.Key{})
			if assert.NoError(s.t, err) {
				waiting = append(waiting, sent)
			}
		}
		for _, sent := range waiting {
			result, err := sent.Wait(n.Ctx)
			if err != nil || !n.Await() {
				return
			}
			results <- result
		}
	})
	for timeout := time.After(clientTimeout); ; answered++ {
		select {
		case result, open := <-results:
			if !open {
				return answered
			}
			s.noteResult(batch[answered], result)
		case <-timeout:
			return answered
		}
	}
}

func (s *simulation) noteResult(m Whisper, result Result) {
	s.cluster.Logf("%s is %s", m.Text, result.Status)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.sent[m.ID].status = result.Status
	assert.Equal(s.t, m.ID, result.ID)
	assert.True(s.t, result.Status == "stored" || s.sent[m.ID].arrived, "%s is delivered before it arrives", m.Text)
}

// runDevice connects a device, and moves it between nodes. At the end it stays connected.
func (s *simulation) runDevice(user, name string) {
	r := s.cluster.Random(name)
	for s.cluster.Sleep(simpeers.Between(r, 0, 2*time.Second)) {
		n := s.cluster.Pick(r)
		conn := &simulatedConn{simulation: s, node: n, name: name + " on " + n.String(), random: s.cluster.Random(name)}
		conn.client = &online.Client{User: user, Conn: conn}
		s.mu.Lock()
		s.conns = append(s.conns, conn)
		s.mu.Unlock()
		n.Join(conn.client)
		s.cluster.Logf("%s connects", conn.name)
		s.serviceOf(n).begin(conn.client)
		var move <-chan time.Time
		if stay := simpeers.Between(r, 0, 2*faultPeriod); time.Now().Add(stay).Before(s.until) {
			move = time.After(stay)
		}
		select {
		case <-move:
		case <-n.Ctx.Done():
		}
		s.cluster.Logf("%s disconnects", conn.name)
		conn.closed.Store(true)
		n.Hub.Leave(conn.client, false)
	}
}

// simulatedConn is one connection of a device, which acknowledges each whisper.
type simulatedConn struct {
	*simulation

	name   string
	node   *simpeers.Node
	client *online.Client
	closed atomic.Bool

	// Guarded by the simulation's lock.
	random   *rand.Rand
	arrivals []arrival
}

type arrival struct {
	*sentWhisper

	at time.Time
}

func (c *simulatedConn) WaitForSpace() bool { return c.node.Await() && !c.closed.Load() }

func (c *simulatedConn) Start(f func()) bool {
	c.node.Tasks.Go(f)
	return true
}

// Send requires that a whisper arrives under its ID, only at its recipient, and once per connection.
func (c *simulatedConn) Send(frame []byte) {
	var notification struct{ Params object }
	if err := json.Unmarshal(frame, &notification); err != nil {
		c.t.Error(err)
	}
	got := notification.Params
	c.cluster.Logf("%s gets %s", c.name, got.Text)
	c.mu.Lock()
	defer c.mu.Unlock()
	m := c.sent[got.ID]
	if !assert.True(c.t, m != nil && m.Text == got.Text && m.To == c.client.User, "%s got %+v", c.name, got) {
		return
	}
	again := slices.ContainsFunc(c.arrivals, func(a arrival) bool { return a.ID == m.ID })
	assert.False(c.t, again, "%s got %s twice", c.name, m.Text)
	m.arrived, c.arrivals = true, append(c.arrivals, arrival{m, time.Now()})
	delay := simpeers.Between(c.random, 0, []time.Duration{10 * time.Millisecond, 3 * time.Second}[c.random.IntN(2)])
	c.cluster.Go(func() {
		if !c.cluster.Sleep(delay) || !c.WaitForSpace() {
			return
		}
		c.cluster.Logf("%s acknowledges %s", c.name, m.Text)
		c.mu.Lock()
		if m.acked.IsZero() {
			m.acked = time.Now()
		}
		c.mu.Unlock()
		_ = c.serviceOf(c.node).Acknowledge(c.node.Ctx, deviceOf(c.client), m.ID) // clients do not repeat it
	})
}

func (s *simulation) wipe() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, m := range s.pending {
		s.sent[m.ID].wiped = true
	}
	s.pending = nil
	clear(s.settled)
}

// simulatedInbox is a node's access to the shared inbox.
type simulatedInbox struct {
	*simulation

	node *simpeers.Node
}

func (in simulatedInbox) Store(ctx context.Context, w Whisper) (Deposit, error) {
	d, err := simpeers.Shared(ctx, in.node, func() (Deposit, error) {
		in.mu.Lock()
		defer in.mu.Unlock()
		if first, settled := in.settled[w.ID]; settled {
			return Deposit{Time: first.Time, Repeated: true, Settled: true}, nil
		}
		if i := slices.IndexFunc(in.pending, func(m Whisper) bool { return m.ID == w.ID }); i >= 0 {
			return Deposit{Time: in.pending[i].Time, Repeated: true}, nil
		}
		in.pending = append(in.pending, w)
		return Deposit{Time: w.Time}, nil
	})
	in.mu.Lock()
	defer in.mu.Unlock()
	if err != nil && in.node.Ctx.Err() == nil {
		in.sent[w.ID].unqueued = true
	}
	return d, err
}

func (in simulatedInbox) Pending(ctx context.Context, user string) ([]Whisper, error) {
	return simpeers.Shared(ctx, in.node, func() ([]Whisper, error) {
		in.mu.Lock()
		defer in.mu.Unlock()
		return slices.DeleteFunc(slices.Clone(in.pending), func(m Whisper) bool { return m.To != user }), nil
	})
}

func (in simulatedInbox) PendingIDs(ctx context.Context, user string) (ids []string, _ error) {
	pending, err := in.Pending(ctx, user)
	for _, m := range pending {
		ids = append(ids, m.ID)
	}
	return ids, err
}

func (in simulatedInbox) Settle(ctx context.Context, user string, ids ...string) (int, error) {
	return simpeers.Shared(ctx, in.node, func() (count int, _ error) {
		in.mu.Lock()
		defer in.mu.Unlock()
		in.pending = slices.DeleteFunc(in.pending, func(m Whisper) bool {
			settles := m.To == user && slices.Contains(ids, m.ID)
			if settles {
				in.settled[m.ID] = m
				count++
			}
			return settles
		})
		return count, nil
	})
}
