package broadcast

import (
	"cmp"
	"context"
	"slices"
	"time"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/room"
)

// streamKeyObject is a StreamKey of the protocol: a revocable credential for WHIP.
type streamKeyObject struct {
	ID string `json:"id"`
	// The display name of the participant that streams with it.
	Name string `json:"name"`
	// That participant's user ID.
	User string `json:"user"`
	// Unix milliseconds.
	CreatedAt int64 `json:"createdAt"`
	// The user ID of its creator; absent for a key from a release that did not store it.
	CreatedBy string `json:"createdBy,omitempty"`
	// It does not work, because its stream is banned, or its creator could not create it now or has a new password.
	Suspended bool `json:"suspended,omitempty"`
}

func (s *Service) streamKeyOf(k room.BroadcastKey, name string) streamKeyObject {
	banned := s.cfg.Access.RestrictionsOf(streamUserPrefix+k.ID, name)&(policy.RoomBan|policy.ServerBan) != 0
	return streamKeyObject{
		ID: k.ID, Name: k.Name, User: streamUserPrefix + k.ID, CreatedAt: k.CreatedAt.UnixMilli(),
		CreatedBy: s.cfg.Grants.IssuerOf(grantOf(k, name)).User, Suspended: !s.works(k, name) || banned,
	}
}

// settingsResult is a BroadcastSettings of the protocol: the stream keys, listen link and named listeners of a room.
type settingsResult struct {
	// Oldest first.
	StreamKeys []streamKeyObject `json:"streamKeys"`
	// The token of the public listen link; absent while it is off.
	ListenToken string `json:"listenToken,omitempty"`
	// The link does not work, because its creator could not create it now or has changed their password. Switching it
	// on replaces it.
	ListenSuspended bool `json:"listenSuspended,omitempty"`
	// The link is paused: it stays valid, but carries nothing, and its page waits.
	ListenPaused bool `json:"listenPaused,omitempty"`
	// Who listens from outside with their own token, oldest first; up to 1,000. Absent if nobody does.
	Listeners []listenerObject `json:"listeners,omitempty"`
	// The listen page names who is speaking.
	ShowSpeakers bool `json:"showSpeakers,omitempty"`
	// The WHIP streams in the room, on all nodes, from two seconds after their start. Absent if there are none.
	Streams []healthObject `json:"streams,omitempty"`
	// Something was switched off or revoked while the database was unavailable. That is in effect, and is stored when
	// the database returns. It is undone if all nodes restart before then. For an ephemeral room in a cluster: no second
	// node has the room's latest changes yet.
	Unsaved bool `json:"unsaved,omitempty"`
}

func (s *Service) settingsOf(ctx context.Context, c caller.Caller, name string) (any, error) {
	result := settingsResult{StreamKeys: []streamKeyObject{}, Unsaved: s.keys.hasUnsaved(name)}
	if _, persistent := s.cfg.Catalog.Find(name); !persistent && c.Seat.Room() == name {
		result.Unsaved = s.cfg.SeatOf(c.Seat).Unsaved()
	}
	if c.May(policy.ViewBroadcast, caller.Target{Room: name}) != nil {
		return result, nil //nolint:nilerr // a host in a timeout may revoke, but not see
	}
	keys, err := s.keys.list(ctx, name)
	if err != nil {
		return nil, err
	}
	for _, k := range keys {
		if k.IsLink() {
			result.ListenToken, result.ListenSuspended = k.Secret, !s.works(k, name)
			result.ShowSpeakers, result.ListenPaused = k.ShowSpeakers, k.Paused
		} else {
			result.StreamKeys = append(result.StreamKeys, s.streamKeyOf(k, name))
		}
	}
	for _, l := range s.listenersOf(ctx, listenerFilter{Room: name}) {
		result.Listeners = append(result.Listeners, l.listenerObject)
	}
	result.Streams = s.healthOf(ctx, name)
	return result, nil
}

