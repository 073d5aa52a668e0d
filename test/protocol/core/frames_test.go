package core

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

func TestBadFramesGetErrorsWithoutClosing(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		for _, c := range []struct {
			send   string
			code   int
			id     string // of the response
			naming string // a field that the message must name
		}{
			{`{"jsonrpc":"2.0","id":1,`, -32700, "null", ""},
			{``, -32700, "null", ""},
			{`{"jsonrpc":"2.0","id":1,"method":"ping"} {}`, -32700, "null", ""},
			{strings.Repeat("[", 5_000) + strings.Repeat("]", 5_000), -32600, "null", ""},
			{`[]`, -32600, "null", ""},
			{`{"jsonrpc":"1.0","id":1,"method":"ping"}`, -32600, "1", ""},
			{request("sing", `{}`), -32601, "1", ""},
			{request("Ping", `{}`), -32601, "1", ""},
			{request("ping", `[1]`), -32602, "1", ""},
			{request("join", `{}`), -32602, "1", "room"},
			{`{"jsonrpc":"2.0","id":1,"method":"join"}`, -32602, "1", "room"},
			{request("join", `{"room":"x","offer":{}}`), -32602, "1", "offer"},
			{request("join", `{"room":"x","sources":["microphone"]}`), -32602, "1", "sources"},
			{request("join", `{"room":"x","muted":"yes"}`), -32602, "1", "muted"},
			{request("negotiate", `{}`), -32602, "1", "offer"},
			{request("update", `{"hand":1}`), -32602, "1", "hand"},
			{request("update", `{"name":["x"]}`), -32602, "1", "name"},
			{request("update", `{"attributes":{"a":1}}`), -32602, "1", "attributes"},
			{request("chat", `{}`), -32602, "1", "text"},
			{request("chat", `{"text":"x","nonce":7}`), -32602, "1", "nonce"},
			{request("history", `{"before":"9"}`), -32602, "1", "before"},
			{request("history", `{"limit":1.5}`), -32602, "1", "limit"},
			{request("whisper", `{"text":"x"}`), -32602, "1", "to"},
			{request("whisper", `{"to":"x"}`), -32602, "1", "text"},
			{request("ack", `{}`), -32602, "1", "whisper"},
			{request("moderate", `{"action":"mute"}`), -32602, "1", "participant"},
			{request("moderate", `{"participant":"x"}`), -32602, "1", "action"},
			{request("users", `{"room":{}}`), -32602, "1", "room"},
			{request("call", `{"to":"x"}`), -32602, "1", "media"},
			{request("answer", `{"call":"x"}`), -32602, "1", "accept"},
			{request("hangup", `{}`), -32602, "1", "call"},
		} {
			l := connectRaw(t, s)
			l.send(c.send)
			f := l.receive()
			require.Equal(t, c.code, f.code(), "%.100s", c.send)
			require.Equal(t, c.id, string(f.ID), "%.100s", c.send)
			require.Contains(t, f.Error.Message, c.naming, "%.100s", c.send)
			l.send(`{"jsonrpc":"2.0","id":99,"method":"ping"}`)
			require.Equal(t, "99", string(l.receive().ID), "a second response to %.100s", c.send)
		}
	})
}

func TestRequestIDsAreEchoed(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		l := connectRaw(t, s)
		for _, id := range []string{`"abc"`, `""`, `0`, `-7`, `9007199254740993`, `"汉字"`} {
			l.send(`{"jsonrpc":"2.0","method":"ping","id":` + id + `}`)
			require.Equal(t, id, string(l.receive().ID))
		}
	})
}

func TestUnknownFieldsAreIgnored(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		l := dialRaw(t, s)
		for _, r := range []string{
			`{"jsonrpc":"2.0","id":1,"method":"connect","params":{"name":"Ada","colour":"blue","client":{"name":"x","version":"1","os":"y"}},"more":1}`,
			request("join", `{"room":"tea","colour":{"a":[1,2]}}`),
			request("update", `{"hand":true,"feet":2}`),
		} {
			l.send(r)
			require.Nil(t, l.response().Error, r)
		}
	})
}

