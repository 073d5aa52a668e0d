package settings

import (
	"encoding/base64"
	"log/slog"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/alecthomas/kong"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/api/identity"
	"hubbub/service/integration/webhook"
)

// aClusterKey is 32 bytes in base64.
const aClusterKey = "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8="

// aSecret has the minimum length of an API key secret.
const aSecret = "0123456789abcdef0123456789abcdef"

// parse reads the settings of a command that has no others.
func parse(t *testing.T, args ...string) (cfg Server, err error) {
	t.Helper()
	parser, err := kong.New(&cfg, kong.Resolvers(NewSources()))
	require.NoError(t, err)
	_, err = parser.Parse(Arguments(args))
	return cfg, err
}

func writeFile(t *testing.T, content string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "hubbub.yaml")
	require.NoError(t, os.WriteFile(path, []byte(content), 0o600))
	return path
}

func TestDefaults(t *testing.T) {
	got, err := parse(t)
	want := Server{
		Listen:                "127.0.0.1:8080",
		MediaPort:             7880,
		Grace:                 30 * time.Second,
		DrainTimeout:          time.Minute,
		VideoSlots:            8,
		MergeAudioAbove:       100,
		MixAbove:              200,
		RoomLimit:             2000,
		Transport:             "auto",
		Limits:                "default",
		AdminListen:           "127.0.0.1:8081",
		RedirectListen:        ":80",
		TURNLifetime:          24 * time.Hour,
		WebSocketVoice:        "auto",
		FileSize:              100 << 20,
		FilesPerPerson:        2 << 30,
		FilesTotal:            20 << 30,
		RecordingsPerRoom:     1 << 30,
		LinkPreviews:          "on",
		EncryptedRooms:        "on",
		TranscribeModel:       "whisper-1",
		TranscribeConcurrency: 4,
		TranscribeQuota:       240 * time.Hour,
		TranscribeUserQuota:   24 * time.Hour,
		OIDC: OIDC{
			Scope:      []string{"profile"},
			RoleClaim:  "groups",
			Revalidate: time.Hour,
			MaxAge:     24 * time.Hour,
		},
		SIP: SIP{
			MaxCalls: 100, MaxOutgoing: 4, MediaPorts: portRange{20000, 20999}, SRTP: "auto", Language: "en",
		},
		Backups:        Backups{Interval: Period(24 * time.Hour), Keep: 7},
		AuditRetention: Retention(90 * 24 * time.Hour),
	}
	require.NoError(t, err)
	assert.Equal(t, want, got)
	assert.NoError(t, got.Check(anyRedisURL), "the defaults are rejected")
}

