package caller_test

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/api/access"
	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/test/helpers/testaccess"
)

func TestNothingIsServedWithoutAnAction(t *testing.T) {
	handle := func(context.Context, caller.Caller, struct{}) (caller.Continuation, error) { return nil, io.EOF }
	for _, action := range []policy.Action{"", "fly"} {
		assert.Panics(t, func() { caller.Serve[struct{}]("fly", action, handle) })
		assert.Panics(t, func() { new(caller.Mux).Handle(wire.Route{Pattern: "/fly", Action: action}, http.NotFound) })
	}
}

func TestRouteCannotSucceedWithoutAdmission(t *testing.T) {
	ada := caller.Viewer{Identity: identity.Member(identity.User{ID: "ada"}, "laptop", false)}
	for name, c := range map[string]struct {
		action policy.Action
		asks   bool
		want   int
	}{
		"admitted":        {policy.Read, true, http.StatusOK},
		"forgets to ask":  {policy.Read, false, http.StatusInternalServerError},
		"ignores refusal": {policy.ManageGroups, true, http.StatusInternalServerError},
		"public":          {policy.Discover, false, http.StatusOK},
	} {
		mux := new(caller.Mux)
		mux.Handle(wire.Route{Pattern: "/", Action: c.action}, func(w http.ResponseWriter, r *http.Request) {
			if c.asks {
				_ = caller.Admit(r, ada, caller.Target{})
			}
			w.Header().Set("X-Name", "secret")
			_, _ = io.Copy(w, io.LimitReader(strings.NewReader("secret"), 6))
		})
		w := httptest.NewRecorder()
		caller.WithGuard(testaccess.Guard(), mux).ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/", nil))
		assert.Equal(t, c.want, w.Code, name)
		assert.Equal(
			t,
			c.want == http.StatusOK,
			strings.Contains(w.Body.String()+w.Header().Get("X-Name"), "secret"),
			name,
		)
	}
}

type renameParams struct {
	Name *string `json:"name,omitempty"`
}

func (in renameParams) Escalation(c caller.Caller) policy.Action {
	if in.Name != nil && *in.Name != c.User.Name {
		return policy.Rename
	}
	return ""
}

// A client must not be able to show the policy one name and the method another.
func TestPolicySeesTheParamsThatTheHandlerGets(t *testing.T) {
	timedOut := testaccess.Guard(func(f *access.Facts) {
		f.Timeout = func(caller.Viewer) access.Timeout { return access.Timeout{Until: 1} }
	})
	ada := caller.Caller{Identity: identity.Identity{User: identity.User{ID: "ada", Name: "Ada"}}, Guard: timedOut}
	update := caller.Serve[struct{}]("update", policy.Attend,
		func(_ context.Context, _ caller.Caller, in renameParams) (caller.Continuation, error) {
			require.True(t, in.Name == nil || *in.Name == "Ada")
			return func() (any, error) { return struct{}{}, nil }, nil
		})
	for params, refused := range map[string]bool{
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
		_, err := update.Begin(t.Context(), ada, json.RawMessage(params))
		assert.Equal(t, refused, err != nil, params)
	}
}
