package broadcast

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/room"
	"hubbub/sfu/codec"
	"hubbub/sfu/opus/oggopus"
	"hubbub/signaling/client"
	"hubbub/test/helpers/broadcasts"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/studio"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/tone"
	"hubbub/test/helpers/wait"
)

func get(t testing.TB, at testclient.Endpoint, name, token string) broadcasts.Response {
	t.Helper()
	return broadcasts.Request(t, at, http.MethodGet, "/v1/listen/"+name+"?token="+token, "", "")
}

func TestMixHasOnlyWhatTheRoomHears(t *testing.T) {
	s := newBroadcastStudio(t, "")
	token := broadcasts.SetLink(s.host, true)
	heard, _ := broadcasts.Listen(t, s.Endpoint, token)
	bea := s.Member(t, "bea", nil).WithSlots(tea, 1)
	studio.Hum(t, s.host.Media, 400)
	studio.Hum(t, bea.Media, 700)
	heard.Want(t, 400, 700)

	whisper, _ := testclient.Device(t, testclient.Engine(t, client.EngineConfig{}), client.MediaConfig{Slots: 1})
	offer, _, err := whisper.Offer(false)
	require.NoError(t, err)
	var aside struct {
		Aside  struct{ ID string }
		Answer string
	}
	s.host.MustCall("aside", map[string]any{"to": []string{"bea"}, "offer": offer}, &aside)
	require.NoError(t, whisper.Answer(aside.Answer))
	require.NoError(t, whisper.Connected(wait.Context(t)))
	s.host.MustCall("speak_aside", map[string]any{"aside": aside.Aside.ID, "speaking": true}, nil)
	studio.Hum(t, whisper, 1000)
	bea.MustUpdate(client.Change{Muted: new(true)})
	heard.Want(t, 400)

	require.Equal(t, http.StatusUnauthorized, get(t, s.Endpoint, tea, token+"x").Status)
	require.NotContains(t, s.log.String(), token)
}

func TestEveryoneSeesTheBroadcast(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		host, bea := s.Member(t, "ada", testclient.Grants{"role": "host"}).In(tea), s.Member(t, "bea", nil).In(tea)
		require.Equal(t, 403, bea.ErrorCode("set_listen_link", map[string]any{"room": tea, "enabled": true}))
		require.Equal(t, 403, bea.ErrorCode("broadcast_settings", map[string]any{"room": tea}))
		token := broadcasts.SetLink(host, true)
		require.Equal(t, token, broadcasts.SetLink(host, true))
		broadcasts.WantStatus(bea, client.BroadcastStatus{Public: true})

		public, _ := broadcasts.Listen(t, s.Endpoint, token)
		_, stop := broadcasts.Listen(t, s.Endpoint, testclient.Token(t, "cem", testclient.Grants{"role": "listener"}))
		want := client.BroadcastStatus{Public: true, Listeners: 2}
		broadcasts.WantStatus(bea, want)
		door, err := s.HTTPClient("").Door(t.Context(), tea)
		require.NoError(t, err)
		require.Equal(t, &want, door.Broadcast)
		require.Equal(t, &want, s.Guest(t, "Dan").In(tea).Joined.Room.Broadcast)

		require.Empty(t, broadcasts.SetLink(host, false))
		wait.Receive(t, "the end of the stream", public.Ended)
		broadcasts.WantStatus(bea, client.BroadcastStatus{Listeners: 1})
		stop()
		broadcasts.WantStatus(bea, client.BroadcastStatus{})
		require.NotEqual(t, token, broadcasts.SetLink(host, true))
		require.Equal(t, http.StatusUnauthorized, get(t, s.Endpoint, tea, token).Status)
	})
}

