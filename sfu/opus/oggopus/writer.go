// Package oggopus muxes timed Opus packets from RTP into an Ogg file (RFC 3533, RFC 7845).
package oggopus

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"hubbub/sfu/opus"
	"hubbub/sfu/opus/ogg"
)

// Rate is the sample rate. All times are in samples.
const Rate = 48_000

const (
	// preSkip is the encoder delay of libopus, which all browsers use.
	preSkip = 312
	// pageLength is the duration of a page, and so the seek granularity.
	pageLength = Rate
	// Gaps up to maxLost are packet loss, which players conceal (RFC 7845, section 4.1). Longer gaps are silence.
	maxLost = Rate / 10
	// maxEarly is how far a packet may overlap the previous one, to allow for clock drift.
	maxEarly = Rate / 2
	// frame is the length of a silent frame.
	frame = Rate / 50
)

// A silent frame of 20 ms, and a packet with six of them: fullband CELT, mono (RFC 6716, section
// 3.1). 0xff 0xfe is what libopus makes of digital silence.
var (
	silence       = []byte{0xf8, 0xff, 0xfe}
	longerSilence = []byte{0xfb, 6, 0xff, 0xfe, 0xff, 0xfe, 0xff, 0xfe, 0xff, 0xfe, 0xff, 0xfe, 0xff, 0xfe}
)

// ErrMalformed is returned for an invalid Opus packet.
var ErrMalformed = errors.New("malformed Opus packet")

// Writer writes one file. Close ends the file.
type Writer struct {
	to     io.Writer
	serial uint32
	pages  uint32

	end       int64 // of the audio so far
	pageStart int64 // start of the current page
	segments  []byte
	body      []byte
	last      byte // TOC byte of the last speech packet, or 0
	err       error
}

// Tag is a comment field, such as TITLE or ARTIST.
type Tag struct{ Name, Value string }

// NewWriter begins a file. The serial number identifies its stream.
func NewWriter(to io.Writer, serial uint32, tags ...Tag) *Writer {
	w := &Writer{to: to, serial: serial}
	// Stereo; mono packets play on both channels (RFC 7845, section 5.1.1).
	head := append([]byte("OpusHead"), 1, 2)
	head = binary.LittleEndian.AppendUint16(head, preSkip)
	head = binary.LittleEndian.AppendUint32(head, Rate)
	w.add(append(head, 0, 0, 0)) // no gain, one stream
	w.flush(ogg.First, 0)
	text := func(to []byte, s string) []byte {
		return append(binary.LittleEndian.AppendUint32(to, uint32(len(s))), s...)
	}
	about := text([]byte("OpusTags"), "Hubbub")
	about = binary.LittleEndian.AppendUint32(about, uint32(len(tags)))
	for _, t := range tags {
		about = text(about, t.Name+"="+t.Value)
	}
	w.add(about)
	w.flush(0, 0)
	return w
}

// Write adds a packet at the given position. Packets must be in order. Gaps are filled, and a packet that overlaps the
// previous one by more than maxEarly is dropped.
func (w *Writer) Write(at int64, packet []byte) error {
	parsed, ok := opus.Parse(packet)
	if !ok {
		return ErrMalformed
	}
	if at < w.end-maxEarly {
		return w.err
	}
	w.fill(at)
	w.last = packet[0]
	w.writePacket(packet, int64(parsed.Duration()))
	return w.err
}

// fill pads the stream to within one frame of until.
func (w *Writer) fill(until int64) {
	if lost, _ := opus.Parse([]byte{w.last &^ 3}); until-w.end <= maxLost && w.last != 0 {
		for length := int64(lost.Duration()); until-w.end >= length; {
			w.writePacket([]byte{w.last &^ 3}, length) // an empty frame signals loss
		}
	}
	for until-w.end >= 6*frame && w.err == nil {
		w.writePacket(longerSilence, 6*frame)
	}
	for until-w.end >= frame && w.err == nil {
		w.writePacket(silence, frame)
	}
}

func (w *Writer) writePacket(packet []byte, length int64) {
	if len(w.segments)+len(packet)/ogg.FullSegment+1 > ogg.MaxSegments || w.end-w.pageStart >= pageLength {
		w.flush(0, w.end)
	}
	w.add(packet)
	w.end += length
}

// add appends a packet and its lacing values to the page.
func (w *Writer) add(packet []byte) {
	for range len(packet) / ogg.FullSegment {
		w.segments = append(w.segments, ogg.FullSegment)
	}
	w.segments = append(w.segments, byte(len(packet)%ogg.FullSegment))
	w.body = append(w.body, packet...)
}

// flush writes a page with the given granule position.
func (w *Writer) flush(flags byte, samples int64) {
	page := ogg.Page{
		Flags:    flags,
		Granule:  samples,
		Serial:   w.serial,
		Sequence: w.pages,
		Segments: w.segments,
		Body:     w.body,
	}
	if w.err == nil {
		if _, err := w.to.Write(page.Encode()); err != nil {
			w.err = fmt.Errorf("write Ogg page: %w", err)
		}
	}
	w.pages++
	w.pageStart, w.segments, w.body = w.end, w.segments[:0], w.body[:0]
}

// Flush ends the current page, so that a live listener gets its packets now.
func (w *Writer) Flush() error {
	if len(w.segments) > 0 {
		w.flush(0, w.end)
	}
	return w.err
}

// Close pads the stream with silence up to until and ends it.
func (w *Writer) Close(until int64) error {
	w.last = 0
	w.fill(until)
	w.flush(ogg.Last, w.end)
	return w.err
}
