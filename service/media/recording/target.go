package recording

import (
	"context"
	"errors"

	"hubbub/api/caller"
	"hubbub/api/wire"
	"hubbub/room"
	"hubbub/room/live"
)

// Seat is what recording needs of the caller's seat. Methods with a context wait for the room's owner node or until it
// ends.
type Seat interface {
	// Room returns the name of the current room, or "".
	Room() string
	// Recording returns the room's active recording, or the zero value.
	Recording() room.Recording
	// Record starts a recording. Participants have been notified when it returns.
	Record(ctx context.Context, r room.Recording) error
	// StopRecording ends a recording. It does nothing if that has already ended.
	StopRecording(ctx context.Context, id string) error
}

// outside stands in for the Seat of a moderator who is not in the room.
type outside struct {
	rooms Rooms
	info  room.Info
}

func (o outside) Room() string              { return o.info.Name }
func (o outside) Recording() room.Recording { return o.info.Recording }

func (o outside) Record(ctx context.Context, r room.Recording) error {
	return asEmpty(o.rooms.SetRecording(ctx, o.info.Name, r, true))
}

func (o outside) StopRecording(ctx context.Context, id string) error {
	if id == "" {
		return nil
	}
	if err := o.rooms.SetRecording(
		ctx, o.info.Name, room.Recording{ID: id}, false,
	); !errors.Is(err, live.ErrEmptyRoom) {
		return err
	}
	return nil // it has ended with the room
}

func asEmpty(err error) error {
	if errors.Is(err, live.ErrEmptyRoom) {
		return wire.Conflict("nobody is in this room")
	}
	return err
}

// recordFromOutside serves `record` for a room that the caller is not in.
func (ctl *Control) recordFromOutside(
	ctx context.Context, c caller.Caller, in recordParams,
) (caller.Continuation, error) {
	return func() (any, error) {
		found, err := ctl.Rooms.Inspect(ctx, in.Room)
		if errors.Is(err, live.ErrEmptyRoom) && !in.Recording {
			return struct{}{}, outside{ctl.Rooms, found.Info}.StopRecording(ctx, found.Info.Recording.ID)
		}
		if err != nil {
			return nil, asEmpty(err)
		}
		continuation, err := ctl.switchRecording(ctx, c, outside{ctl.Rooms, found.Info}, in)
		if err != nil {
			return nil, err
		}
		return continuation()
	}, nil
}