func TestNotificationsGetNoResponse(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		l := connectRaw(t, s)
		for _, n := range []string{
			`"method":"ping"`, `"method":"sing"`, `"method":"ping","params":[]`, `"method":"join","params":{}`,
			`"method":"connect","params":{"name":"Again"}`, `"method":"ack","params":{"whisper":"none"}`,
		} {
			l.send(`{"jsonrpc":"2.0",` + n + `}`)
		}
		l.send(request("ping", `{}`))
		f := l.receive()
		require.Equal(t, "1", string(f.ID))
		require.Nil(t, f.Error)
	})
}

func TestPipelinedRequestsStartInOrder(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		l := dialRaw(t, s)
		requests := []string{
			`"method":"connect","params":{"name":"Ada"}`,
			`"method":"join","params":{"room":"tea"}`,
			`"method":"update","params":{"hand":true}`,
			`"method":"chat","params":{"text":"one"}`,
			`"method":"chat","params":{"text":"two"}`,
			`"method":"history"`,
			`"method":"leave"`,
			`"method":"chat","params":{"text":"three"}`,
			`"method":"join","params":{"room":"coffee"}`,
		}
		for i, r := range requests {
			l.send(fmt.Sprintf(`{"jsonrpc":"2.0","id":%d,%s}`, i, r))
		}
		answers := make(map[string]frame)
		for range requests {
			f := l.response()
			id := string(f.ID)
			require.NotContains(t, answers, id, "duplicate response")
			require.Equal(t, map[string]int{"7": client.CodeConflict}[id], f.code(), "request %s", id)
			answers[id] = f
		}
		var history struct{ Messages []client.Message }
		require.NoError(t, json.Unmarshal(answers["5"].Result, &history))
		require.Len(t, history.Messages, 2)
		require.Equal(t, "two", history.Messages[1].Text)
	})
}

func TestMethodBeforeConnectIs401(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		for method, params := range map[string]string{
			"join": `{"room":"x"}`, "negotiate": `{"offer":"x"}`, "leave": `{}`, "update": `{}`, "chat": `{"text":"x"}`,
			"history": `{}`, "whisper": `{"to":"x","text":"x"}`, "ack": `{"whisper":"x"}`,
			"moderate": `{"participant":"x","action":"mute"}`, "users": `{}`, "rooms": `{}`, "ping": `{}`,
		} {
			f := dialRaw(t, s).call(method, params)
			require.Equal(t, client.CodeUnauthorized, f.code(), method)
			require.Equal(t, "unauthorized", f.Error.Data.Reason, method)
		}
	})
}

func TestConnectTimeout(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		began := time.Now()
		for range dialRaw(t, s).frames {
			t.Error("a frame came to who has not connected")
		}
		require.Equal(t, 15*time.Second, time.Since(began))
	})
}

func TestOversizedOrBinaryFramesCloseConnection(t *testing.T) {
	padded := func(size int) string {
		head, tail := `{"jsonrpc":"2.0","id":1,"method":"ping","params":{"padding":"`, `"}}`
		return head + strings.Repeat("x", size-len(head)-len(tail)) + tail
	}
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		l := connectRaw(t, s)
		l.send(padded(65_536))
		require.Nil(t, l.receive().Error)
		l.send(padded(65_537))
		l.wantClosed(websocket.CloseMessageTooBig)

		l = dialRaw(t, s) // fragmented, before connect
		w, err := l.NextWriter(websocket.TextMessage)
		require.NoError(t, err)
		for range 20 {
			if _, err := w.Write([]byte(strings.Repeat(" ", 8192))); err != nil {
				break // closed mid-message
			}
		}
		l.wantClosed(websocket.CloseMessageTooBig)

		l = connectRaw(t, s)
		require.NoError(t, l.WriteMessage(websocket.BinaryMessage, []byte(request("ping", "{}"))))
		l.wantClosed(websocket.CloseUnsupportedData)
	})
}

