package core

import (
	"encoding/json"
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/contract"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

func TestUnknownParametersAreAcceptedWithAWarning(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		// These requests differ from the description on purpose.
		backend := s.HTTPClient("")
		backend.Key, backend.Client = testclient.TestKey.Flag(),
			&http.Client{Transport: s.HTTP.Transport.(contract.HTTP).RoundTripper}
		var made struct {
			Room     struct{ Name string }
			Warnings []string
		}
		require.NoError(t, backend.Call(t.Context(), "make_room", object{"name": "board", "entr": "invited"}, &made))
		require.Equal(t, "board", made.Room.Name)
		require.Len(t, made.Warnings, 1)
		require.Regexp(t, `^unknown parameter "entr" was ignored; make_room takes .*\benter\b`, made.Warnings[0])
		require.NoError(t, backend.Call(t.Context(), "rooms", []any{}, nil))

		l := connectRaw(t, s)
		for params, warned := range map[string]bool{`{}`: false, `[]`: false, `{"x":1}`: true} {
			var result struct{ Warnings []string }
			require.NoError(t, json.Unmarshal(l.call("ping", params).Result, &result), params)
			require.Equal(t, warned, len(result.Warnings) > 0, params)
		}
	})
}
