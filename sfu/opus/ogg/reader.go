package ogg

import (
	"bufio"
	"encoding/binary"
	"errors"
	"io"
	"slices"
)

// ErrNoPage means that the input does not continue with a page.
var ErrNoPage = errors.New("not an Ogg page")

// Reader reads pages. It holds one at a time, of at most 64 KiB, so the input may be a pipe.
type Reader struct {
	in  *bufio.Reader
	raw []byte // the current page
}

// NewReader returns a Reader.
func NewReader(in io.Reader) *Reader { return &Reader{in: bufio.NewReader(in)} }

// Next returns the next page, valid until the next call. It does not verify the checksum: see [Reader.Intact].
//
// The error is io.EOF if the input ends between pages, io.ErrUnexpectedEOF if it ends within one, ErrNoPage, or the
// input's own.
func (r *Reader) Next() (Page, error) {
	magic, err := r.in.Peek(len(capturePattern))
	switch {
	case err != nil && !errors.Is(err, io.EOF):
		return Page{}, err
	case len(magic) == 0:
		return Page{}, io.EOF
	case string(magic) != capturePattern:
		return Page{}, ErrNoPage
	}
	r.raw = r.raw[:0]
	if err := r.read(HeaderSize); err != nil {
		return Page{}, err
	}
	if err := r.read(int(r.raw[HeaderSize-1])); err != nil {
		return Page{}, err
	}
	bodyOffset, bodySize := len(r.raw), 0
	for _, length := range r.raw[HeaderSize:] {
		bodySize += int(length)
	}
	if err := r.read(bodySize); err != nil {
		return Page{}, err
	}
	return Page{
		Flags:    r.raw[flagsOffset],
		Granule:  int64(binary.LittleEndian.Uint64(r.raw[granuleOffset:])),
		Serial:   binary.LittleEndian.Uint32(r.raw[serialOffset:]),
		Sequence: binary.LittleEndian.Uint32(r.raw[sequenceOffset:]),
		Segments: r.raw[HeaderSize:bodyOffset],
		Body:     r.raw[bodyOffset:],
	}, nil
}

// read appends n bytes to the current page.
func (r *Reader) read(n int) error {
	start := len(r.raw)
	r.raw = slices.Grow(r.raw, n)[:start+n]
	_, err := io.ReadFull(r.in, r.raw[start:])
	if errors.Is(err, io.EOF) {
		return io.ErrUnexpectedEOF
	}
	return err
}

// Intact reports whether the current page has the right checksum. It is only valid after Next has succeeded.
func (r *Reader) Intact() bool {
	return checksum(r.raw) == binary.LittleEndian.Uint32(r.raw[checksumOffset:])
}

// SkipToPage discards input up to the start of a page. It returns io.EOF if there is none.
func (r *Reader) SkipToPage() error {
	for {
		magic, err := r.in.Peek(len(capturePattern))
		if err != nil || string(magic) == capturePattern {
			return err
		}
		_, _ = r.in.Discard(1) // the byte is buffered
	}
}
