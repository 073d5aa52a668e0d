package caption

import (
	"net/http"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/server"
	"hubbub/signaling/client"
	"hubbub/test/helpers/fakestt"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/tier"
	"hubbub/test/helpers/wait"
)

func withEngine(engine *fakestt.Engine) func(*server.Config) {
	return func(cfg *server.Config) {
		scenario.TokensAndGuests(cfg)
		cfg.Transcription = engine.Settings()
	}
}

func start(t *testing.T) (*inprocess.Server, *fakestt.Engine) {
	t.Helper()
	t.Parallel()
	engine := new(fakestt.Engine)
	return inprocess.Start(t, withEngine(engine)), engine
}

func setCaptions(p *testclient.Person, on bool) *testclient.Person {
	p.T.Helper()
	require.NoError(p.T, p.SetCaptions(wait.Context(p.T), on))
	return p
}

func say(p *testclient.Person, frequency float64) {
	fakestt.Say(p.T, p.Media, fakestt.Phrase(frequency, 750*time.Millisecond))
}

func wantCaption(p *testclient.Person, text string) client.Caption {
	p.T.Helper()
	return testclient.Await(p, "caption", func(c client.Caption) bool { return c.Text == text })
}

// captionsOf returns all texts that the server has queued for a client so far.
func captionsOf(p *testclient.Person) (texts []string) {
	p.T.Helper()
	p.MustCall("ping", nil, nil)
	for _, c := range testclient.Received[client.Caption](p, "caption") {
		texts = append(texts, c.Text)
	}
	return texts
}

// wantCaptionStatus waits until the last notification has this caption status.
func wantCaptionStatus(p *testclient.Person, want *client.CaptionStatus) {
	p.T.Helper()
	wait.Until(p.T, "the caption status", func() bool {
		now := p.Joined.Room.Captions
		for _, e := range testclient.Received[client.RoomEvent](p, "room_updated") {
			now = e.Room.Captions
		}
		return now == want || now != nil && want != nil && *now == *want
	})
}

func transcribing() *client.CaptionStatus { return &client.CaptionStatus{Transcribing: true} }

func TestOverlappingSpeakersAreCaptionedSeparately(t *testing.T) {
	s, engine := start(t)
	ada, bea := s.Member(t, "ada", nil).WithSlots(tea, 2), s.Member(t, "bea", nil).WithSlots(tea, 2)
	require.True(t, ada.Hello.Transcribes)
	viewer := setCaptions(s.Guest(t, "Vic").In(tea), true)
	wantCaptionStatus(ada, transcribing())
	require.Equal(t, transcribing(), s.Guest(t, "Late").In(tea).Joined.Room.Captions)
	door, err := s.HTTPClient(testclient.Token(t, "dan", nil)).Door(t.Context(), tea)
	require.NoError(t, err)
	require.True(t, door.Transcribing, "the pre-join info shows it")

	var both sync.WaitGroup
	both.Go(func() { say(ada, 400) })
	both.Go(func() { say(bea, 700) })
	both.Wait()
	first, second := wantCaption(viewer, "400"), wantCaption(viewer, "700")
	require.Equal(t, []string{ada.ID(), ada.User(), bea.ID(), bea.User()},
		[]string{first.Participant, first.User.ID, second.Participant, second.User.ID})
	require.True(t, first.Final)
	require.Nil(t, first.By)
	require.InDelta(t, 850, first.Duration, 200)
	require.Len(t, engine.Heard(), 2)
	require.Empty(t, captionsOf(ada), "she has not turned captions on")

	viewer.MustLeaveRoom()
	wantCaptionStatus(ada, nil)
}

