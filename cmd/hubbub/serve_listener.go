package main

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"os"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"hubbub/cmd/internal/settings"
	"hubbub/internal/edge"
	"hubbub/internal/edge/certs"
	"hubbub/sfu/turn"
)

// turnProtocol is the ALPN identifier for TURN (RFC 7443). Most clients send none.
const turnProtocol = "stun.turn"

// publicListener owns the public ports. It serves plain HTTP or, with --domain, multiplexes HTTPS and TURN over TLS on
// one port and redirects HTTP to HTTPS on another.
type publicListener struct {
	cfg   *settings.Server
	log   *slog.Logger
	http  net.Listener // for the HTTP server
	split *edge.Mux    // nil without --domain

	acme           *certs.Manager // nil with --tls-cert or without TLS
	getCertificate func(*tls.ClientHelloInfo) (*tls.Certificate, error)
	failures       func() uint64 // failed certificate renewals
	relay          *turn.Server  // nil without TURN
	turn           net.Addr      // nil without --turn-listen
	redirect       net.Listener  // nil without an HTTP redirect
}

// openPublic wraps an open listener.
func openPublic(
	ctx context.Context, cfg *settings.Server, listener net.Listener, shared certs.Store, log *slog.Logger,
) (*publicListener, error) {
	p := &publicListener{cfg: cfg, log: log, http: listener}
	if !cfg.Secure() {
		return p, nil
	}
	if err := p.loadCertificate(shared); err != nil {
		return nil, err
	}
	//nolint:contextcheck // runs until close
	p.split = edge.NewMux(listener, p.tlsConfig("h2", "http/1.1", certs.Protocol, turnProtocol))
	p.http = p.split.HTTP()
	if cfg.RedirectListen != "" {
		var listening net.ListenConfig
		var err error
		if p.redirect, err = listening.Listen(ctx, "tcp", cfg.RedirectListen); err != nil {
			log.Warn("HTTP to HTTPS redirect disabled: listen failed", "redirect-listen", cfg.RedirectListen,
				"err", err.Error()+privilegeHint(err))
		}
	}
	return p, nil
}

func (p *publicListener) tlsConfig(protocols ...string) *tls.Config {
	return &tls.Config{GetCertificate: p.getCertificate, NextProtos: protocols, MinVersion: tls.VersionTLS12}
}

func (p *publicListener) loadCertificate(shared certs.Store) error {
	if p.cfg.TLSCert != "" {
		files, err := certs.OpenFiles(p.cfg.TLSCert, p.cfg.TLSKey, p.log)
		if err != nil {
			return &settings.Error{Setting: "tls-cert", Problem: err.Error()}
		}
		p.getCertificate, p.failures = files.Get, files.Failures
		return nil
	}
	if shared == nil {
		data, err := dataFolder(p.cfg.Data)
		if err != nil {
			return err
		}
		shared = data
	}
	p.acme = certs.NewManager(
		certs.Config{
			Name:      p.cfg.Domain,
			Store:     shared,
			Directory: p.cfg.ACMEDirectory,
			Binding:   p.cfg.Binding(),
			Logger:    p.log,
		},
	)
	p.getCertificate, p.failures = p.acme.Get, p.acme.Failures
	return nil
}

// openRelay starts the TURN server on the HTTPS port, on --turn-listen, or on both.
func (p *publicListener) openRelay(ctx context.Context, media []netip.AddrPort) error {
	var listeners []net.Listener
	if p.split != nil {
		listeners = append(listeners, p.split.TURN())
	}
	if p.cfg.TURNListen != "" {
		var listening net.ListenConfig
		l, err := listening.Listen(ctx, "tcp", p.cfg.TURNListen)
		if err != nil {
			return fmt.Errorf("--turn-listen: %w%s", err, privilegeHint(err))
		}
		if p.getCertificate != nil {
			l = tls.NewListener(l, p.tlsConfig(turnProtocol))
		}
		p.turn = l.Addr()
		listeners = append(listeners, l)
	}
	if len(listeners) == 0 {
		return nil
	}
	var err error
	p.relay, err = turn.New(
		turn.Config{
			Listeners: listeners,
			Media:     media,
			Keys:      p.cfg.ClusterKeys(),
			URLs:      p.relayURLs(media),
			Lifetime:  p.cfg.TURNLifetime,
			Unlimited: p.cfg.Limits == "off",
		},
	)
	return err
}

// relayURLs returns the TURN URLs for clients. Without --domain, the host is the media address.
func (p *publicListener) relayURLs(media []netip.AddrPort) (urls []string) {
	if p.split != nil {
		urls = append(urls, turnURL("turns", p.cfg.Domain, p.split.TURN().Addr()))
	}
	switch {
	case p.turn == nil:
	case p.getCertificate != nil:
		urls = append(urls, turnURL("turns", p.cfg.Domain, p.turn))
	case len(media) > 0:
		urls = append(urls, turnURL("turn", media[0].Addr().String(), p.turn))
	}
	return urls
}

// turnURL formats a TURN URI (RFC 7065).
func turnURL(scheme, host string, listening net.Addr) string {
	if strings.Contains(host, ":") {
		host = "[" + host + "]"
	}
	_, port, _ := net.SplitHostPort(listening.String())
	return fmt.Sprintf("%s:%s:%s?transport=tcp", scheme, host, port)
}

