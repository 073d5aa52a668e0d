package broadcast

import (
	"bufio"
	"encoding/json"
	"io"
	"net/http"
	"reflect"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/server"
	"hubbub/sfu/codec"
	"hubbub/sfu/opus/oggopus"
	"hubbub/signaling/client"
	"hubbub/test/helpers/broadcasts"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/studio"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

type showStatus struct {
	Title, Video       string
	Live, ShowSpeakers bool
	Paused             bool
	Speakers           []struct{ Name string }
}

// listenPage follows the events of tea.
type listenPage struct {
	t     *testing.T
	last  atomic.Pointer[showStatus]
	ended chan struct{}
}

func openPage(t *testing.T, at testclient.Endpoint, token string) *listenPage {
	t.Helper()
	answer := broadcasts.Do(t, at, http.MethodGet, "/v1/listen/tea/events?token="+token, "", "")
	require.Equal(t, http.StatusOK, answer.StatusCode)
	p := &listenPage{t: t, ended: make(chan struct{})}
	go func() {
		defer close(p.ended)
		for lines := bufio.NewScanner(answer.Body); lines.Scan(); {
			var status showStatus
			data, ok := strings.CutPrefix(lines.Text(), "data: ")
			if ok && json.Unmarshal([]byte(data), &status) == nil {
				p.last.Store(&status)
			}
		}
	}()
	return p
}

func (p *listenPage) want(status showStatus, speakers ...string) {
	p.t.Helper()
	for _, name := range speakers {
		status.Speakers = append(status.Speakers, struct{ Name string }{name})
	}
	wait.Until(p.t, "the page's status", func() bool { return reflect.DeepEqual(p.last.Load(), &status) })
}

func TestOnlyNavigationGetsTheListenPage(t *testing.T) {
	inprocess.Test(t, func(cfg *server.Config) {
		scenario.TokensAndGuests(cfg)
		cfg.ListenPage = http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "text/html")
			w.WriteHeader(http.StatusOK)
		})
	}, func(t *testing.T, s *inprocess.Server) {
		path := "/v1/listen/tea?token=" + broadcasts.SetLink(
			s.Member(t, "ada", testclient.Grants{"role": "host"}).In(tea),
			true,
		)
		for name, tc := range map[string]struct{ path, header, value, want string }{
			"secure origin":   {path, "Sec-Fetch-Mode", "navigate", "text/html"},
			"insecure origin": {path, "Accept", "text/html,application/xhtml+xml,*/*;q=0.8", "text/html"},
			"revoked link":    {path + "x", "Sec-Fetch-Mode", "navigate", "text/html"},
			"link preview":    {path, "Accept", "text/html", "text/html"},
			"Discord":         {path, "User-Agent", "Mozilla/5.0 (compatible; Discordbot/2.0)", "text/html"},
			"audio element":   {path, "Sec-Fetch-Mode", "no-cors", "audio/ogg"},
			"player":          {path, "Accept", "*/*", "audio/ogg"},
			"Java":            {path, "Accept", "text/html, image/gif, image/jpeg, *; q=.2, */*; q=.2", "audio/ogg"},
		} {
			got := broadcasts.Request(t, s.Endpoint, http.MethodGet, tc.path, "", "", tc.header, tc.value)
			assert.Equal(t, tc.want, got.Header.Get("Content-Type"), name)
			assert.Contains(t, got.Header.Values("Vary"), "Accept, Sec-Fetch-Mode", name)
		}
	})
}

func TestChromiumGetsItsFirstBlockAtOnce(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		token, start := testclient.Token(t, "ada", nil), time.Now()
		stream := broadcasts.Do(
			t,
			s.Endpoint,
			http.MethodGet,
			"/v1/listen/tea",
			token,
			"",
			"User-Agent",
			"Chrome/156.0",
		).Body
		block := make([]byte, 32<<10)
		_, err := io.ReadFull(stream, block)
		require.NoError(t, err)
		assert.Zero(t, time.Since(start), "in virtual time")
		packet, err := oggopus.NewReader(strings.NewReader(string(block))).Next()
		require.NoError(t, err)
		pcm, err := codec.NewDecoder().Decode(nil, packet)
		require.NoError(t, err)
		assert.InDeltaSlice(t, make([]float32, codec.FrameSize), pcm, 1e-6)
		_, err = io.ReadFull(stream, block)
		require.NoError(t, err)
		assert.Less(t, time.Since(start), 1600*time.Millisecond, "the next block arrives before the first has played")
	})
}

