//go:build linux

package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"hubbub/cmd/internal/loadtest"
	"hubbub/internal/task"
	"hubbub/sfu/codec"
	"hubbub/sfu/opus/oggopus"
	"hubbub/signaling/client"
	"hubbub/test/helpers/tone"
)

const (
	// speechFile has speech as a browser encodes it. The load generator's packets cannot be decoded.
	speechFile = "cmd/bench/testdata/speech.opus"
	mixRoom    = "show"
	// manyPlayers is the number of players of each kind whose cost is measured.
	manyPlayers = 100
	// burstEvery is the period of the beeps that measure the delay, in frames.
	burstEvery = 25
)

func readSpeech() (packets [][]byte, err error) {
	file, err := os.ReadFile(speechFile)
	if err != nil {
		return nil, fmt.Errorf("read speech, relative to the repository's root: %w", err)
	}
	for r := oggopus.NewReader(bytes.NewReader(file)); ; {
		packet, err := r.Next()
		if errors.Is(err, io.EOF) {
			return packets, nil
		}
		if err != nil {
			return nil, err
		}
		packets = append(packets, bytes.Clone(packet))
	}
}

// show is a room with three speakers and a listen link.
type show struct {
	*target
	engine   *client.Engine
	host     *client.Client
	token    string
	speakers []*client.Media
	closers  []func()
}

// staggered returns the n-th packet of each of three speakers, who loop the same speech a third apart.
func staggered(speech [][]byte) func(speaker, n int) []byte {
	return func(speaker, n int) []byte { return speech[(n+speaker*len(speech)/3)%len(speech)] }
}

// measureMix measures what mixing adds to a room of three speakers: for one player, for each further one, and in delay.
func measureMix(ctx context.Context, b *bench, name string, s *scenario, _ uint64) (f figures, err error) {
	speech, err := readSpeech()
	if err != nil {
		return nil, err
	}
	f = figures{}
	err = b.withTarget(ctx, name, s, s.plan, func(t *target, _ *loadtest.Generator) error {
		sh := &show{target: t}
		defer sh.close()
		if err := sh.open(ctx); err != nil {
			return err
		}
		var percent []float64 // of a core, after each step
		stop := sh.talk(ctx, staggered(speech))
		defer stop()
		for _, step := range []struct{ http, whep int }{{}, {http: 1}, {http: manyPlayers}, {whep: manyPlayers}} {
			if err := sh.addPlayers(ctx, step.http, step.whep); err != nil {
				return err
			}
			cost, err := t.costOf(ctx, b.duration/2)
			if err != nil {
				return err
			}
			percent = append(percent, 100*cost.target.Seconds()/cost.elapsed.Seconds())
			f[othersShare] = max(f[othersShare], 100*cost.others.Seconds()/cost.elapsed.Seconds())
		}
		stop()
		f[mixShare] = percent[1] - percent[0]
		f[httpPlayerShare], f[whepPlayerShare] = (percent[2]-percent[1])/manyPlayers,
			(percent[3]-percent[2])/manyPlayers
		f[mixDelay], err = sh.measureDelay(ctx, b.duration/2)
		return err
	})
	return f, err
}

func (sh *show) close() {
	for _, closer := range slices.Backward(sh.closers) {
		closer()
	}
}

func (sh *show) newMedia(cfg client.MediaConfig) (*client.Media, error) {
	m, err := sh.engine.NewMedia(cfg)
	if err == nil {
		sh.closers = append(sh.closers, func() { _ = m.Close() })
	}
	return m, err
}

// open joins the speakers. The first is the host, and switches the link on.
func (sh *show) open(ctx context.Context) (err error) {
	sh.url = strings.TrimSuffix(sh.url, "/")
	if sh.engine, err = client.NewEngine(client.EngineConfig{LocalIP: net.IP.IsLoopback}); err != nil {
		return err
	}
	for i := range 3 {
		c, err := client.Dial(ctx, "ws"+strings.TrimPrefix(sh.url, "http")+"/v1/signal", client.Options{})
		if err != nil {
			return err
		}
		sh.closers = append(sh.closers, c.Abort)
		if _, err := c.Connect(ctx, client.ConnectParams{Name: "Speaker"}); err != nil {
			return err
		}
		m, err := sh.newMedia(client.MediaConfig{Slots: 2})
		if err != nil {
			return err
		}
		if _, err := m.Join(ctx, c, client.JoinParams{Room: mixRoom}); err != nil {
			return err
		}
		sh.speakers = append(sh.speakers, m)
		if i == 0 {
			settings, err := c.SetListenLink(ctx, mixRoom, true)
			if err != nil {
				return err
			}
			sh.host, sh.token = c, settings.ListenToken
		}
	}
	return nil
}

