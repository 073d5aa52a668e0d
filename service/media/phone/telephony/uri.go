package telephony

import (
	"errors"
	"net"
	"net/netip"
	"net/url"
	"strconv"
	"strings"
)

// Transports, as the Via header names them.
const (
	UDP = "UDP"
	TCP = "TCP"
	TLS = "TLS"
)

// URI is the address and the credentials of a SIP trunk. The zero value means none.
type URI struct {
	User, Password string
	Host           string
	Port           uint16 // 0: from DNS SRV records, or the transport's default
	Transport      string

	// These are not part of the text form.

	AuthUser   string // replaces User in digest authentication
	NoRegister bool   // the password only authenticates calls
}

// Errors never quote the value, since it contains a password.
var errURI = errors.New("expected sip:USER:PASSWORD@HOST[:PORT], optionally with ;transport=tcp or ;transport=tls")

// ParseURI parses sip:[USER[:PASSWORD]@]HOST[:PORT][;transport=udp|tcp|tls]. The scheme sips means TLS.
func ParseURI(text string) (URI, error) {
	scheme, rest, _ := strings.Cut(text, ":")
	u := URI{Transport: map[string]string{"sip": UDP, "sips": TLS}[strings.ToLower(scheme)]}
	if u.Transport == "" {
		return URI{}, errURI
	}
	rest = strings.TrimPrefix(rest, "//")
	if at := strings.LastIndexByte(rest, '@'); at >= 0 {
		user, password, _ := strings.Cut(rest[:at], ":")
		var userErr, passwordErr error
		u.User, userErr = url.PathUnescape(user)
		u.Password, passwordErr = url.PathUnescape(password)
		if userErr != nil || passwordErr != nil {
			return URI{}, errors.New("write a % in the user or password as %25")
		}
		if rest = rest[at+1:]; u.User == "" || strings.ContainsFunc(u.User, func(r rune) bool { return r <= ' ' }) {
			return URI{}, errURI
		}
	}
	address, parameter, _ := strings.Cut(rest, ";")
	switch parameter = strings.ToUpper(parameter); {
	case parameter == "" || parameter == "TRANSPORT=TCP" && u.Transport == TLS:
	case parameter == "TRANSPORT=TLS" || u.Transport == UDP && (parameter == "TRANSPORT=TCP" || parameter == "TRANSPORT=UDP"):
		u.Transport = strings.TrimPrefix(parameter, "TRANSPORT=")
	default:
		return URI{}, errURI
	}
	u.Host = strings.TrimSuffix(strings.TrimPrefix(address, "["), "]")
	if host, port, err := net.SplitHostPort(address); err == nil {
		number, err := strconv.ParseUint(port, 10, 16)
		if err != nil || number == 0 {
			return URI{}, errURI
		}
		u.Host, u.Port = host, uint16(number)
	}
	if !IsHost(u.Host) || strings.Count(address, "[") != strings.Count(address, "]") {
		return URI{}, errURI
	}
	return u, nil
}

// IsHost reports whether text is a hostname or an IP address.
func IsHost(text string) bool {
	if address, err := netip.ParseAddr(text); err == nil {
		return address.Zone() == ""
	}
	return text != "" && strings.Trim(strings.ToLower(text), "abcdefghijklmnopqrstuvwxyz0123456789.-_") == ""
}

// Registers reports whether the trunk expects REGISTER requests.
func (u URI) Registers() bool { return u.Password != "" && !u.NoRegister }
