package trunk

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/emiago/sipgo/sip"

	"hubbub/internal/task"
	"hubbub/service/media/phone/telephony"
)

const (
	// wantedExpiry is short, because a registrar may send calls to a dead node until its registration expires.
	wantedExpiry = 2 * time.Minute
	minExpiry    = 10 * time.Second
	// keepAliveInterval is below the 30 s after which many NATs forget a UDP binding.
	keepAliveInterval = 25 * time.Second
	requestTimeout    = 8 * time.Second
	// The pauses after failures. Providers block addresses that keep sending a wrong password.
	firstRetry, lastRetry, refusedRetry = 2 * time.Second, time.Minute, 10 * time.Minute
)

// registration is the state of Register.
type registration struct {
	*dialog
	expiry  time.Duration      // to ask for
	contact *sip.ContactHeader // registered; nil if none
}

// Registered reports whether the trunk has accepted this node's registration.
func (a *Agent) Registered() bool { return a.registered.Load() }

// Register keeps this node registered until ctx ends, and then removes the registration.
func (a *Agent) Register(ctx context.Context) {
	user := a.addressOf(a.cfg.Trunk.User)
	r := &registration{dialog: a.newDialog(user, user, hop{}), expiry: wantedExpiry}
	r.target.User = ""
	defer r.remove(ctx)
	pause, logged := firstRetry, ""
	for ctx.Err() == nil {
		before := r.contact
		granted, err := r.renew(ctx)
		wasRegistered := a.registered.Swap(err == nil)
		if err == nil {
			if !wasRegistered || before.Address.String() != r.contact.Address.String() {
				a.cfg.Log.Info("registered at the SIP trunk", "server", r.peer.address,
					"contact", r.contact.Address.String())
			}
			pause, logged = firstRetry, ""
			r.keepAlive(ctx, granted/2)
			continue
		}
		hint := "check the host, port and transport of --sip-trunk"
		if status, is := errors.AsType[*telephony.StatusError](err); is && isRefusal(status.Code) {
			pause, hint = refusedRetry, "check the user and password of --sip-trunk, and --sip-domain"
		} else if r.peer.address.IsValid() {
			a.servers.failOver(r.peer.address)
		}
		if ctx.Err() == nil && err.Error() != logged {
			logged = err.Error()
			a.cfg.Log.Warn("failed to register at the SIP trunk", "err", err, "hint", hint, "retry", pause.String())
		}
		_ = task.Sleep(ctx, pause) // the loop checks ctx
		pause = min(2*pause, lastRetry)
	}
}

func isRefusal(code int) bool {
	return code == sip.StatusUnauthorized || code == sip.StatusForbidden || code == sip.StatusNotFound ||
		code == sip.StatusProxyAuthRequired
}

// renew registers our current address, and returns for how long.
func (r *registration) renew(ctx context.Context) (time.Duration, error) {
	server, err := r.agent.servers.pick(ctx)
	if err != nil {
		return 0, err
	}
	r.refresh(nil, hop{r.agent.cfg.Trunk.Transport, server})
	// A response may ask for a longer expiry, and may show that we are behind NAT.
	for attempt := 0; ; attempt++ {
		var contact *sip.ContactHeader
		res, err := r.send(ctx, func(req *sip.Request) {
			contact = r.agent.contactFor(r.peer)
			req.AppendHeader(contact)
			if r.contact != nil && r.hasMoved() {
				req.AppendHeader(expired(r.contact))
			}
			req.AppendHeader(sip.NewHeader("Expires", seconds(r.expiry)))
		}, sip.REGISTER)
		const maxAttempts = 3
		switch {
		case err != nil:
			return 0, err
		case res.StatusCode == sip.StatusIntervalToBrief && attempt < maxAttempts:
			r.expiry = max(r.expiry, parseSeconds(firstOf(res, "Min-Expires")))
		case !res.IsSuccess():
			return 0, errorOf(res)
		default:
			if r.contact = contact; !r.hasMoved() || attempt >= maxAttempts {
				return max(cmp.Or(grantedExpiry(res, contact), r.expiry), minExpiry), nil
			}
		}
	}
}

func (r *registration) hasMoved() bool {
	return r.agent.contactFor(r.peer).Address.String() != r.contact.Address.String()
}

func expired(contact *sip.ContactHeader) *sip.ContactHeader {
	contact = contact.Clone()
	contact.Params.Add("expires", "0")
	return contact
}

// grantedExpiry returns the expiry in a registrar's response, or 0. If our contact is missing because a border
// controller has rewritten it, the shortest one counts.
func grantedExpiry(res *sip.Response, ours *sip.ContactHeader) (granted time.Duration) {
	granted = parseSeconds(firstOf(res, "Expires"))
	for _, h := range res.GetHeaders("Contact") {
		contact, ok := h.(*sip.ContactHeader)
		if !ok {
			continue
		}
		switch expiry := parseSeconds(contact.Params.GetOr("expires", "")); {
		case expiry == 0:
		case contact.Address.HostPort() == ours.Address.HostPort():
			return expiry
		default:
			granted = min(cmp.Or(granted, expiry), expiry)
		}
	}
	return granted
}

func (r *registration) send(
	ctx context.Context, complete func(*sip.Request), method sip.RequestMethod,
) (*sip.Response, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, requestTimeout, ErrNoResponse)
	defer cancel()
	e, err := r.agent.transact(ctx, func() *sip.Request {
		req := r.request(method)
		complete(req)
		return req
	}, nil)
	return e.res, err
}

// keepAlive holds the NAT binding or connection open for a time. It returns early if the trunk stops responding or sees
// us at another address.
func (r *registration) keepAlive(ctx context.Context, d time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, d)
	defer cancel()
	for task.Sleep(ctx, keepAliveInterval) == nil {
		ping := registration{dialog: r.agent.newDialog(r.local.Address, r.target, r.peer)}
		if _, err := ping.send(ctx, func(*sip.Request) {}, sip.OPTIONS); err != nil || r.hasMoved() {
			return
		}
	}
}

// remove unregisters only this node's contact, since another node may already have taken over.
func (r *registration) remove(ctx context.Context) {
	if r.agent.registered.Store(false); r.contact == nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), byeTimeout)
	defer cancel()
	_, _ = r.send(
		ctx,
		func(req *sip.Request) { req.AppendHeader(expired(r.contact)) },
		sip.REGISTER,
	) // it expires anyway
}
