package recording

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/api/identity"
	"hubbub/server"
	"hubbub/service/integration/webhook"
	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/recordings"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

func download(p *testclient.Person, id string) []byte {
	p.T.Helper()
	content, err := p.At.HTTPClient(p.Hello.Resume).Download(wait.Context(p.T), id)
	require.NoError(p.T, err)
	defer content.Close() //nolint:errcheck // read to the end
	all, err := io.ReadAll(content)
	require.NoError(p.T, err)
	return all
}

func TestRecordingIsPostedToConversation(t *testing.T) {
	t.Parallel()
	hooks := make(hooked, 10)
	s := inprocess.Start(t, func(cfg *server.Config) {
		cfg.Keys, cfg.Guests = []identity.APIKey{{ID: testclient.TestKey.ID, Secret: testclient.TestKey.Secret}}, true
		cfg.Webhooks = webhook.Settings{Transport: hooks, Receivers: []webhook.Receiver{{
			Name:    "crm",
			URL:     "https://crm.example/",
			Events:  []string{"recording"},
			Secrets: []webhook.Secret{{Receiver: "crm", Key: make([]byte, 32)}},
		}}}
	})
	ada, bea := s.Reader(t, "ada"), s.Reader(t, "bea")
	room := ada.MustMakeRoom(testclient.Unique("tea"), client.RoomSettings{})
	for _, p := range []*testclient.Person{ada, bea} {
		p.WithSlots(room.Name, 2)
		p.MustOpenConversation(client.OpenParams{Room: room.Name})
	}
	require.Equal(t, 403, bea.ErrorCode("record", map[string]any{"recording": true}), "not a host")
	_, err := ada.ChangeRoom(t.Context(), room.Name, client.RoomSettings{Record: new("members")})
	require.NoError(t, err)
	guest := s.Guest(t, "Guest").In(room.Name)
	require.Equal(t, 403, guest.ErrorCode("record", map[string]any{"recording": false}), "not a member")
	recordings.Set(bea, false) // none runs
	guest.MustLeaveRoom()
	ada.Voice.Say(10, testclient.Loud, true)
	recordings.Set(ada, true)
	notified := testclient.Await(
		bea,
		"room_updated",
		func(e client.RoomEvent) bool { return e.Room.Recording != nil },
	).Room.Recording
	require.Equal(t, ada.User(), notified.By.ID)
	require.Equal(t, 409, ada.ErrorCode("record", map[string]any{"recording": true}), "already recording")
	cleo := s.Member(t, "cleo", nil).In(room.Name)
	outside, err := s.HTTPClient(testclient.Token(t, "dan", nil)).Door(t.Context(), room.Name)
	require.NoError(t, err)
	require.True(t, outside.Recorded, "the pre-join info shows the recording")
	require.Equal(t, notified.ID, cleo.Joined.Room.Recording.ID, "joiners are notified before they are recorded")

	ada.Voice.Say(50, testclient.Loud, true)
	bea.Voice.Say(25, testclient.Loud, true)
	bea.MustUpdate(client.Change{Muted: new(true)})
	bea.Voice.Say(25, testclient.Loud, true)
	recordings.Set(ada, false)
	testclient.Await(bea, "room_updated", func(e client.RoomEvent) bool { return e.Room.Recording == nil })

	file := recordings.AwaitFile(bea)
	about := file.Recording
	require.Equal(t, "stopped", about.End)
	require.Len(t, about.Speakers, 2)
	require.Equal(t, []string{ada.User(), bea.User()}, []string{about.Speakers[0].User.ID, about.Speakers[1].User.ID})
	require.InDelta(t, 1000, about.Speakers[0].Spoken, 200)
	require.InDelta(t, 500, about.Speakers[1].Spoken, 200, "muted audio is not recorded")

	whole := download(bea, file.ID)
	require.Len(t, whole, int(file.Size))
	packed, err := zip.NewReader(bytes.NewReader(whole), file.Size)
	require.NoError(t, err)
	require.Len(t, packed.File, 3)
	for i, speaker := range about.Speakers {
		entry, err := packed.File[i].Open()
		require.NoError(t, err)
		sound, err := io.ReadAll(entry) // verifies the CRC
		require.NoError(t, err)
		require.Equal(t, speaker.Sound.Name, packed.File[i].Name)
		require.Equal(t, sound, whole[speaker.Sound.Offset:][:speaker.Sound.Size])
		require.Equal(t, sound, download(bea, file.ID+"/parts/"+string(rune('0'+i))))
	}
	var turns [][][2]int64
	require.NoError(t, json.Unmarshal(download(bea, file.ID+"/parts/turns"), &turns))
	require.Len(t, turns, 2)
	require.Less(t, turns[0][0][0], turns[1][0][0], "Bea speaks after Ada: %v", turns)
	require.Greater(t, turns[1][0][0], int64(900), "Ada's second comes before: %v", turns)
	require.LessOrEqual(t, turns[1][0][0], about.Duration)

	var ready struct {
		Type string
		Data struct {
			Room string
			File client.File
		}
	}
	require.NoError(t, json.Unmarshal(wait.Receive(t, "the webhook", hooks), &ready))
	require.Equal(t, "recording.ready", ready.Type)
	require.Equal(t, room.Name, ready.Data.Room)
	require.Equal(t, file, ready.Data.File)
}

// hooked collects webhook deliveries.
type hooked chan []byte

// RoundTrip implements [http.RoundTripper].
func (h hooked) RoundTrip(r *http.Request) (*http.Response, error) {
	body, err := io.ReadAll(r.Body)
	h <- body
	return &http.Response{StatusCode: http.StatusNoContent, Body: http.NoBody, Request: r}, err
}
