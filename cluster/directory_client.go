package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"hubbub/cluster/node"
	"hubbub/cluster/ownership"
)

// timing holds the Directory's timeouts. Tests override them.
type timing struct {
	request time.Duration // for one node's response
	ready   time.Duration // for member discovery, before this node decides on its own
	probe   time.Duration // for an owner's response to a probe
	arrival time.Duration // for gossip about a node named in a message
	// How long a draining node lets others take over a room first.
	others       time.Duration
	tombstoneTTL time.Duration // lifetime of tombstones
	sweep        time.Duration
}

func defaultTiming() timing {
	return timing{
		request:      time.Second,
		ready:        time.Second,
		probe:        400 * time.Millisecond,
		arrival:      500 * time.Millisecond,
		others:       250 * time.Millisecond,
		tombstoneTTL: 2 * pushPullInterval,
		sweep:        5 * time.Second,
	}
}

// Kinds of requests.
const (
	opLocate   = "locate"
	opTakeover = "succeed"
	opHandover = "take"  // a handover
	opProbe    = "probe" // fails with ErrOwnerAlive if the node reaches the lost owner
)

const (
	maxHomes = 3 // home nodes tried per request
	maxHops  = 2 // forwards between nodes with different membership views
	// maxWitnesses limits the nodes that probe an owner for the home node.
	maxWitnesses = 3
)

// claimRequest is a request to another node's Directory.
type claimRequest struct {
	Kind string `json:"kind"`
	Room string `json:"room"`
	// Seen is the highest epoch that the requester has seen for the room.
	Seen uint64 `json:"seen,omitempty"`
	// For and Boot identify the original requester, even after forwarding.
	For  string `json:"for,omitempty"`
	Boot string `json:"boot,omitempty"`
	// Avoid lists the home nodes that did not respond. Hops counts forwards.
	Avoid []string `json:"avoid,omitempty"`
	Hops  int      `json:"hops,omitempty"`
	// Lost is the claim of the owner to take over from. Offer is the claim of a handover.
	Lost  Claim `json:"lost,omitzero"`
	Offer Claim `json:"offer,omitzero"`
}

// claimResponse holds a claim or an error reason.
type claimResponse struct {
	Claim  Claim  `json:"claim,omitzero"`
	Reason string `json:"reason,omitempty"`
}

// reasons maps wire identifiers to sentinel errors, so that errors.Is works on the requester.
var reasons = map[string]error{
	"owner alive": ErrOwnerAlive, "full": ErrDirectoryFull, "not a member": ErrNotMember, "not the owner": ErrNotOwner,
}

var errMalformedRequest = errors.New("malformed directory request")

func (q *claimRequest) requester() node.Process { return node.Process{Name: q.For, Boot: q.Boot} }

func parseClaimRequest(body []byte) (claimRequest, error) {
	var q claimRequest
	if err := json.Unmarshal(body, &q); err != nil {
		return claimRequest{}, fmt.Errorf("%w: %w", errMalformedRequest, err)
	}
	ok := q.Room != "" && len(q.Room) <= ownership.MaxRoom && q.Seen <= ownership.MaxEpoch &&
		len(q.For) <= ownership.MaxOwner && len(q.Boot) <= ownership.MaxBoot && q.Hops >= 0 && len(q.Avoid) <= maxHomes
	switch q.Kind {
	case opLocate:
	case opTakeover, opProbe:
		ok = ok && q.Lost.Valid() && !q.Lost.Released && q.Lost.Room == q.Room
	case opHandover:
		ok = ok && q.Offer.Valid() && q.Offer.Room == q.Room && !q.Offer.Released
	default:
		ok = false
	}
	if !ok {
		return claimRequest{}, errMalformedRequest
	}
	return q, nil
}

// home returns the node that decides a request. It never chooses a node in Avoid or the lost owner,
// and chooses a draining node only when no other is left.
func (d *Directory) home(q *claimRequest) (node.Process, bool) {
	v := d.members.current.Load()
	for _, draining := range []bool{false, true} {
		home, ok := ownership.Home(q.Room, func(yield func(string) bool) {
			for _, n := range v.sorted {
				lost := q.Kind == opTakeover && q.Lost.Owner == n.Process
				if n.Draining == draining && !lost && !slices.Contains(q.Avoid, n.Name) && !yield(n.Name) {
					return
				}
			}
		})
		if ok {
			return v.nodes[home].Process, true
		}
	}
	return node.Process{}, false
}

