package caption

import (
	"context"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/assert"

	"hubbub/api/caller"
	"hubbub/room"
	"hubbub/room/live"
)

// fakeSeat is a session in a room whose captions are wanted or not.
type fakeSeat struct {
	caller.Seat

	room   string
	wanted bool
}

func (s fakeSeat) Room() string            { return s.room }
func (s fakeSeat) Captions() room.Captions { return room.Captions{Wanted: s.wanted} }

func (fakeSeat) WatchCaptions(bool, live.Permit) (func(context.Context) error, error) {
	return func(context.Context) error { return nil }, nil
}

func (fakeSeat) SendCaption(func(room.Participant, *room.Room) (live.Caption, error)) error {
	return nil
}

func TestOnlyStartingCaptionsIsRateLimited(t *testing.T) {
	t.Parallel()
	const attempts = 2 * startBurst
	for name, tc := range map[string]struct {
		seat    fakeSeat
		enabled bool
		want    int
	}{
		"first viewer":   {fakeSeat{room: "tea"}, true, startBurst},
		"further viewer": {fakeSeat{room: "tea", wanted: true}, true, attempts},
		"turning off":    {fakeSeat{room: "tea"}, false, attempts},
		"in a call":      {fakeSeat{room: room.CallPrefix + "1"}, true, startBurst},
	} {
		s := New(t.Context(), Config{
			Metrics: prometheus.NewRegistry(), SeatOf: func(caller.Seat) Seat { return tc.seat },
		})
		c, accepted := caller.Caller{Seat: tc.seat, Received: time.Now()}, 0
		for range attempts {
			if _, err := s.captions(t.Context(), c, captionsParams{Enabled: tc.enabled}); err == nil {
				accepted++
			}
		}
		assert.Equal(t, tc.want, accepted, name)
	}
}

func TestNoTranscriberWithoutSpeechToText(t *testing.T) {
	t.Parallel()
	assert.Nil(t, New(t.Context(), Config{Metrics: prometheus.NewRegistry()}).Transcriber())
}
