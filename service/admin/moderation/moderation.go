// Package moderation serves the methods with which hosts run a room: muting, removing and banning participants, the
// room's live settings, and invitations. The room's state machine decides each action. This package finds the room,
// also for a moderator outside it, and has persistent rooms store the outcome.
package moderation

import (
	"context"
	"net/netip"
	"time"

	"hubbub/api/caller"
	"hubbub/api/grants"
	"hubbub/api/identity"
	"hubbub/api/module"
	"hubbub/api/objects"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/internal/quota"
	"hubbub/room"
	"hubbub/room/live"
)

// Rooms are the occupied rooms of the cluster. Methods with a context may wait for the room's owner node, and those with
// an error return [live.ErrEmptyRoom] if nobody is in the room.
type Rooms interface {
	// Moderate applies a request whose authority the caller has checked. It returns the target's previous state.
	Moderate(ctx context.Context, name, user string, o room.ModerationRequest) (live.Person, live.Receipt, error)
	// FindUser returns a user's participant in this node's replica of a room, or the zero Person.
	FindUser(name, user string) live.Person
	// Roster returns a room's users in order of joining.
	Roster(ctx context.Context, name string) ([]live.User, bool, error)
	// Inspect returns a room's participants and their connection quality.
	Inspect(ctx context.Context, name string) (live.Inspection, error)
}

// Catalog holds the rules of persistent rooms. Only AwaitSaved blocks. Its methods accept the names of ephemeral rooms.
type Catalog interface {
	// MayChange charges a change to the rate limit and returns an error if it is exceeded.
	MayChange(name string, by quota.Key) error
	// Moderated stores an action in the background. Calls must be in the room's order.
	Moderated(
		name string, by identity.Identity, o room.ModerationRequest, target live.Person, reason string, at time.Time,
	)
	// AwaitSaved reports whether the database has the actions since a moment, before ctx ends.
	AwaitSaved(ctx context.Context, name string, since time.Time) bool
	// DecidedBy returns the rank behind the stored ban or demotion that giving a user this role would lift, or 0.
	DecidedBy(name, user, role string) policy.Rank
	// CheckAmongHosts returns an error if giving a user a role, or "banned", is more than one host may do to another.
	CheckAmongHosts(c caller.Caller, name, user, role string) error
	// NeedsInvitation reports whether guests need an invitation to a room.
	NeedsInvitation(name string) bool
	// IssueTime returns the time to put in a new invitation to a room.
	IssueTime(name string) time.Time
	// HasRemovalsSince reports whether an invitation gives some user no role, because theirs was removed after it.
	HasRemovalsSince(invitation identity.Grants) bool
	// Log adds an entry to a room's log in the background.
	Log(name string, by identity.Identity, action, detail string)
}

// Codes stores the short form of invitations. Its methods wait for the database. Lifetimes are in milliseconds.
type Codes interface {
	// Newest returns a user's last invitation to a room that has a code, or "". The error is a protocol error.
	Newest(ctx context.Context, user, room string, serverKey []byte) (token string, ttl int, _ error)
	// Shorten returns the code of a new invitation, or its token if that cannot be stored.
	Shorten(ctx context.Context, token string, of identity.Token, ttl int, network netip.Prefix) string
}

// Mutes stores the server mutes of persistent rooms.
type Mutes interface {
	// ServerMuted returns the user of a stored server mute and the rank behind it, or false. It does not block.
	ServerMuted(name, user string) (live.Person, policy.Rank, bool)
	// SaveServerMute stores or lifts a server mute, and waits for the database.
	SaveServerMute(
		ctx context.Context,
		name string,
		by quota.Key,
		rank policy.Rank,
		target live.Person,
		muted bool,
		at time.Time,
	) error
}

// Quality knows the audio bitrate caps. Its methods do not block.
type Quality interface {
	// CheckQuality returns a protocol error if a cap is out of range.
	CheckQuality(quality int) error
	// SetQuality checks the caller's authority. Its continuation stores a persistent room's cap.
	SetQuality(ctx context.Context, c caller.Caller, name string, quality int) (caller.Continuation, error)
}

