package media

import (
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/sfu"
	"hubbub/sfu/codec"
	"hubbub/sfu/opus/oggopus"
	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/logcapture"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/tone"
	"hubbub/test/helpers/wait"
)

// broadcastStudio is a server with media, and the host of its room tea.
type broadcastStudio struct {
	*inprocess.Server

	t    *testing.T
	host *testclient.Person
	log  *logcapture.Text
}

// newBroadcastStudio runs the test in parallel. transport is as in sfu.Config.
func newBroadcastStudio(t *testing.T, transport string) broadcastStudio {
	t.Helper()
	t.Parallel()
	log, text := newLog(t)
	s := broadcastStudio{t: t, log: text}
	s.Server = startMediaServer(t, sfu.Config{VideoSlots: 2, Transport: transport}, log)
	s.host = s.Member(t, "ada", testclient.Grants{"role": "host"}).WithSlots(tea, 4)
	return s
}

// serveTCP returns a URL for other programs.
func (s broadcastStudio) serveTCP() string {
	mux := http.NewServeMux()
	s.Node.Route(mux)
	web := httptest.NewServer(mux)
	s.t.Cleanup(func() {
		web.CloseClientConnections()
		web.Close()
	})
	return web.URL
}

func streamKey(host *testclient.Person) client.NewStreamKey {
	host.T.Helper()
	key, err := host.CreateStreamKey(wait.Context(host.T), tea, "Show")
	require.NoError(host.T, err)
	return key
}

func setLink(host *testclient.Person, enabled bool) (token string) {
	host.T.Helper()
	settings, err := host.SetListenLink(wait.Context(host.T), tea, enabled)
	require.NoError(host.T, err)
	return settings.ListenToken
}

// wantBroadcastStatus waits until the last notification has this broadcast status.
func wantBroadcastStatus(p *testclient.Person, want client.BroadcastStatus) {
	p.T.Helper()
	wait.Until(p.T, "the broadcast status", func() bool {
		now := p.Joined.Room.Broadcast
		for _, e := range testclient.Received[struct{ Room client.RoomInfo }](p, "room_updated") {
			now = e.Room.Broadcast
		}
		return now == nil && want == client.BroadcastStatus{} || now != nil && *now == want
	})
}

// wantStream waits until a user's stream has joined.
func wantStream(p *testclient.Person, user string) client.Participant {
	p.T.Helper()
	return testclient.Await(p, "participant_joined", func(e client.ParticipantEvent) bool {
		return e.Participant.User == user && e.Participant.Attributes["source"] == "whip"
	}).Participant
}

// wantScreen waits until a stream's video is announced, which follows its join.
func wantScreen(p *testclient.Person, stream client.Participant) {
	p.T.Helper()
	testclient.Await(p, "participant_updated",
		func(e client.ParticipantEvent) bool { return e.Participant.ID == stream.ID && e.Participant.Screen })
}

// ear holds the last half second of decoded audio.
type ear struct {
	mu      sync.Mutex
	decoder codec.Decoder
	pcm     []float32
	packets int
	ended   chan struct{}
}

const earSize = 25 * codec.FrameSize

func newEar() *ear { return &ear{decoder: codec.NewDecoder(), ended: make(chan struct{})} }

func (e *ear) add(packet []byte) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.packets++
	e.pcm, _ = e.decoder.Decode(e.pcm, packet) // a damaged packet shows as a missing tone
	e.pcm = e.pcm[max(len(e.pcm)-earSize, 0):]
}

func (e *ear) count() int {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.packets
}

// want waits until exactly the given ones of the tests' tones are heard.
func (e *ear) want(t testing.TB, frequencies ...float64) {
	t.Helper()
	wait.Until(t, "the tones", func() bool {
		time.Sleep(100 * time.Millisecond) // measuring is expensive
		e.mu.Lock()
		pcm := slices.Clone(e.pcm)
		e.mu.Unlock()
		return len(pcm) == earSize && hasTones(pcm, frequencies...)
	})
}

func hasTones(pcm []float32, frequencies ...float64) bool {
	for _, f := range []float64{400, 700, 1000} {
		if wanted := slices.Contains(frequencies, f); wanted && !tone.Heard(pcm, f) || !wanted && !tone.Absent(pcm, f) {
			return false
		}
	}
	return true
}

// response is a complete HTTP response.
type response struct {
	status int
	header http.Header
	body   string
}

// do sends a request. header has pairs of name and value.
func do(t testing.TB, at testclient.Endpoint, method, path, token, body string, header ...string) *http.Response {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), method, at.URL+path, strings.NewReader(body))
	require.NoError(t, err)
	maps.Copy(r.Header, at.Header)
	if token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	for pair := range slices.Chunk(header, 2) {
		r.Header.Set(pair[0], pair[1])
	}
	web := at.HTTP
	if web == nil {
		web = http.DefaultClient
	}
	answer, err := web.Do(r)
	require.NoError(t, err)
	t.Cleanup(func() { _ = answer.Body.Close() })
	return answer
}

func request(t testing.TB, at testclient.Endpoint, method, path, token, body string, header ...string) response {
	t.Helper()
	answer := do(t, at, method, path, token, body, header...)
	if answer.Header.Get("Content-Type") == "audio/ogg" {
		require.NoError(t, answer.Body.Close())
		return response{answer.StatusCode, answer.Header, ""}
	}
	text, err := io.ReadAll(answer.Body)
	require.NoError(t, err)
	return response{answer.StatusCode, answer.Header, string(text)}
}

// listen opens the listen link of tea.
func listen(t testing.TB, at testclient.Endpoint, token string) (e *ear, stop func()) {
	t.Helper()
	answer := do(t, at, http.MethodGet, "/v1/listen/tea?token="+token, "", "")
	require.Equal(t, http.StatusOK, answer.StatusCode)
	e = newEar()
	go func() {
		defer close(e.ended)
		packets := oggopus.NewReader(answer.Body)
		for packet, err := packets.Next(); err == nil; packet, err = packets.Next() {
			e.add(packet)
		}
	}()
	return e, func() { _ = answer.Body.Close() }
}
