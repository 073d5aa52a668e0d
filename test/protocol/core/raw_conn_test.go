package core

import (
	"encoding/json"
	"errors"
	"fmt"
	"testing"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/require"

	"hubbub/signaling"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/wait"
)

// The tests in this package verify what docs/protocol specifies for messages, rooms and sessions. They use only the
// protocol and run on virtual time. Room rules are tested in package room; these tests cover how clients reach them.

// rawConn is a raw connection that sends and receives frames verbatim.
type rawConn struct {
	*websocket.Conn

	t      *testing.T
	frames chan frame // closed at the end
	end    error      // why the connection ended
}

// frame is a response or notification from the server.
type frame struct {
	JSONRPC string          `json:"jsonrpc"`
	ID      json.RawMessage `json:"id"`
	Method  string          `json:"method"`
	Params  json.RawMessage `json:"params"`
	Result  json.RawMessage `json:"result"`
	Error   *struct {
		Code    int    `json:"code"`
		Message string `json:"message"`
		Data    struct {
			Reason     string  `json:"reason"`
			RetryAfter float64 `json:"retryAfter"`
		} `json:"data"`
	} `json:"error"`
}

func (f frame) code() int {
	if f.Error == nil {
		return 0
	}
	return f.Error.Code
}

func dialRaw(t *testing.T, s *inprocess.Server) *rawConn {
	t.Helper()
	d := websocket.Dialer{Subprotocols: []string{signaling.Subprotocol}, NetDialContext: s.NetDial}
	c, _, err := d.DialContext(t.Context(), s.WebSocket(), nil)
	require.NoError(t, err)
	l := &rawConn{Conn: c, t: t, frames: make(chan frame, 10_000)}
	go l.read()
	t.Cleanup(func() { _ = c.Close() })
	return l
}

// read runs until the connection ends.
func (l *rawConn) read() {
	defer close(l.frames)
	for {
		kind, data, err := l.ReadMessage()
		if err != nil {
			l.end = err
			return
		}
		var f frame
		if err := json.Unmarshal(data, &f); err != nil || kind != websocket.TextMessage || f.JSONRPC != "2.0" {
			l.t.Errorf("the server sent %s (%d), want one JSON-RPC 2.0 object as text", data, kind)
		}
		l.frames <- f
	}
}

// connectRaw returns a raw connection with a guest session.
func connectRaw(t *testing.T, s *inprocess.Server) *rawConn {
	t.Helper()
	l := dialRaw(t, s)
	require.Zero(t, l.call("connect", `{"name":"Raw"}`).code())
	return l
}

func (l *rawConn) send(text string) {
	l.t.Helper()
	require.NoError(l.t, l.WriteMessage(websocket.TextMessage, []byte(text)))
}

// request formats a request with the ID 1.
func request(method, params string) string {
	return fmt.Sprintf(`{"jsonrpc":"2.0","id":1,"method":%q,"params":%s}`, method, params)
}

// call sends a request and returns the next response.
func (l *rawConn) call(method, params string) frame {
	l.t.Helper()
	l.send(request(method, params))
	return l.response()
}

func (l *rawConn) receive() frame {
	l.t.Helper()
	f := wait.Receive(l.t, "a frame", l.frames)
	if f.JSONRPC == "" { // only then is l.end set
		l.t.Fatalf("the connection ended with %v", l.end)
	}
	return f
}

// response returns the next response, skipping notifications.
func (l *rawConn) response() frame {
	l.t.Helper()
	for {
		if f := l.receive(); f.Method == "" {
			return f
		}
	}
}

// wantClosed reads until the close frame, which must have this code and a reason.
func (l *rawConn) wantClosed(code int) {
	l.t.Helper()
	for range l.frames {
		continue // earlier frames
	}
	closed, ok := errors.AsType[*websocket.CloseError](l.end)
	require.True(l.t, ok, "the connection ended with %v, want close code %d", l.end, code)
	require.Equal(l.t, code, closed.Code)
	require.NotEmpty(l.t, closed.Text)
}
