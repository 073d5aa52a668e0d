package caption

import (
	"context"
	"encoding/json"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"hubbub/internal/quota"
	"hubbub/internal/task"
	"hubbub/room"
	"hubbub/room/live"
	"hubbub/service/media/caption/stt"
	"hubbub/service/media/caption/utterance"
	"hubbub/sfu"
	"hubbub/sfu/codec"
	"hubbub/test/helpers/fakestt"
)

// fakeTranscription records how utterances are resolved.
type fakeTranscription struct {
	live.Transcription

	t        *testing.T
	mu       sync.Mutex
	resolved []string
}

func (f *fakeTranscription) Context() context.Context { return f.t.Context() }

func (*fakeTranscription) Speaker(id string) (room.Participant, quota.Key, bool) {
	return room.Participant{ID: id}, quota.Key{}, true
}

func (*fakeTranscription) Setting(int) (room.Speech, []room.Participant) { return room.Speech{}, nil }

func (f *fakeTranscription) Send(c live.Caption) {
	var frame struct {
		Method string
		Params struct{ Cause string }
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if c.Utterance != "" && c.Gap == nil && json.Unmarshal(c.Frame, &frame) == nil {
		f.resolved = append(f.resolved, strings.TrimSpace(frame.Method+" "+frame.Params.Cause))
	}
}

func (f *fakeTranscription) resolutions() []string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.resolved
}

// newFakeRoom returns a room whose service takes some time for each request.
func newFakeRoom(t *testing.T, delay time.Duration) (*transcribedRoom, *fakeTranscription) {
	fake := &fakeTranscription{t: t}
	guard := task.NewGuard(slog.Default(), prometheus.NewCounter(prometheus.CounterOpts{}))
	s := New(t.Context(), Config{Metrics: prometheus.NewRegistry(), Tasks: task.NewGroup(guard)})
	s.cfg.Transcribe = func(ctx context.Context, _ quota.Key, _ []int16, _ stt.Hints) (string, error) {
		return "words", task.Sleep(ctx, delay)
	}
	s.Begin(fake)
	return s.running()[0], fake
}

func TestEveryQueuedUtteranceIsResolved(t *testing.T) {
	t.Parallel()
	const gap, length = "caption_gap slow", 8 * time.Second
	for delay, want := range map[time.Duration][]string{
		time.Second: {gap, "caption", "caption", "caption_cancelled", "caption_cancelled"},
		time.Hour:   {gap, gap, gap, gap, gap},
	} {
		synctest.Test(t, func(t *testing.T) {
			r, fake := newFakeRoom(t, delay)
			v := r.voiceOf(source{participant: "ada"}, time.Now())
			v.origin = time.Now().Add(-length)
			for range 5 { // the first is sent, and the backlog holds three
				v.submit(utterance.Utterance{PCM: make([]int16, length*utterance.Rate/time.Second)})
				synctest.Wait()
			}
			time.Sleep(2 * staleAfter)
			require.Equal(t, want, fake.resolutions())
		})
	}
}

func TestVoiceBeyondTheLimitGetsOneGapAtATime(t *testing.T) {
	t.Parallel()
	r, fake := newFakeRoom(t, 0)
	r.service.voices = quota.NewPool(0)
	for range 100 {
		r.receive(sfu.TapPacket{Participant: "ada"}, time.Now())
	}
	require.Equal(t, []string{"caption_gap slow"}, fake.resolutions())
}

func TestWithheldSpeechIsAGapAndIsNotSent(t *testing.T) {
	t.Parallel()
	for want, mode := range map[string]sfu.TapPacket{
		"caption_gap music":        {Music: true},
		"caption_gap screen_audio": {Source: sfu.ScreenAudio},
		"caption":                  {Music: true, Ingest: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			r, fake := newFakeRoom(t, 0)
			encoder, p := codec.NewMonoEncoder(utterance.Rate, 32_000), mode
			p.Arrival = time.Now()
			for frame := range slices.Chunk(fakestt.Speech(time.Second), utterance.Rate/50) {
				var err error
				p.Payload, err = encoder.Encode(frame)
				require.NoError(t, err)
				r.receive(p, p.Arrival)
				p.Timestamp += codec.FrameSamples
			}
			p.Music, p.Ingest = !mode.Music, false // a change of mode ends the utterance
			r.receive(p, p.Arrival)
			r.voices[source{kind: p.Source}].segmenter.Flush()
			time.Sleep(time.Second)
			require.Equal(t, []string{want}, fake.resolutions())
		})
	}
}
