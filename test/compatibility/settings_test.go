package compatibility

import (
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/wait"
)

// configurations are YAML files, with "; " for a line break. SERVICE is the address of the stand-in service. Releases
// without `config check` are started with them, so none may name another host to connect to.
func configurations() []string {
	const secret = "0123456789abcdef0123456789abcdef"
	return []string{
		"allow-guests: true", "allow_guests: yes", "api-key: web:" + secret,
		"api-key: [web:" + secret + ", app:" + secret + "]", "token-audience: [hubbub, voice]",
		"origin: https://example.org", "origin: ['*', 'https://*.example.org']", "frame-origin: https://example.org",
		"trusted-proxies: [127.0.0.1, 10.0.0.0/8, '::1']", "redirect-listen: ''", "allow-requests-to: SERVICE",
		"data: memory", "data: my data", "data: ~/data", "data: $STATE", "data: ./$STATE", "data: [one, two]",
		"data: s3://key:secret@host/bucket", "data: [data]", "files: none",
		"file-size: 10MB", "file-size: 1048576", "files-per-person: 1.5GiB", "files-total: 1TiB",
		"recordings-per-room: 0", "backups: backups; backup-interval: 30m; backup-keep: 3",
		"backup-interval: 7d", "room-creation: moderators", "transcription: off",
		"backup-keep: 28", "audit-retention: 0", "audit-retention: 30d",
		"audit-retention: 12h", "audit-retention: 90m", "audit-retention: 45m", "audit-retention: 6m",
		"audit-retention: 6m0s", "audit-retention: 2y", "audit-retention: forever",
		"media-ip: 127.0.0.1", "lanes: 1", "media-workers: 1", "turn-listen: 127.0.0.1:0", "turn-lifetime: 1h",
		"video-slots: 0", "video-slots: 64", "room-limit: 2", "room-quality: 16", "room-quality: 256",
		"merge-sound-above: 0", "merge-audio-above: 10", "mix-above: 0", "transport: pion", "transport: lean",
		"node: one", "drain-timeout: 0s", "grace: 1s", "grace: 10m", "limits: off", "log-level: debug",
		"log-level: WARN", "link-previews: off", "link-previews: false", "encrypted-rooms: off",
		"translate-url: http://SERVICE; translate-key: key",
		"transcribe-url: http://SERVICE/v1; transcribe-model: small; transcribe-language: zh",
		"transcribe-url: http://SERVICE/v1; transcribe-concurrency: 1; transcribe-key: key",
		"transcribe-url: http://SERVICE/v1; transcribe-quota: 0s; transcribe-user-quota: 1h",
		"webhook: crm=http://SERVICE/hook#room; webhook-secret: crm=whsec_" + secret,
		"otlp-endpoint: http://SERVICE", "sip-trunk: sip:hubbub:secret@SERVICE",
		"oidc-issuer: http://SERVICE; oidc-client-id: hubbub; oidc-client-secret: secret",
	}
}

func probeSettings(t *testing.T, b binary, o *observer) {
	_, commands := b.run(t, t.TempDir(), "", "--help")
	canCheck := strings.Contains(commands, "config check")
	expand := strings.NewReplacer("; ", "\n", "SERVICE", strings.TrimPrefix(b.service, "http://"))
	for _, configuration := range configurations() {
		folder := t.TempDir()
		require.NoError(
			t,
			os.WriteFile(filepath.Join(folder, "hubbub.yaml"), []byte(expand.Replace(configuration)), 0o600),
		)
		var accepted bool
		if canCheck {
			code, _ := b.run(t, folder, "", "config", "check", "--config=hubbub.yaml")
			accepted = code == 0
		} else {
			p := b.launch(t, folder, "--config=hubbub.yaml")
			_, err := p.Ready(wait.Timeout)
			accepted = err == nil
			require.True(t, accepted || wait.IsClosed(p.Ended()), err)
			require.NoError(t, p.Kill())
		}
		o.note("setting "+configuration, "accepted", accepted)
	}
}

// probeDefaults notes the default values in the help of `hubbub serve`, and what a new server says about itself.
func probeDefaults(t *testing.T, b binary, o *observer) {
	// A value that is not a placeholder follows the flag's name. Otherwise it ends the description.
	value := regexp.MustCompile(`^[a-z-]+=("[^"]*"|\d\S*)|Default: (\d\S*)\.`)
	for _, flag := range regexp.MustCompile(`\n  (-\w, |    )?--`).Split(b.help, -1)[1:] {
		name := regexp.MustCompile(`^[a-z-]+`).FindString(flag)
		flag = strings.Join(strings.Fields(flag), " ")
		if found := value.FindStringSubmatch(flag); found != nil {
			o.note("default of --"+name, strings.Trim(found[1]+found[2], `"`), true)
			if alias := regexp.MustCompile(`Alias: --([a-z-]+)`).FindStringSubmatch(flag); alias != nil {
				o.note("default of --"+alias[1], strings.Trim(found[1]+found[2], `"`), true)
			}
		}
	}
	var home map[string]json.RawMessage
	require.NoError(t, b.start(t).HTTPClient("").Do(wait.Context(t), http.MethodGet, "/v1/home", "", nil, &home))
	for _, field := range []string{"registration", "guests", "lasting", "previews", "retentionDays"} {
		o.note("default of home."+field, string(home[field]), home[field] != nil)
	}
}
