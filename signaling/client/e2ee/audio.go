package e2ee

import (
	"errors"
	"fmt"
	"time"

	packets "hubbub/sfu/opus"
)

const (
	// frameCountCode masks the low bits of a TOC byte (RFC 6716, section 3.1).
	frameCountCode = 0b11
	// audioKeyIDs is the number of key IDs of the sources microphone and screen audio.
	audioKeyIDs = 2 << 16
	// epochsAhead is how far an unknown epoch may be ahead of the newest to count as being on its way.
	epochsAhead = 16
)

// Errors of audio packets.
var (
	// ErrNoKey means that the packet's key has not been agreed yet.
	ErrNoKey = errors.New("the encryption key is not available yet")
	// ErrUndecryptable means that a packet is malformed, forged, replayed, another sender's, or of an epoch that we
	// have no key for.
	ErrUndecryptable = errors.New("the packet cannot be decrypted")
)

// EncryptAudio encrypts an Opus packet of the microphone. It fails with [ErrNoKey], or if the packet is not Opus of a
// duration that the format has.
func (g *Group) EncryptAudio(packet []byte) ([]byte, error) {
	toc, err := singleFrameTOC(packet)
	if err != nil {
		return nil, err
	}
	if g.sending == nil {
		return nil, ErrNoKey
	}
	h := header{keyID: uint64(g.sending.index)<<8 | uint64(byte(g.sending.number)), counter: g.counter}
	g.counter++
	return append([]byte{toc}, g.sending.key(h.keyID).seal(h, []byte{toc}, packet)...), nil
}

// singleFrameTOC returns the TOC byte of a one-frame packet that is as long as this one.
func singleFrameTOC(packet []byte) (byte, error) {
	const millisecond = 48
	p, ok := packets.Parse(packet)
	if !ok {
		return 0, errors.New("an encrypted room takes only valid Opus packets")
	}
	frames := 0
	for range p.Frames {
		frames++
	}
	if frames == 1 {
		return packet[0] &^ frameCountCode, nil
	}
	configuration, ok := map[uint32]byte{5 * millisecond: 17, 10 * millisecond: 0, 20 * millisecond: 1, 40 * millisecond: 2, 60 * millisecond: 3}[p.Duration()]
	if !ok {
		return 0, fmt.Errorf("an encrypted room takes no Opus packets of %d ms: encode with 20 ms",
			p.Duration()/millisecond)
	}
	return configuration << 3, nil
}

// Arrival says where and when a packet arrived.
type Arrival struct {
	Connection *Replay
	Time       time.Time
	CSRC       []uint32 // of the RTP header
}

// Audio is a decrypted packet.
type Audio struct {
	Opus   []byte
	Screen bool // its source is screen audio, and not the microphone
}

// OpenAudio decrypts a packet that the server may have padded or merged, and returns one Opus packet. Its CSRC must be
// its sender's. It fails with [ErrUndecryptable], or with [ErrNoKey] if a later Update may bring the key or the CSRC.
func (g *Group) OpenAudio(at Arrival, packet []byte) (Audio, error) {
	return g.openAudio(at, packet, func(sender *member) error {
		switch {
		case len(at.CSRC) != 1:
			return ErrUndecryptable
		case g.csrcs[at.CSRC[0]] == 0:
			return ErrNoKey
		case g.csrcs[at.CSRC[0]] > 1 || at.CSRC[0] != sender.CSRC:
			return ErrUndecryptable
		}
		return nil
	})
}

// DecryptAudio is like [Group.OpenAudio], but does not check which of the other members sent the packet.
func (g *Group) DecryptAudio(replay *Replay, packet []byte) ([]byte, error) {
	audio, err := g.openAudio(Arrival{Connection: replay, Time: time.Now()}, packet, func(*member) error { return nil })
	return audio.Opus, err
}

func (g *Group) openAudio(at Arrival, packet []byte, checkSender func(*member) error) (Audio, error) {
	outer, ok := packets.Parse(packet)
	if !ok {
		return Audio{}, ErrUndecryptable
	}
	// All frames are checked first, so that a retry does not find an earlier one in the replay window.
	var from *stream
	for frame := range outer.Frames {
		sender, source, err := g.senderOf(frame)
		if err == nil {
			err = checkSender(sender)
		}
		if err != nil {
			return Audio{}, err
		}
		if from != nil && *from != (stream{sender.id, source}) {
			return Audio{}, ErrUndecryptable
		}
		from = &stream{sender.id, source}
	}
	var audio Audio
	for frame := range outer.Frames {
		h, _ := parseHeader(frame)
		part, ok := g.epochOf(h.keyID).key(h.keyID).open([]byte{packet[0] &^ frameCountCode}, frame)
		if !ok || !g.replay.accept(at.Time, at.Connection, *from, h.counter) {
			return Audio{}, ErrUndecryptable
		}
		audio = Audio{Opus: join(audio.Opus, part), Screen: from.source != 0}
	}
	return audio, nil
}

// senderOf returns the other member and the source that a frame's key ID names.
func (g *Group) senderOf(frame []byte) (sender *member, source uint64, err error) {
	h, size := parseHeader(frame)
	if size == 0 || h.keyID >= audioKeyIDs {
		return nil, 0, ErrUndecryptable
	}
	e, index := g.epochOf(h.keyID), int(byte(h.keyID>>8))
	if e == nil && (len(g.epochs) == 0 || byte(h.keyID)-byte(g.epochs[len(g.epochs)-1].number) <= epochsAhead) {
		return nil, 0, ErrNoKey
	}
	if e == nil || index >= len(e.members) || index == e.index || !g.isMember(e.members[index]) {
		return nil, 0, ErrUndecryptable
	}
	return g.member(e.members[index]), h.keyID >> 16, nil
}

// join merges two consecutive packets. If that is impossible, as after a change of mode, it returns the first.
func join(first, second []byte) []byte {
	if first == nil {
		return second
	}
	const sizeFields = 128
	a, okA := packets.Parse(first)
	b, okB := packets.Parse(second)
	if !okA || !okB {
		return first
	}
	if merged, ok := packets.AppendMerged(make([]byte, 0, len(first)+len(second)+sizeFields), &a, &b); ok {
		return merged
	}
	return first
}
