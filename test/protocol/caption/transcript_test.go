package caption

import (
	"archive/zip"
	"bytes"
	"io"
	"io/fs"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/server"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/fakestt"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// transcriptStudio is a server with an engine, and the host of its private room.
type transcriptStudio struct {
	*inprocess.Server

	engine *fakestt.Engine
	config func(*server.Config)
	ada    *testclient.Person
}

func newTranscriptStudio(t *testing.T, db *storage.DB) transcriptStudio {
	t.Helper()
	s := transcriptStudio{engine: new(fakestt.Engine)}
	var first *server.Config
	s.config = func(cfg *server.Config) {
		scenario.TokensAndGuests(cfg)
		cfg.Transcription, cfg.Storage = s.engine.Settings(), db
		if first == nil {
			first = cfg
		}
		cfg.Files = first.Files
	}
	s.Server = inprocess.Start(t, s.config)
	s.ada = s.Reader(t, "ada")
	s.ada.MustMakeRoom(tea, client.RoomSettings{Enter: new("invited")})
	s.ada.WithSlots(tea, 2)
	return s
}

func sayRecorded(p *testclient.Person, frequency float64) {
	fakestt.Say(p.T, p.Media,
		append(fakestt.Phrase(frequency, 500*time.Millisecond), fakestt.Silence(700*time.Millisecond)...))
}

// record records what happens in during, and returns the post.
func (s transcriptStudio) record(t *testing.T, during func()) client.Post {
	t.Helper()
	require.NoError(t, s.ada.RecordWithTranscript(t.Context()))
	during()
	require.NoError(t, s.ada.Record(t.Context(), false))
	return wantTranscript(s.ada, "pending")
}

func wantTranscript(p *testclient.Person, state string) client.Post {
	p.T.Helper()
	return testclient.Await(p, "post", func(e client.PostEvent) bool {
		return len(e.Post.Files) > 0 && e.Post.Files[0].Recording.Transcript == state
	}).Post
}

func search(p *testclient.Person, text string) []client.Post {
	p.T.Helper()
	found, _, err := p.Search(wait.Context(p.T), client.SearchParams{Text: text})
	require.NoError(p.T, err)
	return found
}

func readAll(t *testing.T) func(io.ReadCloser, error) []byte {
	return func(content io.ReadCloser, err error) []byte {
		t.Helper()
		require.NoError(t, err)
		all, err := io.ReadAll(content)
		require.NoError(t, err)
		require.NoError(t, content.Close())
		return all
	}
}

func TestTranscriptIsDisclosedBeforeJoining(t *testing.T) {
	t.Parallel()
	s := newTranscriptStudio(t, database.File(t))
	transcribing := func() bool {
		door, err := s.HTTPClient(testclient.Token(t, "ada", nil)).Door(t.Context(), tea)
		require.NoError(t, err)
		return door.Transcribing
	}
	require.NoError(t, s.ada.RecordWithTranscript(t.Context()))
	wait.Until(t, "the pre-join info to show the transcript", transcribing)
	require.NoError(t, s.ada.Record(t.Context(), false))
	wait.Until(t, "the notice to end", func() bool { return !transcribing() })
}

func TestTranscriptIsSearchableAndDeletedWithItsRecording(t *testing.T) {
	t.Parallel()
	database.Each(t, func(t *testing.T, db *storage.DB) {
		s := newTranscriptStudio(t, db)
		ada, stranger := s.ada, s.Reader(t, "stranger")
		scenario.SetRole(ada, tea, "bea", "speaker")
		scenario.SetRole(ada, tea, "band", "speaker")
		bea := s.Connect(t, client.ConnectParams{Conversations: true, Token: testclient.Sign(t, testclient.TestKey, jwt.MapClaims{
			"sub":    "bea",
			"name":   "Bea <b> & co",
			"exp":    time.Now().Add(time.Hour).Unix(),
			"hubbub": testclient.Speaker(nil),
		})}).
			WithSlots(tea, 2)
		band := s.Member(t, "band", nil).InWith(tea, client.EngineConfig{}, client.MediaConfig{Music: true})
		post := s.record(t, func() {
			testclient.Await(bea, "room_updated",
				func(e client.RoomEvent) bool { return e.Room.Recording != nil && e.Room.Recording.Transcript })
			sayRecorded(ada, 400)
			sayRecorded(bea, 700)
			fakestt.Say(t, band.Media, fakestt.Phrase(1000, 500*time.Millisecond))
			require.Empty(t, s.engine.Heard(), "nobody wants live captions")
		})
		file, web := wantTranscript(bea, "ready").Files[0], s.HTTPClient(bea.Hello.Resume)
		lines, err := web.Transcript(t.Context(), file.ID)
		require.NoError(t, err)
		require.Equal(t, []string{"400", "700"}, s.engine.Heard(), "music is not sent")
		require.Len(t, lines, 3)
		require.True(t, lines[2].Gap, "speech in music mode")
		require.Equal(t, bea.User(), file.Recording.Speakers[lines[1].Speaker].User.ID)
		require.Less(t, lines[0].End, lines[1].Start)
		require.LessOrEqual(t, lines[1].End, file.Recording.Duration)
		vtt := readAll(t)(web.Download(t.Context(), file.ID+"/transcript.vtt"))
		require.Regexp(
			t,
			`^WEBVTT\n\n00:00:\d\d\.\d{3} --> 00:00:\d\d\.\d{3}\n<v Name of ada>400\n\n.*\n<v Bea &lt;b&gt; &amp; co>700\n`+
				`\n.*\n<v Name of band>\[not transcribed\]\n$`,
			string(vtt),
		)
		require.Regexp(t, `\n\[00:00:\d\d\] Bea <b> & co: 700\n.* Name of band: \[not transcribed\]\n$`,
			string(readAll(t)(web.Download(t.Context(), file.ID+"/transcript.txt"))))

		_, err = ada.Edit(t.Context(), post.Conversation, post.Seq, "minutes", nil)
		require.NoError(t, err)
		for _, text := range []string{"700", "minutes 700"} {
			found := search(bea, text)
			require.Len(t, found, 1, text)
			require.Equal(t, &lines[1], found[0].Spoken, text)
		}
		require.Empty(t, search(stranger, "700"))
		_, err = s.HTTPClient(stranger.Hello.Resume).Transcript(t.Context(), file.ID)
		testclient.WantError(t, err, 404)
		if !db.Postgres() {
			wantMigratedWord(t, db, "700")
		}
		backend := s.HTTPClient("")
		backend.Key = testclient.TestKey.Flag()
		export := readAll(t)(backend.ExportUser(t.Context(), ada.User(), true))
		packed, err := zip.NewReader(bytes.NewReader(export), int64(len(export)))
		require.NoError(t, err)
		_, err = packed.Open("files/" + file.ID + "-transcript.vtt")
		require.ErrorIs(t, err, fs.ErrNotExist, "a backend's export has no token that opens the room")

		_, err = ada.Delete(t.Context(), post.Conversation, post.Seq)
		require.NoError(t, err)
		require.Empty(t, search(bea, "700"))
		_, err = web.Transcript(t.Context(), file.ID)
		testclient.WantError(t, err, 404)
		wait.Until(t, "the lines to be deleted", func() bool { return database.Count(t, db, "transcript_lines") == 0 })
	})
}

// wantMigratedWord checks the search index that `hubbub migrate` builds.
func wantMigratedWord(t *testing.T, db *storage.DB, word string) {
	t.Helper()
	found := false
	require.NoError(t, db.Read(t.Context(), func(q storage.Querier) error {
		return postdb.DerivedTables()["search"].Rows(t.Context(), q, func(row ...any) error {
			found = found || slices.Contains(row[3].([]string), word)
			return nil
		})
	}))
	require.True(t, found)
}

func TestTranscriptContinuesAfterOutageAndRestart(t *testing.T) {
	t.Parallel()
	s := newTranscriptStudio(t, database.File(t))
	s.engine.Intercept(func(w http.ResponseWriter, _ *http.Request) {
		if len(s.engine.Heard()) > 1 {
			w.WriteHeader(http.StatusUnauthorized)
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
	s.Stop()
	s.engine.Intercept(nil)
	database.Exec(t, s.DB, `UPDATE transcript_jobs SET due_at = 0`)
	again := s.Another(t, s.config)
	wait.Until(t, "the job to end", func() bool { return database.Count(t, s.DB, "transcript_jobs") == 0 })
	require.Equal(t, []string{"400", "700", "700"}, s.engine.Heard(), "what is done is not sent again")
	found := search(again.Reader(t, "ada"), "400 700")
	require.Len(t, found, 1)
	require.Equal(t, file.ID, found[0].Files[0].ID)
	require.Equal(t, "ready", found[0].Files[0].Recording.Transcript)
}

func TestRemovingTheRoomStopsItsTranscript(t *testing.T) {
	t.Parallel()
	s := newTranscriptStudio(t, database.File(t))
	release := make(chan struct{})
	s.engine.Intercept(func(_ http.ResponseWriter, r *http.Request) {
		select {
		case <-release:
		case <-r.Context().Done():
		}
	})
	s.record(t, func() {
		sayRecorded(s.ada, 400)
		sayRecorded(s.ada, 700)
	})
	wait.Until(t, "the first request", func() bool { return len(s.engine.Heard()) == 1 })
	require.NoError(t, s.ada.RemoveRoom(t.Context(), tea))
	wait.Until(t, "the file to be released",
		func() bool { return database.Count(t, s.DB, "files WHERE expires_at IS NULL") == 0 })
	close(release)
	wait.Until(t, "the job to be deleted", func() bool { return database.Count(t, s.DB, "transcript_jobs") == 0 })
	require.Equal(t, []string{"400"}, s.engine.Heard())
}

func TestTranscriptFailsIfTheEngineRejectsEverything(t *testing.T) {
	t.Parallel()
	s := newTranscriptStudio(t, database.File(t))
	s.engine.Intercept(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusBadRequest) })
	s.record(t, func() { sayRecorded(s.ada, 400) })
	wantTranscript(s.ada, "failed")
}

func TestTranscriptIsTheHostsChoice(t *testing.T) {
	t.Parallel()
	s := newTranscriptStudio(t, database.File(t))
	require.NoError(t, s.ada.Record(t.Context(), true))
	sayRecorded(s.ada, 400)
	require.NoError(t, s.ada.Record(t.Context(), false))
	_, err := s.HTTPClient(s.ada.Hello.Resume).Transcript(t.Context(), wantTranscript(s.ada, "").Files[0].ID)
	testclient.WantError(t, err, 404)
	require.Empty(t, s.engine.Heard())

	host := inprocess.Start(t, scenario.TokensAndGuests).Reader(t, "ada")
	host.MustMakeRoom(tea, client.RoomSettings{})
	testclient.WantError(t, host.In(tea).RecordWithTranscript(t.Context()), 503)
}
