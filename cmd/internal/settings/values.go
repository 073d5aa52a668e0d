package settings

import (
	"encoding/base64"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"strconv"
	"strings"

	"golang.org/x/crypto/acme"

	"hubbub/internal/edge"
)

// clusterKeySize is the AES-256 key size used for gossip encryption.
const clusterKeySize = 32

// ClusterKeys returns the cluster keys. The first is used and all are accepted.
func (s *Server) ClusterKeys() [][]byte {
	keys := make([][]byte, len(s.ClusterKey))
	for i, key := range s.ClusterKey {
		keys[i] = key
	}
	return keys
}

// clusterKey is clusterKeySize bytes.
type clusterKey []byte

// UnmarshalText reads standard base64, with or without padding.
func (k *clusterKey) UnmarshalText(text []byte) error {
	encoding := base64.StdEncoding
	if len(text)%4 != 0 {
		encoding = base64.RawStdEncoding
	}
	key, err := encoding.AppendDecode(nil, text)
	if err != nil {
		return fmt.Errorf("expected %d bytes in base64: %w", clusterKeySize, err)
	}
	if len(key) != clusterKeySize {
		return fmt.Errorf("expected %d bytes in base64 but got %d", clusterKeySize, len(key))
	}
	*k = key
	return nil
}

// proxyRange is a CIDR range or single address of trusted proxies or SIP trunks.
type proxyRange netip.Prefix

// UnmarshalText parses an IP address or a CIDR range.
func (p *proxyRange) UnmarshalText(text []byte) error {
	if address, err := netip.ParseAddr(string(text)); err == nil && address.Zone() == "" {
		*p = proxyRange(netip.PrefixFrom(address.Unmap(), address.Unmap().BitLen()))
		return nil
	}
	network, err := netip.ParsePrefix(string(text))
	if err != nil {
		return fmt.Errorf("expected an address or a network such as 10.0.0.0/8 but got %q", text)
	}
	*p = proxyRange(network.Masked())
	return nil
}

// Proxies returns --trusted-proxies. With --public-url and a loopback listener, it defaults to loopback, where the
// proxy must be.
func (s *Server) Proxies() []netip.Prefix {
	if len(s.TrustedProxies) == 0 && s.PublicURL != "" && !s.Secure() && edge.IsLoopback(s.Listen) {
		return []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8"), netip.MustParsePrefix("::1/128")}
	}
	proxies := make([]netip.Prefix, len(s.TrustedProxies))
	for i, p := range s.TrustedProxies {
		proxies[i] = netip.Prefix(p)
	}
	return proxies
}

// level is a slog.Level that also accepts "warning".
type level slog.Level

// UnmarshalText reads debug, info, warn, warning or error.
func (l *level) UnmarshalText(text []byte) error {
	name := strings.ToLower(string(text))
	if name == "warning" {
		name = "warn"
	}
	if err := (*slog.Level)(l).UnmarshalText([]byte(name)); err != nil {
		return fmt.Errorf("expected debug, info, warn or error but got %q", text)
	}
	return nil
}

// acmeBinding holds ACME External Account Binding credentials.
type acmeBinding acme.ExternalAccountBinding

// UnmarshalText parses ID:KEY with a base64url key. Errors never include the key.
func (b *acmeBinding) UnmarshalText(text []byte) error {
	id, encoded, _ := strings.Cut(string(text), ":")
	key, err := base64.RawURLEncoding.DecodeString(strings.TrimRight(encoded, "="))
	if err != nil || id == "" || len(key) == 0 {
		return errors.New("expected ID:KEY with a base64url key, as issued by the CA")
	}
	*b = acmeBinding{KID: id, Key: key}
	return nil
}

// Binding is --acme-binding, or nil.
func (s *Server) Binding() *acme.ExternalAccountBinding {
	if s.ACMEBinding.KID == "" {
		return nil
	}
	return (*acme.ExternalAccountBinding)(&s.ACMEBinding)
}

// byteSize is a positive number of bytes.
type byteSize int64

// units are lowercase. Single letters are binary, as in Docker and nginx.
var units = []struct {
	name  string
	bytes float64
}{
	{"kib", 1 << 10}, {"mib", 1 << 20}, {"gib", 1 << 30}, {"tib", 1 << 40}, {"kb", 1e3}, {"mb", 1e6}, {"gb", 1e9},
	{"tb", 1e12},
	{"k", 1 << 10}, {"m", 1 << 20}, {"g", 1 << 30}, {"t", 1 << 40},
}

// UnmarshalText reads 100MiB, 2GB, 2g or a number of bytes.
func (a *byteSize) UnmarshalText(text []byte) error {
	number, factor := strings.ToLower(string(text)), 1.0
	for _, unit := range units {
		if rest, found := strings.CutSuffix(number, unit.name); found {
			number, factor = rest, unit.bytes
			break
		}
	}
	n, err := strconv.ParseFloat(strings.TrimSpace(number), 64)
	if err != nil || !(n > 0 && n*factor >= 1 && n*factor <= 1<<60) {
		return fmt.Errorf("expected a size such as 100MiB or 2GiB but got %q", text)
	}
	*a = byteSize(n * factor)
	return nil
}

// byteSizeOrZero is a byteSize that may be 0.
type byteSizeOrZero byteSize

// UnmarshalText parses a byteSize or 0.
func (a *byteSizeOrZero) UnmarshalText(text []byte) error {
	if string(text) == "0" {
		*a = 0
		return nil
	}
	return (*byteSize)(a).UnmarshalText(text)
}
