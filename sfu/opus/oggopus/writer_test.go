package oggopus_test

import (
	"bytes"
	"errors"
	"io"
	"testing"

	"github.com/pion/webrtc/v4/pkg/media/oggreader"
	"github.com/stretchr/testify/require"

	"hubbub/sfu/opus"
	"hubbub/sfu/opus/oggopus"
)

// played holds a file's packets and their positions.
type played struct {
	at     int64
	packet string
}

// read returns a file's packets and duration. pion's reader verifies the page checksums.
func read(t *testing.T, file []byte) (packets []played, length int64) {
	t.Helper()
	r, head, err := oggreader.NewWith(bytes.NewReader(file))
	require.NoError(t, err)
	require.EqualValues(t, 2, head.Channels)
	const fixed = 27 // bytes, before the lengths of segments
	rest := file[fixed+1+19:]
	for {
		body, page, err := r.ParseNextPage()
		if errors.Is(err, io.EOF) {
			return packets, length
		}
		require.NoError(t, err)
		segments := rest[fixed:][:rest[fixed-1]]
		rest = rest[fixed+len(segments)+len(body):]
		size := 0
		for _, n := range segments {
			if size += int(n); n == 255 {
				continue
			}
			packet := body[:size]
			body, size = body[size:], 0
			if page.GranulePosition == 0 {
				require.Contains(t, string(packet), "ARTIST=Ada")
				continue
			}
			parsed, ok := opus.Parse(packet)
			require.True(t, ok)
			packets = append(packets, played{length, string(packet)})
			length += int64(parsed.Duration())
		}
		require.EqualValues(t, length, page.GranulePosition)
	}
}

func TestPacketPositions(t *testing.T) {
	t.Parallel()
	const ms = oggopus.Rate / 1000
	var file bytes.Buffer
	w := oggopus.NewWriter(&file, 7, oggopus.Tag{Name: "ARTIST", Value: "Ada"})
	write := func(at int64, word string) {
		require.NoError(t, w.Write(at, []byte("\x78"+word))) // hybrid, 20 ms
	}
	write(1000*ms, "one")
	write(1020*ms, "two")
	write(1080*ms, "after two lost ones")
	write(1097*ms, "early")
	write(90_000*ms+5, "much later")
	write(89_000*ms, "from long ago")
	require.ErrorIs(t, w.Write(90_020*ms, nil), oggopus.ErrMalformed)
	require.NoError(t, w.Close(100_000*ms))

	packets, length := read(t, file.Bytes())
	require.EqualValues(t, 100_000*ms, length)
	var heard []played
	lost := 0
	for _, p := range packets {
		if len(p.packet) == 1 {
			lost++
		}
		if p.packet[0] == 0x78 && len(p.packet) > 1 {
			heard = append(heard, played{p.at / ms, p.packet[1:]})
		}
	}
	require.Equal(t, []played{
		{1000, "one"}, {1020, "two"}, {1080, "after two lost ones"}, {1100, "early"}, {90_000, "much later"},
	}, heard)
	require.Equal(t, 2, lost)
	require.Less(t, file.Len(), 17_000, "silence takes too much space")
}

func TestLongPacketsFitInPages(t *testing.T) {
	t.Parallel()
	var file bytes.Buffer
	w := oggopus.NewWriter(&file, 7, oggopus.Tag{Name: "ARTIST", Value: "Ada"})
	var write []played
	for i := range int64(120) {
		packet := "\x78" + string(bytes.Repeat([]byte{byte(i)}, int(i*10)))
		write = append(write, played{i * 960, packet})
		require.NoError(t, w.Write(i*960, []byte(packet)))
	}
	require.NoError(t, w.Close(0))
	packets, _ := read(t, file.Bytes())
	require.Equal(t, write, packets)
}
