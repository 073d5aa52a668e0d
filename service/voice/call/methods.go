package call

import (
	"context"
	"errors"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/policy"
)

type callParams struct {
	// The callee's user ID.
	To    string `json:"to"`
	Media string `json:"media" enum:"audio,video"`
}

// callUser rings all of a user's devices.
func (cs *Calls) callUser(ctx context.Context, c caller.Request, in callParams) (any, error) {
	if err := identity.CheckIdentifier("to", in.To); err != nil {
		return nil, err
	}
	from := c.User
	if in.To == from.ID {
		return nil, wire.Invalid("to is the caller")
	}
	if err := cs.refuse(ctx, c.Caller, in); err != nil {
		return nil, err
	}
	defer cs.ApplyPrivacy(in.To) // a block may arrive while the call is created
	var room string
	wanted := Call{
		From: from.ID, FromName: from.Name, To: in.To, Media: in.Media, Network: c.Network, PlacedBy: c.Lineage,
	}
	err := cs.Ring(ctx, wanted, c.Received, func(r Result) {
		room = r.Call.Room
		c.Reply(r)
		c.LogAction("call", "call", r.Call.ID, "from", from.ID, "to", in.To, "media", in.Media)
	})
	if err == nil {
		cs.ClaimVoice(ctx, c.Seat, room)
	}
	cs.reportUnreached(c.Caller, wanted, err)
	return nil, err
}

// reportUnreached reports a call as missed if err says that its callee is offline or busy.
func (cs *Calls) reportUnreached(by caller.Caller, c Call, err error) {
	refusal, isRefusal := errors.AsType[*wire.Error](err)
	if !isRefusal || cs.Refused == nil {
		return
	}
	if refusal.Code == wire.Offline.Code || refusal.Code == wire.Busy.Code {
		c.ID, c.State = identity.NewID(), Missed
		cs.Refused(by, c)
	}
}

type answerParams struct {
	// The call's id.
	Call   string `json:"call"`
	Accept bool   `json:"accept"`
}

// answerCall accepts or declines a ringing call. The first device that accepts wins; one that
// declines ends it for all.
func (cs *Calls) answerCall(ctx context.Context, c caller.Request, in answerParams) (any, error) {
	if !in.Accept {
		return cs.Decline(ctx, c.User.ID, in.Call, c.Received)
	}
	accepted, err := cs.answer(ctx, c.User.ID, in.Call, c.Lineage, c.Received)
	if err == nil {
		c.Reply(accepted)
		cs.ClaimVoice(ctx, c.Seat, accepted.Call.Room)
	}
	return accepted, err
}

type hangUpParams struct {
	// The call's id.
	Call string `json:"call"`
}

// hangUp ends a call, or cancels it while it rings.
func (cs *Calls) hangUp(ctx context.Context, c caller.Request, in hangUpParams) (any, error) {
	return cs.HangUp(ctx, c.User.ID, in.Call)
}

// refuse returns an error if a block or the callee's status stops a call.
func (cs *Calls) refuse(ctx context.Context, c caller.Caller, in callParams) error {
	if err := c.May(policy.Call, caller.Target{Recipient: in.To}); err != nil || !cs.Privacy.DoNotDisturb(in.To) {
		return err
	}
	missed, err := cs.storeMissed(ctx, Call{
		From: c.User.ID, FromName: c.User.Name, To: in.To, Media: in.Media, Network: c.Network,
	}, c.Received)
	if errors.Is(err, ErrTooMany) || errors.Is(err, ErrFull) {
		return asError(err)
	}
	if err == nil && cs.Refused != nil {
		cs.Refused(c, missed)
	}
	return doNotDisturb()
}

func doNotDisturb() error {
	e := wire.Busy.Error("this user's status is do not disturb")
	e.Data.DoNotDisturb = true
	return e
}

// ApplyPrivacy ends the calls that a user's blocks or status no longer allow. It does not block.
func (cs *Calls) ApplyPrivacy(user string) {
	cs.EndUnwanted(user, cs.Privacy.HasBlocked, cs.Privacy.DoNotDisturb(user))
}