// TestEverySetting sets each setting by flag, environment and config file. It fails until a new setting is added here.
func TestEverySetting(t *testing.T) {
	var key clusterKey
	require.NoError(t, key.UnmarshalText([]byte(aClusterKey)))
	texts := map[string]string{
		"listen":                  "127.0.0.1:1",
		"media-port":              "2",
		"media-ip":                "192.0.2.1,2001:db8::1",
		"media-workers":           "3",
		"video-slots":             "4",
		"merge-audio-above":       "5",
		"mix-above":               "50",
		"room-limit":              "6",
		"room-quality":            "64",
		"redis":                   "redis://h",
		"node":                    "n",
		"cluster-listen":          "127.0.0.1:4",
		"cluster-join":            "a:1,b:2",
		"cluster-key":             aClusterKey,
		"api-key":                 "a:" + aSecret + ",c:" + aSecret + ":e",
		"allow-guests":            "true",
		"origin":                  "https://a,https://b",
		"frame-origin":            "https://*.c,d.e",
		"trusted-proxies":         "192.0.2.1,10.1.0.0/16",
		"grace":                   "5s",
		"drain-timeout":           "6s",
		"transport":               "pion",
		"limits":                  "off",
		"admin-listen":            "127.0.0.1:7",
		"log-level":               "debug",
		"domain":                  "voice.example.org",
		"tls-cert":                "chain.pem",
		"tls-key":                 "key.pem",
		"acme-directory":          "https://ca/directory",
		"redirect-listen":         "127.0.0.1:8",
		"turn-listen":             "127.0.0.1:9",
		"turn-lifetime":           "8s",
		"websocket-voice":         "first",
		"data":                    "folder",
		"database":                "postgres://h/d",
		"files":                   "s3://k:s@h/b",
		"file-size":               "10MiB",
		"files-per-person":        "11MiB",
		"files-total":             "12MiB",
		"recordings-per-room":     "13MiB",
		"allow-requests-to":       "push.lan,127.0.0.1:10",
		"link-previews":           "off",
		"encrypted-rooms":         "off",
		"room-creation":           "moderators",
		"transcription":           "off",
		"translate-url":           "https://t",
		"translate-key":           "k",
		"transcribe-url":          "https://s",
		"transcribe-key":          "sk",
		"transcribe-model":        "large",
		"transcribe-language":     "zh",
		"transcribe-concurrency":  "2",
		"transcribe-quota":        "2h",
		"transcribe-user-quota":   "1h",
		"transcribe-key-file":     "stt",
		"webhook":                 "crm=https://crm/events#room",
		"webhook-secret":          "crm=whsec_" + base64.StdEncoding.EncodeToString([]byte(aSecret)),
		"public-url":              "Voice.example.org:443/",
		"acme-binding":            "id:a2V5",
		"token-audience":          "voice,hubbub",
		"otlp-endpoint":           "http://c:4318",
		"api-key-file":            "1",
		"cluster-key-file":        "2",
		"database-url-file":       "3",
		"files-url-file":          "4",
		"redis-url-file":          "5",
		"oidc-issuer":             "https://auth/realms/main" + discovery,
		"oidc-client-id":          "hubbub",
		"oidc-client-secret":      "s",
		"oidc-name":               "Keycloak",
		"oidc-scope":              "profile,groups",
		"oidc-sign-up":            "yes",
		"oidc-role-claim":         "realm_access.roles",
		"oidc-owner":              "o,p",
		"oidc-moderator":          "m,n",
		"oidc-member":             "a,b",
		"oidc-client-secret-file": "9",
		"oidc-revalidate":         "10m",
		"oidc-max-age":            "8h",
		"oidc-end-links":          "true",
		"sip-trunk":               "sip:u:p@h",
		"sip-auth-user":           "id7",
		"sip-no-register":         "true",
		"sip-trace":               "true",
		"sip-listen":              "127.0.0.1:11",
		"sip-tls-listen":          "127.0.0.1:12",
		"sip-allow":               "192.0.2.1",
		"sip-number":              "+1 555 0100",
		"sip-domain":              "d",
		"sip-caller-id":           "+15550100",
		"sip-dial-prefix":         "+49,030",
		"sip-max-calls":           "15",
		"sip-max-outgoing":        "16",
		"sip-media-ports":         "17-18",
		"sip-srtp":                "optional",
		"sip-language":            "zh+en",
		"sip-prompts":             "prompts",
		"sip-trunk-file":          "19",
		"backups":                 "saved",
		"backup-interval":         "6h",
		"backup-time":             "03:30 UTC",
		"backups-url-file":        "20",
		"backup-keep":             "14",
		"audit-retention":         "2d",
		"translate-key-file":      "6",
		"acme-binding-file":       "7",
		"webhook-secret-file":     "8", // no file is read: the contents are given
	}
	want := Server{
		Listen:          "127.0.0.1:1",
		MediaPort:       2,
		MediaWorkers:    3,
		VideoSlots:      4,
		MergeAudioAbove: 5,
		MixAbove:        50,
		RoomLimit:       6,
		RoomQuality:     64,
		Redis:           "redis://h",
		Node:            "n",
		MediaHosts:      []mediaHost{"192.0.2.1", "2001:db8::1"},
		MediaIP:         []netip.Addr{netip.MustParseAddr("192.0.2.1"), netip.MustParseAddr("2001:db8::1")},
		ClusterListen:   "127.0.0.1:4",
		ClusterJoin:     []string{"a:1", "b:2"},
		ClusterKey:      []clusterKey{key},
		APIKey:          []identity.APIKey{{ID: "a", Secret: aSecret}, {ID: "c", Secret: aSecret + ":e"}},
		AllowGuests:     true,
		Origin:          []originPattern{"https://a", "https://b"},
		FrameOrigin:     []frameAncestor{"https://*.c", "https://d.e"},
		TrustedProxies: []proxyRange{
			proxyRange(netip.MustParsePrefix("192.0.2.1/32")), proxyRange(netip.MustParsePrefix("10.1.0.0/16")),
		},
		Grace:                 5 * time.Second,
		DrainTimeout:          6 * time.Second,
		Transport:             "pion",
		Limits:                "off",
		AdminListen:           "127.0.0.1:7",
		LogLevel:              level(slog.LevelDebug),
		Domain:                "voice.example.org",
		TLSCert:               "chain.pem",
		TLSKey:                "key.pem",
		ACMEDirectory:         "https://ca/directory",
		RedirectListen:        "127.0.0.1:8",
		TURNListen:            "127.0.0.1:9",
		TURNLifetime:          8 * time.Second,
		WebSocketVoice:        "first",
		Data:                  "folder",
		Database:              "postgres://h/d",
		Files:                 "s3://k:s@h/b",
		FileSize:              10 << 20,
		FilesPerPerson:        11 << 20,
		FilesTotal:            12 << 20,
		RecordingsPerRoom:     13 << 20,
		AllowRequestsTo:       []string{"push.lan", "127.0.0.1:10"},
		LinkPreviews:          "off",
		EncryptedRooms:        "off",
		RoomCreation:          "moderators",
		Transcribers:          "off",
		TranslateURL:          "https://t",
		TranslateKey:          "k",
		TranscribeURL:         "https://s",
		TranscribeKey:         "sk",
		TranscribeModel:       "large",
		TranscribeLanguage:    "zh",
		TranscribeConcurrency: 2,
		TranscribeQuota:       2 * time.Hour,
		TranscribeUserQuota:   time.Hour,
		Webhook:               []webhook.Receiver{{Name: "crm", URL: "https://crm/events", Events: []string{"room"}}},
		WebhookSecret:         []webhook.Secret{{Receiver: "crm", Key: []byte(aSecret)}},
		PublicURL:             "https://voice.example.org",
		ACMEBinding:           acmeBinding{KID: "id", Key: []byte("key")},
		TokenAudience:         []string{"voice", "hubbub"},
		OIDC: OIDC{
			Issuer:       "https://auth/realms/main",
			ClientID:     "hubbub",
			ClientSecret: "s",
			Name:         "Keycloak",
			Scope:        []string{"profile", "groups"},
			SignUp:       true,
			RoleClaim:    "realm_access.roles",
			Owner:        []string{"o", "p"},
			Moderator:    []string{"m", "n"},
			Member:       []string{"a", "b"},
			Revalidate:   10 * time.Minute,
			MaxAge:       8 * time.Hour,
			EndLinks:     true,
		},
		SIP: SIP{
			Trunk:       "sip:u:p@h",
			Listen:      "127.0.0.1:11",
			TLSListen:   "127.0.0.1:12",
			AuthUser:    "id7",
			NoRegister:  true,
			Trace:       true,
			Allow:       []proxyRange{proxyRange(netip.MustParsePrefix("192.0.2.1/32"))},
			Number:      []string{"+1 555 0100"},
			Domain:      "d",
			CallerID:    "+15550100",
			DialPrefix:  []string{"+49", "030"},
			MaxCalls:    15,
			MaxOutgoing: 16,
			MediaPorts:  portRange{17, 18},
			SRTP:        "optional",
			Language:    "zh+en",
			Prompts:     "prompts",
		},
		SecretFiles: SecretFiles{
			SIPTrunk:      "19",
			OIDCSecret:    "9",
			APIKey:        "1",
			ClusterKey:    "2",
			Database:      "3",
			Files:         "4",
			Backups:       "20",
			Redis:         "5",
			TranslateKey:  "6",
			TranscribeKey: "stt",
			ACMEBinding:   "7",
			WebhookSecret: "8",
		},
		Traces:         Traces{OTLPEndpoint: "http://c:4318"},
		Backups:        Backups{Folder: "saved", Interval: Period(6 * time.Hour), Time: "03:30 UTC", Keep: 14},
		AuditRetention: Retention(48 * time.Hour),
	}
	for name := range flags() {
		_, listed := texts[name]
		assert.True(t, listed || name == "config", "setting %q is not tested", name)
	}
	check := func(t *testing.T, args ...string) {
		t.Helper()
		got, err := parse(t, args...)
		got.Config = ""
		require.NoError(t, err)
		assert.Equal(t, want, got)
	}
	t.Run("flags", func(t *testing.T) {
		var args []string
		for name, text := range texts {
			args = append(args, "--"+name+"="+text)
		}
		check(t, args...)
	})
	t.Run("environment", func(t *testing.T) {
		for name, text := range texts {
			t.Setenv(environmentName(name), text)
		}
		check(t)
	})
	t.Run("file", func(t *testing.T) {
		var content strings.Builder
		for name, text := range texts {
			if first, second, isList := strings.Cut(text, ","); isList {
				text = "\n  - " + first + "\n  - " + second
			}
			content.WriteString(name + ": " + text + "\n")
		}
		check(t, "--config", writeFile(t, content.String()))
	})
}

