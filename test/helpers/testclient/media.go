package testclient

import (
	"net"
	"slices"
	"testing"
	"time"

	"hubbub/signaling/client"
	"hubbub/test/helpers/wait"
)

// Engine returns a media engine that uses loopback addresses by default.
func Engine(t testing.TB, cfg client.EngineConfig) *client.Engine {
	t.Helper()
	if cfg.LocalIP == nil {
		cfg.LocalIP = net.IP.IsLoopback
	}
	engine, err := client.NewEngine(cfg)
	if err != nil {
		t.Fatal(err)
	}
	return engine
}

// Device returns media that close with the test, and their audio sink.
func Device(t testing.TB, engine *client.Engine, cfg client.MediaConfig) (*client.Media, *AudioSink) {
	t.Helper()
	heard := NewAudioSink(nil)
	cfg.OnPacket = heard.By(0)
	m, err := engine.NewMedia(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := m.Close(); err != nil {
			t.Error(err)
		}
	})
	return m, heard
}

// PrepareMedia creates the client's media without offering it yet.
func (p *Person) PrepareMedia(engine *client.Engine, cfg client.MediaConfig) {
	p.T.Helper()
	p.VideoSink = new(VideoSink)
	cfg.OnPicture = p.VideoSink.Add
	p.Media, p.AudioSink = Device(p.T, engine, cfg)
	p.Voice = NewVoice(p.Media)
}

// JoinWith joins with media and waits until it is connected.
func (p *Person) JoinWith(params client.JoinParams, engine *client.Engine, cfg client.MediaConfig) {
	p.T.Helper()
	p.PrepareMedia(engine, cfg)
	joined, err := p.Media.Join(wait.Context(p.T), p.Client, params)
	if err != nil {
		p.T.Fatalf("%s joins %s: %v", p.Hello.User.Name, params.Room, err)
	}
	p.Joined = joined
	if err := p.Media.Connected(wait.Context(p.T)); err != nil {
		p.T.Fatalf("%s: %v", p.Hello.User.Name, err)
	}
}

// InWith joins a room with the given media configuration.
func (p *Person) InWith(room string, engine client.EngineConfig, cfg client.MediaConfig) *Person {
	p.T.Helper()
	p.JoinWith(client.JoinParams{Room: room}, Engine(p.T, engine), cfg)
	return p
}

// WithSlots joins a room with a microphone and n slots.
func (p *Person) WithSlots(room string, n int) *Person {
	p.T.Helper()
	return p.InWith(room, client.EngineConfig{}, client.MediaConfig{Slots: n})
}

// WantHears sends audio as from until p receives a frame sent after the call.
func (p *Person) WantHears(from *Person) {
	p.T.Helper()
	first := from.Voice.Count() + 1
	tick := time.NewTicker(FrameTime)
	defer tick.Stop()
	for deadline := time.Now().Add(wait.Timeout); time.Now().Before(deadline); <-tick.C {
		from.Voice.Send(Loud, true)
		if len(p.AudioSink.HeardFrom(from.Voice, first)) > 0 {
			return
		}
	}
	p.T.Fatalf("%s receives no audio from %s", p.Hello.User.Name, from.Hello.User.Name)
}

// WantNoAudioFrom checks that p receives no audio from one speaker while it hears another.
func (p *Person) WantNoAudioFrom(from, other *Person) {
	p.T.Helper()
	at := p.AudioSink.Count()
	first := from.Voice.Say(25, Loud, true)
	p.WantHears(other) // flushes any forwarded frames
	for _, s := range p.AudioSink.Heard(from.Voice, at) {
		if s.Number >= first {
			p.T.Fatalf("%s receives frame %d of %s", p.Hello.User.Name, s.Number-first, from.Hello.User.Name)
		}
	}
}

// WantContinuous checks sequence number and timestamp continuity on every slot.
func (p *Person) WantContinuous() {
	p.T.Helper()
	p.AudioSink.WantNoErrors(p.T, p.Hello.User.Name)
	streams := make(map[string][]AudioFrame)
	for _, s := range p.AudioSink.From(0) {
		if s.CSRC[0] == p.Joined.Participant.CSRC || s.Of(p.Voice) {
			p.T.Fatalf("slot %s: %s receives their own audio", s.Mid, p.Hello.User.Name)
		}
		if stream := streams[s.Mid]; len(stream) > 0 {
			before := stream[len(stream)-1]
			if s.SequenceNumber != before.SequenceNumber+1 {
				p.T.Fatalf("slot %s: sequence number %d follows %d", s.Mid, s.SequenceNumber, before.SequenceNumber)
			}
			if step := int32(s.Timestamp - before.Timestamp); step < 960 {
				p.T.Fatalf("slot %s: the timestamp moves by %d", s.Mid, step)
			}
		}
		streams[s.Mid] = append(streams[s.Mid], s)
	}
	// Over the whole of a slot's life the timestamps follow the clock.
	for mid, stream := range streams {
		first, last := stream[0], stream[len(stream)-1]
		elapsed := last.Arrived.Sub(first.Arrived)
		ticks := time.Duration(last.Timestamp-first.Timestamp) * time.Second / 48_000
		if off := (elapsed - ticks).Abs(); off > 500*time.Millisecond+LongestDelay(stream) {
			p.T.Errorf("slot %s: in %s the timestamps moved by %s", mid, elapsed, ticks)
		}
	}
}

// Slots returns the current slot assignments by mid.
func (p *Person) Slots() map[string]client.Slot {
	p.T.Helper()
	now := make(map[string]client.Slot)
	for _, s := range p.Joined.Slots {
		now[s.Mid] = s
	}
	for _, e := range Received[client.SlotsEvent](p, "slots") {
		for _, s := range e.Slots {
			now[s.Mid] = s
		}
	}
	return now
}

// WantSlot waits for a notification that a slot of this kind carries a participant's source, or is empty if both are
// "".
func (p *Person) WantSlot(kind, participant, source string) {
	p.T.Helper()
	Await(p, "slots", func(e client.SlotsEvent) bool {
		return slices.ContainsFunc(e.Slots, func(s client.Slot) bool {
			return s.Kind == kind && s.Participant == participant && s.Source == source
		})
	})
}
