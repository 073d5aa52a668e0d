package files

import (
	"bytes"
	"image"
	"image/jpeg"
	"net/netip"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/api/caller"
	"hubbub/internal/imaging"
	"hubbub/internal/quota"
	"hubbub/internal/storage/blob"
	"hubbub/service/chat/files/filedb"
)

func TestThumbnailRateLimit(t *testing.T) {
	t.Parallel()
	blobs, err := blob.OpenFolder(t.TempDir())
	require.NoError(t, err)
	f := &Files{
		cfg: Config{
			Store:      &filedb.Store{Config: filedb.Config{Blobs: blobs}},
			ImageQueue: quota.NewFairQueue(1, 10),
		},
		pixels: quota.NewNetworkLimiter(time.Second/megapixelsPerSecond, megapixelBurst),
	}
	file, err := blobs.Create()
	require.NoError(t, err)
	defer blob.Discard(file)
	var photo bytes.Buffer
	require.NoError(t, jpeg.Encode(&photo, image.NewGray(image.Rect(0, 0, 1000, 1000)), nil))
	info, err := imaging.Strip(file, bytes.NewReader(photo.Bytes()))
	require.NoError(t, err)
	now := time.Now()
	preview := func(address string) bool {
		t.Helper()
		from := caller.Caller{Received: now, QuotaKey: quota.Key{Network: quota.Network(netip.MustParseAddr(address))}}
		small, err := f.thumbnail(t.Context(), from, &filedb.Upload{File: filedb.File{Size: int64(photo.Len())}}, file,
			info)
		require.NoError(t, err)
		if small != nil {
			blob.Discard(small)
		}
		return small != nil
	}
	require.True(t, preview("192.0.2.66"))
	for f.pixels.AdmitAmount(now, quota.Network(netip.MustParseAddr("192.0.2.66")), 1) == 0 { // exhaust the limit
	}
	require.False(t, preview("192.0.2.66"))
	require.True(t, preview("192.0.2.1"))
}
