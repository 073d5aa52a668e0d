package loadtest

import (
	"sync"
	"sync/atomic"

	"github.com/pion/dtls/v3"
	"github.com/pion/rtp"
	"github.com/pion/srtp/v3"
	"github.com/pion/transport/v4/packetio"

	"hubbub/signaling/client"
)

// maxHandshakeDatagrams limits the queued DTLS datagrams.
const maxHandshakeDatagrams = 32

// participant is a client with one socket and no PeerConnection.
type participant struct {
	number  int
	sockets *sockets

	// Packets flow once these are set. The receiving goroutine uses in, the sending ones out.
	in, out  atomic.Pointer[srtp.Context]
	sending  sync.Mutex // held while out is used
	received rtp.Header // of the packet that is being received
	sent     rtp.Header // of the packet that is being sent
	levelID  uint8      // of the audio level extension; 0: not negotiated
	reporter reporter
	unwanted atomic.Uint32 // one bit for each camera layer that the server has switched off

	// For joining:
	client  *client.Client
	id      string // in the room; only in a meeting
	ice     iceAgent
	checked chan struct{}    // signaled on a connectivity check response
	dtls    *packetio.Buffer // datagrams received
	conn    *dtls.Conn
}

func newParticipant(number int, s *sockets) *participant {
	p := &participant{
		number: number, sockets: s,
		sent:    rtp.Header{Version: 2, PayloadType: opusPayloadType, SSRC: ssrcOf(number)},
		ice:     newICEAgent(),
		checked: make(chan struct{}, 1),
		dtls:    packetio.NewBuffer(),
	}
	p.dtls.SetLimitCount(maxHandshakeDatagrams)
	return p
}

// start enables sending and receiving.
func (p *participant) start(out, in *srtp.Context, levelID uint8) {
	p.levelID = levelID
	p.out.Store(out)
	p.in.Store(in)
}

func (p *participant) send(datagram []byte) { p.sockets.send(p.number, datagram) }

// sendRTP encrypts a packet into sealed and sends it. The participant must have started.
func (p *participant) sendRTP(plain, sealed []byte) {
	p.sending.Lock()
	sealed, err := p.out.Load().EncryptRTP(sealed, plain, nil)
	p.sending.Unlock()
	if err == nil { // otherwise it counts as lost
		p.send(sealed)
	}
}

// ssrcOf is different for each participant, and never 0.
func ssrcOf(number int) uint32 { return 1_000_000 + uint32(number) }
