package media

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
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/tone"
	"hubbub/test/helpers/wait"
)

func get(t testing.TB, at testclient.Endpoint, name, token string) response {
	t.Helper()
	return request(t, at, http.MethodGet, "/v1/listen/"+name+"?token="+token, "", "")
}

func TestMixHasOnlyWhatTheRoomHears(t *testing.T) {
	s := newBroadcastStudio(t, "")
	token := setLink(s.host, true)
	heard, _ := listen(t, s.Endpoint, token)
	bea := s.Member(t, "bea", nil).WithSlots(tea, 1)
	hum(t, s.host.Media, 400)
	hum(t, bea.Media, 700)
	heard.want(t, 400, 700)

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
	hum(t, whisper, 1000)
	bea.MustUpdate(client.Change{Muted: new(true)})
	heard.want(t, 400)

	require.Equal(t, http.StatusUnauthorized, get(t, s.Endpoint, tea, token+"x").status)
	require.NotContains(t, s.log.String(), token)
}

func TestEveryoneSeesTheBroadcast(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		host, bea := s.Member(t, "ada", testclient.Grants{"role": "host"}).In(tea), s.Member(t, "bea", nil).In(tea)
		require.Equal(t, 403, bea.ErrorCode("set_listen_link", map[string]any{"room": tea, "enabled": true}))
		require.Equal(t, 403, bea.ErrorCode("broadcast_settings", map[string]any{"room": tea}))
		token := setLink(host, true)
		require.Equal(t, token, setLink(host, true))
		wantBroadcastStatus(bea, client.BroadcastStatus{Public: true})

		public, _ := listen(t, s.Endpoint, token)
		_, stop := listen(t, s.Endpoint, testclient.Token(t, "cem", testclient.Grants{"role": "listener"}))
		want := client.BroadcastStatus{Public: true, Listeners: 2}
		wantBroadcastStatus(bea, want)
		door, err := s.HTTPClient("").Door(t.Context(), tea)
		require.NoError(t, err)
		require.Equal(t, &want, door.Broadcast)
		require.Equal(t, &want, s.Guest(t, "Dan").In(tea).Joined.Room.Broadcast)

		require.Empty(t, setLink(host, false))
		wait.Receive(t, "the end of the stream", public.ended)
		wantBroadcastStatus(bea, client.BroadcastStatus{Listeners: 1})
		stop()
		wantBroadcastStatus(bea, client.BroadcastStatus{})
		require.NotEqual(t, token, setLink(host, true))
		require.Equal(t, http.StatusUnauthorized, get(t, s.Endpoint, tea, token).status)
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
				heard, _ := listen(t, s.Endpoint, testclient.TokenUntil(t, "bea", time.Now().Add(30*time.Second), nil))
				time.Sleep(2 * time.Second)
				require.False(t, wait.IsClosed(heard.ended))
				revoke(host)
				time.Sleep(2 * time.Second)
				if name == "expiry" {
					wait.Receive(t, "the end of the stream", heard.ended) // tokens have some leeway
				}
				require.True(t, wait.IsClosed(heard.ended))
			})
		})
	}
}

