// Package rpc provides typed requests between nodes, encoded as JSON. It depends on [Peers] alone, so that its users do
// not depend on gossip or QUIC.
package rpc

import (
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"slices"
	"sync"

	"hubbub/cluster/node"
	"hubbub/internal/task"
)

// Peers is this node's view of the cluster. A standalone server is a cluster of one. It is safe for concurrent use,
// and only the methods with a context block.
type Peers interface {
	// Self returns this process.
	Self() node.Process
	// IsStandalone reports whether clustering is disabled.
	IsStandalone() bool
	// Others returns all other nodes that are alive.
	Others() []node.Member
	// Absent returns the processes that are believed dead but may return. Broadcast queues its events for them.
	Absent() []node.Process
	// Find returns the node of a process, or false if it is not alive. A restarted node is a different process.
	Find(p node.Process) (node.Member, bool)
	// Register sets the handler for a kind of request. It must be called before the node joins the cluster.
	Register(kind string, handle Handler)
	// Request sends a request at most once and waits for the response, or until ctx ends. The error is a *RemoteError
	// if the handler failed. After any other error, it is not known whether the handler ran.
	Request(ctx context.Context, to node.Process, kind string, body []byte) ([]byte, error)
	// Broadcast sends an event to all other nodes and waits until they have responded or ctx ends. Failed deliveries
	// are retried in the background, and so is delivery to a node that returns after it was believed dead. Events may
	// therefore be duplicated and reordered; see [Perishable]. Queued events count against the quota of subject, a user
	// or room. An empty subject, for events about many, has no quota of its own.
	Broadcast(ctx context.Context, kind, subject string, event any)
	// IsBehind reports whether any reachable node has yet to redeliver a Broadcast to a process. Events that the process
	// keeps rejecting count only for its first seconds back.
	IsBehind(ctx context.Context, p node.Process) bool
}

// Handler handles a request from another node. Handlers run concurrently. See [RemoteError] for how errors arrive.
type Handler func(ctx context.Context, from node.Process, body []byte) ([]byte, error)

// Perishable is an event that may be stale when redelivered.
type Perishable interface {
	// ForRetry returns the event to redeliver instead.
	ForRetry() any
}

// Handle registers the handler for an RPC kind. Call it before the node joins the cluster.
func Handle[Q, A any](p Peers, kind string, handle func(ctx context.Context, from node.Process, req Q) (A, error)) {
	p.Register(kind, func(ctx context.Context, from node.Process, body []byte) ([]byte, error) {
		var req Q
		if err := json.Unmarshal(body, &req); err != nil {
			return nil, fmt.Errorf("decode node request: %w", err)
		}
		a, err := handle(ctx, from, req)
		if err != nil {
			return nil, err
		}
		return json.Marshal(a)
	})
}

// Call sends a request to one process and returns its response. It fails if [Peers.Request] fails or the response does
// not decode as an A.
func Call[A any](ctx context.Context, p Peers, to node.Process, kind string, req any) (answer A, err error) {
	err = call(ctx, p, to, kind, req, &answer)
	return answer, err
}

// call is the part of Call that need not be compiled for each type.
func call(ctx context.Context, p Peers, to node.Process, kind string, req, answer any) error {
	task.GrowStack() // most calls have a new goroutine
	body, err := json.Marshal(req)
	if err == nil {
		body, err = p.Request(ctx, to, kind, body)
	}
	if err != nil {
		return fmt.Errorf("call %s on %s: %w", kind, to.Name, err)
	}
	if err := json.Unmarshal(body, answer); err != nil {
		return fmt.Errorf("decode %s response from %s: %w", kind, to.Name, err)
	}
	return nil
}

// CallAll calls all other nodes concurrently and returns the responses that arrive before ctx ends.
func CallAll[A any](ctx context.Context, p Peers, kind string, req any) []A {
	others := p.Others()
	processes := make([]node.Process, len(others))
	for i, other := range others {
		processes[i] = other.Process
	}
	return callEach[A](ctx, p, processes, kind, req)
}

// Responses is like CallAll, but yields each response as it arrives. Leaving the loop cancels the other calls.
func Responses[A any](ctx context.Context, p Peers, kind string, req any) iter.Seq[A] {
	return func(yield func(A) bool) {
		var calls sync.WaitGroup
		defer calls.Wait()
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		others := p.Others()
		results := make(chan *A, len(others)) // nil for a failure
		for _, other := range others {
			calls.Go(func() {
				answer := new(A)
				if call(ctx, p, other.Process, kind, req, answer) != nil {
					answer = nil
				}
				results <- answer
			})
		}
		for range others {
			if answer := <-results; answer != nil && !yield(*answer) {
				return
			}
		}
	}
}

// CallLikely first calls the likely nodes concurrently. If enough rejects their responses, it returns those of CallAll
// instead. This process and dead processes in likely are skipped.
func CallLikely[A any](
	ctx context.Context, p Peers, likely []node.Process, kind string, req any, enough func([]A) bool,
) []A {
	var alive []node.Process
	for _, to := range likely {
		if _, found := p.Find(to); found && to != p.Self() && !slices.Contains(alive, to) {
			alive = append(alive, to)
		}
	}
	if answers := callEach[A](ctx, p, alive, kind, req); enough(answers) {
		return answers
	}
	return CallAll[A](ctx, p, kind, req)
}

func callEach[A any](ctx context.Context, p Peers, to []node.Process, kind string, req any) []A {
	var (
		mu      sync.Mutex
		answers []A
		wg      sync.WaitGroup
	)
	for _, process := range to {
		wg.Go(func() {
			answer, err := Call[A](ctx, p, process, kind, req)
			if err != nil {
				return
			}
			mu.Lock()
			defer mu.Unlock()
			answers = append(answers, answer)
		})
	}
	wg.Wait()
	return answers
}
