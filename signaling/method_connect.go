package signaling

import (
	"context"
	"fmt"
	"time"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/objects"
	"hubbub/api/wire"
	"hubbub/room"
	"hubbub/service/user/accounts"
	"hubbub/service/voice/call"
	"hubbub/sfu/turn"
)

type connectParams struct {
	// An access token, an invitation or a device token.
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
	// The client's `{name, version}`. The server ignores it.
	Client any `json:"client,omitempty"`
}

// limitsObject has the limits on what a client may send.
type limitsObject struct {
	// Maximum message length, in Unicode code points.
	Text int `json:"text"`
	// Largest `attributes`, in bytes of JSON.
	Attributes int `json:"attributes"`
	// Most audio slots.
	Slots int `json:"slots"`
	// Maximum video slots; 0 if video is disabled.
	VideoSlots int `json:"videoSlots"`
	// Requests per second, with a burst of twice that.
	RatePerSecond int `json:"ratePerSecond"`
}

// connectResult is the new session and the server's configuration.
type connectResult struct {
	Session string        `json:"session"`
	User    identity.User `json:"user"`
	// The resume token, with which another connection can continue the session.
	Resume string `json:"resume"`
	// An earlier session was resumed.
	Resumed bool `json:"resumed"`
	// The guest token, which keeps a guest's identity in later sessions.
	Guest string `json:"guest,omitempty"`
	// Unix milliseconds.
	ServerTime int64 `json:"serverTime"`
	// The name of the node that has the connection.
	Node       string           `json:"node"`
	ICEServers []turn.ICEServer `json:"iceServers"`
	// The user's active calls.
	Calls  []call.Object `json:"calls"`
	Limits limitsObject  `json:"limits"`
	Grants grantsObject  `json:"grants"`
	// When the access token and the session expire, in Unix milliseconds. Absent: never.
	Expires int64 `json:"expires,omitempty"`
	// The server admits users without a token.
	Guests bool `json:"guests"`
	// The server takes phone calls; see `dial_in`.
	Phone bool `json:"phone,omitempty"`
	// The server has a speech-to-text service, for captions and transcripts.
	Transcribes bool `json:"transcribes,omitempty"`
	// Server and account information; absent without a database.
	Home *accounts.Home `json:"home,omitempty"`
	// Absent without a database.
	UserState *userStateObject `json:"userState,omitempty"`
}

// grantsObject is a session's permissions. All fields are always present.
type grantsObject struct {
	// The one room that may be joined, `*` for any.
	Room string `json:"room"`
	// The initial role in a room; a host may change it.
	Role    room.Role             `json:"role"`
	Whisper identity.WhisperScope `json:"whisper"`
	Call    bool                  `json:"call"`
	// List rooms, and who is online.
	List bool `json:"list"`
	// Moderate every room, without being its host.
	Admin bool `json:"admin"`
	// Change the display name; false if the token sets it.
	Rename bool `json:"rename"`
}

func grantsOnWire(s *session) grantsObject {
	g := s.Grants
	if g.Whisper == "" {
		g.Whisper = identity.WhisperNone
	}
	return grantsObject{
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
	who, origin, err := c.server.sessions.identify(ctx, credentials{
		token: in.Token, cookie: c.browser.cookie, network: c.network, name: name, resume: in.Resume, guest: in.Guest, named: in.Name != nil,
	})
	if err != nil {
		c.logRefusal(err, identity.User{Name: name})
		return nil, err
	}
	s := c.server.sessions.newSession(who, origin, c.network, c.conn)
	s.batched, s.client.SupportsMoves, s.client.SupportsRemote = in.Groups, in.Moves, in.Remote
	if c.server.posts != nil {
		s.client.ReadsConversations = in.Conversations
		c.server.posts.RegisterUser(ctx, s.identity(), c.network)
	}
	signed, err := s.resumeToken()
	if err != nil {
		return nil, err
	}
	guestToken, err := c.server.sessions.guestToken(who)
	if err != nil {
		return nil, err
	}
	if err := c.server.sessions.begin(ctx, s); err != nil {
		return nil, err
	}
	if in.Guest != "" && len(s.seat.ResumedSessions()) == 0 {
		// The guest may have registered since the check in identify. A later registration finds this session and takes
		// it over.
		if taken, _ := c.server.sessions.isTaken(ctx, who); taken && s.identity().Guest {
			c.server.sessions.disconnected(s, left)
			return nil, wire.Unavailable("this guest has just made an account: connect again")
		}
	}
	c.dispatcher.session = s
	home := c.home(ctx)
	c.server.calls.Begin(ctx, s.client, func(calls []call.Object) {
		c.reply(connectResult{
			Session: s.id, User: s.User, Resume: signed, Resumed: len(s.seat.ResumedSessions()) > 0, Guest: guestToken,
			ServerTime: time.Now().UnixMilli(), Node: c.server.cfg.Nodes.Self().Name,
			ICEServers: c.server.iceServers(s.User.ID), Calls: calls,
			Limits: limitsObject{
				Text: caller.MaxText, Attributes: maxAttributes,
				Slots: c.server.cfg.Slots, VideoSlots: c.server.cfg.VideoSlots, RatePerSecond: wire.RatePerSecond,
			},
			Grants: grantsOnWire(s), Expires: s.expiresOnWire(), Guests: c.server.sessions.tokens.HaveGuests(),
			Phone: c.server.phone.Enabled(), Transcribes: c.server.engine != nil, Home: home, UserState: c.server.userStateOf(s.client),
		})
		s.client.MarkReady()
	})
	if c.server.posts != nil {
		c.server.posts.Begin(s.client)
	}
	c.server.whispers.Begin(s.whispers)
	return nil, nil
}

// iceServers issues fresh TURN credentials.
func (s *Server) iceServers(user string) []turn.ICEServer {
	if s.cfg.ICEServers == nil {
		return []turn.ICEServer{}
	}
	return s.cfg.ICEServers(user)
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
	return iceServersResult{c.server.iceServers(user)}, nil
}

type renewParams struct {
	// A newer access token of the same user.
	Token string `json:"token"`
}

// renewResult has the updated fields of the connect result.
type renewResult struct {
	Resume  string       `json:"resume"`
	Grants  grantsObject `json:"grants"`
	Expires int64        `json:"expires,omitempty"`
}

// renew applies the grants and expiry of a newer access token to the session.
func renew(ctx context.Context, c *request, in renewParams) (any, error) {
	s := c.session
	if c.server.sessions.tokens.HaveTokens() && s.Device == "" {
		byToken, err := c.server.sessions.tokens.ByToken(in.Token, s.User.Name)
		if err != nil {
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

// logRefusal writes a rejection to the access log, unless the request was merely malformed.
func (c *request) logRefusal(err error, who identity.User, where ...any) {
	switch e := objects.ErrorOf(err); e.Code {
	case 401, 403, 507: // no valid token, not allowed, full
		// The name has not been checked, and the message may quote a part of a token.
		args := append(where, "user", who.ID, "name", fmt.Sprintf("%.64s", who.Name), "why", fmt.Sprintf("%.200s", e.Message), "address", c.from) //nolint:gocritic // where is this call's alone
		c.server.sessions.journal.Write(c.network, "refused", args...)
	default:
	}
}
