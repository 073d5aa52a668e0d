package stt

import (
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/internal/quota"
)

func TestInventedSegmentsAreDropped(t *testing.T) {
	const segment = `{"text":%q,"no_speech_prob":%s,"avg_logprob":%s}`
	one := func(noSpeech, logprob string) string {
		return `{"text":" Hi.","segments":[` + fmt.Sprintf(segment, " Hi.", noSpeech, logprob) + `]}`
	}
	for name, c := range map[string]struct{ body, want string }{
		"speech":                 {one("0.01", "-0.4"), "Hi."},
		"doubted, but confident": {one("0.7", "-0.4"), "Hi."},
		"doubted and unsure":     {one("0.7", "-1.2"), ""},
		"a stock phrase":         {one("0.9", "-0.3"), ""},
		"doubted by whisper.cpp": {`{"detected_language_probability":1,` + one("0.9", "-0.1")[1:], "Hi."},
		"vLLM":                   {one("null", "-0.1"), "Hi."},
		"no segments":            {`{"text":"Hi.","segments":null}`, "Hi."},
		"foreign segments":       {`{"text":"Hi.","segments":[{"no_speech_prob":"low"}]}`, "Hi."},
		"one of two": {
			`{"text":"Hi. Thanks!","segments":[{"text":"Hi."},{"text":"Thanks!","no_speech_prob":0.9}]}`, "Hi. […]",
		},
		"two in the middle": {
			`{"text":"x","segments":[{"text":" Do"},{"text":" not","no_speech_prob":0.9},` +
				`{"text":" ever","no_speech_prob":0.9},{"text":" sign."}]}`, "Do […] sign.",
		},
		"not understood": {`{"text":"Do [INAUDIBLE] sign. [BLANK_AUDIO]"}`, "Do […] sign."},
		"a loop":         {`{"text":"` + strings.Repeat("Thank you. ", 12) + `"}`, ""},
		"a loop after words": {
			`{"text":"x","segments":[{"text":"Hi."},{"text":"` + strings.Repeat("谢谢", 30) + `"}]}`, "Hi. […]",
		},
		"a credit": {`{"text":"字幕由Amara.org社区提供"}`, ""},
		"a credit after words": {
			`{"text":"x","segments":[{"text":"Hi."},{"text":" Subtitles by the Amara.org community"}]}`, "Hi. […]",
		},
		"talk of subtitles": {`{"text":"Subtitles on Amara.org are free."}`, "Subtitles on Amara.org are free."},
		"emphasis":          {`{"text":"No, no, no, no, no, no, no, no, no, no!"}`, "No, no, no, no, no, no, no, no, no, no!"},
		"wrapped by whisper.cpp": {
			`{"text":" Good mor\nning.\n","segments":[{"text":" Good mor"},{"text":"ning."}]}`, "Good morning.",
		},
	} {
		e := newEngine(io.Discard, func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, c.body) })
		text, err := e.Transcribe(t.Context(), quota.Key{}, nil, Hints{})
		require.NoError(t, err, name)
		assert.Equal(t, c.want, text, name)
	}
}

func TestSkippedAudioIsAnOmission(t *testing.T) {
	for want, times := range map[string][4]float64{
		"A B": {0, 3, 4, 7}, "A B […]": {0, 1, 1, 2}, "A […] B": {0, 1, 6, 8}, "[…] A B": {4, 5, 5, 30},
	} {
		reply := transcription{Text: new("A B"), Segments: []segment{
			{Text: " A", Start: times[0], End: times[1]}, {Text: " B", Start: times[2], End: times[3]},
		}}
		assert.Equal(t, want, clean(reply.spoken(8*time.Second)))
	}
}

func TestSkippedUtteranceIsAnOmission(t *testing.T) {
	const rate = 16_000
	for want, times := range map[string][2]float64{"A": {0, 3.6}, "A […]": {0, 3.1}, "[…] A": {2.9, 4}} {
		e := newEngine(io.Discard, func(w http.ResponseWriter, _ *http.Request) {
			_, _ = fmt.Fprintf(w, `{"text":"A","segments":[{"text":"A","start":%g,"end":%g}]}`, times[0], times[1])
		})
		text, err := e.Transcribe(
			t.Context(),
			quota.Key{},
			make([]int16, 4*rate),
			Hints{Ends: []int{3 * rate, 4 * rate}},
		)
		require.NoError(t, err)
		assert.Equal(t, want, text)
	}
}

