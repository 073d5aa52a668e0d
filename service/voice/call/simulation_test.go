package call

import (
	"context"
	"encoding/json"
	"flag"
	"log/slog"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/api/identity"
	"hubbub/api/online"
	"hubbub/test/helpers/simpeers"
	"hubbub/test/helpers/testaccess"
)

var (
	seeds     = flag.Uint64("seeds", 100, "how many seeds TestSimulation runs")
	firstSeed = flag.Uint64("first-seed", 1, "the first of them")
)

const (
	grace = 30 * time.Second
	// settling is how long a call may outlast a party: its grace period, a lease, and the checks around them.
	settling = 2*grace + 20*time.Second
)

// TestSimulation places, answers and ends calls in a cluster with faults. See the check methods for what must hold.
func TestSimulation(t *testing.T) {
	simpeers.Seeds(t, *firstSeed, *seeds, func(t *testing.T, c *simpeers.Cluster) {
		s := newSimulation(t, c)
		r := c.Random("plan")
		period, longest := 12*time.Second, 10*time.Second // together shorter than the grace period
		isBrief := r.IntN(2) == 0
		if !isBrief {
			period, longest = time.Minute, 2*time.Minute
		}
		until := time.Now().Add(period)
		for _, user := range simulatedUsers() {
			for _, device := range []string{" phone", " laptop"}[:1+r.IntN(2)] {
				c.Go(func() { s.runDevice(user, user+device, until) })
			}
		}
		c.Disturb(period, longest)
		c.Sleep(settling)
		s.checkAgreement()
		if isBrief {
			s.checkHangUpsHold()
			s.checkNoneWasDropped()
		}
	})
}

func TestCallEndsForTheOtherParty(t *testing.T) {
	for name, fault := range map[string]func(c *simpeers.Cluster, hangUp func()){
		"hangup in a partition, and the store returns empty": func(c *simpeers.Cluster, hangUp func()) {
			c.Isolate(1, 10*time.Second)
			c.Freeze(10 * time.Second)
			hangUp()
			c.Sleep(9 * time.Second)
			c.Wipe()
		},
		"hangup after the store was emptied": func(c *simpeers.Cluster, hangUp func()) {
			c.Wipe()
			hangUp()
		},
		"the caller's node dies": func(c *simpeers.Cluster, _ func()) {
			c.Crash(0, time.Hour)
			c.Sleep(grace)
		},
	} {
		t.Run(name, func(t *testing.T) {
			simpeers.Seeds(t, 1, 1, func(t *testing.T, c *simpeers.Cluster) {
				s := newSimulation(t, c)
				ada, bea := s.connect("ada", "ada", c.Node(0)), s.connect("bea", "bea", c.Node(1))
				id, err := ada.ring("bea")
				require.NoError(t, err)
				require.NoError(t, bea.answer(id))
				c.Sleep(time.Second)
				fault(c, func() { require.NoError(t, ada.hangUp(id)) })
				c.Sleep(3 * RenewInterval(grace))
				assert.Empty(t, bea.active())
				_, err = s.connect("cem", "cem", c.Node(2)).ring("bea")
				assert.NoError(t, err)
			})
		})
	}
}

// The store executes the call's Create after the node has given up on it.
func TestCallFromAnOutageContinuesAndExcludesOthers(t *testing.T) {
	simpeers.Seeds(t, 1, 1, func(t *testing.T, c *simpeers.Cluster) {
		s := newSimulation(t, c)
		ada, bea := s.connect("ada", "ada", c.Node(0)), s.connect("bea", "bea", c.Node(0))
		cem := s.connect("cem", "cem", c.Node(1))
		c.Freeze(time.Second)
		first, err := ada.ring("bea")
		require.NoError(t, err)
		require.NoError(t, bea.answer(first))
		c.Sleep(time.Second)
		second, err := cem.ring("bea")
		require.NoError(t, err)
		require.ErrorContains(t, bea.answer(second), "in another call")
		c.Sleep(settling)
		require.Len(t, bea.active(), 1)
		assert.Equal(t, first, bea.active()[0].ID)
	})
}

