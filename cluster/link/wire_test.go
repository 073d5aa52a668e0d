package link

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"hubbub/cluster/rpc"
)

func TestWireRoundTrip(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		op := rapid.ByteRange(opPing, opStream).Draw(t, "op")
		kind := rapid.StringN(0, -1, MaxKind).Draw(t, "kind")
		body := rapid.SliceOfN(rapid.Byte(), 0, 3*firstChunk).Draw(t, "body")
		timeout := time.Duration(rapid.Int64Range(0, int64(time.Hour)).Draw(t, "timeout"))

		r := bytes.NewReader(appendRequest(appendPreamble(nil, op, kind), timeout, body))
		gotOp, gotKind, err := readPreamble(r)
		require.True(t, err == nil && gotOp == op && gotKind == kind, "preamble: %d %q %v", gotOp, gotKind, err)
		got, gotBody, err := readRequest(r)
		require.True(t, err == nil && bytes.Equal(gotBody, body), "request: %d bytes, %v", len(gotBody), err)
		require.True(t, got >= timeout && got < timeout+time.Millisecond, "timeout %v became %v", timeout, got)
		answer, err := readResponse(bytes.NewReader(appendResponse(nil, body)))
		require.True(t, err == nil && bytes.Equal(answer, body), "response: %d bytes, %v", len(answer), err)
		want := rpc.RemoteError{
			Code: rapid.StringN(0, -1, maxCode).Draw(t, "code"),
			Text: rapid.StringN(0, -1, maxText).Draw(t, "text"),
		}
		_, err = readResponse(bytes.NewReader(encodeError(&want)))
		remote, ok := errors.AsType[*rpc.RemoteError](err)
		require.True(t, ok && *remote == want, "error: %v", err)
	})
}

// trickleReader returns a few bytes at a time and checks how much buffer it is offered.
type trickleReader struct {
	t     *rapid.T
	left  int
	given int
}

func (m *trickleReader) Read(p []byte) (int, error) {
	require.LessOrEqual(m.t, len(p), max(firstChunk, 4*m.given), "bytes of memory after %d bytes of data", m.given)
	if m.left == 0 {
		return 0, io.EOF
	}
	n := min(m.left, len(p), rapid.IntRange(1, 1<<20).Draw(m.t, "read"))
	m.left -= n
	m.given += n
	return n, nil
}

// Memory is allocated for the bytes that arrive, not for the announced length.
func TestAnnouncedLengthDoesNotAllocate(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		announced := rapid.IntRange(1, MaxFrame).Draw(t, "announced")
		sent := rapid.IntRange(0, announced).Draw(t, "sent")
		b, err := readBounded(&trickleReader{t: t, left: sent}, uint32(announced), MaxFrame)
		require.False(t, sent == announced && (err != nil || len(b) != announced), "%d of %d bytes, %v", len(b),
			announced, err)
		require.False(t, sent < announced && !errors.Is(err, io.ErrUnexpectedEOF), "after %d of %d bytes: %v", sent,
			announced, err)
	})
}

func TestLengthLimits(t *testing.T) {
	length := func(n uint32) []byte { return binary.BigEndian.AppendUint32(nil, n) }
	errOf := func(_ []byte, err error) error { return err }
	_, _, body := readRequest(bytes.NewReader(append(make([]byte, 4), length(rpc.MaxBody+1)...)))
	_, _, kind := readPreamble(bytes.NewReader([]byte{opStream, MaxKind + 1}))
	_, _, op := readPreamble(bytes.NewReader([]byte{99, 0}))
	for what, err := range map[string]error{
		"body": body, "kind": kind, "op": op,
		"frame":  errOf(readFrame(bytes.NewReader(length(MaxFrame + 1)))),
		"answer": errOf(readResponse(bytes.NewReader(append([]byte{responseBody}, length(rpc.MaxBody+1)...)))),
		"text":   errOf(readResponse(bytes.NewReader([]byte{responseError, 0, 0xff, 0xff}))),
		"status": errOf(readResponse(bytes.NewReader([]byte{99}))),
	} {
		assert.ErrorIs(t, err, ErrProtocol, what)
	}
}

// Whatever a parser accepts must re-encode to the same bytes.

func FuzzPreamble(f *testing.F) {
	f.Add(appendPreamble(nil, opStream, "room"))
	f.Add([]byte{opRequest, 255, 1})
	f.Fuzz(func(t *testing.T, data []byte) {
		r := bytes.NewReader(data)
		if op, kind, err := readPreamble(r); err == nil {
			same(t, data, r, appendPreamble(nil, op, kind))
		}
	})
}

func FuzzRequest(f *testing.F) {
	f.Add(appendRequest(nil, time.Second, []byte("body")))
	f.Add([]byte{0, 0, 0, 0, 0xff, 0xff, 0xff, 0xff})
	f.Fuzz(func(t *testing.T, data []byte) {
		r := bytes.NewReader(data)
		if timeout, body, err := readRequest(r); err == nil && timeout <= 1<<31*time.Millisecond {
			same(t, data, r, appendRequest(nil, timeout, body))
		}
	})
}

func FuzzResponse(f *testing.F) {
	f.Add(appendResponse(nil, []byte("body")))
	f.Add(encodeError(&rpc.RemoteError{Code: "code", Text: "text"}))
	f.Add([]byte{responseBody, 0xff, 0xff, 0xff, 0xff})
	f.Fuzz(func(t *testing.T, data []byte) {
		r := bytes.NewReader(data)
		body, err := readResponse(r)
		if remote, ok := errors.AsType[*rpc.RemoteError](err); ok {
			same(t, data, r, encodeError(remote))
		} else if err == nil {
			same(t, data, r, appendResponse(nil, body))
		}
	})
}

func FuzzFrame(f *testing.F) {
	f.Add(append(binary.BigEndian.AppendUint32(nil, 5), "frame"...))
	f.Add([]byte{0x02, 0, 0, 0, 1})
	f.Fuzz(func(t *testing.T, data []byte) {
		r := bytes.NewReader(data)
		if frame, err := readFrame(r); err == nil {
			same(t, data, r, append(binary.BigEndian.AppendUint32(nil, uint32(len(frame))), frame...))
		}
	})
}

func FuzzPacket(f *testing.F) {
	f.Add(appendDatagram(appendDatagram([]byte{0, 0, 0, 1}, []byte("first")), nil))
	f.Add([]byte{0, 0, 0, 1, 0xff, 0xff, 1})
	f.Fuzz(func(t *testing.T, data []byte) {
		if len(data) < sequenceSize {
			return
		}
		written, next := data[:sequenceSize:sequenceSize], binary.BigEndian.Uint32(data)
		ok := readPacket(data, func(sequence uint32, b []byte) {
			assert.Equal(t, next, sequence)
			next++
			written = appendDatagram(written, b)
		})
		assert.True(t, bytes.HasPrefix(data, written) && ok == (len(written) == len(data)),
			"read %x, wrote %x; to the end: %v", data, written, ok)
	})
}

func same(t *testing.T, data []byte, rest *bytes.Reader, written []byte) {
	t.Helper()
	assert.Equal(t, written, data[:len(data)-rest.Len()])
}
