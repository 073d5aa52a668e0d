package wire

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/internal/policy"
)

func TestUnknownParametersAreNamed(t *testing.T) {
	t.Parallel()
	m := Declare[struct{}, orderParams]("order", policy.Attend, namesOf)
	for _, params := range []string{``, `[]`, `{}`, `{"cup":"small","lumps":null,"free":{"other":1}}`} {
		require.Empty(t, m.Warnings(json.RawMessage(params)), params)
	}
	require.Equal(
		t,
		[]string{
			`unknown parameter "lump" was ignored; order takes cup, kind, lumps, sweet, with, names, spoon, raw, free`,
		},
		m.Warnings(json.RawMessage(`{"cup":"small","lump":1}`)),
	)

	hostile := m.Warnings(
		json.RawMessage(`{"\n` + strings.Repeat("x", 60_000) + `":1,"a":1,"b":1,"c":1,"d":1,"e":1,"f":1}`),
	)
	require.Len(t, hostile, maxWarnings)
	require.Less(t, len(hostile[0]), 200)
	require.NotContains(t, hostile[0], "\n")
}

func TestWarningsAreAddedToResult(t *testing.T) {
	t.Parallel()
	for result, want := range map[string]string{
		`{}`:        `{"warnings":["w"]}`,
		`{"a":{}}`:  `{"a":{},"warnings":["w"]}`,
		`{"a":"{"}`: `{"a":"{","warnings":["w"]}`,
		`[]`:        `[]`,
	} {
		frame := Result(json.RawMessage("1"), Encoded{[]byte(result)})
		require.JSONEq(t, `{"jsonrpc":"2.0","id":1,"result":`+want+`}`, string(WithWarnings(frame, []string{"w"})))
		require.Equal(t, frame, WithWarnings(frame, nil))
	}
}

func TestEmptyArrayCountsAsNoParams(t *testing.T) {
	t.Parallel()
	for _, params := range []string{`[]`, "[ \n]"} {
		_, err := ReaderOf[sugarParams]()(json.RawMessage(params))
		require.NoError(t, err, params)
		_, err = ReaderOf[orderParams]()(json.RawMessage(params))
		require.ErrorContains(t, err, "cup is missing", params)
	}
}
