package call

import (
	"context"
	"errors"
	"slices"

	"hubbub/api/caller"
	"hubbub/api/wire"
	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
)

// admission says whether a user could join a room. A greater value wins among a user's sessions.
type admission int

const (
	admissionUnknown admission = iota // the user has no account and no session
	admissionRefused
	admissionFull
	admissionGranted
)

type admissionRequest struct {
	User string `json:"user"`
	Room string `json:"room"`
}

// checkAdmission returns a protocol error unless a user can join a room, since a ring gives no access to it. The
// sender does not learn the cause, which may be a ban.
func (rs *Rings) checkAdmission(ctx context.Context, req admissionRequest) error {
	switch rs.admissionOf(ctx, req) {
	case admissionUnknown:
		return errOffline()
	case admissionRefused:
		return errNoAccess()
	case admissionFull:
		return wire.RoomFull.Error("the room is full")
	case admissionGranted:
	}
	return nil
}

func errNoAccess() error {
	e := wire.Forbidden("this user cannot join the room")
	e.Data.NoAccess = true
	return e
}

func (rs *Rings) admissionOf(ctx context.Context, req admissionRequest) admission {
	if account, has := rs.cfg.Account(req.User); has {
		return rs.admissionAs(ctx, caller.Viewer{Identity: account}, req.Room)
	}
	// Only a session knows what a token allows.
	local, _ := rs.handleAdmitted(ctx, node.Process{}, req)
	if local == admissionGranted {
		return local
	}
	ctx, cancel := context.WithTimeout(ctx, nodeTimeout)
	defer cancel()
	return slices.Max(append(rpc.CallAll[admission](ctx, rs.cfg.Hub.Nodes, kindAdmitted, req), local))
}

// handleAdmitted checks a user's sessions on this node.
func (rs *Rings) handleAdmitted(ctx context.Context, _ node.Process, req admissionRequest) (best admission, _ error) {
	for _, client := range rs.cfg.Hub.Of(req.User) {
		who := caller.Viewer{Identity: client.Identify(), Network: client.Network}
		best = max(best, rs.admissionAs(ctx, who, req.Room))
	}
	return best, nil
}

func (rs *Rings) admissionAs(ctx context.Context, who caller.Viewer, name string) admission {
	err := rs.cfg.Rooms.Admit(ctx, who, name)
	if err == nil {
		return admissionGranted
	}
	if refusal, is := errors.AsType[*wire.Error](err); is && refusal.Data.Reason == wire.RoomFull.Reason {
		return admissionFull
	}
	return admissionRefused
}
