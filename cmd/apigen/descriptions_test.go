package main

import (
	"encoding/json"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"github.com/stretchr/testify/require"

	published "hubbub/api/spec"
	"hubbub/api/wire"
	"hubbub/server"
)

func compile(t *testing.T, document, pointer string) *jsonschema.Schema {
	t.Helper()
	whole, err := jsonschema.UnmarshalJSON(strings.NewReader(document))
	require.NoError(t, err)
	compiler := jsonschema.NewCompiler()
	require.NoError(t, compiler.AddResource("description.json", whole))
	compiled, err := compiler.Compile("description.json#" + pointer)
	require.NoError(t, err)
	return compiled
}

// TestOpenAPIFollowsLintRules checks, without Node.js, the rules of Redocly's default set
// that a new route could break.
func TestOpenAPIFollowsLintRules(t *testing.T) {
	t.Parallel()
	type operation struct {
		OperationID, Summary string
		Responses            map[string]any
		Security             []map[string]any
	}
	var d struct {
		Servers         []struct{ URL string }
		Paths, Webhooks map[string]map[string]operation
		Components      struct{ SecuritySchemes map[string]any }
	}
	require.NoError(t, json.Unmarshal([]byte(published.OpenAPI), &d))
	require.NotEmpty(t, d.Servers)
	ids := make(map[string]bool)
	for _, group := range []map[string]map[string]operation{d.Paths, d.Webhooks} {
		require.NotEmpty(t, group)
		for at, operations := range group {
			for _, o := range operations {
				require.Regexp(t, `^[a-z][A-Za-z0-9]+$`, o.OperationID, at)
				require.False(t, ids[o.OperationID], "%s is used twice", o.OperationID)
				ids[o.OperationID] = true
				require.NotEmpty(t, o.Summary, at)
				require.True(t, o.Responses["4XX"] != nil || o.Responses["410"] != nil, at)
				for _, alternative := range o.Security {
					for name := range alternative {
						require.Contains(t, d.Components.SecuritySchemes, name, at)
					}
				}
			}
		}
	}
	for _, o := range []operation{d.Paths["/v1/rpc"]["post"], d.Paths["/v1/door"]["get"], d.Paths["/v1/files/{id}"]["get"]} {
		require.Contains(t, o.Security, map[string]any{apiKey: []any{}}, o.OperationID)
	}
}

// TestOpenAPIPassesRedocly runs where @redocly/cli is on the PATH.
func TestOpenAPIPassesRedocly(t *testing.T) {
	t.Parallel()
	program, err := exec.LookPath("redocly")
	if err != nil {
		t.Skip("redocly is not installed")
	}
	lint := exec.CommandContext(t.Context(), program, "lint", "../../api/spec/openapi.json")
	lint.Env = append(os.Environ(), "REDOCLY_TELEMETRY=off", "REDOCLY_SUPPRESS_UPDATE_NOTICE=true")
	output, err := lint.CombinedOutput()
	require.NoError(t, err, string(output))
}

func TestOpenAPITypesTheParamsOfEachMethod(t *testing.T) {
	t.Parallel()
	body := compile(t, published.OpenAPI, "/paths/~1v1~1rpc/post/requestBody/content/application~1json/schema")
	for call, valid := range map[string]bool{
		`"method":"ping"`: true,
		`"method":"set_room_role","params":{"room":"tea","user":"bob","role":null}`:     true,
		`"method":"set_room_role","params":{"room":"tea","user":"bob","role":"banned"}`: true,
		`"method":"set_room_role","params":{"room":"tea","user":"bob","role":"king"}`:   false,
		`"method":"set_room_role","params":{"room":"tea","user":null}`:                  false,
		`"method":"set_room_role"`:                false,
		`"method":"join","params":{"room":"tea"}`: false,
		`"method":"sing"`:                         false,
	} {
		request, err := jsonschema.UnmarshalJSON(strings.NewReader(`{"jsonrpc":"2.0","id":1,` + call + `}`))
		require.NoError(t, err)
		require.Equal(t, valid, body.Validate(request) == nil, call)
	}
}

func TestOpenRPCAgreesWithTheMethodTable(t *testing.T) {
	t.Parallel()
	var d struct {
		Methods []struct {
			Name          string
			WebSocketOnly bool `json:"x-websocket-only"`
			Params        []struct {
				Name     string
				Required bool
				Schema   struct{ AnyOf []map[string]any }
			}
		}
	}
	require.NoError(t, json.Unmarshal([]byte(published.OpenRPC), &d))
	want, got := make(map[string]bool), make(map[string]bool)
	modules, err := server.Protocol(t.Context())
	require.NoError(t, err)
	for _, topic := range modules {
		for _, m := range topic.Methods {
			want[m.Name] = m.Flags.Has(wire.NeedsConnection)
		}
	}
	for _, m := range d.Methods {
		got[m.Name] = m.WebSocketOnly
		for _, p := range m.Params {
			if p.Name == "role" && !p.Required {
				require.Contains(t, p.Schema.AnyOf, map[string]any{"type": "null"}, m.Name)
			}
		}
	}
	require.Equal(t, want, got)
}
