package media

import (
	"errors"
	"log/slog"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	"github.com/pion/rtp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/server"
	"hubbub/sfu"
	"hubbub/sfu/transport/ws"
	"hubbub/signaling/client"
	fake "hubbub/test/helpers/media"
	"hubbub/test/helpers/metricstest"
	"hubbub/test/helpers/process"
	"hubbub/test/helpers/studio"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/tier"
	"hubbub/test/helpers/wait"
)

// socketUser is a participant whose voice travels over a WebSocket.
type socketUser struct {
	*testclient.Person
	media  *ws.Client
	header rtp.Header
	ended  chan error

	mu    sync.Mutex
	heard []rtp.Packet
}

func offerWebSocket(p *testclient.Person) (answer string) {
	p.T.Helper()
	p.MustJoin(client.JoinParams{Room: tea, Offer: ws.Offer(2)})
	return p.Joined.Answer
}

func dialerOf(at testclient.Endpoint) websocket.Dialer {
	return websocket.Dialer{NetDialContext: at.NetDial, Subprotocols: []string{ws.Subprotocol}}
}

// joinOverWebSocket joins, and opens the media WebSocket at any node.
func joinOverWebSocket(p *testclient.Person, at testclient.Endpoint) *socketUser {
	p.T.Helper()
	media, err := ws.Dial(wait.Context(p.T), dialerOf(at), at.WebSocket(), nil, offerWebSocket(p))
	require.NoError(p.T, err)
	p.T.Cleanup(media.Close)
	u := &socketUser{Person: p, media: media, ended: make(chan error, 1)}
	u.header = rtp.Header{Version: 2, PayloadType: ws.PayloadType}
	require.NoError(p.T, u.header.SetExtension(ws.LevelID, []byte{testclient.Loud}))
	go func() {
		for {
			packets, err := media.Receive()
			if err != nil {
				u.ended <- err
				return
			}
			u.mu.Lock()
			u.heard = append(u.heard, packets...)
			u.mu.Unlock()
		}
	}()
	return u
}

func (u *socketUser) say(words string) {
	u.T.Helper()
	u.header.SequenceNumber++
	u.header.Timestamp += 960
	require.NoError(u.T, u.media.Send(&rtp.Packet{Header: u.header, Payload: []byte(words)}))
}

func (u *socketUser) has(match func(rtp.Packet) bool) bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	return slices.ContainsFunc(u.heard, match)
}

func (u *socketUser) hasHeard(words string) bool {
	return u.has(func(p rtp.Packet) bool { return string(p.Payload) == words })
}

// reach repeats words until the listener has heard them.
func (u *socketUser) reach(listener *socketUser, words string) {
	u.T.Helper()
	wait.Until(u.T, words, func() bool {
		u.say(words)
		time.Sleep(testclient.FrameTime)
		return listener.hasHeard(words)
	})
}

func wantClose(t *testing.T, err error, code int, reason string) {
	t.Helper()
	closed, ok := errors.AsType[*websocket.CloseError](err)
	require.True(t, ok, "%v", err)
	assert.Equal(t, code, closed.Code)
	assert.Contains(t, closed.Text, reason)
}

// sendRaw sends a ticket and then binary messages, and returns the error that ends the WebSocket.
func sendRaw(t *testing.T, at testclient.Endpoint, ticket string, messages ...[]byte) error {
	t.Helper()
	dialer := dialerOf(at)
	conn, response, err := dialer.DialContext(wait.Context(t), at.WebSocket(), nil)
	require.NoError(t, err)
	require.NoError(t, response.Body.Close())
	defer conn.Close() //nolint:errcheck // the server has closed it
	require.NoError(t, conn.SetReadDeadline(time.Now().Add(wait.Timeout)))
	if ticket != "" {
		require.NoError(t, conn.WriteMessage(websocket.TextMessage, []byte(ticket)))
	}
	for _, message := range messages {
		require.NoError(t, conn.WriteMessage(websocket.BinaryMessage, message))
	}
	for err == nil {
		_, _, err = conn.ReadMessage()
	}
	return err
}

func TestWebSocketVoiceFollowsTheRoomsRules(t *testing.T) {
	t.Parallel()
	log, logged := studio.NewLog(t)
	var forwarder *sfu.SFU
	s := studio.Start(t, sfu.Config{}, log, func(cfg *server.Config) { forwarder = cfg.SFU })
	ada, bea := joinOverWebSocket(s.Guest(t, "ada"), s.Endpoint), joinOverWebSocket(s.Guest(t, "bea"), s.Endpoint)
	assert.Equal(t, "auto", ada.Hello.WebSocketVoice)
	assert.NotContains(t, ada.Joined.Answer, "a=candidate")
	ada.reach(bea, "hello")
	bea.reach(ada, "hello yourself")

	cem := s.Guest(t, "cem").WithSlots(tea, 2)
	wait.Until(t, "a speaker with WebRTC is heard and named", func() bool {
		cem.Voice.Send(testclient.Loud, true)
		return ada.has(func(p rtp.Packet) bool { return slices.Contains(p.CSRC, cem.Joined.Participant.CSRC) })
	})

	ada.MustUpdate(client.Change{Muted: new(true)})
	for range 10 {
		ada.say("while muted")
	}
	wait.Until(t, "the packets are dropped", func() bool {
		return metricstest.Values(t, forwarder, "")["hubbub_sfu_dropped_packets_total muted"] == 10
	})
	ada.MustUpdate(client.Change{Muted: new(false)})
	ada.reach(bea, "unmuted")
	assert.False(t, bea.hasHeard("while muted"))

	assert.Equal(t, 2, forwarder.Connectivity().WebSockets)
	bea.MustLeaveRoom()
	wantClose(t, wait.Receive(t, "the end of the WebSocket", bea.ended), websocket.CloseNormalClosure, "has ended")

	assert.NotContains(t, logged.String(), "not established")
	dan := s.Guest(t, "dan")
	dan.MustJoin(client.JoinParams{Room: tea, Offer: fake.Offer(1)})
	offerWebSocket(dan)
	assert.Contains(t, logged.String(), "voice uses a WebSocket", "the owner learns that WebRTC has failed")
}

