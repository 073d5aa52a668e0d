package live

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/cluster"
	"hubbub/internal/quota"
	"hubbub/internal/task"
	"hubbub/room"
	"hubbub/room/replica"
	"hubbub/test/helpers/gossip"
	"hubbub/test/helpers/roomsim"
)

var (
	seeds     = flag.Uint64("seeds", 20, "number of scripts that real nodes play")
	firstSeed = flag.Uint64("first-seed", 1, "seed of the first script")
)

// Real nodes, with memberlist and QUIC, play generated scripts. Goroutines are scheduled differently in each run, so a
// failure prints its history.
func TestSimulation(t *testing.T) {
	t.Parallel()
	for seed := *firstSeed; seed < *firstSeed+*seeds; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			inCluster(t, func(t *testing.T, c testCluster) { play(t, c, roomsim.Generate(seed)) })
		})
	}
}

func play(t *testing.T, c testCluster, script roomsim.Script) {
	t.Helper()
	sim := &realCluster{testCluster: c, t: t, seed: script.Seed, nodes: make([]*realNode, script.Nodes)}
	sim.clients = make(map[*roomsim.Session]*simClient)
	sim.mu.Lock()
	defer sim.mu.Unlock()
	sim.Degrade(false)
	var all []*cluster.Nodes
	for i := range sim.nodes {
		sim.Start(i)
		all = append(all, sim.nodes[i].rooms.nodes)
	}
	sim.yield(func() { gossip.Meet(t, all...) })
	var history strings.Builder
	result := roomsim.Run(sim, script, func(format string, args ...any) { fmt.Fprintf(&history, format+"\n", args...) })
	require.NoError(t, result.Err, history.String())
}

// realCluster implements roomsim.Cluster.
type realCluster struct {
	testCluster

	t       *testing.T
	seed    uint64
	nodes   []*realNode
	started int
	clients map[*roomsim.Session]*simClient
	mu      sync.Mutex // held by the simulation, and by each call into it
}

type realNode struct {
	rooms       *Rooms
	stop        context.CancelFunc
	pausedUntil time.Time
}

func (c *realCluster) call(f func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	f()
}

func (*realCluster) Now() time.Time { return time.Now() }

func (c *realCluster) Sleep(d time.Duration) { c.yield(func() { time.Sleep(d) }) }

// yield lets the nodes call into the simulation during f, and until they are idle.
func (c *realCluster) yield(f func()) {
	c.mu.Unlock()
	defer c.mu.Lock()
	f()
	synctest.Wait()
}

// request runs f on a session's node, once that is no longer paused.
func (c *realCluster) request(s *roomsim.Session, f func(ctx context.Context, client *simClient)) {
	n, client := c.nodes[s.Node], c.clients[s]
	wait := time.Until(n.pausedUntil)
	n.rooms.cfg.Tasks.Go(func() {
		if wait <= 0 || task.Sleep(n.rooms.ctx, wait) == nil {
			f(n.rooms.ctx, client)
		}
	})
	c.Sleep(0)
}

func (c *realCluster) Join(s *roomsim.Session, done roomsim.Done) {
	client, rooms := &simClient{cluster: c, session: s}, c.nodes[s.Node].rooms
	client.seat, c.clients[s] = NewSeat(s.ID, client, Origin{Sessions: s.Resumes, Lost: s.NodeLost}), client
	c.request(s, func(ctx context.Context, client *simClient) {
		_, err := rooms.Join(ctx, client.seat, "tea", JoinRequest{Who: s.Who, Reply: func(j Joined) {
			c.call(
				func() { done(client.seat.current().room.replica, replica.Outcome{Participant: j.Participant}, nil) },
			)
		}})
		if err != nil {
			c.call(func() { done(nil, replica.Outcome{}, err) })
		}
	})
}

func (c *realCluster) Execute(s *roomsim.Session, command replica.Command, done roomsim.Done) {
	if command.Kind == replica.Publish { // a participant with media cannot resume without an offer
		command.Kind = replica.Return
	}
	c.request(s, func(ctx context.Context, client *simClient) {
		m := client.seat.current()
		err := client.seat.execute(ctx, command, func(o replica.Outcome) {
			c.call(func() { done(m.room.replica, o, nil) })
		})
		if err != nil {
			c.call(func() { done(nil, replica.Outcome{}, err) })
		}
	})
}

func (c *realCluster) Leave(s *roomsim.Session) {
	c.request(s, func(ctx context.Context, client *simClient) { client.seat.Leave(ctx, "") })
}

func (c *realCluster) Disconnect(s *roomsim.Session) {
	c.request(s, func(_ context.Context, client *simClient) { client.seat.Disconnect() })
}

