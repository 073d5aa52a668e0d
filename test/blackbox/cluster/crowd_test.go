package cluster

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"hubbub/signaling/client"
)

// attemptTimeout is how long a guest waits for one connect and join, as the web client does.
const attemptTimeout = 15 * time.Second

// crowd is thousands of guests without media, two in each room. They reconnect as the web app does.
type crowd struct {
	cluster *cluster
	guests  []*guest
	running sync.WaitGroup

	away     atomic.Int64 // guests who are changing their connection
	moves    atomic.Int64
	retries  atomic.Int64
	replaced atomic.Int64 // moves after which the participant's ID, role or mute differed
}

// guest is a member of a crowd. Only one goroutine uses it at a time.
type guest struct {
	crowd       *crowd
	name, room  string
	hello       client.ConnectResult
	claim       int64
	participant client.Participant

	firstNode *node // never changes
	node      *node
	conn      *client.Client
	asked     chan struct{} // by `reconnect`
}

// gather fills rooms. In every other room, both guests are on one node. The second guest of each is muted.
func (c *cluster) gather(t *testing.T, rooms int) *crowd {
	t.Helper()
	all := &crowd{cluster: c, guests: make([]*guest, 2*rooms)}
	ctx, cancel := context.WithCancel(context.Background())
	t.Cleanup(func() {
		cancel()
		all.running.Wait()
	})
	var joining errgroup.Group
	joining.SetLimit(16)
	for room := range rooms {
		joining.Go(func() error {
			for i := range 2 {
				g := &guest{crowd: all, name: fmt.Sprint("guest ", i), room: fmt.Sprint("pair-", room)}
				g.firstNode = c.members[(room+i*(room%2))%len(c.members)]
				all.guests[2*room+i] = g
				if err := g.enter(ctx, g.firstNode, i == 1); err != nil {
					return err
				}
				all.running.Go(func() { g.stay(ctx) })
			}
			return nil
		})
	}
	require.NoError(t, joining.Wait())
	return all
}

// enter connects to a node and joins, or resumes there. It mutes only if asked to, and never unmutes.
func (g *guest) enter(ctx context.Context, n *node, mute bool) error {
	ctx, cancel := context.WithTimeout(ctx, attemptTimeout)
	defer cancel()
	asked := make(chan struct{})
	noteAsked := sync.OnceFunc(func() { close(asked) })
	conn, err := client.Dial(ctx, n.endpoint().WebSocket(), client.Options{OnNotification: func(e client.Notification) {
		if e.Method == "reconnect" {
			noteAsked()
		}
	}})
	if err != nil {
		return err
	}
	var joined client.JoinResult
	join := map[string]any{"room": g.room, "claim": g.claim}
	if mute {
		join["muted"] = true
	}
	connect := map[string]any{"name": g.name, "resume": g.hello.Resume, "guest": g.hello.Guest, "exclusive": true}
	if err = conn.Call(ctx, "connect", connect, &g.hello); err == nil {
		err = conn.Call(ctx, "join", join, &joined)
	}
	if err != nil {
		conn.Abort()
		return err
	}
	g.node, g.conn, g.asked, g.claim, g.participant = n, conn, asked, joined.Claim, joined.Participant
	return nil
}

// stay follows `reconnect` and resumes after a disconnect, until ctx ends.
func (g *guest) stay(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			g.conn.Abort()
			return
		case <-g.asked:
		case <-g.conn.Done():
		}
		g.move(ctx)
	}
}

// move tries the other nodes in turn, with the backoff of docs/protocol/reconnecting.md.
func (g *guest) move(ctx context.Context) {
	all := g.crowd
	all.away.Add(1)
	defer all.away.Add(-1)
	old, before := g.conn, g.participant
	others := slices.DeleteFunc(slices.Clone(all.cluster.members), func(n *node) bool { return n == g.node })
	wait := time.Duration(0)
	for attempt, first := 0, rand.N(len(others)); ctx.Err() == nil; attempt++ {
		sleep(wait + rand.N(min(500*time.Millisecond<<min(attempt, 5), 10*time.Second)))
		err := g.enter(ctx, others[(first+attempt)%len(others)], false)
		if err == nil {
			break
		}
		all.retries.Add(1)
		wait = 0
		if refusal, is := errors.AsType[*client.Error](err); is {
			wait = refusal.RetryAfter
		}
	}
	_ = old.Leave() // it may be gone
	if now := g.participant; now.ID != before.ID || now.Role != before.Role || now.Muted != before.Muted {
		all.replaced.Add(1)
	}
	all.moves.Add(1)
}