func TestPrecedence(t *testing.T) {
	file := writeFile(t, "node: file\nlanes: 7\norigin: [https://file]\nallow-guests: true\n")
	for _, c := range []struct {
		name string
		env  map[string]string
		args []string
		want Server
	}{
		{"the file", nil, []string{"--config", file},
			Server{Node: "file", MediaWorkers: 7, Origin: []originPattern{"https://file"}, AllowGuests: true}},
		{"the environment names the file", map[string]string{"HUBBUB_CONFIG": file}, nil,
			Server{Node: "file", MediaWorkers: 7, Origin: []originPattern{"https://file"}, AllowGuests: true}},
		{"the environment beats the file", map[string]string{"HUBBUB_NODE": "env", "HUBBUB_ORIGIN": "https://env", "HUBBUB_ALLOW_GUESTS": "false"},
			[]string{"--config", file},
			Server{Node: "env", MediaWorkers: 7, Origin: []originPattern{"https://env"}}},
		{"flags beat both", map[string]string{"HUBBUB_NODE": "env", "HUBBUB_LANES": "8"},
			[]string{"--config", file, "--node=flag", "--origin=https://one", "--origin=https://two", "--allow-guests=false"},
			Server{Node: "flag", MediaWorkers: 8, Origin: []originPattern{"https://one", "https://two"}}},
		{"a flag overrides an unparsable value", map[string]string{"HUBBUB_LANES": "many"}, []string{"--lanes=2"},
			Server{MediaWorkers: 2}},
		{"an empty variable is unset", map[string]string{"HUBBUB_NODE": "", "HUBBUB_CONFIG": ""}, nil, Server{}},
	} {
		t.Run(c.name, func(t *testing.T) {
			for name, value := range c.env {
				t.Setenv(name, value)
			}
			got, err := parse(t, c.args...)
			require.NoError(t, err)
			got = Server{
				Node:         got.Node,
				MediaWorkers: got.MediaWorkers,
				Origin:       got.Origin,
				AllowGuests:  got.AllowGuests,
			}
			assert.Equal(t, c.want, got)
		})
	}
}

