package signaling

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/stretchr/testify/require"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/objects"
	"hubbub/api/wire"
)

// FuzzDecodeRequest feeds untrusted bytes through all parsing that precedes a handler. The outcome must always allow a
// response.
func FuzzDecodeRequest(f *testing.F) {
	for _, seed := range []string{
		`{"jsonrpc":"2.0","id":1,"method":"connect","params":{"name":"Ada","client":{"name":"x"}}}`,
		`{"jsonrpc":"2.0","id":"x","method":"join","params":{"room":"téa-室","sources":{"0":"microphone"},"muted":true}}`,
		`{"jsonrpc":"2.0","method":"ack","params":{"whisper":"\ud83d\ude00"}}`,
		`{"jsonrpc":"2.0","id":1e400,"method":"history","params":{"after":-1,"limit":200}}`,
		`[{"jsonrpc":"2.0"}]`, `{"id":{}}`, `null`, "\x00",
		`{"jsonrpc":"2.0","method":"x","params":{"text":"\\\ud800"}}`,
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, frame []byte) {
		req, fault := wire.Decode(frame)
		if fault != nil {
			require.NotNil(t, req.ID, "an error without a request ID")
			checkJSON(t, wire.Failure(req.ID, fault))
			return
		}
		in, err := readAnything(req.Params)
		if err != nil {
			checkJSON(t, wire.Failure(json.RawMessage("null"), objects.ErrorOf(err)))
		}
		for _, s := range append(slices.Collect(maps.Values(in.Sources)), in.Text, in.Name, in.Room) {
			require.True(t, utf8.ValidString(s), "not UTF-8: %q", s)
			require.False(t, caller.CheckText(s) == nil && strings.ContainsRune(s, 0), "a string with NUL passed")
			_ = identity.CheckIdentifier("room", s)
			_ = identity.CheckName(s)
		}
		if !req.IsNotification() {
			checkJSON(t, wire.Result(req.ID, struct{}{}))
		}
	})
}

var readAnything = wire.ReaderOf[struct {
	Text    string            `json:"text,omitempty"`
	Name    string            `json:"name,omitempty"`
	Room    string            `json:"room,omitempty"`
	Sources map[string]string `json:"sources,omitempty"`
	Limit   int               `json:"limit,omitempty"`
	Muted   bool              `json:"muted,omitempty"`
	Files   []string          `json:"files,omitempty"`
}]()

func checkJSON(t *testing.T, frame []byte) {
	t.Helper()
	require.True(t, json.Valid(frame) && !bytes.ContainsRune(frame, '\n'), "the response is not one line of JSON: %q",
		frame)
}
