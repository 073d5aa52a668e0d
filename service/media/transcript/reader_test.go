package transcript

import (
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/api/identity"
	"hubbub/service/chat/files/filedb"
)

func TestReaderFormats(t *testing.T) {
	t.Parallel()
	of := &filedb.Recording{Speakers: []filedb.Speaker{{}, {User: identity.User{Name: "<Ada>"}}}}
	lines := []filedb.Line{{Speaker: 1, Start: 3_723_004, End: 3_724_500, Text: "tea & milk"}}
	require.Equal(t,
		"WEBVTT\n\n01:02:03.004 --> 01:02:04.500\n<v &lt;Ada&gt;>tea &amp; milk\n", string(Reader{}.WebVTT(of, lines)))
	require.Equal(t, "[01:02:03] <Ada>: tea & milk\n", string(Reader{}.PlainText(of, lines)))
}