func TestStreamHasTheRoomsTitle(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		host := s.Member(t, "ada", testclient.Grants{"role": "host"})
		host.MustMakeRoom(tea, client.RoomSettings{Title: new("Tea time")})
		head := make([]byte, 512)
		_, err := io.ReadFull(
			broadcasts.Do(t, s.Endpoint, http.MethodGet, "/v1/listen/tea", broadcasts.SetLink(host, true), "").Body,
			head,
		)
		require.NoError(t, err)
		assert.Contains(t, string(head), "TITLE=Tea time")
	})
}

func TestAnySiteMayUseOnlyTheListenLink(t *testing.T) {
	s := newBroadcastStudio(t, "")
	link, token := broadcasts.SetLink(s.host, true), testclient.Token(t, "bea", nil)
	at := s.Endpoint
	at.HTTP = &http.Client{Transport: &http.Transport{DialContext: s.NetDial}} // OPTIONS is not in the contract
	offer := strings.ReplaceAll(broadcasts.IdleOffer("H264"), "sendonly", "recvonly")
	from := func(method, path, token string) broadcasts.Response {
		return broadcasts.Request(t, at, method, path, token, offer,
			"Content-Type", "application/sdp", "Origin", "https://blog.example")
	}
	assert.Equal(t, http.StatusNoContent, from(http.MethodOptions, "/v1/whep/tea", "").Status)
	created := from(http.MethodPost, "/v1/whep/tea", link)
	require.Equal(t, http.StatusCreated, created.Status)
	assert.Equal(t, "https://blog.example", created.Header.Get("Access-Control-Allow-Origin"))
	assert.Empty(t, created.Header.Get("Access-Control-Allow-Credentials"))
	assert.Equal(t, http.StatusOK, from(http.MethodDelete, created.Header.Get("Location"), "").Status)
	assert.Equal(t, http.StatusOK, from(http.MethodGet, "/v1/listen/tea?token="+link, "").Status)
	assert.Equal(t, http.StatusUnauthorized, from(http.MethodPost, "/v1/whep/tea", link+"x").Status)

	for _, refused := range [][3]string{
		{http.MethodPost, "/v1/whep/tea", token},
		{http.MethodOptions, "/v1/whep/tea", token},
		{http.MethodGet, "/v1/listen/tea/events", token},
		{http.MethodPost, "/v1/whip/tea", broadcasts.StreamKey(s.host).Token},
		{http.MethodPost, "/v1/rpc", link},
		{http.MethodGet, "/v1/door?room=tea&token=" + link, ""},
	} {
		got := from(refused[0], refused[1], refused[2])
		assert.Equal(t, http.StatusForbidden, got.Status, refused[1])
		assert.Empty(t, got.Header.Get("Access-Control-Allow-Origin"), refused[1])
	}
}

func TestPageWaitsWithoutCountingAsAListener(t *testing.T) {
	inprocess.TestPair(t, scenario.TokensAndGuests, func(t *testing.T, a, b *inprocess.Server) {
		host := a.Member(t, "ada", testclient.Grants{"role": "host"})
		host.MustMakeRoom(tea, client.RoomSettings{Title: new("Tea time")})
		page := openPage(t, b.Endpoint, broadcasts.SetLink(host, true))
		page.want(showStatus{Title: "Tea time"})
		host.In(tea)
		page.want(showStatus{Title: "Tea time", Live: true})
		broadcasts.WantStatus(host, client.BroadcastStatus{Public: true})
		time.Sleep(time.Minute)
		assert.Zero(t, b.Node.Rooms().Len(), "its node does not follow the room")
		require.False(t, wait.IsClosed(page.ended))
		broadcasts.SetLink(host, false)
		wait.Receive(t, "the end of the events", page.ended)
	})
}