func TestListenerLosesAccess(t *testing.T) {
	for name, revoke := range map[string]func(host *testclient.Person){
		"ban": func(host *testclient.Person) {
			require.NoError(host.T, host.SetRoomRole(host.T.Context(), tea, "bea", "banned"))
		},
		"expiry": func(*testclient.Person) { time.Sleep(30 * time.Second) },
		"invitation only": func(host *testclient.Person) {
			_, err := host.ChangeRoom(host.T.Context(), tea, client.RoomSettings{Enter: new("invited")})
			require.NoError(host.T, err)
		},
	} {
		t.Run(name, func(t *testing.T) {
			inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
				host := s.Member(t, "ada", nil)
				host.MustMakeRoom(tea, client.RoomSettings{})
				s.Member(t, "bea", nil) // known to the server
				heard, _ := broadcasts.Listen(
					t,
					s.Endpoint,
					testclient.TokenUntil(t, "bea", time.Now().Add(30*time.Second), nil),
				)
				time.Sleep(2 * time.Second)
				require.False(t, wait.IsClosed(heard.Ended))
				revoke(host)
				time.Sleep(2 * time.Second)
				if name == "expiry" {
					wait.Receive(t, "the end of the stream", heard.Ended) // tokens have some leeway
				}
				require.True(t, wait.IsClosed(heard.Ended))
			})
		})
	}
}

func TestKeysLastAsLongAsTheirRoom(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		host := s.Member(t, "ada", testclient.Grants{"role": "host"}).In(tea)
		ephemeral := broadcasts.SetLink(host, true)
		heard, _ := broadcasts.Listen(t, s.Endpoint, ephemeral)
		broadcasts.WantStatus(host, client.BroadcastStatus{Public: true, Listeners: 1})
		host.MustLeaveRoom()
		wait.Receive(t, "the end of the stream", heard.Ended)
		require.Zero(t, s.Node.Rooms().Len(), "listeners keep no room open")

		host.MustMakeRoom(tea, client.RoomSettings{})
		token := broadcasts.SetLink(host, true)
		for range room.MaxStreamKeys {
			broadcasts.StreamKey(host)
		}
		require.Equal(t, 409, host.ErrorCode("create_stream_key", map[string]any{"room": tea, "name": "One too many"}))
		s = s.Restart(t, scenario.TokensAndGuests)
		require.Equal(t, http.StatusUnauthorized, get(t, s.Endpoint, tea, ephemeral).Status)
		heard, _ = broadcasts.Listen(t, s.Endpoint, token)
		heard.Want(t) // silence while the room is empty
		door, err := s.HTTPClient("").Door(t.Context(), tea)
		require.NoError(t, err)
		require.Equal(t, &client.BroadcastStatus{Public: true, Listeners: 1}, door.Broadcast)
		host = s.Member(t, "ada", nil).In(tea)
		require.True(t, host.Joined.Room.Broadcast.Public)
		broadcasts.WantStatus(host, client.BroadcastStatus{Public: true, Listeners: 1})

		require.NoError(t, host.RemoveRoom(t.Context(), tea))
		wait.Receive(t, "the end of the stream", heard.Ended)
		host.MustMakeRoom(tea, client.RoomSettings{})
		require.Equal(t, http.StatusUnauthorized, get(t, s.Endpoint, tea, token).Status)
	})
}

func TestEncryptedRoomRefusesBroadcast(t *testing.T) {
	s := newBroadcastStudio(t, "")
	token := testclient.Token(t, "bea", nil)
	heard, _ := broadcasts.Listen(t, s.Endpoint, token)
	viewer := broadcasts.Play(t, s.Endpoint, token)
	broadcasts.WantStatus(s.host, client.BroadcastStatus{Listeners: 2})
	s.host.MustLeaveRoom()
	s.host.MustCall("join", map[string]any{"room": tea, "keyId": "keyA", "keyPackage": "pack"}, nil)
	wait.Receive(t, "the end of the stream", heard.Ended)
	viewer.WantEnded()

	for _, got := range []broadcasts.Response{
		get(t, s.Endpoint, tea, token),
		broadcasts.Post(t, s.Endpoint, "/v1/whep/tea", token, broadcasts.IdleOffer("H264")),
		broadcasts.Post(t, s.Endpoint, "/v1/whip/tea", token, broadcasts.IdleOffer("H264")),
	} {
		require.Equal(t, http.StatusConflict, got.Status)
		require.Contains(t, got.Body, "end-to-end encrypted")
	}
	require.Equal(t, 409, s.host.ErrorCode("set_listen_link", map[string]any{"room": tea, "enabled": true}))
	require.Equal(t, 409, s.host.ErrorCode("create_stream_key", map[string]any{"room": tea, "name": "Show"}))
}

