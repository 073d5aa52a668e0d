package access

import (
	"cmp"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/server"
	"hubbub/test/helpers/tier"
)

// probe is one row of the matrix: a request, and who may make it. It must leave the world as it was.
type probe struct {
	name   string // of the method, or the route's pattern
	params string // the fields of a method's params, or a route's body; see [world.expand]
	path   string // of a route, where it differs from the pattern
	right  right

	// passes is the code for those who may, if the request then fails for another reason.
	passes int
	// refusal is a code that refuses this request, besides 401 and 403.
	refusal int
	// explainedAs is the restriction whose data every refusal has, if not that of its cause.
	explainedAs restriction
	// also names the actions that the request needs besides the declared one.
	also []policy.Action
	// only limits the probe to the situations in which it makes sense.
	only audience
	// once is for a request that cannot be repeated over the second transport.
	once          bool
	before, after func(*world)
}

func also(actions ...policy.Action) []policy.Action { return actions }

// unknown returns a route's path for something that does not exist.
func unknown(route string) string {
	_, pattern, _ := strings.Cut(route, " ")
	return strings.NewReplacer("{id}", "unknown", "{part}", "0", "{room}", tea, "{session}", "unknown").Replace(pattern)
}

// byBoss returns a step that must succeed.
func byBoss(method, params string) func(*world) {
	return func(w *world) { w.must(w.boss, method, params) }
}

// undo is like byBoss, but only follows a probe that succeeded.
func undo(method, params string) func(*world) {
	return func(w *world) {
		if w.last.ok() {
			w.must(w.boss, method, params)
		}
	}
}

// probes returns the rows in the order in which they run.
func probes() []probe {
	return slices.Concat(sessionProbes(), chatProbes(), mediaProbes(), accountProbes(), serverProbes(), roomProbes())
}

// declarations returns the action of every method and route, and the flags of every method.
func declarations(t *testing.T) (map[string]policy.Action, map[string]wire.Flags) {
	t.Helper()
	modules, err := server.Protocol(t.Context())
	require.NoError(t, err)
	actions, flags := make(map[string]policy.Action), make(map[string]wire.Flags)
	for _, m := range modules {
		for _, method := range m.Methods {
			actions[method.Name], flags[method.Name] = method.Action, method.Flags
		}
		for _, route := range m.Routes {
			actions[route.Pattern] = route.Action
		}
	}
	return actions, flags
}

// TestMatrix runs every probe in every situation, over the WebSocket and HTTP. Short mode takes a sample of the
// situations.
func TestMatrix(t *testing.T) {
	t.Parallel()
	declared, methods := declarations(t)
	situations := tier.Choose(t, sampleSituations, allSituations, allSituations)
	for _, s := range situations() {
		t.Run(s.String(), func(t *testing.T) {
			testWorld(t, s, func(w *world) {
				w.agreement = agreement{declared, make(map[policy.Action]string)}
				defer w.agreement.check(w)
				for _, p := range probes() {
					flags, isMethod := methods[p.name]
					overSocket := isMethod && w.actor.isConnected()
					if overSocket {
						w.run(p, false)
					}
					if !isMethod || members(s) && !flags.Has(wire.NeedsConnection) && (!p.once || !overSocket) {
						w.run(p, true)
					}
				}
			})
		})
	}
}

func (w *world) run(p probe, overHTTP bool) {
	s := w.situation
	if s.overHTTP = overHTTP; p.only != nil && !p.only(s) {
		return
	}
	if p.before != nil {
		p.before(w)
	}
	transport := "HTTP"
	switch verb, pattern, isRoute := strings.Cut(p.name, " "); {
	case isRoute:
		w.last = w.actor.request(verb, w.expand(cmp.Or(p.path, pattern)), w.expand(p.params))
	case overHTTP:
		w.last = w.actor.callOverHTTP(p.name, w.params(p.params))
	default:
		compare := w.agreement.before(w, p)
		w.last, transport = w.actor.call(p.name, w.params(p.params)), "WebSocket"
		compare(w.last)
	}
	if want := p.violation(s, w.last); want != "" {
		w.t.Errorf("%s %s%s | %s over %s | got %s, want %s", p.name, p.path, p.params, s, transport, w.last, want)
	}
	if p.after != nil {
		p.after(w)
	}
}

// violation returns what was expected instead of a response, or "" if it is right.
func (p probe) violation(s situation, got response) (want string) {
	concealed, outside := got.isConcealed(), got.isOutside()
	unauthorized, hidden := got.Code == http.StatusUnauthorized, p.refusal != 0 && got.Code == p.refusal
	refused := concealed || outside || hidden || unauthorized || got.Code == http.StatusForbidden
	stoppedBy := s.restriction & p.right.stoppedBy
	if p.right.hosting && backends(s) {
		stoppedBy &^= roomBan
	}
	switch {
	case s.restriction == serverBan && !p.right.public:
		if !unauthorized && !got.Data.Banned {
			return "401, or 403 with data.banned"
		}
	case !p.right.who(s):
		if !refused {
			return "a refusal"
		}
	case stoppedBy != 0:
		// What the room's outsiders may not know of, it conceals from those who are banned too.
		if !refused ||
			!cmp.Or(p.explainedAs, stoppedBy).explains(got) && !hidden && (stoppedBy != roomBan || !concealed) {
			return "a refusal with the data of a " + stoppedBy.String()
		}
	case got.Code != p.passes || concealed || outside:
		return "admission"
	}
	return ""
}

func (r response) isConcealed() bool {
	return r.Code == http.StatusNotFound && strings.Contains(r.Message, "room not found")
}

func (r response) isOutside() bool {
	return r.Code == http.StatusConflict && strings.Contains(r.Message, "not in a room")
}

// explains reports whether a refusal has the restriction's field.
func (r restriction) explains(got response) bool {
	return map[restriction]bool{
		timeout:    got.Data.TimeoutUntil != 0,
		serverMute: got.Data.ServerMuted,
		textOnly:   got.Data.ServerMuted,
		roomBan:    got.Data.Banned,
		block:      got.Data.Blocked,
	}[r]
}

func TestEveryMethodRouteAndActionHasAProbe(t *testing.T) {
	t.Parallel()
	declared, _ := declarations(t)
	names, actions := make(map[string]bool), make(map[policy.Action]bool)
	for _, p := range probes() {
		assert.Contains(t, declared, p.name)
		names[p.name], actions[declared[p.name]] = true, true
		for _, action := range p.also {
			actions[action] = true
		}
	}
	for name := range declared {
		assert.True(t, names[name], "add a probe for %q", name)
	}
	for _, rule := range policy.Rules() {
		assert.True(t, actions[rule.Action], "add a probe for the action %q, and name it in `also`", rule.Action)
	}
}

func TestModeratorsAreImmune(t *testing.T) {
	t.Parallel()
	for _, s := range []situation{
		{kind: adminToken, role: speaker},
		{kind: moderator, role: speaker},
		{kind: owner, role: speaker},
		{kind: apiKey, role: outsider},
	} {
		t.Run(s.String(), func(t *testing.T) {
			testWorld(t, s, func(w *world) {
				assert.Equal(w.t, 403, w.boss.call("timeout", w.params(`"user":"$actor","duration":60000`)).Code)
				assert.Equal(w.t, 403,
					w.boss.call("moderate", w.params(`"room":"tea","user":"$actor","action":"server_mute"`)).Code)
			})
		})
	}
}
