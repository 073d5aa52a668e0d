package simpeers

import (
	"cmp"
	"context"
	"slices"
	"time"

	"hubbub/api/online"
	"hubbub/cluster/node"
	"hubbub/cluster/sharedstore"
)

// storeTimeout is that of an operation in package redisconn.
const storeTimeout = 400 * time.Millisecond

// Shared runs a node's command in the shared store, behind a circuit breaker like that of package redisconn. After
// [sharedstore.ErrUnavailable], the command may have run, or may still run.
func Shared[T any](ctx context.Context, n *Node, command func() (T, error)) (T, error) {
	var (
		none, result T
		failure      error
		done         = make(chan struct{})
		c, began     = n.cluster, time.Now()
	)
	if !n.Await() {
		return none, context.Canceled
	}
	c.mu.Lock()
	open, lost := !n.tripped.IsZero(), time.Now().Before(n.cutFromStore)
	there, back := Between(c.random, 0, latency), Between(c.random, 0, latency)
	c.mu.Unlock()
	switch {
	case open:
		return none, sharedstore.ErrUnavailable
	case ctx.Err() != nil:
		return none, ctx.Err()
	}
	c.Go(func() {
		if !lost && c.Sleep(there) && c.await(c.ctx, &c.frozen) {
			if result, failure = command(); c.Sleep(back) && n.Await() {
				close(done)
			}
		}
	})
	select {
	case <-done:
		return result, failure
	case <-ctx.Done():
		n.Await()
		return none, ctx.Err()
	case <-time.After(storeTimeout):
	}
	n.Await()
	c.mu.Lock()
	defer c.mu.Unlock()
	n.tripped = cmp.Or(n.tripped, began)
	return none, sharedstore.ErrUnavailable
}

// users returns those who have a session on the node.
func (n *Node) users() (users []string) {
	for _, client := range n.Hub.All() {
		users = append(users, client.User)
	}
	return users
}

// Join registers a client with the node's hub and with presence. If the store is unavailable, presence follows later.
func (n *Node) Join(client *online.Client) {
	if err := n.Hub.Join(client); err != nil {
		n.cluster.t.Error(err)
	}
	_, _ = Shared(n.Ctx, n, func() (struct{}, error) {
		n.cluster.mu.Lock()
		defer n.cluster.mu.Unlock()
		n.cluster.presence[n.self] = n.users()
		return struct{}{}, nil
	})
}

// Sessions implements [online.Locator].
func (n *Node) Sessions(ctx context.Context, users ...string) ([]online.Session, error) {
	all, err := n.allSessions(ctx)
	return slices.DeleteFunc(all, func(s online.Session) bool { return !slices.Contains(users, s.User) }), err
}

// Nodes implements [online.Locator].
func (n *Node) Nodes(ctx context.Context) (processes []node.Process, _ error) {
	all, err := n.allSessions(ctx)
	for _, s := range all {
		processes = append(processes, s.Process)
	}
	return slices.Compact(processes), err
}

func (n *Node) allSessions(ctx context.Context) ([]online.Session, error) {
	return Shared(ctx, n, func() (sessions []online.Session, _ error) {
		n.cluster.mu.Lock()
		defer n.cluster.mu.Unlock()
		for process, users := range n.cluster.presence {
			for _, user := range users {
				if process != n.self {
					sessions = append(sessions, online.Session{User: user, Process: process})
				}
			}
		}
		return sessions, nil
	})
}
