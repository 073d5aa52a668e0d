package signaling

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/objects"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/room"
	"hubbub/room/live"
	"hubbub/sfu"
)

type joinParams struct {
	Room string `json:"room"`
	// The SDP offer. Without one, the client joins text-only.
	Offer string `json:"offer,omitempty"`
	// What the m-lines send, by their mid.
	Sources map[string]string `json:"sources,omitempty" enum:"microphone,camera,screen,screen_audio"`
	Muted   *bool             `json:"muted,omitempty"`
	// The client accepts the room's mix in place of separate streams; see `set_mix`.
	Mix bool `json:"mix,omitempty"`
	// Derived from the key of an end-to-end encrypted room. The first participant's makes the room encrypted, and all
	// others need the same.
	KeyID string `json:"keyId,omitempty"`
	// The client's public key. Required with `keyId`; in a call, it offers end-to-end encryption.
	KeyPackage string `json:"keyPackage,omitempty"`
	// The `claim` of the earlier `join`, when an `exclusive` session rejoins without the user's doing. It is refused if
	// the user has entered voice elsewhere since.
	Claim int `json:"claim,omitempty" range:"0,9007199254740991"`
	// Moves a call to this session from the one that placed or answered it.
	TakeOver bool `json:"takeOver,omitempty"`
	// In place of `offer`: uses the connection that `leave` has kept, or that was negotiated `ahead`. Unless the result has
	// `keptMedia`, there was none, and the client has joined text-only.
	KeepMedia bool `json:"keepMedia,omitempty"`
}

// join joins a room, or rejoins the session's current one.
func join(ctx context.Context, c *request, in joinParams) (any, error) {
	name, offer := in.Room, c.offer(in.Offer, in.Sources)
	if err := identity.CheckIdentifier("room", name); err != nil {
		return nil, err
	}
	s := c.session
	err := c.mayJoin(ctx, name, CallJoin{TakeOver: in.TakeOver, Rejoin: in.Claim != 0})
	if err == nil {
		if err := c.checkEncryption(in); err != nil {
			return nil, err
		}
		s.seat.AcceptMix(in.Mix)
		who := s.joinRequest(name)
		who.KeyID, who.KeyPackage = in.KeyID, in.KeyPackage
		err = s.voice.join(ctx, name, int64(in.Claim), func(claim int64) error {
			return c.enter(ctx, name, live.JoinRequest{
				Who: who, Offer: offer, Muted: in.Muted, KeepMedia: in.KeepMedia,
				Reply: func(j live.Joined) { c.Reply(objects.JoinedOf(j, claim)) },
			})
		})
	}
	if err != nil {
		c.logRefusal(err, s.User, "room", name)
	}
	return nil, err
}

// enter seats the session in a room that it may join.
func (c *request) enter(ctx context.Context, name string, j live.JoinRequest) error {
	s := c.session
	entered, err := c.server.cfg.Rooms.Join(ctx, s.seat, name, j)
	if err != nil {
		return err
	}
	if entered {
		c.server.sessions.entered(ctx, s, name)
		c.server.sessions.journal.Write(c.network, "joined",
			"room", name, "user", s.User.ID, "name", s.User.Name, "session", s.id, "address", c.from,
			"media", j.Offer != nil || j.KeepMedia)
	}
	c.server.metrics.joined(time.Since(c.received))
	return nil
}

// mayJoin returns an error unless the session may join a room: a call's room admits its two parties, and others depend
// on the grants.
func (c *request) mayJoin(ctx context.Context, name string, how CallJoin) error {
	if room.IsCall(name) {
		return c.server.features.AdmitToCall(ctx, c.session.client, name, how)
	}
	s := c.session
	if !s.Grants.MayEnter(name) {
		return wire.Forbidden("the token is not for this room")
	}
	err := c.server.cfg.Catalog.Admit(name, s.Identity, s.network)
	if refused := c.server.auth.checkInvitation(s.Identity, policy.Invite); err == nil && refused != nil {
		err = wire.Forbidden("%s", objects.ErrorOf(refused).Message)
	}
	if err != nil && c.isParticipant(ctx, name) { // who may rejoin even if the room's rules have changed
		return nil
	}
	return err
}

// isParticipant reports whether the user is in a room. A resumed session may be on a node without the room's replica.
func (c *request) isParticipant(ctx context.Context, name string) bool {
	rooms, user := c.server.cfg.Rooms, c.session.User.ID
	if _, here := rooms.NodeOf(name, user); here {
		return true
	}
	present, _, _ := rooms.Roster(ctx, name) // a failure leaves it empty
	return slices.ContainsFunc(present, func(u live.User) bool { return u.ID == user })
}

// offer returns nil when the client gave none.
func (c *request) offer(sdp string, sources map[string]string) *sfu.Offer {
	if sdp == "" {
		return nil
	}
	offer := &sfu.Offer{
		SDP:     sdp,
		Sources: make(map[string]sfu.Source, len(sources)),
		Remote:  c.caller().HasRemoteOrigin(),
		From:    c.from,
	}
	for mid, source := range sources {
		offer.Sources[mid] = sfu.Source(source)
	}
	return offer
}

