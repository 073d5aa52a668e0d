package signaling

import (
	"context"
	"slices"
	"time"

	"hubbub/api/wire"
	"hubbub/sfu"
)

const (
	maxWatched          = 100
	maxParticipantBytes = 64
	maxWatchedHeight    = 1 << 16
	// A session may call watch watchBurst times, and then once per watchInterval.
	watchBurst    = 30
	watchInterval = 200 * time.Millisecond
)

type watchParams struct {
	// The videos in order of priority, up to 100. An empty list means no video. Without a list, the server chooses.
	Videos []watchedVideo `json:"videos,omitempty"`
	// The IDs of up to 100 participants whose screen audio is not sent.
	MutedScreens []string `json:"mutedScreens,omitempty"`
}

// watchedVideo is a video that the client displays.
type watchedVideo struct {
	// The participant's ID. They need not have the video yet.
	Participant string `json:"participant"`
	Source      string `json:"source" enum:"camera,screen"`
	// The displayed height in device pixels. The server sends the smallest layer that about covers it; 0 means the best.
	MaxHeight int `json:"maxHeight,omitempty"`
}

// watch says which videos the client wants, how large and in what order. It replaces the previous list, and lasts until
// the session leaves the room.
func watch(_ context.Context, c *request, in watchParams) (any, error) {
	list, err := in.list()
	if err != nil {
		return nil, err
	}
	if !c.server.cfg.Unlimited {
		if wait := c.server.watchRate.Admit(time.Now(), c.session.id); wait > 0 {
			return nil, wire.RateLimited(wait)
		}
	}
	c.session.seat.Watch(list, in.MutedScreens)
	return struct{}{}, nil
}

func isNoID(participant string) bool {
	return participant == "" || len(participant) > maxParticipantBytes
}

// list validates the parameters and returns the videos, or nil if the client gave no list.
func (in watchParams) list() (list []sfu.Watch, err error) {
	if len(in.Videos) > maxWatched {
		return nil, wire.Invalid("videos has %d entries (limit %d)", len(in.Videos), maxWatched)
	}
	if len(in.MutedScreens) > maxWatched {
		return nil, wire.Invalid("mutedScreens has %d entries (limit %d)", len(in.MutedScreens), maxWatched)
	}
	if i := slices.IndexFunc(in.MutedScreens, isNoID); i >= 0 {
		return nil, wire.Invalid("mutedScreens[%d] must be a participant's ID", i)
	}
	if in.Videos != nil {
		list = make([]sfu.Watch, 0, len(in.Videos))
	}
	first := make(map[sfu.Watch]int, len(in.Videos))
	for i, v := range in.Videos {
		w := sfu.Watch{Participant: v.Participant, Source: sfu.Source(v.Source)}
		earlier, repeated := first[w]
		switch {
		case isNoID(v.Participant):
			return nil, wire.Invalid("videos[%d].participant must be a participant's ID", i)
		case v.MaxHeight < 0 || v.MaxHeight > maxWatchedHeight:
			return nil, wire.Invalid("videos[%d].maxHeight must be 0 to %d", i, maxWatchedHeight)
		case repeated:
			return nil, wire.Invalid("videos[%d] repeats videos[%d]", i, earlier)
		}
		first[w] = i
		w.MaxHeight = v.MaxHeight
		list = append(list, w)
	}
	return list, nil
}
