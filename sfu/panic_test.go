package sfu

import (
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pion/rtcp"
	"github.com/pion/rtp"
	"github.com/stretchr/testify/assert"

	"hubbub/sfu/transport"
	"hubbub/sfu/worker"
	"hubbub/test/helpers/logcapture"
	"hubbub/test/helpers/wait"
)

// fragileTransport panics on sending audio once broken.
type fragileTransport struct {
	transport.Transport
	broken atomic.Bool
}

func (f *fragileTransport) SendRTP(header *rtp.Header, payload []byte) error {
	if f.broken.Load() {
		panic("cannot send")
	}
	return f.Transport.SendRTP(header, payload)
}

// A panic while handling a client's packet closes only that connection and logs the stack.
func TestPanicClosesOnlyOneClient(t *testing.T) {
	t.Parallel()
	var log logcapture.Text
	s, r := newTestRoom(t, Config{Workers: 1, Logger: slog.New(slog.NewTextHandler(&log, nil))})
	anna, boris := talkingPair(t, s, r)
	var last *fragileTransport
	open := s.newTransport
	s.newTransport = func(l *worker.Worker, h transport.Handler) (transport.Transport, error) {
		t, err := open(l, h)
		last = &fragileTransport{Transport: t}
		return last, err
	}
	panics := &s.workers[0].Counters.Panics
	// receive triggers a panic on the client's next packet. The worker is held meanwhile, or its reports would panic
	// too.
	receive := func(c *lightClient, send func()) {
		s.workers[0].Do(func() {
			before := panics.Load()
			c.peer.streams.Store(nil)
			send()
			wait.Until(t, "the packet arrives", func() bool { return panics.Load() > before })
		})
	}
	for i, test := range []struct {
		where  string
		damage func(*lightClient)
	}{
		{"RTP(", func(c *lightClient) { // on the goroutine of the socket, or pion's
			receive(c, func() { c.Speak([]byte("sound"), 20, true) })
		}},
		{"ReceiveRTCP", func(c *lightClient) {
			receive(c, func() { c.Report(&rtcp.ReceiverReport{SSRC: 1, Reports: []rtcp.ReceptionReport{{SSRC: 1}}}) })
		}},
		{"forward", func(*lightClient) { last.broken.Store(true) }}, // on the worker, by what anna and boris say
		{"report", func(c *lightClient) {
			s.workers[0].Do(func() { c.peer.client.SendReports = func(time.Duration) { panic("no report") } })
			s.workers[0].Report()
		}},
	} {
		mallory := newLightClient(t, fmt.Sprint("mallory", i), nil)
		mallory.join(s, r, 2, Attachment{CSRC: uint32(10 + i), Publishing: true})
		test.damage(mallory)
		wait.Receive(t, "the client is closed", mallory.peer.Done())
		text := log.String()
		assert.True(t, strings.Contains(text, "participant="+mallory.ID) && strings.Contains(text, test.where),
			"%s: the log has %q", test.where, text)
		assert.GreaterOrEqual(t, panics.Load(), uint64(i+1), test.where)
	}
	requireBothHear(t, anna, boris)
}

// A sender whose packets cause a panic for every receiver cannot close the whole room.
func TestPanicsWithOneSendersPackets(t *testing.T) {
	s, r := newFakeRoom(t, Config{Workers: 1, Slots: 2})
	mallory := joinFake(t, s, r, "mallory", 1, 0)
	var receivers []*fakeClient
	for i := range 5 {
		c := joinFake(t, s, r, fmt.Sprint("receiver", i), uint32(i+2), 2)
		c.transport.onRTP = func(payload []byte) { panic("cannot send " + string(payload)) }
		receivers = append(receivers, c)
	}
	mallory.send([]byte("sound"), 20, true)
	wait.Receive(t, "the sender is closed", mallory.peer.Done())
	settle(s)
	gone := 0
	for _, c := range receivers {
		if wait.IsClosed(c.peer.Done()) {
			gone++
		}
	}
	assert.LessOrEqual(t, gone, 1)
}
