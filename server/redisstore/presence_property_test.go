package redisstore

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"hubbub/api/online"
	"hubbub/cluster/node"
	"hubbub/cluster/redisconn"
	"hubbub/test/helpers/redis"
)

// presenceModel is the expected presence state of three nodes.
type presenceModel struct {
	redis    *redisconn.Redis
	nodes    [3]*Presence
	starts   [3]int
	ended    []*Presence
	sessions map[string]online.Session
}

func (m *presenceModel) process(of int) node.Process {
	return node.Process{Name: fmt.Sprint(of), Boot: fmt.Sprint(m.starts[of])}
}

func (m *presenceModel) start(of int) {
	maps.DeleteFunc(m.sessions, func(_ string, s online.Session) bool { return s.Process == m.process(of) })
	m.starts[of]++
	m.nodes[of] = NewPresence(m.redis, PresenceConfig{
		Self: m.process(of), Lifetime: time.Hour,
		Alive: func(p node.Process) bool { return p == m.process(0) || p == m.process(1) || p == m.process(2) },
	})
}

var (
	anyNode = rapid.IntRange(0, 2)
	anyUser = rapid.SampledFrom([]string{"ana", "ben", "cleo"})
	anyRoom = rapid.SampledFrom([]string{"", "lobby", "garden"})
)

// session draws one of a node's few sessions. IDs are unique to a node, as in production.
func session(t *rapid.T, node int) string {
	return fmt.Sprintf("%d.%d", node, rapid.IntRange(0, 3).Draw(t, "session"))
}

func (m *presenceModel) actions(t *testing.T) map[string]func(*rapid.T) {
	ctx := t.Context()
	writeAll := func(r *rapid.T, node int) { require.NoError(r, m.nodes[node].writeAll(ctx)) }
	return map[string]func(*rapid.T){
		"put": func(r *rapid.T) {
			node := anyNode.Draw(r, "node")
			id := session(r, node)
			user := anyUser.Draw(r, "user")
			if before, known := m.sessions[id]; known {
				user = before.User
			}
			s := online.Session{ID: id, User: user, Room: anyRoom.Draw(r, "room"), Process: m.process(node)}
			require.NoError(r, m.nodes[node].Put(ctx, s))
			m.sessions[s.ID] = s
		},
		"remove": func(r *rapid.T) {
			node := anyNode.Draw(r, "node")
			id := session(r, node)
			require.NoError(r, m.nodes[node].Remove(ctx, id))
			delete(m.sessions, id)
		},
		"refresh": func(r *rapid.T) { writeAll(r, anyNode.Draw(r, "node")) },
		"Redis loses all data and the nodes rewrite it": func(r *rapid.T) {
			redis.Flush(t, m.redis)
			for node := range m.nodes {
				writeAll(r, node)
			}
		},
		"a node dies and restarts": func(r *rapid.T) {
			node := anyNode.Draw(r, "node")
			m.ended = append(m.ended, m.nodes[node])
			m.start(node)
		},
		"a node closes and restarts": func(r *rapid.T) {
			node := anyNode.Draw(r, "node")
			require.NoError(r, m.nodes[node].Close(ctx))
			m.start(node)
		},
		"": func(r *rapid.T) { m.check(t, r) },
	}
}

func (m *presenceModel) check(t *testing.T, r *rapid.T) {
	for _, p := range m.nodes {
		for _, user := range []string{"ana", "ben", "cleo"} {
			got, err := p.Sessions(t.Context(), user)
			m.compare(r, "sessions of "+user, got, err,
				func(s online.Session) bool { return s.User == user && s.Process != p.cfg.Self })
		}
		got, err := p.Online(t.Context(), 0)
		m.compare(r, "online", got, err, func(s online.Session) bool { return s.Process != p.cfg.Self })
		limit := rapid.IntRange(1, 9).Draw(r, "limit")
		some, err := p.Online(t.Context(), limit)
		require.True(r, err == nil && len(some) == min(limit, len(got)), "online, %d at most: %+v, %v", limit, some,
			err)
	}
}

func (m *presenceModel) compare(
	r *rapid.T, what string, got []online.Session, err error, belongs func(online.Session) bool,
) {
	r.Helper()
	require.NoError(r, err, what)
	want := slices.DeleteFunc(slices.Collect(maps.Values(m.sessions)),
		func(s online.Session) bool { return !belongs(s) })
	require.ElementsMatch(r, want, got, what)
}

// TestRedisModel runs random operations on three nodes and queries all of them after each step.
func TestRedisModel(t *testing.T) {
	t.Parallel()
	shared := redis.Open(t, redis.Start(t).URL())
	rapid.Check(t, func(r *rapid.T) {
		redis.Flush(t, shared)
		m := &presenceModel{redis: shared, sessions: make(map[string]online.Session)}
		for node := range m.nodes {
			m.start(node)
		}
		defer func() {
			for _, p := range append(m.ended, m.nodes[:]...) {
				assert.NoError(r, p.Close(t.Context()))
			}
		}()
		r.Repeat(m.actions(t))
	})
}

// TestRedisConcurrently adds, moves and removes sessions during continuous refreshes. A refresh must not restore a
// removed session or a stale room.
func TestRedisConcurrently(t *testing.T) {
	t.Parallel()
	const sessions, moves, refreshers = 20, 50, 3
	r := redis.Open(t, redis.Start(t).URL())
	a := newPresence(t, r, PresenceConfig{Self: node.Process{Name: "a", Boot: "a1"}})
	b := newPresence(t, r, PresenceConfig{Self: node.Process{Name: "b", Boot: "b1"}})
	ctx := t.Context()
	var done atomic.Bool
	var refresh, people sync.WaitGroup
	for range refreshers {
		refresh.Go(func() {
			for !done.Load() {
				assert.NoError(t, a.writeAll(ctx))
			}
		})
	}
	for i := range sessions {
		people.Go(func() { comeMoveAndGo(t, a, b, fmt.Sprint(i), moves) })
	}
	people.Wait()
	done.Store(true)
	refresh.Wait()
	some, err := b.Online(ctx, 0)
	assert.True(t, err == nil && len(some) == 0, "online: %v, %v", some, err)
}

// comeMoveAndGo adds, moves and removes a user's only session on one node, and observes it from another.
func comeMoveAndGo(t *testing.T, on, from *Presence, user string, times int) {
	for i := range times {
		for room := range 3 {
			s := online.Session{ID: fmt.Sprint(user, ".", i), User: user, Room: fmt.Sprint("room", room)}
			require.NoError(t, on.Put(t.Context(), s))
			some, err := from.Sessions(t.Context(), user)
			assert.True(t, err == nil && len(some) == 1 && some[0].Room == s.Room, "after joining %s: %v, %v", s.Room,
				some, err)
		}
		require.NoError(t, on.Remove(t.Context(), fmt.Sprint(user, ".", i)))
		some, err := from.Sessions(t.Context(), user)
		assert.True(t, err == nil && len(some) == 0, "after leaving: %v, %v", some, err)
	}
}
