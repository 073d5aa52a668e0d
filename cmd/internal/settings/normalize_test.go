package settings

import (
	"log/slog"
	"net/netip"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/api/identity"
)

// TestValuesAreNormalized passes common variants of values through each source that accepts them.
func TestValuesAreNormalized(t *testing.T) {
	t.Setenv("HOME", "/home/ann")
	key := identity.APIKey{ID: "web", Secret: aSecret}
	addresses := []netip.Addr{netip.MustParseAddr("10.0.0.1"), netip.MustParseAddr("10.0.0.2")}
	for _, c := range []struct {
		setting string
		written []string
		want    any
		got     func(Server) any
	}{
		{"data", []string{`"/data"`, `'/data'`, "/data\r", " /data ", "“/data”"}, "/data", func(s Server) any { return s.Data }},
		{"data", []string{"~/voice", "$HOME/voice", `"${HOME}/voice"`}, "/home/ann/voice", func(s Server) any { return s.Data }},
		{"tls-cert", []string{"~/chain.pem"}, "/home/ann/chain.pem", func(s Server) any { return s.TLSCert }},
		{"api-key", []string{`"web:` + aSecret + `"`, "web:" + aSecret + "\r"}, []identity.APIKey{key}, func(s Server) any { return s.APIKey }},
		{"origin", []string{"https://a.example, https://b.example", `"https://a.example", "https://b.example",`, "A.example,https://b.example:443/"}, []originPattern{"https://a.example", "https://b.example"},
			func(s Server) any { return s.Origin }},
		{"frame-origin", []string{"localhost:3000,*.b.example", "http://localhost:3000/,https://*.B.example"}, []frameAncestor{"http://localhost:3000", "https://*.b.example"},
			func(s Server) any { return s.FrameOrigin }},
		{"media-ip", []string{"10.0.0.1,10.0.0.2", "10.0.0.1 , 10.0.0.2\r"}, addresses, func(s Server) any { return s.MediaIP }},
		{"media-port", []string{"07100", "7100", `"7100"`}, 7100, func(s Server) any { return s.MediaPort }},
		{"node", []string{"1.10", "0012"}, nil, func(s Server) any { return s.Node }},
		{"allow-guests", []string{"yes", "on", "True", "1", `"true"`}, true, func(s Server) any { return s.AllowGuests }},
		{"link-previews", []string{"off", "no", "false", "OFF"}, "off", func(s Server) any { return s.LinkPreviews }},
		{"link-previews", []string{"on", "Yes", "true"}, "on", func(s Server) any { return s.LinkPreviews }},
		{"log-level", []string{"warning", "WARN", "warn"}, level(slog.LevelWarn), func(s Server) any { return s.LogLevel }},
		{"file-size", []string{"100MiB", "100 mib", "100m", "104857600"}, byteSize(100 << 20), func(s Server) any { return s.FileSize }},
		{"database", []string{"postgres://h1,h2/hubbub"}, "postgres://h1,h2/hubbub", func(s Server) any { return s.Database }},
	} {
		for _, written := range c.written {
			want := c.want
			if want == nil {
				want = written
			}
			check := func(way string, args ...string) {
				t.Helper()
				cfg, err := parse(t, args...)
				require.NoError(t, err, "%s by %s", c.setting, way)
				require.Equal(t, want, c.got(cfg), "%s: %q by %s", c.setting, written, way)
			}
			check("flag", "--"+c.setting+"="+written)
			t.Setenv(environmentName(c.setting), written)
			check("environment")
			require.NoError(t, os.Unsetenv(environmentName(c.setting)))
			if c.setting != "origin" { // a list of quoted strings is not YAML
				check("file", "--config="+writeFile(t, c.setting+": "+written+"\n"))
			}
		}
	}
}

func TestConfigFileEncodings(t *testing.T) {
	utf16 := []byte{0xff, 0xfe}
	for _, letter := range "node: n\r\nlanes: 3\r\n" {
		utf16 = append(utf16, byte(letter), 0)
	}
	for name, content := range map[string]string{
		"Notepad":            "\ufeffnode: n\r\nlanes: 3\r\n",
		"PowerShell":         string(utf16),
		"with a line before": "---\nnode: n\nlanes: 3\n...\n",
		"with an anchor":     "node: &x n\nlanes: 3\nredis:\n",
		"with other dashes":  "node: n\nlanes: 3\nmedia_port: 7880\n",
		"copied from a page": "node:\u00a0n\nlanes:\u00a0 3\n",
	} {
		cfg, err := parse(t, "--config="+writeFile(t, content))
		require.NoError(t, err, name)
		require.Equal(t, "n", cfg.Node, name)
		require.Equal(t, 3, cfg.MediaWorkers, name)
	}
	_, err := parse(t, "--config="+writeFile(t, "api-key: a:"+aSecret+"\nnode: [\n"))
	require.ErrorContains(t, err, "[2:")
	require.NotContains(t, err.Error(), aSecret)
	long := aSecret + ",with:comma"
	cfg, err := parse(t, "--config="+writeFile(t, "api-key: a:"+long+"\n"))
	require.NoError(t, err)
	require.Equal(t, []identity.APIKey{{ID: "a", Secret: long}}, cfg.APIKey)
	cfg, err = parse(t, "--config="+writeFile(t, "api-key: a:"+aSecret+", b:"+aSecret+"\n"))
	require.NoError(t, err)
	require.Len(t, cfg.APIKey, 2)
	t.Setenv("HOME", filepath.Dir(writeFile(t, "node: home\n")))
	cfg, err = parse(t, "--config=~/hubbub.yaml")
	require.NoError(t, err)
	require.Equal(t, "home", cfg.Node)
}

func TestUnknownVariablesGetSuggestions(t *testing.T) {
	t.Parallel()
	require.Equal(t, []string{
		"HUBBUB_COLOUR",
		"HUBBUB_MEDIAPORT, did you mean HUBBUB_MEDIA_PORT?",
		"HUBBUB_MEDIA_PROT, did you mean HUBBUB_MEDIA_PORT?",
	}, Unknown([]string{
		"HUBBUB_MEDIA_PROT=7900", "HUBBUB_MEDIAPORT=7900", "HUBBUB_COLOUR=red", "HUBBUB_MEDIA_PORT=7900",
		"HUBBUB_TOKEN=x", "HUBBUB_NONE=", "PATH=/bin",
		// From Kubernetes.
		"HUBBUB_SERVICE_HOST=10.0.0.11", "HUBBUB_SERVICE_PORT=80", "HUBBUB_SERVICE_PORT_HTTP=80",
		"HUBBUB_PORT=tcp://10.0.0.11:80",
		"HUBBUB_PORT_80_TCP=tcp://10.0.0.11:80",
		"HUBBUB_PORT_80_TCP_ADDR=10.0.0.11",
		"HUBBUB_WEB_SERVICE_HOST=10.0.0.12",
	}))
}

// TestKubernetesServiceLinksAreIgnored uses the variables of a service named hubbub-media.
func TestKubernetesServiceLinksAreIgnored(t *testing.T) {
	t.Setenv("HUBBUB_MEDIA_PORT", "udp://10.0.0.11:7880")
	cfg, err := parse(t)
	require.NoError(t, err)
	require.Equal(t, 7880, cfg.MediaPort)
}
