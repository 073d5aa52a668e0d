package signaling

import (
	"context"
	"fmt"
	"time"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/objects"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/room"
	"hubbub/sfu/turn"
)

type connectParams struct {
	// An access token, an invitation or its code, or a device token.
	Token string `json:"token,omitempty"`
	// A guest's display name.
	Name *string `json:"name,omitempty"`
	// The resume token of a session to continue.
	Resume string `json:"resume,omitempty"`
	// The guest token of an earlier session, to remain the same user.
	Guest string `json:"guest,omitempty"`
	// Subscribes to conversation notifications.
	Conversations bool `json:"conversations,omitempty"`
	// Batches participant changes in large rooms.
	Groups bool `json:"groups,omitempty"`
	// The client follows a host's move: see `moved`.
	Moves bool `json:"moves,omitempty"`
	// The client obeys `remote_control`.
	Remote bool `json:"remote,omitempty"`
	// Of a user's sessions that set this, only the one that last joined a room, placed a call or answered one is in
	// voice: see `voice_moved`.
	Exclusive bool `json:"exclusive,omitempty"`
	// `muted` stops only the microphone. The audio of an announced screen goes on, except under a server mute.
	SeparateScreenAudio bool `json:"separateScreenAudio,omitempty"`
	// Asks for the actions that the session may take, in the result and in `permissions` notifications.
	Permissions bool `json:"permissions,omitempty"`
	// The client's `{name, version}`. The server ignores it.
	Client any `json:"client,omitempty"`
}

func grantsOnWire(s *session) objects.Grants {
	g := s.Grants
	if g.Whisper == "" {
		g.Whisper = identity.WhisperNone
	}
	return objects.Grants{
		Room: g.Room, Role: g.Role, Whisper: g.Whisper, Call: g.Call, List: g.List, Admin: g.Admin, Rename: !s.Named,
	}
}

// connect starts a session for a token's user or a guest, or resumes one by its resume token.
func connect(ctx context.Context, c *request, in connectParams) (any, error) {
	if c.session != nil {
		return nil, wire.Conflict("this connection has a session already")
	}
	name := ""
	if in.Name != nil {
		name = *in.Name
	}
	if c.server.Draining() {
		return nil, wire.Unavailable("the node is shutting down: connect to another one")
	}
	if in.Resume != "" && !c.server.cfg.Nodes.IsStandalone() {
		done, err := c.server.sessions.awaitResumeTurn(ctx)
		if err != nil {
			return nil, err
		}
		defer done()
	}
	found, err := c.server.sessions.identify(ctx, credentials{
		token:   in.Token,
		cookie:  c.browser.cookie,
		network: c.network,
		name:    name,
		resume:  in.Resume,
		guest:   in.Guest,
		named:   in.Name != nil,
	})
	if err != nil {
		c.logRefusal(err, identity.User{Name: name})
		return nil, err
	}
	who := found.who
	who.User.Name = c.server.features.NameFor(who)
	s := c.server.sessions.newSession(who, found.origin, c.network, c.conn)
	s.batched = in.Groups
	if in.Exclusive {
		s.voice = &exclusiveVoice{session: s}
	}
	if in.SeparateScreenAudio {
		s.seat.SeparateScreenAudio()
	}
	s.client.ReadsConversations, s.client.SupportsMoves, s.client.SupportsRemote = in.Conversations, in.Moves, in.Remote
	s.client.ReadsPermissions, s.client.Exclusive = in.Permissions, s.voice != nil
	c.server.hooks.connecting(ctx, s.client)
	signed, err := s.resumeToken()
	if err != nil {
		return nil, err
	}
	guestToken, err := c.server.auth.guestToken(who)
	if err != nil {
		return nil, err
	}
	if err := c.server.sessions.begin(ctx, s); err != nil {
		return nil, err
	}
	if err := c.server.sessions.verifyDevice(ctx, s, found); err != nil {
		return nil, err
	}
	if in.Guest != "" && len(s.seat.ResumedSessions()) == 0 {
		// The guest may have registered since the check in identify. A later registration finds this session and takes
		// it over.
		if taken, _ := c.server.auth.isTaken(ctx, who); taken && s.identity().Guest {
			c.server.sessions.disconnected(s, left)
			return nil, wire.Unavailable("this guest has just made an account: connect again")
		}
	}
	c.dispatcher.session = s
	c.server.sessions.noteInvitation(s)
	describe := func() objects.Session { return c.server.describe(s, signed, guestToken, found.removal) }
	c.server.features.Greeter.Greet(ctx, c.caller(), s.client, describe, func(result any) {
		c.Reply(result)
		s.client.MarkReady()
	})
	c.server.hooks.opened(s.client)
	return nil, nil
}

