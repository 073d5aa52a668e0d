package media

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
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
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
	answer := do(t, at, http.MethodGet, "/v1/listen/tea/events?token="+token, "", "")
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

func showSpeakers(host *testclient.Person, show bool) client.BroadcastSettings {
	host.T.Helper()
	settings, err := host.ShowSpeakers(wait.Context(host.T), tea, show)
	require.NoError(host.T, err)
	require.Equal(host.T, show, settings.ShowSpeakers)
	return settings
}

func TestOnlyNavigationGetsTheListenPage(t *testing.T) {
	inprocess.Test(t, func(cfg *server.Config) {
		scenario.TokensAndGuests(cfg)
		cfg.ListenPage = http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "text/html")
			w.WriteHeader(http.StatusOK)
		})
	}, func(t *testing.T, s *inprocess.Server) {
		path := "/v1/listen/tea?token=" + setLink(s.Member(t, "ada", testclient.Grants{"role": "host"}).In(tea), true)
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
			got := request(t, s.Endpoint, http.MethodGet, tc.path, "", "", tc.header, tc.value)
			assert.Equal(t, tc.want, got.header.Get("Content-Type"), name)
			assert.Contains(t, got.header.Values("Vary"), "Accept, Sec-Fetch-Mode", name)
		}
	})
}

func TestChromiumGetsItsFirstBlockAtOnce(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		token, start := testclient.Token(t, "ada", nil), time.Now()
		stream := do(t, s.Endpoint, http.MethodGet, "/v1/listen/tea", token, "", "User-Agent", "Chrome/156.0").Body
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
		_, err := io.ReadFull(do(t, s.Endpoint, http.MethodGet, "/v1/listen/tea", setLink(host, true), "").Body, head)
		require.NoError(t, err)
		assert.Contains(t, string(head), "TITLE=Tea time")
	})
}

func TestAnySiteMayUseOnlyTheListenLink(t *testing.T) {
	s := newBroadcastStudio(t, "")
	link, token := setLink(s.host, true), testclient.Token(t, "bea", nil)
	at := s.Endpoint
	at.HTTP = &http.Client{Transport: &http.Transport{DialContext: s.NetDial}} // OPTIONS is not in the contract
	offer := strings.ReplaceAll(idleOffer("H264"), "sendonly", "recvonly")
	from := func(method, path, token string) response {
		return request(t, at, method, path, token, offer,
			"Content-Type", "application/sdp", "Origin", "https://blog.example")
	}
	assert.Equal(t, http.StatusNoContent, from(http.MethodOptions, "/v1/whep/tea", "").status)
	created := from(http.MethodPost, "/v1/whep/tea", link)
	require.Equal(t, http.StatusCreated, created.status)
	assert.Equal(t, "https://blog.example", created.header.Get("Access-Control-Allow-Origin"))
	assert.Empty(t, created.header.Get("Access-Control-Allow-Credentials"))
	assert.Equal(t, http.StatusOK, from(http.MethodDelete, created.header.Get("Location"), "").status)
	assert.Equal(t, http.StatusOK, from(http.MethodGet, "/v1/listen/tea?token="+link, "").status)
	assert.Equal(t, http.StatusUnauthorized, from(http.MethodPost, "/v1/whep/tea", link+"x").status)

	for _, refused := range [][3]string{
		{http.MethodPost, "/v1/whep/tea", token},
		{http.MethodOptions, "/v1/whep/tea", token},
		{http.MethodGet, "/v1/listen/tea/events", token},
		{http.MethodPost, "/v1/whip/tea", streamKey(s.host).Token},
		{http.MethodPost, "/v1/rpc", link},
		{http.MethodGet, "/v1/door?room=tea&token=" + link, ""},
	} {
		got := from(refused[0], refused[1], refused[2])
		assert.Equal(t, http.StatusForbidden, got.status, refused[1])
		assert.Empty(t, got.header.Get("Access-Control-Allow-Origin"), refused[1])
	}
}

func TestPageWaitsWithoutCountingAsAListener(t *testing.T) {
	inprocess.TestPair(t, scenario.TokensAndGuests, func(t *testing.T, a, b *inprocess.Server) {
		host := a.Member(t, "ada", testclient.Grants{"role": "host"})
		host.MustMakeRoom(tea, client.RoomSettings{Title: new("Tea time")})
		page := openPage(t, b.Endpoint, setLink(host, true))
		page.want(showStatus{Title: "Tea time"})
		host.In(tea)
		page.want(showStatus{Title: "Tea time", Live: true})
		wantBroadcastStatus(host, client.BroadcastStatus{Public: true})
		time.Sleep(time.Minute)
		assert.Zero(t, b.Node.Rooms().Len(), "its node does not follow the room")
		require.False(t, wait.IsClosed(page.ended))
		setLink(host, false)
		wait.Receive(t, "the end of the events", page.ended)
	})
}

