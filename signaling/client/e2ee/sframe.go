package e2ee

import (
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/sha256"
	"encoding/binary"
	"math/bits"
	"slices"
)

// SFrame (RFC 9605) with the cipher suite AES_128_GCM_SHA256_128.

const (
	cipherSuite = 0x0004
	// extended is set in a half of the config byte whose other bits are a length instead of a value (section 4.3).
	extended = 0b1000
)

type header struct{ keyID, counter uint64 }

func (h header) marshal() []byte {
	out := []byte{0}
	for _, value := range []uint64{h.keyID, h.counter} {
		field := byte(value)
		if value >= extended {
			size := (bits.Len64(value) + 7) / 8
			field = extended | byte(size-1)
			out = append(out, binary.BigEndian.AppendUint64(nil, value)[8-size:]...)
		}
		out[0] = out[0]<<4 | field
	}
	return out
}

// parseHeader returns a frame's header and its size, which is 0 if the header is truncated.
func parseHeader(frame []byte) (h header, size int) {
	if len(frame) == 0 {
		return h, 0
	}
	size = 1
	var values [2]uint64
	for i, field := range []byte{frame[0] >> 4, frame[0] & 0x0f} {
		if field < extended {
			values[i] = uint64(field)
			continue
		}
		end := size + int(field-extended) + 1
		if end > len(frame) {
			return h, 0
		}
		for ; size < end; size++ {
			values[i] = values[i]<<8 | uint64(frame[size])
		}
	}
	return header{values[0], values[1]}, size
}

// frameKey is the key and salt of one key ID (section 4.4.2).
type frameKey struct {
	aead cipher.AEAD
	salt [nonceSize]byte
}

func deriveFrameKey(base []byte, keyID uint64) frameKey {
	suffix := string(binary.BigEndian.AppendUint16(binary.BigEndian.AppendUint64(nil, keyID), cipherSuite))
	return frameKey{
		aead: newAEAD(must(hkdf.Key(sha256.New, base, nil, "SFrame 1.0 Secret key "+suffix, keySize))),
		salt: [nonceSize]byte(must(hkdf.Key(sha256.New, base, nil, "SFrame 1.0 Secret salt "+suffix, nonceSize))),
	}
}

func (k frameKey) nonce(counter uint64) []byte {
	nonce := k.salt
	binary.BigEndian.PutUint64(nonce[4:], binary.BigEndian.Uint64(nonce[4:])^counter)
	return nonce[:]
}

// seal returns the header and the ciphertext.
func (k frameKey) seal(h header, metadata, plaintext []byte) []byte {
	encoded := h.marshal()
	return k.aead.Seal(encoded, k.nonce(h.counter), plaintext, slices.Concat(encoded, metadata))
}

// open returns false unless the frame, which starts with its header, is authentic.
func (k frameKey) open(metadata, frame []byte) ([]byte, bool) {
	h, size := parseHeader(frame)
	plaintext, err := k.aead.Open(nil, k.nonce(h.counter), frame[size:], slices.Concat(frame[:size], metadata))
	return plaintext, err == nil
}