func TestAddressGetsHalfOfTheWatchedRooms(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		open := func(address string, i int) int {
			name := "room" + strconv.Itoa(i)
			token := testclient.Token(t, name, nil)
			return broadcasts.Do(t, s.From(address), http.MethodGet, "/v1/listen/"+name+"/events", token, "").StatusCode
		}
		for i := range 256 {
			if i == 190 {
				time.Sleep(8 * time.Second) // for the rate limit
			}
			require.Equal(t, http.StatusOK, open("192.0.2.1", i))
		}
		assert.Equal(t, http.StatusTooManyRequests, open("192.0.2.1", 256))
		assert.Equal(t, http.StatusOK, open("192.0.2.1", 0))
		assert.Equal(t, http.StatusOK, open("192.0.2.2", 256))
	})
}

func TestPageNamesSpeakersOnlyIfAllowed(t *testing.T) {
	s := newBroadcastStudio(t, "")
	token := broadcasts.SetLink(s.host, true)
	page := openPage(t, s.Endpoint, token)
	heard, _ := broadcasts.Listen(t, s.Endpoint, token)
	bea := s.Member(t, "bea", nil).WithSlots(tea, 1)
	studio.Hum(t, bea.Media, 700)
	heard.Want(t, 700)
	page.want(showStatus{Title: tea, Live: true})

	whisper, _ := testclient.Device(t, testclient.Engine(t, client.EngineConfig{}), client.MediaConfig{Slots: 1})
	offer, _, err := whisper.Offer(false)
	require.NoError(t, err)
	var aside struct {
		Aside  struct{ ID string }
		Answer string
	}
	s.host.MustCall("aside", object{"to": []string{"bea"}, "offer": offer}, &aside)
	require.NoError(t, whisper.Answer(aside.Answer))
	require.NoError(t, whisper.Connected(wait.Context(t)))
	s.host.MustCall("speak_aside", object{"aside": aside.Aside.ID, "speaking": true}, nil)
	studio.Hum(t, whisper, 1000)

	broadcasts.ShowSpeakers(s.host, true)
	page.want(showStatus{Title: tea, Live: true, ShowSpeakers: true}, bea.Joined.Participant.Name)
	bea.MustUpdate(client.Change{Muted: new(true)})
	heard.Want(t)
	page.want(showStatus{Title: tea, Live: true, ShowSpeakers: true})
}

func TestSpeakersAreNamedInEveryShow(t *testing.T) {
	inprocess.TestPair(t, scenario.TokensAndGuests, func(t *testing.T, a, b *inprocess.Server) {
		host := a.Member(t, "ada", testclient.Grants{"role": "host"})
		host.MustMakeRoom(tea, client.RoomSettings{})
		broadcasts.ShowSpeakers(host, true)
		joined := b.Member(t, "bea", nil).In(tea).Joined
		assert.Equal(t, &client.BroadcastStatus{Public: true, ShowSpeakers: true}, joined.Room.Broadcast)
	})
}

func TestEveryoneLearnsThatSpeakersAreNamed(t *testing.T) {
	for _, kind := range []string{"ephemeral", "persistent"} {
		t.Run(kind, func(t *testing.T) {
			inprocess.TestPair(t, scenario.TokensAndGuests, func(t *testing.T, a, b *inprocess.Server) {
				host := a.Member(t, "ada", testclient.Grants{"role": "host"})
				if kind == "persistent" {
					host.MustMakeRoom(tea, client.RoomSettings{})
				}
				host.In(tea)
				bea := b.Member(t, "bea", nil).In(tea)
				named := client.BroadcastStatus{Public: true, ShowSpeakers: true}
				token := broadcasts.ShowSpeakers(host, true).ListenToken
				broadcasts.WantStatus(bea, named)
				require.Equal(t, token, broadcasts.SetLink(host, true))
				door, err := b.HTTPClient("").Door(t.Context(), tea)
				require.NoError(t, err)
				assert.Equal(t, &named, door.Broadcast)

				broadcasts.ShowSpeakers(host, false)
				broadcasts.WantStatus(bea, client.BroadcastStatus{Public: true})
				broadcasts.ShowSpeakers(host, true)
				broadcasts.SetLink(host, false)
				broadcasts.WantStatus(bea, client.BroadcastStatus{})
				broadcasts.SetLink(host, true)
				broadcasts.WantStatus(bea, client.BroadcastStatus{Public: true})
			})
		})
	}
}

