package live

import (
	"context"
	"errors"
	"fmt"

	"hubbub/internal/quota"
	"hubbub/room"
	"hubbub/room/replica"
)

// Encrypted reports whether the session is in an end-to-end encrypted room. It is false in calls, whose encryption
// is agreed by the two clients alone.
func (s *Seat) Encrypted() (encrypted bool) {
	_ = s.read(func(_ room.Participant, model *room.Room) { encrypted = model.Encrypted() }) // false outside a room
	return encrypted
}

// RotateKeys starts the next epoch of the session's room, see [room.Room.RotateKeys].
func (s *Seat) RotateKeys(ctx context.Context, keys room.Keys) error {
	return s.execute(ctx, replica.Command{Kind: replica.RotateKeys, Keys: &keys}, nil)
}

// RetiredKeys remembers replaced keys beyond the lifetime of their room, on all nodes.
type RetiredKeys interface {
	// Retire charges a key ID to its author. It may wait briefly for other nodes.
	Retire(ctx context.Context, room, keyID string, by quota.Key)
	// IsRetired is called with a lock held and must not block.
	IsRetired(room, keyID string) bool
}

func (rs *Rooms) isRetired(name, keyID string) bool {
	return keyID != "" && rs.cfg.RetiredKeys != nil && rs.cfg.RetiredKeys.IsRetired(name, keyID)
}

// checkRetired returns a [room.KeyChangedError] for a join with a retired key.
func (rs *Rooms) checkRetired(name string, model *room.Room, who room.JoinRequest) error {
	if !rs.isRetired(name, who.KeyID) {
		return nil
	}
	err := model.CheckKey(who.KeyID)
	if _, changed := errors.AsType[room.KeyChangedError](err); changed {
		return err // it may have the change to follow
	}
	if _, here := model.ByUser(who.User); here && err == nil {
		return nil // across a partition, the change may still be on its way to them
	}
	return room.KeyChangedError{}
}

// ChangeKey replaces the key of the session's room, see [room.Room.ChangeKey], and retires the old one.
func (s *Seat) ChangeKey(ctx context.Context, q room.KeyChangeRequest) error {
	m := s.current()
	if m == nil {
		return replica.ErrNotSeated
	}
	rs, name := m.room.rooms, m.room.name
	if rs.isRetired(name, q.NewKeyID) {
		return fmt.Errorf("%w: the room has had this key", room.ErrInvalid)
	}
	ctx = context.WithoutCancel(ctx) // the change applies even if its author has gone
	err := s.execute(ctx, replica.Command{Kind: replica.ChangeKey, KeyChange: &q}, nil)
	if err == nil && rs.cfg.RetiredKeys != nil {
		rs.cfg.RetiredKeys.Retire(ctx, name, q.KeyID, s.client.QuotaKey())
	}
	return err
}

// KeyHolder is a Client that can be in an encrypted room.
type KeyHolder interface {
	// KeyChanged closes the connection because the room has a new key that is not for this client.
	KeyChanged()
}

func endForKeyChange(c Client) {
	if holder, ok := c.(KeyHolder); ok {
		holder.KeyChanged()
	} else {
		c.Removed()
	}
}

// Encrypted reports whether a room, on any node, is known to be end-to-end encrypted. It serves early refusals: the
// room itself admits nobody without the key.
func (rs *Rooms) Encrypted(ctx context.Context, name string) bool {
	a, _ := rs.queryRoster(ctx, rosterRequest{Room: name})
	return a.Encrypted
}