// checkRoom returns an error unless a host can reach a room's keys: those of an ephemeral room only from inside.
func (s *Service) checkRoom(c caller.Caller, name string) error {
	if err := identity.CheckIdentifier("room", name); err != nil {
		return err
	}
	if _, persistent := s.cfg.Catalog.Find(name); persistent || c.Seat.Room() == name && !room.IsCall(name) {
		return nil
	}
	const reason = "an ephemeral room can only be broadcast from inside: join it first"
	if c.RankIn(name) < policy.Moderator {
		return wire.Forbidden(reason) // both codes are part of the protocol
	}
	return wire.Conflict(reason)
}

// checkChange is checkRoom for changes that give access, which are rate limited.
func (s *Service) checkChange(c caller.Caller, name string) error {
	if err := s.checkRoom(c, name); err != nil {
		return err
	}
	return s.cfg.Catalog.MayChange(name, c.QuotaKey)
}

func (s *Service) addKey(ctx context.Context, c caller.Caller, name string, k room.BroadcastKey) error {
	if s.cfg.State.Encrypted(ctx, name) {
		return caller.NeedsPlaintext("broadcasting")
	}
	return s.keys.change(ctx, name, c.Seat, room.BroadcastChange{AddKey: &k})
}

type broadcastSettingsParams struct {
	// The room's name.
	Room string `json:"room"`
}

// settings returns a room's stream keys, listen link, named listeners and the health of its streams. Allowed for its
// hosts and tokens with `admin`, who must be in the room unless it is persistent.
func (s *Service) settings(
	ctx context.Context, c caller.Caller, in broadcastSettingsParams,
) (caller.Continuation, error) {
	if err := s.checkRoom(c, in.Room); err != nil {
		return nil, err
	}
	return func() (any, error) { return s.settingsOf(ctx, c, in.Room) }, nil
}

type createStreamKeyParams struct {
	// The room's name.
	Room string `json:"room"`
	// The display name of the stream's participant.
	Name string `json:"name"`
}

// streamKeyResult is a NewStreamKey of the protocol: a stream key with its secret.
type streamKeyResult struct {
	Key streamKeyObject `json:"key"`
	// The bearer token for WHIP. It cannot be retrieved again.
	Token string `json:"token"`
}

// createStreamKey creates a key with which an encoder can stream into the room by WHIP. A room has up to 10. It
// works while its creator could create it, and until they change their password.
func (s *Service) createStreamKey(
	ctx context.Context, c caller.Caller, in createStreamKeyParams,
) (caller.Continuation, error) {
	if err := identity.CheckName(in.Name); err != nil {
		return nil, err
	}
	if err := s.checkChange(c, in.Room); err != nil {
		return nil, err
	}
	token := streamKeyPrefix + identity.NewID()
	k := room.BroadcastKey{ID: identity.NewID(), Name: in.Name, Secret: hashOf(token), CreatedAt: time.Now()}
	k.Issuer = c.ActingFor(in.Room)
	return func() (any, error) {
		if err := s.addKey(ctx, c, in.Room, k); err != nil {
			return nil, err
		}
		s.journal.Write(c.QuotaKey.Network, "stream key created", "room", in.Room, "by", c.User.ID, "key", k.ID)
		return streamKeyResult{Key: s.streamKeyOf(k, in.Room), Token: token}, nil
	}, nil
}

type revokeStreamKeyParams struct {
	// The room's name.
	Room string `json:"room"`
	// The key's ID.
	Key string `json:"key"`
}

// revokeStreamKey deletes a stream key, and ends the stream that uses it.
func (s *Service) revokeStreamKey(
	ctx context.Context, c caller.Caller, in revokeStreamKeyParams,
) (caller.Continuation, error) {
	if err := s.checkRoom(c, in.Room); err != nil {
		return nil, err
	}
	return func() (any, error) {
		keys, err := s.keys.list(ctx, in.Room)
		if err != nil {
			return nil, err
		}
		if !slices.ContainsFunc(keys, func(k room.BroadcastKey) bool { return k.ID == in.Key && !k.IsLink() }) {
			return nil, wire.NotFound("stream key not found")
		}
		if err := s.keys.change(ctx, in.Room, c.Seat, room.BroadcastChange{RemoveKey: in.Key}); err != nil {
			return nil, err
		}
		s.journal.Write(c.QuotaKey.Network, "stream key revoked", "room", in.Room, "by", c.User.ID, "key", in.Key)
		return s.settingsOf(ctx, c, in.Room)
	}, nil
}

