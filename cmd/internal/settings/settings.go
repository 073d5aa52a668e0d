// Package settings declares the server's settings ([Server]), loads them from flags, the environment and a config file
// ([Sources]), and validates them ([Server.Check]).
package settings

import (
	"fmt"
	"net/netip"
	"net/url"
	"strings"
	"time"

	"github.com/alecthomas/kong"

	"hubbub/api/identity"
	"hubbub/service/integration/webhook"
)

// Special values of settings.
const (
	// InMemory is the --data value that disables persistence.
	InMemory = "memory"
	// NoFiles is the --files value that disables uploads.
	NoFiles = "none"
	// noAddress turns RedirectListen off. An empty environment variable cannot, since it counts as unset.
	noAddress = "none"
)

// Server declares every server setting. Flags, environment variables, YAML keys, --help and docs/reference/flags.md
// all derive from these fields.
//
// The tags are kong's, plus "unset", which describes the behavior when a setting without a default value is omitted.
// "group" names the section in --help and in the docs. "aliases" holds the one earlier name of a renamed setting, which
// works in every source.
type Server struct {
	Domain         string       `group:"Network" placeholder:"NAME" unset:"none" help:"Public hostname or IP address. Serves HTTPS and TURN on --listen (default port 443) with a Let's Encrypt certificate, and requires an invitation to join."`
	PublicURL      origin       `group:"Network" name:"public-url" placeholder:"URL" unset:"derived from --domain and --listen" help:"Public URL behind a reverse proxy that terminates TLS, such as https://voice.example.org. Like --domain, it requires an invitation to join."`
	Listen         string       `group:"Network" default:"127.0.0.1:8080" help:"Listen address for HTTP and WebSockets. Port 0 picks a free port. A non-loopback address requires --domain, --public-url, --api-key or --allow-guests."`
	TrustedProxies []proxyRange `group:"Network" placeholder:"IP[/BITS]" unset:"none" help:"IP addresses or CIDR ranges of reverse proxies trusted for X-Forwarded-For. The client IP is the last entry that is not a trusted proxy. Repeatable."`
	TLSCert        string       `group:"Network" name:"tls-cert" placeholder:"FILE" unset:"Let's Encrypt" help:"PEM certificate chain for --domain. Reloaded when it changes."`
	TLSKey         string       `group:"Network" name:"tls-key" placeholder:"FILE" unset:"none" help:"Private key for --tls-cert."`
	ACMEDirectory  string       `group:"Network" name:"acme-directory" placeholder:"URL" unset:"Let's Encrypt" help:"ACME directory URL of another certificate authority (RFC 8555)."`
	ACMEBinding    acmeBinding  `group:"Network" name:"acme-binding" placeholder:"ID:KEY" unset:"none" help:"External Account Binding (EAB) credentials, if the CA at --acme-directory requires them."`
	RedirectListen string       `group:"Network" placeholder:"HOST:PORT" default:":80" help:"Listen address for the HTTP to HTTPS redirect with --domain. Disable it with none, or an empty value in a flag or the config file."`

	AllowGuests   bool              `group:"Access control" help:"Allow guests even on a non-loopback address or when API keys are set."`
	APIKey        []identity.APIKey `group:"Access control" name:"api-key" placeholder:"ID:SECRET" unset:"none" help:"API key for verifying access tokens, as ID:SECRET. The secret needs at least 32 bytes: generate one with openssl rand -hex 32. Repeatable."`
	TokenAudience []string          `group:"Access control" placeholder:"NAME" unset:"not checked" help:"Accepted aud claim of access tokens, for keys shared with other services. Tokens addressed only to other audiences are rejected. Repeatable."`
	Origin        []originPattern   `group:"Access control" placeholder:"URL" unset:"none" help:"Origin allowed to connect cross-origin (CORS and WebSocket), such as https://example.org. https://*.example.org matches subdomains and * any origin. Its hostname is also accepted in the Host header. Repeatable."`
	FrameOrigin   []frameAncestor   `group:"Access control" placeholder:"URL" unset:"none" help:"Origin allowed to embed the web app in an iframe. Same syntax as --origin."`

	RoomCreation   string `group:"Access control" placeholder:"WHO" unset:"as the owner chooses, or members" help:"Who may create persistent rooms: members or moderators. Owners then cannot change it."`
	Transcribers   string `group:"Access control" name:"transcription" placeholder:"WHO" unset:"as the owner chooses, or all" help:"Who may use the speech-to-text service: all, members, hosts or off. Owners then cannot change it."`
	EncryptedRooms string `group:"Access control" default:"on" enum:"on,off" help:"Allow end-to-end encrypted rooms, which cannot be recorded or read by moderators: on or off. One-to-one calls stay encrypted."`

	Data              string         `group:"Storage" placeholder:"FOLDER" unset:"~/.local/share/hubbub, or the systemd state directory" help:"Data folder for users, rooms, messages, the certificate and keys. With memory, users, rooms and messages are lost on shutdown."`
	Database          string         `group:"Storage" placeholder:"URL" unset:"SQLite in --data" help:"PostgreSQL URL, shared by all nodes: postgres://USER:PASSWORD@HOST/DATABASE."`
	Files             string         `group:"Storage" placeholder:"URL" unset:"a folder in --data" help:"Storage for uploaded files. A cluster needs S3: s3://KEY:SECRET@HOST/BUCKET. none disables uploads."`
	FileSize          byteSize       `group:"Storage" placeholder:"SIZE" default:"100MiB" help:"Maximum size of an uploaded file."`
	FilesPerPerson    byteSize       `group:"Storage" placeholder:"SIZE" default:"2GiB" help:"File quota per user. Guests from one IP address share a quota."`
	FilesTotal        byteSize       `group:"Storage" placeholder:"SIZE" default:"20GiB" help:"Total file quota. Heavy uploaders are refused before it is reached."`
	RecordingsPerRoom byteSizeOrZero `group:"Storage" placeholder:"SIZE" default:"1GiB" help:"Recording quota per room. Recordings also count toward the room creator's file quota. 0 disables recording."`

	Backups Backups `embed:"" group:"Storage"`

	MediaHosts      []mediaHost   `group:"Media" name:"media-ip" placeholder:"IP" unset:"auto-detected" help:"IP address advertised to clients for audio and video (ICE candidate), or a host name whose DNS record is followed. Repeatable."`
	MediaPort       int           `group:"Media" default:"7880" help:"First media port, UDP and TCP. Each media worker (--media-workers) uses one port. 0 picks free ports."`
	MediaWorkers    int           `group:"Media" aliases:"lanes" placeholder:"NUMBER" unset:"number of CPUs" help:"Number of media workers, each with its own port, socket and send goroutine. Alias: --lanes."`
	TURNListen      string        `group:"Media" name:"turn-listen" placeholder:"HOST:PORT" unset:"none" help:"Dedicated TCP listen address for TURN, which relays media for clients on restrictive networks. Useful behind a proxy that terminates TLS. Uses TLS with --domain."`
	TURNLifetime    time.Duration `group:"Media" name:"turn-lifetime" default:"24h" help:"Lifetime of TURN credentials. Existing allocations outlive it."`
	WebSocketVoice  string        `group:"Media" name:"websocket-voice" default:"auto" enum:"auto,first,off" help:"Voice over a WebSocket, which needs only HTTPS and has no video: auto uses it where WebRTC does not connect, first starts with it, and off disables it. Clients move to WebRTC when that works. With first and --public-url but no --media-ip, they learn no public address of this machine that is not in DNS."`
	VideoSlots      int           `group:"Media" default:"8" help:"Maximum video streams (cameras and screen shares) forwarded to each participant. 0 disables video."`
	RoomLimit       int           `group:"Media" default:"2000" placeholder:"PEOPLE" help:"Maximum participants per room, across all nodes. Every participant is notified of all others."`
	RoomQuality     int           `group:"Media" placeholder:"KBIT" unset:"no cap" help:"Audio bitrate cap per participant in kbit/s, 16 to 256. Hosts can set a lower cap for their rooms."`
	MergeAudioAbove int           `group:"Media" aliases:"merge-sound-above" default:"100" placeholder:"PEOPLE" help:"When a room has more participants than this on one node, those not speaking receive 40 ms audio packets instead of 20 ms, which nearly halves the forwarding cost. An overloaded server does so in smaller rooms too. 0 disables both. Alias: --merge-sound-above."`
	MixAbove        int           `group:"Media" default:"200" placeholder:"PEOPLE" help:"When a room has more participants than this on one node, those not speaking receive all speakers as one mixed stream, about 100 ms later. 0 disables this, and so does --merge-audio-above=0."`
	Transport       string        `group:"Media" default:"auto" enum:"auto,pion,lean" help:"Media transport: lean (built-in ICE-lite), pion (one PeerConnection per participant, which sends to any candidate address the client offers), or auto, which selects lean."`

	ClusterListen string        `group:"Cluster" placeholder:"HOST:PORT" unset:"none" help:"Listen address for other nodes. Enables clustering. Gossip uses this port (TCP and UDP), node links the next one (UDP)."`
	ClusterJoin   []string      `group:"Cluster" placeholder:"HOST:PORT" unset:"none" help:"Addresses of existing nodes. Omit it on the first node."`
	ClusterKey    []clusterKey  `group:"Cluster" placeholder:"BASE64" unset:"none" help:"32 bytes in base64. Encrypts gossip, authenticates nodes and signs resume tokens. Required with --cluster-listen. Repeat it for key rotation: the first is used and all are accepted."`
	Node          string        `group:"Cluster" placeholder:"NAME" unset:"hostname and port" help:"This node's name, unique in the cluster."`
	Redis         string        `group:"Cluster" placeholder:"URL" unset:"none (in memory)" help:"Redis URL for presence and private messages shared by all nodes: redis://, rediss://, redis+sentinel:// or redis+cluster://."`
	DrainTimeout  time.Duration `group:"Cluster" default:"60s" help:"How long a node's shutdown waits for clients to move to another node, and for the database."`

	LinkPreviews          string             `group:"Integrations" default:"on" enum:"on,off" help:"Fetch linked pages to show their title and image in messages: on or off."`
	TranslateURL          string             `group:"Integrations" name:"translate-url" placeholder:"URL" unset:"none" help:"LibreTranslate server for browsers without built-in translation. It receives the messages being translated."`
	TranslateKey          string             `group:"Integrations" placeholder:"KEY" unset:"none" help:"API key for --translate-url. Set it in the environment, since other local users can see flags."`
	TranscribeURL         string             `group:"Integrations" name:"transcribe-url" placeholder:"URL" unset:"none" help:"OpenAI-compatible speech-to-text service for captions and transcripts, such as http://127.0.0.1:8000/v1. It receives the speech in rooms that have captions on."`
	TranscribeKey         string             `group:"Integrations" placeholder:"KEY" unset:"none" help:"API key for --transcribe-url. Set it in the environment, since other local users can see flags."`
	TranscribeModel       string             `group:"Integrations" placeholder:"NAME" default:"whisper-1" help:"Model to request from --transcribe-url."`
	TranscribeLanguage    string             `group:"Integrations" placeholder:"CODE" unset:"detected" help:"Language spoken on this server, as an ISO 639-1 code such as en or zh. Short utterances are recognized better with it."`
	TranscribeConcurrency int                `group:"Integrations" placeholder:"N" default:"4" help:"Simultaneous requests to --transcribe-url, per node."`
	TranscribeQuota       time.Duration      `group:"Integrations" default:"240h" help:"Audio that a node sends to --transcribe-url in a day. 0 means unlimited."`
	TranscribeUserQuota   time.Duration      `group:"Integrations" default:"24h" help:"The part of --transcribe-quota for one user or address. 0 means unlimited."`
	Webhook               []webhook.Receiver `group:"Integrations" placeholder:"NAME=URL" unset:"none" help:"Webhook receiver (Standard Webhooks), such as crm=https://crm.example.org/hubbub. Append #room+participant.left to send only those events, or #* for all types. Repeatable."`
	WebhookSecret         []webhook.Secret   `group:"Integrations" placeholder:"NAME=SECRET" unset:"none" help:"Signing secret for a --webhook, such as crm=whsec_…. Generate the part after whsec_ with openssl rand -base64 32. Repeat a name to rotate its secret."`
	AllowRequestsTo       []string           `group:"Integrations" placeholder:"HOST[:PORT]" unset:"none" help:"Private hosts exempt from SSRF protection, such as your own push service. Otherwise, client-supplied URLs may only point to public addresses. Repeatable."`

	Config         string        `group:"Operations" placeholder:"FILE" unset:"none" help:"YAML configuration file."`
	AdminListen    string        `group:"Operations" default:"127.0.0.1:8081" help:"Listen address for /healthz, /readyz, /metrics, /debug/pprof, /debug/cluster and /debug/webhooks. It has no authentication: do not expose it."`
	LogLevel       level         `group:"Operations" default:"info" help:"Minimum log level: debug, info, warn or error."`
	Grace          time.Duration `group:"Operations" default:"30s" help:"Grace period in which a dropped connection can be resumed."`
	AuditRetention Retention     `group:"Operations" placeholder:"DURATION" default:"90d" help:"How long the audit log retains entries, such as 180d, 2y or forever. With off or 0, it is deleted and records nothing."`
	Limits         string        `group:"Operations" default:"default" enum:"default,off" help:"Client rate limits: default, or off for load tests from one machine."`

	Traces Traces `embed:"" group:"Operations"`

	OIDC OIDC `embed:"" prefix:"oidc-" group:"Single sign-on (OIDC)"`

	SIP SIP `embed:"" prefix:"sip-" group:"Phone calls (SIP)"`

	SecretFiles SecretFiles `embed:"" group:"Secrets from files"`

	// OwnKey is true if the server generated APIKey itself, so no external backend has it.
	OwnKey bool `kong:"-"`
	// MediaIP has the addresses of MediaHosts, or those that were derived at startup.
	MediaIP []netip.Addr `kong:"-"`
	// MediaByName is true if MediaIP was resolved from MediaNames.
	MediaByName bool `kong:"-"`
}

