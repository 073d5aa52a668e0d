// Package safehttp provides an HTTP client with SSRF protection for user-supplied URLs. It refuses loopback, private
// and cloud metadata addresses.
//
// Addresses are checked at dial time, after name resolution, which also covers DNS rebinding and redirects.
package safehttp

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"syscall"
	"time"

	"hubbub/internal/quota"
)

var (
	// ErrRefused means that a request was blocked. Its details are for the log only, since they would reveal the
	// server's network to the user.
	ErrRefused = errors.New("destination not allowed")
	// ErrTooLarge means that a response exceeds Options.MaxBytes.
	ErrTooLarge = errors.New("response too large")
	// ErrTooMany means that the destination's connection rate limit is exceeded.
	ErrTooMany = errors.New("too many connections to this address")
)

const (
	// connectionsPerSecond and connectionBurst limit new connections per destination across all users, so that the
	// server cannot be used to flood others.
	connectionsPerSecond = 2
	connectionBurst      = 30
	// connectTimeout is for one connection, TLS not included.
	connectTimeout = 5 * time.Second
	// maxHeader limits response headers, in bytes.
	maxHeader = 32 << 10
	// idleTimeout is how long a connection waits for the next request.
	idleTimeout = 90 * time.Second
)

// Hosts is the operator's allowlist of private destinations, with an optional port, such as "push.lan" or
// "127.0.0.1:8443".
type Hosts []string

// includes reports whether a host, without brackets, is allowed.
func (h Hosts) includes(host, port string) bool {
	return slices.ContainsFunc(h, func(named string) bool {
		return strings.EqualFold(named, host) || strings.EqualFold(named, net.JoinHostPort(host, port))
	})
}

// Options holds a client's limits. Those without a default must be set.
type Options struct {
	// Timeout covers a whole request, including redirects and reading the body.
	Timeout time.Duration
	// MaxBytes limits the response body after decompression.
	MaxBytes int64
	// MaxRedirects is how many redirects are followed. With 0 the caller gets the redirect itself.
	MaxRedirects int
	// OnlyTLS refuses http://, except for Allowed hosts.
	OnlyTLS bool
	// Allowed hosts bypass the address checks.
	Allowed Hosts

	resolver *net.Resolver // for tests
	offline  bool          // for tests: fail instead of connecting after the checks pass
}

// NewClient creates a client for user-supplied URLs. It uses no proxy and no cookies. Call CloseIdleConnections when
// done.
func NewClient(o Options) *http.Client {
	return &http.Client{
		Timeout: o.Timeout,
		Transport: &transport{options: o, inner: &http.Transport{
			DialContext:            newDialer(o).dial,
			ForceAttemptHTTP2:      true,
			TLSHandshakeTimeout:    connectTimeout,
			MaxResponseHeaderBytes: maxHeader,
			MaxConnsPerHost:        connectionBurst,
			MaxIdleConns:           100,
			IdleConnTimeout:        idleTimeout,
		}},
		CheckRedirect: func(_ *http.Request, via []*http.Request) error {
			if o.MaxRedirects == 0 {
				return http.ErrUseLastResponse
			}
			if len(via) > o.MaxRedirects {
				return fmt.Errorf("%w: more than %d redirects", ErrRefused, o.MaxRedirects)
			}
			return nil
		},
	}
}

// Check validates a URL without resolving its host.
func (o Options) Check(u *url.URL) error {
	host, port := u.Hostname(), u.Port()
	defaultPort, known := map[string]string{"http": "80", "https": "443"}[u.Scheme]
	switch {
	case !known:
		return fmt.Errorf("%w: unsupported scheme %q", ErrRefused, u.Scheme)
	case host == "":
		return fmt.Errorf("%w: URL has no host", ErrRefused)
	case u.User != nil:
		return fmt.Errorf("%w: URL contains credentials", ErrRefused)
	case port == "":
		port = defaultPort
	}
	switch {
	case o.Allowed.includes(host, port):
		return nil
	case o.OnlyTLS && u.Scheme != "https":
		return fmt.Errorf("%w: HTTPS is required", ErrRefused)
	case port != "80" && port != "443":
		return fmt.Errorf("%w: port %s is not 80 or 443", ErrRefused, port)
	}
	if a, err := netip.ParseAddr(host); err == nil && !isPublic(canonical(a)) {
		return fmt.Errorf("%w: %s is not a public address", ErrRefused, a)
	}
	return nil
}

// transport checks every request, including redirects, and limits the response size.
type transport struct {
	options Options
	inner   *http.Transport
}

// RoundTrip implements http.RoundTripper.
func (t *transport) RoundTrip(r *http.Request) (*http.Response, error) {
	if err := t.options.Check(r.URL); err != nil {
		if r.Body != nil {
			_ = r.Body.Close()
		}
		return nil, err
	}
	response, err := t.inner.RoundTrip(r)
	if err != nil {
		return nil, err
	}
	response.Body = &body{ReadCloser: response.Body, left: t.options.MaxBytes}
	return response, nil
}

// CloseIdleConnections is called by http.Client.
func (t *transport) CloseIdleConnections() { t.inner.CloseIdleConnections() }

// body fails with ErrTooLarge after left bytes.
type body struct {
	io.ReadCloser
	left int64
}

// Read implements io.Reader.
func (b *body) Read(p []byte) (int, error) {
	if int64(len(p)) > b.left+1 {
		p = p[:b.left+1]
	}
	n, err := b.ReadCloser.Read(p)
	if int64(n) > b.left {
		n, err = int(b.left), ErrTooLarge
	}
	b.left -= int64(n)
	return n, err
}

// dialer connects only to public addresses and allowed hosts.
type dialer struct {
	allowed  Hosts
	rate     *quota.NetworkLimiter // per destination
	resolver *net.Resolver
	nat64    *translator
	offline  bool
}

func newDialer(o Options) dialer {
	resolver := o.resolver
	if resolver == nil {
		resolver = net.DefaultResolver
	}
	return dialer{
		allowed:  o.Allowed,
		rate:     quota.NewNetworkLimiter(time.Second/connectionsPerSecond, connectionBurst),
		resolver: resolver,
		nat64:    &translator{resolver: resolver},
		offline:  o.offline,
	}
}

func (d dialer) dial(ctx context.Context, network, address string) (net.Conn, error) {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, fmt.Errorf("parse address: %w", err)
	}
	to := net.Dialer{Timeout: connectTimeout, Resolver: d.resolver}
	if !d.allowed.includes(host, port) {
		to.ControlContext = func(ctx context.Context, network, address string, c syscall.RawConn) error {
			if err := d.control(ctx, network, address, c); err != nil || !d.offline {
				return err
			}
			return fmt.Errorf("%s has passed the checks", address)
		}
	}
	return to.DialContext(ctx, network, address)
}

// control checks each resolved address just before connecting.
func (d dialer) control(ctx context.Context, _, address string, _ syscall.RawConn) error {
	to, err := netip.ParseAddrPort(address)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrRefused, err)
	}
	a, err := d.nat64.canonical(ctx, to.Addr())
	if err != nil {
		return err
	}
	if !isPublic(a) {
		return fmt.Errorf("%w: %s is not a public address", ErrRefused, a)
	}
	if own, err := isOwn(a); own || err != nil {
		return errors.Join(fmt.Errorf("%w: %s is a local address", ErrRefused, a), err)
	}
	if d.rate.Admit(time.Now(), quota.Network(a)) > 0 {
		return fmt.Errorf("%w: %s", ErrTooMany, a)
	}
	return nil
}
