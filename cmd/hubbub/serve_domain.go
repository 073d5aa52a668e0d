package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/netip"
	"slices"
	"strings"
	"time"

	"hubbub/cmd/internal/settings"
	"hubbub/internal/edge"
	"hubbub/sfu/port"
)

const lookupTimeout = 10 * time.Second

// deriveSettings fills in the defaults that follow from --domain and --public-url: the media addresses and the
// invitation key.
func deriveSettings(ctx context.Context, cfg *settings.Server) error {
	switch {
	case len(cfg.GivenMediaNames()) > 0:
		// A name that does not resolve yet is retried, and addressWatcher warns of it.
		cfg.MediaIP, _ = resolveMedia(ctx, cfg, resolveWithLocal)
		cfg.MediaByName = true
	case cfg.Secure():
		if err := deriveFromDomain(ctx, cfg); err != nil {
			return err
		}
	case hidesPublicAddresses(cfg):
		local, _ := port.LocalAddresses()
		if cfg.MediaIP, _ = resolveWithPrivate(ctx, cfg.Name()); len(cfg.MediaIP) == 0 {
			// An empty list would stand for all local addresses.
			cfg.MediaIP = withLocal([]netip.Addr{netip.MustParseAddr("127.0.0.1")}, withoutPublic(local))
		}
		cfg.MediaByName = true
	case cfg.PublicURL != "" && len(cfg.MediaIP) == 0:
		if local, err := port.LocalAddresses(); err == nil && !hasPublicIPv4(local) {
			// If the lookup fails, the local addresses are used until it is retried.
			cfg.MediaIP, _ = resolveWithLocal(ctx, cfg.Name())
			cfg.MediaByName = true
		}
	}
	if !cfg.Public() || len(cfg.APIKey) > 0 || cfg.AllowGuests {
		return nil
	}
	data, err := dataFolder(cfg.Data)
	if err != nil {
		return err
	}
	keys, err := invitationKeys(ctx, cfg, data)
	switch {
	case errors.Is(err, fs.ErrPermission):
		return &settings.Error{Setting: "data", Problem: err.Error()}
	case err != nil:
		return fmt.Errorf("--data: %w", err) // not a settings.Error: a full disk is transient
	}
	cfg.APIKey, cfg.OwnKey = keys, true
	return nil
}

func deriveFromDomain(ctx context.Context, cfg *settings.Server) error {
	if len(cfg.MediaIP) == 0 {
		ips, err := resolve(ctx, cfg.Domain)
		if err != nil {
			// Not a settings.Error, which would stop systemd from restarting the service. DNS records propagate, and
			// the network may not be up yet after boot.
			return fmt.Errorf("--domain: %w", err)
		}
		if len(ips) == 0 && !edge.IsLoopback(net.JoinHostPort(cfg.Domain, "0")) &&
			!strings.HasSuffix(cfg.Domain, ".localhost") {
			return &settings.Error{
				Setting: "domain",
				Problem: cfg.Domain + " resolves only to loopback (see /etc/hosts): set --media-ip to the address that clients use",
			}
		}
		cfg.MediaIP, cfg.MediaByName = ips, true
	}
	return nil
}

// hasPublicIPv4 reports whether any address is a public IPv4 address, which is not the case behind NAT or in a
// container.
func hasPublicIPv4(local []netip.Addr) bool {
	return slices.ContainsFunc(local, func(a netip.Addr) bool { return a.Is4() && port.IsPublic(a) })
}

// lookupFunc returns the addresses to advertise for a name.
type lookupFunc func(ctx context.Context, name string) ([]netip.Addr, error)

// resolveMedia returns the addresses of --media-ip and of all names that are followed, or none if a lookup fails.
func resolveMedia(ctx context.Context, cfg *settings.Server, lookup lookupFunc) ([]netip.Addr, error) {
	all := cfg.GivenMediaIPs()
	for _, name := range cfg.MediaNames() {
		found, err := lookup(ctx, name)
		if err != nil {
			return nil, err
		}
		for _, a := range found {
			if !slices.Contains(all, a) {
				all = append(all, a)
			}
		}
	}
	return all, nil
}

// addsLocalAddresses reports whether names are followed with resolveWithLocal. Those of --domain are not.
func addsLocalAddresses(cfg *settings.Server) bool {
	return !cfg.Secure() || len(cfg.GivenMediaNames()) > 0
}

// resolveWithLocal resolves name and appends the local addresses, because clients on the same LAN may not be able to
// reach the public ones.
func resolveWithLocal(ctx context.Context, name string) ([]netip.Addr, error) {
	found, err := resolve(ctx, name)
	if err != nil || len(found) == 0 {
		return nil, err
	}
	local, err := port.LocalAddresses()
	return withLocal(found, local), err
}

// hidesPublicAddresses reports whether the server is set up for a tunnel. Anybody can ask for the media addresses, so
// they must then reveal no public address of this machine that its name does not.
func hidesPublicAddresses(cfg *settings.Server) bool {
	return cfg.WebSocketVoice == "first" && cfg.PublicURL != "" && !cfg.Secure() && len(cfg.MediaHosts) == 0
}

// resolveWithPrivate is like resolveWithLocal, without the public local addresses, such as a home's IPv6 address.
func resolveWithPrivate(ctx context.Context, name string) ([]netip.Addr, error) {
	found, err := resolve(ctx, name)
	if err != nil || len(found) == 0 {
		return nil, err
	}
	local, err := port.LocalAddresses()
	return withLocal(found, withoutPublic(local)), err
}

func withLocal(found, local []netip.Addr) []netip.Addr {
	for _, a := range local {
		if a.IsGlobalUnicast() && !slices.Contains(found, a) {
			found = append(found, a)
		}
	}
	return found
}

func withoutPublic(addresses []netip.Addr) []netip.Addr {
	return slices.DeleteFunc(slices.Clone(addresses), port.IsPublic)
}

// resolve returns the addresses of name except loopback ones, to which many systems map their own hostname in
// /etc/hosts.
func resolve(ctx context.Context, name string) ([]netip.Addr, error) {
	if ip, err := netip.ParseAddr(name); err == nil {
		return []netip.Addr{ip}, nil
	}
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	found, err := net.DefaultResolver.LookupNetIP(ctx, "ip", name)
	var dnsErr *net.DNSError
	if errors.As(err, &dnsErr) && dnsErr.IsNotFound {
		return nil, fmt.Errorf("%s does not resolve yet: add a DNS record that points to this server", name)
	}
	if err != nil {
		return nil, fmt.Errorf("resolve %s: %w", name, err)
	}
	var usable []netip.Addr
	for _, ip := range found {
		if ip = ip.Unmap(); !ip.IsLoopback() {
			usable = append(usable, ip)
		}
	}
	return usable, nil
}

// publicURL returns the URL of the web app.
func publicURL(cfg *settings.Server, listening net.Addr) string {
	switch {
	case cfg.PublicURL != "":
		return string(cfg.PublicURL) + "/"
	case !cfg.Secure():
		return localURL(listening)
	}
	host := cfg.Domain
	if strings.Contains(host, ":") {
		host = "[" + host + "]"
	}
	if _, port, _ := net.SplitHostPort(listening.String()); port != "443" {
		host += ":" + port
	}
	return "https://" + host + "/"
}
