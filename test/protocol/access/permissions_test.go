package access

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"hubbub/internal/policy"
	"hubbub/server"
	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

// permissions is what a session was sent about the actions that it may take.
type permissions struct {
	Server, Room scope
	Hosted       []scope
}

type scope struct {
	Rooms                                     []string
	Actions, AgainstModerators, AgainstOwners []policy.Action
}

// in returns the scope of a room, and false if none was sent.
func (p permissions) in(room string) (scope, bool) {
	for _, s := range append([]scope{p.Room}, p.Hosted...) {
		if slices.Contains(s.Rooms, room) {
			return s, true
		}
	}
	return scope{}, false
}

func (p permissions) lists(action policy.Action, room string) bool {
	s, _ := p.in(room)
	return slices.Contains(p.Server.Actions, action) || slices.Contains(s.Actions, action)
}

// permissionsOf applies a session's notifications to its connect result.
func permissionsOf(t *testing.T, session *testclient.Person) (p permissions) {
	t.Helper()
	initial, err := json.Marshal(session.Hello.Permissions)
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(initial, &p))
	for _, next := range testclient.Received[permissions](session, "permissions") {
		if next.Hosted == nil {
			next.Hosted = p.Hosted
		}
		p = next
	}
	return p
}

// sweep is the virtual time after which one node has sent what has changed.
const sweep = 300 * time.Millisecond

// agreement compares the permissions that the matrix's actor was sent with the responses to its probes.
type agreement struct {
	declared map[string]policy.Action
	// refusals has the actions that were listed for a probe, with its refusal, or "" once any such probe was admitted.
	refusals map[policy.Action]string
}

// before returns the check for a probe's response. Many probes are refused for their target, which the list does not
// cover. So an admitted probe must be listed, and a listed action must have an admitted probe.
func (a agreement) before(w *world, p probe) func(got response) {
	time.Sleep(sweep)
	w.at.Settle()
	sent := permissionsOf(w.t, w.actor.session)
	needed := append(also(a.declared[p.name]), p.also...)
	unlisted := slices.DeleteFunc(
		slices.Clone(needed),
		func(action policy.Action) bool { return sent.lists(action, tea) },
	)
	return func(got response) {
		admitted := got.Code == p.passes && !got.isConcealed() && !got.isOutside()
		for _, action := range unlisted {
			if admitted && covers(sent, w.situation, action) {
				w.t.Errorf("%s %s | %s | is admitted, but %s is not listed", p.name, p.params, w.situation, action)
			}
		}
		forRecipient := got.Data.Blocked || strings.Contains(got.Message, "within the same room")
		if len(unlisted) > 0 || forRecipient || !admitted && got.Code == http.StatusConflict {
			return
		}
		for _, action := range needed {
			if _, seen := a.refusals[action]; admitted {
				a.refusals[action] = ""
			} else if !seen {
				a.refusals[action] = p.name + ": " + got.String()
			}
		}
	}
}

// covers reports whether an action must be among the permissions if its probe is admitted.
func covers(sent permissions, s situation, action policy.Action) bool {
	rule, _ := policy.RuleOf(action)
	_, knowsRoom := sent.in(tea)
	if action == policy.Speak && s.role == listener {
		return false // they may set `muted` to false, and are still not heard
	}
	// A ban takes the room off the room list, even for those who go on moderating it.
	return rule.Role == policy.Outsider || knowsRoom || rule.Role == policy.Host && s.restriction != roomBan
}

func (a agreement) check(w *world) {
	for action, refusal := range a.refusals {
		if refusal != "" {
			w.t.Errorf("%s | %s is listed, but all its probes are refused, such as %s", w.situation, action, refusal)
		}
	}
}

// checkPermissions compares what each session was sent with requests that change nothing.
func (c *community) checkPermissions(rt *rapid.T) {
	for _, m := range c.members {
		if !m.isConnected() {
			continue
		}
		sent := permissionsOf(c.t, m.session)
		for method, action := range map[string]policy.Action{
			"room_people": policy.ManageRoom, "inspect_room": policy.Moderate, "timeouts": policy.TimeOut,
			"broadcast_settings": policy.ViewBroadcast,
		} {
			if _, known := sent.in(tea); !known && action != policy.TimeOut && (m.role == banned || !m.isAccount) {
				continue // it may not be in their room list
			}
			got := m.call(method, object{"room": tea})
			require.Equal(rt, got.ok(), sent.lists(action, tea), "whether %s is sent %s, and gets %s", m, action, got)
		}
	}
}

