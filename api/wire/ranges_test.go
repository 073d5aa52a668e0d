package wire

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestParamsAreRangeCheckedAndNormalized(t *testing.T) {
	t.Parallel()
	type inner struct {
		Count int `json:"count"`
	}
	type params struct {
		Count  int     `json:"count,omitempty"`
		Hue    *int    `json:"hue,omitempty" range:"0,359"`
		TTL    int     `json:"ttl,omitempty"`
		Before int     `json:"before,omitempty"`
		Name   string  `json:"name,omitempty" text:"name"`
		One    inner   `json:"one,omitempty"` //nolint:modernize // the parser reads omitempty as optional
		Many   []inner `json:"many,omitempty"`
	}
	read := ReaderOf[params]()
	for _, refused := range []string{
		`{"count":2147483648}`, `{"count":-2147483649}`, `{"hue":360}`, `{"ttl":9223372036855}`,
		`{"one":{"count":2147483648}}`, `{"many":[{"count":2147483648}]}`,
	} {
		_, err := read(json.RawMessage(refused))
		require.ErrorContains(t, err, "must be between", refused)
	}
	in, err := read(json.RawMessage(
		`{"count":2147483647,"hue":0,"ttl":31622400000,"before":9007199254740991,"name":" E\u0301quipe \u00a0 1\n"}`))
	require.NoError(t, err)
	assert.Equal(t, params{Count: 2147483647, Hue: new(0), TTL: 31622400000, Before: maxPosition, Name: "Équipe 1"}, in)
}
