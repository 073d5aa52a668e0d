package broadcast

import (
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
}

func streamKeyOf(k room.BroadcastKey) streamKeyObject {
	return streamKeyObject{ID: k.ID, Name: k.Name, User: streamUserPrefix + k.ID, CreatedAt: k.CreatedAt.UnixMilli()}
}

// settingsResult is a BroadcastSettings of the protocol: the stream keys and the listen link of a room.
type settingsResult struct {
	// Oldest first.
	StreamKeys []streamKeyObject `json:"streamKeys"`
	// The token of the public listen link; absent while it is off.
	ListenToken string `json:"listenToken,omitempty"`
}

func (s *Service) settingsOf(ctx context.Context, name string) (any, error) {
	keys, err := s.keys.list(ctx, name)
	if err != nil {
		return nil, err
	}
	result := settingsResult{StreamKeys: []streamKeyObject{}}
	for _, k := range keys {
		if k.IsLink() {
			result.ListenToken = k.Secret
		} else {
			result.StreamKeys = append(result.StreamKeys, streamKeyOf(k))
		}
	}
	return result, nil
}

// mayManage returns an error unless the caller is a host of the room. Only a persistent room can be managed from
// outside.
func (s *Service) mayManage(c caller.Caller, name string) error {
	if err := identity.CheckIdentifier("room", name); err != nil {
		return err
	}
	own, err := c.Seat.Participant()
	inside := err == nil && c.Seat.Room() == name && !room.IsCall(name)
	if inside && (own.Role == room.Host || c.Grants.Admin) || s.cfg.Catalog.MayModerate(name, c.Identity) {
		return nil
	}
	if c.Grants.Admin {
		return wire.Conflict("an ephemeral room can only be broadcast from inside: join it first")
	}
	return wire.Forbidden("only hosts can broadcast this room")
}

// mayOpen is mayManage for changes that give access.
func (s *Service) mayOpen(c caller.Caller, name string) error {
	if err := s.mayManage(c, name); err != nil {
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

// settings returns a room's stream keys and listen link. Allowed for its hosts and tokens with `admin`, who must be in
// the room unless it is persistent.
func (s *Service) settings(
	ctx context.Context, c caller.Caller, in broadcastSettingsParams,
) (caller.Continuation, error) {
	if err := s.mayManage(c, in.Room); err != nil {
		return nil, err
	}
	return func() (any, error) { return s.settingsOf(ctx, in.Room) }, nil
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

// createStreamKey creates a key with which an encoder can stream into the room by WHIP. A room has up to 10.
func (s *Service) createStreamKey(
	ctx context.Context, c caller.Caller, in createStreamKeyParams,
) (caller.Continuation, error) {
	if err := identity.CheckName(in.Name); err != nil {
		return nil, err
	}
	if err := s.mayOpen(c, in.Room); err != nil {
		return nil, err
	}
	token := streamKeyPrefix + identity.NewID()
	k := room.BroadcastKey{ID: identity.NewID(), Name: in.Name, Secret: hashOf(token), CreatedAt: time.Now()}
	return func() (any, error) {
		if err := s.addKey(ctx, c, in.Room, k); err != nil {
			return nil, err
		}
		s.journal.Write(c.QuotaKey.Network, "stream key created", "room", in.Room, "by", c.User.ID, "key", k.ID)
		return streamKeyResult{Key: streamKeyOf(k), Token: token}, nil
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
	if err := s.mayManage(c, in.Room); err != nil {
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
		return s.settingsOf(ctx, in.Room)
	}, nil
}

type setListenLinkParams struct {
	// The room's name.
	Room string `json:"room"`
	// False revokes the link and disconnects its listeners. Switching it on again creates a new one.
	Enabled bool `json:"enabled"`
}

// Escalation implements [caller.Escalating].
func (in setListenLinkParams) Escalation(caller.Caller) policy.Action {
	if in.Enabled {
		return policy.Broadcast
	}
	return ""
}

// setListenLink switches the room's public listen link on or off, and notifies all participants.
func (s *Service) setListenLink(
	ctx context.Context, c caller.Caller, in setListenLinkParams,
) (caller.Continuation, error) {
	if err := s.mayOpen(c, in.Room); err != nil {
		return nil, err
	}
	return func() (_ any, err error) {
		if in.Enabled {
			err = s.addKey(
				ctx,
				c,
				in.Room,
				room.BroadcastKey{
					ID:        room.ListenLinkID,
					Secret:    listenLinkPrefix + identity.NewID(),
					CreatedAt: time.Now(),
				},
			)
		} else {
			err = s.keys.change(ctx, in.Room, c.Seat, room.BroadcastChange{RemoveKey: room.ListenLinkID})
		}
		if err != nil {
			return nil, err
		}
		s.journal.Write(c.QuotaKey.Network, "listen link changed", "room", in.Room, "by", c.User.ID,
			"enabled", in.Enabled)
		return s.settingsOf(ctx, in.Room)
	}, nil
}
