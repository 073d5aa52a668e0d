package geotag

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
)

const (
	// scanBlockSize is how much is scanned at a time.
	scanBlockSize = 64 << 10
	// maxFound limits the Exif and XMP blocks in a corrupt image. Cameras write up to three.
	maxFound = 16
	// longestXMP limits an unterminated XMP packet to one JPEG segment.
	longestXMP = 64 << 10
)

var (
	beginXMP = []byte("<x:xmpmeta")
	endXMP   = []byte("</x:xmpmeta")
)

// Search erases location metadata from a corrupt image that cannot be parsed. It scans for TIFF headers with the usual
// first offset (Exif) and for the opening element of XMP.
func Search(file File, size int64) error {
	signatures := [][]byte{[]byte("II\x2a\x00\x08\x00\x00\x00"), []byte("MM\x00\x2a\x00\x00\x00\x08"), beginXMP}
	found := 0
	block := make([]byte, scanBlockSize+len(beginXMP)) // a signature may span two blocks
	for at := int64(0); at < size; at += scanBlockSize {
		n, err := file.ReadAt(block[:min(int64(len(block)), size-at)], at)
		if err != nil && !errors.Is(err, io.EOF) {
			return err
		}
		for i, mark := range signatures {
			for from := 0; ; {
				next := bytes.Index(block[from:n], mark)
				if next < 0 || from+next >= scanBlockSize {
					break
				}
				from += next + len(mark)
				if found++; found > maxFound {
					return ErrUnreadable
				}
				start := at + int64(from-len(mark))
				e := &eraser{
					file: part{io.NewSectionReader(file, start, size-start), io.NewOffsetWriter(file, start)},
					size: size - start,
					left: size - start,
				}
				switch i {
				case 0:
					err = e.tiff(binary.LittleEndian)
				case 1:
					err = e.tiff(binary.BigEndian)
				default:
					err = e.xmp()
				}
				if err := ignoreTruncated(err); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// part is the rest of a file.
type part struct {
	io.ReaderAt
	io.WriterAt
}

// xmp overwrites the XMP packet at the start of the file.
func (e *eraser) xmp() error {
	text := make([]byte, min(e.size, longestXMP))
	if _, err := e.file.ReadAt(text, 0); err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	length := len(text)
	if end := bytes.Index(text, endXMP); end >= 0 {
		length = end + len(endXMP)
	}
	return e.overwrite(0, int64(length), "", ' ')
}
