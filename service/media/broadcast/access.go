package broadcast

import (
	"context"
	"errors"
	"net/http"
	"net/netip"
	"strings"

	"hubbub/api/caller"
	"hubbub/api/grants"
	"hubbub/api/identity"
	"hubbub/api/objects"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/internal/quota"
	"hubbub/room"
)

// streamUserPrefix followed by a stream key's ID is the user ID of its participant.
const streamUserPrefix = identity.StreamPrefix

// errPaused refuses a credential that would be admitted if the listen link were not paused.
var errPaused = wire.Forbidden("the broadcast is paused")

// credential is what a request presents. Its token is never logged.
type credential struct {
	room, token string
	publishes   bool
	network     netip.Prefix
}

func (c credential) isKey() bool  { return strings.HasPrefix(c.token, streamKeyPrefix) }
func (c credential) isLink() bool { return strings.HasPrefix(c.token, listenLinkPrefix) }

// grant is an authorized credential.
type grant struct {
	credential

	who    identity.Identity // zero for the listen link
	key    grants.Grant      // a stream key or the listen link
	issuer policy.Issuer     // of the key
	// lastDismissal is [dismissals.latest] from before the credential was admitted.
	lastDismissal uint64
	// paused means that it depends on a paused listen link, and gets only the status.
	paused bool
}

// credentialOf reads the Authorization header, or else the query parameter for players that cannot set one. Cookies are
// ignored, so other sites cannot act for a signed-in user.
func (s *Service) credentialOf(r *http.Request, publishes bool) credential {
	token, _ := wire.Bearer(r)
	if token == "" {
		token = r.URL.Query().Get("token")
	}
	return credential{
		room:      r.PathValue("room"),
		token:     strings.TrimSpace(token),
		publishes: publishes,
		network:   s.cfg.Network(r),
	}
}

// quotaKey returns what a grant's resources are charged to.
func (g grant) quotaKey() quota.Key { return quota.Key{Network: g.network, User: g.who.User.ID} }

func (g grant) viewer() caller.Viewer { return caller.Viewer{Identity: g.who, Network: g.network} }

// admit authorizes a request for its route's action.
func (s *Service) admit(r *http.Request, publishes bool) (g grant, err error) {
	err = caller.AdmitBy(r, func(_ caller.Guard, action policy.Action) (err error) {
		g, err = s.authorize(r.Context(), s.credentialOf(r, publishes), action)
		if g.paused = errors.Is(err, errPaused); g.paused && !publishes {
			return nil
		}
		return err
	})
	return g, err
}

// authorize checks that a credential allows an action, or for a stream key or listen link, that its issuer could create
// it now. It is cheap enough to repeat every second.
func (s *Service) authorize(ctx context.Context, c credential, action policy.Action) (grant, error) {
	g, err := s.authenticate(ctx, c)
	if err != nil {
		return g, err
	}
	if c.isKey() || c.isLink() {
		if err := s.cfg.Grants.Check(g.key, policy.Broadcast); err != nil {
			return g, err
		}
		if c.isLink() {
			return g, unlessPaused(g.paused)
		}
		if err := s.cfg.CheckBan(g.who); err != nil {
			return g, err
		}
		action = policy.Enter // it speaks by its issuer's right, even where only hosts do
	}
	// The policy lets a token with `admin` moderate rooms that it is not valid for, but it may not enter them.
	if err := s.cfg.Catalog.Admit(c.room, g.who, c.network); err != nil {
		return g, err
	}
	if err := s.check(g, action); err != nil {
		return g, err
	}
	if action == policy.Listen {
		return g, s.checkInvitedToListen(ctx, g)
	}
	return g, nil
}

func unlessPaused(paused bool) error {
	if paused {
		return errPaused
	}
	return nil
}

