package link

import (
	"encoding/binary"
	"fmt"
	"io"
	"slices"
	"time"

	"hubbub/cluster/rpc"
)

// Wire format, all numbers big-endian:
//
//	stream preamble   op(1) kindLength(1) kind
//	request           milliseconds(4) bodyLength(4) body, then end of stream
//	response          0 bodyLength(4) body, or 1 codeLength(1) code textLength(2) text
//	stream frames     frameLength(4) frame …
//	datagram packet   sequence(4), then length(2) datagram …
//
// milliseconds is the caller's remaining timeout, 0 for none, so clocks need not agree. sequence is the number of the
// packet's first datagram, counted from 0 per connection.

// The first byte of a stream.
const (
	opPing byte = iota + 1
	opRequest
	opStream
)

// The first byte of a response.
const (
	responseBody byte = iota
	responseError
)

const (
	// MaxFrame limits a stream frame, in bytes.
	MaxFrame = 32 << 20
	// MaxKind limits the kind of a request or stream, in bytes.
	MaxKind = 64
	// maxCode and maxText limit the parts of an error, in bytes.
	maxCode = 255
	maxText = 4 << 10
	// sequenceSize is the size of the number at the beginning of a packet, and lengthSize that of
	// the length before each of its datagrams.
	sequenceSize, lengthSize = 4, 2
	// firstChunk is the most that a reader allocates before data arrives.
	firstChunk = 16 << 10
)

func appendPreamble(b []byte, op byte, kind string) []byte {
	b = append(b, op, byte(len(kind)))
	return append(b, kind...)
}

func readPreamble(r io.Reader) (op byte, kind string, err error) {
	var head [2]byte
	if _, err = io.ReadFull(r, head[:]); err != nil {
		return 0, "", err
	}
	if head[0] < opPing || head[0] > opStream {
		return 0, "", fmt.Errorf("%w: unknown kind of stream %d", ErrProtocol, head[0])
	}
	if head[1] > MaxKind {
		return 0, "", fmt.Errorf("%w: kind of %d bytes", ErrProtocol, head[1])
	}
	name := make([]byte, head[1])
	if _, err = io.ReadFull(r, name); err != nil {
		return 0, "", unexpected(err)
	}
	return head[0], string(name), nil
}

func appendRequest(b []byte, timeout time.Duration, body []byte) []byte {
	// Rounded up, since 0 would be no limit.
	ms := min((timeout+time.Millisecond-1)/time.Millisecond, 1<<31)
	b = binary.BigEndian.AppendUint32(b, uint32(ms))
	b = binary.BigEndian.AppendUint32(b, uint32(len(body)))
	return append(b, body...)
}

func readRequest(r io.Reader) (timeout time.Duration, body []byte, err error) {
	var head [8]byte
	if _, err = io.ReadFull(r, head[:]); err != nil {
		return 0, nil, unexpected(err)
	}
	body, err = readBounded(r, binary.BigEndian.Uint32(head[4:]), rpc.MaxBody)
	return time.Duration(binary.BigEndian.Uint32(head[:])) * time.Millisecond, body, err
}

func appendResponse(b, body []byte) []byte {
	b = append(b, responseBody)
	b = binary.BigEndian.AppendUint32(b, uint32(len(body)))
	return append(b, body...)
}

func encodeError(e *rpc.RemoteError) []byte {
	code, text := e.Code[:min(len(e.Code), maxCode)], e.Text[:min(len(e.Text), maxText)]
	b := append(make([]byte, 0, 4+len(code)+len(text)), responseError, byte(len(code)))
	b = append(b, code...)
	b = binary.BigEndian.AppendUint16(b, uint16(len(text)))
	return append(b, text...)
}

// readResponse returns a *rpc.RemoteError for an error response.
func readResponse(r io.Reader) ([]byte, error) {
	var head [4]byte
	if _, err := io.ReadFull(r, head[:1]); err != nil {
		return nil, unexpected(err)
	}
	switch head[0] {
	case responseBody:
		if _, err := io.ReadFull(r, head[:]); err != nil {
			return nil, unexpected(err)
		}
		return readBounded(r, binary.BigEndian.Uint32(head[:]), rpc.MaxBody)
	case responseError:
		if _, err := io.ReadFull(r, head[:1]); err != nil {
			return nil, unexpected(err)
		}
		code, err := readBounded(r, uint32(head[0]), maxCode)
		if err != nil {
			return nil, err
		}
		if _, err = io.ReadFull(r, head[:2]); err != nil {
			return nil, unexpected(err)
		}
		text, err := readBounded(r, uint32(binary.BigEndian.Uint16(head[:])), maxText)
		if err != nil {
			return nil, err
		}
		return nil, &rpc.RemoteError{Code: string(code), Text: string(text)}
	default:
		return nil, fmt.Errorf("%w: unknown response type %d", ErrProtocol, head[0])
	}
}

// readFrame returns io.EOF only when the stream ends before a frame.
func readFrame(r io.Reader) ([]byte, error) {
	var head [4]byte
	if _, err := io.ReadFull(r, head[:]); err != nil {
		return nil, err
	}
	return readBounded(r, binary.BigEndian.Uint32(head[:]), MaxFrame)
}

// readBounded reads n bytes. It allocates at most firstChunk or four times the bytes that have
// arrived, so a peer cannot use up memory by announcing a large length.
func readBounded(r io.Reader, n, limit uint32) ([]byte, error) {
	if n > limit {
		return nil, fmt.Errorf("%w: %w: %d bytes announced, %d allowed", ErrProtocol, rpc.ErrTooLarge, n, limit)
	}
	b := make([]byte, 0, min(n, firstChunk))
	for len(b) < int(n) {
		if len(b) == cap(b) {
			b = slices.Grow(b, min(int(n)-len(b), 2*len(b)))
		}
		got, err := r.Read(b[len(b):min(cap(b), int(n))])
		b = b[:len(b)+got]
		if err != nil && len(b) < int(n) {
			return nil, unexpected(err)
		}
	}
	return b, nil
}

func appendDatagram(packet, b []byte) []byte {
	packet = binary.BigEndian.AppendUint16(packet, uint16(len(b)))
	return append(packet, b...)
}

// readPacket passes each datagram to take and reports whether the whole packet is well-formed.
func readPacket(packet []byte, take func(sequence uint32, b []byte)) bool {
	if len(packet) < sequenceSize {
		return false
	}
	sequence, rest := binary.BigEndian.Uint32(packet), packet[sequenceSize:]
	for ; len(rest) >= lengthSize; sequence++ {
		end := lengthSize + int(binary.BigEndian.Uint16(rest))
		if end > len(rest) {
			return false
		}
		take(sequence, rest[lengthSize:end:end])
		rest = rest[end:]
	}
	return len(rest) == 0
}

// unexpected turns the end of a stream within a message into io.ErrUnexpectedEOF.
func unexpected(err error) error {
	if err == io.EOF { //nolint:errorlint // io.ReadFull and quic.Stream return it as it is
		return io.ErrUnexpectedEOF
	}
	return err
}
