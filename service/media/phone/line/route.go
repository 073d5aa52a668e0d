package line

import (
	"net/netip"
	"slices"
	"time"
)

const (
	// relatchAfter is how long the current source must be silent before another may replace it.
	relatchAfter = time.Second
	// maxLinger is how long a source may continue after an offer has moved the media elsewhere.
	maxLinger = 2 * time.Second
)

// route decides whose packets are accepted, and where ours go. Guarded by Line.mu.
type route struct {
	announced netip.AddrPort // in the other side's SDP; zero before the first
	// guessed means that the SDP's address was unusable, as behind NAT, so announced has that of the signaling.
	guessed   bool
	source    netip.AddrPort // of the accepted packets; zero before the first
	sourceAt  time.Time
	latchedAt time.Time      // when source became that, or was last on hold
	retired   netip.AddrPort // the source before the last change of announced
	movedAt   time.Time
	forks     []netip.AddrPort // announced by branches of the call that did not answer
	ignored   netip.AddrPort
}

// announce applies the address of a description, and reports whether it has changed.
func (r *route) announce(now time.Time, s *section, peer netip.Addr) bool {
	if s.address.IsUnspecified() && r.announced.IsValid() { // on hold
		return false
	}
	address, guessed := s.address, !isReachable(s.address, peer)
	if guessed {
		address = peer
	}
	announced := netip.AddrPortFrom(address, s.port)
	if announced == r.announced {
		return false
	}
	r.announced, r.guessed, r.retired, r.movedAt = announced, guessed, r.source, now
	if r.retired == announced {
		r.retired = netip.AddrPort{}
	}
	return true
}

// Exclude keeps out the early media of a fork that has lost, given its description.
func (l *Line) Exclude(description []byte) {
	sections, at, err := choose(description, false)
	if err != nil {
		return // it announces no media
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.forks = append(l.forks, netip.AddrPortFrom(sections[at].address, sections[at].port))
}

// isReachable reports whether a media address is plausible for a signaling peer. A peer behind NAT announces a private
// address, and no peer may point our packets at a network that it is not in.
func isReachable(media, peer netip.Addr) bool {
	switch {
	case media.IsLoopback():
		return peer.IsLoopback()
	case media.IsPrivate():
		return peer.IsPrivate() || peer.IsLoopback()
	}
	return media.IsGlobalUnicast()
}

// accepts reports whether a sender may be the source. Only the trunk's addresses qualify, or anyone could take over a
// call by sending to its port. A trunk has other streams too, of forks and earlier calls, which must not take the place
// of a caller who is silent. continues means that the packet has the source's SSRC, as after a new NAT binding.
func (r *route) accepts(now time.Time, from netip.AddrPort, continues bool, cfg *Config) bool {
	switch {
	case from == r.source || from == r.announced:
		return true
	case from == r.retired, r.source == r.announced, slices.Contains(r.forks, from):
		return false
	case r.source == r.retired: // there is none yet, or the media has moved
	case now.Sub(r.sourceAt) < relatchAfter:
		return false
	case !continues && r.sourceAt.Sub(r.latchedAt) >= maxLinger: // a shorter stream may be the rest of early media
		return false
	}
	address := from.Addr()
	return address == r.announced.Addr() || address == cfg.Peer || cfg.Allowed(address)
}

// destinations returns where packets go. second is usually zero.
//
// They go to the source (symmetric RTP, RFC 4961). If that differs from a credible announced address, the peer is
// either behind NAT or listens on another port than it sends from. Nothing shows which, so both get them.
func (r *route) destinations() (first, second netip.AddrPort) {
	switch {
	case !r.source.IsValid() || r.source == r.announced:
		return r.announced, second
	case r.source == r.retired && (!r.guessed || r.sourceAt.Sub(r.movedAt) < maxLinger):
		return r.announced, second
	case r.isTranslated():
		return r.source, second
	}
	return r.source, r.announced
}

// isTranslated reports whether the peer is evidently behind NAT, so that the announced address may be somebody else's.
func (r *route) isTranslated() bool {
	return r.source.IsValid() && r.source != r.announced &&
		(r.guessed || r.announced.Addr().IsPrivate() && r.announced.Addr() != r.source.Addr())
}
