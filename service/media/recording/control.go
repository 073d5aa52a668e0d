package recording

import (
	"cmp"
	"context"
	"log/slog"

	"hubbub/api/caller"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/internal/storage"
)

// Control is the part of the feature that works while recording is switched off: another node may be recording a room,
// and an earlier run may have left unposted recordings. It is safe for concurrent use.
type Control struct {
	// SeatOf returns the same seat with the methods of [Seat].
	SeatOf func(caller.Seat) Seat

	DB      *storage.DB // only Forget needs it
	Rooms   Rooms
	Catalog Catalog
	// Recordings is nil if this node does not record. Requests to start a recording then fail.
	Recordings *Recordings
	Log        *slog.Logger
}

type recordParams struct {
	// A room that the caller moderates without being in it. By default, the current room.
	Room string `json:"room,omitempty"`
	// False stops the recording.
	Recording bool `json:"recording"`
	// Also transcribe the recording, once it is posted. It needs a server with `transcribes`, whose `transcription`
	// setting includes the caller.
	Transcript bool `json:"transcript,omitempty"`
}

// Escalation implements [caller.Escalating].
func (in recordParams) Escalation(caller.Caller) policy.Action {
	if in.Recording {
		return policy.Record
	}
	return ""
}

// record starts or stops recording the caller's persistent room and notifies all participants. The finished recording
// is posted to the room's conversation. Allowed for hosts, tokens with `admin`, and users whom the hosts permit to
// record.
func (ctl *Control) record(ctx context.Context, c caller.Caller, in recordParams) (caller.Continuation, error) {
	if on := (caller.Target{Room: in.Room}); in.Recording && in.Transcript {
		if err := cmp.Or(c.May(policy.Transcribe, on), c.May(policy.UseSpeechService, on)); err != nil {
			return nil, err
		}
	}
	if in.Room != "" && in.Room != c.Seat.Room() {
		return ctl.recordFromOutside(ctx, c, in)
	}
	if c.Seat.Encrypted() {
		return nil, caller.NeedsPlaintext("recording")
	}
	return ctl.switchRecording(ctx, c, ctl.SeatOf(c.Seat), in)
}

// switchRecording starts or stops a recording for a caller who may do so.
func (ctl *Control) switchRecording(
	ctx context.Context, c caller.Caller, seat Seat, in recordParams,
) (caller.Continuation, error) {
	if !in.Recording {
		running := seat.Recording()
		return func() (any, error) { return struct{}{}, seat.StopRecording(ctx, running.ID) }, nil
	}
	if ctl.Recordings == nil {
		return nil, wire.Unavailable("recording is disabled on this server")
	}
	return ctl.Recordings.start(ctx, c, seat, in)
}
