package trunk

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/emiago/sipgo/sip"

	"hubbub/service/media/phone/telephony"
)

// ringTimeout is how long a phone rings.
const ringTimeout = 60 * time.Second

// Dial calls a number through the trunk, and returns once it answers. The error may be a *StatusError, ErrNoAnswer,
// ErrNoResponse or the cause of ctx. The call lasts until ctx ends at the latest, and the caller must call HangUp.
func (a *Agent) Dial(ctx context.Context, number string) (telephony.Call, error) {
	server, err := a.servers.pick(ctx)
	if err != nil {
		return telephony.Call{}, err
	}
	peer := hop{a.cfg.Trunk.Transport, server}
	d := a.newDialog(a.addressOf(cmp.Or(a.cfg.CallerID, a.cfg.Trunk.User, "anonymous")), a.addressOf(number), peer)
	c, err := a.newCall(ctx, d, telephony.Party{Number: number})
	if err != nil {
		return telephony.Call{}, err
	}
	if err := c.invite(ctx); err != nil {
		if errors.Is(err, ErrNoResponse) {
			a.servers.failOver(server)
		}
		c.HangUp()
		return telephony.Call{}, err
	}
	c.start()
	return c.public(), nil
}

func (c *Call) invite(ctx context.Context) error {
	ctx, cancel := context.WithTimeoutCause(ctx, ringTimeout, telephony.ErrNoAnswer)
	defer cancel()
	a, offer := c.dialog.agent, c.Line.Offer()
	var answer []byte // may come with early media, and not again
	keepAnswer := func(res *sip.Response) {
		if description := sdpIn(res); description != nil {
			answer = description
		}
	}
	e, err := a.transact(ctx, func() *sip.Request {
		req := c.dialog.request(sip.INVITE)
		describeUs(req, a.contactFor(c.dialog.nextHop()), offer)
		return req
	}, keepAnswer)
	switch {
	case err != nil:
		return err
	case !e.res.IsSuccess():
		return cmp.Or(context.Cause(ctx), errorOf(e.res))
	}
	c.dialog.establish(e.res)
	c.established.Store(true)
	c.noteMethods(e.res)
	c.timer.restart(termsIn(e.res))
	keepAnswer(e.res)
	err = c.Line.Accept(answer)
	c.dialog.acknowledge(e)
	return cmp.Or(context.Cause(ctx), err)
}