func TestBadMessagesCloseOnlyTheirWebSocket(t *testing.T) {
	t.Parallel()
	s := studio.Start(t, sfu.Config{}, slog.New(slog.DiscardHandler))
	ada, bea := joinOverWebSocket(s.Guest(t, "ada"), s.Endpoint), joinOverWebSocket(s.Guest(t, "bea"), s.Endpoint)
	eve := s.Guest(t, "eve")
	header := make([]byte, 10)
	smallest := append([]byte{0, 12, 0x80}, make([]byte, 11)...)
	full := slices.Concat(header, slices.Repeat(smallest, 500))
	for reason, test := range map[string]struct {
		code     int
		messages [][]byte
	}{
		"shorter than its header": {websocket.CloseInvalidFramePayloadData, [][]byte{{1, 2, 3}}},
		"ends within a packet":    {websocket.CloseInvalidFramePayloadData, [][]byte{slices.Concat(header, smallest[:5])}},
		"is not RTP":              {websocket.CloseInvalidFramePayloadData, [][]byte{slices.Concat(header, []byte{0, 1, 0})}},
		"more than 8192 bytes":    {websocket.CloseMessageTooBig, [][]byte{make([]byte, ws.MaxMessage+1)}},
		"flooding":                {4029, slices.Repeat([][]byte{full}, 9)},
	} {
		ticket := ws.TicketOf(offerWebSocket(eve))
		wantClose(t, sendRaw(t, s.Endpoint, ticket, test.messages...), test.code, reason)
		wantClose(t, sendRaw(t, s.Endpoint, ticket), 4001, "was used")
	}
	wantClose(t, sendRaw(t, s.Endpoint, "", header), websocket.CloseUnsupportedData, "must be the ticket")
	wantClose(t, sendRaw(t, s.Endpoint, "guessed.elsewhere"), 4001, "unknown")
	eve.WantOpen()
	ada.reach(bea, "undisturbed")
}

func TestServerStatusCountsOnlyConnectedParticipants(t *testing.T) {
	t.Parallel()
	s := studio.Start(t, sfu.Config{}, slog.New(slog.DiscardHandler))
	ada, bea := joinOverWebSocket(s.Guest(t, "ada"), s.Endpoint), joinOverWebSocket(s.Guest(t, "bea"), s.Endpoint)
	ada.reach(bea, "hello")
	offerWebSocket(s.Guest(t, "eve"))
	s.Guest(t, "cem").WithSlots(tea, 2)
	backend := s.HTTPClient("")
	backend.Key = testclient.TestKey.Flag()
	type counts struct{ Connections, WebSockets int }
	wait.Until(t, "three have connected, two by WebSocket", func() bool {
		var status struct{ Nodes []struct{ Media counts } }
		require.NoError(t, backend.Call(t.Context(), "server_status", nil, &status))
		return status.Nodes[0].Media == counts{Connections: 3, WebSockets: 2}
	})
}

func TestWebSocketVoiceCanBeSwitchedOff(t *testing.T) {
	t.Parallel()
	s := studio.Start(t, sfu.Config{NoWebSockets: true}, slog.New(slog.DiscardHandler))
	ada := s.Guest(t, "ada")
	assert.Empty(t, ada.Hello.WebSocketVoice)
	assert.Equal(t, 400, ada.ErrorCode("join", map[string]string{"room": tea, "offer": ws.Offer(1)}))
}

func TestAnyNodeAcceptsAMediaWebSocket(t *testing.T) {
	tier.CI(t)
	t.Parallel()
	path, err := process.Build(t.Context())
	require.NoError(t, err)
	process.NoteSources(t)
	nodes, err := process.StartCluster(t.Context(), 2, wait.Timeout, func(flags []string) (*process.Process, error) {
		return process.Start(process.Config{Command: append([]string{
			path, "serve", "--data=memory", "--lanes=1", "--api-key=" + testclient.TestKey.Flag(),
		}, flags...)})
	})
	require.NoError(t, err)
	t.Cleanup(func() { _ = nodes.Stop() })
	a, b := testclient.Endpoint{URL: nodes.URLs()[0]}, testclient.Endpoint{URL: nodes.URLs()[1]}

	ada, bea := joinOverWebSocket(a.Member(t, "ada", nil), b), joinOverWebSocket(b.Member(t, "bea", nil), a)
	ada.reach(bea, "through both nodes")
	bea.reach(ada, "and back")

	ticket := ws.TicketOf(offerWebSocket(a.Member(t, "eve", nil)))
	wantClose(t, sendRaw(t, b, ticket, []byte{1}), websocket.CloseInvalidFramePayloadData, "shorter than its header")
	wantClose(t, sendRaw(t, b, ticket), 4001, "was used")
	ada.MustLeaveRoom()
	wantClose(t, wait.Receive(t, "the end of the WebSocket", ada.ended), websocket.CloseNormalClosure, "has ended")
}
