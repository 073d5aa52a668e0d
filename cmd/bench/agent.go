//go:build linux

package main

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gorilla/websocket"

	"hubbub/api/identity"
	"hubbub/cmd/internal/loadtest"
	"hubbub/internal/task"
	"hubbub/sfu/codec"
	"hubbub/signaling/client"
	"hubbub/test/helpers/tone"
)

const (
	conversations = 25
	// agentRate is that of OpenAI's Realtime API, and the highest that is common.
	agentRate   = 24_000
	agentSecret = "a-secret-that-only-this-benchmark-uses"
	// probeCycle is the period of the probing agent's turns. It is no multiple of a frame, so that all phases occur.
	probeCycle = 503 * time.Millisecond
)

var agentFlags = []string{"--api-key=bench:" + agentSecret, "--allow-guests"}

// measureAgents measures rooms of one person and one voice agent who both talk: their CPU time, and meanwhile the delays
// in one more room.
func measureAgents(ctx context.Context, b *bench, name string, s *scenario, _ uint64) (f figures, err error) {
	speech, err := readSpeech()
	if err != nil {
		return nil, err
	}
	f = figures{}
	err = b.withTarget(ctx, name, s, s.plan, func(t *target, _ *loadtest.Generator) (err error) {
		sh := &show{target: t}
		defer sh.close()
		if sh.engine, err = client.NewEngine(client.EngineConfig{LocalIP: net.IP.IsLoopback}); err != nil {
			return err
		}
		var p probe
		prober, err := sh.converse(ctx, p.agentHears, p.personHears)
		if err != nil {
			return err
		}
		pcm := pcmOf(speech)
		pcm = slices.Repeat(pcm, 1+(4<<20)/len(pcm)) // about 90 s
		for range conversations {
			agent, err := sh.converse(ctx, func([]byte) {}, nil)
			if err == nil {
				err = agent.WriteFrame(websocket.BinaryMessage, pcm)
			}
			if err != nil {
				return err
			}
		}
		beeps, err := beepCycle()
		if err != nil {
			return err
		}
		defer sh.talk(ctx, func(speaker, n int) []byte {
			if speaker > 0 {
				return speech[(n+7*speaker)%len(speech)]
			}
			if n%burstEvery == 0 {
				p.beepedAt.Store(new(time.Now()))
			}
			return beeps[n%burstEvery]
		})()
		if err := task.Sleep(ctx, 5*time.Second); err != nil { // jitter buffers settle
			return err
		}
		cost, err := t.costOf(ctx, b.duration)
		if err != nil {
			return err
		}
		f[agentShare] = 100 * cost.target.Seconds() / cost.elapsed.Seconds() / conversations
		f[othersShare] = 100 * cost.others.Seconds() / cost.elapsed.Seconds()
		return p.run(ctx, prober, pcmOf(tone.Packets(1000)), b.duration, f)
	})
	return f, err
}

// beepCycle returns a beep and the pause after it, as one encoder sends them.
func beepCycle() (packets [][]byte, _ error) {
	encoder := codec.NewEncoder(codec.EncoderConfig{MonoBitrate: 32_000})
	for n := range 2 * burstEvery {
		amplitude := 0.0
		if n%burstEvery < 5 {
			amplitude = tone.Amplitude
		}
		packet, err := encoder.Encode(tone.Frame(1000, amplitude, n), false)
		if err != nil {
			return nil, err
		}
		packets = append(packets, slices.Clone(packet))
	}
	return packets[burstEvery:], nil
}

// pcmOf decodes packets to what an agent sends.
func pcmOf(packets [][]byte) (pcm []byte) {
	decoder := codec.NewMonoDecoder(agentRate)
	for _, packet := range packets {
		samples, _ := decoder.Decode(nil, packet) // the packets are the benchmark's own
		for _, sample := range samples {
			pcm = binary.LittleEndian.AppendUint16(pcm, uint16(int16(min(max(sample, -1), 1)*(1<<15-1))))
		}
	}
	return pcm
}

