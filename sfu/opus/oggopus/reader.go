package oggopus

import (
	"bytes"
	"errors"
	"fmt"
	"io"

	"hubbub/sfu/opus/ogg"
)

const (
	headerPackets = 2 // OpusHead and OpusTags
	// maxPacketSize bounds a packet that spans pages.
	maxPacketSize = 64 << 10
)

// Reader reads the audio packets of a file that a Writer wrote. It ignores checksums, so that a damaged packet does not
// make the rest of a recording unreadable.
type Reader struct {
	pages   *ogg.Reader
	unread  ogg.Page // the rest of the current page
	packet  []byte
	skipped int // header packets
}

// NewReader returns a Reader.
func NewReader(from io.Reader) *Reader { return &Reader{pages: ogg.NewReader(from)} }

// Next returns the next packet, valid until the next call, or io.EOF after the last.
func (r *Reader) Next() ([]byte, error) {
	for r.packet = r.packet[:0]; ; {
		if len(r.unread.Segments) == 0 {
			if err := r.nextPage(); err != nil {
				return nil, err
			}
			continue
		}
		size := int(r.unread.Segments[0])
		if len(r.packet)+size > maxPacketSize {
			return nil, ErrMalformed
		}
		r.packet = append(r.packet, r.unread.Body[:size]...)
		r.unread.Segments, r.unread.Body = r.unread.Segments[1:], r.unread.Body[size:]
		switch {
		case size == ogg.FullSegment: // the packet continues
		case r.skipped < headerPackets:
			r.skipped++
			r.packet = r.packet[:0]
		default:
			return r.packet, nil
		}
	}
}

func (r *Reader) nextPage() (err error) {
	if r.unread, err = r.pages.Next(); err != nil && !errors.Is(err, io.EOF) {
		return fmt.Errorf("read Ogg page: %w", err)
	}
	return err
}

// IsFiller reports whether a packet is the silence with which a Writer fills gaps.
func IsFiller(packet []byte) bool {
	return bytes.Equal(packet, silence) || bytes.Equal(packet, longerSilence)
}

// Size returns the size of a file of at least one packet, each of 20 ms and packetSize bytes, up to 1,274.
func Size(packets int64, packetSize int, tags ...Tag) int64 {
	var headers bytes.Buffer
	NewWriter(&headers, 0, tags...)
	segments := int64(packetSize/ogg.FullSegment + 1)
	const perPage = pageLength / frame
	pages := (packets + perPage - 1) / perPage
	return int64(headers.Len()) + pages*ogg.HeaderSize + packets*(segments+int64(packetSize))
}
