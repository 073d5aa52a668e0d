// Package check diagnoses connectivity to a server and suggests fixes. It follows a browser's steps: DNS, TCP, TLS, the
// web app, the WebSocket, and then audio over UDP, TCP, TURN and a WebSocket.
package check

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"hubbub/cmd/internal/roomlink"
	"hubbub/signaling/client"
)

const (
	stepTimeout = 10 * time.Second
	// maxClockSkew is the tolerated clock difference. Access tokens depend on the clock.
	maxClockSkew = 30 * time.Second
	// renewalDue is the remaining validity below which a certificate's renewal is overdue. For short-lived certificates
	// the limit is a sixth of the lifetime.
	renewalDue = 24 * time.Hour
)

// Config configures a check.
type Config struct {
	// URL is the server's URL or an invitation link.
	URL string
	// TLS and Dial override the system's roots and dialer in tests.
	TLS  *tls.Config
	Dial func(ctx context.Context, network, address string) (net.Conn, error)
}

// Finding is the outcome of a step.
type Finding struct {
	// Step names what was tested.
	Step string
	// Detail is what was found.
	Detail string
	// Advice suggests a fix. It is empty if the step passed.
	Advice string
}

// run is the state of one check.
type run struct {
	Config
	page    *url.URL
	resolve bool // include the DNS step
	token   string
	report  func(Finding)
	fatal   bool // voice cannot work
	// addresses is the result of the DNS step.
	addresses []string
	// uninvited is true if the server requires an invitation and we have none. The echo test works without one.
	uninvited bool
	hasWebRTC bool              // an echo test over WebRTC has connected
	lastEcho  client.EchoResult // names a node's media addresses
}

// Run reports each finding as it is made and returns whether voice works. An error means that no check could run.
func Run(ctx context.Context, cfg Config, report func(Finding)) (ok bool, err error) {
	link, err := roomlink.Parse(cfg.URL)
	if err != nil {
		return false, err
	}
	scheme, host, _ := strings.Cut(link.Server, "://")
	r := &run{Config: cfg, page: &url.URL{Scheme: scheme, Host: host}, report: report}
	r.token = link.Token // the secret of a sign-up link admits no connection
	if r.Dial == nil {
		r.Dial = new(net.Dialer).DialContext
		r.resolve = true
	}
	if !r.checkServer(ctx) {
		return false, nil
	}
	if relays, ok := r.checkWebSocket(ctx); ok {
		r.checkAudio(ctx, relays)
	}
	return !r.fatal, nil
}

// checkServer checks the steps up to the web app, following at most one redirect to another origin.
func (r *run) checkServer(ctx context.Context) bool {
	for range 2 {
		if r.resolve && !r.checkName(ctx) || !r.checkPort(ctx) || r.page.Scheme == "https" && !r.checkCertificate(ctx) {
			return false
		}
		ok, redirect := r.checkPage(ctx)
		if redirect == nil {
			return ok
		}
		r.found("page", "redirects to "+redirect.Scheme+"://"+redirect.Host)
		r.page = redirect
	}
	r.failed("page", "too many redirects",
		"Two servers, or a proxy and the server, redirect to each other: set --domain on only one of them.")
	return false
}

func (r *run) found(step, detail string) { r.report(Finding{Step: step, Detail: detail}) }

// advise reports a problem that does not prevent voice from working.
func (r *run) advise(step, detail, advice string) {
	r.report(Finding{Step: step, Detail: detail, Advice: advice})
}

func (r *run) failed(step, detail, advice string) {
	r.fatal = true
	r.report(Finding{Step: step, Detail: detail, Advice: advice})
}

// address is host and port of the page.
func (r *run) address() string {
	port := r.page.Port()
	if port == "" {
		port = map[string]string{"https": "443", "http": "80"}[r.page.Scheme]
	}
	return net.JoinHostPort(r.page.Hostname(), port)
}

func (r *run) checkName(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	addresses, err := net.DefaultResolver.LookupHost(ctx, r.page.Hostname())
	if err != nil {
		r.failed(
			"name",
			err.Error(),
			"Add a DNS record for the server's address (A, and AAAA for IPv6). A new record can take up to an hour to propagate.",
		)
		return false
	}
	r.addresses = addresses
	r.found("name", strings.Join(addresses, ", "))
	return true
}

func (r *run) checkPort(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	began := time.Now()
	conn, err := r.Dial(ctx, "tcp", r.address())
	if err != nil {
		r.failed(
			"port",
			err.Error(),
			"Check that the server is running and that its firewall allows TCP on this port. Hosting providers often have a separate firewall.",
		)
		return false
	}
	_ = conn.Close()
	r.found("port", fmt.Sprintf("%s connected in %d ms", r.address(), time.Since(began).Milliseconds()))
	return true
}

func (r *run) tlsConfig() *tls.Config {
	cfg := &tls.Config{MinVersion: tls.VersionTLS12}
	if r.TLS != nil {
		cfg = r.TLS.Clone()
	}
	cfg.ServerName = r.page.Hostname()
	return cfg
}

func (r *run) checkCertificate(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	conn, err := r.Dial(ctx, "tcp", r.address())
	if err != nil {
		r.failed("certificate", err.Error(), "The port was reachable a moment ago: the server may be overloaded.")
		return false
	}
	defer conn.Close() //nolint:errcheck // nothing was written
	secured := tls.Client(conn, r.tlsConfig())
	if err := secured.HandshakeContext(ctx); err != nil {
		r.failed("certificate", err.Error(), adviceFor(err))
		return false
	}
	leaf := secured.ConnectionState().PeerCertificates[0]
	left := time.Until(leaf.NotAfter)
	detail := "valid until " + leaf.NotAfter.Format(time.RFC1123)
	if left < min(renewalDue, leaf.NotAfter.Sub(leaf.NotBefore)/6) {
		r.advise("certificate", detail, "Renewal is overdue: see the server's log.")
		return true
	}
	r.found("certificate", detail)
	return true
}

