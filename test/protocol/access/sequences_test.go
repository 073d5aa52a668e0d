package access

import (
	"fmt"
	"testing"
	"time"

	"pgregory.net/rapid"

	"hubbub/server"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

// spread is the virtual time in which a change reaches every node, and whatever lasts is checked again.
const spread = 2 * time.Second

// community is a cluster with one persistent room, and users of all ranks on both nodes.
type community struct {
	model

	t       *testing.T
	nodes   [2]testclient.Endpoint
	members []*member
	boss    *member // an owner, and the witness: nobody may restrict them, so they see everything in the room
	group   string
	posts   string // the room's conversation

	credentials []*credential
	players     []*player
	actor       *member // of the latest step
	serial      int
}

// TestRandomModeration runs random steps by users of all ranks. It checks that a step succeeds only within its actor's
// rank, and the invariants after each.
func TestRandomModeration(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(rt *rapid.T) {
		ended := withCommunity(t, func(c *community) { rt.Repeat(c.steps()) })
		// rapid distinguishes failures by their stack, so a failed check must not share one with exhausted input.
		if rt.Failed() {
			rt.FailNow()
		}
		if ended != nil {
			panic(ended)
		}
	})
}

// withCommunity runs a function on virtual time and waits for it. It returns the panic by which rapid ends a run early.
func withCommunity(t *testing.T, run func(*community)) (ended any) {
	t.Helper()
	t.Run("run", func(t *testing.T) { // waits for its parallel subtest
		t.Run("cluster", func(t *testing.T) {
			inprocess.TestPair(t, func(cfg *server.Config) {
				scenario.TokensAndGuests(cfg)
				scenario.Unlimited(cfg)
				withPhones(cfg)
			}, func(t *testing.T, a, b *inprocess.Server) {
				defer func() { ended = recover() }()
				run(newCommunity(t, a, b))
			})
		})
	})
	return ended
}

func newCommunity(t *testing.T, a, b *inprocess.Server) *community {
	t.Helper()
	c := &community{model: model{enter: "members"}, t: t, nodes: [2]testclient.Endpoint{unchecked(a), unchecked(b)}}
	add := func(u *user, r rank, isAccount bool) *member {
		m := &member{user: u, rank: r, isAccount: isAccount, blocks: make(map[*member]bool)}
		c.members = append(c.members, m)
		return m
	}
	c.boss = add(newOwner(t, a), ownerRank, true)
	time.Sleep(spread)
	ann := add(newAccount(t, c.elsewhere(), "ann", ""), memberRank, true)
	bob := add(newTokenUser(t, c.elsewhere(), "bob", nil), memberRank, false)
	mod := add(newAccount(t, c.elsewhere(), "mod", ""), moderatorRank, true)
	cem := add(newTokenUser(t, c.elsewhere(), "cem", nil), memberRank, false)
	gus := add(newUser(t, c.elsewhere(), "gus", ""), memberRank, false)
	add(newTokenUser(t, c.elsewhere(), "admin", testclient.Grants{"admin": true}), moderatorRank, false)
	add(newTokenUser(t, c.elsewhere(), "dee", nil), memberRank, false) // has no role
	add(newKey(t, c.elsewhere()), moderatorRank, false)

	c.boss.must("change_person", object{"user": mod.id, "role": "moderator"})
	c.posts = c.boss.must("make_room", object{"name": tea, "enter": c.enter}).field("room", "conversation")
	c.group = c.boss.must("make_group", object{"name": "Team", "add": []string{cem.id}}).field("group", "id")
	c.boss.role, cem.inGroup = host, true
	c.boss.must("join", object{"room": tea})
	appoint := func(by, m *member, as role) {
		time.Sleep(spread)
		by.must("set_room_role", object{"room": tea, "user": m.id, "role": as})
		m.role, m.invited, m.appointer = as, true, by
	}
	appoint(c.boss, ann, host)
	appoint(ann, bob, host)
	appoint(ann, gus, speaker)
	ann.must("set_room_group", object{"room": tea, "group": c.group, "role": host})
	c.groupRole, c.groupAppointer = host, ann
	time.Sleep(spread)
	for _, m := range []*member{ann, bob, mod, gus} {
		m.must("join", object{"room": tea})
	}
	return c
}

// elsewhere returns the nodes in turn, each time from a new network, since decisions cover the guests of an address.
func (c *community) elsewhere() testclient.Endpoint {
	c.serial++
	return c.nodes[c.serial%2].From(fmt.Sprintf("2001:db8:%x::1", c.serial))
}

// unique returns a text that no other message has.
func (c *community) unique() string {
	c.serial++
	return fmt.Sprintf("text-%d-", c.serial)
}