func TestPermissionsFollowChangesOnAnotherNode(t *testing.T) {
	inprocess.TestPair(t, func(cfg *server.Config) {
		scenario.TokensAndGuests(cfg)
		scenario.Unlimited(cfg)
	}, func(t *testing.T, a, b *inprocess.Server) {
		boss := newOwner(t, a)
		time.Sleep(spread)
		ann, bob := newAccount(t, b.WithAcks(), "ann", ""), newTokenUser(t, b.WithAcks(), "bob", nil)
		sent := func(u *user) permissions {
			time.Sleep(spread)
			return permissionsOf(t, u.session)
		}
		plain := b.Member(t, "plain", nil)

		// An ephemeral room: its role, its setting, and leaving it.
		boss.must("join", object{"room": "porch"})
		ann.must("join", object{"room": "porch"})
		plain.In("porch")
		require.True(t, sent(ann).lists(policy.Speak, "porch"))
		for _, allowed := range []bool{true, false} {
			boss.must("allow_inviting", object{"allowed": allowed})
			assert.Equal(t, allowed, sent(ann).lists(policy.Invite, "porch"))
		}
		boss.must("moderate", object{"user": ann.id, "action": "role", "role": "host"})
		assert.True(t, sent(ann).lists(policy.Moderate, "porch"))
		assert.Empty(t, sent(ann).Room.AgainstModerators)

		// A resume on the other node.
		resume := ann.session.Hello.Resume
		ann.session.Abort()
		ann.session = a.Connect(t, client.ConnectParams{Resume: resume, Permissions: true}).In("porch")
		assert.True(t, sent(ann).lists(policy.Moderate, "porch"))
		ann.must("leave", object{})
		assert.Empty(t, sent(ann).Room.Rooms)

		// A setting of the server, and a timeout that ends by itself.
		boss.must("change_server", object{"roomCreation": "moderators"})
		assert.False(t, sent(bob).lists(policy.CreateRoom, ""))
		boss.must("timeout", object{"user": bob.id, "duration": time.Minute.Milliseconds()})
		assert.False(t, sent(bob).lists(policy.Write, ""))
		time.Sleep(time.Minute)
		assert.True(t, sent(bob).lists(policy.Write, ""))

		// A new token and a new rank. Neither reveals a room that excludes moderators.
		boss.must("make_room", object{"name": tea})
		boss.must("make_room", object{"name": "vault", "enter": "invited", "excludeModerators": true})
		bob.must("renew", object{"token": testclient.Token(t, "bob", testclient.Grants{"admin": true, "list": true})})
		assert.True(t, sent(bob).lists(policy.ManageRoom, tea))
		boss.must("change_person", object{"user": ann.id, "role": "moderator"})
		moderating := sent(ann)
		require.Len(t, moderating.Hosted, 1)
		assert.Equal(t, []string{tea}, moderating.Hosted[0].Rooms)
		assert.Equal(t, also(policy.Moderate, policy.ModerateMessages), moderating.Hosted[0].AgainstModerators)
		assert.Empty(t, moderating.Hosted[0].AgainstOwners)
		assert.Empty(t, moderating.Server.AgainstModerators)
		assert.Equal(t, also(policy.ManageAccounts), sent(boss).Server.AgainstOwners)
		vault, _ := sent(boss).in("vault")
		assert.Contains(t, vault.AgainstModerators, policy.MuteInRoom, "moderators have no rank there")

		// What changes no permission sends nothing, and neither does anything to a client that has not asked.
		before := len(testclient.Received[permissions](ann.session, "permissions"))
		ann.must("block", object{"user": bob.id})
		time.Sleep(spread)
		assert.Len(t, testclient.Received[permissions](ann.session, "permissions"), before)
		assert.Nil(t, plain.Hello.Permissions)
		assert.Empty(t, testclient.Received[permissions](plain, "permissions"))
	})
}
