package cluster

import (
	"context"
	"encoding/json"
	"slices"
	"sync"
	"time"

	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
)

const (
	// maxMissed limits the queued events per kind and node. Later ones are dropped.
	maxMissed = 1000
	// maxMissedPerSubject is one user's or room's quota of maxMissed.
	maxMissedPerSubject = 50
	// missedTTL is how long events are queued for a node, which may return from a partition.
	missedTTL = 5 * time.Minute
	// retryTimeout limits one redelivery.
	retryTimeout = 5 * time.Second
	// retryInterval is the delay before each round of redeliveries.
	retryInterval = time.Second
	// catchUpTime is how long a node that is back may take for its missed events. One without the database rejects them,
	// and copies the changes from a peer meanwhile.
	catchUpTime = 15 * time.Second
	// behindTimeout limits asking the other nodes whether a node is behind.
	behindTimeout = 500 * time.Millisecond

	// kindBehind asks for backlog.isBehind.
	kindBehind = "behind"
)

// Broadcast implements [rpc.Peers].
func (n *Nodes) Broadcast(ctx context.Context, kind, subject string, event any) {
	if n.IsStandalone() {
		return
	}
	later := event
	if p, is := event.(rpc.Perishable); is {
		later = p.ForRetry()
	}
	//nolint:contextcheck // retries outlive the request
	retry := func(to node.Process) {
		body, err := json.Marshal(later)
		if err != nil || !n.missed.add(n, to, missedEvent{kind, subject, string(body)}) {
			n.log.Debug("dropping event for node: cannot queue it for retry", "node", to.Name, "kind", kind, "err", err)
		}
	}
	others := n.Others()
	for _, absent := range n.absentFrom(others) {
		retry(absent)
	}
	var wg sync.WaitGroup
	for _, other := range others {
		wg.Go(func() {
			if _, err := rpc.Call[struct{}](ctx, n, other.Process, kind, event); !rpc.IsDelivered(err) {
				retry(other.Process)
			}
		})
	}
	wg.Wait()
}

// Absent implements [rpc.Peers].
func (n *Nodes) Absent() []node.Process {
	if n.IsStandalone() {
		return nil
	}
	return slices.Compact(slices.SortedFunc(slices.Values(n.absentFrom(n.Others())), node.Process.Compare))
}

// IsBehind implements [rpc.Peers].
func (n *Nodes) IsBehind(ctx context.Context, p node.Process) bool {
	if n.IsStandalone() {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, behindTimeout)
	defer cancel()
	return n.missed.isBehind(p) || slices.Contains(rpc.CallAll[bool](ctx, n, kindBehind, p), true)
}

func (n *Nodes) serveBehind(_ context.Context, _ node.Process, p node.Process) (bool, error) {
	return n.missed.isBehind(p), nil
}

// absentFrom returns the processes that are believed dead, some of them twice. Such a node may only be stalled or cut
// off, unless one of the others has its name.
func (n *Nodes) absentFrom(others []node.Member) []node.Process {
	gone := slices.Concat(n.departed.since(missedTTL), n.Members.lostWithin(missedTTL))
	return slices.DeleteFunc(gone, func(p node.Process) bool {
		return slices.ContainsFunc(others, func(other node.Member) bool { return other.Name == p.Name })
	})
}

type missedEvent struct{ kind, subject, body string }

type queuedEvent struct {
	missedEvent

	until time.Time
}

// backlog queues the events that other nodes missed, with one retry goroutine per such node. It is safe for concurrent
// use.
type backlog struct {
	ctx      context.Context
	cancel   context.CancelFunc
	retrying sync.WaitGroup

	mu      sync.Mutex
	waiting map[node.Process][]*queuedEvent
	backAt  map[node.Process]time.Time // since when a node with events has been reachable
}

func (b *backlog) isBehind(p node.Process) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	at, isBack := b.backAt[p]
	return len(b.waiting[p]) > 0 && (!isBack || time.Since(at) < catchUpTime)
}

// ping reports whether a node is reachable, and records that.
func (b *backlog) ping(n *Nodes, to node.Process) bool {
	ctx, cancel := context.WithTimeout(b.ctx, retryTimeout)
	defer cancel()
	_, alive := n.Find(to)
	reachable := alive && n.Links.Ping(ctx, to) == nil
	b.mu.Lock()
	defer b.mu.Unlock()
	if _, wasBack := b.backAt[to]; !reachable {
		delete(b.backAt, to)
	} else if !wasBack {
		b.backAt[to] = time.Now()
	}
	return reachable
}

func newBacklog() *backlog {
	b := &backlog{waiting: make(map[node.Process][]*queuedEvent), backAt: make(map[node.Process]time.Time)}
	b.ctx, b.cancel = context.WithCancel(context.Background())
	return b
}

// add queues an event for redelivery. It returns false if the queue is full.
func (b *backlog) add(n *Nodes, to node.Process, event missedEvent) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	waiting, running := b.waiting[to]
	if b.ctx.Err() != nil {
		return false
	}
	// Deduplicate. The new entry is sent even if the old one is in flight.
	waiting = slices.DeleteFunc(waiting, func(w *queuedEvent) bool { return w.missedEvent == event })
	ofKind, ofSubject := 0, 0
	for _, w := range waiting {
		if w.kind != event.kind {
			continue
		}
		ofKind++
		if w.subject != "" && w.subject == event.subject {
			ofSubject++
		}
	}
	if ofKind >= maxMissed || ofSubject >= maxMissedPerSubject {
		return false
	}
	b.waiting[to] = append(waiting, &queuedEvent{event, time.Now().Add(missedTTL)})
	if !running {
		b.retrying.Go(func() { b.redeliver(n, to) })
	}
	return true
}

// redeliver retries a node's events until none are left.
func (b *backlog) redeliver(n *Nodes, to node.Process) {
	for delivered := map[*queuedEvent]bool{}; ; {
		round := b.remaining(to, delivered)
		if len(round) == 0 {
			return
		}
		clear(delivered)
		select {
		case <-time.After(retryInterval):
		case <-b.ctx.Done():
			return
		}
		for _, w := range round {
			if !b.ping(n, to) {
				break
			}
			ctx, cancel := context.WithTimeout(b.ctx, retryTimeout)
			_, err := rpc.Call[struct{}](ctx, n, to, w.kind, json.RawMessage(w.body))
			cancel()
			delivered[w] = rpc.IsDelivered(err)
		}
	}
}

// remaining drops a node's delivered and expired events and returns the rest.
func (b *backlog) remaining(to node.Process, delivered map[*queuedEvent]bool) []*queuedEvent {
	b.mu.Lock()
	defer b.mu.Unlock()
	now := time.Now()
	b.waiting[to] = slices.DeleteFunc(b.waiting[to],
		func(w *queuedEvent) bool { return delivered[w] || now.After(w.until) })
	if len(b.waiting[to]) == 0 {
		delete(b.waiting, to)
		delete(b.backAt, to)
	}
	return slices.Clone(b.waiting[to])
}

// close drops all events and waits for the goroutines.
func (b *backlog) close() {
	b.mu.Lock()
	b.cancel()
	b.mu.Unlock()
	b.retrying.Wait()
}
