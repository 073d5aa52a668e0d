package live

import (
	"bytes"
	"context"
	"errors"
	"slices"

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

const errOlderNode = ConflictError("the link cannot be changed while a node of an earlier release serves this room")

// ChangeKey replaces the key of the session's room, see [room.Room.ChangeKey].
func (s *Seat) ChangeKey(ctx context.Context, q room.KeyChangeRequest) error {
	err := s.execute(ctx, replica.Command{Kind: replica.ChangeKey, KeyChange: &q}, nil)
	// An older owner names the kind of command that it does not know.
	if refused, ok := errors.AsType[RefusedError](err); ok && bytes.Contains(refused, []byte(replica.ChangeKey)) {
		return errOlderNode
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

// lostKey reports whether a participant of a diverged replica has a key that the room has replaced.
func (r *liveRoom) lostKey(diverged *replica.Diverged, participant string) bool {
	return slices.ContainsFunc(diverged.Members, func(d replica.DivergedMember) bool {
		_, changed := errors.AsType[room.KeyChangedError](r.replica.Room().CheckKey(d.Member.KeyID))
		return changed && d.Member.Participant.ID == participant
	})
}

// Encrypted reports whether a room, on any node, is end-to-end encrypted.
func (rs *Rooms) Encrypted(ctx context.Context, name string) bool {
	return rs.queryRoster(ctx, rosterRequest{Room: name}).Encrypted
}
