package signaling

import (
	"context"
	"net/netip"

	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/room/live"
	"hubbub/service/media/broadcast"
)

// newBroadcasts creates the service for WHIP, WHEP and listen links.
func (s *Server) newBroadcasts() *broadcast.Service {
	b := broadcast.New(s.ctx, broadcast.Config{
		Nodes: s.cfg.Nodes, NewAudience: s.cfg.SFU.NewAudience, Rooms: s.rooms, State: s.rooms, Catalog: s.catalog, DB: s.cfg.Storage,
		Authenticate: s.authenticateEndpoint, CheckBan: s.people.CheckBan, JoinRequest: s.sessions.joinRequest,
		Client: s.cfg.Proxies.ClientOf, Network: s.quotaNetworkOf, ICEServers: s.iceServers, Tasks: s.tasks, Log: s.log,
	})
	measure(s.metrics, "broadcast_streams", "Streams that arrive by WHIP.", func() float64 { return float64(b.Usage().Streams) })
	measure(s.metrics, "broadcast_listeners", "Players of a room's mix, by WHEP or a listen link.", func() float64 { return float64(b.Usage().Listeners) })
	measure(s.metrics, "broadcast_mixes", "Rooms that are being mixed for players.", func() float64 { return float64(b.Usage().Mixes) })
	return b
}

// authenticateEndpoint authenticates the access token or device token of an encoder or player.
func (s *Server) authenticateEndpoint(ctx context.Context, token string, network netip.Prefix) (identity.Identity, error) {
	who, given, err := s.sessions.byToken(ctx, credentials{token: token, network: network})
	switch {
	case !given:
		return who, wire.Unauthorized("not a stream key, listen link or access token of this server")
	case s.isInvitation(token):
		return who, wire.Unauthorized("an invitation can neither stream nor listen: ask a host for a stream key or the listen link")
	}
	return who, err
}

func (s *Server) isInvitation(token string) bool {
	_, is := s.sessions.tokens.InvitedTo(token, s.serverKey())
	return is
}

// serverKey returns the key that is stored in the database, or nil without one.
func (s *Server) serverKey() []byte {
	if s.people == nil {
		return nil
	}
	return s.people.InvitationKey()
}

// policyOf returns a room's policy for [live.Config].
func (s *Server) policyOf(room string) live.Policy {
	policy := s.catalog.Policy(room)
	policy.ListenLink = policy.Persistent && s.broadcasts != nil && s.broadcasts.HasListenLink(room)
	return policy
}