// Seat is what the service needs of a [caller.Seat] in addition. Its methods wait for the room's owner node, which
// checks the participant's authority.
type Seat interface {
	// Moderate applies a request. It calls reply under the room's lock, with the target's previous state.
	Moderate(ctx context.Context, o room.ModerationRequest, reply func(about live.Person, r live.Receipt)) error
	// Unsaved reports whether the room has changes that no other node of the cluster has yet. It does not block.
	Unsaved() bool
	// SetQuality sets an ephemeral room's audio bitrate cap.
	SetQuality(ctx context.Context, quality int, admin bool) error
	// SetSpeech changes an ephemeral room's language and vocabulary.
	SetSpeech(ctx context.Context, admin bool, change func(room.Speech) (room.Speech, error)) error
	// ChangeKey replaces the key of an end-to-end encrypted room.
	ChangeKey(ctx context.Context, q room.KeyChangeRequest) error
}

// Config holds the dependencies of a Service.
type Config struct {
	// SeatOf returns the same seat with the methods of [Seat].
	SeatOf func(caller.Seat) Seat

	Rooms   Rooms
	Catalog Catalog
	Mutes   Mutes
	Quality Quality
	Tokens  *identity.Tokens
	Grants  *grants.Table
	Codes   Codes
	// SetSpeech checks the caller's authority. Its continuation stores a persistent room's language and vocabulary,
	// unless they are nil.
	SetSpeech func(
		ctx context.Context, c caller.Caller, name string, language, vocabulary *string,
	) (caller.Continuation, error)
	// InvitationsSince returns the time before which an invitation was for another room of a persistent room's name, or
	// false for an ephemeral room. It does not block.
	InvitationsSince func(name string) (time.Time, bool)
	// InvitationKey signs invitations if there are no API keys. It returns nil while there is none.
	InvitationKey func() []byte
	// AddressesOf returns the networks that a user has recently connected from. It may wait like Ranks.
	AddressesOf func(ctx context.Context, user string) []string
	// Ranks returns users' ranks on the server. It may wait briefly for other nodes.
	Ranks func(ctx context.Context, users ...string) map[string]policy.Rank
}

// Service handles the moderation methods. It is safe for concurrent use.
type Service struct{ cfg Config }

// New creates a Service.
func New(cfg Config) *Service { return &Service{cfg: cfg} }

// Module returns the moderation methods. They run inline, so that a host's actions apply in the order sent.
func (s *Service) Module() module.Module {
	return module.Module{
		Topic: "Rooms",
		Methods: []caller.Method{
			caller.ServeInline[moderationResult]("moderate", policy.Moderate, s.moderate),
			caller.ServeInline[moderationResult]("mute_everyone", policy.Moderate, s.muteEveryone),
			caller.ServeInline[moderationResult]("lock", policy.Moderate, s.lock),
			caller.ServeInline[moderationResult]("allow_inviting", policy.Moderate, s.allowInviting),
			caller.ServeInline[struct{}]("set_quality", policy.Moderate, s.setQuality, wire.NeedsConnection),
			caller.ServeInline[struct{}](
				"set_caption_settings", policy.Moderate, s.setCaptionSettings, wire.NeedsConnection),
			caller.ServeInline[moderationResult]("change_key", policy.Moderate, s.changeKey, wire.NeedsConnection),
			caller.ServeInline[moderationResult]("close_room", policy.Moderate, s.closeRoom),
			caller.ServeInline[objects.Interior]("inspect_room", policy.Moderate, s.inspectRoom, wire.LargeResponse),
			caller.ServeInline[inviteResult]("invite", policy.Invite, s.invite),
			caller.ServeInline[inviteLinkResult]("invite_link", policy.Invite, s.inviteLink),
		},
		Notifications: []wire.NotificationSpec{noticeMuted.Spec()},
	}
}

func (s *Service) isPersistent(name string) bool {
	_, persistent := s.cfg.InvitationsSince(name)
	return persistent
}