// AfterApply is called by kong when all values are set.
func (s *Server) AfterApply() error {
	if s.RedirectListen == noAddress {
		s.RedirectListen = ""
	}
	s.MediaIP = s.GivenMediaIPs()
	return nil
}

// Secure reports whether the server terminates TLS itself.
func (s *Server) Secure() bool { return s.Domain != "" }

// Public reports whether the server faces the internet, in which case clients need an invitation or a token.
func (s *Server) Public() bool { return s.Secure() || s.PublicURL != "" }

// Name returns the server's public hostname or IP address.
func (s *Server) Name() string {
	if u, err := url.Parse(string(s.PublicURL)); err == nil && s.Domain == "" {
		return u.Hostname()
	}
	return s.Domain
}

// Help returns a flag's help text with its default and environment variable.
func Help(v *kong.Value) string {
	help := v.Help
	unset := v.Tag.Get("unset")
	if v.Flag != nil && v.Flag.PlaceHolder != "" && v.HasDefault { // kong shows the placeholder instead of the default
		unset = v.Default
	}
	if unset != "" {
		help += fmt.Sprintf(" Default: %s.", unset)
	}
	if isSetting(v) {
		help += fmt.Sprintf(" ($%s)", environmentName(v.Name))
	}
	return help
}

// environmentName is the environment variable of a setting.
func environmentName(setting string) string {
	return "HUBBUB_" + strings.ToUpper(strings.ReplaceAll(setting, "-", "_"))
}
