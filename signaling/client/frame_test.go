package client

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/assert"
)

// Splitting an object must agree with encoding/json.
func FuzzMembers(f *testing.F) {
	for _, object := range []string{
		`{"jsonrpc":"2.0","id":2,"result":{"a":[1,{"b":"]}\""}],"c":null}}`,
		` { "id" : 1 , "error" : {"code":429,"message":"no","data":{"reason":"x"}} } `,
		`{"method":"chat","params":{"text":"\\"}}`, `{"result":-1.5e3,"id":null}`, `{"id":1,"id":2}`,
		`{}`, `[]`, `{"id":}`, `{"id":1`, `{"id" 1}`, `{"id":1,}`, `{"id":1}}`, `{"result":"`, `{"result":]}`,
		`{,"id":1}`, ``,
	} {
		f.Add(object)
	}
	f.Fuzz(func(t *testing.T, object string) {
		got := make(map[string]json.RawMessage)
		err := eachField([]byte(object), func(name string, value json.RawMessage) error {
			got[name] = value
			return nil
		})
		want := make(map[string]json.RawMessage)
		if json.Unmarshal([]byte(object), &want) != nil {
			return // it may be detected later, but must be harmless
		}
		for name := range want {
			if quoted, err := json.Marshal(name); err != nil || !strings.Contains(object, string(quoted)) {
				return // a key with escaped characters
			}
		}
		assert.Equal(t, want == nil, err != nil, "%s: %v", object, err)
		assert.True(t, maps.EqualFunc(got, want, slices.Equal), "%s becomes %s, want %s", object, got, want)
	})
}

func TestNonObjectFrameIsRejected(t *testing.T) {
	for _, text := range []string{``, `null`, `[]`, `{`, `{"id":}`, `{"id":1`, `{"id" 1}`, `{"id":1,}`, `{"id":1}}`, `{"id":"`, `{,"id":1}`} {
		_, err := Member(json.RawMessage(text), "id")
		assert.Error(t, err, text)
	}
}

// A client that skips notifications still gets responses, including short ones and those with an unusual prefix.
func TestUnwantedNotificationsAreSkipped(t *testing.T) {
	c := serve(t, Options{}, func(conn *websocket.Conn) {
		expect(t, conn, `{"jsonrpc":"2.0","id":1,"method":"ping"}`,
			notificationPrefix+`"participants","params":`+strings.Repeat(`[`, 100_000),
			`{"method":"chat","params":{"text":"hi"},"jsonrpc":"2.0"}`, `{"method":"x"}`,
			`{"result":{},"id":1}`)
	})
	assert.NoError(t, c.Call(t.Context(), "ping", nil, nil))
}