func simulatedUsers() []string { return []string{"ada", "bea", "cem", "dan"} }

type simulation struct {
	t       *testing.T
	cluster *simpeers.Cluster

	mu       sync.Mutex
	store    *MemoryStore
	services map[*simpeers.Node]*Calls
	conns    []*simulatedConn
	hangUps  map[string][]*simpeers.Node // by call ID, if one was tried: the nodes on which it succeeded
	stored   map[string]bool             // the calls whose end the store has
}

func newSimulation(t *testing.T, c *simpeers.Cluster) *simulation {
	t.Helper()
	s := &simulation{
		t: t, cluster: c, services: make(map[*simpeers.Node]*Calls),
		hangUps: make(map[string][]*simpeers.Node),
	}
	s.wipe()
	c.Start(simpeers.Service{Start: s.start, Wipe: s.wipe})
	return s
}

// open returns a user's open connections. The caller holds the lock.
func (s *simulation) open(user string) []*simulatedConn {
	return slices.DeleteFunc(slices.Clone(s.conns), func(c *simulatedConn) bool {
		return c.closed || c.client.User != user
	})
}

// checkAgreement requires that nothing rings any more, and that a call which a device or the store takes to be active
// is active on a device of each party.
func (s *simulation) checkAgreement() {
	s.mu.Lock()
	defer s.mu.Unlock()
	check := func(holder string, c Object) {
		assert.Equal(s.t, Accepted, c.State, "%.4s at %s", c.ID, holder)
		for _, party := range []string{c.From.ID, c.To.ID} {
			has := slices.ContainsFunc(s.open(party), func(o *simulatedConn) bool {
				return o.calls[c.ID].State == Accepted
			})
			assert.True(s.t, has, "%s has %.4s, but %s has not", holder, c.ID, party)
		}
	}
	for _, user := range simulatedUsers() {
		for _, conn := range s.open(user) {
			for _, c := range conn.calls {
				if !c.State.Finished() {
					check(conn.name, c)
				}
			}
		}
		stored, err := s.store.OfUser(s.t.Context(), user)
		require.NoError(s.t, err)
		for _, c := range stored {
			check("the store", toObject(c))
		}
	}
}

// checkHangUpsHold requires that no device has a call that was hung up, unless the node has crashed and the store has
// not learned of it or was emptied. Both forget after FinishedRetention, so this holds only for shorter faults.
func (s *simulation) checkHangUpsHold() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, conn := range s.conns {
		for id, c := range conn.calls {
			if !conn.closed && (s.stored[id] || slices.ContainsFunc(s.hangUps[id], (*simpeers.Node).Responds)) {
				assert.True(s.t, c.State.Finished(), "%.4s was hung up, but %s has it", id, conn.name)
			}
		}
	}
}

// checkNoneWasDropped requires that a call continues if nobody has hung up, and each party still has a connection that
// saw it accepted.
func (s *simulation) checkNoneWasDropped() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, conn := range s.conns {
		for id, c := range conn.calls {
			sawAccepted := func(o *simulatedConn) bool { return o.accepted[id] }
			if _, tried := s.hangUps[id]; tried || conn.closed || !sawAccepted(conn) ||
				!slices.ContainsFunc(
					s.open(c.From.ID),
					sawAccepted,
				) || !slices.ContainsFunc(s.open(c.To.ID), sawAccepted) {
				continue
			}
			assert.Equal(s.t, Accepted, c.State, "%.4s was dropped at %s", id, conn.name)
		}
	}
}

