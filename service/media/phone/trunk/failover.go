package trunk

import (
	"context"
	"errors"
	"net/netip"
	"slices"
	"time"

	"github.com/emiago/sipgo/sip"

	"hubbub/service/media/phone/telephony"
)

const (
	// maxAttempts limits the servers that one request tries.
	maxAttempts = 8
	// How long a server is tried last: after no response, and after an error response.
	deadDemotion, errorDemotion = 5 * time.Minute, 30 * time.Second
	// The longest Retry-After that is obeyed. One that is meant for one number must not stop all calls for long.
	maxCallRetryAfter, maxRegisterRetryAfter = 5 * time.Minute, time.Hour
)

// eachServer calls try for the trunk's servers until one is available (RFC 3263, section 4.3), and returns the last
// result. patience is how long try should wait for a first response.
func (a *Agent) eachServer(
	ctx context.Context, method sip.RequestMethod, try func(to hop, patience time.Duration) error,
) error {
	candidates, err := a.servers.candidates(ctx, method)
	candidates = candidates[:min(len(candidates), maxAttempts)]
	distinct := len(candidates)
	for i := 0; i < len(candidates); i++ {
		server, patience, isLast := candidates[i], a.timing.failover, i >= distinct-1
		reused := a.streamTo(hop{a.cfg.Trunk.Transport, server}) != nil
		if isLast {
			patience = a.timing.response
		}
		if err = try(hop{a.cfg.Trunk.Transport, server}, patience); err == nil {
			a.servers.update(server, func(s *serverState) { s.demotedUntil = time.Time{} })
		}
		if ctx.Err() != nil || !isUnavailable(method, err) {
			break
		}
		// Only the connection may have died, as in a NAT. A registration is repeated anyway.
		if reused && i < distinct && method == sip.INVITE && errors.Is(err, ErrNoResponse) {
			candidates = append(candidates, server)
		}
		if wasDemoted := a.demote(server, method, err); !wasDemoted && !isLast {
			a.cfg.Log.Warn("SIP server unavailable, trying the next", "server", server, "method", method, "err", err)
		}
	}
	return err
}

// bye ends the dialog. If its server is one of the trunk's and does not respond, the others are tried, which may share
// its state (RFC 3263, section 4.3). The last attempt is retransmitted for 32 s (RFC 3261, section 17.1.2.2).
func (d *dialog) bye(ctx context.Context) {
	a, own := d.agent, d.nextHop()
	send := func(to hop, patience time.Duration) (*sip.Response, bool) {
		if a.isClosed() {
			return nil, false
		}
		d.refresh(nil, to)
		limited, cancel := context.WithTimeout(ctx, patience) // also after a provisional response
		defer cancel()
		e, err := d.transact(limited, sip.BYE, patience, nil)
		return e.res, err == nil
	}
	var others []netip.AddrPort
	if a.servers.lists(own.address) {
		others, _ = a.servers.candidates(ctx, sip.BYE) // it needs no lookup, since one is listed
		others = slices.DeleteFunc(others, func(other netip.AddrPort) bool { return other == own.address })
	}
	if len(others) > 0 {
		if res, ok := send(own, a.timing.failover); ok && res.StatusCode != sip.StatusServiceUnavailable {
			return
		}
	}
	for _, other := range others[:min(len(others), maxAttempts)] {
		if res, ok := send(hop{own.transport, other}, a.timing.failover); ok && res.IsSuccess() {
			return
		}
	}
	send(own, 64*sip.T1)
}

// isUnavailable reports whether another server might do better. Only 503 says so for a call: other errors may come from
// the called phone, which would ring again.
func isUnavailable(method sip.RequestMethod, err error) bool {
	status, is := errors.AsType[*telephony.StatusError](err)
	switch {
	case !is:
		return errors.Is(err, ErrNoResponse)
	case method == sip.INVITE:
		return status.Code == sip.StatusServiceUnavailable
	}
	return !isRefusal(status.Code)
}

// demote has the other servers tried first for a while, and obeys a Retry-After. It reports whether they already were.
func (a *Agent) demote(server netip.AddrPort, method sip.RequestMethod, cause error) (wasDemoted bool) {
	demotion, retryAfter, now := deadDemotion, time.Duration(0), a.timing.now()
	if status, is := errors.AsType[*telephony.StatusError](cause); is {
		demotion, retryAfter = errorDemotion, min(status.RetryAfter, maxRegisterRetryAfter)
		if method == sip.INVITE {
			retryAfter = min(retryAfter, maxCallRetryAfter)
		}
		if retryAfter > 0 {
			demotion = retryAfter
		}
	}
	a.servers.update(server, func(s *serverState) {
		wasDemoted = s.demotedUntil.After(now)
		s.demotedUntil, s.retryAt[method] = now.Add(demotion), now.Add(retryAfter)
	})
	return wasDemoted
}
