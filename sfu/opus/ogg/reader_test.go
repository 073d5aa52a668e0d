package ogg_test

import (
	"bytes"
	"io"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/sfu/opus/ogg"
)

var page = ogg.Page{
	Flags:    ogg.Continued | ogg.Last,
	Granule:  1 << 40,
	Serial:   7,
	Sequence: 9,
	Segments: []byte{2, 0, 1},
	Body:     []byte("abc"),
}

func TestPageRoundTrip(t *testing.T) {
	r := ogg.NewReader(bytes.NewReader(slices.Concat(page.Encode(), []byte("ID3"), page.Encode(), []byte("Ogg"))))
	for range 2 {
		require.NoError(t, r.SkipToPage())
		got, err := r.Next()
		require.NoError(t, err)
		require.Equal(t, page, got)
		require.True(t, r.Intact())
		_, err = r.Next()
		require.ErrorIs(t, err, ogg.ErrNoPage)
	}
	require.ErrorIs(t, r.SkipToPage(), io.EOF)
}

func TestTruncatedPage(t *testing.T) {
	raw := page.Encode()
	_, err := ogg.NewReader(bytes.NewReader(nil)).Next()
	require.ErrorIs(t, err, io.EOF)
	for size := len("OggS"); size < len(raw); size++ {
		_, err := ogg.NewReader(bytes.NewReader(raw[:size])).Next()
		require.ErrorIs(t, err, io.ErrUnexpectedEOF, "%d bytes", size)
	}
}

func TestEveryFlippedBitIsDetected(t *testing.T) {
	for bit := range 8 * len(page.Encode()) {
		raw := page.Encode()
		raw[bit/8] ^= 1 << (bit % 8)
		r := ogg.NewReader(bytes.NewReader(raw))
		if _, err := r.Next(); err == nil {
			require.False(t, r.Intact(), "bit %d", bit)
		}
	}
}
