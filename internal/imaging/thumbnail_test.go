package imaging

import (
	"bytes"
	"encoding/binary"
	"errors"
	"image"
	"image/color"
	"image/gif"
	"image/jpeg"
	"image/png"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/image/bmp"
)

// profile returns an ICC header for a color space.
func profile(space string) string {
	p := make([]byte, 128)
	copy(p[16:], space)
	copy(p[36:], "acsp")
	return string(p)
}

func written(t testing.TB, encode func(*bytes.Buffer) error) string {
	t.Helper()
	var b bytes.Buffer
	require.NoError(t, encode(&b))
	return b.String()
}

// The cases are corrupt or unusual files that users really upload.
func TestImagesThatBrowsersDisplayAreAccepted(t *testing.T) {
	t.Parallel()
	photo := written(t, func(b *bytes.Buffer) error { return jpeg.Encode(b, scene(300, 200), nil) })
	drawing := written(t, func(b *bytes.Buffer) error { return png.Encode(b, scene(300, 200)) })
	deep := written(t,
		func(b *bytes.Buffer) error { return png.Encode(b, image.NewNRGBA64(image.Rect(0, 0, 300, 200))) })
	animation := written(t, func(b *bytes.Buffer) error {
		return gif.EncodeAll(b,
			&gif.GIF{Image: []*image.Paletted{scene(300, 200), scene(300, 200)}, Delay: []int{5, 5}})
	})
	bitmap := written(t, func(b *bytes.Buffer) error { return bmp.Encode(b, scene(300, 200)) })
	data := strings.Index(drawing, "IDAT")
	place := segment(markAPP1, "Exif\x00\x00"+string(exif(1, binary.LittleEndian, "II")))
	webp := func(chunks string) string {
		return "RIFF" + string(binary.LittleEndian.AppendUint32(nil, uint32(4+len(chunks)))) + "WEBP" + chunks
	}
	for name, c := range map[string]struct {
		file, kind string
		small      bool // a thumbnail can be made
	}{
		"a truncated JPEG":                       {photo[:len(photo)*2/3], JPEG, false},
		"a JPEG with bytes between its segments": {photo[:2] + place + "\x00\x07" + photo[2:], JPEG, true},
		"a JPEG in which another one begins":     {photo[:len(photo)-20] + photo[:2] + place + photo[2:], JPEG, false},
		"a truncated PNG":                        {drawing[:data+20], PNG, false},
		"a PNG without its end":                  {drawing[:len(drawing)-12], PNG, true},
		"a PNG with trailing garbage":            {drawing[:len(drawing)-12] + "\xff\xff\xff\xffeXIf" + secret, PNG, true},
		"a 16-bit PNG":                           {deep, PNG, true},
		"an animated PNG":                        {drawing[:33] + chunk("acTL", "\x00\x00\x00\x02\x00\x00\x00\x00") + drawing[33:], APNG, true},
		"a truncated GIF":                        {animation[:len(animation)/3], GIF, false},
		"a GIF truncated in its second frame":    {animation[:len(animation)-30], GIF, true},
		"a GIF without a size":                   {animation[:6] + "\x00\x00\x00\x00" + animation[10:], GIF, false},
		"a BMP":                                  {bitmap, BMP, true},
		"a lossless WebP":                        {webp(lossless()), WebP, true},
		"a truncated WebP":                       {webp(lossless())[:30], WebP, true},
		"an animated WebP":                       {webp(riff("VP8X", "\x02\x00\x00\x00\x2b\x01\x00\xc7\x00\x00") + riff("ANIM", "\x00\x00\x00\x00\x00\x00") + riff("ANMF", "frame")), WebP, false},
		"a WebP with an undeclared profile":      {webp(riff("VP8X", "\x20\x00\x00\x00\x2b\x01\x00\xc7\x00\x00") + riff("ICCP", "short") + lossless()), WebP, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var clean bytes.Buffer
			info, err := Strip(&clean, strings.NewReader(c.file))
			require.NoError(t, err)
			require.Equal(t, []any{c.kind, 300, 200}, []any{info.Type, info.Width, info.Height})
			require.NotContains(t, clean.String(), "GPS")
			again, err := Strip(new(bytes.Buffer), bytes.NewReader(clean.Bytes()))
			require.NoError(t, err)
			require.Equal(t, info, again)
			_, err = Resize(bytes.NewReader(clean.Bytes()), info, Within(30))
			if c.small {
				require.NoError(t, err)
			} else {
				require.True(t, errors.Is(err, ErrUnreadable) || errors.Is(err, ErrUnsupported), err)
			}
		})
	}
}

