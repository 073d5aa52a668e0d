package main

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/cmd/internal/settings"
	"hubbub/test/helpers/cli"
)

// aClusterKey is 32 bytes in base64.
const aClusterKey = "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8="

// settingsOfServe are the flags of `hubbub serve`, with the environment variables that
// docs/operate/configuration.md promises for them.
func settingsOfServe(t *testing.T) map[string]string {
	t.Helper()
	parser, err := newParser(new(commandLine), settings.NewSources(), io.Discard, io.Discard)
	require.NoError(t, err)
	variables := make(map[string]string)
	for _, command := range parser.Model.Leaves(true) {
		if command.Name != "serve" {
			continue
		}
		for _, flag := range command.Flags {
			variables[flag.Name] = "HUBBUB_" + strings.ToUpper(strings.ReplaceAll(flag.Name, "-", "_"))
		}
	}
	return variables
}

func TestWrongConfigurationExits78(t *testing.T) {
	list := func(s ...string) []string { return s }
	for _, c := range []struct {
		name string
		env  []string
		file string // content of the file of --config
		args []string
		want []string
	}{
		{"unknown flag", nil, "", list("--lane=1"), list("--lane")},
		{"unreadable flag", nil, "", list("--lanes=many"), list("--media-workers", "many")},
		{"unreadable variable", list("HUBBUB_LANES=many"), "", nil, list("--media-workers", "many", "HUBBUB_LANES")},
		{"unreadable key", nil, "lanes: many", nil, list("--media-workers", "many", "hubbub.yaml")},
		{"a flag that contradicts its alias", nil, "", list("--lanes=1", "--media-workers=2"), list("--lanes", "--media-workers")},
		{"a variable that contradicts its alias", list("HUBBUB_LANES=1", "HUBBUB_MEDIA_WORKERS=2"), "", nil, list("HUBBUB_LANES", "HUBBUB_MEDIA_WORKERS")},
		{"a key that contradicts its alias", nil, "lanes: 1\nmedia_workers: 2", nil, list("lanes", "media-workers", "hubbub.yaml")},
		{"unknown key", nil, "lane: 1", nil, list("lane", "hubbub.yaml", "--config")},
		{"a file that includes itself", nil, "config: x", nil, list("config", "hubbub.yaml")},
		{"a mapping for a value", nil, "node: {a: b}", nil, list("node", "hubbub.yaml")},
		{"an unquoted wildcard origin", nil, "origin: *\nnode: a", nil, list("--config", `write "*" with quotes`)},
		{"the same in a list", nil, "frame-origin:\n  - *", nil, list("--config", `write "*" with quotes`)},
		{"no YAML", nil, "listen: [", nil, list("--config", "hubbub.yaml")},
		{"no such file", nil, "", list("--config=nowhere.yaml"), list("--config", "nowhere.yaml")},
		{"no such file by the environment", list("HUBBUB_CONFIG=nowhere.yaml"), "", nil, list("--config", "nowhere.yaml", "HUBBUB_CONFIG")},
		{"unreadable duration", nil, "grace: soon", nil, list("--grace", "soon")},
		{"proxies by name", nil, "", list("--trusted-proxies=proxy.example"), list("--trusted-proxies", "proxy.example")},
		{"no grace", nil, "", list("--grace=0s"), list("--grace")},
		{"no address", nil, "", list("--listen=8080"), list("--listen")},
		{"no port", nil, "", list("--listen=127.0.0.1:http"), list("--listen")},
		{"open to all", nil, "", list("--listen=0.0.0.0:0"), list("--listen", "--allow-guests")},
		{"open to all by the environment", list("HUBBUB_LISTEN=:0"), "", nil, list("--listen", "HUBBUB_LISTEN")},
		{"no admin address", nil, "", list("--admin-listen=x"), list("--admin-listen")},
		{"API key without a colon", nil, "", list("--api-key=secret"), list("--api-key")},
		{"API key without a colon among others", list("HUBBUB_API_KEY=a:" + cli.Secret + ",secret"), "", nil, list("--api-key", "HUBBUB_API_KEY")},
		{"an API key with a short secret", nil, "", list("--api-key=a:" + cli.Secret[1:]), list("--api-key", "32", "openssl rand")},
		{"the same API key twice", nil, "", list("--api-key=a:"+cli.Secret, "--api-key=a:c"+cli.Secret), list("--api-key")},
		{"cluster without a key", nil, "", list("--cluster-listen=127.0.0.1:7900"), list("--cluster-listen", "--cluster-key")},
		{"several nodes with a file", nil, "", list("--data=x", "--cluster-listen=127.0.0.1:7900", "--cluster-key="+aClusterKey), list("--data", "--database=postgres://")},
		{"a directory from an unset variable", list("HUBBUB_DATA=$VOICE/data"), "", nil, list("--data", "$VOICE")},
		{"a misspelt key", nil, "media-prot: 1", nil, list("did you mean media-port", "hubbub.yaml")},
		{"two documents", nil, "lanes: 1\n---\nnode: x", nil, list("---", "hubbub.yaml")},
		{"an unknown log level", nil, "", list("--log-level=loud"), list("debug, info, warn or error")},
		{"no database URL", nil, "", list("--database=mysql://user:secret@host/name"), list("--database", "postgres://")},
		{"short cluster key", nil, "", list("--cluster-listen=127.0.0.1:7900", "--cluster-key=c2hvcnQ="), list("--cluster-key", "32")},
		{"a cluster key that is not base64", list("HUBBUB_CLUSTER_KEY=!"), "", nil, list("--cluster-key", "HUBBUB_CLUSTER_KEY")},
		{"join without cluster mode", nil, "", list("--cluster-join=a:1"), list("--cluster-join", "--cluster-listen")},
		{"no Redis URL", nil, "", list("--redis=localhost"), list("--redis")},
		{"no media address", nil, "", list("--media-ip=192.0.2.256"), list("--media-ip")},
		{"an unspecified media address", nil, "", list("--media-ip=0.0.0.0"), list("--media-ip")},
		{"media port too high", nil, "", list("--media-port=65536"), list("--media-port")},
		{"media port too high for the workers", nil, "", list("--media-port=65535", "--lanes=2"), list("--media-port")},
		{"a room limit of 0", nil, "", list("--room-limit=0"), list("--room-limit")},
		{"negative video slots", nil, "", list("--video-slots=-1"), list("--video-slots")},
		{"negative media workers", nil, "", list("--lanes=-1"), list("--lanes")},
		{"no origin", nil, "", list("--origin=null"), list("--origin", "null", "https://example.org")},
		{"an origin with a path", list("HUBBUB_ORIGIN=https://example.org/app"), "", nil, list("--origin", "HUBBUB_ORIGIN", "so use https://example.org")},
		{"a file URL as frame origin", nil, "frame-origin: [file:///home/ann/page.html]", nil, list("--frame-origin", "file:///", "hubbub.yaml")},
		{"a frame origin without a host", nil, "", list("--frame-origin=http://[::1]:3000"), list("--frame-origin", "IPv6", "needs a hostname")},
		{"a server URL with a path", nil, "", list("--public-url=https://example.org/voice/"), list("--public-url", "subpath")},
		{"an invalid client address", list("HUBBUB_PUBLIC_URL=ftp://example.org"), "", nil, list("--public-url", "https://voice.example.org")},
		{"a binding without a key", nil, "", list("--acme-binding=secret"), list("--acme-binding", "ID:KEY")},
		{"a binding to Let's Encrypt", nil, "", list("--acme-binding=id:a2V5"), list("--acme-binding", "--acme-directory")},
		{"unknown transport", nil, "", list("--transport=pigeon"), list("--transport", "pigeon")},
		{"an unknown rule", nil, "room-creation: all", nil, list("--room-creation", "members, moderators", "all")},
		{"unknown limits", list("HUBBUB_LIMITS=none"), "", nil, list("--limits", "HUBBUB_LIMITS")},
		{"a webhook without a URL", nil, "webhook: crm=a.example/x", nil, list("--webhook", "crm", "https://", "hubbub.yaml")},
		{"a provider without a client", nil, "", list("--oidc-issuer=https://auth.example.org"), list("--oidc-issuer", "--oidc-client-id")},
		{"a negative revalidation interval", nil, "", list("--oidc-revalidate=-1h"), list("--oidc-revalidate", "-1h")},
		{"a sign-in age of a millisecond", nil, "", list("--oidc-max-age=1ms"), list("--oidc-max-age", "1ms")},
		{"a client without a provider", nil, "", list("--oidc-client-id=hubbub"), list("--oidc-issuer")},
		{"a provider name instead of a URL", nil, "oidc-issuer: keycloak", nil, list("--oidc-issuer", "keycloak", "hubbub.yaml")},
		{"a provider for nodes without accounts", nil, "", list("--cluster-listen=127.0.0.1:7900", "--cluster-key="+aClusterKey, "--oidc-issuer=https://a", "--oidc-client-id=b"), list("--oidc-issuer", "--database")},
		{"a node's name with a space", nil, "", list("--node=a b"), list("--node")},
	} {
		t.Run(c.name, func(t *testing.T) {
			args := append(list("serve"), c.args...)
			if c.file != "" {
				path := filepath.Join(t.TempDir(), "hubbub.yaml")
				require.NoError(t, os.WriteFile(path, []byte(c.file), 0o600))
				args = append(args, "--config", path)
			}
			r := runHere(t, c.env, args...)
			r.WantRefusal(t, 78, c.want...)
			assert.NotContains(t, r.Stderr, "secret")
		})
	}
}

