package timeouts

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/assert"

	"hubbub/api/caller"
	"hubbub/api/identity"
)

// A client must not be able to show the filter one name and the method another.
func TestRenamesSeesTheNameThatUpdateReads(t *testing.T) {
	ada := caller.Caller{Identity: identity.Identity{User: identity.User{ID: "ada", Name: "Ada"}}}
	for params, want := range map[string]bool{
		``:                            false,
		`[]`:                          false,
		`{"muted":true}`:              false,
		`{"name":null}`:               false,
		`{"name":"Ada"}`:              false,
		`{"Name":"Eve"}`:              false,
		`{"name":"Eve"}`:              true,
		`{"name":"Eve","NAME":null}`:  true,
		`{"name":"Eve","Name":"Ada"}`: true,
		`{"name":"Ada","name":"Eve"}`: true,
		`{"n\u0061me":"Eve"}`:         true,
	} {
		var encoded json.RawMessage
		if params != "" {
			encoded = json.RawMessage(params)
		}
		assert.Equal(t, want, renames(ada, encoded), params)
	}
}
