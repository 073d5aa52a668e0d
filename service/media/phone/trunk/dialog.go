package trunk

import (
	"crypto/rand"
	"net/netip"
	"slices"
	"strings"
	"sync"

	"github.com/emiago/sipgo/sip"

	"hubbub/service/media/phone/telephony"
)

// dialogID identifies a dialog by its Call-ID and our tag.
type dialogID struct{ callID, tag string }

// dialog is the state that the requests of one call or registration share (RFC 3261, section 12). It is safe for
// concurrent use.
type dialog struct {
	agent *Agent
	id    dialogID
	local sip.FromHeader

	mu       sync.Mutex
	peer     hop
	remote   sip.ToHeader
	target   sip.Uri
	routes   []string
	sequence uint32
}

// newDialog returns the state for requests that we initiate.
func (a *Agent) newDialog(from, to sip.Uri, peer hop) *dialog {
	d := &dialog{
		agent: a, id: dialogID{rand.Text(), rand.Text()}, peer: peer,
		local: sip.FromHeader{Address: from}, remote: sip.ToHeader{Address: to}, target: to,
	}
	d.local.Params.Add("tag", d.id.tag)
	return d
}

// dialogFor returns the dialog that answering an INVITE creates.
func (a *Agent) dialogFor(invite *sip.Request) *dialog {
	d := &dialog{
		agent: a, id: dialogID{invite.CallID().Value(), rand.Text()}, peer: sourceOf(invite),
		local: invite.To().AsFrom(), remote: invite.From().AsTo(), target: invite.From().Address,
		routes: valuesOf(invite, "Record-Route"),
	}
	d.local.Params.Add("tag", d.id.tag)
	d.refresh(invite.Contact(), d.peer)
	return d
}

// establish completes the dialog from the success of our INVITE.
func (d *dialog) establish(res *sip.Response) {
	d.mu.Lock()
	d.remote, d.routes = *res.To(), valuesOf(res, "Record-Route")
	slices.Reverse(d.routes)
	d.mu.Unlock()
	d.refresh(res.Contact(), sourceOf(res))
}

// refresh follows the other side to a new Contact, which may be nil, and to a new connection or NAT binding.
func (d *dialog) refresh(contact *sip.ContactHeader, from hop) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if contact != nil && !contact.Address.Wildcard {
		d.target = *contact.Address.Clone()
	}
	d.peer = from
}

// isWith reports whether a request comes from the other side of this dialog, and not from another fork.
func (d *dialog) isWith(req *sip.Request) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return strings.EqualFold(req.From().Params.GetOr("tag", ""), d.remote.Params.GetOr("tag", ""))
}

// nextHop returns where requests go. Once the other side's connection has closed, that is its listening port.
func (d *dialog) nextHop() hop {
	d.mu.Lock()
	defer d.mu.Unlock()
	to := d.peer
	if to.transport == telephony.UDP || d.agent.servers.listensAt(to.address) || d.agent.streamTo(to) != nil {
		return to
	}
	port := defaultPort(to.transport)
	if len(d.routes) == 0 && d.target.Port != 0 {
		port = uint16(d.target.Port)
	}
	return hop{to.transport, netip.AddrPortFrom(to.address.Addr(), port)}
}

// request returns the dialog's next request. An ACK gets the sequence number of the last one.
func (d *dialog) request(method sip.RequestMethod) *sip.Request {
	to := d.nextHop()
	d.mu.Lock()
	defer d.mu.Unlock()
	req := d.agent.newRequest(method, *d.target.Clone(), to)
	if method != sip.ACK {
		d.sequence++
	}
	for _, route := range d.routes {
		req.AppendHeader(sip.NewHeader("Route", route))
	}
	req.AppendHeader(sip.HeaderClone(&d.local))
	req.AppendHeader(sip.HeaderClone(&d.remote))
	req.AppendHeader(new(sip.CallIDHeader(d.id.callID)))
	req.AppendHeader(&sip.CSeqHeader{SeqNo: d.sequence, MethodName: method})
	return req
}
