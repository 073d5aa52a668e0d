package signaling

import (
	"context"

	"hubbub/api/caller"
	"hubbub/api/wire"
	"hubbub/room"
)

// checkEncryption validates the end-to-end encryption params of a join.
func (c *request) checkEncryption(in joinParams) *wire.Error {
	switch {
	case in.KeyID == "" && in.KeyPackage == "":
		return nil
	case room.IsCall(in.Room) && in.KeyID != "":
		return wire.Invalid("keyId is for rooms: a call needs only keyPackage")
	case room.IsCall(in.Room):
		return caller.CheckOpaque("keyPackage", in.KeyPackage, caller.MaxKeyPackage)
	case c.server.cfg.NoEncryptedRooms:
		return wire.Forbidden("the operator has turned off end-to-end encrypted rooms on this server").
			WithEncryption(wire.EncryptionForbidden)
	}
	if err := caller.CheckOpaque("keyId", in.KeyID, caller.MaxKeyID); err != nil {
		return err
	}
	if c.server.cfg.Catalog.IsPersistent(in.Room) {
		return wire.Conflict("persistent rooms are not end-to-end encrypted").WithEncryption(wire.NotEncrypted)
	}
	if in.Room == room.DefaultName {
		return wire.Conflict("the default room is not end-to-end encrypted").WithEncryption(wire.NotEncrypted)
	}
	return caller.CheckOpaque("keyPackage", in.KeyPackage, caller.MaxKeyPackage)
}

// checkKeyPackage validates a new key package of the caller. Only in a call may it be empty.
func (c *request) checkKeyPackage(keyPackage string) *wire.Error {
	switch inCall := room.IsCall(c.session.seat.Room()); {
	case inCall && keyPackage == "":
		return nil
	case !inCall && !c.session.seat.Encrypted():
		return wire.Conflict("keyPackage needs a call or an encrypted room").WithEncryption(wire.NotEncrypted)
	}
	return caller.CheckOpaque("keyPackage", keyPackage, caller.MaxKeyPackage)
}

type rotateKeysParams struct {
	// One more than the room's `keys.epoch`, or 1.
	Epoch int `json:"epoch"`
	// The epoch's secret, encrypted for each participant.
	Commit string `json:"commit"`
}

// rotateKeys starts the next key epoch of an end-to-end encrypted room. Of concurrent calls for one epoch, all but the
// first are 409.
func rotateKeys(ctx context.Context, c *request, in rotateKeysParams) (any, error) {
	if err := caller.CheckOpaque("commit", in.Commit, caller.MaxCommit); err != nil {
		return nil, err
	}
	return struct{}{}, c.session.seat.RotateKeys(ctx, room.Keys{Epoch: in.Epoch, Commit: in.Commit})
}