func TestAccessEndsWhileTheDatabaseRefusesWrites(t *testing.T) {
	inprocess.TestPair(t, scenario.TokensAndGuests, func(t *testing.T, a, b *inprocess.Server) {
		host := a.Member(t, "ada", testclient.Grants{"role": "host"})
		host.MustMakeRoom(tea, client.RoomSettings{})
		host.In(tea)
		token, key := broadcasts.ShowSpeakers(host, true).ListenToken, broadcasts.StreamKey(host)
		heard, _ := broadcasts.Listen(t, b.Endpoint, token)
		for _, event := range []string{"UPDATE", "DELETE"} {
			database.Exec(t, a.DB, `CREATE TRIGGER no_`+event+` BEFORE `+event+
				` ON broadcast_keys BEGIN SELECT RAISE(FAIL, 'outage'); END`)
		}

		assert.True(t, broadcasts.ShowSpeakers(host, false).Unsaved)
		broadcasts.WantStatus(host, client.BroadcastStatus{Public: true, Listeners: 1})
		assert.Empty(t, broadcasts.SetLink(host, false))
		_, err := host.RevokeStreamKey(t.Context(), tea, key.Key.ID)
		require.NoError(t, err)
		wait.Receive(t, "the end of the stream", heard.Ended)
		broadcasts.WantStatus(host, client.BroadcastStatus{})
		time.Sleep(time.Minute) // reloads
		assert.Equal(t, http.StatusUnauthorized, get(t, b.Endpoint, tea, token).Status)
		assert.Equal(t, http.StatusUnauthorized, broadcasts.StreamStatus(t, b.Endpoint, key.Token))

		database.Exec(t, a.DB, `DROP TRIGGER no_UPDATE`)
		database.Exec(t, a.DB, `DROP TRIGGER no_DELETE`)
		fresh := broadcasts.SetLink(host, true)
		assert.NotEqual(t, token, fresh)
		time.Sleep(time.Minute)
		assert.False(t, broadcastSettings(host).Unsaved)
		var secrets string
		database.Scan(t, a.DB, &secrets, `SELECT group_concat(secret) FROM broadcast_keys`)
		assert.Equal(t, fresh, secrets)
	})
}

func TestHostSeesStreamHealth(t *testing.T) {
	s := newBroadcastStudio(t, "")
	token, key := broadcasts.SetLink(s.host, true), broadcasts.StreamKey(s.host)
	broadcasts.PublishLikeOBS(t, s.Endpoint, key.Token, "actpass")
	broadcasts.Play(t, s.Endpoint, token)
	withoutH264 := strings.ReplaceAll(broadcasts.IdleOffer("VP8"), "sendonly", "recvonly")
	require.Equal(t, http.StatusCreated, broadcasts.Post(t, s.Endpoint, "/v1/whep/tea", token, withoutH264).Status)
	openPage(t, s.Endpoint, token).want(showStatus{Title: tea, Live: true, Video: "H264"})
	var streams []client.StreamHealth
	wait.Until(t, "the stream's health", func() bool {
		time.Sleep(200 * time.Millisecond) // for the rate limit
		streams = broadcastSettings(s.host).Streams
		return len(streams) == 1 && streams[0].Video != nil
	})
	assert.Equal(t, key.Key.User, streams[0].User)
	assert.Positive(t, streams[0].AudioBitrate)
	assert.Equal(t, "H264", streams[0].Video.Codec)
	assert.Equal(t, 1, streams[0].Video.UnsupportedViewers)
}

func TestStreamHealthComesFromAnyNode(t *testing.T) {
	inprocess.TestPair(t, scenario.TokensAndGuests, func(t *testing.T, a, b *inprocess.Server) {
		host := a.Member(t, "ada", testclient.Grants{"role": "host"}).In(tea)
		b.Member(t, "bea", nil).In(tea)
		key := broadcasts.StreamKey(host)
		wait.Until(
			t,
			"the key on the other node",
			func() bool { return broadcasts.StreamStatus(t, b.Endpoint, key.Token) == 415 },
		)
		audioOnly, _, _ := strings.Cut(strings.Replace(broadcasts.IdleOffer("H264"), "0 1", "0", 2), "m=video")
		got := broadcasts.Post(t, b.Endpoint, "/v1/whip/tea", key.Token, audioOnly)
		require.Equal(t, http.StatusCreated, got.Status, got.Body)
		time.Sleep(3 * time.Second)
		assert.Equal(t, []client.StreamHealth{{User: key.Key.User, Name: "Show"}}, broadcastSettings(host).Streams)
	})
}
