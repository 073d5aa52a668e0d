package wire

import (
	"cmp"
	"encoding/json"
	"errors"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestDecodeRequest(t *testing.T) {
	for _, tt := range []struct {
		name, frame string
		code        int    // 0: no error
		id          string // the ID to respond to
	}{
		{"a request", `{"jsonrpc":"2.0","id":1,"method":"ping","params":{}}`, 0, "1"},
		{"a string id", `{"jsonrpc":"2.0","id":"a","method":"ping"}`, 0, `"a"`},
		{"a null id is a request", `{"jsonrpc":"2.0","id":null,"method":"ping"}`, 0, "null"},
		{"a notification", `{"jsonrpc":"2.0","method":"ack"}`, 0, ""},
		{"no JSON", `{"jsonrpc"`, CodeParse, "null"},
		{"empty", ``, CodeParse, "null"},
		{"not UTF-8", "{\"jsonrpc\":\"2.0\",\"method\":\"\xff\"}", CodeParse, "null"},
		{"a batch", ` [{"jsonrpc":"2.0","id":1,"method":"ping"}]`, CodeInvalidRequest, "null"},
		{"a number", `7`, CodeInvalidRequest, "null"},
		{"null", `null`, CodeInvalidRequest, "null"},
		{"an object as id", `{"jsonrpc":"2.0","id":{},"method":"ping"}`, CodeInvalidRequest, "null"},
		{"a boolean as id", `{"jsonrpc":"2.0","id":true,"method":"ping"}`, CodeInvalidRequest, "null"},
		{"another version", `{"jsonrpc":"1.0","id":3,"method":"ping"}`, CodeInvalidRequest, "3"},
		{"no version", `{"id":3,"method":"ping"}`, CodeInvalidRequest, "3"},
		{"no method", `{"jsonrpc":"2.0","id":3}`, CodeInvalidRequest, "3"},
		{"fields are case-sensitive", `{"jsonrpc":"2.0","id":3,"Method":"ping"}`, CodeInvalidRequest, "3"},
		{"a number as method", `{"jsonrpc":"2.0","id":3,"method":4}`, CodeInvalidRequest, "3"},
	} {
		req, err := Decode([]byte(tt.frame))
		assert.Equal(t, tt.code, cmp.Or(err, new(Error)).Code, tt.name)
		assert.Equal(t, tt.id, string(req.ID), tt.name)
	}
}

func TestDecodeTextRefusesUnpairedSurrogates(t *testing.T) {
	for raw, want := range map[string]string{
		`"plain"`:         "plain",
		`"\ud83d\ude00"`:  "😀",
		`"😀"`:             "😀",
		`"\\ud800"`:       `\ud800`,
		`"\\\\ud800 \\"`:  `\\ud800 \`,
		`"\ufffd"`:        "\uFFFD",
		`"\ud83d\ude00x"`: "😀x",
	} {
		got, err := decodeText(json.RawMessage(raw))
		require.NoError(t, err, raw)
		assert.Equal(t, want, got, raw)
	}
	for _, raw := range []string{`"\ud800"`, `"\udc00"`, `"a\ud83d"`, `"\ud83dx"`, `"\ud83d\n"`, `"\ud83d\u0041"`, `"\ud83d\ud83d\ude00"`} {
		_, err := decodeText(json.RawMessage(raw))
		assert.Error(t, err, raw)
	}
}

type orderParams struct {
	Cup string `json:"cup" enum:"small,large"`
	sugarParams

	Names map[string]string `json:"names,omitempty" enum:"Ada,Ben"`
	Spoon *struct {
		Length int `json:"length"`
	} `json:"spoon,omitempty"`
	Raw  json.RawMessage `json:"raw,omitempty"`
	Free any             `json:"free,omitempty"`
}

type sugarParams struct {
	Kind  string   `json:"kind,omitempty" enum:"brown,white"`
	Lumps *int     `json:"lumps,omitempty"`
	Sweet bool     `json:"sweet,omitempty"`
	With  []string `json:"with,omitempty"`
}

func TestParamsAreDecodedIntoStruct(t *testing.T) {
	t.Parallel()
	read := ReaderOf[orderParams]()
	in, err := read(
		json.RawMessage(
			`{"cup":"large","lumps":0,"sweet":true,"with":["milk"],"names":{"a":"Ada"},"spoon":{"length":9},"raw":{"x":1},"free":3,"else":1}`,
		),
	)
	require.NoError(t, err)
	require.Equal(t, "large", in.Cup)
	require.Equal(t, 0, *in.Lumps)
	require.True(t, in.Sweet)
	require.Equal(t, []string{"milk"}, in.With)
	require.Equal(t, map[string]string{"a": "Ada"}, in.Names)
	require.Equal(t, 9, in.Spoon.Length)
	require.JSONEq(t, `{"x":1}`, string(in.Raw))

	in, err = read(json.RawMessage(`{"cup":"small","lumps":null,"names":null,"kind":""}`))
	require.NoError(t, err)
	require.Nil(t, in.Lumps, "null is treated as absent")
}

func TestInvalidParamsAreNamed(t *testing.T) {
	t.Parallel()
	read := ReaderOf[orderParams]()
	for params, want := range map[string]string{
		`[1]`:                               `-32602 invalid_params: params is not an object`,
		`"x"`:                               `-32602 invalid_params: params is not an object`,
		`null`:                              `-32602 invalid_params: params is not an object`,
		`{"Cup":"small"}`:                   `-32602 invalid_params: cup is missing`,
		`{"cup":"small","lumps":1.5}`:       `-32602 invalid_params: lumps is not an integer`,
		`{"cup":"small","lumps":1e99}`:      `-32602 invalid_params: lumps is not an integer`,
		`{"cup":"small","sweet":"true"}`:    `-32602 invalid_params: sweet is not a boolean`,
		`{"cup":"small","names":[]}`:        `-32602 invalid_params: names is not an object`,
		`{"cup":"small","names":{"a":1}}`:   `-32602 invalid_params: names has a value that is not a string`,
		`{}`:                                `-32602 invalid_params: cup is missing`,
		`{"cup":null}`:                      `-32602 invalid_params: cup is missing`,
		`{"cup":1}`:                         `-32602 invalid_params: cup is not a string`,
		`{"cup":"small","kind":"blue"}`:     `400 invalid: kind is "blue", must be one of brown, white`,
		`{"cup":""}`:                        `400 invalid: cup is "", must be one of small, large`,
		`{"cup":"huge"}`:                    `400 invalid: cup is "huge", must be one of small, large`,
		`{"cup":"small","lumps":"1"}`:       `-32602 invalid_params: lumps is not an integer`,
		`{"cup":"small","sweet":1}`:         `-32602 invalid_params: sweet is not a boolean`,
		`{"cup":"small","with":"x"}`:        `-32602 invalid_params: with is not an array`,
		`{"cup":"small","names":{"a":"C"}}`: `400 invalid: names is "C", must be one of Ada, Ben`,
		`{"cup":"small","raw":[]}`:          `-32602 invalid_params: raw is not an object`,
		`{"cup":"small","spoon":{"length":"long"}}`: `400 invalid: spoon.length is not of the type int`,
	} {
		_, err := read(json.RawMessage(params))
		fault, is := errors.AsType[*Error](err)
		require.True(t, is, params)
		require.Equal(t, want, fault.Error(), params)
	}
}
