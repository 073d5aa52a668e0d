package core

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"reflect"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/api/module"
	"hubbub/api/wire"
	"hubbub/server"
	"hubbub/service/chat/whisper"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/logcapture"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

// A service that is not built must leave no nil pointer behind in the others.
func TestServerWorksWithFeaturesSwitchedOff(t *testing.T) {
	t.Parallel()
	all := protocol(t)
	for name, c := range map[string]struct {
		change          func(*server.Config)
		present, absent []string
	}{
		"no files": {
			change:  func(cfg *server.Config) { cfg.Files = nil },
			present: []string{"post", "record", "dial_in"},
			absent:  []string{"translate"},
		},
		"no database": {
			change: func(cfg *server.Config) {
				cfg.Inbox = whisper.NewDatabase(cfg.Storage, whisper.DefaultLimits(), time.Now)
				cfg.Storage, cfg.Files = nil, nil
			},
			present: []string{"chat", "whisper", "call", "moderate", "make_room", "record", "dial_in"},
			absent:  []string{"post", "accounts", "block", "timeout", "subscribe", "server_status", "translate"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			var log logcapture.Text
			change := func(cfg *server.Config) {
				scenario.TokensAndGuests(cfg)
				cfg.Logger, cfg.Unlimited = log.Logger(), true
				c.change(cfg)
			}
			inprocess.Test(t, change, func(t *testing.T, s *inprocess.Server) {
				codes := callEveryMethod(t, s, all)
				for _, method := range c.present {
					assert.NotEqual(t, wire.UnknownMethod("").Code, codes[method], method)
				}
				for _, method := range c.absent {
					assert.Equal(t, wire.UnknownMethod("").Code, codes[method], method)
				}
				requestEveryRoute(t, s, all)
				require.Empty(t, log.Lines("panic"))
			})
		})
	}
}

// callEveryMethod calls each method as a moderator who is in a room with another user, and returns the error codes.
func callEveryMethod(t *testing.T, s *inprocess.Server, modules []module.Module) map[string]int {
	t.Helper()
	enter := func(user string) *rawConn {
		l := dialRaw(t, s)
		token := testclient.Token(t, user, testclient.Grants{"admin": user == "ada", "list": true})
		require.Zero(t, l.call("connect", `{"conversations":true,"token":"`+token+`"}`).code())
		require.Zero(t, l.call("join", `{"room":"tea"}`).code())
		return l
	}
	codes := make(map[string]int)
	for _, m := range modules {
		for _, method := range m.Methods {
			ada, ben := enter("ada"), enter("ben")
			params, err := json.Marshal(exampleParams(method.Params))
			require.NoError(t, err)
			codes[method.Name] = ada.call(method.Name, string(params)).code()
			assert.NotEqual(t, wire.CodeInternal, codes[method.Name], "%s %s", method.Name, params)
			_, _ = ada.Close(), ben.Close() // the method may have closed them
			time.Sleep(2 * inprocess.Grace) // the room ends, and with it any ban or lock
			if codes[method.Name] == 0 && (method.Name == "ban_user" || method.Name == "timeout") {
				undo := map[string]string{"ban_user": "unban_user", "timeout": "timeout"}[method.Name]
				require.Zero(t, enter("ada").call(undo, `{"user":"ben","duration":0}`).code())
			}
		}
	}
	return codes
}

// exampleParams returns values for the required params of a method, which name the room and user of callEveryMethod.
func exampleParams(params reflect.Type) map[string]any {
	example := make(map[string]any)
	for _, field := range reflect.VisibleFields(params) {
		name, options, _ := strings.Cut(field.Tag.Get("json"), ",")
		allowed, _, _ := strings.Cut(field.Tag.Get("enum"), ",")
		switch kind := field.Type.Kind(); {
		case name == "user" || name == "to" && kind == reflect.String:
			example[name] = "ben"
		case name == "users" || name == "to" && kind == reflect.Slice:
			example[name] = []string{"ben"}
		case name == "text":
			example[name] = "/hello"
		case name == "" || options != "":
		case kind == reflect.String && allowed != "":
			example[name] = allowed
		case kind == reflect.String:
			example[name] = "tea"
		case kind == reflect.Bool:
			example[name] = true
		case kind == reflect.Int || kind == reflect.Int64:
			example[name] = 60_000
		}
	}
	return example
}

// requestEveryRoute requests each route with an API key. The handlers run on the test's goroutine, where a panic fails
// the test.
func requestEveryRoute(t *testing.T, s *inprocess.Server, modules []module.Module) {
	t.Helper()
	mux, wildcard := http.NewServeMux(), regexp.MustCompile(`\{\w+\}`)
	s.Node.Route(mux)
	for _, m := range modules {
		for _, route := range m.Routes {
			verb, path, _ := strings.Cut(wildcard.ReplaceAllString(route.Pattern, "tea"), " ")
			r := httptest.NewRequestWithContext(t.Context(), verb, path+"?room=tea", strings.NewReader("{}"))
			r.Header.Set("Content-Type", "application/json")
			r.SetBasicAuth(scenario.APIKey.ID, scenario.APIKey.Secret)
			w := httptest.NewRecorder()
			mux.ServeHTTP(w, r)
			assert.NotEqual(t, http.StatusInternalServerError, w.Code, route.Pattern)
		}
	}
}
