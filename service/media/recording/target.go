package recording

import (
	"context"
	"errors"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/room"
	"hubbub/room/live"
)

// target is the room that a request to record is about. [live.Seat] is that of a participant.
type target interface {
	Room() string
	Recording() room.Recording
	Record(ctx context.Context, r room.Recording) error
	StopRecording(ctx context.Context, id string) error
}

// outside is a target for a moderator who is not in the room.
type outside struct {
	rooms *live.Rooms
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
	if err := o.rooms.SetRecording(ctx, o.info.Name, room.Recording{ID: id}, false); !errors.Is(err, live.ErrEmptyRoom) {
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
func (r *Recordings) recordFromOutside(ctx context.Context, c caller.Caller, in recordParams) (caller.Continuation, error) {
	if err := identity.CheckIdentifier("room", in.Room); err != nil {
		return nil, err
	}
	if room.IsCall(in.Room) || !c.Grants.Admin && !r.Rooms.MayModerate(in.Room, c.Identity) {
		return nil, wire.Forbidden("only moderators of this room may do this without being in it")
	}
	return func() (any, error) {
		found, err := r.Live.Inspect(ctx, in.Room)
		if errors.Is(err, live.ErrEmptyRoom) && !in.Recording {
			return struct{}{}, nil
		}
		if err != nil {
			return nil, asEmpty(err)
		}
		rest, err := r.switchRecording(ctx, c, outside{r.Live, found.Info}, in)
		if err != nil {
			return nil, err
		}
		return rest()
	}, nil
}
