package main

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestFormats(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		format func(int64) string
		value  int64
		want   string
	}{
		{formatCount, 999, "999"},
		{formatCount, 1000, "1,000"},
		{formatCount, 200_000, "200,000"},
		{formatCount, 2_000_000_000, "2,000,000,000"},
		{formatBytes, 1, "1 byte"},
		{formatBytes, 1460, "1,460 bytes"},
		{formatBytes, 1536 << 10, "1,536 KiB"},
		{formatBytes, 1 << 20, "1 MiB"},
		{formatBytes, 4 << 30, "4 GiB"},
		{formatDuration, int64(2500 * time.Millisecond), "2.5 s"},
		{formatDuration, int64(70 * time.Second), "70 s"},
		{formatDuration, int64(time.Minute), "1 minute"},
		{formatDuration, int64(36 * time.Hour), "36 hours"},
		{formatDuration, int64(24 * time.Hour), "1 day"},
		{formatDuration, int64(3650 * 24 * time.Hour), "3,650 days"},
		{formatMillis, 30 * 60_000, "30 minutes"},
		{formatPerSecond, 5000, "5,000/s"},
		{formatInterval, int64(200 * time.Millisecond), "5/s"},
		{formatInterval, int64(300 * time.Millisecond), "one per 0.3 s"},
		{formatInterval, int64(time.Second), "1/s"},
		{formatInterval, int64(10 * time.Second), "one per 10 s"},
		{formatInterval, int64(time.Minute), "one per minute"},
	} {
		assert.Equal(t, c.want, c.format(c.value))
	}
}
