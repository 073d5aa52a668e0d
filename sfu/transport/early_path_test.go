package transport

import (
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/sfu/port"
	"hubbub/test/helpers/media"
	"hubbub/test/helpers/wait"
)

// openFFmpeg opens a transport for a client whose offer is FFmpeg's.
func (s *testServer) openFFmpeg(c *media.Client) (*lean, *testHandler) {
	opened, h := s.open(c.Fingerprint())
	offer := opened.offered
	offer.FFmpeg = true
	_, err := opened.Negotiate(s.t.Context(), offer)
	require.NoError(s.t, err)
	return opened, h
}

func TestHandshakeValidatesClientThatAnswersNoChecks(t *testing.T) {
	s := newTestServer(t)
	c := media.NewClient(t, "encoder", nil)
	c.Lose = func(datagram []byte) bool { return datagram[0] == 0 }
	opened, h := s.openFFmpeg(c)
	c.Connect(s.Port.Addresses()[0], opened.answer.ICEUfrag, opened.answer.ICEPassword)
	wait.Until(t, "the client is connected", h.connected.Load)
	require.NoError(t, sendOne(opened))
}

func TestEarlyPathDoesNotAmplify(t *testing.T) {
	s := newTestServer(t)
	opened, _ := s.openFFmpeg(media.NewClient(t, "encoder", nil))
	wire := &sentChecks{map[netip.AddrPort][][]byte{}, map[netip.AddrPort]int{}}
	check := media.Check(t, opened.answer.ICEUfrag+":"+media.Ufrag, opened.answer.ICEPassword)
	hello := []byte{dtlsHandshake, 254, 253, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, clientHello}
	for _, datagram := range [][]byte{check, hello, hello} {
		opened.Receive(datagram, port.Path{Link: wire, Address: checkFrom})
	}
	for range 1000 {
		require.NoError(t, opened.sendNow([]byte{0}))
	}
	require.Equal(t, maxAmplification*(len(check)+2*len(hello)), wire.bytes[checkFrom])
	require.Error(t, sendOne(opened), "media waits for validation")
}
