package call

import (
	"cmp"
	"context"
	"slices"
	"time"

	"hubbub/api/wire"
	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
)

// Inter-node RPC kinds.
const (
	kindCall     = "call"           // a call's state changed
	kindRing     = "ring"           // a ring's state changed; since node.GroupCalls
	kindAdmitted = "ring admission" // may a user who is connected to the node enter a room? Since node.GroupCalls
	kindReach    = "reach"          // is a user connected to the node, or expected to resume?
	kindAccepted = "accepted calls" // of a user
)

// nodeTimeout limits RPCs to other nodes.
const nodeTimeout = time.Second

// onRemoteState handles a call state published by another node.
func (cs *Calls) onRemoteState(c Call) {
	c = c.Shifted(cs.ClockSkew())
	known, isKnown := cs.table.find(c.ID)
	switch {
	case !isKnown && !c.State.Finished() && time.Since(c.Expires) >= ringingRetention:
		// After a long partition, this node may have seen the call's end and forgotten it.
	case c.State == Missed && known.State == Accepted:
		// That node has missed the answer.
	default:
		cs.deliver(c)
	}
}

type reachRequest struct {
	User string `json:"user"`
	// Room and Except ask for Seated.
	Room   string `json:"room,omitempty"`
	Except string `json:"except,omitempty"`
	// Holder is a lineage that counts as Seated wherever it is, if it is exclusive.
	Holder string `json:"holder,omitempty"`
	// Call asks for that call's state.
	Call string `json:"call,omitempty"`
}

type reachResponse struct {
	Devices  int    `json:"devices"`
	Name     string `json:"name"`
	Expected bool   `json:"expected"`         // connected, or may resume
	Seated   bool   `json:"seated,omitempty"` // connected to Room, by a session of another lineage than Except
	// Call is the state that the node last sent to its users, or unknownCall. An earlier release leaves it empty.
	Call State `json:"call,omitempty"`
}

// unknownCall is the [reachResponse.Call] of a node that does not have the call. It is untyped, because the
// protocol lists every constant of State.
const unknownCall = "unknown"

func (r reachResponse) isConnected() bool { return r.Devices > 0 }

// hasCall reports whether the user is connected or may resume, and still takes the call to be active.
func (r reachResponse) hasCall() bool {
	return r.Expected && (r.Seated || r.Call == "" || !r.Call.Finished())
}

// sawHangUp reports whether the call was ended for everybody. A node that has missed the answer times it out only
// for its own users.
func (r reachResponse) sawHangUp() bool {
	return r.Call == Ended || r.Call == Cancelled || r.Call == Declined
}

// handleReach reports to another node whether a user is connected here or may resume.
func (cs *Calls) handleReach(_ context.Context, _ node.Process, req reachRequest) (reachResponse, error) {
	response := reachResponse{Expected: cs.Hub.Expects(req.User), Seated: cs.isSeated(req)}
	if devices := cs.Hub.Of(req.User); len(devices) > 0 {
		response.Devices, response.Name, response.Expected = len(devices), devices[0].Identify().User.Name, true
	}
	if req.Call != "" {
		known, _ := cs.table.find(req.Call)
		response.Call = cmp.Or(known.State, unknownCall)
	}
	return response, nil
}

// query asks other nodes about a user. It tries the nodes listed by presence first and then, unless their responses are
// enough, all of them, since presence is briefly incomplete after a Redis outage.
func (cs *Calls) query(ctx context.Context, req reachRequest, enough func([]reachResponse) bool) []reachResponse {
	ctx, cancel := context.WithTimeout(ctx, nodeTimeout)
	defer cancel()
	likely, _ := cs.Hub.NodesOf(ctx, req.User) // nodes missing due to an error are covered by the second round
	return rpc.CallLikely(ctx, cs.Hub.Nodes, likely, kindReach, req, enough)
}

// findUser queries other nodes for a user and returns a response that satisfies has.
func (cs *Calls) findUser(ctx context.Context, req reachRequest, has func(reachResponse) bool) (reachResponse, bool) {
	responses := cs.query(ctx, req, func(responses []reachResponse) bool { return slices.ContainsFunc(responses, has) })
	if i := slices.IndexFunc(responses, has); i >= 0 {
		return responses[i], true
	}
	return reachResponse{}, false
}

