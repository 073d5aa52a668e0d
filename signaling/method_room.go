package signaling

import (
	"context"
	"time"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/objects"
	"hubbub/api/wire"
	"hubbub/room"
	"hubbub/room/live"
	"hubbub/service/integration/bots"
)

type chatParams struct {
	roomParams

	Text string `json:"text"`
	// Idempotency key: a retry returns the same result and sends nothing.
	Nonce string `json:"nonce,omitempty"`
}

// chat sends a message to everyone in the room. Hosts and tokens with `admin` may send to a room that they are not in.
func chat(ctx context.Context, c *request, in chatParams) (any, error) {
	encrypted := c.session.seat.Encrypted()
	checkText := caller.CheckText
	if encrypted {
		checkText = caller.CheckCiphertext
	}
	if err := checkText(in.Text); err != nil {
		return nil, err
	}
	if err := caller.CheckNonce(in.Nonce); err != nil {
		return nil, err
	}
	name, outside, err := c.targetRoom(in.roomParams)
	switch {
	case err != nil:
		return nil, err
	case encrypted && outside:
		return nil, caller.NeedsPlaintext("chat to another room")
	case !encrypted && c.server.storesMessages(name):
		return c.inBackground(ctx, func(context.Context) (caller.Continuation, error) {
			return c.server.posts.Chat(c.caller(), name, in.Text, in.Nonce)
		})
	case outside:
		return c.announce(ctx, name, in.Text, in.Nonce)
	}
	who, network := c.session.Identity, c.session.QuotaKey().Network
	return nil, c.session.seat.SendChat(ctx, in.Text, in.Nonce, who.Bot, func(m room.Message) {
		c.reply(objects.ChatResult{ID: m.ID, Seq: m.Seq, Time: m.Time.UnixMilli()})
		if !who.Bot && !encrypted {
			c.server.bots.Dispatch(bots.Message{From: who.User, Text: in.Text, Room: name, ID: m.ID, Network: network})
		}
	})
}

// maxHistory limits the messages per response.
const maxHistory = 200

type historyParams struct {
	// Only messages with a lower `seq`.
	Before *int `json:"before,omitempty"`
	// Only messages with a higher `seq`.
	After *int `json:"after,omitempty"`
	// The maximum number of messages, 1 to 200 (the default).
	Limit *int `json:"limit,omitempty"`
}

// history returns the current room's earlier messages, oldest first.
func history(ctx context.Context, c *request, in historyParams) (any, error) {
	limit := maxHistory
	if in.Limit != nil {
		limit = *in.Limit
	}
	if limit < 1 || limit > maxHistory {
		return nil, wire.Invalid("limit is %d, must be 1 to %d", limit, maxHistory)
	}
	if in.Before != nil && *in.Before < 1 {
		return nil, wire.Invalid("before is %d, must be at least 1", *in.Before)
	}
	if name := c.session.seat.Room(); c.server.storesMessages(name) {
		return c.withDatabase(ctx, func(ctx context.Context) (caller.Continuation, error) {
			return c.server.posts.History(ctx, name, in.Before, in.After, limit), nil
		})
	}
	before, after := 0, 0 // no bounds
	if in.Before != nil {
		before = *in.Before
	}
	switch {
	case in.After == nil:
	case *in.After < 0:
		return nil, wire.Invalid("after is %d, must be at least 0", *in.After)
	case *in.After == 0:
		after = -1 // History treats 0 as unbounded, and seq starts at 1
	default:
		after = *in.After
	}
	kept, err := c.session.seat.History(before, after, limit)
	if err != nil {
		return nil, err
	}
	messages := make([]objects.Message, 0, len(kept))
	for _, m := range kept {
		messages = append(messages, objects.MessageOf(m))
	}
	return objects.HistoryResult{Messages: messages}, nil
}

type moderateParams struct {
	roomParams

	// The participant ID. Optional if `user` is given.
	Participant string `json:"participant,omitempty"`
	// Their user id.
	User   string      `json:"user,omitempty"`
	Action room.Action `json:"action" enum:"mute,server_mute,server_unmute,lower_hand,remove,ban,role"`
	// The new one; needed for the action `role`.
	Role room.Role `json:"role,omitempty" enum:"host,speaker,listener"`
	// For a persistent room's audit log.
	Reason string `json:"reason,omitempty"`
}

// moderate mutes, removes or bans a participant, lowers its hand, or gives it another role. It is
// for hosts, and tokens with `admin`. Only `server_unmute` undoes a `server_mute`. With `user`, it also
// works while they are absent.
func moderate(ctx context.Context, c *request, in moderateParams) (any, error) {
	if in.Action == room.SetRole && in.Role == "" {
		return nil, wire.InvalidParams("role is missing")
	}
	if in.Participant == "" && in.User == "" {
		return nil, wire.InvalidParams("participant is missing")
	}
	if in.User != "" {
		if err := identity.CheckIdentifier("user", in.User); err != nil {
			return nil, err
		}
	}
	if in.Action == room.ServerMute || in.Action == room.ServerUnmute {
		return c.serverMute(ctx, in)
	}
	o := room.ModerationRequest{Target: in.Participant, Action: in.Action, Role: in.Role}
	return nil, c.moderate(ctx, in.roomParams, in.User, o, in.Reason)
}

