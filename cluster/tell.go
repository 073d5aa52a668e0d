package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"sync"
	"time"

	"hubbub/cluster/link"
	"hubbub/cluster/node"
)

const (
	// maxMissed bounds the news of one kind that wait for one node. Later ones are dropped.
	maxMissed = 1000
	// maxMissedAbout is the share of one user or room in maxMissed.
	maxMissedAbout = 50
	// missedFor is how long news wait for a node. It may be cut off, and come back.
	missedFor = 5 * time.Minute
	// repeatTimeout bounds the waiting for the answer to repeated news.
	repeatTimeout = 5 * time.Second
	// repeatPause is the time before each round of repetitions.
	repeatPause = time.Second
)

// Perishable news may be wrong when they come late.
type Perishable interface {
	// Later returns what is repeated in their place.
	Later() any
}

// TellAll sends news to all other nodes, and waits until they have answered or ctx ends. A node
// that does not answer, or answers with an error, is told again in the background. So news may come
// twice, and after newer ones. News that wait count against the share of the user or room that they
// are about. An empty name has no share, and is for news about many.
func TellAll(ctx context.Context, n *Nodes, kind, about string, news any) {
	later := news
	if p, is := news.(Perishable); is {
		later = p.Later()
	}
	var telling sync.WaitGroup
	for _, other := range n.Others() {
		telling.Go(func() {
			if _, err := Ask[struct{}](ctx, n, other.Process, kind, news); isTold(err) {
				return
			}
			body, err := json.Marshal(later)
			if err != nil || !n.missed.add(n, other.Process, missedNews{kind, about, string(body)}) { //nolint:contextcheck // they outlive the request
				n.log.Debug("a node misses news", "node", other.Name, "kind", kind, "err", err)
			}
		})
	}
	telling.Wait()
}

// isTold reports whether a node needs no repetition. A node of an earlier release may not know the
// kind.
func isTold(err error) bool {
	remote, answered := errors.AsType[*link.RemoteError](err)
	return err == nil || answered && remote.Code == CodeUnknownKind
}

type missedNews struct{ kind, about, body string }

type waitingNews struct {
	missedNews

	until time.Time
}

// backlog has the news that other nodes have missed. A node with such news has a goroutine that
// repeats them. Safe for concurrent use.
type backlog struct {
	ctx       context.Context
	cancel    context.CancelFunc
	repeating sync.WaitGroup

	mu      sync.Mutex
	waiting map[node.Process][]*waitingNews
}

func newBacklog() *backlog {
	b := &backlog{waiting: make(map[node.Process][]*waitingNews)}
	b.ctx, b.cancel = context.WithCancel(context.Background())
	return b
}

// add has news repeated. It returns false when there is no room for them.
func (b *backlog) add(n *Nodes, to node.Process, news missedNews) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	waiting, running := b.waiting[to]
	if b.ctx.Err() != nil {
		return false
	}
	// Equal news wait once. The new entry is sent even if the old one is just being answered.
	waiting = slices.DeleteFunc(waiting, func(w *waitingNews) bool { return w.missedNews == news })
	ofKind, about := 0, 0
	for _, w := range waiting {
		if w.kind != news.kind {
			continue
		}
		ofKind++
		if w.about != "" && w.about == news.about {
			about++
		}
	}
	if ofKind >= maxMissed || about >= maxMissedAbout {
		return false
	}
	b.waiting[to] = append(waiting, &waitingNews{news, time.Now().Add(missedFor)})
	if !running {
		b.repeating.Go(func() { b.repeat(n, to) })
	}
	return true
}

// repeat tells a node what it has missed, until nothing is left.
func (b *backlog) repeat(n *Nodes, to node.Process) {
	for told := map[*waitingNews]bool{}; ; {
		round := b.remaining(to, told)
		if len(round) == 0 {
			return
		}
		clear(told)
		select {
		case <-time.After(repeatPause):
		case <-b.ctx.Done():
			return
		}
		for _, w := range round {
			if _, alive := n.Find(to); !alive || b.ctx.Err() != nil {
				break
			}
			ctx, cancel := context.WithTimeout(b.ctx, repeatTimeout)
			_, err := Ask[struct{}](ctx, n, to, w.kind, json.RawMessage(w.body))
			cancel()
			told[w] = isTold(err)
		}
	}
}

// remaining forgets the news of a node that are told or too old, and returns the others.
func (b *backlog) remaining(to node.Process, told map[*waitingNews]bool) []*waitingNews {
	b.mu.Lock()
	defer b.mu.Unlock()
	now := time.Now()
	b.waiting[to] = slices.DeleteFunc(b.waiting[to], func(w *waitingNews) bool { return told[w] || now.After(w.until) })
	if len(b.waiting[to]) == 0 {
		delete(b.waiting, to)
	}
	return slices.Clone(b.waiting[to])
}

// close drops all news, and waits for the goroutines.
func (b *backlog) close() {
	b.mu.Lock()
	b.cancel()
	b.mu.Unlock()
	b.repeating.Wait()
}
