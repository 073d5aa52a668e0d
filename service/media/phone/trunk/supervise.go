package trunk

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/emiago/sipgo/sip"

	"hubbub/service/media/phone/telephony"
)

const (
	checkInterval = 2 * time.Second
	// mediaTimeout is how long a call may be without RTP before we ask whether it still exists. Phones that are muted
	// or on hold may send none.
	mediaTimeout = 30 * time.Second
	// maxSilence ends such a call anyway, since some proxies answer for calls that have ended.
	maxSilence = time.Hour
	// maxMissedProbes is how many requests in a row such a call may leave unanswered.
	maxMissedProbes = 2
)

var (
	errExpired = errors.New("session timer expired")
	errLost    = errors.New("the trunk no longer knows the call")
	errSilent  = errors.New("no audio received for an hour")
)

// supervise keeps the call alive, and returns why it must end.
func (c *Call) supervise() error {
	tick := time.NewTicker(checkInterval)
	defer tick.Stop()
	var probedAt time.Time
	for {
		select {
		case <-c.ctx.Done():
			return context.Cause(c.ctx)
		case now := <-tick.C:
			if err := c.check(now, c.Line.Status().Idle, &probedAt); err != nil {
				return err
			}
		}
	}
}

// check does what is due at a time. idle is the time without RTP.
func (c *Call) check(now time.Time, idle time.Duration, probedAt *time.Time) error {
	t, due, expired := c.timer.check(now)
	switch media := c.Line.Status(); {
	case expired:
		return errExpired
	case due && !now.Before(c.refreshAt):
		return c.refresh(now, t)
	case idle < mediaTimeout || now.Sub(*probedAt) < mediaTimeout:
		return nil
	case !media.Received && !media.Held && media.Ignored.IsValid():
		return fmt.Errorf("%w from %s, but from %s: add that address to --sip-allow", telephony.ErrNoMedia,
			media.Remote, media.Ignored)
	case !media.Received && !media.Held:
		return fmt.Errorf(
			"%w at %s from %s: open --sip-media-ports for UDP in the firewall, forward them if behind NAT, and check --media-ip",
			telephony.ErrNoMedia,
			media.Local,
			media.Remote,
		)
	case idle >= maxSilence:
		return errSilent
	}
	*probedAt = now
	return c.askIfAlive(c.Line.Status().Held)
}

// probe is what the other side has done with our requests in a call without RTP.
type probe struct {
	responded bool // ever
	byInfo    bool // it does not respond to OPTIONS
	missed    int  // in a row
}

// askIfAlive sends OPTIONS, or for trunks that ignore those an empty INFO (RFC 2976, section 2.2). Some ignore both, so
// their silence does not end a held call.
func (c *Call) askIfAlive(held bool) error {
	p, method := &c.probe, sip.OPTIONS
	if p.byInfo {
		method = sip.INFO
	}
	e, err := c.dialog.transact(c.ctx, method, c.dialog.agent.timing.probe, nil)
	// A proxy responds 408 for a phone that does not.
	if err == nil && e.res.StatusCode != sip.StatusRequestTimeout {
		p.responded, p.missed = true, 0
		return isLost(e, nil)
	}
	if !p.responded {
		if p.byInfo = !p.byInfo; held {
			return nil
		}
	}
	if p.missed++; p.missed < maxMissedProbes {
		return nil
	}
	return cmp.Or(err, errLost)
}

// isLost returns an error if the outcome of a request ends its dialog (RFC 3261, section 12.2.1.2).
func isLost(e exchange, err error) error {
	if err == nil &&
		(e.res.StatusCode == sip.StatusCallTransactionDoesNotExists || e.res.StatusCode == sip.StatusRequestTimeout) {
		return errLost
	}
	return err
}

// refresh renews the session by UPDATE, or else by a re-INVITE. After a rejection, a later check tries again.
func (c *Call) refresh(now time.Time, t terms) error {
	select {
	case c.negotiating <- struct{}{}:
		defer func() { <-c.negotiating }()
	default:
		return nil
	}
	a, method := c.dialog.agent, sip.UPDATE
	var offer []byte
	if !c.canUpdate.Load() {
		method, offer = sip.INVITE, c.Line.Offer()
	}
	e, err := c.dialog.transact(c.ctx, method, 64*sip.T1, func(req *sip.Request) {
		describeUs(req, a.contactFor(destinationOf(req)), offer)
		req.AppendHeader(sip.NewHeader("Session-Expires", seconds(t.interval)+";refresher=uac"))
	})
	switch {
	case err != nil:
		return err
	case e.res.StatusCode == sip.StatusMethodNotAllowed || e.res.StatusCode == sip.StatusNotImplemented:
		c.canUpdate.Store(false)
		return nil
	case !e.res.IsSuccess():
		c.refreshAt = now.Add(min(retryAfterOf(e.res), t.interval/4)) // in time for the expiry
		return isLost(e, nil)
	}
	if confirmed := termsIn(e.res); confirmed.interval > 0 {
		t = confirmed
	}
	c.timer.restart(t)
	if offer == nil {
		return nil
	}
	c.dialog.acknowledge(e)
	if answer := sdpIn(e.res); answer != nil {
		return c.Line.Accept(answer)
	}
	return nil
}
