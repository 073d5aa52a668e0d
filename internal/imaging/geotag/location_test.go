package geotag

import (
	"bytes"
	"encoding/binary"
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const secret = "+48.1372+011.5755/"

// memory is a fixed-size file.
type memory []byte

func (m memory) ReadAt(b []byte, at int64) (int, error) {
	return bytes.NewReader(m).ReadAt(b, at)
}

func (m memory) WriteAt(b []byte, at int64) (int, error) {
	if at < 0 || at+int64(len(b)) > int64(len(m)) {
		return 0, io.ErrShortWrite
	}
	return copy(m[at:], b), nil
}

func u16(values ...int) string {
	var b []byte
	for _, v := range values {
		b = binary.BigEndian.AppendUint16(b, uint16(v))
	}
	return string(b)
}

func u32(values ...int) string {
	var b []byte
	for _, v := range values {
		b = binary.BigEndian.AppendUint32(b, uint32(v))
	}
	return string(b)
}

// a makes a box.
func a(name string, content ...string) string {
	body := strings.Join(content, "")
	return u32(8+len(body)) + name + body
}

// long makes a box with a size of 64 bits.
func long(name, body string) string {
	return u32(1) + name + u32(0, 16+len(body)) + body
}

// heic builds an image with Exif in mdat and XMP in idat.
func heic(brand string) string {
	exif := u32(0) + "II\x2a\x00" + secret
	xmp := "<x:xmpmeta>" + secret + "</x:xmpmeta>"
	build := func(data int) string {
		return a("ftyp", brand, u32(0), "mif1") + a("meta", u32(0), a("hdlr", u32(0, 0), "pict", u32(0, 0, 0)),
			a("iinf", u32(0), u16(3),
				a("infe", u32(2<<24), u16(1, 0), "hvc1\x00"),
				a("infe", u32(2<<24), u16(2, 0), "Exif\x00"),
				a("infe", u32(3<<24), u32(3), u16(0), "mimethe place\x00application/rdf+xml\x00")),
			a("iprp", a("ipco", a("irot", "\x01"))),
			a("idat", "idat", xmp),
			a("iloc", u32(1<<24), u16(0x4440, 3),
				u16(1, 0, 0), u32(data), u16(1), u32(len(exif), 7),
				u16(2, 0, 0), u32(data), u16(2), u32(0, 10, 10, len(exif)-10),
				u16(3, 1, 0), u32(4), u16(1), u32(0, len(xmp))))
	}
	head := build(0)
	return build(len(head)+8) + a("mdat", exif, "picture")
}

// keyed builds QuickTime metadata whose second key is the location.
func keyed(version string) string {
	return a("meta", version, a("hdlr", u32(0, 0), "mdta", u32(0, 0, 0)),
		a("keys", u32(0, 2), a("mdta", "com.apple.quicktime.model"), a("mdta", "com.apple.quicktime.location.ISO6709")),
		a("ilst", a(u32(1), a("data", u32(1, 0), "phone")), a(u32(2), a("data", u32(1, 0), secret))))
}

// tracked builds a video with a GPS track in two chunks, interleaved with video data.
func tracked(kind, offsets string) string {
	build := func(at int) string {
		places := u32(0, 2, at, at+len(secret)*2+7)
		if offsets == "co64" {
			places = u32(0, 2, 0, at, 0, at+len(secret)*2+7)
		}
		return a("ftyp", "mp42", u32(0)) + a("moov", a("trak", a("mdia", a("minf", a("stbl",
			a("stsd", u32(0, 1), a(kind, u32(0, 1), "the key is location")),
			a("stsc", u32(0, 2, 1, 2, 1, 2, 1, 1)), a("stsz", u32(0, 0, 3, len(secret), len(secret), len(secret))),
			a(offsets, places))))))
	}
	return build(len(build(0))+8) + a("mdat", secret, secret, "picture", secret, "picture")
}

func tiff(order binary.AppendByteOrder, name string) string {
	entry := func(tag uint16, kind uint16, count, value int) string {
		return string(
			order.AppendUint32(
				order.AppendUint32(order.AppendUint16(order.AppendUint16(nil, tag), kind), uint32(count)),
				uint32(value),
			),
		)
	}
	n := func(n int) string { return string(order.AppendUint16(nil, uint16(n))) }
	const first, gps = 8, 8 + 2 + 3*12 + 4
	values := gps + 2 + 2*12 + 4
	return name + string(order.AppendUint32(nil, first)) +
		n(
			3,
		) + entry(256, 3, 1, 7) + entry(tagXMP, 1, len(secret), values) + entry(tagGPS, 4, 1, gps) + "\x00\x00\x00\x00" +
		n(2) + entry(1, 2, 2, 'N') + entry(2, 5, 3, values+len(secret)) + "\x00\x00\x00\x00" +
		secret + (secret + secret)[:24] + "picture"
}

// ebml makes an element, with a size of two bytes.
func ebml(id string, content ...string) string {
	body := strings.Join(content, "")
	return id + u16(0x4000|len(body)) + body
}

// webm builds a video of unknown length with title and location tags.
func webm() string {
	tag := func(name, value string) string {
		return ebml("\x67\xc8", ebml("\x45\xa3", name), ebml("\x44\x87", value))
	}
	return ebml(ebmlHeader, "webm") + "\x18\x53\x80\x67\xff" +
		"\x1f\x43\xb6\x75\x01\xff\xff\xff\xff\xff\xff\xff" + ebml("\xa3", "picture") +
		ebml("\x1f\x43\xb6\x75", ebml("\xa3", "picture")) +
		ebml("\x12\x54\xc3\x67", ebml("\xbf", "sum1"),
			ebml("\x73\x73", tag("TITLE", "picture"), tag("RECORDING_LOCATION", secret)))
}

// files contain a location, and the string "picture" as media data that must be preserved.
func files() map[string]string {
	head, picture := a("ftyp", "mp42", u32(0)), a("mdat", "picture")
	return map[string]string{
		"HEIC": heic("heic"),
		"AVIF": heic("avif"),
		"Android": head + picture + a(
			"moov",
			a("udta", a("\xa9xyz", u16(len(secret), 0x15c7), secret)),
		),
		"iPhone": a(
			"ftyp",
			"qt  ",
			u32(0),
		) + a(
			"wide",
		) + long(
			"mdat",
			"picture",
		) + a(
			"moov",
			keyed(""),
			a("trak", keyed("")),
		),
		"ISO metadata": head + picture + a(
			"moov",
			a("udta", keyed(u32(0))),
			a("meta", u32(0), a("xml ", u32(0), secret)),
		),
		"QuickTime without ftyp": a("moov", a("udta", a("\xa9xyz", u16(len(secret), 0), secret), u32(0))) + picture,
		"3GP":                    head + picture + a("moov", a("udta", a("loci", u32(0), u16(0x15c7), secret))),
		"iTunes": head + picture + a(
			"moov",
			a(
				"udta",
				a(
					"meta",
					u32(0),
					a(
						"ilst",
						a("----", a("mean", u32(0), "x"), a("name", u32(0), "Location"), a("data", u32(1, 0), secret)),
						a("\xa9xyz", a("data", u32(1, 0), secret)),
					),
				),
			),
		),
		"XMP": head + a("uuid", uuidXMP, secret) + picture,
		"Canon": a(
			"ftyp",
			"crx ",
			u32(0),
		) + a(
			"moov",
			a("uuid", uuidCanon, a("CMT4", secret)),
		) + picture,
		"video in an image": heic(
			"heic",
		) + a(
			"mpvd",
			head,
			a("moov", a("udta", a("\xa9xyz", u16(len(secret), 0), secret))),
		),
		"dashboard camera": a(
			"free",
			"GPS ",
			secret,
		) + picture + a(
			"moov",
			a("gps ", u32(0, 1, 0, 12+len(secret))),
		),
		"action camera":       tracked("gpmd", "stco"),
		"Apple's track":       tracked("mebx", "co64"),
		"truncated":           head + picture + a("moov", a("uuid", "short"), a("udta", a("\xa9xyz", u16(len(secret), 0), secret)+a("free", "lost")))[:70],
		"WebM":                webm(),
		"TIFF, big-endian":    tiff(binary.BigEndian, "MM\x00\x2a"),
		"TIFF, little-endian": tiff(binary.LittleEndian, "II\x2a\x00"),
		"bytes after an end of 0": head + picture + a(
			"moov",
			a("udta", a("loci", secret)),
		) + u32(
			0,
		) + "uuid" + uuidXMP + secret,
	}
}

func erased(t *testing.T, file string) string {
	t.Helper()
	clean := memory(file)
	require.NoError(t, Erase(clean, int64(len(clean))))
	return string(clean)
}

func TestEraseRemovesLocationInPlace(t *testing.T) {
	t.Parallel()
	for name, file := range files() {
		require.Contains(t, file, secret, name)
		clean := erased(t, file)
		require.NotContains(t, clean, "48.1", name)
		require.NotContains(t, clean, "011.5", name)
		for at := 0; ; at++ { // the media data has not moved
			next := strings.Index(file[at:], "picture")
			if next < 0 {
				break
			}
			at += next
			require.Equal(t, "picture", clean[at:at+7], name)
		}
		require.Equal(t, clean, erased(t, clean), name)
	}
	require.Contains(t, erased(t, files()["iPhone"]), "phone")
	require.NotContains(t, erased(t, webm()), "sum1") // the CRC would be stale
}

func TestEraseLeavesOtherFilesUnchanged(t *testing.T) {
	t.Parallel()
	for _, file := range []string{
		"", "II", "III. " + secret, "%PDF-1.7 " + secret, a("ftyp", "mp42") + a("mdat", secret),
		a("ftyp", "mp42") + a("moov", a("trak", a("mdia", a("minf", a("stbl", a("stsd", u32(0, 1), a("avc1", "location"))))))),
		heic("heic")[:90], // there is no index of the metadata's location
	} {
		require.Equal(t, file, erased(t, file))
	}
}

// endless lists the same range as metadata many times.
func endless() string {
	build := func(data int) string {
		return a(
			"ftyp",
			"heic",
		) + a(
			"meta",
			u32(0),
			a("iinf", u32(0), u16(1), a("infe", u32(2<<24), u16(1, 0), "Exif\x00")),
			a("iloc", u32(0), u16(0x4400, 100), strings.Repeat(u16(1, 0, 1)+u32(data, 100), 100)),
		)
	}
	return build(len(build(0))) + a("mdat", strings.Repeat("x", 92))
}

// circle is a TIFF whose IFDs form a cycle.
func circle() string { return "MM\x00\x2a" + u32(8) + u16(1, 256, 3) + u32(1, 7, 8) }

func TestMaliciousFilesAreRejected(t *testing.T) {
	t.Parallel()
	for _, file := range []string{endless(), circle()} {
		require.ErrorIs(t, Erase(memory(file), int64(len(file))), ErrUnreadable)
	}
}

// counting simulates a 4 GiB video and counts the bytes read.
type counting struct {
	memory

	read int
}

func (c *counting) ReadAt(b []byte, at int64) (int, error) {
	clear(b)
	c.read += len(b)
	if at < int64(len(c.memory)) {
		copy(b, c.memory[at:])
	}
	return len(b), nil
}

func TestLargeVideosAreNotReadInFull(t *testing.T) {
	t.Parallel()
	const size = 4 << 30
	video := &counting{
		memory: memory(
			a("ftyp", "mp42") + a("moov", a("udta", a("loci", secret))) + u32(1) + "mdat" + u32(0, size-1000),
		),
	}
	require.NoError(t, Erase(video, size))
	require.NotContains(t, string(video.memory), secret)
	require.Less(t, video.read, 1<<20)
}

func FuzzErase(f *testing.F) {
	for _, file := range files() {
		f.Add([]byte(file))
	}
	f.Add([]byte(endless()))
	f.Add([]byte(circle()))
	f.Fuzz(func(t *testing.T, file []byte) {
		if err := Erase(memory(file), int64(len(file))); err != nil {
			require.ErrorIs(t, err, ErrUnreadable) // nothing was written beyond the end
		}
	})
}