type setListenLinkParams struct {
	// The room's name.
	Room string `json:"room"`
	// False revokes the link and disconnects its listeners. Switching it on again creates a new one.
	Enabled bool `json:"enabled"`
	// Whether the listen page names who is speaking. If absent, it stays as it is; a new link names nobody.
	ShowSpeakers *bool `json:"showSpeakers,omitempty"`
	// With `enabled`, true disconnects the link's listeners but keeps its token, and false resumes. If absent, it stays as
	// it is, also when a suspended link is replaced.
	Paused *bool `json:"paused,omitempty"`
}

// Escalation implements [caller.Escalating].
func (in setListenLinkParams) Escalation(caller.Caller) policy.Action {
	if in.Enabled {
		return policy.Broadcast
	}
	return ""
}

// setListenLink switches the room's public listen link on or off, or pauses it, and notifies all participants. The link
// works while its creator could create it, and until they change their password.
func (s *Service) setListenLink(
	ctx context.Context, c caller.Caller, in setListenLinkParams,
) (caller.Continuation, error) {
	if err := s.checkChange(c, in.Room); err != nil {
		return nil, err
	}
	return func() (_ any, err error) {
		if in.Enabled {
			err = s.enableLink(ctx, c, in)
		} else {
			err = s.keys.change(ctx, in.Room, c.Seat, room.BroadcastChange{RemoveKey: room.ListenLinkID})
		}
		if err != nil {
			return nil, err
		}
		s.journal.Write(c.QuotaKey.Network, "listen link changed", "room", in.Room, "by", c.User.ID,
			"enabled", in.Enabled, "paused", in.Paused != nil && *in.Paused)
		return s.settingsOf(ctx, c, in.Room)
	}, nil
}

// enableLink gives a room a listen link, unless it has one that works, and applies the link's settings.
func (s *Service) enableLink(ctx context.Context, c caller.Caller, in setListenLinkParams) error {
	keys, err := s.keys.list(ctx, in.Room)
	if err != nil {
		return err
	}
	link, found := room.LinkAmong(keys)
	works := found && s.works(link, in.Room)
	changesSpeakers := in.ShowSpeakers != nil && *in.ShowSpeakers != (works && link.ShowSpeakers)
	if changesSpeakers && *in.ShowSpeakers && !s.allNodesServe(ctx, kindHealth) {
		return wire.Unavailable("speakers cannot be shown while a node is unreachable or of an earlier release")
	}
	paused := *cmp.Or(in.Paused, &link.Paused)
	change := func(wanted bool, change room.BroadcastChange) {
		if wanted && err == nil {
			err = s.keys.change(ctx, in.Room, c.Seat, change)
		}
	}
	change(found && !works, room.BroadcastChange{RemoveKey: room.ListenLinkID})
	// Adding has no effect on a link that exists, but covers one that this node has yet to see removed.
	if err == nil && (!works || !changesSpeakers && in.Paused == nil) {
		err = s.addKey(ctx, c, in.Room, room.BroadcastKey{
			ID: room.ListenLinkID, Secret: listenLinkPrefix + identity.NewID(), CreatedAt: time.Now(),
			Issuer: c.ActingFor(in.Room), Paused: paused,
		})
	}
	// Pausing comes first and resuming last, so that listeners never get more than the caller has allowed.
	change(in.Paused != nil && paused, room.BroadcastChange{Paused: in.Paused})
	change(changesSpeakers, room.BroadcastChange{ShowSpeakers: in.ShowSpeakers})
	change(in.Paused != nil && !paused, room.BroadcastChange{Paused: in.Paused})
	return err
}
