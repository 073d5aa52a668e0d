package client

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/goroutines"
	"hubbub/test/helpers/wait"
)

func TestMain(m *testing.M) { goroutines.Main(m) }

// serve starts a server that runs script on its one connection, and returns a client connected to it.
func serve(t *testing.T, o Options, script func(*websocket.Conn)) *Client {
	t.Helper()
	upgrader := websocket.Upgrader{Subprotocols: []string{Subprotocol}}
	var serving sync.WaitGroup // the HTTP server does not wait for WebSockets
	serving.Add(1)
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		defer serving.Done()
		conn, err := upgrader.Upgrade(w, r, nil)
		if err != nil {
			return
		}
		defer func() { _ = conn.Close() }()
		script(conn)
		for err == nil { // until the client disconnects
			_, _, err = conn.ReadMessage()
		}
	}))
	t.Cleanup(s.Close)
	c, err := Dial(t.Context(), "ws"+strings.TrimPrefix(s.URL, "http"), o)
	require.NoError(t, err)
	t.Cleanup(func() {
		c.Abort()
		serving.Wait()
	})
	return c
}

// expect reads a frame and responds with the given frames.
func expect(t *testing.T, conn *websocket.Conn, want string, answers ...string) {
	_, data, err := conn.ReadMessage()
	assert.Equal(t, want, string(data), "the server has read this, and %v", err)
	for _, a := range answers {
		assert.NoError(t, conn.WriteMessage(websocket.TextMessage, []byte(a)))
	}
}

func TestResponsesAreMatchedInAnyOrder(t *testing.T) {
	c := serve(t, Options{}, func(conn *websocket.Conn) {
		expect(t, conn, `{"jsonrpc":"2.0","id":1,"method":"ping"}`)
		expect(t, conn, `{"jsonrpc":"2.0","id":2,"method":"chat","params":{"text":"hi"}}`,
			`{"jsonrpc":"2.0","id":2,"result":{"id":"m","seq":7,"time":5}}`,
			`{"jsonrpc":"2.0","id":null,"error":{"code":-32700,"message":"bad"}}`,
			`{"jsonrpc":"2.0","id":1,"result":{"time":9}}`)
	})
	ping, err := c.Start("ping", nil)
	require.NoError(t, err)
	receipt, err := c.Chat(t.Context(), "hi", "")
	require.NoError(t, err)
	assert.Equal(t, ChatReceipt{ID: "m", Seq: 7, Time: 5}, receipt)
	var pong struct{ Time int64 }
	require.NoError(t, ping.Wait(t.Context(), &pong))
	assert.EqualValues(t, 9, pong.Time)
}

func TestErrorsCarryCodeReasonAndRetryAfter(t *testing.T) {
	c := serve(t, Options{}, func(conn *websocket.Conn) {
		expect(
			t,
			conn,
			`{"jsonrpc":"2.0","id":1,"method":"ping"}`,
			`{"jsonrpc":"2.0","id":1,"error":{"code":429,"message":"slow down","data":{"reason":"rate_limited","retryAfter":1500}}}`,
		)
	})
	_, err := c.Ping(t.Context())
	e, _ := errors.AsType[*Error](err)
	assert.Equal(
		t,
		&Error{
			Code:       CodeRateLimited,
			Message:    "slow down",
			Reason:     "rate_limited",
			RetryAfter: 1500 * time.Millisecond,
		},
		e,
	)
	assert.Equal(t, CodeRateLimited, Code(err))
}

func TestCloseFailsPendingCalls(t *testing.T) {
	c := serve(t, Options{}, func(conn *websocket.Conn) {
		_, _, _ = conn.ReadMessage()
		text := websocket.FormatCloseMessage(CloseReplaced, "a newer device")
		_ = conn.WriteControl(websocket.CloseMessage, text, time.Now().Add(wait.Timeout))
	})
	_, err := c.Ping(t.Context())
	assert.Equal(t, CloseReplaced, CloseCode(err), "the call ends with %v", err)
	<-c.Done()
	e, _ := errors.AsType[*CloseError](c.Err())
	assert.Equal(t, &CloseError{CloseReplaced, "a newer device"}, e)
	_, err = c.Ping(t.Context())
	assert.Equal(t, CloseReplaced, CloseCode(err), "a later call ends with %v", err)
}

func TestCallHonorsContext(t *testing.T) {
	c := serve(t, Options{}, func(*websocket.Conn) {})
	ctx, cancel := context.WithCancel(t.Context())
	ping, err := c.Start("ping", nil)
	require.NoError(t, err)
	cancel()
	require.ErrorIs(t, ping.Wait(ctx, nil), context.Canceled)
	assert.NoError(t, c.Leave())
}

func TestMediaConnectedHonorsContext(t *testing.T) {
	m := newTestMedia(t, MediaConfig{Slots: 2})
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	require.ErrorIs(t, m.Connected(ctx), context.Canceled)
	require.ErrorIs(t, m.Send(Frame{}), ErrNotNegotiated)
	sdp, sources, err := m.Offer(false)
	require.NoError(t, err)
	assert.Equal(t, []int{3, 2}, []int{strings.Count(sdp, "m=audio"), strings.Count(sdp, "a=recvonly")}, sdp)
	assert.Equal(t, "microphone", sources["0"])
}
