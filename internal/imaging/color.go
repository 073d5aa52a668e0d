package imaging

import (
	"bytes"
	"compress/zlib"
	"encoding/binary"
	"hash/crc32"
	"image"
	"io"
)

// maxProfile limits the ICC profile of a thumbnail, in bytes, so that it fits into one JPEG segment. Screen and camera
// profiles have 500 to 4,000 bytes.
const maxProfile = 60 << 10

// colorInfo describes an image's color space.
type colorInfo struct {
	profile []byte // ICC profile; nil: sRGB
	parts   int    // JPEG segments of the profile
	// unsupported means that a thumbnail would not preserve the colors.
	unsupported bool
}

// PreservesColors reports whether a thumbnail would have the colors that browsers show for the original.
func (c *colorInfo) PreservesColors() bool { return !c.unsupported && c.space() != "CMYK" }

// space returns the profile's data color space (ICC.1:2022, 7.2.6), or "" without a valid profile.
func (c *colorInfo) space() string {
	const header = 128
	if len(c.profile) < header || string(c.profile[36:40]) != "acsp" {
		return ""
	}
	return string(bytes.TrimSpace(c.profile[16:20]))
}

// addProfile appends a JPEG segment of a profile, which starts with its index and the segment count.
func (c *colorInfo) addProfile(part []byte) {
	if len(part) < 2 || int(part[0]) != c.parts+1 || len(c.profile)+len(part) > maxProfile {
		c.unsupported = true
		return
	}
	c.parts++
	c.profile = append(c.profile, part[2:]...)
}

// sRGBPrimaries are the white point and the primaries of sRGB in a chunk cHRM, times 100,000.
var sRGBPrimaries = [...]int{31270, 32900, 64000, 33000, 30000, 60000, 15000, 6000}

// addChunk reads color information from up to maxProfile bytes of a PNG chunk. Precedence follows the specification
// (third edition, 4.3): cICP, iCCP, sRGB, then gAMA with cHRM.
func (c *colorInfo) addChunk(name string, content []byte) {
	near := func(at, wanted int) bool {
		return len(content) >= at+4 &&
			max(
				int(binary.BigEndian.Uint32(content[at:]))-wanted,
				wanted-int(binary.BigEndian.Uint32(content[at:])),
			) < 1000
	}
	switch name {
	case "cICP":
		c.unsupported = c.unsupported || !bytes.HasPrefix(content, []byte{1, 13, 0, 1}) // sRGB (ITU-T H.273)
	case "sRGB":
		c.unsupported = false
	case "gAMA":
		c.unsupported = c.unsupported || !near(0, 45455)
	case "cHRM":
		for i, primary := range sRGBPrimaries {
			c.unsupported = c.unsupported || !near(4*i, primary)
		}
	case "iCCP":
		_, packed, found := bytes.Cut(content, []byte{0}) // after its name
		if !found || len(packed) < 2 {
			return
		}
		unpacked, err := zlib.NewReader(bytes.NewReader(packed[1:]))
		if err != nil {
			return
		}
		profile, err := io.ReadAll(io.LimitReader(unpacked, maxProfile+1))
		if c.unsupported = len(profile) > maxProfile; !c.unsupported && err == nil {
			c.profile = profile
		}
	}
}

// convert converts a thumbnail to the color model of its profile.
func (c *colorInfo) convert(thumb *image.RGBA) image.Image {
	if c.space() != "GRAY" {
		return thumb
	}
	grey := image.NewGray(thumb.Rect)
	for i := range grey.Pix {
		grey.Pix[i] = thumb.Pix[4*i]
	}
	return grey
}

// embedProfile inserts the profile into a JPEG or PNG from Go's encoders, which write none.
func (c *colorInfo) embedProfile(file []byte, kind string) []byte {
	if space := c.space(); space != "RGB" && (space != "GRAY" || kind != JPEG) {
		return file
	}
	var with bytes.Buffer
	if kind == JPEG {
		with.Write(file[:2])
		with.Write(binary.BigEndian.AppendUint16([]byte{0xff, markAPP2}, uint16(2+len(iccHeader)+2+len(c.profile))))
		with.Write(append(bytes.Clone(iccHeader), 1, 1))
		with.Write(c.profile)
		with.Write(file[2:])
		return with.Bytes()
	}
	const header = len(pngSignature) + chunkHeader + 13 + chunkSum
	chunk := bytes.NewBufferString("iCCPICC\x00\x00")
	packer := zlib.NewWriter(chunk)
	_, _ = packer.Write(c.profile)
	_ = packer.Close() // writes to a Buffer cannot fail
	with.Write(file[:header])
	with.Write(binary.BigEndian.AppendUint32(nil, uint32(chunk.Len()-4)))
	with.Write(chunk.Bytes())
	with.Write(binary.BigEndian.AppendUint32(nil, crc32.ChecksumIEEE(chunk.Bytes())))
	with.Write(file[header:])
	return with.Bytes()
}
