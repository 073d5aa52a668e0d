package wire

import (
	"bytes"
	"testing"

	"github.com/pion/rtp"
	"github.com/stretchr/testify/require"

	"hubbub/sfu/speech"
)

func TestParseRTP(t *testing.T) {
	ids := ExtensionIDs{Level: 3, Mid: 5}
	for _, profile := range []uint16{rtp.ExtensionProfileOneByte, rtp.ExtensionProfileTwoByte} {
		p := rtp.Packet{
			Header: rtp.Header{
				Version:          2,
				Marker:           true,
				PayloadType:      111,
				SequenceNumber:   65535,
				Timestamp:        1 << 31,
				SSRC:             77,
				CSRC:             []uint32{1, 2},
				Extension:        true,
				ExtensionProfile: profile,
				Padding:          true,
				PaddingSize:      5,
			},
			Payload: []byte("opus"),
		}
		for id, value := range map[uint8]string{1: "other", 3: "\x94", 5: "0"} {
			require.NoError(t, p.SetExtension(id, []byte(value)))
		}
		raw, err := p.Marshal()
		require.NoError(t, err)
		h, ok := Parse(raw, ids)
		if !ok || !h.Marker || h.PayloadType != 111 || h.Seq != 65535 || h.Timestamp != 1<<31 || h.SSRC != 77 ||
			string(
				h.Payload,
			) != "opus" || string(h.Mid) != "0" || h.Level != (speech.Level{Present: true, Voice: true, Attenuation: 20}) {
			t.Errorf("profile %x: %+v, %v", profile, h, ok)
		}
		for n := range raw {
			Parse(raw[:n], ids) // truncated anywhere: no panic
		}
	}
}

// FuzzParseRTP compares with pion's parser: if both accept a packet, they must agree.
func FuzzParseRTP(f *testing.F) {
	f.Add([]byte{0x80, 111, 0, 1, 0, 0, 0, 2, 0, 0, 0, 3, 'x'}, uint8(1))
	f.Add([]byte{0x90, 111, 0, 1, 0, 0, 0, 2, 0, 0, 0, 3, 0xbe, 0xde, 0, 1, 0x10, 0x94, 0, 0, 'x'}, uint8(1))
	f.Add([]byte{0x90, 111, 0, 1, 0, 0, 0, 2, 0, 0, 0, 3, 0x10, 0, 0, 1, 3, 1, 0x94, 0, 'x'}, uint8(3))
	f.Add([]byte{0xb2, 111, 0, 1, 0, 0, 0, 2, 0, 0, 0, 3, 0xbe, 0xde, 0xff, 0xff, 0x10, 0x94, 0, 0, 'x'}, uint8(1))
	f.Add([]byte{0xa0, 111, 0, 1, 0, 0, 0, 2, 0, 0, 0, 3, 'x', 0, 0, 3}, uint8(1))
	f.Fuzz(func(t *testing.T, raw []byte, id uint8) {
		h, ok := Parse(raw, ExtensionIDs{Level: id})
		if !ok {
			return
		}
		var p rtp.Packet
		if err := p.Unmarshal(bytes.Clone(raw)); err != nil {
			return // pion is stricter about extensions
		}
		require.True(
			t,
			h.Seq == p.SequenceNumber && h.Timestamp == p.Timestamp && h.SSRC == p.SSRC && h.PayloadType == p.PayloadType &&
				h.Marker == p.Marker,
			"%+v is not %+v",
			h,
			p.Header,
		)
		require.True(t, bytes.Equal(h.Payload, p.Payload), "payload %x is not %x", h.Payload, p.Payload)
	})
}
