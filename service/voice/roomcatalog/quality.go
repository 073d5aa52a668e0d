package roomcatalog

import (
	"context"

	"hubbub/api/caller"
	"hubbub/api/wire"
	"hubbub/room"
)

// CheckQuality returns a protocol error if an audio bitrate cap is out of range.
func (r *Editor) CheckQuality(quality int) error {
	most := room.MaxQuality
	if r.cfg.Quality != 0 {
		most = min(most, r.cfg.Quality)
	}
	if quality != 0 && (quality < room.MinQuality || quality > most) {
		return wire.Invalid("quality is %d, must be 0 or between %d and %d", quality, room.MinQuality, most)
	}
	return nil
}

// SetQuality changes a persistent room's audio bitrate cap, as change_room does.
func (r *Editor) SetQuality(
	ctx context.Context, c caller.Caller, name string, quality int,
) (caller.Continuation, error) {
	return r.changeSettings(ctx, c, name, settingsParams{Quality: &quality})
}

// changeSettings is change_room without a result.
func (r *Editor) changeSettings(
	ctx context.Context, c caller.Caller, name string, in settingsParams,
) (caller.Continuation, error) {
	change, err := r.changeRoom(ctx, c, changeRoomParams{Room: name, settingsParams: in})
	if err != nil {
		return nil, err
	}
	return func() (any, error) {
		_, err := change()
		return struct{}{}, err
	}, nil
}
