package recording

import (
	"context"
	"errors"
	"time"

	"hubbub/api/wire"
	"hubbub/internal/storage"
	"hubbub/service/media/recording/recorddb"
)

const (
	// postingTimeout is how long Forget waits for a recording that is being finalized.
	postingTimeout = 8 * time.Second
	postingPoll    = 100 * time.Millisecond
)

// Forget removes a user whose account is being deleted from all recordings that are not posted yet.
// Those that the user started are discarded, and their writers stop them at their next write. The
// others lose the user's tracks. Call it before the user's posts and files are deleted: when it
// returns nil, no recording is posted in the user's name any more.
func (ctl *Control) Forget(ctx context.Context, user string) error {
	deadline := time.Now().Add(postingTimeout)
	for {
		posting, err := ctl.forgetOnce(ctx, user)
		if err != nil || !posting {
			return err
		}
		if time.Now().After(deadline) {
			return wire.Unavailable("a recording that this account started is being posted: retry in a moment")
		}
		select {
		case <-time.After(postingPoll):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// forgetOnce reports whether a node is posting one of the user's recordings.
func (ctl *Control) forgetOnce(ctx context.Context, user string) (posting bool, err error) {
	var started []recorddb.Recording
	err = ctl.DB.Write(ctx, func(q storage.Querier) (err error) {
		if err = recorddb.Exclude(ctx, q, user); err == nil {
			started, err = recorddb.StartedBy(ctx, q, user)
		}
		return err
	})
	for _, found := range started {
		if err != nil {
			break
		}
		var claimed bool
		err = ctl.DB.Write(ctx, func(q storage.Querier) (err error) {
			now := time.Now()
			if claimed, err = recorddb.Claim(ctx, q, found.ID, now, now.Add(-claimTTL)); err != nil || !claimed {
				return err
			}
			return remove(ctx, q, found)
		})
		if err == nil && claimed {
			ctl.Rooms.StopRecording(found.Room, found.ID)
			ctl.Log.Info("recording discarded", "room", found.Room, "recording", found.ID, "reason", "account deleted")
		}
		posting = posting || !claimed
	}
	return posting, err
}

// errNotRetained is why a recording is discarded with its room's messages.
var errNotRetained = errors.New("the room was removed or retains no messages")

// discard deletes a recording, and its file unless a message references it.
func (r *Recordings) discard(ctx context.Context, of recorddb.Recording, reason error) error {
	if err := r.Files.Remove(ctx, of.Owner.ID, of.ID); err != nil {
		return err
	}
	if err := r.forget(ctx, of); err != nil {
		return err
	}
	r.Log.Info("recording discarded", "room", of.Room, "recording", of.ID, "reason", reason)
	return nil
}
