package settings

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"hubbub/internal/cors"
)

// Origins returns the allowed origins. They include --public-url, because a proxy may rewrite the Host header.
func (s *Server) Origins() []string {
	all := toStrings(s.Origin)
	if s.PublicURL != "" {
		all = append(all, string(s.PublicURL))
	}
	return all
}

// FrameAncestors returns the origins that may embed the web app.
func (s *Server) FrameAncestors() []string { return toStrings(s.FrameOrigin) }

func toStrings[T ~string](values []T) []string {
	all := make([]string, len(values))
	for i, value := range values {
		all[i] = string(value)
	}
	return all
}

// origin is a serialized web origin, such as https://voice.example.org.
type origin string

// UnmarshalText parses a URL. The scheme defaults to https.
func (o *origin) UnmarshalText(text []byte) error {
	found, hasPath, err := cors.Parse(string(text))
	if err != nil || strings.Contains(found, "*") {
		return fmt.Errorf("expected an address such as https://voice.example.org but got %q", text)
	}
	if hasPath {
		return fmt.Errorf(
			"%q has a path: Hubbub needs its own hostname, such as https://voice.example.org, and cannot run under a subpath",
			text,
		)
	}
	*o = origin(found)
	return nil
}

// originPattern is an origin such as https://example.org, a subdomain wildcard such as https://*.example.org, or *.
type originPattern string

// UnmarshalText parses a pattern. The scheme defaults to https, or to http for localhost and 127.0.0.1.
func (p *originPattern) UnmarshalText(text []byte) error {
	address := string(text)
	if address == "*" {
		*p = "*"
		return nil
	}
	if name, _, _ := strings.Cut(address, ":"); name == "localhost" || name == "127.0.0.1" {
		address = "http://" + address
	}
	found, hasPath, err := cors.Parse(address)
	switch {
	case err != nil || !strings.ContainsAny(address, ".:"): // rejects keywords such as null and 'self'
		return fmt.Errorf("expected an origin such as https://example.org, or * for any, but got %q", text)
	case hasPath:
		return fmt.Errorf("%q is not an origin: browsers ignore the path, so use %s", text, found)
	}
	*p = originPattern(found)
	return nil
}

// frameAncestor is an origin pattern that may embed the web app.
type frameAncestor originPattern

// hostSource matches a CSP host-source (Content Security Policy Level 3, section 2.3.1).
var hostSource = regexp.MustCompile(`^(\*|https?://(\*\.)?[a-z0-9.-]+(:[0-9]+)?)$`)

// UnmarshalText parses an origin pattern but rejects IPv6 addresses.
func (f *frameAncestor) UnmarshalText(text []byte) error {
	if err := (*originPattern)(f).UnmarshalText(text); err != nil {
		return err
	}
	if !hostSource.MatchString(string(*f)) {
		return errors.New(
			"CSP frame-ancestors needs a hostname of letters, digits and hyphens, such as https://example.org, not an IPv6 address",
		)
	}
	return nil
}