func TestAddressGetsHalfOfTheWatchedRooms(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		open := func(address string, i int) int {
			name := "room" + strconv.Itoa(i)
			token := testclient.Token(t, name, nil)
			return do(t, s.From(address), http.MethodGet, "/v1/listen/"+name+"/events", token, "").StatusCode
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
	token := setLink(s.host, true)
	page := openPage(t, s.Endpoint, token)
	heard, _ := listen(t, s.Endpoint, token)
	bea := s.Member(t, "bea", nil).WithSlots(tea, 1)
	hum(t, bea.Media, 700)
	heard.want(t, 700)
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
	hum(t, whisper, 1000)

	showSpeakers(s.host, true)
	page.want(showStatus{Title: tea, Live: true, ShowSpeakers: true}, bea.Joined.Participant.Name)
	bea.MustUpdate(client.Change{Muted: new(true)})
	heard.want(t)
	page.want(showStatus{Title: tea, Live: true, ShowSpeakers: true})
}

func TestSpeakersAreNamedInEveryShow(t *testing.T) {
	inprocess.TestPair(t, scenario.TokensAndGuests, func(t *testing.T, a, b *inprocess.Server) {
		host := a.Member(t, "ada", testclient.Grants{"role": "host"})
		host.MustMakeRoom(tea, client.RoomSettings{})
		showSpeakers(host, true)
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
				token := showSpeakers(host, true).ListenToken
				wantBroadcastStatus(bea, named)
				require.Equal(t, token, setLink(host, true))
				door, err := b.HTTPClient("").Door(t.Context(), tea)
				require.NoError(t, err)
				assert.Equal(t, &named, door.Broadcast)

				showSpeakers(host, false)
				wantBroadcastStatus(bea, client.BroadcastStatus{Public: true})
				showSpeakers(host, true)
				setLink(host, false)
				wantBroadcastStatus(bea, client.BroadcastStatus{})
				setLink(host, true)
				wantBroadcastStatus(bea, client.BroadcastStatus{Public: true})
			})
		})
	}
}

func TestAccessEndsWhileTheDatabaseRefusesWrites(t *testing.T) {
	inprocess.TestPair(t, scenario.TokensAndGuests, func(t *testing.T, a, b *inprocess.Server) {
		host := a.Member(t, "ada", testclient.Grants{"role": "host"})
		host.MustMakeRoom(tea, client.RoomSettings{})
		host.In(tea)
		token, key := showSpeakers(host, true).ListenToken, streamKey(host)
		heard, _ := listen(t, b.Endpoint, token)
		for _, event := range []string{"UPDATE", "DELETE"} {
			database.Exec(t, a.DB, `CREATE TRIGGER no_`+event+` BEFORE `+event+
				` ON broadcast_keys BEGIN SELECT RAISE(FAIL, 'outage'); END`)
		}

		assert.True(t, showSpeakers(host, false).Unsaved)
		wantBroadcastStatus(host, client.BroadcastStatus{Public: true, Listeners: 1})
		assert.Empty(t, setLink(host, false))
		_, err := host.RevokeStreamKey(t.Context(), tea, key.Key.ID)
		require.NoError(t, err)
		wait.Receive(t, "the end of the stream", heard.ended)
		wantBroadcastStatus(host, client.BroadcastStatus{})
		time.Sleep(time.Minute) // reloads
		assert.Equal(t, http.StatusUnauthorized, get(t, b.Endpoint, tea, token).status)
		assert.Equal(t, http.StatusUnauthorized, streamStatus(t, b.Endpoint, key.Token))

		database.Exec(t, a.DB, `DROP TRIGGER no_UPDATE`)
		database.Exec(t, a.DB, `DROP TRIGGER no_DELETE`)
		fresh := setLink(host, true)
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
	token, key := setLink(s.host, true), streamKey(s.host)
	publishLikeOBS(t, s.Endpoint, key.Token, "actpass")
	play(t, s.Endpoint, token)
	withoutH264 := strings.ReplaceAll(idleOffer("VP8"), "sendonly", "recvonly")
	require.Equal(t, http.StatusCreated, post(t, s.Endpoint, "/v1/whep/tea", token, withoutH264).status)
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
		key := streamKey(host)
		wait.Until(t, "the key on the other node", func() bool { return streamStatus(t, b.Endpoint, key.Token) == 415 })
		audioOnly, _, _ := strings.Cut(strings.Replace(idleOffer("H264"), "0 1", "0", 2), "m=video")
		got := post(t, b.Endpoint, "/v1/whip/tea", key.Token, audioOnly)
		require.Equal(t, http.StatusCreated, got.status, got.body)
		time.Sleep(3 * time.Second)
		assert.Equal(t, []client.StreamHealth{{User: key.Key.User, Name: "Show"}}, broadcastSettings(host).Streams)
	})
}
