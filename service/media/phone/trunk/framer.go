package trunk

import (
	"bytes"
	"regexp"
	"strconv"
	"time"
)

const (
	// partialTimeout is how long the start of a message waits for its end, which a wrong Content-Length never brings.
	partialTimeout = 10 * time.Second
	// maxBody is more than any proxy forwards. A Content-Length above it is taken to be wrong.
	maxBody = 1 << 20
)

// startLine matches the first line of a request or response, loosely enough that most malformed requests get a 400.
var startLine = regexp.MustCompile(`(?i)^(SIP/\d\.\d \d|[a-z0-9._-]+ .*SIP/\d\.\d\s*$)`)

// framer splits a TCP or TLS stream into messages. After garbage it resumes at the next start line, since one
// connection may carry many calls.
type framer struct {
	pending []byte
	skip    int       // the unread rest of a message that is too large
	since   time.Time // when the incomplete message began
}

// add returns the messages that data completes.
func (f *framer) add(now time.Time, data []byte) (messages []frame) {
	if f.isIdle() || now.Sub(f.since) > partialTimeout {
		*f = framer{since: now}
	}
	f.pending = append(f.pending, data...)
	for {
		skipped := min(f.skip, len(f.pending))
		f.pending, f.skip = f.pending[skipped:], f.skip-skipped
		f.skipGarbage()
		head, size := sizeOf(f.pending)
		switch {
		case size > maxMessage:
			// Its body is skipped, so that text in there cannot pass for a message from the trunk.
			messages, f.skip = append(messages, frame{f.pending[:head], true}), size
		case size == 0 && len(f.pending) > maxMessage:
			messages, f.skip = append(messages, frame{f.pending, true}), len(f.pending)
		case size == 0 || size > len(f.pending):
			return messages
		default:
			messages, f.skip, f.since = append(messages, frame{f.pending[:size], false}), size, now
		}
	}
}

// frame is a message, or the start of one that is too large.
type frame struct {
	data     []byte
	tooLarge bool
}

func (f *framer) isIdle() bool { return len(f.pending) == 0 && f.skip == 0 }

func (f *framer) skipGarbage() {
	for {
		line, rest, complete := bytes.Cut(f.pending, []byte("\n"))
		if !complete || startLine.Match(line) {
			return
		}
		f.pending = rest
	}
}

// sizeOf returns the lengths of the first message's headers and of all of it, or zeros if its headers are incomplete.
func sizeOf(stream []byte) (head, size int) {
	if head = bytes.Index(stream, []byte("\r\n\r\n")); head < 0 {
		return 0, 0
	}
	head += len("\r\n\r\n")
	if lengths := splitText(stream[:head]).values("Content-Length"); len(lengths) > 0 {
		if length, err := strconv.ParseUint(lengths[0], 10, 32); err == nil && length <= maxBody {
			return head, head + int(length)
		}
	}
	return head, head
}
