package settings

import (
	"fmt"
	"net/netip"
	"regexp"
)

// mediaHost is a value of --media-ip: an IP address or a host name.
type mediaHost string

// hostName matches a DNS name (RFC 1123, section 2.1). Its last label starts with a letter, so a mistyped address is none.
var hostName = regexp.MustCompile(`^(?i)([a-z0-9_][a-z0-9_-]*\.)*[a-z][a-z0-9-]*\.?$`)

// UnmarshalText accepts an IP address or a host name.
func (h *mediaHost) UnmarshalText(text []byte) error {
	if _, err := netip.ParseAddr(string(text)); err != nil && !hostName.Match(text) {
		return fmt.Errorf("expected an IP address or a host name, without a scheme or port, but got %q", text)
	}
	*h = mediaHost(text)
	return nil
}

// GivenMediaIPs returns the IP addresses of --media-ip.
func (s *Server) GivenMediaIPs() (addresses []netip.Addr) {
	for _, host := range s.MediaHosts {
		if address, err := netip.ParseAddr(string(host)); err == nil {
			addresses = append(addresses, address)
		}
	}
	return addresses
}

// GivenMediaNames returns the host names of --media-ip.
func (s *Server) GivenMediaNames() (names []string) {
	for _, host := range s.MediaHosts {
		if _, err := netip.ParseAddr(string(host)); err != nil {
			names = append(names, string(host))
		}
	}
	return names
}

// MediaNames returns the names whose DNS records are followed if MediaByName is set.
func (s *Server) MediaNames() []string {
	if names := s.GivenMediaNames(); len(names) > 0 {
		return names
	}
	return []string{s.Name()}
}
