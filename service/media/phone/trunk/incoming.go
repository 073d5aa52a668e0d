package trunk

import (
	"context"
	"slices"
	"strings"

	"github.com/emiago/sipgo/sip"

	"hubbub/service/media/phone/telephony"
)

// invitation implements [telephony.Invitation].
type invitation struct {
	party telephony.Party
	agent *Agent
	req   *sip.Request
	tx    *sip.ServerTx
}

// respond sends a response without a body.
func respond(req *sip.Request, tx *sip.ServerTx, code int, reason string, headers ...sip.Header) {
	res := sip.NewResponseFromRequest(req, code, reason, nil)
	for _, h := range headers {
		res.AppendHeader(h)
	}
	_ = tx.Respond(res) // the other side retransmits its request, or gives up
}

// handle serves a request that starts a transaction.
func (a *Agent) handle(req *sip.Request, tx *sip.ServerTx) {
	tag, inDialog := req.To().Params.Get("tag")
	a.mu.Lock()
	c := a.calls[dialogID{req.CallID().Value(), tag}]
	a.mu.Unlock()
	// We send no provisional response but 100, so reliable ones (RFC 3262) never apply.
	unsupported := slices.DeleteFunc(tokensOf(req, "Require"),
		func(t string) bool { return t == "timer" || t == "100rel" })
	switch {
	case req.IsAck():
		if c != nil {
			c.receiveAck(req)
		}
	case len(unsupported) > 0:
		respond(req, tx, sip.StatusBadExtension, "Bad Extension",
			sip.NewHeader("Unsupported", strings.Join(unsupported, ", ")))
	case c != nil && !req.IsCancel():
		c.handle(req, tx)
	case inDialog || req.IsCancel():
		respond(req, tx, sip.StatusCallTransactionDoesNotExists, "Call/Transaction Does Not Exist")
	case req.IsInvite():
		from := callerOf(req)
		a.incoming(telephony.Incoming{Party: from, Invitation: &invitation{party: from, agent: a, req: req, tx: tx}})
	case req.Method == sip.OPTIONS && a.draining.Load():
		respond(req, tx, sip.StatusServiceUnavailable, "Service Unavailable")
	case req.Method == sip.OPTIONS || req.Method == sip.NOTIFY: // trunks probe with both, and report voicemail with NOTIFY
		res := sip.NewResponseFromRequest(req, sip.StatusOK, "OK", nil)
		describeUs(res, a.contactFor(sourceOf(req)), nil)
		_ = tx.Respond(res) // as in respond
	default:
		respond(req, tx, sip.StatusNotImplemented, "Not Implemented")
	}
}

// Busy rejects the call with a busy tone.
func (in *invitation) Busy() { respond(in.req, in.tx, sip.StatusBusyHere, "Busy Here") }

// Unavailable rejects the call, so that the trunk tries another server.
func (in *invitation) Unavailable() {
	respond(in.req, in.tx, sip.StatusServiceUnavailable, "Service Unavailable")
}

// Answer accepts the call, or rejects it and returns why. It waits for the ACK, which a sender with a forged address
// cannot produce. The call lasts until ctx ends at the latest, and the caller must call HangUp.
func (in *invitation) Answer(ctx context.Context) (telephony.Call, error) {
	c, err := in.agent.newCall(ctx, in.agent.dialogFor(in.req), in.party)
	if err != nil {
		in.Unavailable()
		return telephony.Call{}, err
	}
	c.order.begin(in.req.CSeq().SeqNo)
	close(c.confirmed)
	if err := c.answer(in.req, in.tx); err != nil {
		c.cancel(err)
		c.HangUp()
		return telephony.Call{}, err
	}
	c.start()
	return c.public(), nil
}
