package trunk

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strings"
	"time"

	"github.com/emiago/sipgo/sip"
	"github.com/icholy/digest"

	"hubbub/service/media/phone/telephony"
)

const (
	// maxChallenges allows for a proxy's challenge, the server's, and a stale nonce.
	maxChallenges = 3
	// cancelTimeout limits the wait for the outcome of a canceled INVITE.
	cancelTimeout = 2 * time.Second
	// closeWait allows for a response that came just before its connection closed.
	closeWait = 250 * time.Millisecond
)

// ErrNoResponse means that a request was not answered.
var ErrNoResponse = errors.New("no response from the trunk")

var errConnectionLost = fmt.Errorf("%w: the connection has closed", ErrNoResponse)

func errorOf(res *sip.Response) error {
	// The reason is logged, and some trunks quote the number in it.
	reason := printable(withoutNumbers(res.Reason))
	return &telephony.StatusError{Code: res.StatusCode, Reason: reason, RetryAfter: retryAfterOf(res)}
}

// retryAfterOf returns 0 without the header. A comment or parameters may follow the number (RFC 3261, section 20.33).
func retryAfterOf(res *sip.Response) time.Duration {
	value := firstOf(res, "Retry-After")
	return parseSeconds(strings.TrimSuffix(value, strings.TrimLeft(value, "0123456789")))
}

// newRequest returns a request with the headers that do not depend on a dialog.
func (a *Agent) newRequest(method sip.RequestMethod, target sip.Uri, to hop) *sip.Request {
	req, local := sip.NewRequest(method, target), a.localFor(to)
	via := &sip.ViaHeader{
		ProtocolName:    "SIP",
		ProtocolVersion: "2.0",
		Transport:       to.transport,
		Host:            hostOf(local.Addr()),
		Port:            int(local.Port()),
	}
	via.Params.Add("branch", sip.RFC3261BranchMagicCookie+rand.Text())
	via.Params.Add("rport", "")
	req.AppendHeader(via)
	req.AppendHeader(new(sip.MaxForwardsHeader(70)))
	req.AppendHeader(sip.NewHeader("User-Agent", "Hubbub"))
	req.SetBody(nil)
	req.SetTransport(to.transport)
	req.SetDestination(to.address.String())
	if to.transport == telephony.UDP {
		req.Laddr = sip.Addr{IP: net.IP(a.bound.Addr().AsSlice()), Port: int(a.bound.Port())}
	}
	return req
}

func destinationOf(req *sip.Request) hop {
	address, _ := netip.ParseAddrPort(req.Destination()) // set by newRequest
	return hop{req.Transport(), address}
}

// send sends an ACK. A failure is packet loss.
func (a *Agent) send(ack *sip.Request) {
	if _, err := a.connect(context.Background(), destinationOf(ack), byeTimeout); err == nil {
		_ = a.transport.WriteMsg(ack.Clone())
	}
}

// exchange is a request with its final response.
type exchange struct {
	req *sip.Request
	res *sip.Response

	// For an INVITE.
	watch    *inviteWatch
	canceled bool // a CANCEL was sent
}

// transact sends a request of the dialog and returns its final response. It fails with ErrNoResponse if not even a
// provisional one comes within patience. complete, which may be nil, adds headers and a body. After a digest challenge
// it is called again, for a request with the next sequence number.
//
// When ctx ends, an INVITE is canceled. It may still succeed. The caller must acknowledge every successful INVITE.
func (d *dialog) transact(
	ctx context.Context, method sip.RequestMethod, patience time.Duration, complete func(*sip.Request),
) (exchange, error) {
	a := d.agent
	challenges := make(map[string]*digest.Challenge) // by the header that answers them
	for attempt, mayRedial := 0, true; ; attempt++ {
		e := exchange{req: d.request(method)}
		if complete != nil {
			complete(e.req)
		}
		if err := a.authorize(e.req, challenges, attempt); err != nil {
			return e, err
		}
		// Only writing to a connection shows that the other side has forgotten it.
		reused := a.streamTo(destinationOf(e.req)) != nil
		err := d.exchange(ctx, &e, patience)
		if errors.Is(err, errConnectionLost) && reused && mayRedial && ctx.Err() == nil {
			mayRedial = false
			continue
		} else if err != nil {
			return e, err
		}
		header, challenge := challengeIn(e.res)
		// A repeated challenge means a wrong password, unless it only renews the nonce.
		if challenge == nil || challenges[header] != nil && !challenge.Stale || attempt >= maxChallenges ||
			a.cfg.Trunk.Password == "" || !a.servers.has(sourceOf(e.res).address.Addr()) || ctx.Err() != nil {
			return e, nil //nolint:nilerr // the response is the outcome, even if ctx has ended
		}
		challenges[header] = challenge
	}
}

