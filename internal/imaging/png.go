package imaging

import (
	"encoding/binary"
	"hash/crc32"
)

const pngSignature = "\x89PNG\r\n\x1a\n"

// pngChunks are the chunks that affect display (PNG, third edition, clause 11).
var pngChunks = map[string]bool{
	"IHDR": true, "PLTE": true, "IDAT": true, "IEND": true, "tRNS": true, "cHRM": true, "gAMA": true, "iCCP": true,
	"sBIT": true,
	"sRGB": true, "cICP": true, "mDCV": true, "cLLI": true, "bKGD": true, "hIST": true, "pHYs": true, "sPLT": true,
	"acTL": true, "fcTL": true, "fdAT": true, // animation
}

const (
	chunkHeader = 8
	chunkSum    = 4
	maxExif     = 64 << 10
)

// png copies the chunks and writes IEND, even if the file lacks it.
func (c *stripper) png() error {
	whole, err := c.chunks()
	if whole && c.hasPixels && isCorrupt(err) {
		_, err = c.out.WriteString("\x00\x00\x00\x00IEND\xae\x42\x60\x82")
	}
	return err
}

// chunks copies chunks up to IEND. On error, whole reports whether the last copied chunk is complete.
func (c *stripper) chunks() (whole bool, err error) {
	if err := c.copy(int64(len(pngSignature))); err != nil {
		return false, err
	}
	for {
		head, err := c.in.Peek(chunkHeader)
		if err != nil {
			return true, err
		}
		length, name := int64(binary.BigEndian.Uint32(head)), string(head[4:])
		if length > 1<<31-1 {
			return true, unreadable("invalid PNG chunk length %d", length)
		}
		if c.info.Width == 0 && (name != "IHDR" || length != 13) {
			return true, unreadable("PNG starts with chunk %q instead of a valid IHDR", name)
		}
		switch {
		case name == "IHDR":
			if err := c.pngHeader(); err != nil {
				return true, err
			}
			continue
		case name == "eXIf" && length <= maxExif && c.info.orientation == upright:
			if err := c.pngExif(int(length)); err != nil {
				return true, err
			}
			continue
		case name == "acTL":
			c.info.animated = true
		case name == "IDAT":
			c.hasPixels = true
		case !c.hasPixels:
			if content, err := c.in.Peek(chunkHeader + int(min(length, maxProfile))); err == nil {
				c.info.addChunk(name, content[chunkHeader:])
			}
		}
		kept := pngChunks[name]
		transfer := c.skip
		if kept {
			transfer = c.copy
		}
		if err := transfer(chunkHeader + length + chunkSum); err != nil || name == "IEND" {
			return !kept, err
		}
	}
}

func (c *stripper) pngHeader() error {
	if c.info.Width != 0 {
		return unreadable("duplicate PNG header")
	}
	chunk, err := c.take(chunkHeader + 13 + chunkSum)
	if err != nil {
		return err
	}
	width, height := binary.BigEndian.Uint32(chunk[chunkHeader:]), binary.BigEndian.Uint32(chunk[chunkHeader+4:])
	if width == 0 || height == 0 || width > 1<<31-1 || height > 1<<31-1 {
		return unreadable("invalid PNG size %d × %d", width, height)
	}
	c.info.Width, c.info.Height = int(width), int(height)
	depth, interlaced := int(chunk[chunkHeader+8]), chunk[chunkHeader+12] != 0
	c.info.memory = saturate(c.info.Width, c.info.Height, 4*max(1, depth/8))
	if interlaced {
		c.info.memory = saturate(c.info.memory, 2, 1)
	}
	_, err = c.out.Write(chunk)
	return err
}

// pngExif keeps only the orientation.
func (c *stripper) pngExif(length int) error {
	chunk, err := c.take(chunkHeader + length + chunkSum)
	if err != nil {
		return err
	}
	if c.info.orientation = orientationIn(chunk[chunkHeader : chunkHeader+length]); c.info.orientation == upright {
		return nil
	}
	exif := append([]byte("eXIf"), exifWith(c.info.orientation)...)
	_, _ = c.out.Write(binary.BigEndian.AppendUint32(nil, uint32(len(exif)-4)))
	_, _ = c.out.Write(exif)
	_, err = c.out.Write(binary.BigEndian.AppendUint32(nil, crc32.ChecksumIEEE(exif)))
	return err
}

// saturate multiplies positive numbers, saturating instead of overflowing.
func saturate(a, b, c int) int {
	const most = 1 << 62
	if a > most/b || a*b > most/c {
		return most
	}
	return a * b * c
}
