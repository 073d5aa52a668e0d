package pion

import (
	"net/netip"

	"github.com/pion/webrtc/v4"

	"hubbub/sfu/transport"
)

// Route implements [transport.Routed].
func (t *peerConnection) Route() transport.Route {
	pair, err := t.pc.SCTP().Transport().ICETransport().GetSelectedCandidatePair()
	if err != nil || pair == nil {
		return transport.Route{}
	}
	ip, _ := netip.ParseAddr(pair.Remote.Address) // candidates are peer-reflexive, so never names
	return transport.Route{
		Client: netip.AddrPortFrom(ip.Unmap(), pair.Remote.Port),
		TCP:    pair.Remote.Protocol == webrtc.ICEProtocolTCP,
	}
}
