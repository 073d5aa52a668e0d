package encoding

import (
	"bytes"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestHistory(t *testing.T) {
	var released []string
	h := NewHistory(4, func(p string) { released = append(released, p) })
	put := func(number uint16, packet string) { h.Put(Out{Number: number, Timestamp: 7}, packet) }
	expect := func(now time.Duration, number uint16, want string) {
		t.Helper()
		out, packet, ok := h.Get(now, number, 50*time.Millisecond)
		assert.True(t, packet == want && ok == (want != "") && (!ok || out.Number == number && out.Timestamp == 7),
			"packet %d at %v is %q, %v, want %q", number, now, packet, ok, want)
	}
	put(65534, "a")
	put(65535, "b")
	put(1, "d")
	put(0, "c") // late
	expect(0, 65534, "a")
	expect(0, 0, "c")
	expect(0, 2, "")
	expect(49*time.Millisecond, 0, "")
	expect(50*time.Millisecond, 0, "c")
	expect(51*time.Millisecond, 0, "")

	put(2, "e")
	expect(time.Second, 65534, "")
	expect(time.Second, 2, "e")
	put(65534, "too late")
	expect(2*time.Second, 2, "e")
	assert.Equal(t, []string{"a", "too late"}, released)

	h.Clear()
	expect(3*time.Second, 2, "")
	h.Clear()
	assert.Len(t, released, 6, "released")
}

func TestHistoryGrowsOnlyForPacketsThatItKeeps(t *testing.T) {
	h := NewHistory[uint16](512, nil)
	for n := uint16(65000); n != 1000; n++ {
		h.Put(Out{Number: n}, n)
		h.Release(n-16, func(uint16) bool { return true })
	}
	assert.Len(t, h.entries, initialHistory)
	for n := uint16(1000); n < 2000; n++ {
		h.Put(Out{Number: n}, n)
	}
	for n := uint16(1000); n < 2000; n++ {
		_, packet, ok := h.Get(0, n, 0)
		assert.Equal(t, n >= 2000-512, ok && packet == n, "packet %d", n)
	}
}

func TestHistoryRequiresPowerOfTwo(t *testing.T) {
	for _, size := range []int{-1, 0, 3, 1 << 16} {
		assert.Panics(t, func() { NewHistory[int](size, nil) }, "a History of %d", size)
	}
}

// FuzzRTX checks that RTX encapsulation round-trips in both directions.
func FuzzRTX(f *testing.F) {
	f.Add([]byte{0x12, 0x34, 0x56})
	f.Add([]byte{0x12, 0x34})
	f.Add([]byte{0})
	f.Add([]byte{})
	f.Fuzz(func(t *testing.T, payload []byte) {
		original, media, ok := DecapsulateRTX(payload)
		require.Equal(t, len(payload) > rtxHeader, ok, "%x: a packet without media is padding", payload)
		if !ok {
			return
		}
		require.Equal(t, payload[rtxHeader:], media)
		again := (Out{Number: original}).AppendPayload(AppendRTX(nil, original), media)
		require.True(t, bytes.Equal(again, payload), "%x became %x", payload, again)
	})
}
