package session

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/wait"
)

// roomServer serves one ephemeral room, whose history a test sets.
type roomServer struct {
	mu      sync.Mutex
	conn    *websocket.Conn
	history []client.Message
}

func (r *roomServer) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	conn, err := (&websocket.Upgrader{Subprotocols: []string{client.Subprotocol}}).Upgrade(w, req, nil)
	if err != nil {
		return
	}
	defer func() { _ = conn.Close() }()
	for {
		var request struct {
			ID     json.RawMessage
			Method string
		}
		if conn.ReadJSON(&request) != nil {
			return
		}
		r.mu.Lock()
		r.conn = conn
		response := map[string]any{"jsonrpc": "2.0", "id": request.ID}
		switch request.Method {
		case "rooms", "conversations", "open_conversation":
			response["error"] = map[string]any{"code": client.CodeNotFound}
		default:
			response["result"] = map[string]any{"messages": r.history}
		}
		_ = conn.WriteJSON(response) // the next read fails too
		r.mu.Unlock()
	}
}

// set replaces the history with messages of these IDs. The text is an ID's first two characters.
func (r *roomServer) set(ids ...string) []client.Message {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.history = nil
	for i, id := range ids {
		r.history = append(r.history, client.Message{ID: id, Seq: i + 1, User: client.User{ID: "ada"}, Text: id[:2]})
	}
	return r.history
}

func (r *roomServer) notify(t *testing.T, method string, params any) {
	t.Helper()
	r.mu.Lock()
	defer r.mu.Unlock()
	require.NoError(t, r.conn.WriteJSON(map[string]any{"jsonrpc": "2.0", "method": method, "params": params}))
}

// eventsUntil returns the texts of the messages up to the last one, and "renumbered" for that event.
func eventsUntil(t *testing.T, s *Session, last string) (texts []string) {
	t.Helper()
	for ctx := wait.Context(t); len(texts) == 0 || texts[len(texts)-1] != last; {
		select {
		case e := <-s.Events():
			switch e := e.(type) {
			case Message:
				texts = append(texts, e.Post.Text)
			case Renumbered:
				texts = append(texts, "renumbered")
			}
		case <-ctx.Done():
			require.FailNow(t, "a message is missing", "%s after %v", last, texts)
		}
	}
	return texts
}

func TestEachMessageComesOnceAcrossAPartition(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*testing.T, *roomServer){
		"merge": func(t *testing.T, r *roomServer) {
			t.Helper()
			r.notify(t, "room_updated", map[string]any{"room": client.RoomInfo{Merges: 1}})
		},
		"a known message under another seq": func(t *testing.T, r *roomServer) {
			t.Helper()
			r.notify(t, "chat", client.Message{ID: "c1", Seq: 4, Text: "c1"})
		},
		"reconnect": func(t *testing.T, r *roomServer) {
			t.Helper()
			r.notify(t, "reconnect", struct{}{})
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			room := new(roomServer)
			server := httptest.NewServer(room)
			defer server.Close()
			s, err := Open(t.Context(), Config{Server: server.URL})
			require.NoError(t, err)
			defer s.Close()
			_, err = s.Enter(t.Context(), "tea", false)
			require.NoError(t, err)
			for _, m := range room.set("c1", "r1 as first sent") {
				room.notify(t, "chat", m)
			}
			assert.Equal(t, []string{"c1", "r1"}, eventsUntil(t, s, "r1"))

			room.set("a1", "r1 as resent", "a2", "c1")
			change(t, room)
			assert.Equal(t, []string{"renumbered", "a1", "a2"}, eventsUntil(t, s, "a2"))
			room.notify(t, "chat", client.Message{ID: "a3", Seq: 5, Text: "a3"})
			assert.Equal(t, []string{"a3"}, eventsUntil(t, s, "a3"))
		})
	}
}
