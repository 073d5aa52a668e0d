package sdp

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"hubbub/sfu/track"
)

// mediaOf is an m-line with these attributes.
func mediaOf(attributes ...string) *mediaDescription {
	m := &mediaDescription{}
	for _, a := range attributes {
		key, value, _ := strings.Cut(a, ":")
		m.attributes = append(m.attributes, attribute{key, value})
	}
	return m
}

func TestEncodings(t *testing.T) {
	long := strings.Repeat("x", maxRIDLength+1)
	for name, c := range map[string]struct {
		attributes []string
		rids       []string
		ssrcs      []SSRCPair
	}{
		"nothing":                       {nil, nil, nil},
		"one SSRC":                      {[]string{"ssrc:7 cname:x", "ssrc:7 msid:a b"}, nil, []SSRCPair{{7, 0}}},
		"with RTX":                      {[]string{"ssrc-group:FID 7 8", "ssrc:8 cname:x", "ssrc:7 cname:x"}, nil, []SSRCPair{{7, 8}}},
		"RTX for an unknown SSRC":       {[]string{"ssrc-group:FID 9 8", "ssrc:7 cname:x"}, nil, []SSRCPair{{7, 0}}},
		"no SSRC":                       {[]string{"ssrc:0 cname:x", "ssrc:x", "ssrc:-1", "ssrc:4294967296"}, nil, nil},
		"simulcast by SSRC":             {[]string{"ssrc-group:SIM 1 2 3", "ssrc-group:FID 3 6", "ssrc-group:FID 1 4"}, nil, []SSRCPair{{1, 4}, {2, 0}, {3, 6}}},
		"four by SSRC":                  {[]string{"ssrc-group:SIM 1 2 3 4"}, nil, []SSRCPair{{1, 0}, {2, 0}, {3, 0}}},
		"an encoding as RTX":            {[]string{"ssrc-group:SIM 1 2", "ssrc-group:FID 1 2"}, nil, []SSRCPair{{1, 0}, {2, 0}}},
		"one SSRC twice":                {[]string{"ssrc-group:SIM 1 1", "ssrc:5"}, nil, []SSRCPair{{5, 0}}},
		"a malformed group":             {[]string{"ssrc-group:SIM 1 x", "ssrc-group:FID", "ssrc-group:", "ssrc:5"}, nil, []SSRCPair{{5, 0}}},
		"FEC is not RTX":                {[]string{"ssrc-group:FEC-FR 1 2", "ssrc:1"}, nil, []SSRCPair{{1, 0}}},
		"three rids":                    {[]string{"rid:a send", "rid:b send", "rid:c send", "simulcast:send c;b;a", "ssrc:1"}, []string{"c", "b", "a"}, nil},
		"paused":                        {[]string{"rid:a send", "rid:b send", "simulcast:send ~a;~b"}, []string{"a", "b"}, nil},
		"the other direction too":       {[]string{"rid:a send", "rid:b send", "rid:z recv", "simulcast:recv z send a;b"}, []string{"a", "b"}, nil},
		"alternatives":                  {[]string{"rid:a send", "rid:b send", "rid:c send", "simulcast:send a,c;~b"}, []string{"a", "b"}, nil},
		"four rids":                     {[]string{"rid:a send", "rid:b send", "rid:c send", "rid:d send", "simulcast:send a;b;c;d"}, []string{"a", "b", "c"}, nil},
		"restrictions":                  {[]string{"rid:a send pt=96;max-width=320", "rid:b send pt=96", "simulcast:send a;b"}, []string{"a", "b"}, nil},
		"one rid":                       {[]string{"rid:a send", "simulcast:send a", "ssrc:1"}, nil, []SSRCPair{{1, 0}}},
		"rids without simulcast":        {[]string{"rid:a send", "rid:b send"}, nil, nil},
		"rids that are not declared":    {[]string{"rid:a send", "simulcast:send a;b;c"}, nil, nil},
		"rids that are received":        {[]string{"rid:a recv", "rid:b recv", "simulcast:send a;b"}, nil, nil},
		"a rid twice":                   {[]string{"rid:a send", "rid:b send", "simulcast:send a;a;b"}, []string{"a", "b"}, nil},
		"invalid rids":                  {[]string{"rid:" + long + " send", "rid:a:b send", "rid:é send", "simulcast:send " + long + ";a:b;é"}, nil, nil},
		"truncated simulcast":           {[]string{"rid:a send", "rid:b send", "simulcast:send"}, nil, nil},
		"simulcast of nothing but dots": {[]string{"rid:a send", "rid:b send", "simulcast:send ;;;,,;~"}, nil, nil},
	} {
		rids, ssrcs := readEncodings(mediaOf(c.attributes...))
		assert.True(t, slices.Equal(rids, c.rids) && slices.Equal(ssrcs, c.ssrcs), "%s: %q, %v", name, rids, ssrcs)
	}
}

func TestEncodingsAreBoundedAndDistinct(t *testing.T) {
	attribute := rapid.OneOf(
		rapid.Custom(
			func(t *rapid.T) string { return "rid:" + rapid.StringMatching(`[a-e~]( (send|recv))?`).Draw(t, "rid") },
		),
		rapid.Custom(func(t *rapid.T) string {
			return "simulcast:" + rapid.StringMatching(`((send|recv) ~?[a-e]([;,]~?[a-e]){0,6} ?){0,2}`).
				Draw(t, "simulcast")
		}),
		rapid.Custom(func(t *rapid.T) string {
			return "ssrc-group:" + rapid.StringMatching(`(SIM|FID|FEC-FR)( [0-9]){0,20}`).Draw(t, "group")
		}),
		rapid.Custom(
			func(t *rapid.T) string { return fmt.Sprintf("ssrc:%d cname:x", rapid.IntRange(-1, 9).Draw(t, "ssrc")) },
		),
	)
	rapid.Check(t, func(t *rapid.T) {
		media := mediaOf(rapid.SliceOfN(attribute, 0, 30).Draw(t, "attributes")...)
		rids, ssrcs := readEncodings(media)
		require.False(
			t,
			len(rids) > 0 && ssrcs != nil || len(rids) == 1 || len(rids) > track.MaxLayers ||
				len(ssrcs) > track.MaxLayers,
			"%q and %v",
			rids,
			ssrcs,
		)
		seen := make(map[string]bool)
		for _, rid := range rids {
			require.True(t, isRID(rid) && !seen[rid], "rids %q", rids)
			seen[rid] = true
		}
		primaries := make(map[uint32]bool)
		for _, s := range ssrcs {
			require.True(t, s.Primary != 0 && !primaries[s.Primary], "SSRCs %v", ssrcs)
			primaries[s.Primary] = true
		}
		for _, s := range ssrcs {
			require.False(t, primaries[s.RTX], "SSRCs %v", ssrcs)
		}
	})
}
