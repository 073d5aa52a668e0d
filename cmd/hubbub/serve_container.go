package main

import (
	"log/slog"
	"net/netip"
	"os"
	"slices"

	"hubbub/cmd/internal/settings"
)

// inContainer looks for the files that Docker and Podman create. System containers such as LXC have none, and are
// usually on the LAN themselves.
func inContainer() bool {
	return slices.ContainsFunc([]string{"/.dockerenv", "/run/.containerenv"}, func(file string) bool {
		_, err := os.Stat(file)
		return err == nil
	})
}

// containerNetworks returns the address pools of Docker and Podman if resolveWithLocal adds a container's own addresses
// to the media addresses. It omits Docker's last resort, 192.168.0.0/16, which is more often a LAN.
func containerNetworks(cfg *settings.Server, container bool) []netip.Prefix {
	if !container || !cfg.MediaByName || !addsLocalAddresses(cfg) {
		return nil
	}
	return []netip.Prefix{netip.MustParsePrefix("172.16.0.0/12"), netip.MustParsePrefix("10.88.0.0/15")}
}

// warnAboutForwardedIPv6 logs that IPv6 clients cannot reach the server directly. On a network without IPv6, Docker
// forwards them from the gateway's IPv4 address (https://github.com/moby/moby/issues/17666).
func warnAboutForwardedIPv6(cfg *settings.Server, local []netip.Addr, log *slog.Logger) {
	hasIPv6 := func(all []netip.Addr) bool {
		return slices.ContainsFunc(all, func(a netip.Addr) bool { return a.Is6() && a.IsGlobalUnicast() })
	}
	if cfg.Secure() && hasIPv6(cfg.MediaIP) && !hasIPv6(local) {
		log.Warn("the domain has an IPv6 address, but this machine or container has none: "+
			"forwarded IPv6 clients share one address for limits and bans",
			"hint", "enable IPv6 on the container's network, or remove the AAAA record")
	}
}