func (s *simulation) start(n *simpeers.Node) {
	calls := New(n.Ctx, Config{
		ClockSkew: func() time.Duration { return 0 },
		Hub:       n.Hub, Store: simulatedStore{s, n}, Grace: grace, Access: testaccess.Guard(), Clear: func(string) {},
		Tasks: n.Tasks, Log: slog.New(slog.DiscardHandler),
		Counts: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "calls"}, []string{"state"}),
	})
	s.mu.Lock()
	defer s.mu.Unlock()
	s.services[n] = calls
}

func (s *simulation) wipe() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.store, s.stored = NewMemoryStore(DefaultLimits(grace), time.Now), make(map[string]bool)
}

// runDevice acts at random until a time. It moves between nodes, and may never return.
func (s *simulation) runDevice(user, name string, until time.Time) {
	r := s.cluster.Random(name)
	pace := time.Until(until) / 5
	for returns := true; returns; returns = r.IntN(4) > 0 && s.cluster.Sleep(simpeers.Between(r, 0, 3*time.Second)) {
		conn := s.connect(user, name, s.cluster.Pick(r))
		for s.cluster.Sleep(simpeers.Between(r, 0, pace)) && conn.node.Await() {
			if time.Now().After(until) {
				<-conn.node.Ctx.Done()
				break
			}
			if r.IntN(12) == 0 {
				break
			}
			conn.act(r)
		}
		conn.disconnect()
	}
}

// simulatedConn is one connection of a device.
type simulatedConn struct {
	*simulation

	name    string
	node    *simpeers.Node
	service *Calls
	client  *online.Client

	// Guarded by the simulation's lock.
	calls    map[string]Object    // the last state of each
	seen     map[string]time.Time // when it came
	accepted map[string]bool
	order    []string // IDs
	closed   bool
}

func (s *simulation) connect(user, name string, n *simpeers.Node) *simulatedConn {
	c := &simulatedConn{
		simulation: s, name: name + " on " + n.String(), node: n,
		calls: make(map[string]Object), seen: make(map[string]time.Time), accepted: make(map[string]bool),
	}
	c.client = &online.Client{
		User: user, Lineage: name, Conn: c, Seat: noRoom{},
		Identify: func() identity.Identity { return identity.Identity{} },
	}
	s.mu.Lock()
	c.service, s.conns = s.services[n], append(s.conns, c)
	s.mu.Unlock()
	n.Join(c.client)
	c.service.Begin(n.Ctx, c.client, func(calls []Object) {
		s.cluster.Logf("%s connects", c.name)
		for _, call := range calls {
			c.see(call)
		}
		c.client.MarkReady()
	})
	return c
}

// disconnect breaks the connection. Its session ends after the grace period.
func (c *simulatedConn) disconnect() {
	c.cluster.Logf("%s disconnects", c.name)
	c.mu.Lock()
	c.closed = true
	c.mu.Unlock()
	c.node.Hub.Leave(c.client, true)
	c.cluster.Go(func() {
		if c.cluster.Sleep(grace) && c.node.Await() {
			c.node.Hub.Forget(c.client)
			c.service.Disconnected(c.client.User)
		}
	})
}

func (c *simulatedConn) Send(frame []byte) {
	var notification struct{ Params Result }
	if assert.NoError(c.t, json.Unmarshal(frame, &notification)) {
		c.see(notification.Params.Call)
	}
}

// see requires that a call reaches only its parties, in the order of states that docs/protocol/calls.md gives.
func (c *simulatedConn) see(call Object) {
	if c.node.Ctx.Err() != nil {
		return
	}
	c.cluster.Logf("%s sees %.4s %s", c.name, call.ID, call.State)
	c.mu.Lock()
	defer c.mu.Unlock()
	assert.Contains(c.t, []string{call.From.ID, call.To.ID}, c.client.User)
	next := map[State][]State{Ringing: {Accepted, Declined, Cancelled, Missed}, Accepted: {Ended}}
	if before, known := c.calls[call.ID]; !known {
		c.order = append(c.order, call.ID)
	} else if forgotten := time.Since(c.seen[call.ID]) >= FinishedRetention; !forgotten || !before.State.Finished() ||
		!call.State.Finished() { // a node that has forgotten a call may repeat its end
		assert.Contains(c.t, next[before.State], call.State, "%.4s was %s at %s", call.ID, before.State, c.name)
	}
	c.seen[call.ID] = time.Now()
	c.calls[call.ID], c.accepted[call.ID] = call, c.accepted[call.ID] || call.State == Accepted
}

