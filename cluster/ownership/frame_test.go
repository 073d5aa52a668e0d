package ownership

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"hubbub/cluster/node"
)

type item struct {
	claim Claim
	ttl   time.Duration
}

func read(b []byte) (items []item, err error) {
	err = ReadFrame(b, func(c Claim, ttl time.Duration) { items = append(items, item{c, ttl}) })
	return items, err
}

func TestFrameRoundTrip(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		items := rapid.SliceOf(rapid.Custom(func(t *rapid.T) item {
			i := item{claim: Claim{
				Room: rapid.StringN(1, 64, MaxRoom).Draw(t, "room"),
				Owner: node.Process{
					Name: rapid.StringN(1, 40, MaxOwner).Draw(t, "owner"),
					Boot: rapid.StringN(1, 16, MaxBoot).Draw(t, "boot"),
				},
				Epoch:    rapid.Uint64Range(1, MaxEpoch).Draw(t, "epoch"),
				Released: rapid.Bool().Draw(t, "released"),
			}}
			if rapid.Bool().Draw(t, "fading") {
				i.ttl = time.Duration(rapid.IntRange(1, 60).Draw(t, "left")) * time.Second
			}
			return i
		})).Draw(t, "items")
		var f Frame
		for _, i := range items {
			f.Add(i.claim, i.ttl)
		}
		b := f.Bytes()
		require.True(t, len(b) <= f.Size() && f.Len() == len(items), "%d bytes, declared as %d", len(b), f.Size())
		got, err := read(b)
		require.NoError(t, err)
		require.True(t, slices.Equal(got, items), "%v instead of %v", got, items)
	})
}

// Owner names are deduplicated.
func TestManyClaimsFitInOneBroadcast(t *testing.T) {
	var f Frame
	for i := 0; f.Size() < 1200; i++ {
		f.Add(nth(i%3*16), 0)
	}
	assert.GreaterOrEqual(t, f.Len(), 40)
}

func TestMalformedFrames(t *testing.T) {
	frame := func(room string, epoch uint64) []byte {
		var f Frame
		f.Add(Claim{Room: room, Owner: node.Process{Name: "ana", Boot: "1"}, Epoch: epoch, Released: true}, time.Second)
		return f.Bytes()
	}
	whole := frame("a", 1)
	cases := map[string][]byte{
		"empty": nil, "other version": append([]byte{2}, whole[1:]...), "cut": whole[:len(whole)-1],
		"more":        append(slices.Clone(whole), 0),
		"many owners": {1, 0xff, 0xff, 0xff, 0xff, 0x0f}, "long name": frame(strings.Repeat("x", MaxRoom+1), 1),
		"no epoch": frame("a", 0), "unknown owner": {1, 0, 0, 4, 1, 'a'},
	}
	for name, b := range cases {
		_, err := read(b)
		assert.ErrorIs(t, err, ErrFrame, name)
	}
}

// FuzzReadFrame looks for bytes that crash, that yield claims which are not valid, or that do not
// survive a round trip.
func FuzzReadFrame(f *testing.F) {
	var frame Frame
	f.Add(frame.Bytes())
	frame.Add(nth(1), 0)
	frame.Add(Claim{Room: "a", Owner: node.Process{Name: "ana", Boot: "1"}, Epoch: 7, Released: true}, 20*time.Second)
	f.Add(frame.Bytes())
	f.Fuzz(func(t *testing.T, b []byte) {
		items, err := read(b)
		require.True(t, err == nil || errors.Is(err, ErrFrame), "%v", err)
		var again Frame
		for _, i := range items {
			require.True(t, i.claim.Valid(), "%+v", i.claim)
			again.Add(i.claim, i.ttl)
		}
		back, err := read(again.Bytes())
		require.True(t, err == nil && slices.Equal(back, items), "%v decoded as %v: %v", items, back, err)
	})
}