func adviceFor(err error) string {
	var invalid x509.CertificateInvalidError
	var name x509.HostnameError
	var authority x509.UnknownAuthorityError
	switch {
	case errors.As(err, &invalid) && invalid.Reason == x509.Expired:
		return "The certificate has expired, or this machine's clock is wrong. See the server's log for renewal errors."
	case errors.As(err, &name):
		return "The certificate is for another hostname: start the server with --domain=NAME, or fix --tls-cert."
	case errors.As(err, &authority):
		return "The certificate's issuer is not trusted. With --tls-cert, the file must contain the full chain."
	}
	return "The server has no certificate yet, or a middlebox breaks TLS. See the server's log."
}

// checkPage fetches the web app. It returns the target of a redirect to another origin.
func (r *run) checkPage(ctx context.Context) (ok bool, redirect *url.URL) {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	transport := &http.Transport{TLSClientConfig: r.tlsConfig(), DialContext: r.Dial}
	defer transport.CloseIdleConnections()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, r.page.Scheme+"://"+r.page.Host+"/", http.NoBody)
	if err != nil {
		r.failed("page", err.Error(), "Check the URL.")
		return false, nil
	}
	stay := func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	response, err := (&http.Client{Transport: transport, CheckRedirect: stay}).Do(request)
	if err != nil {
		r.failed("page", err.Error(), "The service on this port is not an HTTP server.")
		return false, nil
	}
	_ = response.Body.Close()
	if next, err := response.Location(); err == nil && next.Host != "" &&
		(next.Scheme != r.page.Scheme || next.Host != r.page.Host) {
		return true, next
	}
	if response.StatusCode != http.StatusOK {
		r.failed("page", response.Status,
			"The response comes from another program, or from a proxy that cannot reach Hubbub.")
		return false, nil
	}
	if r.page.Scheme == "http" && !isLocal(r.page.Hostname()) {
		r.failed(
			"page",
			"without HTTPS",
			"Browsers allow microphone access only over HTTPS: start the server with --domain, or use a reverse proxy with a certificate.",
		)
	} else {
		r.found("page", response.Status)
	}
	if date, err := http.ParseTime(response.Header.Get("Date")); err == nil {
		r.checkClock(time.Since(date))
	}
	return true, nil
}

func (r *run) checkClock(ahead time.Duration) {
	if ahead.Abs() > maxClockSkew {
		r.advise(
			"clock",
			fmt.Sprintf("this machine is %v ahead of the server", ahead.Round(time.Second)),
			"Enable NTP on the machine that is wrong (timedatectl set-ntp true), or invitations expire too early or too late.",
		)
		return
	}
	r.found("clock", "in sync")
}

func isLocal(host string) bool {
	ip := net.ParseIP(host)
	return host == "localhost" || ip != nil && ip.IsLoopback()
}

// checkWebSocket connects as a guest or with the invitation, and returns the server's ICE servers.
func (r *run) checkWebSocket(ctx context.Context) (relays json.RawMessage, ok bool) {
	conn, hello, err := r.connect(ctx)
	if conn != nil {
		conn.Abort()
	}
	switch {
	case err == nil && r.uninvited:
		r.found("WebSocket", "works, invitation required")
	case err == nil:
		r.found("WebSocket", "connected as a guest to node "+hello.Node)
	case isOriginRejected(err):
		r.failed("WebSocket", err.Error(), "The server rejects this origin: start it with --public-url="+r.origin()+
			", or make the proxy forward the Host header.")
	case client.Code(err) == http.StatusUnauthorized:
		r.failed("WebSocket", err.Error(),
			"The invitation has expired or is for another server: run `hubbub invite ROOM` on the server.")
	default:
		r.failed("WebSocket", err.Error(),
			"The proxy must forward WebSocket upgrades: deploy/ has examples for nginx and Caddy.")
	}
	return hello.ICEServers, err == nil
}

// origin returns the Origin header that a browser would send.
func (r *run) origin() string {
	host := strings.TrimSuffix(strings.ToLower(r.page.Host),
		map[string]string{"https": ":443", "http": ":80"}[r.page.Scheme])
	return r.page.Scheme + "://" + host
}

func (r *run) signalURL() string {
	return strings.Replace(r.page.Scheme, "http", "ws", 1) + "://" + r.page.Host + "/v1/signal"
}

// isOriginRejected reports whether the server rejected the handshake as cross-origin.
func isOriginRejected(err error) bool {
	refused, ok := errors.AsType[*client.HandshakeError](err)
	return ok && refused.Status == http.StatusForbidden
}

// connect opens a WebSocket. If a required invitation is missing, it stays unauthenticated and fetches only the ICE
// servers.
func (r *run) connect(ctx context.Context) (c *client.Client, hello client.ConnectResult, err error) {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	header := http.Header{"Origin": {r.origin()}} // as browsers do
	if c, err = client.Dial(
		ctx, r.signalURL(), client.Options{Header: header, TLS: r.tlsConfig(), NetDial: r.Dial},
	); err != nil {
		return nil, hello, err
	}
	if !r.uninvited {
		hello, err = c.Connect(ctx, client.ConnectParams{Name: "Connection check", Token: r.token})
		r.uninvited = r.token == "" && client.Code(err) == http.StatusUnauthorized
	}
	if r.uninvited {
		err = c.Call(ctx, "ice_servers", nil, &hello)
	}
	return c, hello, err
}
