package studio

import (
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/pion/rtp"

	"hubbub/sfu"
	"hubbub/signaling/client"
	fake "hubbub/test/helpers/media"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/tone"
	"hubbub/test/helpers/wait"
)

// Mover is a user whose one media connection was negotiated ahead, and goes from room to room.
type Mover struct {
	*testclient.Person
	Device       *fake.Client
	IgnoresCheck atomic.Bool

	mu    sync.Mutex
	heard []rtp.Packet
}

// NewMover returns a mover with a microphone.
func NewMover(t *testing.T, p *testclient.Person) *Mover { return NewMoverOf(t, p, sfu.Microphone) }

// NewMoverOf returns a mover whose words come from the given source.
func NewMoverOf(t *testing.T, p *testclient.Person, source sfu.Source) *Mover {
	m := &Mover{Person: p}
	m.Device = fake.NewClient(t, p.User(), func(header *rtp.Header, payload []byte) {
		m.mu.Lock()
		defer m.mu.Unlock()
		m.heard = append(m.heard, rtp.Packet{Header: header.Clone(), Payload: slices.Clone(payload)})
	})
	m.Device.Lose = func(datagram []byte) bool { return datagram[0] == 0 && m.IgnoresCheck.Load() }
	var result struct{ Answer string }
	p.MustCall("negotiate", map[string]any{
		"offer": m.Device.Offer(1), "sources": map[string]any{"0": source}, "ahead": true,
	}, &result)
	attribute := func(name string) string { return fake.SDPAttribute(result.Answer, name) }
	candidate := strings.Fields(attribute("candidate"))
	m.Device.Connect(
		netip.MustParseAddrPort(candidate[4]+":"+candidate[5]),
		attribute("ice-ufrag"),
		attribute("ice-pwd"),
	)
	return m
}

// SwitchTo reports whether the connection was kept.
func (m *Mover) SwitchTo(room string) bool {
	var result struct{ KeptMedia bool }
	m.MustCall("leave", map[string]any{"keepMedia": true}, nil)
	m.MustCall("join", map[string]any{"room": room, "keepMedia": true}, &result)
	return result.KeptMedia
}

// Say sends a packet whose payload is the words.
func (m *Mover) Say(words string) { m.Device.Speak([]byte("\x78"+words), 20, true) }

// HasHeard reports whether a packet with the words has arrived.
func (m *Mover) HasHeard(words string) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.ContainsFunc(m.heard, func(p rtp.Packet) bool { return string(p.Payload[1:]) == words })
}

// Reach speaks until the listener has heard it.
func (m *Mover) Reach(listener *Mover, words string) {
	m.T.Helper()
	wait.Until(m.T, words, func() bool {
		m.Say(words)
		return listener.HasHeard(words)
	})
}

// PresentMuted joins a room muted, and shares a screen that plays a tone.
func PresentMuted(t *testing.T, at testclient.Endpoint, room string, frequency float64) {
	p := at.Connect(t, client.ConnectParams{Token: testclient.Token(t, "presenter", nil), SeparateScreenAudio: true})
	presenter := NewMoverOf(t, p, sfu.ScreenAudio)
	presenter.MustCall("join", map[string]any{"room": room, "keepMedia": true, "muted": true}, nil)
	presenter.MustUpdate(client.Change{Screen: new(true)})
	packets := tone.Packets(frequency)
	Every20ms(t, func(n int) { presenter.Device.Speak(packets[n%len(packets)], 20, true) })
}

// Heard returns the packets that have arrived so far.
func (m *Mover) Heard() []rtp.Packet {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Clip(m.heard)
}
