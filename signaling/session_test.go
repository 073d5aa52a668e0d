package signaling

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"

	"github.com/gorilla/websocket"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/accesslog"
	"hubbub/internal/task"
	"hubbub/room"
	"hubbub/room/live"
)

func TestConnectedSessionThatTimesOutIsAskedToReconnect(t *testing.T) {
	log := slog.New(slog.DiscardHandler)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ws, err := wire.Upgrade(&websocket.Upgrader{}, w, r)
		if !assert.NoError(t, err) {
			return
		}
		conn := wire.New(ws, task.NewGuard(log, prometheus.NewCounter(prometheus.CounterOpts{})))
		s := (&Sessions{journal: accesslog.New(log)}).newSession(
			identity.Identity{},
			live.Origin{},
			netip.Prefix{},
			nil,
		)
		s.conn.Store(conn)
		conn.Serve(func() {
			s.LeftRoom("tea", room.TimedOut)
			_, _ = conn.Read()
		})
	}))
	defer server.Close()
	client, response, err := websocket.DefaultDialer.Dial("ws"+strings.TrimPrefix(server.URL, "http"), nil)
	require.NoError(t, err)
	require.NoError(t, response.Body.Close())
	defer func() { assert.NoError(t, client.Close()) }()
	_, _, err = client.ReadMessage()
	assert.True(t, websocket.IsCloseError(err, websocket.CloseServiceRestart), err)
}
