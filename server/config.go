package server

import (
	"log/slog"
	"net/http"
	"time"

	"hubbub/api/identity"
	"hubbub/api/online"
	"hubbub/cluster"
	"hubbub/internal/clientip"
	"hubbub/internal/safehttp"
	"hubbub/internal/storage"
	"hubbub/internal/storage/blob"
	"hubbub/internal/tracing"
	"hubbub/service/admin/serverstatus"
	"hubbub/service/chat/files/filedb"
	"hubbub/service/chat/translation"
	"hubbub/service/chat/whisper"
	"hubbub/service/integration/webhook"
	"hubbub/service/media/caption/stt"
	"hubbub/service/media/phone"
	"hubbub/service/user/accounts"
	"hubbub/service/user/onlineusers"
	"hubbub/service/user/signin/password"
	"hubbub/service/user/sso/oidc"
	"hubbub/service/voice/call"
	"hubbub/sfu"
	"hubbub/sfu/turn"
	"hubbub/signaling"
)

// Config is what a Server needs. SFU, Nodes and Logger must be set.
type Config struct {
	SFU   *sfu.SFU
	Nodes *cluster.Nodes // New registers its RPC handlers here
	// Presence, Locator, Calls and Rings are shared by all nodes. If nil, calls and rings work only within a node.
	Presence Presence
	Locator  online.Locator
	Calls    call.Store
	Rings    call.Store
	// Inbox stores whispers, and must be set if Storage is nil. With Storage it is optional, and holds whispers of
	// an earlier release that are delivered too.
	Inbox whisper.Inbox

	Keys        []identity.APIKey // of access tokens; none: everyone is a guest
	Audience    []string          // this server's names in the "aud" of access tokens; none: "aud" is not checked
	Guests      bool              // allow clients without a token although there are keys
	ClusterKeys [][]byte          // the first signs resume tokens and all verify them; random if empty
	// OwnKey means that the server has generated Keys, so no backend has them. As without keys, the first participant
	// whose token has no role becomes the room's host.
	OwnKey  bool
	Origins []string // allowed in addition to the server's own, see cors.Match. Reload replaces them
	Proxies clientip.Trusted

	Grace      time.Duration // grace period for resuming a broken connection
	Slots      int           // audio slots of one participant
	VideoSlots int           // video slots of one participant
	RoomLimit  int           // participants of one room
	// RoomQuality is the maximum audio bitrate cap of a room; see live.Config.
	RoomQuality int
	Unlimited   bool // no rate limit, for load tests
	Logger      *slog.Logger
	// ICEServers returns the TURN servers and credentials for a user. It may be nil.
	ICEServers func(user string) []turn.ICEServer
	// WebSocketFirst tells clients to start with voice over a WebSocket, if the SFU has that.
	WebSocketFirst bool
	// Storage persists accounts, rooms and messages. If nil, nothing is persisted.
	Storage *storage.DB
	// Files stores attachments. If nil, uploads are disabled.
	Files blob.Store
	// FileLimits are the upload quotas.
	FileLimits filedb.Limits
	// Address is the web app's public URL, with a trailing slash.
	Address string
	// ListenPage serves the page that a browser gets for a listen link. If nil, it gets the stream.
	ListenPage http.Handler
	// AllowRequestsTo lists the private hosts exempt from SSRF protection.
	AllowRequestsTo safehttp.Hosts
	// Rules, where not empty, take precedence over the settings that owners choose.
	Rules accounts.Rules
	// NoEncryptedRooms refuses end-to-end encrypted rooms.
	NoEncryptedRooms bool
	// NoPreviews disables link previews.
	NoPreviews bool
	// Translator translates messages. It may be nil.
	Translator *translation.Translator
	// Phone configures phone calls, which need Storage.
	Phone phone.Settings
	// Transcription configures the speech-to-text service for captions and transcripts.
	Transcription stt.Settings
	// Webhooks configures the webhook receivers.
	Webhooks webhook.Settings
	// OIDC configures the OpenID Connect provider for sign-in.
	OIDC oidc.Settings
	// AuditRetention is how long the audit log retains entries. 0 turns it off.
	AuditRetention time.Duration
	// Host describes the process, for the admin view.
	Host serverstatus.Host
	// Tracer traces requests. It may be nil.
	Tracer *tracing.Tracer
	// PasswordCost lowers the hashing cost in tests. Leave it zero in production.
	PasswordCost password.Cost
	// AccountCommands carries out the commands that `hubbub account` leaves in the database.
	AccountCommands bool

	offline bool // see [Offline]
}

// Presence shares the sessions of all nodes.
type Presence interface {
	signaling.Presence
	onlineusers.Presence
}

// Changes are the settings that can be reloaded at run time. See Config for each.
type Changes struct {
	// Keys must be empty exactly if the server started without keys.
	Keys       []identity.APIKey
	Audience   []string
	Origins    []string
	RoomLimit  int
	FileLimits filedb.Limits
	// Secrets apply to existing webhook receivers. A receiver that is not listed keeps its secrets.
	Secrets []webhook.Secret
	// SIPTrace switches the log of SIP messages.
	SIPTrace bool
}