// describe returns the connect response's account of a new session.
func (s *Server) describe(of *session, resumeToken, guestToken, removal string) objects.Session {
	return objects.Session{
		Session:    of.id,
		User:       of.User,
		Resume:     resumeToken,
		Resumed:    len(of.seat.ResumedSessions()) > 0,
		Removed:    removal,
		Guest:      guestToken,
		ServerTime: time.Now().UnixMilli(),
		Node:       s.cfg.Nodes.Self().Name,
		ICEServers: s.ICEServers(of.User.ID),
		Limits: objects.Limits{
			Text:          caller.MaxText,
			Attributes:    maxAttributes,
			Slots:         s.cfg.Slots,
			VideoSlots:    s.cfg.VideoSlots,
			RatePerSecond: wire.RatePerSecond,
		},
		Grants:  grantsOnWire(of),
		Expires: of.expiresOnWire(),
		Guests:  s.cfg.Tokens.HaveGuests(),

		SeparateScreenAudio: of.seat.HasSeparateScreenAudio(),
		WebSocketVoice:      s.webSocketVoice(),
	}
}

// ICEServers issues fresh TURN credentials.
func (s *Server) ICEServers(user string) []turn.ICEServer {
	if s.cfg.ICEServers == nil {
		return []turn.ICEServer{}
	}
	return s.cfg.ICEServers(user)
}

// webSocketVoice returns the value of [objects.Session.WebSocketVoice].
func (s *Server) webSocketVoice() string {
	switch {
	case s.cfg.MediaSockets == nil:
		return ""
	case s.cfg.WebSocketFirst:
		return "first"
	}
	return "auto"
}

type iceServersResult struct {
	ICEServers []turn.ICEServer `json:"iceServers"`
}

// iceServersAgain issues fresh TURN credentials, for an ICE restart long after connect or a connection test before it.
// Unauthenticated clients of one network share one user's quota.
func iceServersAgain(_ context.Context, c *request, _ struct{}) (any, error) {
	user := "from " + c.network.String() // cannot collide with a user ID, which has no spaces
	if c.session != nil {
		user = c.session.User.ID
	}
	return iceServersResult{c.server.ICEServers(user)}, nil
}

type renewParams struct {
	// A newer access token of the same user.
	Token string `json:"token"`
}

// renewResult has the updated fields of the connect result.
type renewResult struct {
	Resume  string         `json:"resume"`
	Grants  objects.Grants `json:"grants"`
	Expires int64          `json:"expires,omitempty"`
}

// renew applies the grants and expiry of a newer access token to the session.
func renew(ctx context.Context, c *request, in renewParams) (any, error) {
	s := c.session
	if c.server.sessions.tokens.HaveTokens() && s.Device == "" {
		token, err := c.server.auth.expand(ctx, in.Token, c.network)
		if err != nil {
			return nil, err
		}
		byToken, err := c.server.sessions.tokens.ByToken(token, s.User.Name)
		if err != nil {
			return nil, err
		}
		if err := c.server.auth.checkInvitation(byToken, policy.Invite); err != nil {
			return nil, err
		}
		name := s.seat.Room()
		if name != "" && !room.IsCall(name) && !byToken.Grants.MayEnter(name) {
			return nil, wire.Forbidden("the token is not for the room that you are in: leave it first")
		}
		before := s.Grants.Role
		if !s.renew(byToken) {
			return nil, wire.Forbidden("the token is another user's")
		}
		c.server.sessions.expireLater(s)
		c.server.sessions.noteInvitation(s)
		if name != "" && !room.IsCall(name) && s.Grants.Role != before {
			if err := s.seat.Renew(ctx, s.joinRequest(name)); err != nil {
				return nil, err
			}
		}
	}
	signed, err := s.resumeToken()
	if err != nil {
		return nil, err
	}
	return renewResult{Resume: signed, Grants: grantsOnWire(s), Expires: s.expiresOnWire()}, nil
}

type pingResult struct {
	// The server's time, in Unix milliseconds.
	Time int64 `json:"time"`
}

// ping lets clients that cannot see WebSocket pings measure the round trip.
func ping(context.Context, *request, struct{}) (any, error) {
	return pingResult{time.Now().UnixMilli()}, nil
}

// logRefusal writes a rejection to the access log, unless the request was merely malformed.
func (c *request) logRefusal(err error, who identity.User, where ...any) {
	switch e := objects.ErrorOf(err); e.Code {
	case 401, 403, 507: // no valid token, not allowed, full
		// The name has not been checked, and the message may quote a part of a token.
		//nolint:gocritic // where is this call's alone
		args := append(where, "user", who.ID, "name", fmt.Sprintf("%.64s", who.Name), "reason",
			fmt.Sprintf("%.200s", e.Message), "address", c.from)
		c.server.sessions.journal.Write(c.network, "refused", args...)
	default:
	}
}
