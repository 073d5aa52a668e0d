// Package imaging identifies untrusted images, strips their metadata and creates thumbnails. It has no side effects,
// and its memory and time are bounded for any input.
package imaging

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
)

// Supported media types.
const (
	JPEG = "image/jpeg"
	PNG  = "image/png"
	APNG = "image/apng" // animated PNG
	GIF  = "image/gif"
	WebP = "image/webp"
	BMP  = "image/bmp"
)

// Image errors.
var (
	ErrUnreadable = errors.New("unreadable image")
	ErrTooLarge   = errors.New("image has too many pixels")
)

// MaxPixels is 200 megapixels, more than cameras produce or browsers display.
const MaxPixels = 200_000_000

// Info describes an image.
type Info struct {
	Type          string // media type
	Width, Height int    // after applying the orientation

	// orientation is the Exif orientation.
	orientation int
	// memory estimates the bytes needed for decoding.
	memory   int
	animated bool
	colorInfo
}

// TypeOf returns a file's media type from its first 12 bytes, or "" if unsupported.
func TypeOf(head []byte) string {
	switch {
	case bytes.HasPrefix(head, []byte("\xff\xd8\xff")):
		return JPEG
	case bytes.HasPrefix(head, []byte(pngSignature)):
		return PNG
	case bytes.HasPrefix(head, []byte("GIF87a")), bytes.HasPrefix(head, []byte("GIF89a")):
		return GIF
	case len(head) >= 12 && string(head[:4]) == "RIFF" && string(head[8:12]) == "WEBP":
		return WebP
	case isBMP(head):
		return BMP
	}
	return ""
}

// Strip copies an image without its metadata (location, camera, comments) and trailing data. The orientation, color
// profile and image data are preserved. The copy is at most 100 bytes larger than the original.
//
// A corrupt file is copied up to the corruption, since browsers display partial images. ErrUnreadable means that there
// is no image data at all.
func Strip(to io.Writer, from io.ReadSeeker) (Info, error) {
	info, err := strip(to, from)
	switch {
	case isCorrupt(err) && !errors.Is(err, ErrUnreadable):
		return info, fmt.Errorf("%w: file is truncated", ErrUnreadable)
	case err != nil:
		return info, err
	case info.Width < 1 || info.Height < 1:
		return info, fmt.Errorf("%w: no pixels", ErrUnreadable)
	case info.Width > MaxPixels/info.Height:
		return info, fmt.Errorf("%w: %d × %d, the limit is %d million", ErrTooLarge, info.Width, info.Height,
			MaxPixels/1_000_000)
	}
	if info.orientation > 4 {
		info.Width, info.Height = info.Height, info.Width
	}
	return info, nil
}

func strip(to io.Writer, from io.ReadSeeker) (Info, error) {
	in := bufio.NewReaderSize(from, bufferSize)
	head, err := in.Peek(12)
	if err != nil {
		return Info{}, err
	}
	c := stripper{
		in:   in,
		out:  bufio.NewWriterSize(to, bufferSize),
		info: Info{Type: TypeOf(head), orientation: upright},
	}
	switch c.info.Type {
	case JPEG:
		err = c.jpeg()
	case PNG:
		err = c.png()
	case GIF:
		err = c.gif()
	case WebP:
		err = c.webp(from)
	case BMP:
		err = c.bmp()
	default:
		err = fmt.Errorf("%w: not a JPEG, PNG, GIF, WebP or BMP", ErrUnreadable)
	}
	if err != nil && (!c.hasPixels || !isCorrupt(err)) {
		return c.info, err
	}
	if c.info.animated && c.info.Type == PNG {
		c.info.Type = APNG
	}
	return c.info, c.out.Flush()
}

// isCorrupt distinguishes a corrupt file from an I/O error.
func isCorrupt(err error) bool {
	return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, ErrUnreadable)
}

const bufferSize = 64 << 10

// stripper copies one image. Write errors are reported by out.Flush.
type stripper struct {
	in   *bufio.Reader
	out  *bufio.Writer
	info Info
	// hasPixels is set once some image data was copied.
	hasPixels bool
}

func (c *stripper) copy(n int64) error {
	_, err := io.CopyN(c.out, c.in, n)
	return err
}

func (c *stripper) skip(n int64) error {
	_, err := io.CopyN(io.Discard, c.in, n)
	return err
}

// take reads n bytes; n must be small.
func (c *stripper) take(n int) ([]byte, error) {
	b := make([]byte, n)
	_, err := io.ReadFull(c.in, b)
	return b, err
}

func unreadable(format string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrUnreadable, fmt.Sprintf(format, args...))
}