func (c *realCluster) name(node int) string { return c.nodes[node].rooms.self.Name }

func (c *realCluster) Cut(from, to int, cut bool) {
	if c.nodes[from].rooms.ctx.Err() == nil && c.nodes[to].rooms.ctx.Err() == nil {
		c.Network.Cut(c.name(from), c.name(to), cut)
	}
}

func (c *realCluster) Degrade(bad bool) {
	if bad {
		c.Network.Degrade(c.seed, 0.2, 150*time.Millisecond)
	} else {
		c.Network.Degrade(c.seed, 0, time.Millisecond)
	}
}

func (c *realCluster) Pause(node int, d time.Duration) {
	c.nodes[node].pausedUntil = time.Now().Add(d)
	c.Network.Pause(c.name(node), d)
}

func (c *realCluster) Drain(node int) {
	rooms := c.nodes[node].rooms
	rooms.nodes.SetDraining()
	handOver := func() { rooms.HandOver(rooms.ctx, false) }
	rooms.cfg.Tasks.Go(func() { task.Every(rooms.ctx, 50*time.Millisecond, handOver) })
	c.Sleep(0)
}

func (c *realCluster) Crash(node int) {
	for other := range c.nodes {
		c.Network.Cut(c.name(node), c.name(other), true)
		c.Network.Cut(c.name(other), c.name(node), true)
	}
	n := c.nodes[node]
	n.stop()
	go func() { _ = n.rooms.nodes.Close(n.rooms.ctx) }()
	c.Sleep(0)
}

func (c *realCluster) Start(node int) {
	var others []*cluster.Nodes
	for _, n := range c.nodes {
		if n != nil && n.rooms.ctx.Err() == nil {
			others = append(others, n.rooms.nodes)
		}
	}
	c.started++
	nodes := gossip.Listen(c.t, c.Network, fmt.Sprint("node", node, "-", c.started), others...)
	ctx, stop := context.WithCancel(c.t.Context())
	rooms := newRoomsWith(ctx, c.t, Config{
		Nodes: nodes, SFU: c.media, Grace: roomsim.Grace, Encoder: jsonEncoder{},
		Recorder: func() Recorder { return nil },
	})
	c.nodes[node] = &realNode{rooms: rooms, stop: stop}
	c.yield(func() { require.NoError(c.t, nodes.Start(rooms)) })
}

func (c *realCluster) Inspect(node int) (n roomsim.Node) {
	rooms := c.nodes[node].rooms
	claim, _ := rooms.nodes.Directory.Known("tea")
	n.Epoch, n.Needed = claim.Epoch, rooms.NeedNode()
	if r := rooms.find("tea"); r != nil {
		n.Owns = r.isOwn()
		r.read(func(state *replica.Replica) {
			n.Replica = state.Clone()
			for i, other := range c.nodes {
				if r.relays.byNode[other.rooms.self] != nil {
					n.Relays = append(n.Relays, i)
				}
			}
		})
	}
	return n
}

// jsonEncoder encodes events and messages for a simClient.
type jsonEncoder struct{ textEncoder }

type simFrame struct {
	Event   *room.Event
	Message *room.Message
}

func (jsonEncoder) Event(e room.Event) []byte {
	b, _ := json.Marshal(simFrame{Event: &e})
	return b
}

func (jsonEncoder) Message(m room.Message) []byte {
	b, _ := json.Marshal(simFrame{Message: &m})
	return b
}

// simClient connects a simulated session to a seat.
type simClient struct {
	cluster *realCluster
	session *roomsim.Session
	seat    *Seat
}

func (c *simClient) QuotaKey() quota.Key { return quota.Key{User: c.session.Who.User} }
func (*simClient) AcceptsBatches() bool  { return false }
func (c *simClient) Replaced()           { c.LeftRoom("", roomsim.Replaced) }
func (c *simClient) Removed()            { c.LeftRoom("", room.Removed) }
func (*simClient) Ended()                {}

func (c *simClient) Connected() (connected bool) {
	c.cluster.call(func() { connected = c.session.Connected() })
	return connected
}

func (c *simClient) LeftRoom(_ string, reason room.LeaveReason) {
	c.cluster.call(func() { c.session.End(reason) })
}

func (c *simClient) Notify(frame []byte) {
	var f simFrame
	_ = json.Unmarshal(frame, &f) // other frames are text
	c.cluster.call(func() {
		if f.Event != nil {
			c.session.Event(*f.Event)
		} else if f.Message != nil {
			c.session.Message(*f.Message)
		}
	})
}
