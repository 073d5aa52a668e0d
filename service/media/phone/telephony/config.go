package telephony

import (
	"crypto/tls"
	"crypto/x509"
	"log/slog"
	"net/netip"

	"hubbub/service/media/phone/line"
)

// Config configures an Agent. It needs Trunk, Listen or TLSListen.
type Config struct {
	Trunk URI
	// Domain replaces the trunk's host in URIs, and CallerID its user in outgoing calls. Both may be empty.
	Domain, CallerID string
	// Listen is the address for UDP and TCP. If it is empty, a free UDP port is used.
	Listen    string
	TLSListen string
	TLS       *tls.Config    // for TLSListen
	RootCAs   *x509.CertPool // verifies the trunk; nil: the system's
	Allow     []netip.Prefix
	Ports     line.Ports
	// OptionalSRTP permits plain RTP in calls over TLS.
	OptionalSRTP bool
	// Addresses returns the node's advertised media addresses.
	Addresses func() []netip.Addr
	// Nameserver resolves the trunk's host. Zero means the system's.
	Nameserver netip.AddrPort
	// Trace is the initial value of Agent.SetTrace.
	Trace bool
	Log   *slog.Logger
}
