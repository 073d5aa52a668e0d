package call

import (
	"cmp"
	"context"
	"slices"
	"time"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/policy"
)

// Pending reports whether the backend has started the call, and its caller has not answered. It then rings for the
// caller, and does not exist for the callee. The caller's answer places it, which makes it an ordinary call.
func (c Call) Pending() bool { return c.Backend && c.PlacedBy == "" }

// RingsFor returns the user who is to answer the call.
func (c Call) RingsFor() string {
	if c.Pending() {
		return c.From
	}
	return c.To
}

type createCallParams struct {
	// The user ID of the party who is rung first.
	From string `json:"from"`
	// The user ID of the party who is rung once `from` has answered.
	To    string `json:"to"`
	Media string `json:"media" enum:"audio,video"`
}

// createCall starts a call between two users. Both have to answer it: first `from`, then `to`.
func (cs *Calls) createCall(ctx context.Context, c caller.Caller, in createCallParams) (caller.Continuation, error) {
	if err := cmp.Or(identity.CheckIdentifier("from", in.From), identity.CheckIdentifier("to", in.To)); err != nil {
		return nil, err
	}
	call := Call{From: in.From, To: in.To, Media: in.Media, Backend: true}
	if in.From == in.To {
		return nil, wire.Invalid("from and to are the same user")
	}
	if err := cs.refuseParties(call); err != nil {
		return nil, err
	}
	return func() (any, error) {
		defer cs.ApplyPrivacy(in.To) // a block may arrive while the call is created
		var result Result
		err := cs.Ring(ctx, call, c.Received, func(r Result) { result = r })
		return result, err
	}, nil
}

// refuseParties returns an error if the parties of a pending call could not call each other, whatever their tokens.
func (cs *Calls) refuseParties(c Call) error {
	switch {
	case cs.Access.IsRestricted(c.From):
		return wire.Forbidden("the caller is timed out, banned or disabled")
	case cs.Privacy.HasBlocked(c.From, c.To) || cs.Privacy.HasBlocked(c.To, c.From):
		e := wire.Forbidden("one of the users has blocked the other")
		e.Data.Blocked = true
		return e
	case cs.Privacy.DoNotDisturb(c.From) || cs.Privacy.DoNotDisturb(c.To):
		return doNotDisturb()
	}
	return nil
}

// placed returns a pending call as it is after its caller's answer.
func (cs *Calls) placed(ctx context.Context, c Call, lineage string, now time.Time) (Call, error) {
	callee, _ := cs.locate(ctx, c.To) // one who has left meanwhile may return while it rings
	c.PlacedBy, c.Offline = lineage, callee.offline
	c.Expires = now.Add(c.ringTime()).Truncate(time.Millisecond)
	return c, cs.refuseParties(c)
}

// checkCallee cancels a pending call in the name of a callee who can no longer be rung, and returns the current call.
func (cs *Calls) checkCallee(ctx context.Context, c Call) Call {
	others, _ := cs.table.read(ctx, c.To) // without the store, the call cannot be placed either
	busy := slices.ContainsFunc(others, func(other Call) bool { return other.State == Accepted && other.ID != c.ID })
	if !busy && !cs.Privacy.DoNotDisturb(c.To) && cs.Access.RestrictionsOf(c.To, "")&policy.ServerBan == 0 {
		return c
	}
	cancelled := c
	cancelled.EndedBy = c.To
	current, _, err := cs.finish(ctx, cancelled, Cancelled)
	if err != nil {
		return c // watchPending tries again
	}
	return current
}

// watchPending times out a pending call and watches its parties. Neither may be connected, so the node that has started
// it does this too. That node is sent no changes, and reads them from the store.
func (cs *Calls) watchPending(known knownCall) {
	current, err := cs.find(cs.ctx, known.call.ID)
	switch {
	case err == nil && (!current.Pending() || current.State != Ringing):
		cs.deliver(current)
	case !time.Now().Before(known.ringsUntil):
		cs.miss(known.call)
	case err == nil:
		cs.watchRung(current)
		cs.Tasks.Go(func() { cs.checkCallee(cs.ctx, current) })
	}
}

// endCall ends any user's call, or cancels it while it rings.
func (cs *Calls) endCall(ctx context.Context, c caller.Caller, in hangUpParams) (caller.Continuation, error) {
	return func() (any, error) {
		found, err := cs.find(ctx, in.Call)
		if err != nil {
			return nil, asError(err)
		}
		return cs.endAs(ctx, c.User.ID, found)
	}, nil
}

// Get returns any user's call, as the backend sees it.
func (cs *Calls) Get(ctx context.Context, id string) (Result, error) {
	c, err := cs.find(ctx, id)
	return cs.resultFor("", c), asError(err)
}
