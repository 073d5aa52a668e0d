package imaging

import (
	"encoding/binary"
	"io"
)

// Blocks of GIF (GIF89a, appendix A).
const (
	gifExtension   = 0x21
	gifImage       = 0x2c
	gifTrailer     = 0x3b
	gifComment     = 0xfe
	gifApplication = 0xff
)

func (c *stripper) gif() error {
	screen, err := c.take(13)
	if err != nil {
		return err
	}
	c.info.Width, c.info.Height = int(binary.LittleEndian.Uint16(screen[6:])),
		int(binary.LittleEndian.Uint16(screen[8:]))
	c.info.memory = c.info.Width * c.info.Height
	_, _ = c.out.Write(screen)
	if err := c.gifColorTable(screen[10]); err != nil {
		return err
	}
	for images := 0; ; {
		kind, err := c.in.ReadByte()
		if err == io.EOF && images > 0 { //nolint:errorlint // bufio returns it as it is
			kind, err = gifTrailer, nil // browsers accept a missing trailer
		}
		if err != nil {
			return err
		}
		switch kind {
		case gifTrailer:
			return c.out.WriteByte(gifTrailer)
		case gifExtension:
			err = c.gifExtension()
		case gifImage:
			images++
			c.info.animated = images > 1
			err = c.gifImage()
		default:
			return unreadable("unknown GIF block %#x", kind)
		}
		if err != nil {
			return err
		}
	}
}

// gifColorTable copies a color table if the flags announce one.
func (c *stripper) gifColorTable(flags byte) error {
	if flags&0x80 == 0 {
		return nil
	}
	return c.copy(3 << (flags&7 + 1))
}

func (c *stripper) gifImage() error {
	head, err := c.take(9)
	if err != nil {
		return err
	}
	_ = c.out.WriteByte(gifImage)
	_, _ = c.out.Write(head)
	if err := c.gifColorTable(head[8]); err != nil {
		return err
	}
	if c.info.Width == 0 || c.info.Height == 0 { // then browsers take the size of the first image
		c.info.Width, c.info.Height = int(binary.LittleEndian.Uint16(head[4:])),
			int(binary.LittleEndian.Uint16(head[6:]))
	}
	if err := c.copy(1); err != nil {
		return err
	}
	c.hasPixels = true
	return c.gifBlocks(true)
}

// gifExtension drops comments and application extensions such as XMP, except the two that hold the loop count.
func (c *stripper) gifExtension() error {
	head, err := c.in.Peek(13)
	if err != nil && len(head) < 2 {
		return err
	}
	keep := head[0] != gifComment
	if head[0] == gifApplication {
		name := string(head[2:])
		keep = name == "NETSCAPE2.0" || name == "ANIMEXTS1.0"
	}
	if !keep {
		if err := c.skip(1); err != nil {
			return err
		}
		return c.gifBlocks(false)
	}
	_ = c.out.WriteByte(gifExtension)
	if err := c.copy(1); err != nil {
		return err
	}
	return c.gifBlocks(true)
}

// gifBlocks copies or skips data sub-blocks up to the terminator.
func (c *stripper) gifBlocks(keep bool) error {
	for {
		size, err := c.in.ReadByte()
		if err != nil {
			return err
		}
		transfer := c.skip
		if keep {
			_ = c.out.WriteByte(size)
			transfer = c.copy
		}
		if err := transfer(int64(size)); err != nil || size == 0 {
			return err
		}
	}
}