func TestKeysLastAsLongAsTheirRoom(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		host := s.Member(t, "ada", testclient.Grants{"role": "host"}).In(tea)
		ephemeral := setLink(host, true)
		heard, _ := listen(t, s.Endpoint, ephemeral)
		wantBroadcastStatus(host, client.BroadcastStatus{Public: true, Listeners: 1})
		host.MustLeaveRoom()
		wait.Receive(t, "the end of the stream", heard.ended)
		require.Zero(t, s.Node.Rooms().Len(), "listeners keep no room open")

		host.MustMakeRoom(tea, client.RoomSettings{})
		token := setLink(host, true)
		for range room.MaxStreamKeys {
			streamKey(host)
		}
		require.Equal(t, 409, host.ErrorCode("create_stream_key", map[string]any{"room": tea, "name": "One too many"}))
		s = s.Restart(t, scenario.TokensAndGuests)
		require.Equal(t, http.StatusUnauthorized, get(t, s.Endpoint, tea, ephemeral).status)
		heard, _ = listen(t, s.Endpoint, token)
		heard.want(t) // silence while the room is empty
		door, err := s.HTTPClient("").Door(t.Context(), tea)
		require.NoError(t, err)
		require.Equal(t, &client.BroadcastStatus{Public: true, Listeners: 1}, door.Broadcast)
		host = s.Member(t, "ada", nil).In(tea)
		require.True(t, host.Joined.Room.Broadcast.Public)
		wantBroadcastStatus(host, client.BroadcastStatus{Public: true, Listeners: 1})

		require.NoError(t, host.RemoveRoom(t.Context(), tea))
		wait.Receive(t, "the end of the stream", heard.ended)
		host.MustMakeRoom(tea, client.RoomSettings{})
		require.Equal(t, http.StatusUnauthorized, get(t, s.Endpoint, tea, token).status)
	})
}

func TestEncryptedRoomRefusesBroadcast(t *testing.T) {
	s := newBroadcastStudio(t, "")
	token := testclient.Token(t, "bea", nil)
	heard, _ := listen(t, s.Endpoint, token)
	viewer := play(t, s.Endpoint, token)
	wantBroadcastStatus(s.host, client.BroadcastStatus{Listeners: 2})
	s.host.MustLeaveRoom()
	s.host.MustCall("join", map[string]any{"room": tea, "keyId": "keyA", "keyPackage": "pack"}, nil)
	wait.Receive(t, "the end of the stream", heard.ended)
	viewer.wantEnded()

	for _, got := range []response{
		get(t, s.Endpoint, tea, token),
		post(t, s.Endpoint, "/v1/whep/tea", token, idleOffer("H264")),
		post(t, s.Endpoint, "/v1/whip/tea", token, idleOffer("H264")),
	} {
		require.Equal(t, http.StatusConflict, got.status)
		require.Contains(t, got.body, "end-to-end encrypted")
	}
	require.Equal(t, 409, s.host.ErrorCode("set_listen_link", map[string]any{"room": tea, "enabled": true}))
	require.Equal(t, 409, s.host.ErrorCode("create_stream_key", map[string]any{"room": tea, "name": "Show"}))
}

func TestSlowListenerIsDropped(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		host := s.Member(t, "ada", testclient.Grants{"role": "host"}).In(tea)
		token := setLink(host, true)
		heard, _ := listen(t, s.Endpoint, token)
		do(t, s.Endpoint, http.MethodGet, "/v1/listen/tea", token, "") // never read
		wantBroadcastStatus(host, client.BroadcastStatus{Public: true, Listeners: 2})
		wantBroadcastStatus(host, client.BroadcastStatus{Public: true, Listeners: 1})
		require.False(t, wait.IsClosed(heard.ended))
	})
}

func TestAddressGetsHalfOfTheMixes(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		open := func(address string, i int) int {
			name := "room" + strconv.Itoa(i)
			return do(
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
	hum(t, s.host.Media, 400)
	publishLikeOBS(t, s.Endpoint, streamKey(s.host).Token, "actpass")
	require.NoError(t, s.host.Record(t.Context(), true))
	second := len(bytes.Join(append(tone.Packets(400), tone.Packets(1000)...), nil))
	wait.Until(t, "about a second of both tones to be stored", func() bool {
		var stored int
		database.Scan(t, s.DB, &stored, `SELECT bytes FROM recordings`)
		return stored > second
	})
	require.NoError(t, s.host.Record(t.Context(), false))
	file := testclient.Await(reader, "post", func(e client.PostEvent) bool { return len(e.Post.Files) > 0 }).Post.Files[0]

	answer := do(t, s.Endpoint, http.MethodGet, "/v1/files/"+file.ID+"/mix", testclient.Token(t, "bea", nil), "")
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
	require.True(t, hasTones(pcm, 400, 1000))
}