func TestSecretsFromFiles(t *testing.T) {
	keys := writeFile(t, "a:"+aSecret+"\r\nb:with a comma, "+aSecret+"\n\n")
	want := []identity.APIKey{{ID: "a", Secret: aSecret}, {ID: "b", Secret: "with a comma, " + aSecret}}
	t.Run("flag", func(t *testing.T) {
		got, err := parse(t, "--api-key-file="+keys, "--database-url-file", writeFile(t, "postgres://u:p@h/d\n"))
		require.NoError(t, err)
		assert.Equal(t, want, got.APIKey)
		assert.Equal(t, "postgres://u:p@h/d", got.Database)
	})
	t.Run("configuration file", func(t *testing.T) {
		got, err := parse(t, "--config", writeFile(t, "api-key-file: "+keys))
		require.NoError(t, err)
		assert.Equal(t, want, got.APIKey)
	})
	t.Run("environment", func(t *testing.T) {
		t.Setenv("HUBBUB_API_KEY_FILE", keys)
		got, err := parse(t)
		require.NoError(t, err)
		assert.Equal(t, want, got.APIKey)
		got, err = parse(t, "--api-key=c:"+aSecret)
		require.NoError(t, err)
		assert.Equal(t, []identity.APIKey{{ID: "c", Secret: aSecret}}, got.APIKey)
	})
	t.Run("systemd credentials", func(t *testing.T) {
		folder := t.TempDir()
		t.Setenv("CREDENTIALS_DIRECTORY", folder)
		require.NoError(t, os.WriteFile(filepath.Join(folder, "redis"), []byte("redis://:secret@h\n"), 0o400))
		require.NoError(t, os.WriteFile(filepath.Join(folder, "api-key"), []byte("c:"+aSecret), 0o400))
		got, err := parse(t, "--api-key-file="+keys)
		require.NoError(t, err)
		assert.Equal(t, want, got.APIKey)
		assert.Equal(t, "redis://:secret@h", got.Redis)
	})
	_, err := parse(t, "--api-key-file="+writeFile(t, "\n"))
	require.ErrorContains(t, err, "is empty")
	_, err = parse(t, "--api-key-file=nowhere")
	require.ErrorContains(t, err, "--api-key-file: open nowhere")
	_, err = parse(t, "--cluster-key-file="+writeFile(t, "c2hvcnQ="))
	require.ErrorContains(t, err, "hubbub.yaml") // the name that these files have here
}