// talk sends each speaker's nth packet every 20 ms, until stop is called.
func (sh *show) talk(ctx context.Context, packet func(speaker, n int) []byte) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var talking sync.WaitGroup
	talking.Go(func() {
		for n, start := 0, time.Now(); task.Sleep(ctx, time.Until(start.Add(time.Duration(n)*codec.FrameDuration))) == nil; n++ {
			for i, m := range sh.speakers {
				_ = m.Send(client.Frame{Payload: packet(i, n), Level: 20, Voice: true}) // fails until it is connected
			}
		}
	})
	return func() {
		cancel()
		talking.Wait()
	}
}

func (sh *show) request(ctx context.Context, method, endpoint, offer string) (io.Reader, error) {
	r, err := http.NewRequestWithContext(ctx, method, sh.url+"/v1/"+endpoint+"/"+mixRoom+"?token="+sh.token,
		strings.NewReader(offer))
	if err != nil {
		return nil, err
	}
	r.Header.Set("Content-Type", "application/sdp")
	response, err := http.DefaultClient.Do(r) //nolint:bodyclose // closed with the show
	if err != nil {
		return nil, err
	}
	sh.closers = append(sh.closers, func() { _ = response.Body.Close() })
	if response.StatusCode >= http.StatusBadRequest {
		return nil, fmt.Errorf("%s: %s", endpoint, response.Status)
	}
	return response.Body, nil
}

// addPlayers adds players and lets the server settle.
func (sh *show) addPlayers(ctx context.Context, byHTTP, byWHEP int) error {
	for range byHTTP {
		stream, err := sh.request(ctx, http.MethodGet, "listen", "")
		if err != nil {
			return err
		}
		go io.Copy(io.Discard, stream) //nolint:errcheck // until the show closes it
	}
	for range byWHEP {
		if err := sh.play(ctx, nil); err != nil {
			return err
		}
	}
	return task.Sleep(ctx, time.Second)
}

func (sh *show) play(ctx context.Context, onPacket func(client.Packet)) error {
	m, err := sh.newMedia(client.MediaConfig{Slots: 1, ListensOnly: true, OnPacket: onPacket})
	if err != nil {
		return err
	}
	offer, _, err := m.Offer(false)
	if err != nil {
		return err
	}
	body, err := sh.request(ctx, http.MethodPost, "whep", offer)
	if err != nil {
		return err
	}
	answer, err := io.ReadAll(body)
	if err != nil {
		return err
	}
	return m.Answer(string(answer))
}

// measureDelay returns the median time in ms from sending the first packet of a beep, within a continuous stream, until
// a WHEP player receives a packet that has it.
func (sh *show) measureDelay(ctx context.Context, d time.Duration) (float64, error) {
	var sentAt atomic.Pointer[time.Time]
	var mu sync.Mutex
	var delays []float64
	decoder, wasLoud := codec.NewDecoder(), true
	err := sh.play(ctx, func(p client.Packet) {
		pcm, err := decoder.Decode(nil, p.Payload)
		loud := err == nil && slices.Max(pcm) > tone.Amplitude/2
		if sent := sentAt.Load(); sent != nil && loud && !wasLoud {
			mu.Lock()
			delays = append(delays, milliseconds(p.Arrived.Sub(*sent)))
			mu.Unlock()
		}
		wasLoud = loud
	})
	if err != nil {
		return 0, err
	}
	beep := tone.Packets(1000)
	stop := sh.talk(ctx, func(speaker, n int) []byte {
		if speaker != 0 || n < 2*burstEvery || n%burstEvery >= 5 {
			return []byte(codec.Silence)
		}
		if n%burstEvery == 0 {
			sentAt.Store(new(time.Now()))
		}
		return beep[n%burstEvery]
	})
	defer stop()
	if err := task.Sleep(ctx, d+time.Second); err != nil {
		return 0, err
	}
	mu.Lock()
	defer mu.Unlock()
	median, ok := medianOf(delays)
	if !ok {
		return 0, errors.New("no beep received")
	}
	return median, nil
}
