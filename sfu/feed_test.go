package sfu

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/sfu/codec"
	"hubbub/sfu/mix"
	"hubbub/test/helpers/tone"
)

func TestClipsAreNotMixedForParticipants(t *testing.T) {
	_, r := newFakeRoom(t, Config{})
	played := func(f *Feed) mix.Frame {
		m := mix.New(codec.NewDecoder)
		f.Supply(m, nil)
		return m.Next()
	}
	inside := r.openFeed(nil)
	assert.False(t, r.WantsClips())
	outside, closed := r.OpenFeed(), r.OpenFeed()
	assert.True(t, r.WantsClips())
	r.PlayClip("ada", 1, []float32{0.5})
	closed.Close()
	assert.Len(t, played(outside), 1)
	assert.Empty(t, played(inside), "they play the clip themselves")
	assert.Empty(t, played(closed))
}

func TestFeedCountsConcealedAndDiscardedAudio(t *testing.T) {
	s, r := newFakeRoom(t, Config{})
	ada, f, m := joinFake(t, s, r, "ada", 1, 1), r.OpenFeed(), mix.New(codec.NewDecoder)
	for n, packet := range tone.Packets(400) {
		switch n {
		case 10:
			ada.seq++
			ada.skip()
		case 20:
			ada.send([]byte{0xfb, 0, 0, 0}, 20, true) // no frames
		default:
			ada.send(packet, 20, true)
		}
		settle(s)
		f.Supply(m, nil)
		m.Next()
	}
	counters := &f.audio.Queue.Counters.Mixing
	require.EqualValues(t, 40*time.Millisecond, counters.Concealed.Load())
	require.EqualValues(t, 20*time.Millisecond, counters.Damaged.Load())
}
