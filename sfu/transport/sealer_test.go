package transport

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"testing"

	"github.com/pion/rtp"
	"github.com/pion/srtp/v3"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// sealerPair returns a sealer and a pion context with the same keys.
func sealerPair(t *testing.T, profile srtp.ProtectionProfile, random *rand.Rand) (*sealer, *srtp.Context) {
	t.Helper()
	keyLength, err := profile.KeyLen()
	require.NoError(t, err)
	key, salt := randomBytes(random, keyLength), randomBytes(random, sealerNonce)
	s, err := newSealer(profile, key, salt)
	require.NoError(t, err)
	receiver, err := srtp.CreateContext(key, salt, profile, srtp.SRTPReplayProtection(replayWindow))
	require.NoError(t, err)
	return s, receiver
}

func randomBytes(random *rand.Rand, length int) []byte {
	b := make([]byte, length)
	for i := range b {
		b[i] = byte(random.Uint32())
	}
	return b
}

// pion decrypts the sealer's output across many interleaved streams, with loss and sequence number wraparound.
func TestSealedPacketsAreSRTP(t *testing.T) {
	for _, profile := range []srtp.ProtectionProfile{srtp.ProtectionProfileAeadAes128Gcm, srtp.ProtectionProfileAeadAes256Gcm} {
		t.Run(profile.String(), func(t *testing.T) {
			random := rand.New(rand.NewPCG(1, uint64(profile)))
			s, receiver := sealerPair(t, profile, random)
			numbers := make([]int, 3*fixedStreams)
			for i := range numbers {
				numbers[i] = int(random.Uint32N(1 << 15))
			}
			buffer := make([]byte, 2000)
			var nonce [sealerNonce]byte
			var header rtp.Header
			for n := range 10000 {
				stream := random.IntN(len(numbers))
				// The next one, or after some that were lost.
				number := numbers[stream] + 1
				switch random.IntN(10) {
				case 0:
					number += random.IntN(12000)
				case 1:
					number++
				}
				numbers[stream] = number
				packet := rtp.Packet{Header: rtp.Header{
					Version:        2,
					PayloadType:    111,
					Marker:         n%2 == 0,
					SequenceNumber: uint16(number),
					Timestamp:      random.Uint32(),
					SSRC:           uint32(stream + 1),
					CSRC:           make([]uint32, random.IntN(3)),
				}, Payload: randomBytes(random, 1+random.IntN(300))}
				if n%3 == 0 {
					require.NoError(t, packet.SetExtension(1, []byte{byte(n)}))
				}
				length, err := packet.MarshalTo(buffer)
				require.NoError(t, err)
				plain := bytes.Clone(buffer[:length])
				sealed, err := s.seal(buffer[:length], packet.MarshalSize()-len(packet.Payload), &nonce)
				require.NoError(t, err, "seal packet %d of stream %d", number, stream)
				const tag = 16 // of AES-GCM (RFC 7714, section 13.2)
				require.Len(t, sealed, length+tag, "%d", length)
				opened, err := receiver.DecryptRTP(nil, sealed, &header)
				require.NoError(t, err, "decrypt packet %d of stream %d", number, stream)
				require.Equal(t, plain, opened, "packet %d of stream %d", number, stream)
			}
		})
	}
}

// Late packets get the index that they would have had in time, and one without an index is not sent.
func TestSealedIndices(t *testing.T) {
	s := &sealer{}
	for _, step := range []struct {
		ssrc uint32
		seq  uint16
		want uint64
		err  error
	}{
		{1, 3, 3, nil},
		{1, 65535, 0, errBeforeFirst},
		{1, 2, 2, nil},
		{1, 30000, 30000, nil},
		{1, 60000, 60000, nil},
		{2, 7, 7, nil},
		{1, 1, 1<<16 + 1, nil},
		{1, 65535, 65535, nil},
		{1, 2, 1<<16 + 2, nil},
		{2, 8, 8, nil},
	} {
		got, err := s.index(step.ssrc, step.seq)
		assert.True(t, got == step.want && errors.Is(err, step.err),
			"packet %d of stream %d has index %d (%v), want %d", step.seq, step.ssrc, got, err, step.want)
	}
	s.streams[0].newest = maxIndex
	_, err := s.index(1, 0)
	assert.ErrorIs(t, err, errKeyExhausted, "a key is used beyond its packet limit")
}
