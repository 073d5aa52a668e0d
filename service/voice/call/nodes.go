package call

import (
	"context"
	"slices"
	"time"

	"hubbub/api/wire"
	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
)

// Inter-node RPC kinds.
const (
	kindCall  = "call"  // a call's state changed
	kindReach = "reach" // is a user connected to the node, or expected to resume?
)

// nodeTimeout limits RPCs to other nodes.
const nodeTimeout = time.Second

// onRemoteState handles a call state published by another node. It ignores stale ringing states, which arrive after a
// long partition.
func (cs *Calls) onRemoteState(c Call) {
	if c.State != Ringing || time.Since(c.Expires) < ringingRetention {
		cs.deliver(c)
	}
}

type reachRequest struct {
	User string `json:"user"`
	// Room and Except ask for Seated.
	Room   string `json:"room,omitempty"`
	Except string `json:"except,omitempty"`
}

type reachResponse struct {
	Devices  int    `json:"devices"`
	Name     string `json:"name"`
	Expected bool   `json:"expected"`         // connected, or may resume
	Seated   bool   `json:"seated,omitempty"` // connected to Room, by a session of another lineage than Except
}

// handleReach reports to another node whether a user is connected here or may resume.
func (cs *Calls) handleReach(_ context.Context, _ node.Process, req reachRequest) (reachResponse, error) {
	devices := cs.Hub.Of(req.User)
	if len(devices) == 0 {
		return reachResponse{Expected: cs.Hub.Expects(req.User)}, nil
	}
	return reachResponse{
		Devices: len(devices), Name: devices[0].Identify().User.Name, Expected: true, Seated: cs.isSeated(req),
	}, nil
}

// findUser queries other nodes for a user and returns a response that satisfies has. It tries the nodes listed by
// presence first and then all of them, since presence is briefly incomplete after a Redis outage.
func (cs *Calls) findUser(ctx context.Context, req reachRequest, has func(reachResponse) bool) (reachResponse, bool) {
	ctx, cancel := context.WithTimeout(ctx, nodeTimeout)
	defer cancel()
	likely, _ := cs.Hub.NodesOf(ctx, req.User) // nodes missing due to an error are covered by the second round
	responses := rpc.CallLikely(ctx, cs.Hub.Nodes, likely, kindReach, req,
		func(responses []reachResponse) bool { return slices.ContainsFunc(responses, has) })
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

// calleeInfo is a user who can be called.
type calleeInfo struct {
	name  string
	local bool // connected to this node
}

// reach finds a user who is connected to any node or reachable by push notification. The error is a protocol error.
func (cs *Calls) reach(ctx context.Context, user string) (calleeInfo, error) {
	if devices := cs.Hub.Of(user); len(devices) > 0 {
		return calleeInfo{name: devices[0].Identify().User.Name, local: true}, nil
	}
	response, found := cs.findUser(ctx, reachRequest{User: user}, func(r reachResponse) bool { return r.Devices > 0 })
	if !found {
		// A user who opens the app from the notification finds the call only if all nodes share it.
		if cs.Reachable != nil && (cs.table.shared != nil || cs.Hub.Nodes.IsStandalone()) {
			if name, reachable := cs.Reachable(ctx, user); reachable {
				return calleeInfo{name: name, local: cs.Hub.Nodes.IsStandalone()}, nil
			}
		}
		return calleeInfo{}, wire.Offline.Error("the user is not connected")
	}
	return calleeInfo{name: response.Name}, nil
}
