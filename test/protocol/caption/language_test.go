package caption

import (
	"strings"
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

func speak(p *testclient.Person, language string) {
	p.T.Helper()
	p.MustUpdate(client.Change{Attributes: &map[string]string{client.CaptionLanguageAttribute: language}})
}

func TestRequestsHaveTheLanguageNamesAndVocabulary(t *testing.T) {
	t.Parallel()
	engine := new(fakestt.Engine)
	s := inprocess.Start(t, func(cfg *server.Config) {
		withEngine(engine)(cfg)
		cfg.Transcription.Language = "en"
	})
	ada := setCaptions(s.Member(t, "ada", testclient.Grants{"role": "host"}).WithSlots(tea, 2), true)
	bea := s.Member(t, "bea", nil).In(tea)
	say(ada, 400)
	wantCaption(ada, "400")

	bea.MustLeaveRoom()
	ada.MustCall("set_caption_settings", object{"language": "de-CH", "vocabulary": "etcd, Raft"}, nil)
	say(ada, 500)
	require.Equal(t, "de-CH", wantCaption(ada, "500").Language)

	speak(ada, "pt-BR")
	say(ada, 600)
	wantCaption(ada, "600")
	require.Equal(t, []string{"en", "de", "pt"}, engine.Fields("language"))
	require.Equal(t, []string{"Name of ada, Name of bea.", "Name of ada, etcd, Raft."}, engine.Fields("prompt")[:2])
}

func TestCaptionSettingsAreCheckedSharedAndStored(t *testing.T) {
	inprocess.TestPair(t, scenario.TokensAndGuests, func(t *testing.T, a, b *inprocess.Server) {
		host := a.Member(t, "ada", testclient.Grants{"role": "host"}).In(tea)
		bea := b.Member(t, "bea", nil).In(tea)
		wantSettings := func(language, vocabulary string) {
			testclient.Await(bea, "room_updated",
				func(e client.RoomEvent) bool { return e.Room.Language == language && e.Room.Vocabulary == vocabulary })
		}
		testclient.WantError(t, bea.SetCaptionSettings(t.Context(), client.CaptionSettings{Language: new("de")}), 403)
		for _, wrong := range []object{
			{"language": "German!"}, {"vocabulary": "a\nb"}, {"vocabulary": strings.Repeat("a", 301)},
		} {
			require.Equal(t, 400, host.ErrorCode("set_caption_settings", wrong), wrong)
		}
		require.Equal(t, 400, bea.ErrorCode("update", object{"attributes": object{"captionLanguage": "German!"}}))
		host.MustCall("set_caption_settings", object{"language": "de"}, nil)
		host.MustCall("set_caption_settings", object{"vocabulary": "etcd"}, nil)
		wantSettings("de", "etcd")

		host.MustMakeRoom(tea, client.RoomSettings{})
		host.MustCall("set_caption_settings", object{"language": "fr"}, nil)
		wantSettings("fr", "etcd")
		bea.MustLeaveRoom()
		host.MustLeaveRoom()
		reopened := host.In(tea).Joined.Room
		require.Equal(t, []string{"fr", "etcd"}, []string{reopened.Language, reopened.Vocabulary})
	})
}

func TestTranscriptFollowsTheLanguageAsSpoken(t *testing.T) {
	t.Parallel()
	s := newTranscriptStudio(t, database.File(t))
	s.ada.MustCall("set_caption_settings", object{"language": "de", "vocabulary": "etcd"}, nil)
	s.record(t, func() {
		sayRecorded(s.ada, 400)
		s.awaitCollected(t)
		speak(s.ada, "zh-CN")
		sayRecorded(s.ada, 700)
	})
	wantTranscript(s.ada, "ready")
	require.Equal(t, []string{"de", "zh"}, s.engine.Fields("language"))
	require.Equal(t, "Name of ada, etcd.", s.engine.Fields("prompt")[0])
}

// awaitCollected waits until the recorder has collected what was said so far, which is when it looks up the language.
// The next two chunks may have been collected earlier: one is being written, and one is buffered.
func (s transcriptStudio) awaitCollected(t *testing.T) {
	t.Helper()
	chunks := func() (n int) {
		database.Scan(t, s.DB, &n, `SELECT count(*) FROM recording_pieces`)
		return n
	}
	before := chunks()
	wait.Until(t, "a later chunk is stored", func() bool {
		fakestt.Say(t, s.ada.Media, fakestt.Silence(100*time.Millisecond))
		return chunks() > before+2
	})
}