// iceServers returns the TURN servers and credentials for user.
func (p *publicListener) iceServers(user string) []turn.ICEServer {
	if p.relay == nil {
		return []turn.ICEServer{}
	}
	return []turn.ICEServer{p.relay.ICEServer(user)}
}

// serve starts certificate renewal and the HTTPS redirect. Both run until ctx is done.
func (p *publicListener) serve(ctx context.Context, running *errgroup.Group) {
	if p.acme != nil {
		running.Go(func() error { p.acme.Run(ctx); return nil })
	}
	if p.redirect == nil {
		return
	}
	server := newHTTPServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		target := strings.TrimSuffix(publicURL(p.cfg, p.split.HTTP().Addr()), "/") + r.URL.RequestURI()
		http.Redirect(w, r, target, http.StatusMovedPermanently) //nolint:gosec // the target host is always our own
	}), p.log)
	running.Go(func() error {
		if err := server.Serve(p.redirect); !errors.Is(err, http.ErrServerClosed) {
			p.log.Warn("HTTP to HTTPS redirect stopped", "err", err)
		}
		return nil
	})
	context.AfterFunc(ctx, func() { _ = server.Close() })
}

// redirectAddress returns the redirect listener's address, or "".
func (p *publicListener) redirectAddress() string {
	if p.redirect == nil {
		return ""
	}
	return p.redirect.Addr().String()
}

// exposeTLS makes the TLS connection state available to server's handlers.
func (p *publicListener) exposeTLS(server *http.Server) {
	if p.split != nil {
		server.ConnContext, server.Handler = edge.ConnContext, edge.WithTLS(server.Handler)
	}
}

// announce waits for the certificate, then prints the server's URL and, if required to join, an invitation to the
// first room. It prints none if that room is restricted, because its hosts would not know of it.
func (p *publicListener) announce(ctx context.Context, stdout io.Writer, listening net.Addr, restricted bool) error {
	address := publicURL(p.cfg, listening)
	if p.acme != nil {
		select {
		case <-p.acme.Ready(): // already stored
		case <-p.acme.Ordering():
			_, _ = fmt.Fprintf(stdout, "certificate for %s: ordered. Port 443 must be reachable from the internet\n",
				p.cfg.Domain)
			if !p.awaitCertificate(ctx) {
				return nil
			}
			_, _ = fmt.Fprintf(stdout, "certificate for %s: issued, renews automatically\n", p.cfg.Domain)
		case <-ctx.Done():
			return nil
		}
	}
	_, err := fmt.Fprintf(stdout, "Hubbub is ready: %s\n", address)
	if !p.cfg.Public() || p.cfg.AllowGuests {
		return err
	}
	link, inviteErr := p.firstInvitation(ctx, address)
	if inviteErr == nil && !restricted {
		_, inviteErr = fmt.Fprintf(stdout, "Invite people:   %s\n", link)
	}
	return errors.Join(err, inviteErr)
}

// firstInvitation returns the invitation printed at startup. It also saves the address for `hubbub invite`.
func (p *publicListener) firstInvitation(ctx context.Context, address string) (string, error) {
	data, err := dataFolder(p.cfg.Data)
	if err != nil {
		return "", err
	}
	if err := data.Save(ctx, addressFile, []byte(address+"\n")); err != nil {
		return "", err
	}
	claims := guestOf(firstRoom)
	claims.NotPrivate = true
	return invitation(p.cfg.APIKey[0], address, claims, firstTTL)
}

// awaitCertificate blocks until a certificate is available. It returns false if ctx is done first.
func (p *publicListener) awaitCertificate(ctx context.Context) bool {
	select {
	case <-p.acme.Ready():
		return true
	case <-ctx.Done():
		return false
	}
}

// close closes the listener and the TURN server, which ends relayed media.
func (p *publicListener) close() error {
	var errs []error
	if p.relay != nil {
		errs = append(errs, p.relay.Close())
	}
	if p.split != nil {
		errs = append(errs, p.split.Close())
	}
	for _, err := range errs {
		if err != nil && !errors.Is(err, net.ErrClosed) {
			return fmt.Errorf("close public listener: %w", err)
		}
	}
	return nil
}

// guardPublic protects --listen against DNS rebinding.
func guardPublic(cfg *settings.Server, log *slog.Logger, next http.Handler) http.Handler {
	hosts := edge.Hosts{
		Known:    knownHosts(cfg, cfg.Listen),
		AllowAll: slices.Contains(cfg.Origins(), "*"),
		Proxied:  true,
		Log:      log,
	}
	return edge.WithPublicURL(string(cfg.PublicURL), hosts.Guard(watchProxy(cfg, log, next)))
}

// guardAdmin protects --admin-listen against DNS rebinding.
func guardAdmin(cfg *settings.Server, log *slog.Logger, next http.Handler) http.Handler {
	return edge.Hosts{Known: knownHosts(cfg, cfg.AdminListen), Log: log}.Guard(next)
}

// knownHosts returns the allowed Host header values: --domain, the hosts of --origin (including --public-url), the
// listen address, and the hostname, which Debian maps to loopback.
func knownHosts(cfg *settings.Server, listen string) []string {
	hostname, _ := os.Hostname()
	known := []string{listen, cfg.Domain, hostname}
	for _, origin := range cfg.Origins() {
		if u, err := url.Parse(origin); err == nil {
			known = append(known, u.Host)
		}
	}
	return known
}
