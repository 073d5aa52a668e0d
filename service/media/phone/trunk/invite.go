package trunk

import (
	"context"
	"sync"
	"time"

	"github.com/emiago/sipgo/sip"

	"hubbub/internal/task"
)

// maxForks limits the dialogs that one INVITE may create.
const maxForks = 16

// inviteWatch sees all responses to one of our INVITEs, in the order of their arrival. The library's transaction knows
// nothing of forks, and cannot stop retransmitting without ending. It is safe for concurrent use.
type inviteWatch struct {
	proceeding chan struct{}
	finals     chan *sip.Response

	mu    sync.Mutex
	early map[string][]byte // the SDP of provisional responses, by To tag
}

func branchOf(m sip.Message) string { return m.Via().Params.GetOr("branch", "") }

func toTagOf(m sip.Message) string { return m.To().Params.GetOr("tag", "") }

// watch starts to collect the responses to an INVITE, until unwatch.
func (a *Agent) watch(invite *sip.Request) *inviteWatch {
	w := &inviteWatch{
		proceeding: make(chan struct{}, 1),
		finals:     make(chan *sip.Response, 2*maxForks),
		early:      make(map[string][]byte),
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.invites[branchOf(invite)] = w
	return w
}

func (a *Agent) unwatch(invite *sip.Request) {
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.invites, branchOf(invite))
}

// noteMessage runs on the goroutine that reads a socket, before the library's transactions get the message.
func (a *Agent) noteMessage(m sip.Message) {
	res, isResponse := m.(*sip.Response)
	if !isResponse || res.CSeq().MethodName != sip.INVITE {
		return
	}
	a.mu.Lock()
	w := a.invites[branchOf(res)]
	a.mu.Unlock()
	switch {
	case w == nil:
	case res.IsProvisional():
		task.Wake(w.proceeding)
		w.mu.Lock()
		defer w.mu.Unlock()
		if description := sdpIn(res); description != nil && len(w.early) < maxForks {
			w.early[toTagOf(res)] = description
		}
	default:
		select {
		case w.finals <- res.Clone():
		default: // it will be retransmitted
		}
	}
}

// losers returns the early descriptions of the forks other than that of a success.
func (w *inviteWatch) losers(res *sip.Response) (descriptions [][]byte) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for tag, description := range w.early {
		if tag != toTagOf(res) {
			descriptions = append(descriptions, description)
		}
	}
	return descriptions
}

// answerIn returns the SDP answer that goes with a success. It may have come with that dialog's early media, and not
// again. A back-to-back user agent may also change its tag in between.
func (w *inviteWatch) answerIn(res *sip.Response) []byte {
	if description := sdpIn(res); description != nil {
		return description
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	for tag, description := range w.early {
		if tag == toTagOf(res) || len(w.early) == 1 {
			return description
		}
	}
	return nil
}

// acknowledge sends the ACK for a successful INVITE, and follows up on later responses.
func (d *dialog) acknowledge(e exchange) {
	ack := d.ackFor(e.req)
	d.agent.send(ack)
	d.agent.tasks.Go(func() { d.followUp(e, map[string]*sip.Request{toTagOf(e.res): ack}) })
}

// abandon follows up on an INVITE that we have given up, so that no phone rings or is connected in vain.
func (d *dialog) abandon(e exchange) {
	d.agent.tasks.Go(func() { d.followUp(e, nil) })
}

func (d *dialog) ackFor(invite *sip.Request) *sip.Request {
	ack := d.request(sip.ACK)
	ack.CSeq().SeqNo = invite.CSeq().SeqNo
	sip.CopyHeaders("Authorization", invite, ack)
	sip.CopyHeaders("Proxy-Authorization", invite, ack)
	return ack
}

// followUp repeats an ACK whenever its response is retransmitted, and acknowledges and ends every other dialog that the
// INVITE creates (RFC 3261, section 13.2.2.4). acks has the accepted dialog's by its To tag, or is nil.
func (d *dialog) followUp(e exchange, acks map[string]*sip.Request) {
	a := d.agent
	defer a.unwatch(e.req)
	abandoned, proceeding := acks == nil, e.watch.proceeding
	if abandoned {
		acks = make(map[string]*sip.Request)
	}
	if !abandoned || e.canceled {
		proceeding = nil
	}
	for end, seenAccepted := time.After(64*sip.T1), abandoned; ; {
		select {
		case <-end:
			return
		case <-a.closed:
			return
		case <-proceeding:
			proceeding = nil
			a.cancelInvite(context.Background(), e.req)
		case res := <-e.watch.finals:
			switch tag := toTagOf(res); {
			case !res.IsSuccess():
				if abandoned {
					a.send(siblingOf(e.req, sip.ACK, res.To()))
				}
			case !seenAccepted && tag == toTagOf(e.res):
				seenAccepted = true // it has its ACK
			case acks[tag] != nil:
				a.send(acks[tag])
			case len(acks) < maxForks:
				acks[tag] = d.dismiss(e.req, res)
			}
		}
	}
}

// dismiss acknowledges an unwanted success, and ends the dialog that it has created. It returns the ACK.
func (d *dialog) dismiss(invite *sip.Request, res *sip.Response) *sip.Request {
	a := d.agent
	if toTagOf(invite) != "" { // a re-INVITE creates no dialog
		ack := d.ackFor(invite)
		a.send(ack)
		return ack
	}
	fork := &dialog{agent: a, id: d.id, local: d.local, target: invite.Recipient, sequence: invite.CSeq().SeqNo}
	fork.establish(res)
	ack := fork.ackFor(invite)
	a.send(ack)
	a.tasks.Go(func() {
		_, _ = fork.transact(context.Background(), sip.BYE, a.timing.response, nil) // nothing else can end it
	})
	return ack
}

// siblingOf returns a request in an INVITE's transaction: its CANCEL, or the ACK of its failure.
func siblingOf(invite *sip.Request, method sip.RequestMethod, to *sip.ToHeader) *sip.Request {
	req := sip.NewRequest(method, invite.Recipient)
	for _, name := range []string{"Via", "Max-Forwards", "From", "Call-ID", "Route"} {
		sip.CopyHeaders(name, invite, req)
	}
	req.AppendHeader(sip.HeaderClone(to))
	req.AppendHeader(&sip.CSeqHeader{SeqNo: invite.CSeq().SeqNo, MethodName: method})
	req.SetBody(nil)
	req.SetTransport(invite.Transport())
	req.SetDestination(invite.Destination())
	req.Laddr = invite.Laddr
	return req
}

func (a *Agent) cancelInvite(ctx context.Context, invite *sip.Request) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), cancelTimeout/2)
	defer cancel()
	e := &exchange{req: siblingOf(invite, sip.CANCEL, invite.To())}
	_ = a.await(ctx, e, cancelTimeout) // the INVITE's response tells the outcome
}