func TestOnlyPublicSpeechReachesTheEngine(t *testing.T) {
	for name, act := range map[string]func(t *testing.T, s *inprocess.Server, host, ada *testclient.Person){
		"nobody wants captions": func(_ *testing.T, _ *inprocess.Server, host, ada *testclient.Person) {
			setCaptions(host, false)
			wantCaptionStatus(ada, nil)
			say(ada, 400)
			ada.Voice.Say(25, 127, false) // until the server has read the phrase
			setCaptions(host, true)
		},
		"muted": func(_ *testing.T, _ *inprocess.Server, _, ada *testclient.Person) {
			ada.MustUpdate(client.Change{Muted: new(true)})
			say(ada, 400)
		},
		"server muted": func(_ *testing.T, _ *inprocess.Server, host, ada *testclient.Person) {
			host.MustModerate(client.Order{Participant: ada.ID(), Action: "server_mute"})
			say(ada, 400)
		},
		"listener": func(_ *testing.T, _ *inprocess.Server, host, ada *testclient.Person) {
			host.MustModerate(client.Order{Participant: ada.ID(), Action: "role", Role: "listener"})
			say(ada, 400)
		},
		"silence and a steady tone": func(t *testing.T, _ *inprocess.Server, _, ada *testclient.Person) {
			fakestt.Say(t, ada.Media, append(fakestt.Silence(200*time.Millisecond), fakestt.Tone(400, time.Second)...))
		},
		"music mode": func(t *testing.T, s *inprocess.Server, _, _ *testclient.Person) {
			say(s.Member(t, "band", nil).InWith(tea, client.EngineConfig{}, client.MediaConfig{Music: true}), 400)
		},
		"voice whisper": func(t *testing.T, _ *inprocess.Server, host, ada *testclient.Person) {
			own, _ := ada.StartVoiceWhisper(testclient.Engine(t, client.EngineConfig{}), host)
			ada.MustCall("speak_aside", map[string]any{"aside": own.ID, "speaking": true}, nil)
			fakestt.Say(t, own.Media, fakestt.Phrase(400, 750*time.Millisecond))
		},
	} {
		t.Run(name, func(t *testing.T) {
			s, engine := start(t)
			host := setCaptions(s.Member(t, "host", testclient.Grants{"role": "host"}).WithSlots(tea, 2), true)
			act(t, s, host, s.Member(t, "ada", nil).WithSlots(tea, 2))
			say(host, 700)
			wantCaption(host, "700")
			require.Equal(t, []string{"700"}, engine.Heard())
		})
	}
}

func TestEngineFaultsAreReportedAndSpareAudio(t *testing.T) {
	s, engine := start(t)
	ada, viewer := s.Member(t, "ada", nil).WithSlots(tea, 2),
		setCaptions(s.Member(t, "vic", nil).WithSlots(tea, 2), true)
	engine.Intercept(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusUnauthorized) })
	say(ada, 400)
	failed := testclient.Await(viewer, "caption_problem",
		func(p client.CaptionProblem) bool { return p.Problem == "failed" })
	require.Equal(t, ada.ID(), failed.Participant)

	hanging, ended := make(chan struct{}), make(chan struct{})
	engine.Intercept(func(_ http.ResponseWriter, r *http.Request) {
		engine.Intercept(nil)
		close(hanging)
		<-r.Context().Done()
		close(ended)
	})
	say(ada, 500)
	wait.Receive(t, "the request", hanging)
	bea := s.Member(t, "bea", nil).WithSlots(tea, 2)
	say(bea, 700)
	wantCaption(viewer, "700")
	ada.Voice.Talk(t)
	viewer.WantHears(ada)
	setCaptions(viewer, false)
	wait.Receive(t, "the request to be canceled", ended)
}

func TestSlowEngineGetsTheBacklogInOneRequest(t *testing.T) {
	tier.All(t)
	s, engine := start(t)
	ada := setCaptions(s.Member(t, "ada", nil).WithSlots(tea, 2), true)
	release := make(chan struct{})
	engine.Intercept(func(http.ResponseWriter, *http.Request) { <-release })
	for _, frequency := range []float64{400, 500, 600} {
		say(ada, frequency)
		fakestt.Say(t, ada.Media, fakestt.Silence(time.Second))
	}
	testclient.Await(ada, "caption_problem", func(p client.CaptionProblem) bool { return p.Problem == "slow" })
	close(release)
	wantCaption(ada, "500 600")
	require.Equal(t, []string{"400", "500 600"}, captionsOf(ada))
}
