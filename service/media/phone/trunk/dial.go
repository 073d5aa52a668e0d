package trunk

import (
	"cmp"
	"context"
	"time"

	"github.com/emiago/sipgo/sip"

	"hubbub/service/media/phone/telephony"
)

// ringTimeout is how long a phone rings.
const ringTimeout = 60 * time.Second

// Dial calls a number through the trunk, and returns once it answers. The error may be a *StatusError, ErrNoAnswer,
// ErrNoResponse or the cause of ctx. The call lasts until ctx ends at the latest, and the caller must call HangUp.
func (a *Agent) Dial(ctx context.Context, number string) (call telephony.Call, err error) {
	from := a.addressOf(cmp.Or(a.cfg.CallerID, a.cfg.Trunk.User, "anonymous"))
	// Each server gets a call of its own, since our address and the media's may differ between them.
	err = a.eachServer(ctx, sip.INVITE, func(to hop, patience time.Duration) error {
		c, err := a.newCall(ctx, a.newDialog(from, a.addressOf(number), to), telephony.Party{Number: number})
		if err != nil {
			return err
		}
		if err := c.invite(ctx, patience); err != nil {
			c.HangUp()
			return cmp.Or(context.Cause(ctx), err)
		}
		c.start()
		call = c.public()
		return nil
	})
	return call, err
}

func (c *Call) invite(ctx context.Context, patience time.Duration) error {
	ctx, cancel := context.WithTimeoutCause(ctx, ringTimeout, telephony.ErrNoAnswer)
	defer cancel()
	offer := c.Line.Offer()
	e, err := c.dialog.transact(ctx, sip.INVITE, patience, func(req *sip.Request) {
		describeUs(req, c.dialog.agent.contactFor(destinationOf(req)), offer)
	})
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
	for _, description := range e.watch.losers(e.res) {
		c.Line.Exclude(description)
	}
	err = c.Line.Accept(e.watch.answerIn(e.res))
	close(c.confirmed)
	c.dialog.acknowledge(e)
	return cmp.Or(context.Cause(ctx), err)
}
