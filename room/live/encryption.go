package live

import (
	"context"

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

// Encrypted reports whether a room, on any node, is end-to-end encrypted.
func (rs *Rooms) Encrypted(ctx context.Context, name string) bool {
	return rs.queryRoster(ctx, rosterRequest{Room: name}).Encrypted
}
