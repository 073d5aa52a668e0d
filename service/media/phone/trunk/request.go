package trunk

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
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
)

// ErrNoResponse means that a request was not answered.
var ErrNoResponse = errors.New("no response from the trunk")

func errorOf(res *sip.Response) error {
	return &telephony.StatusError{Code: res.StatusCode, Reason: res.Reason}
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

// exchange is a request with its final response.
type exchange struct {
	req *sip.Request
	res *sip.Response
	tx  *sip.ClientTx
}

// transact sends a request and returns its final response. After a digest challenge it calls build again, for a request
// with the next sequence number. progress, which may be nil, gets provisional responses.
//
// When ctx ends, an INVITE is canceled. It may still succeed, and the caller must then acknowledge and end the call.
func (a *Agent) transact(
	ctx context.Context, build func() *sip.Request, progress func(*sip.Response),
) (exchange, error) {
	challenges := make(map[string]*digest.Challenge) // by the header that answers them
	for attempt := 0; ; attempt++ {
		e := exchange{req: build()}
		for header, challenge := range challenges {
			credentials, err := digest.Digest(challenge, digest.Options{
				Method:   e.req.Method.String(),
				URI:      e.req.Recipient.String(),
				Username: a.cfg.Trunk.User,
				Password: a.cfg.Trunk.Password,
				Count:    attempt,
			})
			if err != nil {
				return e, fmt.Errorf("answer the trunk's challenge: %w", err)
			}
			e.req.AppendHeader(sip.NewHeader(header, credentials.String()))
		}
		if err := a.await(ctx, &e, progress); err != nil {
			return e, err
		}
		header, challenge := challengeIn(e.res)
		// A repeated challenge means a wrong password, unless it only renews the nonce.
		if challenge == nil || challenges[header] != nil && !challenge.Stale || attempt == maxChallenges ||
			!a.cfg.Trunk.Registers() || !a.servers.has(sourceOf(e.res).address.Addr()) || ctx.Err() != nil {
			return e, nil //nolint:nilerr // the response is the outcome, even if ctx has ended
		}
		challenges[header] = challenge
	}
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

// await runs one transaction. That of an INVITE lives on, to handle retransmitted responses.
func (a *Agent) await(ctx context.Context, e *exchange, progress func(*sip.Response)) (err error) {
	if e.tx, err = a.library.TransactionLayer().Request(ctx, e.req.Clone()); err != nil {
		if network, is := errors.AsType[*net.OpError](err); is {
			err = network.Err // without the library's layers
		}
		return fmt.Errorf("%w: %w", ErrNoResponse, err)
	}
	defer func() {
		if err != nil || !e.req.IsInvite() {
			e.tx.Terminate()
		}
	}()
	var giveUp <-chan time.Time
	for canceled, proceeding, cancelSent := ctx.Done(), false, false; ; {
		select {
		case e.res = <-e.tx.Responses():
			if a.observe(e.res); !e.res.IsProvisional() {
				return nil
			}
			if proceeding = true; progress != nil {
				progress(e.res)
			}
		case <-e.tx.Done():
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
		if giveUp != nil && proceeding && !cancelSent {
			cancelSent = true
			a.cancelInvite(ctx, e.req)
		}
	}
}

func (a *Agent) cancelInvite(ctx context.Context, invite *sip.Request) {
	req := sip.NewRequest(sip.CANCEL, invite.Recipient)
	for _, name := range []string{"Via", "Max-Forwards", "From", "To", "Call-ID", "Route"} {
		sip.CopyHeaders(name, invite, req)
	}
	req.AppendHeader(&sip.CSeqHeader{SeqNo: invite.CSeq().SeqNo, MethodName: sip.CANCEL})
	req.SetBody(nil)
	req.SetTransport(invite.Transport())
	req.SetDestination(invite.Destination())
	req.Laddr = invite.Laddr
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), cancelTimeout/2)
	defer cancel()
	_ = a.await(ctx, &exchange{req: req}, nil) // the INVITE's response tells the outcome
}
