package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"hubbub/cluster/node"
	"hubbub/cluster/ownership"
	"hubbub/internal/task"
)

// ServeRequest handles a request sent through DirectoryConfig.Call. It returns an error only for a malformed request;
// other errors are encoded in the response.
func (d *Directory) ServeRequest(ctx context.Context, from node.Process, body []byte) ([]byte, error) {
	q, err := parseClaimRequest(body)
	if err != nil {
		return nil, err
	}
	if q.For == "" || q.Hops == 0 {
		q.For, q.Boot = from.Name, from.Boot
	}
	var a claimResponse
	a.Claim, err = d.serve(ctx, &q)
	if err != nil {
		d.log.Debug("directory request failed", "room", q.Room, "requester", q.For, "err", err)
		a = claimResponse{Reason: reason(err)}
	}
	reply, err := json.Marshal(a)
	if err != nil {
		return nil, fmt.Errorf("encode response to %s: %w", from.Name, err)
	}
	return reply, nil
}

func reason(err error) string {
	for text, known := range reasons {
		if errors.Is(err, known) {
			return text
		}
	}
	return err.Error()
}

func (d *Directory) serve(ctx context.Context, q *claimRequest) (Claim, error) {
	if q.Kind == opProbe {
		if d.isReachable(ctx, q.Lost.Owner) {
			return Claim{}, ErrOwnerAlive
		}
		return q.Lost, nil
	}
	// A claim for an unknown process would be invalid here, so the next requester would become the owner too.
	wait, cancel := context.WithTimeout(ctx, d.limits.arrival)
	defer cancel()
	if !d.members.await(wait, q.requester()) {
		return Claim{}, ErrNotMember
	}
	if q.Kind == opHandover {
		return d.accept(q)
	}
	// Nodes with different membership views choose different home nodes. Forwarding makes a single one decide, as long
	// as few views differ.
	if home, ok := d.home(q); ok && home != d.self && q.Hops < maxHops && home.Name != q.For {
		onward := *q
		onward.Hops++
		c, err := d.callNode(ctx, home, &onward)
		if err == nil || errors.Is(err, ErrOwnerAlive) {
			if err == nil {
				d.Learn(c)
			}
			return c, err
		}
	}
	return d.serveAsHome(ctx, q)
}

// serveAsHome decides a request as the room's home node.
func (d *Directory) serveAsHome(ctx context.Context, q *claimRequest) (Claim, error) {
	if q.Kind == opTakeover {
		return d.serveTakeover(ctx, q)
	}
	to := q.requester()
	if n, ok := d.members.Find(q.For); ok && n.Draining && !d.members.Self().Draining {
		to = d.self
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	c, err := d.grant(q.Room, to, q.Seen)
	if err == nil && to == d.self && q.requester() != d.self && d.isOwn(c) {
		// No local caller requested the room, so OnChange must report it.
		d.watch(q.Room, notified{})
		d.own(q.Room)
	}
	return c, err
}

func (d *Directory) serveTakeover(ctx context.Context, q *claimRequest) (Claim, error) {
	d.mu.Lock()
	d.learn(q.Lost, 0)
	d.mu.Unlock()
	if c, ok := d.takenOver(q); ok {
		return c, nil
	}
	if d.isWitnessed(ctx, q.Lost) {
		return Claim{}, ErrOwnerAlive
	}
	if n, ok := d.members.Find(q.For); ok && n.Draining {
		// Give the room's other nodes time to take over first.
		_ = task.Sleep(ctx, d.limits.others)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if c, ok := d.validClaim(q.Room); ok && c.Owner != q.Lost.Owner {
		return c, nil
	}
	return d.forceGrant(q.Room, q.requester(), max(q.Seen, q.Lost.Epoch))
}

// takenOver returns the claim of an owner that has already replaced the lost one.
func (d *Directory) takenOver(q *claimRequest) (Claim, bool) {
	c, ok := d.Known(q.Room)
	return c, ok && c.Owner != q.Lost.Owner
}

// isWitnessed reports whether this node or one of a few others reaches a claim's owner, as in SWIM's indirect probes
// (Das et al., 2002). One broken link therefore moves no room by force. Concurrent callers share one round.
func (d *Directory) isWitnessed(ctx context.Context, lost Claim) bool {
	v := d.members.current.Load()
	if !v.alive(lost.Owner) {
		return false
	}
	alive, _, _ := d.probes.Do("witnesses of "+lost.Owner.String(), func() (any, error) {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), d.limits.probe)
		defer cancel()
		var alive atomic.Bool
		var probing sync.WaitGroup
		witnesses := slices.DeleteFunc(slices.Clone(v.sorted), func(n node.Member) bool {
			return n.Process == d.self || n.Process == lost.Owner
		})
		for _, witness := range witnesses[:min(len(witnesses), maxWitnesses)] {
			probing.Go(func() {
				_, err := d.callNode(ctx, witness.Process, &claimRequest{Kind: opProbe, Room: lost.Room, Lost: lost})
				alive.CompareAndSwap(false, errors.Is(err, ErrOwnerAlive))
			})
		}
		if d.isReachable(ctx, lost.Owner) {
			alive.Store(true)
			cancel()
		}
		probing.Wait()
		return alive.Load(), nil
	})
	return alive == true
}

// isReachable probes a process. Concurrent callers share one probe.
func (d *Directory) isReachable(ctx context.Context, p node.Process) bool {
	if !d.members.current.Load().alive(p) {
		return false
	}
	if p == d.self {
		return true
	}
	if d.cfg.Probe == nil {
		return false
	}
	alive, _, _ := d.probes.Do(p.String(), func() (any, error) {
		// Other callers share the result, so it must not end with this caller's context.
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), d.limits.probe)
		defer cancel()
		return d.cfg.Probe(ctx, p), nil
	})
	return alive == true
}

// accept completes a handover to this node.
func (d *Directory) accept(q *claimRequest) (Claim, error) {
	if !d.isOwn(q.Offer) {
		return Claim{}, fmt.Errorf("room %q was offered to another node", q.Room)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if last, ok := d.table.Get(q.Room); ok && last != q.Offer {
		if ownership.Compare(last, q.Offer) > 0 {
			return Claim{}, ErrNotOwner // another node has the room, or had it last
		}
	}
	d.learnWanted(q.Offer)
	if now, ok := d.table.Get(q.Room); !ok || now != q.Offer {
		return Claim{}, ErrDirectoryFull
	}
	d.broadcast(q.Room)
	d.watch(q.Room, notified{}) // so that OnChange reports it
	d.own(q.Room)
	return q.Offer, nil
}
