package sfu

import (
	"encoding/binary"
	"testing"
	"time"

	"github.com/pion/rtp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// countingTransport counts RTP packets instead of recording them.
type countingTransport struct {
	*fakeTransport
}

func (c countingTransport) SendRTP(*rtp.Header, []byte) error {
	c.sent.Add(1)
	return nil
}

func TestForwardingDoesNotAllocate(t *testing.T) {
	r, anna, viewer, camera := newScene(t, 1, 100)
	camera.flat = true
	camera.play(3 * fps)
	viewer.peer.worker.Do(func() { viewer.peer.client.Transport = countingTransport{viewer.transport} })
	frame, err := (&rtp.Packet{
		Header:  rtp.Header{Version: 2, PayloadType: testVP8, SSRC: camera.ssrc, Marker: true},
		Payload: testPayload(false, true, 0, 0, 0, false, 0, 100),
	}).Marshal()
	require.NoError(t, err)
	speech, before := []byte("speech"), viewer.transport.sent.Load()
	const runs = 100
	// Audio and video are measured apart, since sync.Pool drops a quarter of its items under the race detector.
	allocations := func(receive func()) float64 {
		return testing.AllocsPerRun(runs, func() {
			r.now.Add(int64(10 * time.Millisecond))
			entered := anna.peer.worker.Enter()
			defer anna.peer.worker.Leave(entered)
			receive()
		})
	}
	assert.Zero(t, allocations(func() { anna.send(speech, 20, true) }), "audio")
	assert.Zero(t, allocations(func() {
		binary.BigEndian.PutUint16(frame[2:], camera.seq)
		binary.BigEndian.PutUint32(frame[4:], uint32(int64(r.clock())*9/100_000))
		binary.BigEndian.PutUint16(frame[14:], 0x8000|camera.picture)
		camera.seq++
		camera.picture++
		anna.peer.ReceiveRTP(frame)
	}), "video")
	assert.GreaterOrEqual(t, viewer.transport.sent.Load()-before, int64(2*runs))
}