// TestUnresolvedDomainIsRetryable checks that the exit code is not 78, which stops systemd from restarting.
func TestUnresolvedDomainIsRetryable(t *testing.T) {
	t.Parallel()
	r := cli.Run(t, nil, "serve", "--domain=voice.invalid", "--listen=127.0.0.1:0", "--redirect-listen=",
		"--data="+t.TempDir())
	r.WantRefusal(t, exitFailed, "voice.invalid")
}

func TestUsage(t *testing.T) {
	t.Parallel()
	runHere(t, nil, "dance").WantRefusal(t, exitUsage)
	runHere(t, nil, "serve", "now").WantRefusal(t, exitConfig)
	runHere(t, nil, "--listen=:8080", "--allow-guests").WantRefusal(t, exitUsage, "hubbub serve --listen=:8080")
	for _, arg := range []string{"version", "--version"} {
		assert.Regexp(t, "^hubbub ", cli.Run(t, nil, arg).Printed(t))
	}
}

func TestHelpGroupsEveryCommand(t *testing.T) {
	t.Parallel()
	for _, command := range commandModel(t).Children {
		assert.NotNil(t, command.Group, command.Name)
	}
	assert.Regexp(t, `\nData\n +backup .*\n +restore `, cli.Run(t, nil, "--help").Printed(t))
}

func TestHelpAliases(t *testing.T) {
	t.Parallel()
	help := cli.Run(t, nil).Printed(t)
	assert.Regexp(t, "(?s)serve.*token", help)
	for _, arg := range []string{"help", "--help"} {
		assert.Equal(t, cli.Result{Stdout: help}, cli.Run(t, nil, arg))
	}
	serve := cli.Run(t, nil, "help", "serve").Printed(t)
	assert.Equal(t, cli.Result{Stdout: serve}, cli.Run(t, nil, "serve", "--help"))
	for setting, variable := range settingsOfServe(t) {
		assert.Contains(t, serve, "--"+setting)
		assert.Contains(t, serve, variable)
	}
	for _, defaultText := range []string{"Default: 100MiB.", "Default: :80.", "Default: 2000."} {
		assert.Contains(t, strings.Join(strings.Fields(serve), " "), defaultText)
	}
}
