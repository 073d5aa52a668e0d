package sipphone

import (
	"fmt"
	"math"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/pion/rtp"

	"hubbub/sfu/codec/g711"
	"hubbub/test/helpers/tone"
)

const (
	frameSamples   = g711.Rate / 50
	eventType      = 101
	retainedFrames = 3000
)

// Audio is a Handset's RTP stream. It sends a packet every 20 ms once it is connected.
type Audio struct {
	conn    *net.UDPConn
	stop    chan struct{}
	running sync.WaitGroup

	mu     sync.Mutex
	remote netip.AddrPort
	header rtp.Header
	sound  []byte // µ-law, played in a loop
	played int
	keys   string
	frames [][]byte
	count  int
}

func newAudio(address netip.Addr) (*Audio, error) {
	conn, err := net.ListenUDP("udp", &net.UDPAddr{IP: address.AsSlice()})
	if err != nil {
		return nil, err
	}
	a := &Audio{conn: conn, stop: make(chan struct{}), header: rtp.Header{Version: 2, SSRC: 1}}
	a.Hum(0)
	a.running.Go(a.receive)
	a.running.Go(func() {
		tick := time.NewTicker(20 * time.Millisecond)
		defer tick.Stop()
		for {
			select {
			case <-tick.C:
				a.sendFrame()
			case <-a.stop:
				return
			}
		}
	})
	return a, nil
}

func (a *Audio) close() {
	if a.conn.Close() == nil {
		close(a.stop)
	}
	a.running.Wait()
}

// SDP returns the Handset's offer or answer.
func (a *Audio) SDP(direction string) string {
	local := a.conn.LocalAddr().(*net.UDPAddr)
	return fmt.Sprintf(
		"v=0\r\no=- 1 1 IN IP4 %s\r\ns=-\r\nc=IN IP4 %[1]s\r\nt=0 0\r\nm=audio %d RTP/AVP 0 %d\r\na=rtpmap:%[3]d telephone-event/8000\r\na=rtcp-mux\r\na=%s\r\n",
		local.IP,
		local.Port,
		eventType,
		direction,
	)
}

// Connect sends to the address in the server's SDP from now on.
func (a *Audio) Connect(sdp string) {
	var host string
	var port uint16
	for line := range strings.Lines(sdp) { // each line matches one format at most
		_, _ = fmt.Sscanf(line, "c=IN IP4 %s", &host)
		_, _ = fmt.Sscanf(line, "m=audio %d", &port)
	}
	address, _ := netip.ParseAddr(host) // nothing is sent to an invalid one
	a.mu.Lock()
	defer a.mu.Unlock()
	a.remote = netip.AddrPortFrom(address, port)
}

// Hum sends a tone from now on, or silence for 0.
func (a *Audio) Hum(frequency float64) {
	pcm := make([]float32, g711.Rate)
	for i := range pcm {
		pcm[i] = float32(tone.Amplitude * math.Sin(2*math.Pi*frequency*float64(i)/g711.Rate))
	}
	a.Play(pcm)
}

// Play sends audio at 8 kHz in a loop.
func (a *Audio) Play(pcm []float32) {
	sound := make([]byte, len(pcm)-len(pcm)%frameSamples)
	for i := range sound {
		sound[i] = g711.EncodeMuLaw(int16(pcm[i] * math.MaxInt16))
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.sound, a.played = sound, 0
}

// Tones returns keys as a phone sends them in its audio, at 8 kHz: each for 60 ms, followed by a pause as long.
func Tones(keys string) (pcm []float32) {
	const samples = 3 * frameSamples
	for _, key := range keys {
		at := strings.IndexRune("123456789*0#", key)
		row, column := [...]float64{697, 770, 852, 941}[at/3], [...]float64{1209, 1336, 1477}[at%3]
		for i := range samples {
			phase := 2 * math.Pi * float64(i) / g711.Rate
			pcm = append(pcm, float32(0.2*(math.Sin(row*phase)+math.Sin(column*phase))))
		}
		pcm = append(pcm, make([]float32, samples)...)
	}
	return pcm
}

// Press queues keys, which are sent as telephone events (RFC 4733).
func (a *Audio) Press(keys string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.keys += keys
}

func (a *Audio) sendFrame() {
	a.mu.Lock()
	defer a.mu.Unlock()
	if !a.remote.IsValid() {
		return
	}
	a.header.Timestamp += frameSamples
	if a.keys == "" {
		a.send(0, a.sound[a.played:][:frameSamples])
		a.played = (a.played + frameSamples) % len(a.sound)
		return
	}
	event := byte(strings.IndexByte("0123456789*#", a.keys[0]))
	a.keys = a.keys[1:]
	for _, end := range []byte{0, 0x80, 0x80, 0x80} {
		a.send(eventType, []byte{event, end | 10, 0, frameSamples})
	}
}

func (a *Audio) send(payloadType uint8, payload []byte) {
	a.header.PayloadType = payloadType
	a.header.SequenceNumber++
	if packet, err := (&rtp.Packet{Header: a.header, Payload: payload}).Marshal(); err == nil {
		_, _ = a.conn.WriteToUDPAddrPort(packet, a.remote) // a failure is packet loss
	}
}

func (a *Audio) receive() {
	buffer := make([]byte, 1500)
	for {
		n, err := a.conn.Read(buffer)
		if err != nil {
			return
		}
		var p rtp.Packet
		if p.Unmarshal(buffer[:n]) == nil && p.PayloadType == 0 && len(p.Payload) == frameSamples {
			a.mu.Lock()
			a.frames, a.count = append(a.frames[max(len(a.frames)-retainedFrames, 0):], slices.Clone(p.Payload)),
				a.count+1
			a.mu.Unlock()
		}
	}
}

// Frames returns the number of frames received.
func (a *Audio) Frames() int {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.count
}

// Heard returns up to the last n frames, as µ-law.
func (a *Audio) Heard(n int) [][]byte {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.Clone(a.frames[max(len(a.frames)-n, 0):])
}

// Amplitude returns the amplitude of a frequency in a frame. It is exact for multiples of 50 Hz.
func Amplitude(frame []byte, frequency float64) float64 {
	var re, im float64
	for i, code := range frame {
		sin, cos := math.Sincos(2 * math.Pi * frequency * float64(i) / g711.Rate)
		sample := float64(g711.DecodeMuLaw(code)) / (1 << 15)
		re, im = re+sample*cos, im+sample*sin
	}
	return 2 * math.Hypot(re, im) / float64(len(frame))
}
