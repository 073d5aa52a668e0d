package recording

import (
	"bytes"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/api/identity"
	"hubbub/internal/storage"
	"hubbub/server"
	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/recordings"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// recordingStudio is a persistent room in which members may record. Its host has a token, and boss an account.
type recordingStudio struct {
	*inprocess.Server

	room, conversation string
	host, boss         *testclient.Person
}

func newRecordingStudio(t *testing.T) recordingStudio {
	t.Helper()
	s := recordingStudio{Server: inprocess.Start(t, func(cfg *server.Config) {
		cfg.Keys = []identity.APIKey{{ID: testclient.TestKey.ID, Secret: testclient.TestKey.Secret}}
	})}
	link, err := s.Node.FirstOwner(t.Context())
	require.NoError(t, err)
	s.host, s.boss = s.Reader(t, "host"), s.Owner(t, link)
	s.room = s.host.MustMakeRoom(testclient.Unique("studio"), client.RoomSettings{Record: new("members")}).Name
	s.conversation = s.host.MustOpenConversation(client.OpenParams{Room: s.room}).ID
	s.host.WithSlots(s.room, 2)
	s.boss.WithSlots(s.room, 2)
	return s
}

func (s recordingStudio) count(t *testing.T, query string, args ...any) (n int) {
	t.Helper()
	database.Scan(t, s.DB, &n, `SELECT count(*) FROM `+query, args...)
	return n
}

// awaitSpeech has people speak until their audio is in the database.
func (s recordingStudio) awaitSpeech(t *testing.T, speakers ...*testclient.Person) {
	t.Helper()
	for _, p := range speakers {
		stop := p.Voice.Talk(t)
		wait.Until(t, "recorded audio", func() bool {
			found := false
			require.NoError(t, s.DB.Read(t.Context(), func(q storage.Querier) error {
				return storage.Each(
					t.Context(),
					q,
					`SELECT content FROM recording_pieces`,
					nil,
					func(scan func(...any) error) error {
						var content []byte
						err := scan(&content)
						found = found || bytes.Contains(content, []byte(p.User()))
						return err
					},
				)
			}))
			return found
		})
		stop()
	}
}

// wantDiscarded waits until the recording has stopped, and nothing is left of it.
func (s recordingStudio) wantDiscarded(t *testing.T) {
	t.Helper()
	testclient.Await(s.host, "room_updated", func(e client.RoomEvent) bool { return e.Room.Recording != nil })
	wait.Until(t, "the recording stops", func() bool {
		updates := testclient.Received[client.RoomEvent](s.host, "room_updated")
		return updates[len(updates)-1].Room.Recording == nil
	})
	wait.Until(t, "the recording is deleted", func() bool { return s.count(t, `recordings`) == 0 })
	require.Zero(t, s.count(t, `recording_pieces`))
	require.Zero(t, s.count(t, `files WHERE expires_at IS NULL OR expires_at > 0`))
	require.Empty(t, testclient.Received[client.PostEvent](s.host, "post"))
}

func TestRecordingIsDiscardedWithTheRoomsMessages(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(recordingStudio){
		"room removed": func(s recordingStudio) { s.host.MustCall("remove_room", map[string]any{"room": s.room}, nil) },
		"retention off": func(s recordingStudio) {
			s.host.MustCall("change_room", map[string]any{"room": s.room, "keep": 0}, nil)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newRecordingStudio(t)
			recordings.Set(s.boss, true)
			s.awaitSpeech(t, s.host)
			change(s)
			s.wantDiscarded(t)
			require.Equal(t, 409, s.boss.ErrorCode("record", map[string]any{"recording": true}))
		})
	}
}

// member signs up an account that is not the server's owner, and joins the room.
func (s recordingStudio) member(t *testing.T) *testclient.Person {
	t.Helper()
	var made struct{ Secret string }
	s.boss.MustCall("make_link", map[string]any{"kind": "invite"}, &made)
	in, err := s.HTTPClient("").SignUp(t.Context(),
		client.NewAccount{Login: "mira", Password: scenario.Password, Name: "Mira", Link: made.Secret})
	require.NoError(t, err)
	return s.Connect(t, client.ConnectParams{Token: in.Token, Conversations: true}).WithSlots(s.room, 2)
}

func TestDeletingStarterAccountDiscardsRecording(t *testing.T) {
	t.Parallel()
	s := newRecordingStudio(t)
	mira := s.member(t)
	recordings.Set(mira, true)
	s.awaitSpeech(t, s.host)
	mira.MustCall("delete_account", map[string]any{"current": scenario.Password}, nil)
	s.wantDiscarded(t)
	require.Zero(t, s.count(t, `people WHERE name = 'Mira'`))
}

func TestDeletingSpeakerAccountDropsTrack(t *testing.T) {
	t.Parallel()
	s := newRecordingStudio(t)
	mira := s.member(t)
	recordings.Set(s.host, true)
	s.awaitSpeech(t, s.host, mira)
	mira.MustCall("delete_account", map[string]any{"current": scenario.Password}, nil)
	recordings.Set(s.host, false)
	file := recordings.AwaitFile(s.host)
	require.Len(t, file.Recording.Speakers, 1)
	require.Equal(t, s.host.User(), file.Recording.Speakers[0].User.ID)
	require.NotContains(t, string(download(s.host, file.ID)), "Mira")
}

func TestUnpostedRecordingIsNotTheStartersUpload(t *testing.T) {
	t.Parallel()
	s := newRecordingStudio(t)
	recordings.Set(s.host, true)
	recordings.Set(s.host, false)
	file := recordings.AwaitFile(s.host)
	require.NoError(t, s.DB.Write(t.Context(), func(q storage.Querier) error {
		// The state between storing the file and posting it.
		_, err := q.ExecContext(t.Context(), `UPDATE files SET conversation = 0, seq = 0, expires_at = $1`,
			time.Now().Add(time.Hour).UnixMilli())
		return err
	}))
	_, err := s.HTTPClient(s.host.Hello.Resume).Download(t.Context(), file.ID)
	testclient.WantError(t, err, 404)
	require.Equal(t, 404, s.host.ErrorCode("post",
		map[string]any{"conversation": s.conversation, "text": "mine", "files": []string{file.ID}}))
}

func TestRecordingEndsWhenItsStarterIsBanned(t *testing.T) {
	t.Parallel()
	s := newRecordingStudio(t)
	mira := s.member(t)
	recordings.Set(mira, true)
	s.awaitSpeech(t, s.host)
	scenario.SetRole(s.boss, s.room, mira.User(), "banned")
	require.NotEmpty(t, recordings.AwaitFile(s.host).Recording.Speakers)
}
