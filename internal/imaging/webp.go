package imaging

import (
	"bufio"
	"encoding/binary"
	"errors"
	"io"
)

// Flags in the chunk VP8X (RFC 9649, section 2.7).
const (
	webpAnimated = 0x02
	webpXMP      = 0x04
	webpExif     = 0x08
)

// maxFrames limits the chunks of an animation.
const maxFrames = 20_000

// riffChunk is a chunk of a WebP file. RIFF pads its content to an even length.
type riffChunk struct {
	name   string
	offset int64 // of the content in the file
	size   int64
}

func (r riffChunk) padded() int64 { return r.size + r.size&1 }

// webp makes two passes, since the header holds the total length and the Exif flag.
func (c *stripper) webp(file io.ReadSeeker) error {
	chunks, err := c.webpChunks()
	if err != nil {
		return err
	}
	if len(chunks) == 0 || c.info.Width == 0 {
		return unreadable("WebP has no image data")
	}
	total := uint32(4)
	for _, chunk := range chunks {
		total += uint32(8 + chunk.padded())
	}
	exif := []byte(nil)
	if c.info.orientation != upright && chunks[0].name == "VP8X" {
		exif = exifWith(c.info.orientation)
		total += uint32(8 + len(exif))
	}
	_, _ = c.out.Write(binary.LittleEndian.AppendUint32([]byte("RIFF"), total))
	_, _ = c.out.WriteString("WEBP")
	for _, chunk := range chunks {
		if _, err := file.Seek(chunk.offset, io.SeekStart); err != nil {
			return err
		}
		c.in = bufio.NewReaderSize(io.LimitReader(file, chunk.padded()), int(min(bufferSize, chunk.padded()+16)))
		_, _ = c.out.Write(binary.LittleEndian.AppendUint32([]byte(chunk.name), uint32(chunk.size)))
		copied := int64(0)
		if chunk.name == "VP8X" {
			flags, err := c.in.ReadByte()
			if err != nil {
				return err
			}
			if flags &^= webpXMP | webpExif; exif != nil {
				flags |= webpExif
			}
			_ = c.out.WriteByte(flags)
			copied = 1
		}
		if err := c.copy(chunk.padded() - copied); err != nil {
			return err
		}
	}
	if exif != nil {
		_, _ = c.out.Write(binary.LittleEndian.AppendUint32([]byte("EXIF"), uint32(len(exif))))
		_, _ = c.out.Write(exif)
	}
	return nil
}

// webpChunks returns the chunks to keep and parses the others.
func (c *stripper) webpChunks() (kept []riffChunk, err error) {
	head, err := c.take(12)
	if err != nil {
		return nil, err
	}
	end := int64(binary.LittleEndian.Uint32(head[4:])) + 8
	for at := int64(12); at+8 <= end; {
		head, err := c.take(8)
		if err != nil {
			return c.keptWebP(kept, err)
		}
		chunk := riffChunk{name: string(head[:4]), offset: at + 8, size: int64(binary.LittleEndian.Uint32(head[4:]))}
		at = chunk.offset + chunk.padded()
		left := chunk.padded()
		switch chunk.name {
		case "VP8X", "VP8 ", "VP8L":
			n := min(10, chunk.size)
			content, err := c.take(int(n))
			if err != nil {
				return nil, err
			}
			left -= n
			if err := c.webpSize(chunk.name, content); err != nil {
				return nil, err
			}
			kept = append(kept, chunk)
			c.hasPixels = c.hasPixels || chunk.name != "VP8X"
		case "ICCP", "ANIM", "ANMF", "ALPH":
			if kept = append(kept, chunk); len(kept) > maxFrames {
				return nil, unreadable("a WebP has more than %d frames", maxFrames)
			}
			c.hasPixels = c.hasPixels || chunk.name == "ANMF"
			if chunk.name == "ICCP" {
				n := min(chunk.size, maxProfile)
				if c.info.profile, err = c.take(int(n)); err != nil {
					return nil, err
				}
				left -= n
				c.info.unsupported = chunk.size > maxProfile
			}
		case "EXIF":
			if chunk.size <= maxExif {
				content, err := c.take(int(chunk.size))
				if err != nil {
					return nil, err
				}
				left -= chunk.size
				c.info.orientation = orientationIn(trimExif(content))
			}
		}
		if err := c.skip(left); err != nil {
			return c.keptWebP(kept, err)
		}
	}
	return kept, nil
}

// keptWebP returns the usable chunks of a truncated file.
func (c *stripper) keptWebP(kept []riffChunk, err error) ([]riffChunk, error) {
	if c.hasPixels && errors.Is(err, io.EOF) {
		return kept, nil
	}
	return nil, err
}

// webpSize parses the image size. With VP8X, the frames repeat it.
func (c *stripper) webpSize(name string, head []byte) error {
	i := &c.info
	var width, height int
	switch {
	case name == "VP8X" && len(head) == 10:
		width, height = 1+int(uint24(head[4:])), 1+int(uint24(head[7:]))
		i.animated = head[0]&webpAnimated != 0
	case name == "VP8 " && len(head) == 10: // RFC 6386, section 9.1
		width, height = int(binary.LittleEndian.Uint16(head[6:])&0x3fff),
			int(binary.LittleEndian.Uint16(head[8:])&0x3fff)
	case name == "VP8L" && len(head) >= 5:
		bits := binary.LittleEndian.Uint32(head[1:])
		width, height = 1+int(bits&0x3fff), 1+int(bits>>14&0x3fff)
	default:
		return unreadable("truncated WebP header")
	}
	if i.Width == 0 {
		i.Width, i.Height = width, height
	}
	perPixel := 4
	if name == "VP8L" {
		perPixel = 12
	}
	i.memory = max(i.memory, saturate(max(width, 1), max(height, 1), perPixel))
	return nil
}

func uint24(b []byte) uint32 { return uint32(b[0]) | uint32(b[1])<<8 | uint32(b[2])<<16 }