type negotiateParams struct {
	// The SDP offer of the PeerConnection or of its replacement.
	Offer string `json:"offer"`
	// What the m-lines send, by their mid.
	Sources map[string]string `json:"sources,omitempty" enum:"microphone,camera,screen,screen_audio"`
	// The offer is of a new connection for the next `join` with `keepMedia`. It needs no room, and `slots` is empty.
	Ahead bool `json:"ahead,omitempty"`
}

type negotiateResult struct {
	Answer string         `json:"answer"`
	Slots  []objects.Slot `json:"slots"`
}

// negotiate restarts ICE or adds media while in a room. An offer from a different PeerConnection replaces the current
// one.
func negotiate(ctx context.Context, c *request, in negotiateParams) (any, error) {
	offer := c.offer(in.Offer, in.Sources)
	if offer == nil {
		return nil, wire.Invalid("offer is empty")
	}
	if in.Ahead {
		answer, err := c.server.cfg.Rooms.NegotiateAhead(ctx, c.session.seat, *offer)
		if err != nil {
			return nil, err
		}
		return negotiateResult{Answer: answer, Slots: []objects.Slot{}}, nil
	}
	return nil, c.session.seat.Negotiate(ctx, *offer, func(answer string, slots []sfu.Slot) {
		c.Reply(negotiateResult{Answer: answer, Slots: objects.SlotsOf(slots)})
	})
}

type setMixParams struct {
	Enabled bool `json:"enabled"`
}

// setMix changes what `mix` in `join` has set. In a very large room, a client that accepts the mix and does not speak gets
// all speakers as one stream. Turn it off to play speakers at different volumes.
func setMix(_ context.Context, c *request, in setMixParams) (any, error) {
	c.session.seat.AcceptMix(in.Enabled)
	return struct{}{}, nil
}

type leaveParams struct {
	// Keeps the media connection for the next `join` with `keepMedia`, if possible. Stop sending first.
	KeepMedia bool `json:"keepMedia,omitempty"`
}

// leave leaves the room. The connection stays open for another `join`.
func leave(ctx context.Context, c *request, in leaveParams) (any, error) {
	c.server.hooks.leaving(c.session.client)
	if in.KeepMedia {
		c.server.cfg.Rooms.KeepMedia(c.session.seat)
	}
	if c.session.seat.Leave(ctx, "") {
		c.server.sessions.setRoom(ctx, c.session, "")
	}
	return struct{}{}, nil
}

type updateParams struct {
	Name  *string `json:"name,omitempty"`
	Muted *bool   `json:"muted,omitempty"`
	// Whether the hand is up.
	Hand *bool `json:"hand,omitempty"`
	// Whether the camera is on, which makes other clients show the video.
	Camera *bool `json:"camera,omitempty"`
	// Whether the screen is shared.
	Screen *bool `json:"screen,omitempty"`
	// Custom metadata as string pairs. Replaces all earlier attributes.
	Attributes map[string]string `json:"attributes,omitempty"`
	// A new public key for end-to-end encryption. In a call, an empty one withdraws the offer to encrypt.
	KeyPackage *string `json:"keyPackage,omitempty"`
}

// Escalation implements [caller.Escalating]. A name is a way to write to the room.
func (in updateParams) Escalation(c caller.Caller) policy.Action {
	if in.Name != nil && *in.Name != c.User.Name {
		return policy.Rename
	}
	return ""
}

type participantResult struct {
	Participant objects.Participant `json:"participant"`
}

// update changes the caller's own participant.
func update(ctx context.Context, c *request, in updateParams) (any, error) {
	change := room.Change{Name: in.Name, Muted: in.Muted, Hand: in.Hand, Camera: in.Camera, Screen: in.Screen}
	if in.Name != nil {
		if err := identity.CheckName(*in.Name); err != nil {
			return nil, err
		}
	}
	if in.Attributes != nil {
		if err := checkAttributes(in.Attributes); err != nil {
			return nil, err
		}
		change.Attributes = &in.Attributes
	}
	if in.KeyPackage != nil {
		if err := c.checkKeyPackage(*in.KeyPackage); err != nil {
			return nil, err
		}
		change.KeyPackage = in.KeyPackage
	}
	return nil, c.session.seat.Update(ctx, change, func(now room.Participant) {
		c.Reply(participantResult{objects.ParticipantOf(now)})
	})
}

// maxAttributes limits a participant's attributes, in bytes of JSON.
const maxAttributes = 1024

func checkAttributes(attributes map[string]string) *wire.Error {
	b, err := json.Marshal(attributes)
	if err != nil {
		return wire.Invalid("attributes: %s", err)
	}
	if len(b) > maxAttributes {
		return wire.TooLarge("attributes have %d bytes of JSON, must be at most %d", len(b), maxAttributes)
	}
	return caller.CheckLanguage("attribute "+room.LanguageAttribute, attributes[room.LanguageAttribute])
}
