package ws

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gorilla/websocket"
	"github.com/pion/rtcp"
	"github.com/pion/rtp"

	"hubbub/sfu/metrics"
	"hubbub/sfu/port"
	"hubbub/sfu/tcpqueue"
	"hubbub/sfu/transport"
)

// A client responds to the message of each tick. Counting ticks instead of time keeps a pause of the server from
// stalling all its clients.
const (
	stalledAfter = 4
	goneAfter    = 30
)

var errCongested = errors.New("too much audio is unacknowledged")

// Transport is a transport.Transport over one WebSocket, and ends with it. It carries no RTCP.
type Transport struct {
	listener *Listener
	handler  transport.Handler
	gate     *port.Gate
	sender   port.Sender
	ticket   string
	began    time.Duration

	flow        *flow
	limits      port.Client
	silentTicks atomic.Int32
	unsent      lossMeter            // of the audio for the client
	late        lossMeter            // of the audio from the client
	link        atomic.Pointer[link] // nil until connected
	packet      packetBuffer         // for SendRTP

	receiving sync.Mutex // held while the handler is called
	closed    bool
}

// link is a connected WebSocket with its send queue.
type link struct {
	conn  Conn
	queue *tcpqueue.Writer
}

func (t *Transport) now() stamp { return stampOf(t.listener.clock() - t.began) }

// Negotiate implements transport.Transport.
func (t *Transport) Negotiate(context.Context, transport.Parameters) (transport.Parameters, error) {
	return transport.Parameters{Ticket: t.ticket}, nil
}

// serve reads until conn or the transport is closed.
func (t *Transport) serve(conn Conn) {
	dropped := func() { t.gate.Counters.Drop(metrics.Unsent) }
	l := &link{conn, tcpqueue.NewWriter(&messageWriter{conn: conn, flow: t.flow, now: t.now}, dropped)}
	defer l.queue.Close() //nolint:errcheck // a messageWriter never fails to close
	connected := t.whileOpen(func() {
		t.link.Store(l)
		t.handler.TransportConnected()
	})
	if !connected {
		return
	}
	defer t.whileOpen(t.handler.TransportGone)
	l.sendHeader()
	for {
		b, err := conn.ReadMessage()
		if err != nil {
			return
		}
		if refusal, refused := t.receive(l, b); refused {
			conn.Close(refusal)
			return
		}
	}
}

// whileOpen calls f, which may call the handler, unless the transport is closed.
func (t *Transport) whileOpen(f func()) (called bool) {
	defer t.handler.RecoverPanic()
	t.receiving.Lock()
	defer t.receiving.Unlock()
	if !t.closed {
		f()
	}
	return !t.closed
}

// receive handles a message, or returns why the connection must be closed.
func (t *Transport) receive(l *link, b []byte) (refusal Status, refused bool) {
	m, err := parseMessage(b)
	if err != nil {
		t.gate.Counters.Drop(metrics.Malformed)
		return Status{websocket.CloseInvalidFramePayloadData, err.Error()}, true
	}
	if !t.admit(m) {
		return statusFlooding, true
	}
	t.silentTicks.Store(0)
	arrived := t.flow.receive(t.now(), m.header)
	if !m.hasAudio() {
		return Status{}, false
	}
	if arrived.needsAcknowledge {
		l.sendHeader()
	}
	entered := t.sender.Enter()
	defer t.sender.Leave(entered)
	t.whileOpen(func() {
		for packet := range m.packets() {
			t.late.count(arrived.isLate)
			if arrived.isLate {
				t.gate.Counters.Drop(metrics.Duplicate)
			} else {
				t.handler.ReceiveRTP(packet)
			}
		}
	})
	return Status{}, false
}

// admit counts each packet of a message as a datagram, and an empty message as one.
func (t *Transport) admit(m message) bool {
	for range m.packets() {
		if !t.gate.Admit(&t.limits) {
			return false
		}
	}
	return m.hasAudio() || t.gate.Admit(&t.limits)
}

// sendHeader makes sure that a message is written, if need be without audio.
func (l *link) sendHeader() {
	_, _ = l.queue.Write(nil) // fails only once the reader is about to
}

// SendRTP implements transport.Transport.
func (t *Transport) SendRTP(header *rtp.Header, payload []byte) error {
	l := t.link.Load()
	if l == nil {
		return transport.ErrClosed
	}
	isCongested := t.flow.congested.Load()
	t.unsent.count(isCongested)
	if isCongested {
		return errCongested
	}
	packet, err := framePacket(&t.packet, header, payload)
	if err == nil {
		_, err = l.queue.Write(packet)
	}
	return err
}

// Tick implements transport.Transport.
func (t *Transport) Tick() {
	t.unsent.tick()
	t.late.tick()
	l := t.link.Load()
	switch {
	case l == nil:
	case t.silentTicks.Add(1) > goneAfter:
		l.conn.Close(statusSilent)
	default:
		l.sendHeader()
	}
}

// Monitor implements transport.Monitored. The detection is always on.
func (*Transport) Monitor() {}

// Stalled implements transport.Monitored.
func (t *Transport) Stalled() bool { return t.silentTicks.Load() > stalledAfter }

// Route implements transport.Routed.
func (t *Transport) Route() transport.Route { return transport.Route{WebSocket: t.link.Load() != nil} }

// RoundTrip returns the smoothed round-trip time, or 0 until it is measured.
func (t *Transport) RoundTrip() time.Duration { return t.flow.measuredRoundTrip() }

// Loss returns the fractions of the recent audio to and from the client that the server has dropped.
func (t *Transport) Loss() (downlink, uplink float64) { return t.unsent.fraction(), t.late.fraction() }

// SendRTCP implements transport.Transport.
func (*Transport) SendRTCP([]rtcp.Packet) error { return nil }

// Prefetch implements transport.Transport.
func (*Transport) Prefetch() int { return 0 }

// SetReceiving implements transport.Transport. There is no decryption to save.
func (*Transport) SetReceiving(bool) {}

// SetRate implements transport.Transport. The limit stays that of audio.
func (*Transport) SetRate(int) {}

// Close implements transport.Transport. The goroutines belong to the caller of [Listener.Serve], which returns soon.
func (t *Transport) Close() error {
	t.listener.take(t.ticket)
	t.receiving.Lock()
	defer t.receiving.Unlock()
	t.closed = true
	if l := t.link.Swap(nil); l != nil {
		l.conn.Close(StatusEnded)
	}
	return nil
}

// messageWriter is the tcpqueue.Conn that makes a message of each write.
type messageWriter struct {
	conn    Conn
	flow    *flow
	now     func() stamp
	message []byte
}

func (w *messageWriter) Write(packets []byte) (int, error) {
	w.message = w.flow.send(w.now(), len(packets) > 0).appendTo(w.message[:0])
	w.message = append(w.message, packets...)
	return len(packets), w.conn.WriteMessage(w.message)
}

// SetWriteDeadline does nothing, since a Conn has its own.
func (*messageWriter) SetWriteDeadline(time.Time) error { return nil }

func (w *messageWriter) Close() error {
	w.conn.Close(StatusEnded)
	return nil
}
