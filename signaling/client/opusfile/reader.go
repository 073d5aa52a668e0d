// Package opusfile reads Ogg Opus files (RFC 7845) as RTP payloads (RFC 7587), without decoding them.
//
// It follows chained files, ignores multiplexed streams such as cover art, and splits packets that
// are too large for a datagram. Pre-skip and end trimming are not applied: they are a few
// milliseconds, and RTP cannot express them.
package opusfile

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"time"

	"hubbub/sfu/opus"
	"hubbub/sfu/opus/ogg"
)

const (
	// Packets above either limit are split into their frames, which have at most 60 ms and 1,275
	// bytes (RFC 6716, section 3.2.1). The size leaves room for headers on paths with a small MTU.
	maxUnsplitSize     = 1200
	maxUnsplitDuration = 60 * time.Millisecond

	// maxPacketSize is the size above which an audio packet is invalid (RFC 7845, section 6).
	maxPacketSize = 61_440

	tagsMagic = "OpusTags"
	clockRate = 48_000
)

// FormatError says why a file cannot be sent as it is.
type FormatError string

func (e FormatError) Error() string { return string(e) }

// Packet is one RTP payload.
type Packet struct {
	Payload  []byte
	Duration time.Duration
}

// Reader reads the audio of a file. It holds one Ogg page at a time, so the input may be a pipe.
type Reader struct {
	in       *ogg.Reader
	stream   stream
	queue    []Packet
	hasAudio bool
}

// stream is the selected logical stream in one link of a chained file.
type stream struct {
	started  bool  // the link's initial pages, one for each of its streams, are over
	selected bool  // a playable Opus stream was found
	rejected error // why the first Opus stream is not playable
	serial   uint32
	sequence uint32 // of the last page
	hasTags  bool
	ended    bool
	partial  []byte // the start of a packet that continues on the next page
}

// NewReader reads up to the first audio packet, so that most unplayable files fail here.
func NewReader(file io.Reader) (*Reader, error) {
	r := &Reader{in: ogg.NewReader(file)}
	if err := r.fill(); err != nil {
		return nil, err
	}
	return r, nil
}

// Next returns the next packet, or io.EOF after the last. Errors about the content are a
// [FormatError].
func (r *Reader) Next() (Packet, error) {
	if err := r.fill(); err != nil {
		return Packet{}, err
	}
	next := r.queue[0]
	r.queue = r.queue[1:]
	return next, nil
}

func (r *Reader) fill() error {
	for len(r.queue) == 0 {
		err := r.advance()
		if errors.Is(err, io.EOF) && !r.hasAudio {
			return cmp.Or[error](r.stream.rejected, FormatError("it has no Opus audio"))
		}
		if err != nil {
			return err
		}
	}
	r.hasAudio = true
	return nil
}

// advance processes one page.
func (r *Reader) advance() error {
	s := &r.stream
	if s.ended { // tag editors append ID3 or APE tags
		if err := readError(r.in.SkipToPage()); err != nil {
			return err
		}
	}
	p, err := readPage(r.in)
	if err != nil {
		return err
	}
	if p.Flags&ogg.First != 0 {
		if s.started {
			*s = stream{}
		}
		s.consider(p)
		return nil
	}
	s.started = true
	if !s.selected {
		return cmp.Or[error](s.rejected, FormatError("its audio is not Opus"))
	}
	if p.Serial != s.serial {
		return nil
	}
	s.ended = p.Flags&ogg.Last != 0
	return r.unpack(p)
}

// consider selects the stream that starts with this page if it is the first playable one. The
// identification header is alone on that page (RFC 7845, section 3).
func (s *stream) consider(first ogg.Page) {
	if s.selected || !bytes.HasPrefix(first.Body, []byte(headMagic)) {
		return
	}
	if err := checkHead(first.Body); err != nil {
		s.rejected = cmp.Or(s.rejected, err)
		return
	}
	s.selected, s.serial, s.sequence = true, first.Serial, first.Sequence
}

// unpack queues the packets that end on a page of the selected stream.
func (r *Reader) unpack(p ogg.Page) error {
	s := &r.stream
	// A capture of a live stream lacks pages. Packets that lost a part are dropped.
	continued := p.Flags&ogg.Continued != 0
	if !continued || p.Sequence != s.sequence+1 {
		s.partial = nil
	}
	s.sequence = p.Sequence
	headless := continued && s.partial == nil
	body := p.Body
	for _, length := range p.Segments {
		// The comment header may hold megabytes of cover art: only its start is needed.
		if !headless && len(s.partial) <= maxPacketSize {
			s.partial = append(s.partial, body[:length]...)
		}
		body = body[length:]
		if length == ogg.FullSegment {
			continue
		}
		packet := s.partial
		s.partial, headless = nil, false
		switch {
		case len(packet) == 0:
		case !s.hasTags && bytes.HasPrefix(packet, []byte(tagsMagic)):
			s.hasTags = true
		default:
			if err := r.enqueue(packet); err != nil {
				return err
			}
		}
	}
	return nil
}

// enqueue queues an audio packet, or each of its frames if it is too large.
func (r *Reader) enqueue(payload []byte) error {
	parsed, valid := opus.Parse(payload)
	if !valid || len(payload) > maxPacketSize {
		return FormatError("it is damaged: an Opus packet is malformed")
	}
	duration := time.Duration(parsed.Duration()) * time.Second / clockRate
	if len(payload) <= maxUnsplitSize && duration <= maxUnsplitDuration {
		r.queue = append(r.queue, Packet{payload, duration})
		return nil
	}
	const frameCountCode = 3 // bits of the first byte; 0 means one frame (RFC 6716, section 3.1)
	var frames [][]byte
	for frame := range parsed.Frames {
		frames = append(frames, append([]byte{payload[0] &^ frameCountCode}, frame...))
	}
	for _, frame := range frames {
		r.queue = append(r.queue, Packet{frame, duration / time.Duration(len(frames))})
	}
	return nil
}
