package geotag

import (
	"encoding/binary"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestSearchErasesLocationInCorruptFile(t *testing.T) {
	t.Parallel()
	for name, before := range map[string]string{
		"at its beginning":          "",
		"after a JPEG's":            "\xff\xd8\xff\xe1\x00\x07Exif\x00\x00",
		"across a block boundary":   strings.Repeat("x", scanBlockSize-3),
		"in another block":          strings.Repeat("x", 3*scanBlockSize+5),
		"after an unterminated XMP": "<x:xmpmeta>" + secret + strings.Repeat("y", longestXMP),
	} {
		for _, content := range []string{
			tiff(binary.LittleEndian, "II\x2a\x00"),
			tiff(binary.BigEndian, "MM\x00\x2a"),
			"<x:xmpmeta xmlns>" + secret + "</x:xmpmeta>picture",
		} {
			file := memory(before + content)
			require.Contains(t, string(file), secret)
			require.NoError(t, Search(file, int64(len(file))), name)
			require.NotContains(t, string(file), secret, name)
			require.True(t, strings.HasSuffix(string(file), "picture"), name)
		}
	}
	circles := memory(strings.Repeat("II\x2a\x00\x08\x00\x00\x00", 100))
	require.ErrorIs(t, Search(circles, int64(len(circles))), ErrUnreadable)
}
