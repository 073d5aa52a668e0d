package caption

import (
	"io"
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/server"
	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/fakestt"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

func wantPending(p *testclient.Person) client.CaptionPending {
	p.T.Helper()
	return testclient.Await(p, "caption_pending", func(client.CaptionPending) bool { return true })
}

func wantGap(p *testclient.Person, id string) client.CaptionGap {
	p.T.Helper()
	return testclient.Await(p, "caption_gap", func(g client.CaptionGap) bool { return g.ID == id })
}

func respond(status int, body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(status)
		_, _ = io.WriteString(w, body)
	}
}

func TestCaptionIsAnnouncedExceptToWhoBlocksTheSpeaker(t *testing.T) {
	s, engine := start(t)
	release := make(chan struct{})
	engine.Intercept(func(http.ResponseWriter, *http.Request) { <-release })
	ada := s.Member(t, "ada", nil).WithSlots(tea, 2)
	viewer, blocker := setCaptions(s.Member(t, "vic", nil).In(tea), true), s.Member(t, "bob", nil)
	blocker.MustCall("block", object{"user": ada.User()}, nil)
	setCaptions(blocker.In(tea), true)
	say(ada, 400)
	pending := wantPending(viewer)
	require.Equal(t, []string{ada.ID(), ada.User()}, []string{pending.Participant, pending.User.ID})
	close(release)
	require.Equal(t, pending.ID, wantCaption(viewer, "400").ID)
	require.Empty(t, captionsOf(blocker))
	require.Empty(t, testclient.Received[client.CaptionPending](blocker, "caption_pending"))
}

func TestSpeechWithoutTextIsAGap(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		fault http.HandlerFunc
		quota time.Duration
		cause string
	}{
		"refused":     {fault: respond(http.StatusBadRequest, ""), cause: "failed"},
		"wrong key":   {fault: respond(http.StatusUnauthorized, ""), cause: "failed"},
		"empty reply": {fault: respond(http.StatusOK, `{"text":""}`), cause: "unrecognized"},
		"quota":       {quota: time.Second, cause: "quota"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			engine := new(fakestt.Engine)
			engine.Intercept(tc.fault)
			s := inprocess.Start(t, func(cfg *server.Config) {
				withEngine(engine)(cfg)
				cfg.Transcription.Quota = tc.quota
			})
			ada := setCaptions(s.Member(t, "ada", nil).WithSlots(tea, 2), true)
			fakestt.Say(t, ada.Media, fakestt.Phrase(400, 2*time.Second))
			gap := wantGap(ada, wantPending(ada).ID)
			require.Equal(t, []string{tc.cause, ada.User()}, []string{gap.Cause, gap.User.ID})
			require.Positive(t, gap.Duration)
			require.Empty(t, captionsOf(ada), "older clients get no text")
		})
	}
}

func TestDoubtedTextOfAShortWordIsAGap(t *testing.T) {
	s, engine := start(t)
	engine.Intercept(respond(http.StatusOK,
		`{"text":"Thanks for watching!","segments":[{"text":"Thanks for watching!","no_speech_prob":0.9}]}`))
	ada := setCaptions(s.Member(t, "ada", nil).WithSlots(tea, 2), true)
	say(ada, 400)
	require.Equal(t, "unrecognized", wantGap(ada, wantPending(ada).ID).Cause)
	require.Empty(t, captionsOf(ada))
}

func TestEndOfTranscriptionLeavesAGap(t *testing.T) {
	s, engine := start(t)
	engine.Intercept(func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() })
	c := scenario.NewClub(t, s)
	ada := setCaptions(s.Member(t, "ada", nil).WithSlots(tea, 2), true)
	say(ada, 400)
	id := wantPending(ada).ID
	c.Owner.MustCall("change_server", object{"transcription": "off"}, nil)
	require.Equal(t, "interrupted", wantGap(ada, id).Cause)
}