// authenticate finds a credential's user or issuer.
func (s *Service) authenticate(ctx context.Context, c credential) (g grant, err error) {
	g.credential, g.lastDismissal = c, s.dismissed.latest()
	if err := identity.CheckIdentifier("room", c.room); err != nil {
		return g, err
	}
	switch {
	case room.IsCall(c.room):
		return g, wire.NotFound("no such room")
	case c.token == "" && c.publishes:
		return g, wire.Unauthorized("authentication required: send a stream key or an access token as the bearer token")
	case c.token == "":
		return g, wire.Unauthorized("authentication required: use the room's listen link, or send an access token")
	case c.isKey() && !c.publishes:
		return g, wire.Forbidden("a stream key cannot listen: use the room's listen link")
	case c.isLink() && c.publishes:
		return g, wire.Forbidden("a listen link cannot stream: use a stream key")
	case !c.isKey() && !c.isLink():
		g.who, err = s.cfg.Authenticate(ctx, c.token, c.network)
		return g, err
	}
	key, err := s.keys.find(ctx, c.room, c.token)
	g.key, g.paused = grantOf(key, c.room), key.Paused
	if g.issuer = s.cfg.Grants.IssuerOf(g.key); err == nil && c.isKey() {
		g.who = identity.Identity{
			User: identity.User{ID: streamUserPrefix + key.ID, Name: key.Name}, Named: true,
			Grants: identity.Grants{Room: c.room, Role: room.Speaker},
		}
	}
	return g, err
}

func (s *Service) check(g grant, action policy.Action) error {
	return s.cfg.Access.Check(g.viewer(), nil, action, caller.Target{Room: g.room})
}

// checkInvitedToListen returns an error unless the operator or a host has let a token's user listen from outside.
func (s *Service) checkInvitedToListen(ctx context.Context, g grant) error {
	if s.check(g, policy.ListenAsProgram) == nil || s.check(g, policy.ListenAsHost) == nil {
		return nil
	}
	// Only an ephemeral room itself knows its hosts. A persistent room also shows those whose role is suspended.
	if _, persistent := s.cfg.Catalog.Find(g.room); !persistent &&
		s.cfg.State.FindUser(g.room, g.who.User.ID).Role == room.Host {
		return nil
	}
	keys, _ := s.keys.list(ctx, g.room) // privacy fails closed
	if link, found := room.LinkAmong(keys); found && s.works(link, g.room) {
		return unlessPaused(link.Paused)
	}
	return wire.Forbidden("an account can listen from outside only while the room's listen link is on")
}

// joinRequest returns how a grant's user joins. A stream never becomes host by being first. A host's stream key may
// speak even where only hosts do, and passes the lock.
func (s *Service) joinRequest(g grant) room.JoinRequest {
	j := s.cfg.JoinRequest(g.room, g.who, g.network)
	j.RoleFixed = true
	if g.isKey() {
		j.Role, j.Admin = room.Speaker, true
	}
	return j
}

// admitListener authorizes a new player.
func (s *Service) admitListener(r *http.Request) (grant, error) {
	g, err := s.admitSubscriber(r)
	if err == nil && g.paused {
		return g, errPaused
	}
	return g, err
}

// admitSubscriber authorizes a request for the status, which outlasts a pause. A token's user must be able to join the
// room, even if it is full.
func (s *Service) admitSubscriber(r *http.Request) (grant, error) {
	g, err := s.admit(r, false)
	if err != nil {
		return g, err
	}
	if !g.isLink() {
		if err := s.preview(r.Context(), g); err != nil {
			return g, err
		}
	}
	if s.cfg.State.Encrypted(r.Context(), g.room) {
		return g, caller.NeedsPlaintext("listening")
	}
	return g, nil
}

// preview returns the error, other than a full room, that joining would give a grant's user.
func (s *Service) preview(ctx context.Context, g grant) error {
	_, err := s.cfg.State.Preview(ctx, g.room, s.joinRequest(g))
	if err != nil && objects.ErrorOf(err).Code == wire.RoomFull.Code {
		return nil
	}
	return err
}

// recheck returns an error once a grant has been revoked. An outage does not end what is already running.
func (s *Service) recheck(ctx context.Context, g grant) error {
	if err := s.checkTenure(g); err != nil {
		return err
	}
	action := policy.Listen
	if g.publishes {
		action = policy.Enter // the room itself silences a restricted stream
	}
	_, err := s.authorize(ctx, g.credential, action)
	if err == nil && !g.publishes && !g.isLink() && s.isLocked(g.room) {
		err = s.preview(ctx, g)
	}
	if !isRefusal(err) {
		return nil
	}
	return err
}

// isRefusal distinguishes a lack of permission from an outage.
func isRefusal(err error) bool {
	if err == nil {
		return false
	}
	code := objects.ErrorOf(err).Code
	return code == http.StatusUnauthorized || code == http.StatusForbidden
}

// isLocked reports whether this node knows a room to be locked. It does not block.
func (s *Service) isLocked(name string) bool {
	stored, _ := s.cfg.Catalog.Find(name)
	return stored.Locked || s.cfg.State.IsLocked(name)
}
