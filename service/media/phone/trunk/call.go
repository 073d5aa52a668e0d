package trunk

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/emiago/sipgo/sip"

	"hubbub/service/media/phone/line"
	"hubbub/service/media/phone/telephony"
)

const (
	// byeTimeout allows for two retransmissions, and still fits into a shutdown.
	byeTimeout = 2 * time.Second
	// glareWait is how long an offer waits for the previous exchange, whose ACK it may have overtaken.
	glareWait = 500 * time.Millisecond
)

// ErrHungUp means that the other side has ended the call.
var ErrHungUp = errors.New("hung up")

var errNoAck = errors.New("no ACK: the trunk cannot reach the address in our Contact header")

// Call is an answered call. It implements [telephony.Dialog].
type Call struct {
	party telephony.Party
	Line  *line.Line

	dialog *dialog
	ctx    context.Context
	cancel context.CancelCauseFunc
	keypad keypad
	order  sequencer
	acks   chan *sip.Request
	// confirmed is closed once the dialog has its other side. Until then, an outgoing call may have several forks.
	confirmed chan struct{}
	// negotiating holds a token during an offer/answer exchange.
	negotiating chan struct{}
	established atomic.Bool // the other side expects a BYE
	canUpdate   atomic.Bool
	timer       sessionTimer
	probe       probe     // used only by supervise
	refreshAt   time.Time // likewise; the end of a Retry-After
	running     sync.WaitGroup
}

func (a *Agent) newCall(ctx context.Context, d *dialog, p telephony.Party) (*Call, error) {
	l, err := a.openLine(d.peer)
	if err != nil {
		return nil, err
	}
	c := &Call{
		party:       p,
		Line:        l,
		dialog:      d,
		keypad:      keypad{keys: make(chan byte, maxKeys)},
		acks:        make(chan *sip.Request, 4),
		confirmed:   make(chan struct{}),
		negotiating: make(chan struct{}, 1),
	}
	c.order.press = func(key byte) { c.keypad.press(key, true) }
	c.ctx, c.cancel = context.WithCancelCause(ctx)
	a.mu.Lock()
	defer a.mu.Unlock()
	a.calls[d.id] = c
	return c, nil
}

// public returns the call as its user sees it.
func (c *Call) public() telephony.Call {
	return telephony.Call{Party: c.party, Dialog: c, Line: c.Line}
}

// start begins to supervise an established call.
func (c *Call) start() { c.run(func() { c.cancel(c.supervise()) }) }

// run calls f on a goroutine that HangUp waits for. The call ends with f, even after a panic.
func (c *Call) run(f func()) {
	c.running.Add(1)
	c.dialog.agent.tasks.Go(func() {
		defer c.running.Done()
		defer c.cancel(errors.New("internal error"))
		f()
	})
}

// Receive starts to deliver the other side's audio, on another goroutine, and their keys. Call it once.
func (c *Call) Receive(audio func(line.Packet)) {
	c.run(func() { c.Line.Receive(audio, func(key byte) { c.keypad.press(key, false) }) })
}

// Context ends with the call. Its cause is ErrHungUp or another reason.
func (c *Call) Context() context.Context { return c.ctx }

// Keys delivers the keys that the other side presses, from line.Keys.
func (c *Call) Keys() <-chan byte { return c.keypad.keys }

// HangUp ends the call if it is still running, and frees its resources. It waits up to byeTimeout for the BYE, which
// then continues until the Agent is closed.
func (c *Call) HangUp() {
	c.cancel(errors.New("ended by the server"))
	_ = c.Line.Close() // fails only if it is already closed
	c.running.Wait()
	c.order.stop()
	a := c.dialog.agent
	if c.established.Swap(false) {
		done := make(chan struct{})
		a.tasks.Go(func() {
			defer close(done)
			c.dialog.bye(context.WithoutCancel(c.ctx))
		})
		select {
		case <-done:
		case <-time.After(byeTimeout):
		}
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.calls, c.dialog.id)
}

// handle serves a request within the dialog.
func (c *Call) handle(req *sip.Request, tx *sip.ServerTx) {
	if !c.accepts(req, tx) {
		return
	}
	var key byte
	if req.Method == sip.INFO {
		key = keyIn(req)
	}
	switch inOrder := c.order.add(req.CSeq().SeqNo, key); req.Method {
	case sip.BYE:
		c.established.Store(false)
		respond(req, tx, sip.StatusOK, "OK")
		c.cancel(ErrHungUp)
	case sip.INVITE, sip.UPDATE:
		if err := c.answer(req, tx); err != nil {
			c.dialog.agent.cfg.Log.Debug("change of a phone call rejected", "err", err)
		}
	case sip.INFO:
		if !inOrder {
			respond(req, tx, sip.StatusInternalServerError, "Out Of Order")
			return
		}
		respond(req, tx, sip.StatusOK, "OK")
	case sip.OPTIONS, sip.NOTIFY:
		respond(req, tx, sip.StatusOK, "OK")
	default:
		respond(req, tx, sip.StatusNotImplemented, "Not Implemented")
	}
}