// converse opens a room with a new speaker and an agent, and returns the agent.
func (sh *show) converse(
	ctx context.Context, agentHears func([]byte), personHears func(client.Packet),
) (*client.Client, error) {
	name := fmt.Sprint("talk-", len(sh.speakers))
	token, err := identity.Token{User: identity.AgentPrefix + name, Grants: identity.Grants{Room: name, Agent: true}}.
		Sign(identity.APIKey{ID: "bench", Secret: agentSecret})
	if err != nil {
		return nil, err
	}
	connect := func(params client.ConnectParams) (*client.Client, error) {
		url := "ws" + strings.TrimPrefix(strings.TrimSuffix(sh.url, "/"), "http") + "/v1/signal"
		c, err := client.Dial(ctx, url, client.Options{OnAudio: agentHears})
		if err == nil {
			sh.closers = append(sh.closers, c.Abort)
			_, err = c.Connect(ctx, params)
		}
		return c, err
	}
	person, err := connect(client.ConnectParams{Name: "Speaker"})
	if err != nil {
		return nil, err
	}
	m, err := sh.newMedia(client.MediaConfig{Slots: 1, OnPacket: personHears})
	if err != nil {
		return nil, err
	}
	if _, err := m.Join(ctx, person, client.JoinParams{Room: name}); err != nil {
		return nil, err
	}
	sh.speakers = append(sh.speakers, m)
	agent, err := connect(client.ConnectParams{Token: token})
	if err != nil {
		return nil, err
	}
	return agent, errors.Join(agent.Call(ctx, "open_audio", map[string]int{"rate": agentRate}, nil),
		agent.Call(ctx, "join", map[string]string{"room": name}, nil))
}

// probe times the audio between one person and their agent.
type probe struct {
	beepedAt atomic.Pointer[time.Time] // when the person sent the first packet of a beep; nil once it has arrived

	mu          sync.Mutex
	toAgent     []float64
	first, last time.Time // the arrivals of the agent's packets in this turn
}

func (p *probe) agentHears(frame []byte) {
	for sample := range slices.Chunk(frame, 2) {
		if int16(binary.LittleEndian.Uint16(sample)) < 1<<15/10 {
			continue
		}
		if at := p.beepedAt.Swap(nil); at != nil {
			p.mu.Lock()
			p.toAgent = append(p.toAgent, milliseconds(time.Since(*at)))
			p.mu.Unlock()
		}
		return
	}
}

func (p *probe) personHears(packet client.Packet) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.last = packet.Arrived; p.first.IsZero() {
		p.first = packet.Arrived
	}
}

// run has the agent begin to speak and clear its audio in turns, and adds the median delays to f.
func (p *probe) run(ctx context.Context, agent *client.Client, pcm []byte, d time.Duration, f figures) error {
	p.mu.Lock()
	p.toAgent = nil
	p.mu.Unlock()
	var toPerson, clearing []float64
	for range d/probeCycle + 1 {
		began := time.Now()
		err := errors.Join(agent.WriteFrame(websocket.BinaryMessage, pcm), task.Sleep(ctx, probeCycle/2))
		cleared := time.Now()
		if err := errors.Join(
			err,
			agent.Call(ctx, "clear_audio", nil, nil),
			task.Sleep(ctx, probeCycle/2),
		); err != nil {
			return err
		}
		p.mu.Lock()
		if !p.first.IsZero() {
			toPerson = append(toPerson, milliseconds(p.first.Sub(began)))
			clearing = append(clearing, milliseconds(p.last.Sub(cleared)))
		}
		p.first = time.Time{}
		p.mu.Unlock()
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for name, delays := range map[figure][]float64{toAgentDelay: p.toAgent, fromAgentDelay: toPerson, clearDelay: clearing} {
		var measured bool
		if f[name], measured = medianOf(delays); !measured {
			return fmt.Errorf("no audio arrived for %s", name)
		}
	}
	return nil
}
