package testclient

import (
	"bytes"
	"encoding/binary"
	"slices"
	"sync"
	"testing"

	"github.com/pion/rtp"
	"github.com/pion/webrtc/v4/pkg/media/oggwriter"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/wait"
)

// Song returns an Ogg Opus file of numbered 20 ms frames of size bytes, perPacket in each packet.
func Song(t testing.TB, frames, size, perPacket int) *bytes.Reader {
	t.Helper()
	var file bytes.Buffer
	writer, err := oggwriter.NewWith(&file, 48_000, 2)
	require.NoError(t, err)
	for first := 0; first < frames; first += perPacket {
		payload := []byte{0xfc} // fullband stereo CELT, one frame (RFC 6716, section 3.1)
		if perPacket > 1 {
			payload = []byte{0xff, byte(perPacket)} // several frames of equal size
		}
		for i := range perPacket {
			payload = append(payload, make([]byte, size-4)...)
			payload = binary.BigEndian.AppendUint32(payload, uint32(first+i))
		}
		require.NoError(t,
			writer.WriteRTP(&rtp.Packet{Header: rtp.Header{Timestamp: uint32(960 * first)}, Payload: payload}))
	}
	return bytes.NewReader(file.Bytes())
}

// Audience collects the frames of a [Song] that one listener receives.
type Audience struct {
	t      testing.TB
	mu     sync.Mutex
	frames []int
}

// JoinAsAudience joins a room without a microphone.
func (p *Person) JoinAsAudience(room string) *Audience {
	p.T.Helper()
	return p.JoinAsAudienceWith(client.JoinParams{Room: room})
}

// JoinAsAudienceWith is JoinAsAudience with all params of a join.
func (p *Person) JoinAsAudienceWith(params client.JoinParams) *Audience {
	p.T.Helper()
	a := &Audience{t: p.T}
	media, err := Engine(
		p.T,
		client.EngineConfig{},
	).NewMedia(client.MediaConfig{ListensOnly: true, Slots: 1, OnPacket: func(packet client.Packet) {
		a.mu.Lock()
		defer a.mu.Unlock()
		a.frames = append(a.frames, int(binary.BigEndian.Uint32(packet.Payload[len(packet.Payload)-4:])))
	}})
	require.NoError(p.T, err)
	p.T.Cleanup(func() { require.NoError(p.T, media.Close()) })
	p.Joined, err = media.Join(wait.Context(p.T), p.Client, params)
	require.NoError(p.T, err)
	require.NoError(p.T, media.Connected(wait.Context(p.T)))
	return a
}

// Frames returns the number of each packet's last frame, in order of arrival.
func (a *Audience) Frames() []int {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.Clone(a.frames)
}

// WantMore waits for n more packets.
func (a *Audience) WantMore(n int) {
	a.t.Helper()
	want := len(a.Frames()) + n
	wait.Until(a.t, "more of the song", func() bool { return len(a.Frames()) >= want })
}