// moderate applies a moderation action, which a persistent room stores. user is the target, unless o names a
// participant.
func (c *request) moderate(ctx context.Context, in roomParams, user string, o room.ModerationRequest, reason string) error {
	return c.moderateThen(ctx, in, user, o, reason, func(live.Person, time.Time) { c.reply(struct{}{}) })
}

// moderateThen is moderate without a response. then gets the target's previous state and must not block.
func (c *request) moderateThen(
	ctx context.Context, in roomParams, user string, o room.ModerationRequest, reason string, then func(live.Person, time.Time),
) error {
	name, outside, err := c.targetRoom(in)
	if err != nil {
		return err
	}
	if err := c.server.catalog.MayChange(name, c.session.QuotaKey()); err != nil {
		return err
	}
	done := func(about live.Person, at time.Time) {
		// Record it before another decision can follow.
		c.server.catalog.Moderated(name, c.session.Identity, o, about, reason, at)
		then(about, at)
	}
	if outside {
		err = c.moderateRemotely(ctx, name, user, o, done)
	} else {
		if o.Target == "" {
			o.Target = c.server.rooms.FindUser(name, user).ID
		}
		o.Admin = c.session.Grants.Admin
		err = c.session.seat.Moderate(ctx, o, done)
	}
	if err != nil {
		return err
	}
	c.logAction("moderated", "room", name, "by", c.session.User.ID, "target", o.Target, "user", user, "action", o.Action)
	return nil
}

// logAction logs what a client did, within the log's rate limit for its address. Actions of
// administrators are always logged.
func (c *request) logAction(what string, args ...any) {
	if c.session.Grants.Admin {
		c.log.Info(what, args...)
		return
	}
	c.server.sessions.journal.Write(c.network, what, args...)
}

// muteEveryone mutes all in the room but its hosts and the caller. They may unmute themselves. It is
// for hosts, and tokens with `admin`.
func muteEveryone(ctx context.Context, c *request, in roomParams) (any, error) {
	return nil, c.moderate(ctx, in, "", room.ModerationRequest{Action: room.MuteEveryone}, "")
}

// Invitation lifetimes, in milliseconds.
const (
	minInvitation     = 1000
	maxInvitation     = 366 * defaultInvitation
	defaultInvitation = 24 * 60 * 60 * 1000
)

type inviteParams struct {
	roomParams

	// The lifetime in milliseconds, from 1,000 to 366 days; one day by default.
	TTL *int `json:"ttl,omitempty"`
}

// inviteResult is an Invitation of the protocol: a token that admits its bearer to a room. It is empty if guests need
// no token, so that a plain link suffices.
type inviteResult struct {
	Token string `json:"token,omitempty"`
	// When it expires, in Unix milliseconds.
	Expires int64 `json:"expires,omitempty"`
}

// invite creates a token that admits its bearer to a room. It requires a host or a token with `admin`, unless the room
// is `inviting`.
func invite(_ context.Context, c *request, in inviteParams) (any, error) {
	ttl := defaultInvitation
	if in.TTL != nil {
		ttl = *in.TTL
	}
	if ttl < minInvitation || ttl > maxInvitation {
		return nil, wire.Invalid("ttl is %d, must be %d to %d ms", ttl, minInvitation, maxInvitation)
	}
	name, moderates, err := c.mayInvite(in.roomParams)
	if err != nil {
		return nil, err
	}
	if c.server.sessions.tokens.HaveGuests() && !c.server.catalog.NeedsInvitation(name) {
		return inviteResult{}, nil
	}
	own := c.server.sessions.invitationKey() // signs where there are no API keys
	if len(own) == 0 && !c.server.sessions.tokens.HaveTokens() {
		return nil, wire.Unavailable("database unavailable")
	}
	// Tokens have one-second resolution, so round up.
	expires := time.Now().Add(time.Duration(ttl)*time.Millisecond + time.Second - 1).Truncate(time.Second)
	if end := c.session.Expires; !moderates && !end.IsZero() && end.Before(expires) {
		expires = end // otherwise guests could stay for ever by inviting themselves again
	}
	issued := time.Now()
	if persistent, found := c.server.catalog.Find(name); found && issued.Before(persistent.CreatedAt) {
		issued = persistent.CreatedAt // clock skew between nodes
	}
	token, err := c.server.sessions.tokens.Invite(name, issued, expires, own)
	if err != nil {
		return nil, err
	}
	c.logAction("invited", "room", name, "by", c.session.User.ID, "until", expires)
	return inviteResult{Token: token, Expires: expires.UnixMilli()}, nil
}

type lockParams struct {
	roomParams

	Locked bool `json:"locked"`
}

// lock locks or unlocks a room for new participants. It requires a host or a token with `admin`.
func lock(ctx context.Context, c *request, in lockParams) (any, error) {
	return nil, c.set(ctx, in.roomParams, in.Locked, room.Lock, room.Unlock)
}

type allowInvitingParams struct {
	roomParams

	Allowed bool `json:"allowed"`
}

// allowInviting sets whether all participants may invite, or only hosts. It requires a host or a token with `admin`.
func allowInviting(ctx context.Context, c *request, in allowInvitingParams) (any, error) {
	return nil, c.set(ctx, in.roomParams, in.Allowed, room.OpenInvites, room.CloseInvites)
}

// set changes a setting of a room.
func (c *request) set(ctx context.Context, in roomParams, wanted bool, on, off room.Action) error {
	action := off
	if wanted {
		action = on
	}
	return c.moderate(ctx, in, "", room.ModerationRequest{Action: action}, "")
}
