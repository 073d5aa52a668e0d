package caption

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/api/wire"
	"hubbub/server"
	"hubbub/service/media/caption/stt"
	"hubbub/service/media/caption/utterance"
	"hubbub/signaling/client"
	"hubbub/test/helpers/fakestt"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/program"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/tier"
	"hubbub/test/helpers/wait"
)

// sphinxData has human speech at 16 kHz, from Debian's pocketsphinx-testdata.
const sphinxData = "/usr/share/pocketsphinx/test/data"

func readSpeech(t testing.TB, name string) []float32 {
	t.Helper()
	content, err := os.ReadFile(filepath.Join(sphinxData, name))
	if os.IsNotExist(err) {
		t.Skip("pocketsphinx-testdata is not installed")
	}
	require.NoError(t, err)
	if strings.HasSuffix(name, ".wav") {
		return fakestt.FromWave(content)
	}
	return fakestt.FromRaw(content)
}

// serveSphinx puts PocketSphinx behind OpenAI's API.
func serveSphinx(t *testing.T) string {
	t.Helper()
	tier.All(t)
	if _, err := exec.LookPath("pocketsphinx_continuous"); err != nil {
		t.Skip("pocketsphinx is not installed")
	}
	sphinx, folder := program.Find(t, "pocketsphinx_continuous"), t.TempDir()
	service := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		upload, _, err := r.FormFile("file")
		if !assert.NoError(t, err) {
			return
		}
		file, err := os.CreateTemp(folder, "*.wav")
		if !assert.NoError(t, err) {
			return
		}
		_, err = io.Copy(file, upload)
		assert.NoError(t, err)
		assert.NoError(t, file.Close())
		text, err := exec.CommandContext(r.Context(), sphinx, "-infile", file.Name(), "-logfn", os.DevNull).Output()
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		wire.WriteJSON(w, http.StatusOK, map[string]string{"text": string(text)})
	}))
	t.Cleanup(service.Close)
	return service.URL
}

// Not parallel: the two speakers overlap only if both get the CPU in time.
func TestPocketSphinxCaptionsAndTranscribesOverlappingSpeech(t *testing.T) {
	url := serveSphinx(t)
	forward, somewhere := readSpeech(t, "goforward.raw"), readSpeech(t, "something.raw")
	s := inprocess.Start(t, func(cfg *server.Config) {
		scenario.TokensAndGuests(cfg)
		cfg.Transcription = stt.Settings{URL: url, Concurrency: 2}
	})
	ada := s.Reader(t, "ada")
	ada.MustMakeRoom(tea, client.RoomSettings{})
	setCaptions(ada.WithSlots(tea, 2), true)
	bea := s.Member(t, "bea", nil).WithSlots(tea, 2)
	require.NoError(t, ada.RecordWithTranscript(t.Context()))

	var both sync.WaitGroup
	both.Go(func() { fakestt.Say(t, ada.Media, forward) })
	both.Go(func() { fakestt.Say(t, bea.Media, append(fakestt.Silence(time.Second), somewhere...)) })
	both.Wait()
	captionWith := func(word string) client.Caption {
		return testclient.Await(ada, "caption", func(c client.Caption) bool { return strings.Contains(c.Text, word) })
	}
	first, second := captionWith("forward"), captionWith("something")
	require.Equal(t, []string{ada.User(), bea.User()}, []string{first.User.ID, second.User.ID})
	require.Less(t, first.Time, second.Time)
	require.Less(t, second.Time, first.Time+first.Duration, "they overlap")

	require.NoError(t, ada.Record(t.Context(), false))
	file := testclient.Await(ada, "post", func(e client.PostEvent) bool {
		return len(e.Post.Files) > 0 && e.Post.Files[0].Recording.Transcript == "ready"
	}).Post.Files[0]
	lines, err := s.HTTPClient(ada.Hello.Resume).Transcript(t.Context(), file.ID)
	require.NoError(t, err)
	t.Logf("captions: %q, %q; transcript: %v", first.Text, second.Text, lines)
	require.Len(t, lines, 2)
	for i, word := range []string{"forward", "something"} {
		require.Contains(t, lines[i].Text, word)
		require.Equal(t, []string{ada.User(), bea.User()}[i], file.Recording.Speakers[lines[i].Speaker].User.ID)
	}
	require.Less(t, lines[1].Start, lines[0].End, "they overlap")
}

// librivox returns five read sentences.
func librivox(t testing.TB) (sentences [][]float32) {
	t.Helper()
	for _, number := range []string{"0870", "0880", "0890", "0920", "0930"} {
		sentences = append(sentences, readSpeech(t, "librivox/sense_and_sensibility_01_austen_64kb-"+number+".wav"))
	}
	return sentences
}

func TestHumanSpeechIsNotTakenForNoise(t *testing.T) {
	tier.All(t)
	speech := slices.Concat(librivox(t)...)
	for _, gain := range []float32{1, 0.2} {
		var kept, all float64
		s := utterance.NewSegmenter(func(u utterance.Utterance) {
			for _, sample := range u.PCM {
				kept += float64(sample) * float64(sample) / (1 << 30)
			}
		})
		for _, sample := range speech {
			s.Write([]float32{sample * gain})
			all += float64(sample*gain) * float64(sample*gain)
		}
		s.Flush()
		require.InEpsilon(t, all, kept, 0.01, "the utterances have the energy of the speech, at a gain of %v", gain)
	}
}

// BenchmarkCaptionDelay measures the time from the last packet of a sentence to its caption at a viewer, with an engine
// that responds at once. Each iteration is one sentence, without its trailing silence. The sender then either stops, as
// with push-to-talk, or sends silence.
func BenchmarkCaptionDelay(b *testing.B) {
	sentences := librivox(b)
	for name, after := range map[string][]float32{"stops": nil, "silence": fakestt.Silence(time.Second)} {
		b.Run(name, func(b *testing.B) {
			instant := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				_, _ = io.Copy(io.Discard, r.Body)
				wire.WriteJSON(w, http.StatusOK, map[string]string{"text": "words"})
			}))
			defer instant.Close()
			s := inprocess.Start(b, func(cfg *server.Config) { cfg.Transcription = stt.Settings{URL: instant.URL} })
			ada, viewer := s.Guest(b, "Ada").WithSlots(tea, 2), setCaptions(s.Guest(b, "Vic").In(tea), true)
			count := func() int { return len(testclient.Received[client.Caption](viewer, "caption")) }
			var delays []time.Duration
			for b.Loop() {
				sentence := sentences[len(delays)%len(sentences)]
				for last := sentence[len(sentence)-1]; last*last < 0.03*0.03; last = sentence[len(sentence)-1] {
					sentence = sentence[:len(sentence)-1]
				}
				fakestt.Say(b, ada.Media, sentence)
				before, ended := count(), time.Now()
				var tail sync.WaitGroup
				tail.Go(func() { fakestt.Say(b, ada.Media, after) })
				wait.Until(b, "the caption", func() bool { return count() > before })
				delays = append(delays, time.Since(ended))
				tail.Wait()
			}
			slices.Sort(delays)
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(float64(delays[len(delays)/2].Milliseconds()), "median-ms")
			b.ReportMetric(float64(delays[len(delays)-1].Milliseconds()), "max-ms")
		})
	}
}
