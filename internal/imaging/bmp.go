package imaging

import (
	"encoding/binary"
	"io"
)

// isBMP checks the header: "BM", the file size and four zero bytes.
func isBMP(head []byte) bool {
	return len(head) >= 10 && string(head[:2]) == "BM" && binary.LittleEndian.Uint32(head[6:]) == 0
}

// bmp copies a BMP, which has no metadata. Its header is a BITMAPFILEHEADER followed by a BITMAPCOREHEADER or a longer
// one.
func (c *stripper) bmp() error {
	const (
		header = 26
		core   = 12 // size of BITMAPCOREHEADER
	)
	head, err := c.in.Peek(header)
	if err != nil {
		return err
	}
	switch size := binary.LittleEndian.Uint32(head[14:]); {
	case size == core:
		c.info.Width, c.info.Height = int(binary.LittleEndian.Uint16(head[18:])),
			int(binary.LittleEndian.Uint16(head[20:]))
	case size < 40 || size > 1<<10:
		return unreadable("invalid BMP header size %d", size)
	default:
		width, height := int32(binary.LittleEndian.Uint32(head[18:])), int32(binary.LittleEndian.Uint32(head[22:]))
		c.info.Width, c.info.Height = int(width), max(int(height), -int(height)) // negative means top-down
	}
	c.info.memory = saturate(max(c.info.Width, 1), max(c.info.Height, 1), 4)
	c.hasPixels = true
	_, err = io.Copy(c.out, c.in)
	return err
}
