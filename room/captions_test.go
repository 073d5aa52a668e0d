package room

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestCaptionStatusFollowsDemand(t *testing.T) {
	now := time.Unix(1, 0)
	r := New("stage", now, Config{})
	for _, step := range []struct {
		demand CaptionDemand
		want   Captions
		events int
	}{
		{CaptionDemand{Node: "a", Wanted: true}, Captions{Wanted: true}, 1},
		{CaptionDemand{Node: "b", Wanted: true, Engine: true}, Captions{Wanted: true, Transcribing: true}, 1},
		{CaptionDemand{Node: "b", Wanted: true, Engine: true}, Captions{Wanted: true, Transcribing: true}, 0},
		{CaptionDemand{Node: "a"}, Captions{Wanted: true, Transcribing: true}, 0},
		{CaptionDemand{Node: "b"}, Captions{}, 1},
	} {
		assert.Len(t, r.SetCaptionDemand(now, step.demand), step.events, step.demand)
		assert.Equal(t, step.demand, r.CaptionDemandOf(step.demand.Node))
		assert.Equal(t, step.want, Restore(r.Export(), Config{}).Info().Captions, step.demand)
	}
}

func TestEncryptedRoomIsNeverTranscribed(t *testing.T) {
	now := time.Unix(1, 0)
	r := New("stage", now, Config{NewID: func() string { return "p" }, NewCSRC: func() uint32 { return 1 }})
	r.SetCaptionDemand(now, CaptionDemand{Node: "a", Wanted: true, Engine: true})
	_, _, err := r.Join(now, JoinRequest{User: "ann", Role: Speaker, KeyID: "key"})
	require.NoError(t, err)
	assert.Equal(t, Captions{Wanted: true}, r.Captions())
}
