package oggopus

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
)

const (
	pageHeaderSize = 27 // up to the segment table (RFC 3533, section 6)
	headerPackets  = 2  // OpusHead and OpusTags
	// maxPacketSize bounds a packet that spans pages.
	maxPacketSize = 64 << 10
)

// Reader reads the audio packets of a file that a Writer wrote.
type Reader struct {
	from     *bufio.Reader
	header   [pageHeaderSize]byte
	table    [maxSegments]byte
	segments []byte // unread part of table
	packet   []byte
	skipped  int // header packets
}

// NewReader returns a Reader.
func NewReader(from io.Reader) *Reader { return &Reader{from: bufio.NewReader(from)} }

// Next returns the next packet, valid until the next call, or io.EOF after the last.
func (r *Reader) Next() ([]byte, error) {
	for r.packet = r.packet[:0]; ; {
		if len(r.segments) == 0 {
			if err := r.nextPage(); err != nil {
				return nil, err
			}
			continue
		}
		size, start := int(r.segments[0]), len(r.packet)
		r.segments = r.segments[1:]
		if start+size > maxPacketSize {
			return nil, ErrMalformed
		}
		r.packet = append(r.packet, make([]byte, size)...)
		if err := r.read(r.packet[start:]); err != nil {
			return nil, err
		}
		switch {
		case size == 255: // the packet continues
		case r.skipped < headerPackets:
			r.skipped++
			r.packet = r.packet[:0]
		default:
			return r.packet, nil
		}
	}
}

func (r *Reader) nextPage() error {
	if _, err := r.from.Peek(1); err != nil {
		return err
	}
	if err := r.read(r.header[:]); err != nil {
		return err
	}
	if !bytes.HasPrefix(r.header[:], []byte("OggS")) {
		return errors.New("not an Ogg page")
	}
	r.segments = r.table[:r.header[pageHeaderSize-1]]
	return r.read(r.segments)
}

// read fills b from within a page.
func (r *Reader) read(b []byte) error {
	_, err := io.ReadFull(r.from, b)
	if errors.Is(err, io.EOF) {
		err = io.ErrUnexpectedEOF
	}
	if err != nil {
		return fmt.Errorf("read Ogg page: %w", err)
	}
	return nil
}

// IsFiller reports whether a packet is the silence with which a Writer fills gaps.
func IsFiller(packet []byte) bool {
	return bytes.Equal(packet, silence) || bytes.Equal(packet, longerSilence)
}

// Size returns the size of a file of at least one packet, each of 20 ms and packetSize bytes, up to 1,274.
func Size(packets int64, packetSize int, tags ...Tag) int64 {
	var headers bytes.Buffer
	NewWriter(&headers, 0, tags...)
	segments := int64(packetSize/255 + 1)
	const perPage = pageLength / frame
	pages := (packets + perPage - 1) / perPage
	return int64(headers.Len()) + pages*pageHeaderSize + packets*(segments+int64(packetSize))
}