func TestSlowListenerIsDropped(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		host := s.Member(t, "ada", testclient.Grants{"role": "host"}).In(tea)
		token := broadcasts.SetLink(host, true)
		heard, _ := broadcasts.Listen(t, s.Endpoint, token)
		broadcasts.Do(t, s.Endpoint, http.MethodGet, "/v1/listen/tea", token, "") // never read
		broadcasts.WantStatus(host, client.BroadcastStatus{Public: true, Listeners: 2})
		broadcasts.WantStatus(host, client.BroadcastStatus{Public: true, Listeners: 1})
		require.False(t, wait.IsClosed(heard.Ended))
	})
}

func TestAddressGetsHalfOfTheMixes(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		open := func(address string, i int) int {
			name := "room" + strconv.Itoa(i)
			return broadcasts.Do(
				t,
				s.From(address),
				http.MethodGet,
				"/v1/listen/"+name,
				testclient.Token(t, name, nil),
				"",
			).StatusCode
		}
		for i := range 16 {
			require.Equal(t, http.StatusOK, open("192.0.2.1", i))
		}
		require.Equal(t, http.StatusTooManyRequests, open("192.0.2.1", 16))
		require.Equal(t, http.StatusOK, open("192.0.2.1", 0), "a room is mixed once")
		require.Equal(t, http.StatusOK, open("192.0.2.2", 16))
	})
}

func TestRecordingWithStreamDownloadsMixed(t *testing.T) {
	s := newBroadcastStudio(t, "")
	s.host.MustMakeRoom(tea, client.RoomSettings{})
	reader := s.Reader(t, "bea").In(tea)
	studio.Hum(t, s.host.Media, 400)
	broadcasts.PublishLikeOBS(t, s.Endpoint, broadcasts.StreamKey(s.host).Token, "actpass")
	require.NoError(t, s.host.Record(t.Context(), true))
	second := len(bytes.Join(append(tone.Packets(400), tone.Packets(1000)...), nil))
	wait.Until(t, "about a second of both tones to be stored", func() bool {
		var stored int
		database.Scan(t, s.DB, &stored, `SELECT bytes FROM recordings`)
		return stored > second
	})
	require.NoError(t, s.host.Record(t.Context(), false))
	file := testclient.Await(reader, "post", func(e client.PostEvent) bool { return len(e.Post.Files) > 0 }).Post.Files[0]

	answer := broadcasts.Do(
		t,
		s.Endpoint,
		http.MethodGet,
		"/v1/files/"+file.ID+"/mix",
		testclient.Token(t, "bea", nil),
		"",
	)
	require.Contains(t, answer.Header.Get("Content-Disposition"), ".ogg")
	content, err := io.ReadAll(answer.Body)
	require.NoError(t, err)
	require.Len(t, content, int(answer.ContentLength))
	var pcm []float32
	decoder, packets := codec.NewDecoder(), oggopus.NewReader(bytes.NewReader(content))
	for packet, err := packets.Next(); !errors.Is(err, io.EOF); packet, err = packets.Next() {
		require.NoError(t, err)
		pcm, err = decoder.Decode(pcm, packet)
		require.NoError(t, err)
	}
	require.InDelta(t, file.Recording.Duration, len(pcm)/codec.FrameSize*20, 20)
	require.True(t, broadcasts.HasTones(pcm, 400, 1000))
}
