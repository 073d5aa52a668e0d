package broadcast

import (
	"context"
	"net/http"
	"net/netip"
	"strings"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/objects"
	"hubbub/api/wire"
	"hubbub/internal/quota"
	"hubbub/room"
)

// streamUserPrefix followed by a stream key's ID is the user ID of its participant.
const streamUserPrefix = "stream:"

// credential is what a request presents. Its token is never logged.
type credential struct {
	room, token string
	publishes   bool
	network     netip.Prefix
}

// grant is an authorized credential.
type grant struct {
	credential

	who identity.Identity // zero for the listen link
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

// authorize checks a credential without regard to who is in the room. It is cheap enough to repeat every second.
func (s *Service) authorize(ctx context.Context, c credential) (g grant, err error) {
	g.credential = c
	if err := identity.CheckIdentifier("room", c.room); err != nil {
		return g, err
	}
	isKey, isLink := strings.HasPrefix(c.token, streamKeyPrefix), strings.HasPrefix(c.token, listenLinkPrefix)
	switch {
	case room.IsCall(c.room):
		return g, wire.NotFound("no such room")
	case c.token == "" && c.publishes:
		return g, wire.Unauthorized("authentication required: send a stream key or an access token as the bearer token")
	case c.token == "":
		return g, wire.Unauthorized("authentication required: use the room's listen link, or send an access token")
	case isKey && !c.publishes:
		return g, wire.Forbidden("a stream key cannot listen: use the room's listen link")
	case isLink && c.publishes:
		return g, wire.Forbidden("a listen link cannot stream: use a stream key")
	case isKey || isLink:
		key, err := s.keys.find(ctx, c.room, c.token)
		if err != nil || isLink {
			return g, err
		}
		g.who = identity.Identity{
			User: identity.User{ID: streamUserPrefix + key.ID, Name: key.Name}, Named: true,
			Grants: identity.Grants{Room: c.room, Role: room.Speaker},
		}
		if err := s.cfg.CheckBan(g.who); err != nil {
			return g, err
		}
	default:
		if g.who, err = s.cfg.Authenticate(ctx, c.token, c.network); err != nil {
			return g, err
		}
	}
	if err := s.cfg.Catalog.Admit(c.room, g.who, c.network); err != nil {
		return g, err
	}
	if s.cfg.State.Banned(c.room, s.joinRequest(g)) {
		return g, room.ErrBanned
	}
	return g, nil
}

// joinRequest returns how a grant's user joins. A stream never becomes host by being first, and a host's stream key may
// speak even where only hosts do.
func (s *Service) joinRequest(g grant) room.JoinRequest {
	j := s.cfg.JoinRequest(g.room, g.who, g.network)
	j.RoleFixed = true
	if strings.HasPrefix(g.token, streamKeyPrefix) {
		j.Role = room.Speaker
	}
	return j
}

// admitListener authorizes a new player. A token's user must be able to join the room, even if it is full.
func (s *Service) admitListener(ctx context.Context, c credential) (grant, error) {
	g, err := s.authorize(ctx, c)
	if err != nil {
		return g, err
	}
	if g.who.User.ID != "" {
		if _, err := s.cfg.State.Preview(ctx, g.room, s.joinRequest(g)); err != nil &&
			objects.ErrorOf(err).Code != wire.RoomFull.Code {
			return g, err
		}
	}
	if s.cfg.State.Encrypted(ctx, g.room) {
		return g, caller.NeedsPlaintext("listening")
	}
	return g, nil
}

// recheck returns an error once a grant has been revoked. An outage does not end what is already running.
func (s *Service) recheck(ctx context.Context, g grant) error {
	_, err := s.authorize(ctx, g.credential)
	if err == nil {
		return nil
	}
	if code := objects.ErrorOf(err).Code; code != http.StatusUnauthorized && code != http.StatusForbidden {
		return nil
	}
	return err
}