func (c *simulatedConn) active() (calls []Object) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, id := range c.order {
		if !c.calls[id].State.Finished() {
			calls = append(calls, c.calls[id])
		}
	}
	return calls
}

// act does what a user might. Any request may fail.
func (c *simulatedConn) act(r *rand.Rand) {
	active := c.active()
	if len(active) == 0 {
		others := slices.DeleteFunc(simulatedUsers(), func(user string) bool { return user == c.client.User })
		_, _ = c.ring(others[r.IntN(len(others))])
		return
	}
	switch call := active[r.IntN(len(active))]; {
	case r.IntN(6) == 0:
		_ = c.hangUp(call.ID)
	case call.State == Ringing && call.To.ID == c.client.User:
		_ = c.answer(call.ID)
	}
}

func (c *simulatedConn) ring(to string) (id string, err error) {
	call := Call{From: c.client.User, To: to, PlacedBy: c.client.Lineage}
	err = c.service.Ring(c.node.Ctx, call, time.Now(), func(r Result) { id = r.Call.ID })
	c.cluster.Logf("%s has called %s: %.4s %v", c.name, to, id, err)
	return id, err
}

func (c *simulatedConn) answer(id string) error {
	_, err := c.service.answer(c.node.Ctx, c.client.User, id, c.client.Lineage, time.Now())
	c.cluster.Logf("%s has answered %.4s: %v", c.name, id, err)
	return err
}

func (c *simulatedConn) hangUp(id string) error {
	_, err := c.service.HangUp(c.node.Ctx, c.client.User, id)
	c.cluster.Logf("%s has hung up %.4s: %v", c.name, id, err)
	c.mu.Lock()
	defer c.mu.Unlock()
	succeeded := c.hangUps[id]
	if err == nil {
		succeeded = append(succeeded, c.node)
	}
	c.hangUps[id] = succeeded
	return err
}

// simulatedStore is a node's access to the shared store.
type simulatedStore struct {
	*simulation

	node *simpeers.Node
}

func (s simulatedStore) memory() *MemoryStore {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.store
}

func (s simulatedStore) Create(ctx context.Context, c Call) error {
	_, err := simpeers.Shared(ctx, s.node, func() (struct{}, error) { return struct{}{}, s.memory().Create(ctx, c) })
	return err
}

func (s simulatedStore) Transition(ctx context.Context, c Call, to State) (Call, bool, error) {
	type outcome struct {
		current Call
		changed bool
	}
	o, err := simpeers.Shared(ctx, s.node, func() (o outcome, err error) {
		s.mu.Lock()
		defer s.mu.Unlock()
		o.current, o.changed, err = s.store.Transition(ctx, c, to)
		s.stored[c.ID] = o.current.State == Ended
		return o, err
	})
	return o.current, o.changed, err
}

func (s simulatedStore) Renew(ctx context.Context, c Call) (Call, error) {
	return simpeers.Shared(ctx, s.node, func() (Call, error) { return s.memory().Renew(ctx, c) })
}

func (s simulatedStore) Get(ctx context.Context, id string) (Call, error) {
	return simpeers.Shared(ctx, s.node, func() (Call, error) { return s.memory().Get(ctx, id) })
}

func (s simulatedStore) OfUser(ctx context.Context, user string) ([]Call, error) {
	return simpeers.Shared(ctx, s.node, func() ([]Call, error) { return s.memory().OfUser(ctx, user) })
}