func TestInvalidTextIsRejected(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		l := connectRaw(t, s)
		l.call("join", `{"room":"tea"}`)
		for _, r := range []struct{ method, params string }{
			{"chat", `{"text":"a\u0000b"}`},
			{"chat", `{"text":"a\ud800b"}`},
			{"whisper", `{"to":"x","text":"a\u0000"}`},
			{"whisper", `{"to":"x","text":"\udfff"}`},
		} {
			require.Equal(t, 400, l.call(r.method, r.params).code(), r.params)
		}
		require.Zero(t, l.call("chat", `{"text":"\ud83d\ude00 paired"}`).code())
		// For invalid UTF-8, RFC 6455 section 8.1 closes the connection (1007) and JSON-RPC has -32700. Either way, no
		// message is sent.
		l.send("{\"jsonrpc\":\"2.0\",\"method\":\"chat\",\"params\":{\"text\":\"a\xff\xfe\"}}")
		require.Equal(t, []string{"😀 paired"}, scenario.History(s.Guest(t, "Bea").In("tea")))
	})
}

func TestRateLimitAllowsBurstOfTwiceTheRate(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		rate := int(s.Guest(t, "Ada").Hello.Limits.RatePerSecond)
		l := connectRaw(t, s)
		for range 3 * rate {
			l.send(request("ping", "{}"))
		}
		codes := make(map[int]int)
		var refused frame
		for range 3 * rate {
			f := l.receive()
			if codes[f.code()]++; f.Error != nil {
				refused = f
			}
		}
		require.Equal(t, map[int]int{0: 2*rate - 1, 429: rate + 1}, codes, "connect was one of them")
		require.Equal(t, "rate_limited", refused.Error.Data.Reason)
		// A retry succeeds after the indicated delay, because rejected requests cost nothing.
		time.Sleep(time.Duration(refused.Error.Data.RetryAfter * float64(time.Millisecond)))
		require.Zero(t, l.call("ping", "{}").code())
	})
}

func TestFloodingClientIsClosedWith4029(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		watcher := s.Guest(t, "Watcher").In("tea")
		for _, frame := range []string{request("ping", "{}"), `{"jsonrpc":"2.0","method":"ping"}`, `{{{`} {
			l := connectRaw(t, s)
			l.call("join", `{"room":"tea"}`)
			began := time.Now()
			for l.WriteMessage(websocket.TextMessage, []byte(frame)) == nil {
				time.Sleep(5 * time.Millisecond) // ten times the rate
			}
			l.wantClosed(client.CloseFlooding)
			require.InDelta(t, 10, time.Since(began).Seconds(), 2)
		}
		require.Len(t, testclient.Received[client.ParticipantEvent](watcher, "participant_updated"), 3,
			"the client may resume")
	})
}

func TestSubprotocolIsHubbubV1AndOptional(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		for _, c := range []struct {
			offered []string
			chosen  string
		}{
			{[]string{"hubbub.v1"}, "hubbub.v1"},
			{[]string{"hubbub.v9", "hubbub.v1", "chat"}, "hubbub.v1"},
			{[]string{}, ""},
		} {
			p, err := s.Dial(t.Context(), t, client.Options{Subprotocols: c.offered})
			require.NoError(t, err)
			require.Equal(t, c.chosen, p.Subprotocol())
			p.MustConnect(client.ConnectParams{Name: "Ada"})
		}
		_, err := s.Dial(t.Context(), t, client.Options{Subprotocols: []string{"hubbub.v9", "chat"}})
		wantStatus(t, err, http.StatusBadRequest)
		for _, method := range []string{http.MethodGet, http.MethodPost, http.MethodDelete} {
			_, err := s.HTTPClient("").Request(t.Context(), method, "/v1/signal", strings.NewReader("{}"), nil)
			require.Error(t, err, "%s is served without a WebSocket", method)
		}
	})
}
