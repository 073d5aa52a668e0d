package ws

import (
	"encoding/binary"
	"slices"
	"testing"

	"github.com/pion/rtp"
	"github.com/stretchr/testify/require"

	"hubbub/sfu/wire"
)

// messageOf returns a message with one packet for each payload.
func messageOf(t testing.TB, h header, payloads ...string) []byte {
	t.Helper()
	b := h.appendTo(nil)
	for _, payload := range payloads {
		packet, err := framePacket(
			new(packetBuffer),
			&rtp.Header{Version: 2, PayloadType: PayloadType},
			[]byte(payload),
		)
		require.NoError(t, err)
		b = append(b, packet...)
	}
	return b
}

// A message is either refused with a reason that fits a close frame, or is exactly its header and packets.
func FuzzParseMessage(f *testing.F) {
	whole := messageOf(f, header{sent: 7, acknowledged: 3, held: 1}, "one", "two")
	for length := range len(whole) + 1 {
		f.Add(whole[:length])
	}
	f.Add(append(header{}.appendTo(nil), 0, 0))
	f.Add(slices.Concat(header{}.appendTo(nil), []byte{0x06, 0x00, 0x80}, make([]byte, 0x05ff)))
	f.Fuzz(func(t *testing.T, b []byte) {
		m, err := parseMessage(b)
		if err != nil {
			require.LessOrEqual(t, len(err.Error()), 123, "RFC 6455, section 5.5")
			return
		}
		again := m.appendTo(nil)
		for packet := range m.packets() {
			require.True(t, wire.IsRTP(packet))
			again = append(binary.BigEndian.AppendUint16(again, uint16(len(packet))), packet...)
		}
		require.Equal(t, b, again)
	})
}
