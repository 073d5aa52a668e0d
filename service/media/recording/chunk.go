package recording

import (
	"encoding/binary"
	"errors"

	"hubbub/api/identity"
)

// A chunk has two kinds of entries: speakers and packets. A speaker precedes the writer's first packet from that
// speaker. Numbers are varints and strings are length-prefixed.
//
// Each packet follows its timing, encoded as a packet of speaker 0, which nodes of the previous release skip. Their
// packets have no timing, and a position instead of the arrival time.
const (
	entrySpeaker = 1 // number, user id, name, 1 for screen audio
	entryPacket  = 2 // the speaker's number, arrival in samples since the recording began, packet

	timingSpeaker = 0 // the stream in place of the arrival; sequence number, timestamp, 1 for silence, mode, language
	timingSize    = 7 // without the last two, which older nodes omit

	modeMusic, modeIngest = 1, 2
)

var errCorruptChunk = errors.New("corrupt recording chunk")

// speaker is a recorded audio source.
type speaker struct {
	user   identity.User
	screen bool // screen share audio
}

// trackKey identifies a speaker's track. It has no name, since that can change.
type trackKey struct {
	user   string
	screen bool
}

func (s speaker) key() trackKey { return trackKey{s.user.ID, s.screen} }

// timing is a packet's position in its RTP stream.
type timing struct {
	stream    uint64
	sequence  uint16
	timestamp uint32
	silent    bool   // no part of a turn
	music     bool   // not transcribed
	ingest    bool   // of a broadcast encoder, which is transcribed even as screen audio
	language  string // a BCP 47 tag, if the recording gets a transcript
}

func appendTiming(to []byte, t timing) []byte {
	var b [timingSize + 1]byte
	binary.BigEndian.PutUint16(b[:], t.sequence)
	binary.BigEndian.PutUint32(b[2:], t.timestamp)
	if t.silent {
		b[6] = 1
	}
	if t.ingest {
		b[7] = modeIngest
	} else if t.music {
		b[7] = modeMusic
	}
	return appendPacket(to, timingSpeaker, int64(t.stream), append(b[:], t.language...))
}

func appendText[T string | []byte](to []byte, text T) []byte {
	return append(binary.AppendUvarint(to, uint64(len(text))), text...)
}

func appendSpeaker(to []byte, number int, s speaker) []byte {
	to = binary.AppendUvarint(append(to, entrySpeaker), uint64(number))
	to = appendText(appendText(to, s.user.ID), s.user.Name)
	if s.screen {
		return append(to, 1)
	}
	return append(to, 0)
}

func appendPacket(to []byte, number int, at int64, packet []byte) []byte {
	to = binary.AppendUvarint(append(to, entryPacket), uint64(number))
	return appendText(binary.AppendUvarint(to, uint64(at)), packet)
}

// chunkReader decodes a chunk.
type chunkReader struct {
	rest   []byte
	broken bool
}

func (r *chunkReader) number() uint64 {
	n, length := binary.Uvarint(r.rest)
	if length <= 0 {
		r.rest, r.broken = nil, true
		return 0
	}
	r.rest = r.rest[length:]
	return n
}

func (r *chunkReader) text() []byte {
	length := r.number()
	if length > uint64(len(r.rest)) {
		r.rest, r.broken = nil, true
		return nil
	}
	text := r.rest[:length]
	r.rest = r.rest[length:]
	return text
}

// readChunk calls onSpeaker or onPacket for each entry. Packets alias the chunk's memory.
func readChunk(data []byte, onSpeaker func(number int, s speaker), onPacket func(number int, p packet) error) error {
	r := chunkReader{rest: data}
	var next timing
	timed := false
	for len(r.rest) > 0 {
		switch kind := r.number(); kind {
		case entrySpeaker:
			number := int(r.number())
			s := speaker{user: identity.User{ID: string(r.text()), Name: string(r.text())}, screen: r.number() == 1}
			if !r.broken {
				onSpeaker(number, s)
			}
		case entryPacket:
			number, at := int(r.number()), int64(r.number())
			content := r.text()
			if r.broken {
				break
			}
			if number == timingSpeaker && len(content) >= timingSize {
				next = timing{
					stream:    uint64(at),
					sequence:  binary.BigEndian.Uint16(content),
					timestamp: binary.BigEndian.Uint32(content[2:]),
					silent:    content[6] == 1,
					music:     len(content) > timingSize && content[7] == modeMusic,
					ingest:    len(content) > timingSize && content[7] == modeIngest,
					language:  string(content[min(len(content), timingSize+1):]),
				}
				timed = true
				break
			}
			if !timed {
				next = timing{timestamp: uint32(at)}
			}
			timed = false
			if err := onPacket(number, packet{timing: next, arrival: at, content: content}); err != nil {
				return err
			}
		default:
			r.broken = true
		}
		if r.broken {
			return errCorruptChunk
		}
	}
	return nil
}