// exchange runs one transaction, and watches an INVITE for as long as more responses may matter.
func (d *dialog) exchange(ctx context.Context, e *exchange, patience time.Duration) error {
	if !e.req.IsInvite() {
		return d.agent.await(ctx, e, patience)
	}
	e.watch = d.agent.watch(e.req)
	err := d.agent.await(ctx, e, patience)
	if err != nil {
		d.abandon(*e)
	} else if !e.res.IsSuccess() {
		d.agent.unwatch(e.req)
	}
	return err
}

// authorize answers challenges in a request that is the count-th to do so.
func (a *Agent) authorize(req *sip.Request, challenges map[string]*digest.Challenge, count int) error {
	for header, challenge := range challenges {
		credentials, err := digest.Digest(challenge, digest.Options{
			Method:   req.Method.String(),
			URI:      req.Recipient.String(),
			Username: cmp.Or(a.cfg.Trunk.AuthUser, a.cfg.Trunk.User),
			Password: a.cfg.Trunk.Password,
			Count:    count,
		})
		if err != nil {
			return fmt.Errorf("answer the trunk's challenge: %w", err)
		}
		req.AppendHeader(sip.NewHeader(header, credentials.String()))
	}
	return nil
}

// challengeIn returns a response's first supported challenge, and the header that answers it.
func challengeIn(res *sip.Response) (string, *digest.Challenge) {
	headers := map[int][2]string{
		sip.StatusUnauthorized:      {"WWW-Authenticate", "Authorization"},
		sip.StatusProxyAuthRequired: {"Proxy-Authenticate", "Proxy-Authorization"},
	}[res.StatusCode]
	for _, h := range res.GetHeaders(headers[0]) {
		if challenge, err := digest.ParseChallenge(h.Value()); err == nil {
			if challenge.Algorithm = strings.ToUpper(challenge.Algorithm); digest.CanDigest(challenge) {
				return headers[1], challenge
			}
		}
	}
	return "", nil
}

// await sends a request and waits for its final response. The transaction of a failed INVITE lives on, to acknowledge
// retransmitted responses.
func (a *Agent) await(ctx context.Context, e *exchange, patience time.Duration) error {
	conn, err := a.connect(ctx, destinationOf(e.req), patience)
	if err != nil {
		if network, is := errors.AsType[*net.OpError](err); is {
			err = network.Err // without the addresses
		}
		return cmp.Or(context.Cause(ctx), fmt.Errorf("%w: %w", ErrNoResponse, err))
	}
	var closed <-chan struct{}
	var reads uint64
	if conn != nil {
		closed, reads = conn.closed, conn.reads.Load()
	}
	tx, err := a.transactions.Request(ctx, e.req.Clone())
	if err != nil && conn != nil {
		return errConnectionLost
	} else if err != nil {
		if network, is := errors.AsType[*net.OpError](err); is {
			err = network.Err // without the library's layers
		}
		return fmt.Errorf("%w: %w", ErrNoResponse, err)
	}
	if err = a.awaitFinal(ctx, e, tx, patience, closed); err != nil || !e.req.IsInvite() || e.res.IsSuccess() {
		tx.Terminate()
	}
	// A NAT or firewall has dropped a connection that stays silent. Probes prove nothing, since trunks may ignore them.
	if errors.Is(err, ErrNoResponse) && conn != nil && conn.reads.Load() == reads &&
		(e.req.IsInvite() || e.req.Method == sip.REGISTER) {
		_ = conn.Close() // the next request connects again
	}
	return err
}

func (a *Agent) awaitFinal(
	ctx context.Context, e *exchange, tx *sip.ClientTx, patience time.Duration, closed <-chan struct{},
) error {
	var giveUp <-chan time.Time
	silence, failure := time.After(patience), ErrNoResponse
	for canceled := ctx.Done(); ; {
		select {
		case e.res = <-tx.Responses():
			if a.observe(e.res); !e.res.IsProvisional() {
				return nil
			}
			silence, closed = nil, nil
		case <-closed:
			silence, failure, closed = time.After(closeWait), errConnectionLost, nil
		case <-silence:
			return failure
		case <-tx.Done():
			return ErrNoResponse
		case <-giveUp:
			return context.Cause(ctx)
		case <-canceled:
			if !e.req.IsInvite() {
				return context.Cause(ctx)
			}
			canceled, giveUp = nil, time.After(cancelTimeout)
		}
		// A CANCEL must not overtake its INVITE (RFC 3261, section 9.1).
		if giveUp != nil && e.res != nil && !e.canceled {
			e.canceled = true
			a.cancelInvite(ctx, e.req)
		}
	}
}
