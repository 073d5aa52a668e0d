package blackbox

import (
	"bytes"
	"encoding/binary"
	"io"
	"net"
	"regexp"
	"slices"
	"strconv"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/signaling/client/vp8"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/tier"
	"hubbub/test/helpers/wait"
)

// narrowLink limits downstream throughput in bytes per second. Excess data queues in TCP buffers, as at a router.
func narrowLink(t *testing.T, to string, bytesPerSecond int) (port int) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	var running sync.WaitGroup
	t.Cleanup(func() { _ = l.Close(); running.Wait() })
	// Kernel buffers are part of the simulated link, so keep them small. Set the receive buffer before connecting, or
	// the kernel later drops data within the window it advertised.
	dialer := net.Dialer{Control: func(_, _ string, conn syscall.RawConn) error {
		return conn.Control(func(fd uintptr) {
			assert.NoError(t, syscall.SetsockoptInt(int(fd), syscall.SOL_SOCKET, syscall.SO_RCVBUF, 8<<10))
		})
	}}
	running.Go(func() {
		for {
			near, err := l.Accept()
			if err != nil {
				return
			}
			far, err := dialer.Dial("tcp", to)
			if err != nil {
				_ = near.Close()
				continue
			}
			_ = near.(*net.TCPConn).SetWriteBuffer(4 << 10)
			end := sync.OnceFunc(func() { _ = near.Close(); _ = far.Close() })
			running.Go(func() { defer end(); _, _ = io.Copy(far, near) })
			running.Go(func() {
				defer end()
				const chunk = 500
				buffer := make([]byte, chunk)
				for due := time.Now(); ; {
					n, err := far.Read(buffer)
					if err != nil {
						return
					}
					if now := time.Now(); due.Before(now) {
						due = now
					}
					due = due.Add(time.Duration(n) * time.Second / time.Duration(bytesPerSecond))
					time.Sleep(time.Until(due)) // transmission delay
					if _, err := near.Write(buffer[:n]); err != nil {
						return
					}
				}
			})
		}
	})
	return l.Addr().(*net.TCPAddr).Port
}

var (
	relayPort    = regexp.MustCompile(`(turn:127\.0\.0\.1:)(\d+)`)
	tcpCandidate = regexp.MustCompile(`(?i)(a=candidate:\S+ 1 tcp \d+ 127\.0\.0\.1 )(\d+)`)
)

// TestAudioLatencyOnCongestedTCP sends 2 Mbit/s of video over a TCP link with a third of that capacity, causing
// head-of-line blocking.
func TestAudioLatencyOnCongestedTCP(t *testing.T) {
	t.Parallel()
	tier.CI(t)
	const (
		line     = 700_000 / 8 // bytes a second
		settling = 5 * time.Second
		talking  = 10 * time.Second
	)
	for _, way := range []string{"TURN", "ICE-TCP"} {
		t.Run(way, func(t *testing.T) {
			t.Parallel()
			s := start(t, "--turn-listen=127.0.0.1:0")
			ana, ben := s.Guest(t, "Ana"), s.Guest(t, "Ben")
			ana.InWith("full", client.EngineConfig{}, client.MediaConfig{Slots: 1, Camera: vp8.SimulcastCamera()})

			// Latency is counted in frames sent since, because a busy machine delays the senders too.
			var mu sync.Mutex
			var sent, from uint64 // frames; from is the first that counts, once it is not 0
			var late []uint64
			var sentAt []time.Time
			var delays []time.Duration // to be printed
			seen := new(testclient.VideoSink)
			cfg := client.MediaConfig{Slots: 1, VideoSlots: 1, OnPicture: seen.Add, OnPacket: func(p client.Packet) {
				if len(p.Payload) != 8 {
					return
				}
				mu.Lock()
				defer mu.Unlock()
				if number := binary.BigEndian.Uint64(p.Payload); from != 0 && number >= from {
					late = append(late, sent-number)
					delays = append(delays, p.Arrived.Sub(sentAt[number]))
				}
			}}
			if way == "TURN" {
				relay, err := strconv.Atoi(string(relayPort.FindSubmatch(ben.Hello.ICEServers)[2]))
				require.NoError(t, err)
				through := narrowLink(t, net.JoinHostPort("127.0.0.1", strconv.Itoa(relay)), line)
				cfg.Relays = relayPort.ReplaceAll(bytes.Clone(ben.Hello.ICEServers),
					[]byte("${1}"+strconv.Itoa(through)))
			}
			media, err := testclient.Engine(t, client.EngineConfig{TCP: way == "ICE-TCP"}).NewMedia(cfg)
			require.NoError(t, err)
			defer media.Close() //nolint:errcheck // the test is over
			offer, sources, err := media.Offer(false)
			require.NoError(t, err)
			joined, err := ben.Join(wait.Context(t), client.JoinParams{Room: "full", Offer: offer, Sources: sources})
			require.NoError(t, err)
			answer := joined.Answer
			if found := tcpCandidate.FindStringSubmatch(answer); way == "ICE-TCP" {
				through := narrowLink(t, net.JoinHostPort("127.0.0.1", found[2]), line)
				answer = tcpCandidate.ReplaceAllString(answer, "${1}"+strconv.Itoa(through))
			}
			require.NoError(t, media.Answer(answer))
			require.NoError(t, media.Connected(wait.Context(t)))

			testclient.SendVideo(t, ana.Media.Camera())
			tick := time.NewTicker(testclient.FrameTime)
			defer tick.Stop()
			pictures := 0
			for number := range uint64(wait.Timeout / testclient.FrameTime) {
				if number >= uint64((settling+talking)/testclient.FrameTime) && seen.Count()-pictures > 30 {
					break
				}
				<-tick.C
				mu.Lock()
				sent, sentAt = number, append(sentAt, time.Now())
				if number == uint64(settling/testclient.FrameTime) {
					from, pictures = number, seen.Count()
				}
				mu.Unlock()
				payload := binary.BigEndian.AppendUint64(nil, number)
				require.NoError(t, ana.Media.Send(client.Frame{Payload: payload, Level: testclient.Loud, Voice: true}))
			}
			mu.Lock()
			defer mu.Unlock()
			slices.Sort(late)
			slices.Sort(delays)
			require.NotEmpty(t, late)
			at := func(share float64) int { return int(share * float64(len(late)-1)) }
			t.Logf("%s: %d of %d audio packets arrived, after %v (median), %v (95 %%), %v (last); %d video frames",
				way, len(late), sent-from+1, delays[at(0.5)], delays[at(0.95)], delays[at(1)], seen.Count()-pictures)
			require.Less(t, late[at(0.95)], uint64(500*time.Millisecond/testclient.FrameTime))
			require.Greater(t, len(late), int(sent-from+1)*8/10)
			require.Greater(t, seen.Count()-pictures, 30, "video continues")
		})
	}
}