// accepts reports whether a request belongs to the call. It responds to one from an early dialog or another fork.
func (c *Call) accepts(req *sip.Request, tx *sip.ServerTx) bool {
	select {
	case <-c.confirmed:
	case <-time.After(glareWait / 2): // it may have overtaken the success
		if req.IsInvite() || sdpIn(req) != nil {
			respond(req, tx, sip.StatusRequestPending, "Request Pending")
		} else {
			respond(req, tx, sip.StatusOK, "OK")
		}
		return false
	}
	isOurs := c.dialog.isWith(req)
	if !isOurs {
		respond(req, tx, sip.StatusCallTransactionDoesNotExists, "Call/Transaction Does Not Exist")
	}
	return isOurs
}

func (c *Call) receiveAck(ack *sip.Request) {
	select {
	case c.acks <- ack:
	default:
	}
}

// answer responds to an INVITE or UPDATE. A rejected one leaves a running call as it was.
func (c *Call) answer(req *sip.Request, tx *sip.ServerTx) (err error) {
	select {
	case c.negotiating <- struct{}{}:
		defer func() { <-c.negotiating }()
	case <-time.After(glareWait):
		respond(req, tx, sip.StatusRequestPending, "Request Pending")
		return errors.New("another offer is pending")
	}
	if !c.order.isLatestOffer(req.CSeq().SeqNo) {
		respond(req, tx, sip.StatusInternalServerError, "Out Of Order")
		return errors.New("a later offer has been handled")
	}
	terms, ok := termsFor(req)
	if !ok {
		respond(req, tx, statusIntervalTooSmall, "Session Interval Too Small", minIntervalHeader())
		return errors.New("the trunk's session interval is below 90 s")
	}
	defer c.followEvents(c.Line.HasEvents())
	var description []byte
	offer := sdpIn(req)
	if offer != nil {
		if description, err = c.Line.Answer(offer); err != nil {
			respond(req, tx, sip.StatusNotAcceptableHere, "Not Acceptable Here")
			return err
		}
	} else if req.IsInvite() {
		description = c.Line.Reoffer()
	}
	c.dialog.refresh(req.Contact(), sourceOf(req))
	c.noteMethods(req)
	res := sip.NewResponseFromRequest(req, sip.StatusOK, "OK", nil)
	res.To().Params.Add("tag", c.dialog.id.tag)
	describeUs(res, c.dialog.agent.contactFor(sourceOf(req)), description)
	terms.confirm(req, res)
	if err := tx.Respond(res); err != nil {
		return err // as when the caller has canceled
	}
	c.established.Store(true)
	c.timer.restart(terms)
	if !req.IsInvite() {
		return nil
	}
	ack, err := c.awaitAck(res, tx)
	if err == nil && offer == nil {
		err = c.Line.Accept(sdpIn(ack))
	}
	if err != nil {
		c.cancel(err)
	}
	return err
}

// followEvents lets tones count again if an exchange has removed telephone-event.
func (c *Call) followEvents(before bool) {
	if before && !c.Line.HasEvents() {
		c.keypad.endEvents()
	}
}

// awaitAck retransmits a success until it is acknowledged (RFC 3261, section 13.3.1.4).
func (c *Call) awaitAck(res *sip.Response, tx *sip.ServerTx) (*sip.Request, error) {
	giveUp := time.After(64 * sip.T1)
	for pause := sip.T1; ; {
		var ack *sip.Request
		select {
		case ack = <-c.acks:
		case ack = <-tx.Acks(): // from equipment that reuses the INVITE's branch
		case <-time.After(pause):
			pause = min(2*pause, sip.T2)
			_ = tx.Respond(res) // a failure is packet loss
		case <-giveUp:
			return nil, errNoAck
		case <-c.ctx.Done():
			return nil, context.Cause(c.ctx)
		}
		if ack != nil && ack.CSeq().SeqNo == res.CSeq().SeqNo {
			return ack, nil
		}
	}
}

func (c *Call) noteMethods(m sip.Message) {
	if methods := tokensOf(m, "Allow"); len(methods) > 0 {
		c.canUpdate.Store(slices.Contains(methods, "update"))
	}
}