// isExpected reports whether a user is connected to, or may resume on, any reachable node.
func (cs *Calls) isExpected(ctx context.Context, user string) bool {
	if cs.Hub.Expects(user) {
		return true
	}
	_, expected := cs.findUser(ctx, reachRequest{User: user}, func(r reachResponse) bool { return r.Expected })
	return expected
}

// findParties reports whether both parties still have an accepted call on a reachable node, and whether another node
// knows that it has ended.
func (cs *Calls) findParties(c Call) (present, ended bool) {
	present = true
	for _, user := range []string{c.From, c.To} {
		local := cs.Hub.Expects(user)
		found := func(responses []reachResponse) bool {
			return local || slices.ContainsFunc(responses, reachResponse.hasCall)
		}
		responses := cs.query(cs.ctx, reachRequest{User: user, Room: c.Room, Call: c.ID}, found)
		present = present && found(responses)
		ended = ended || slices.ContainsFunc(responses, reachResponse.sawHangUp)
	}
	return present, ended
}

// findWithoutStore returns the calls of a session that resumes here while the store is unavailable. A client ends a call
// that is not listed, and if both parties were on a lost node, only the store has it. So this waits out a brief outage.
func (cs *Calls) findWithoutStore(ctx context.Context, user string) []Call {
	cs.table.mu.Lock()
	known := len(cs.table.active[user]) > 0
	cs.table.mu.Unlock()
	if known {
		return nil
	}
	if accepted := cs.acceptedElsewhere(ctx, user); len(accepted) > 0 {
		return accepted
	}
	return cs.table.readPatiently(ctx, user)
}

// acceptedElsewhere returns a user's accepted calls as the other nodes know them.
func (cs *Calls) acceptedElsewhere(ctx context.Context, user string) []Call {
	ctx, cancel := context.WithTimeout(ctx, nodeTimeout)
	defer cancel()
	return slices.Concat(rpc.CallAll[[]Call](ctx, cs.Hub.Nodes, kindAccepted, user)...)
}

func (cs *Calls) handleAccepted(_ context.Context, _ node.Process, user string) ([]Call, error) {
	cs.table.mu.Lock()
	defer cs.table.mu.Unlock()
	return slices.DeleteFunc(cs.table.ofUser(user, time.Now()), func(c Call) bool { return c.State != Accepted }), nil
}

// calleeInfo is a user who can be called.
type calleeInfo struct {
	name      string
	local     bool // connected to this node
	connected bool // to any node
	offline   bool // see [Call.Offline]
}

// locate is like reach, but also finds an offline user whom the backend rings.
func (cs *Calls) locate(ctx context.Context, user string) (calleeInfo, error) {
	callee, err := cs.reach(ctx, user)
	if !callee.connected && cs.BackendRings != nil && cs.sharesCalls() {
		if name, rings := cs.BackendRings(ctx, user); rings {
			return calleeInfo{name: name, local: cs.Hub.Nodes.IsStandalone(), offline: true}, nil
		}
	}
	return callee, err
}

// sharesCalls reports whether a user who connects later finds a call, on whichever node.
func (cs *Calls) sharesCalls() bool { return cs.table.shared != nil || cs.Hub.Nodes.IsStandalone() }

func errOffline() error { return wire.Offline.Error("the user is not connected") }

// reach finds a user who is connected to any node or reachable by push notification. The error is a protocol error.
func (cs *Calls) reach(ctx context.Context, user string) (calleeInfo, error) {
	if devices := cs.Hub.Of(user); len(devices) > 0 {
		return calleeInfo{name: devices[0].Identify().User.Name, local: true, connected: true}, nil
	}
	response, found := cs.findUser(ctx, reachRequest{User: user}, reachResponse.isConnected)
	if !found {
		if cs.Reachable != nil && cs.sharesCalls() {
			if name, reachable := cs.Reachable(ctx, user); reachable {
				return calleeInfo{name: name, local: cs.Hub.Nodes.IsStandalone()}, nil
			}
		}
		return calleeInfo{}, errOffline()
	}
	return calleeInfo{name: response.Name, connected: true}, nil
}