// TestExampleNodeConfigIsValid reads deploy/hubbub.yaml with what secrets.env has.
func TestExampleNodeConfigIsValid(t *testing.T) {
	t.Setenv("HUBBUB_CLUSTER_KEY", aClusterKey)
	t.Setenv("HUBBUB_API_KEY", "a:"+aSecret)
	for database, good := range map[string]bool{
		"postgres://hubbub:secret@10.0.0.9/hubbub": true, "postgres:///hubbub?host=/run/postgresql": true,
		"": true /* as in releases without persistence */, "postgres:///hubbub": false, "postgres:///hubbub?host=db": false,
	} {
		t.Setenv("HUBBUB_DATABASE", database)
		got, err := parse(t, "--config=../../../deploy/hubbub.yaml")
		require.NoError(t, err)
		assert.Equal(t, good, got.Check(anyRedisURL) == nil, "with the database %q", database)
	}
}

func TestPortsThatBrowsersIgnore(t *testing.T) {
	for port, ignored := range map[int]bool{0: false, 53: true, 80: false, 443: false, 444: true, 1023: true, 1024: false, 7880: false} {
		assert.Equal(t, ignored, IsBlockedMediaPort(port), "port %d", port)
	}
	for address, ignored := range map[string]int{"": 0, ":53": 0, ":443": 0, "127.0.0.1:3478": 0, ":5": 5} {
		assert.Equal(t, ignored, (&Server{TURNListen: address}).BlockedTURNPort(), "--turn-listen=%q", address)
	}
}

func anyRedisURL(string) error { return nil }
