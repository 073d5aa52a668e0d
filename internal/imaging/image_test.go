package imaging

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"image"
	"image/color"
	"image/gif"
	"image/jpeg"
	"image/png"
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const secret = "GPS 48.1372 11.5755"

// scene returns an image with a red upper left corner.
func scene(width, height int) *image.Paletted {
	p := image.NewPaletted(image.Rect(0, 0, width, height),
		color.Palette{color.RGBA{B: 255, A: 255}, color.RGBA{R: 255, A: 255}})
	for y := range height / 3 {
		for x := range width / 3 {
			p.SetColorIndex(x, y, 1)
		}
	}
	return p
}

// exif builds Exif data with an orientation and a location.
func exif(orientation uint16, order binary.AppendByteOrder, name string) []byte {
	tiff := order.AppendUint32(order.AppendUint16([]byte(name), 42), 8)
	tiff = order.AppendUint16(tiff, 2)
	tiff = append(order.AppendUint32(order.AppendUint16(order.AppendUint16(tiff, 0x0100), 3), 1), 0, 0, 0, 0)
	tiff = order.AppendUint16(order.AppendUint32(order.AppendUint16(order.AppendUint16(tiff, tagOrientation), 3), 1),
		orientation)
	return append(append(tiff, 0, 0, 0, 0, 0, 0), secret...)
}

func segment(marker byte, body string) string {
	return string(binary.BigEndian.AppendUint16([]byte{0xff, marker}, uint16(len(body)+2))) + body
}

func chunk(name, body string) string {
	return string(binary.BigEndian.AppendUint32(nil, uint32(len(body)))) + name + body +
		string(binary.BigEndian.AppendUint32(nil, crc32.ChecksumIEEE([]byte(name+body))))
}

func riff(name, body string) string {
	return name + string(
		binary.LittleEndian.AppendUint32(nil, uint32(len(body))),
	) + body + strings.Repeat(
		"\x00",
		len(body)&1,
	)
}

// lossless is a WebP image of 300 × 200 pixels in one colour: codes of one symbol each take no
// bits (RFC 9649, section 3.7.2.1.1).
func lossless() string {
	bits, n := []byte{0x2f}, 0
	put := func(value, width int) {
		for i := range width {
			if n%8 == 0 {
				bits = append(bits, 0)
			}
			bits[len(bits)-1] |= byte(value>>i&1) << (n % 8)
			n++
		}
	}
	put(299, 14)
	put(199, 14)
	put(0, 1+3) // no alpha, version 0
	put(0, 1+1+1)
	for range 5 {
		put(1, 1) // simple code
		put(0, 1) // one symbol
		put(0, 1) // of one bit
		put(0, 1) // 0
	}
	return riff("VP8L", string(bits)+"\x00\x00\x00\x00")
}

// files returns geotagged 300 × 200 images with Exif orientation 6.
func files(t testing.TB) map[string][]byte {
	t.Helper()
	var j, p, g bytes.Buffer
	require.NoError(t, jpeg.Encode(&j, scene(300, 200), nil))
	require.NoError(t, png.Encode(&p, scene(300, 200)))
	require.NoError(t, gif.Encode(&g, scene(300, 200), nil))
	turned := string(exif(6, binary.LittleEndian, "II"))
	head, rest := j.String()[:2], j.String()[2:]
	flags := webpExif | webpXMP
	canvas := string([]byte{byte(flags), 0, 0, 0, 299 & 0xff, 299 >> 8, 0, 199, 0, 0})
	body := "WEBP" + riff(
		"VP8X",
		canvas,
	) + lossless() + riff(
		"EXIF",
		turned,
	) + riff(
		"XMP ",
		secret,
	) + riff(
		"abcd",
		secret,
	)
	return map[string][]byte{
		JPEG: []byte(
			head + segment(
				markAPP0,
				"JFIF\x00\x01\x01\x00\x00\x01\x00\x01\x01\x01"+secret,
			) + segment(
				markAPP1,
				"Exif\x00\x00"+turned,
			) +
				segment(
					markAPP1,
					"http://ns.adobe.com/xap/1.0/\x00"+secret,
				) + segment(
				markAPP2,
				"MPF\x00"+secret,
			) + segment(
				markAPP2,
				"ICC_PROFILE\x00colours",
			) +
				segment(
					markCOM,
					secret,
				) + rest + "a film of " + secret,
		),
		PNG: []byte(
			p.String()[:33] + chunk(
				"tEXt",
				"Comment\x00"+secret,
			) + chunk(
				"eXIf",
				turned,
			) + chunk(
				"pHYs",
				"\x00\x00\x00\x01\x00\x00\x00\x01\x00",
			) +
				chunk(
					"caBX",
					secret,
				) + p.String()[33:] + secret,
		),
		GIF: []byte(
			g.String()[:len(g.String())-1] + "\x21\xfe\x13" + secret + "\x00" + "\x21\xff\x0bXMP DataXMP\x13" + secret + "\x00" + ";" + secret,
		),
		WebP: []byte("RIFF" + string(binary.LittleEndian.AppendUint32(nil, uint32(len(body)))) + body + secret),
	}
}