// watchKnown returns the valid claim for a room, if this node knows one, and watches the room. If
// the claim names this node, it accepts the room.
func (d *Directory) watchKnown(room string) (Claim, bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	c, ok := d.validClaim(room)
	if !ok {
		return Claim{}, false
	}
	if d.isOwn(c) {
		d.own(room)
	}
	d.watch(room, notified{c, true})
	return c, true
}

// resolve sends a request to the room's home node, which may be this one, falling back to the next in rank if it does
// not respond.
func (d *Directory) resolve(ctx context.Context, q claimRequest) (Claim, error) {
	wait, cancel := context.WithTimeout(ctx, d.limits.ready)
	d.members.AwaitReady(wait)
	cancel()
	if d.members.IsRefused() {
		return Claim{}, ErrNotMember
	}
	q.For, q.Boot = d.self.Name, d.self.Boot
	d.mu.Lock()
	d.requested[q.Room]++
	last, _ := d.table.Get(q.Room)
	d.mu.Unlock()
	q.Seen = last.Epoch
	c, err := d.callHomes(ctx, &q)

	d.mu.Lock()
	defer d.mu.Unlock()
	defer d.releaseUnwanted(q.Room)
	defer d.endRequest(q.Room)
	if err != nil {
		return Claim{}, err
	}
	d.learnWanted(c)
	if now, ok := d.validClaim(q.Room); ok {
		c = now // a greater claim may have come first
	} else if d.isOwn(c) {
		return Claim{}, errors.New("claim was superseded by that of a dead node")
	}
	if d.isOwn(c) {
		d.own(q.Room)
	}
	d.watch(q.Room, notified{c, true})
	return c, nil
}

func (d *Directory) callHomes(ctx context.Context, q *claimRequest) (Claim, error) {
	var errs error
	for range maxHomes {
		home, ok := d.home(q)
		if !ok {
			break
		}
		if home.Name == d.self.Name {
			return d.serveAsHome(ctx, q)
		}
		c, err := d.callNode(ctx, home, q)
		if err == nil {
			// The owner may have joined just now, and the caller will want to reach it.
			wait, cancel := context.WithTimeout(ctx, d.limits.arrival)
			d.members.await(wait, c.Owner)
			cancel()
			return c, nil
		}
		if errors.Is(err, ErrOwnerAlive) || errors.Is(err, ErrDirectoryFull) || ctx.Err() != nil {
			return Claim{}, err
		}
		errs = errors.Join(errs, err)
		q.Avoid = append(q.Avoid, home.Name)
	}
	return Claim{}, errors.Join(errors.New("no home node responded"), errs)
}

// callNode sends a request to one node and returns the resulting claim.
func (d *Directory) callNode(ctx context.Context, to node.Process, q *claimRequest) (Claim, error) {
	body, err := json.Marshal(q)
	if err != nil {
		return Claim{}, fmt.Errorf("call %s: %w", to.Name, err)
	}
	if d.cfg.Call == nil {
		return Claim{}, fmt.Errorf("call %s: no transport configured", to.Name)
	}
	ctx, cancel := context.WithTimeout(ctx, d.limits.request)
	defer cancel()
	reply, err := d.cfg.Call(ctx, to, body)
	if err != nil {
		return Claim{}, fmt.Errorf("call %s: %w", to.Name, err)
	}
	c, err := parseClaimResponse(reply, q.Room)
	if err != nil {
		return Claim{}, fmt.Errorf("call %s: %w", to.Name, err)
	}
	return c, nil
}

func parseClaimResponse(reply []byte, room string) (Claim, error) {
	var a claimResponse
	if err := json.Unmarshal(reply, &a); err != nil {
		return Claim{}, fmt.Errorf("malformed directory response: %w", err)
	}
	if a.Reason != "" {
		if known, ok := reasons[a.Reason]; ok {
			return Claim{}, known
		}
		return Claim{}, errors.New(a.Reason)
	}
	if !a.Claim.Valid() || a.Claim.Room != room || a.Claim.Released {
		return Claim{}, errors.New("malformed directory response")
	}
	return a.Claim, nil
}

// offer asks another process to become the owner of a room that this node owns.
func (d *Directory) offer(ctx context.Context, to node.Process, c Claim) (Claim, error) {
	given, err := d.callNode(ctx, to,
		&claimRequest{Kind: opHandover, Room: c.Room, For: d.self.Name, Boot: d.self.Boot, Offer: c})
	if err != nil {
		return Claim{}, err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.learn(given, 0)
	return given, nil
}