func TestBadUtteranceIsAGapInTheTranscript(t *testing.T) {
	t.Parallel()
	for name, bad := range map[string]string{"first": "400", "last": "700"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newTranscriptStudio(t, database.File(t))
			s.engine.Intercept(func(w http.ResponseWriter, _ *http.Request) {
				if heard := s.engine.Heard(); heard[len(heard)-1] == bad {
					w.WriteHeader(http.StatusInternalServerError)
				}
			})
			s.record(t, func() {
				sayRecorded(s.ada, 400)
				sayRecorded(s.ada, 700)
			})
			file, web := wantTranscript(s.ada, "ready").Files[0], s.HTTPClient(s.ada.Hello.Resume)
			lines, err := web.Transcript(t.Context(), file.ID)
			require.NoError(t, err)
			require.Len(t, lines, 2)
			for i, spoken := range []string{"400", "700"} {
				require.Equal(t, spoken == bad, lines[i].Gap)
				require.Equal(t, spoken != bad, lines[i].Text == spoken)
			}
			for format, want := range map[string]string{"vtt": "ada>", "txt": "ada: "} {
				download := readAll(t)(web.Download(t.Context(), file.ID+"/transcript."+format))
				require.Contains(t, string(download), want+"[not transcribed]")
			}
			require.Empty(t, search(s.ada, "transcribed"))
		})
	}
}

func TestTranscriptWaitsOutAnOutageAndThenMarksTheRest(t *testing.T) {
	t.Parallel()
	s := newTranscriptStudio(t, database.File(t))
	s.engine.Intercept(func(w http.ResponseWriter, _ *http.Request) {
		if len(s.engine.Heard()) > 1 {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	})
	file := s.record(t, func() {
		sayRecorded(s.ada, 400)
		sayRecorded(s.ada, 700)
	}).Files[0]
	wait.Until(
		t,
		"the failure",
		func() bool { return database.Count(t, s.DB, "transcript_jobs WHERE failures = 1") == 1 },
	)
	require.Equal(t, 1, database.Count(t, s.DB, "transcript_lines"), "an outage is no gap")

	s.Stop()
	s.engine.Intercept(respond(http.StatusUnauthorized, ""))
	database.Exec(t, s.DB, `UPDATE transcript_jobs SET due_at = 0, failures = 100`)
	again := s.Another(t, s.config)
	wait.Until(t, "the job to end", func() bool { return database.Count(t, s.DB, "transcript_jobs") == 0 })
	lines, err := again.HTTPClient(again.Reader(t, "ada").Hello.Resume).Transcript(t.Context(), file.ID)
	require.NoError(t, err)
	require.Len(t, lines, 2)
	require.True(t, lines[1].Gap)
	require.Equal(t, file.Recording.Duration, lines[1].End)
}

func TestSpeechInMusicModeIsAGap(t *testing.T) {
	s, engine := start(t)
	viewer := setCaptions(s.Member(t, "vic", nil).WithSlots(tea, 2), true)
	teacher := s.Member(t, "teacher", nil).InWith(tea, client.EngineConfig{}, client.MediaConfig{Music: true})
	say(teacher, 400)
	gap := testclient.Await(viewer, "caption_gap", func(client.CaptionGap) bool { return true })
	require.Equal(t, []string{"music", teacher.User()}, []string{gap.Cause, gap.User.ID})
	require.Empty(t, engine.Heard())
	require.Empty(t, testclient.Received[client.CaptionPending](viewer, "caption_pending"), "no caption is coming")
}

func TestNewcomerGetsNoCaptionOfEarlierSpeech(t *testing.T) {
	s, engine := start(t)
	release := make(chan struct{})
	engine.Intercept(func(http.ResponseWriter, *http.Request) { <-release })
	ada := setCaptions(s.Member(t, "ada", nil).WithSlots(tea, 2), true)
	ada.MustCall("send_caption", object{"id": "1", "text": "do not", "partial": true}, nil)
	say(ada, 400)
	wait.Until(t, "the request", func() bool { return len(engine.Heard()) > 0 })
	newcomer := setCaptions(s.Member(t, "xena", nil).In(tea), true)
	close(release)
	wantCaption(ada, "400")
	ada.MustCall("send_caption", object{"id": "1", "text": "do not say it"}, nil)
	ada.MustCall("send_caption", object{"id": "1", "text": "welcome"}, nil)
	wantCaption(newcomer, "welcome")
	require.Len(t, captionsOf(newcomer), 1)
}
