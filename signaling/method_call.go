package signaling

import (
	"context"

	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/service/voice/call"
)

type callParams struct {
	// The callee's user ID.
	To    string `json:"to"`
	Media string `json:"media" enum:"audio,video"`
}

// callUser rings all of a user's devices.
func callUser(ctx context.Context, c *request, in callParams) (any, error) {
	if err := identity.CheckIdentifier("to", in.To); err != nil {
		return nil, err
	}
	from := c.session.User
	switch {
	case !c.session.Grants.Call:
		return nil, wire.Forbidden("the token does not allow calls")
	case in.To == from.ID:
		return nil, wire.Invalid("to is the caller")
	}
	if err := c.refuseCall(in); err != nil {
		return nil, err
	}
	defer c.server.endUnwantedCalls(in.To) // a block may arrive while the call is created
	return nil, c.server.calls.Ring(ctx, call.Call{
		From: from.ID, FromName: from.Name, To: in.To, Media: in.Media, Network: c.session.network,
	}, c.received, func(r call.Result) {
		c.reply(r)
		c.logAction("call", "call", r.Call.ID, "from", from.ID, "to", in.To, "media", in.Media)
	})
}

type answerParams struct {
	// The call's id.
	Call   string `json:"call"`
	Accept bool   `json:"accept"`
}

// answerCall accepts or declines a ringing call. The first device that accepts wins; one that
// declines ends it for all.
func answerCall(ctx context.Context, c *request, in answerParams) (any, error) {
	return c.server.calls.Answer(ctx, c.session.User.ID, in.Call, in.Accept, c.received)
}

type hangUpParams struct {
	// The call's id.
	Call string `json:"call"`
}

// hangUp ends a call, or cancels it while it rings.
func hangUp(ctx context.Context, c *request, in hangUpParams) (any, error) {
	return c.server.calls.HangUp(ctx, c.session.User.ID, in.Call)
}