func TestThumbnailsPreserveColors(t *testing.T) {
	t.Parallel()
	photo := written(t, func(b *bytes.Buffer) error { return jpeg.Encode(b, scene(300, 200), nil) })
	drawing := written(t, func(b *bytes.Buffer) error { return png.Encode(b, scene(300, 200)) })
	transparent := written(t,
		func(b *bytes.Buffer) error { return png.Encode(b, image.NewNRGBA(image.Rect(0, 0, 300, 200))) })
	icc := func(of string, number, count byte) string {
		return segment(markAPP2, string(iccHeader)+string([]byte{number, count})+of)
	}
	iccp := func(of string) string {
		with := (&colorInfo{profile: []byte(of)}).embedProfile([]byte(transparent), PNG)
		return string(with[33 : len(with)-len(transparent)+33])
	}
	numbers := func(n ...uint32) (s string) {
		for _, n := range n {
			s += string(binary.BigEndian.AppendUint32(nil, n))
		}
		return s
	}
	wide := profile("RGB ")
	for name, c := range map[string]struct {
		file  string
		keeps bool
		has   string // the thumbnail's profile
	}{
		"implicit sRGB":                {photo, true, ""},
		"a profile":                    {photo[:2] + icc(wide, 1, 1) + photo[2:], true, wide},
		"a profile in two parts":       {photo[:2] + icc(wide[:50], 1, 2) + icc(wide[50:], 2, 2) + photo[2:], true, wide},
		"a profile that misses a part": {photo[:2] + icc(wide, 2, 2) + photo[2:], false, ""},
		"an invalid profile":           {photo[:2] + icc("colours", 1, 1) + photo[2:], true, ""},
		"grey":                         {photo[:2] + icc(profile("GRAY"), 1, 1) + photo[2:], true, profile("GRAY")},
		"CMYK":                         {photo[:2] + icc(profile("CMYK"), 1, 1) + photo[2:], false, ""},
		"a screenshot of a Mac":        {drawing[:33] + iccp(wide) + drawing[33:], true, wide},
		"glass":                        {transparent[:33] + iccp(wide) + transparent[33:], true, wide},
		"HDR":                          {drawing[:33] + chunk("cICP", "\x09\x10\x00\x01") + drawing[33:], false, ""},
		"explicit sRGB":                {drawing[:33] + chunk("gAMA", numbers(45455)) + chunk("cHRM", numbers(31270, 32900, 64000, 33000, 30000, 60000, 15000, 6000)) + drawing[33:], true, ""},
		"an old Mac":                   {drawing[:33] + chunk("gAMA", numbers(55556)) + drawing[33:], false, ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			info, err := Strip(new(bytes.Buffer), strings.NewReader(c.file))
			require.NoError(t, err)
			require.Equal(t, c.keeps, info.PreservesColors())
			small, err := Resize(strings.NewReader(c.file), info, Within(30))
			require.NoError(t, err)
			_, _, err = image.Decode(bytes.NewReader(small.Content))
			require.NoError(t, err)
			has, err := Strip(new(bytes.Buffer), bytes.NewReader(small.Content))
			require.NoError(t, err)
			require.Equal(t, c.has, string(has.profile))
		})
	}
}

// In WebP, black is 16 and white is 235.
func TestWebPRangeIsExpanded(t *testing.T) {
	t.Parallel()
	p := image.NewYCbCr(image.Rect(0, 0, 3, 1), image.YCbCrSubsampleRatio444)
	copy(p.Y, []byte{16, 235, 81})
	copy(p.Cb, []byte{128, 128, 90})
	copy(p.Cr, []byte{128, 128, 240})
	expandRange(p)
	for x, want := range []color.RGBA{{A: 255}, {255, 255, 255, 255}, {R: 255, A: 255}} {
		r, g, b, _ := p.At(x, 0).RGBA()
		got := []float64{float64(r >> 8), float64(g >> 8), float64(b >> 8)}
		require.InDeltaSlice(t, []float64{float64(want.R), float64(want.G), float64(want.B)}, got, 3)
	}
}

func TestElongatedImagesStayLegible(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ width, height, smallWidth, smallHeight int }{
		{4000, 3000, 800, 600},
		{300, 200, 300, 200},
		{1080, 2400, 400, 888},
		{1080, 12000, 400, 4444},
		{12000, 1080, 4444, 400},
		{390, 1500, 390, 1500},
		{400, 40000, 160, 16000},
		{1, 200_000, 1, 16000},
	} {
		_, width, height := Within(800)(image.Rect(0, 0, c.width, c.height))
		require.Equal(t, []int{c.smallWidth, c.smallHeight}, []int{width, height}, c)
	}
}

func TestHEIFSize(t *testing.T) {
	t.Parallel()
	a := func(name string, content ...string) string {
		body := strings.Join(content, "")
		return string(binary.BigEndian.AppendUint32(nil, uint32(8+len(body)))) + name + body
	}
	size := func(width, height uint32) string {
		return a(
			"ispe",
			"\x00\x00\x00\x00"+string(binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(nil, width), height)),
		)
	}
	file := func(properties ...string) string {
		return a(
			"ftyp",
			"avif\x00\x00\x00\x00",
		) + a(
			"meta",
			"\x00\x00\x00\x00",
			a("hdlr", "pict"),
			a("iprp", a("ipco", properties...)),
		) + a(
			"mdat",
			"picture",
		)
	}
	for name, c := range map[string]struct {
		file          string
		width, height int
	}{
		"one size":             {file(size(300, 200)), 300, 200},
		"tiled and rotated":    {file(size(512, 512), a("irot", "\x01"), size(3000, 2000), size(160, 120)), 2000, 3000},
		"upside down":          {file(size(300, 200), a("irot", "\x02")), 300, 200},
		"longer than the file": {file(size(1<<31, 1<<31)), 0, 0},
		"a truncated size":     {file(size(300, 200))[:70], 0, 0},
		"a video":              {a("ftyp", "isom") + a("moov", size(300, 200)), 0, 0},
		"zero-length boxes":    {"\x00\x00\x00\x00meta\x00\x00\x00\x00iprp", 0, 0},
		"nothing":              {"", 0, 0},
	} {
		width, height := HEIFSize([]byte(c.file))
		require.Equal(t, []int{c.width, c.height}, []int{width, height}, name)
	}
}