func TestRefusedOptionIsLeftOutForAWhile(t *testing.T) {
	for name, c := range map[string]struct {
		field, value string
		status       int
		body         string
	}{
		"OpenAI": {formatField, "verbose_json", 400, `{"error":{"message":"response_format 'verbose_json' is not ` +
			`compatible with model 'gpt-4o-transcribe'.","code":"unsupported_value"}}`},
		"vLLM":        {formatField, "verbose_json", 400, `{"message":"Currently do not support verbose_json for x"}`},
		"unexplained": {formatField, "verbose_json", 500, `Internal Server Error`},
		"language":    {languageField, "gsw", 400, `{"error":{"message":"Language 'gsw' is not supported."}}`},
		"prompt":      {promptField, "Ada.", 422, `{"detail":[{"loc":["body","prompt"]}]}`},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var refused []bool
				e := newEngine(io.Discard, func(w http.ResponseWriter, r *http.Request) {
					body := `{"text":"hello"}`
					if refused = append(refused, r.FormValue(c.field) == c.value); refused[len(refused)-1] {
						w.WriteHeader(c.status)
						body = c.body
					}
					_, _ = io.WriteString(w, body)
				})
				for _, pause := range []time.Duration{0, 0, refusalTTL} {
					time.Sleep(pause)
					text, err := e.Transcribe(t.Context(), quota.Key{}, nil,
						Hints{Language: "gsw", Names: []string{"Ada"}})
					require.NoError(t, err)
					require.Equal(t, "hello", text)
				}
				require.Equal(t, []bool{true, false, false, true, false}, refused)
			})
		})
	}
}

func TestEchoedPromptIsRequestedAgainWithoutIt(t *testing.T) {
	hints := Hints{Names: []string{"Ada", "Bea"}, Vocabulary: "etcd, Raft"}
	for reply, want := range map[string]string{
		"Ada, Bea, etcd, Raft.":                      "unprompted",
		"ada bea etcd raft ada bea etcd raft":        "unprompted",
		"Context: ### Ada, Bea, etcd, Raft. ###":     "unprompted",
		"Ada, Bee, etcd, Raft.":                      "unprompted",
		"etcd, Raft":                                 "unprompted",
		"Bea?":                                       "Bea?",
		"Ada and Bea say that etcd implements Raft.": "Ada and Bea say that etcd implements Raft.",
	} {
		text, err := newEngine(io.Discard, func(w http.ResponseWriter, r *http.Request) {
			if r.FormValue(promptField) == "" {
				fmt.Fprint(w, `{"text":"unprompted"}`)
			} else {
				fmt.Fprintf(w, `{"text":%q}`, reply)
			}
		}).Transcribe(t.Context(), quota.Key{}, nil, hints)
		require.NoError(t, err)
		assert.Equal(t, want, text)
	}
}

func TestWhisperCppIsSparedItsSecondPass(t *testing.T) {
	var spared []string
	e := newEngine(io.Discard, func(w http.ResponseWriter, r *http.Request) {
		spared = append(spared, r.FormValue("no_language_probabilities"))
		fmt.Fprint(w, `{"text":"hello","detected_language_probability":0.9}`)
	})
	for range 2 {
		_, err := e.Transcribe(t.Context(), quota.Key{}, nil, Hints{})
		require.NoError(t, err)
	}
	require.Equal(t, []string{"", "true"}, spared)
}

func TestPromptIsPlainAndBounded(t *testing.T) {
	hints := Hints{
		Names:      []string{"Ada", "☎ …1234", "<|zh|>O'Neil", "Ada", strings.Repeat("x", maxNameBytes+1), "李明"},
		Vocabulary: "C++, ,Node.js；<|endoftext|>",
	}
	assert.Equal(t, "Ada, zh O'Neil, 李明, C++, Node.js, endoftext.", promptOf(hints.terms()))
	assert.Equal(t, []string{"Mum", "Room 101"}, Hints{Names: []string{"Mum +49 (30) 555-1234", "Room 101"}}.terms())
	var crowd Hints
	for i := range 1000 {
		crowd.Names = append(crowd.Names, fmt.Sprint("U", i))
	}
	assert.Equal(t, slices.Clip(crowd.Names[:MaxNames]), crowd.terms())
}

func TestLanguageCode(t *testing.T) {
	for tag, want := range map[string]string{"pt-BR": "pt", "zh-Hant": "zh", "nb-NO": "no", "und": "", "?": ""} {
		assert.Equal(t, want, Hints{Language: tag}.languageCode(), tag)
	}
}
