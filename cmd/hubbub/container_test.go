package main

import (
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/goccy/go-yaml"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/cmd/internal/settings"
	"hubbub/test/helpers/logcapture"
	"hubbub/test/helpers/media"
	"hubbub/test/helpers/prose"
)

// Each Compose file must trust only a fixed address of its own network, and must not merge its IPv6 clients into one.
func TestComposeFilesPreserveClientAddresses(t *testing.T) {
	t.Parallel()
	files := prose.Files(t, `^deploy/docker-compose.*\.yml$`)
	require.Len(t, files, 3)
	for _, file := range files {
		var compose struct {
			Services map[string]struct {
				Environment map[string]string
				Ports       []string
				Sysctls     map[string]int
				Networks    map[string]map[string]string
			}
			Networks struct {
				Default struct {
					IPv6 bool `yaml:"enable_ipv6"`
					IPAM struct{ Config []struct{ Gateway string } }
				}
			}
		}
		text := prose.Read(t, file).Text
		require.NoError(t, yaml.UnmarshalWithOptions([]byte(text), &compose, yaml.AllowDuplicateMapKey()), file)
		network := compose.Networks.Default
		fixed := []string{"", compose.Services["nginx"].Networks["default"]["ipv4_address"]}
		for _, subnet := range network.IPAM.Config {
			fixed = append(fixed, subnet.Gateway)
		}
		for _, service := range compose.Services {
			assert.Contains(t, fixed, service.Environment["HUBBUB_TRUSTED_PROXIES"], file)
			if slices.ContainsFunc(
				service.Ports,
				regexp.MustCompile(`^\d+:\d+$`).MatchString,
			) { // HTTP, on all addresses
				assert.True(t, network.IPv6, file)
			}
			if service.Environment["HUBBUB_LISTEN"] == ":443" {
				assert.Equal(t, map[string]int{"net.ipv4.ip_unprivileged_port_start": 0}, service.Sysctls, file)
			}
		}
	}
}

func TestPrivilegedPortHintFitsContainers(t *testing.T) {
	t.Parallel()
	assert.Contains(t, portHint(syscall.EACCES), "net.ipv4.ip_unprivileged_port_start")
}

func TestOnlyAContainersOwnAddressesAreInternal(t *testing.T) {
	t.Parallel()
	byName := &settings.Server{PublicURL: "https://voice.example.org", MediaByName: true}
	for address, want := range map[string]bool{"172.17.0.2": true, "10.88.0.2": true, "192.168.1.2": false} {
		contains := func(p netip.Prefix) bool { return p.Contains(netip.MustParseAddr(address)) }
		assert.Equal(t, want, slices.ContainsFunc(containerNetworks(byName, true), contains), address)
	}
	assert.Empty(t, containerNetworks(byName, false))
	assert.Empty(t, containerNetworks(&settings.Server{MediaIP: media.Addresses("172.17.0.2")}, true))
}

func TestWarnsAboutForwardedIPv6(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		domain, local string
		want          bool
	}{{"2001:db8::1", "fe80::1", true}, {"2001:db8::1", "fd00::2", false}, {"192.0.2.1", "172.17.0.2", false}} {
		var log logcapture.Text
		cfg := &settings.Server{Domain: domain, MediaIP: media.Addresses(c.domain)}
		warnAboutForwardedIPv6(cfg, media.Addresses("::1", c.local), log.Logger())
		assert.Equal(t, c.want, strings.Contains(log.String(), "share one address"), c)
	}
}
