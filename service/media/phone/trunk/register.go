package trunk

import (
	"cmp"
	"context"
	"errors"
	"net/netip"
	"time"

	"github.com/emiago/sipgo/sip"

	"hubbub/service/media/phone/telephony"
)

const (
	// wantedExpiry is short, because a registrar may send calls to a dead node until its registration expires.
	wantedExpiry = 2 * time.Minute
	minExpiry    = 10 * time.Second
	// fallbackExpiry is asked for if the registrar wants a longer one, and does not say how long.
	fallbackExpiry = time.Hour
)

// registration is the state of Register.
type registration struct {
	*dialog
	expiry  time.Duration      // to ask for
	contact *sip.ContactHeader // registered; nil if none
	server  hop                // where contact was registered
	retry   retryPolicy

	// missedPing is the server that has failed the last keep-alive. If it then accepts a REGISTER, it ignores OPTIONS.
	missedPing, ignoresPings hop
}

// Registered reports whether the trunk has accepted this node's registration.
func (a *Agent) Registered() bool { return a.registered.Load() }

// Register keeps this node registered until ctx ends, and then removes the registration.
func (a *Agent) Register(ctx context.Context) {
	user := a.addressOf(a.cfg.Trunk.User)
	r := &registration{dialog: a.newDialog(user, user, hop{}), expiry: wantedExpiry}
	r.target.User = ""
	defer r.remove(ctx)
	for logged := ""; ctx.Err() == nil; {
		granted, err := r.renew(ctx)
		if err == nil {
			logged = ""
			r.keepAlive(ctx, granted/2)
			continue
		}
		a.registered.Store(false)
		pause, hint := r.retry.afterFailure(err)
		pause = max(pause, a.servers.wait(sip.REGISTER))
		if ctx.Err() == nil && err.Error()+hint != logged {
			logged = err.Error() + hint
			a.cfg.Log.Warn("failed to register at the SIP trunk", "err", err, "hint", hint,
				"retry", pause.Round(time.Second).String())
		}
		_ = a.timing.sleep(ctx, pause) // the loop checks ctx
	}
}

// renew registers our current address at the best available server, and returns for how long.
func (r *registration) renew(ctx context.Context) (granted time.Duration, err error) {
	a, before, serverBefore := r.agent, r.contact, r.server
	err = a.eachServer(ctx, sip.REGISTER, func(to hop, patience time.Duration) (err error) {
		r.refresh(nil, to)
		granted, err = r.renewAtPeer(ctx, patience)
		return err
	})
	if r.missedPing == r.peer && err == nil {
		r.ignoresPings = r.peer
	}
	if r.missedPing = (hop{}); err != nil {
		if status, is := errors.AsType[*telephony.StatusError](err); is && isRefusal(status.Code) && r.retry.hasWorked {
			a.demote(r.peer.address, sip.REGISTER, err) // the credentials are probably right, and the server is not
		}
		return 0, err
	}
	r.retry.afterSuccess()
	a.servers.setRegistrar(r.server.address)
	a.servers.retain(r.server.address.Addr(), min(granted, fallbackExpiry)) // it may send calls for that long
	if wasRegistered := a.registered.Swap(true); !wasRegistered || serverBefore != r.server ||
		before.Address.String() != r.contact.Address.String() {
		a.cfg.Log.Info("registered at the SIP trunk", "server", r.server.address, "contact", r.contact.Address.String())
	}
	return granted, nil
}

func (r *registration) renewAtPeer(ctx context.Context, patience time.Duration) (time.Duration, error) {
	// A response may ask for a longer expiry, and may show that we are behind NAT.
	for attempt := 0; ; attempt++ {
		var contact *sip.ContactHeader
		e, err := r.transact(ctx, sip.REGISTER, patience, func(req *sip.Request) {
			contact = r.agent.contactFor(r.peer)
			req.AppendHeader(contact)
			if r.contact != nil && r.hasMoved() {
				req.AppendHeader(expired(r.contact))
			}
			req.AppendHeader(sip.NewHeader("Expires", seconds(r.expiry)))
		})
		const maxRepeats = 3
		switch res := e.res; {
		case err != nil:
			return 0, err
		case res.StatusCode == sip.StatusIntervalToBrief && attempt < maxRepeats:
			r.expiry = max(r.expiry, cmp.Or(parseSeconds(firstOf(res, "Min-Expires")), fallbackExpiry))
		case !res.IsSuccess():
			return 0, errorOf(res)
		default:
			if r.contact, r.server = contact, r.peer; !r.hasMoved() || attempt >= maxRepeats {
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

// keepAlive holds the NAT binding or connection open for a time. It returns early if the server stops responding, sees
// us at another address, closes the connection or leaves DNS.
func (r *registration) keepAlive(ctx context.Context, d time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, d)
	defer cancel()
	a, since := r.agent, r.agent.timing.now()
	// Register checks ctx.
	reconnect := func() { _ = a.timing.sleep(ctx, r.retry.afterClose(a.timing.now().Sub(since))) }
	var closed <-chan struct{}
	if conn := a.streamTo(r.peer); conn != nil {
		closed = conn.closed
	} else if r.peer.transport != telephony.UDP {
		reconnect()
		return
	}
	tick := time.NewTicker(a.timing.keepAlive)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			r.retry.reconnect = 0
			return
		case <-closed:
			reconnect()
			return
		case <-a.servers.refreshed:
			// DNS that rotates through its servers with a short TTL must not cause a REGISTER each time.
			if !a.servers.lists(r.peer.address) && a.timing.now().Sub(since) >= a.timing.keepAlive {
				return
			}
		case <-tick.C:
			if !a.servers.lists(r.peer.address) || !r.ping(ctx) {
				return
			}
		}
	}
}

// ping reports whether the registration seems intact.
func (r *registration) ping(ctx context.Context) bool {
	e, err := r.agent.newDialog(r.local.Address, r.target, r.peer).transact(ctx, sip.OPTIONS, r.agent.timing.probe, nil)
	switch {
	case ctx.Err() != nil:
		return false
	case err == nil && e.res.StatusCode != sip.StatusServiceUnavailable:
		r.ignoresPings = hop{}
	case r.ignoresPings != r.peer:
		r.missedPing = r.peer
		return false
	}
	return !r.hasMoved()
}

// remove unregisters only this node's contact, since another node may already have taken over.
func (r *registration) remove(ctx context.Context) {
	r.agent.servers.setRegistrar(netip.AddrPort{})
	if r.agent.registered.Store(false); r.contact == nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), byeTimeout)
	defer cancel()
	r.refresh(nil, r.server)
	withdraw := func(req *sip.Request) { req.AppendHeader(expired(r.contact)) }
	_, _ = r.transact(ctx, sip.REGISTER, byeTimeout, withdraw) // it expires anyway
}