func TestStripRemovesLocationAndKeepsOrientation(t *testing.T) {
	t.Parallel()
	for kind, file := range files(t) {
		require.Contains(t, string(file), secret)
		var clean bytes.Buffer
		info, err := Strip(&clean, bytes.NewReader(file))
		require.NoError(t, err, kind)
		require.Equal(t, kind, info.Type)
		require.NotContains(t, clean.String(), "GPS", kind)
		if kind == JPEG {
			require.Contains(t, clean.String(), "ICC_PROFILE\x00colours")
		}
		before, err := decode(bytes.NewReader(file), kind)
		require.NoError(t, err, kind)
		after, err := decode(bytes.NewReader(clean.Bytes()), kind)
		require.NoError(t, err, kind)
		require.Equal(t, before, after, kind)

		width, height := 200, 300
		if kind == GIF { // has no Exif
			width, height = 300, 200
		}
		require.Equal(t, []int{width, height}, []int{info.Width, info.Height}, kind)
		again := new(bytes.Buffer)
		twice, err := Strip(again, bytes.NewReader(clean.Bytes()))
		require.NoError(t, err, kind)
		require.Equal(t, info, twice, kind)
		require.Equal(t, clean.Bytes(), again.Bytes(), kind)

		small, err := Resize(bytes.NewReader(clean.Bytes()), info, Within(30))
		require.NoError(t, err, kind)
		require.Equal(t, []int{width / 10, height / 10}, []int{small.Width, small.Height}, kind)
		shown, _, err := image.Decode(bytes.NewReader(small.Content))
		require.NoError(t, err, kind)
		require.Equal(t, []int{small.Width, small.Height}, []int{shown.Bounds().Dx(), shown.Bounds().Dy()}, kind)
		if kind == JPEG || kind == PNG {
			r, _, b, _ := shown.At(small.Width-3, 3).RGBA()
			require.Greater(t, r, b, "%s: the red corner is not at the upper right", kind)
		}
	}
}

func TestMaliciousImagesAreRejected(t *testing.T) {
	t.Parallel()
	good := files(t)
	huge := bytes.Clone(good[PNG][:33])
	binary.BigEndian.PutUint32(huge[16:], 40_000)
	binary.BigEndian.PutUint32(huge[20:], 25_000)
	canvas := "WEBP" + riff("VP8X", "\x00\x00\x00\x00\xff\xff\xff\xff\xff\xff") + lossless()
	for name, c := range map[string]struct {
		file []byte
		want error
	}{
		"a billion pixels":          {append(huge, chunk("IEND", "")...), ErrTooLarge},
		"a WebP of 2^48 pixels":     {[]byte("RIFF" + string(binary.LittleEndian.AppendUint32(nil, uint32(len(canvas)))) + canvas), ErrTooLarge},
		"a truncated PNG":           {good[PNG][:50], ErrUnreadable},
		"a JPEG without image data": {[]byte("\xff\xd8\xff\xe1\x00\x04ab\xff\xd9"), ErrUnreadable},
		"HTML":                      {[]byte("<html><script>alert(1)</script></html>"), ErrUnreadable},
		"a GIF of unknown blocks":   {[]byte("GIF89a\x01\x00\x01\x00\x00\x00\x00hello"), ErrUnreadable},
		"nothing":                   {nil, ErrUnreadable},
	} {
		_, err := Strip(io.Discard, bytes.NewReader(c.file))
		require.ErrorIs(t, err, c.want, name)
	}
	// Invalid image data is detected only when decoding.
	broken := append(bytes.Clone(good[PNG][:33]), chunk("IDAT", "no zlib")+chunk("IEND", "")...)
	info, err := Strip(io.Discard, bytes.NewReader(broken))
	require.NoError(t, err)
	_, err = Resize(bytes.NewReader(broken), info, Within(30))
	require.ErrorIs(t, err, ErrUnreadable)
}

func TestResizeEnforcesMemoryLimit(t *testing.T) {
	t.Parallel()
	head := bytes.Clone(files(t)[PNG][:33])
	binary.BigEndian.PutUint32(head[16:], 14_000)
	binary.BigEndian.PutUint32(head[20:], 14_000)
	info, err := Strip(io.Discard, bytes.NewReader(append(head, chunk("IEND", "")...)))
	require.NoError(t, err)
	_, err = Resize(strings.NewReader("is not read"), info, Within(800))
	require.ErrorIs(t, err, ErrUnsupported)
}

// A stripped image must still decode if the original did.
func FuzzStrip(f *testing.F) {
	for _, file := range files(f) {
		f.Add(file)
	}
	f.Fuzz(func(t *testing.T, file []byte) {
		var clean bytes.Buffer
		info, err := Strip(&clean, bytes.NewReader(file))
		if err != nil {
			return
		}
		assert.LessOrEqual(t, clean.Len(), len(file)+100, "%d bytes became %d", len(file), clean.Len())
		assert.True(t, info.Width >= 1 && info.Height >= 1 && info.Width*info.Height <= MaxPixels, "%d × %d pixels",
			info.Width, info.Height)
		if info.Width*info.Height > 1<<20 {
			return // would take long
		}
		if _, err := decode(bytes.NewReader(file), info.Type); err != nil {
			return
		}
		_, err = Resize(bytes.NewReader(clean.Bytes()), info, Within(100))
		require.NoError(t, err, "the file decodes, but its copy does not")
	})
}

func FuzzOrientation(f *testing.F) {
	f.Add(exif(6, binary.LittleEndian, "II"))
	f.Add(exif(3, binary.BigEndian, "MM"))
	f.Add(exifWith(8))
	f.Fuzz(func(t *testing.T, tiff []byte) {
		o := orientationIn(tiff)
		assert.True(t, o >= 1 && o <= 8, "orientation %d", o)
	})
}
