package access

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"hubbub/api/wire"
	"hubbub/server"
	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/simnet"
)

// seating is two nodes that can be cut off from each other, with users who join a room through either.
type seating struct {
	t       *testing.T
	network *simnet.Network
	boss    *user // on the first node
	users   []*visitor
	group   string

	enter, speak string
	removes      bool
	isSplit      bool
}

// visitor is a user with what the test knows of them.
type visitor struct {
	*user

	own     role // stored; "" for none
	inGroup bool
	inside  bool
	// mayStay and maySpeak say that they had a place or a voice when the room's rules for joining last changed.
	mayStay, maySpeak bool
}

// TestParticipantsFollowTheRules changes a room's rules at random while users join, also through a node that misses the
// changes, and then compares each participant with what the policy gives them.
func TestParticipantsFollowTheRules(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(rt *rapid.T) {
		var ended any
		t.Run("run", func(t *testing.T) { // waits for its parallel subtest
			t.Run("cluster", func(t *testing.T) {
				inprocess.TestSplittablePair(t, func(cfg *server.Config) {
					scenario.TokensAndGuests(cfg)
					scenario.Unlimited(cfg)
				}, func(t *testing.T, network *simnet.Network, a, b *inprocess.Server) {
					defer func() { ended = recover() }()
					newSeating(t, network, a, b).run(rt)
				})
			})
		})
		if rt.Failed() { // as in TestRandomModeration
			rt.FailNow()
		}
		if ended != nil {
			panic(ended)
		}
	})
}

func newSeating(t *testing.T, network *simnet.Network, a, b *inprocess.Server) *seating {
	t.Helper()
	s := &seating{t: t, network: network, boss: newOwner(t, a), enter: "link", speak: "all"}
	s.boss.must("make_room", object{"name": tea})
	s.boss.must("join", object{"room": tea})
	for i, node := range []*inprocess.Server{a, b, b} {
		at := unchecked(node).From(fmt.Sprintf("2001:db8:%x::1", i+1))
		s.users = append(s.users,
			&visitor{user: newTokenUser(t, at, fmt.Sprint("member", i), nil)},
			&visitor{user: newUser(t, at, fmt.Sprint("guest", i), "")})
	}
	time.Sleep(spread)
	s.group = s.boss.must("make_group", object{"name": "Team"}).field("group", "id")
	s.boss.must("set_room_group", object{"room": tea, "group": s.group, "role": speaker})
	return s
}

func (s *seating) run(rt *rapid.T) {
	for range rapid.IntRange(1, 3).Draw(rt, "rounds") {
		if s.isSplit = rapid.Bool().Draw(rt, "partition"); s.isSplit {
			s.network.Split(map[string]int{"b": 1})
			time.Sleep(20 * time.Second)
		}
		for range rapid.IntRange(1, 8).Draw(rt, "steps") {
			s.step(rt)
			time.Sleep(100 * time.Millisecond)
		}
		s.network.Split(nil)
		time.Sleep(spread)
		if s.isSplit {
			time.Sleep(time.Minute)
		}
		s.check(rt)
	}
}

func (s *seating) step(rt *rapid.T) {
	v := s.users[rapid.IntRange(0, len(s.users)-1).Draw(rt, "user")]
	switch rapid.SampledFrom([]string{"join", "join", "join", "enter", "speak", "role", "group"}).Draw(rt, "step") {
	case "join":
		if !v.isConnected() {
			v.connect()
		}
		if !v.inside && v.call("join", object{"room": tea}).ok() {
			v.inside, v.mayStay, v.maySpeak = true, false, false
		}
	case "enter":
		enter := rapid.SampledFrom([]string{"link", "members", "invited"}).Draw(rt, "enter")
		s.removes = rapid.Bool().Draw(rt, "removeUnadmitted")
		s.noteChange(enter != s.enter, func(v *visitor) { v.mayStay = true })
		s.enter = enter
		s.boss.must("change_room", object{"room": tea, "enter": enter, "removeUnadmitted": s.removes})
	case "speak":
		speak := rapid.SampledFrom([]string{"all", "members", "hosts"}).Draw(rt, "speak")
		s.noteChange(speak != s.speak, func(v *visitor) { v.maySpeak = true })
		s.speak = speak
		s.boss.must("change_room", object{"room": tea, "speak": speak})
	case "role":
		s.setRole(v, rapid.SampledFrom([]role{"", listener, speaker, host}).Draw(rt, "role"))
	case "group":
		if !v.isGuest() {
			s.toggleGroup(v)
		}
	}
}

func (s *seating) noteChange(changes bool, note func(*visitor)) {
	for _, v := range s.users {
		if changes && v.inside {
			note(v)
		}
	}
}

func (s *seating) setRole(v *visitor, to role) {
	params := object{"room": tea, "user": v.id}
	if to != "" {
		params["role"] = to
	}
	if to == v.own || !s.boss.call("set_room_role", params).ok() {
		return
	}
	v.own = to
	s.noteLoss(v)
}

func (s *seating) toggleGroup(v *visitor) {
	change := "add"
	if v.inGroup {
		change = "remove"
	}
	s.boss.must("change_group", object{"group": s.group, change: []string{v.id}})
	v.inGroup = !v.inGroup
	s.noteLoss(v)
}

// noteLoss ends the right to stay of one who has lost their last role. A node that misses both its start and its end
// cannot know of it.
func (s *seating) noteLoss(v *visitor) {
	if !s.isSplit && !s.admits(v) {
		v.mayStay = false
	}
}

func (s *seating) admits(v *visitor) bool {
	return v.own != "" || v.inGroup || s.enter == "link" || s.enter == "members" && !v.isGuest()
}

func (s *seating) highestRoleOf(v *visitor) role {
	switch {
	case v.own != "":
		return v.own
	case v.inGroup, v.maySpeak, s.speak == "all", s.speak == "members" && !v.isGuest():
		return speaker
	}
	return listener
}

func (s *seating) check(rt *rapid.T) {
	var joined client.JoinResult
	require.NoError(rt, json.Unmarshal(s.boss.must("join", object{"room": tea}).result, &joined))
	text := fmt.Sprint("text at ", time.Now().UnixMilli())
	s.boss.must("chat", object{"text": text})
	time.Sleep(spread)
	for _, v := range s.users {
		i := slices.IndexFunc(joined.Room.Participants, func(p client.Participant) bool { return p.User == v.id })
		mayBeInside := s.admits(v) || v.mayStay && !s.removes
		if v.inside = i >= 0; v.inside {
			has := role(joined.Room.Participants[i].Role)
			require.True(rt, mayBeInside, "%s is in the room", v.name)
			require.False(rt, has.isAbove(s.highestRoleOf(v)), "%s is %s", v.name, has)
		}
		hasRead := hasReceived(&member{user: v.user}, text)
		require.Equal(rt, v.inside, hasRead, "whether %s gets the chat", v.name)
		if v.isConnected() {
			reads := v.call("posts", object{"conversation": "1"}).ok()
			require.Equal(rt, s.admits(v), reads, "whether %s reads the history", v.name)
		}
	}
}

func TestNarrowingRemovesThosePresentOnlyOnRequest(t *testing.T) {
	inprocess.TestPair(t, scenario.TokensAndGuests, func(t *testing.T, a, b *inprocess.Server) {
		boss, guest := newOwner(t, a), newUser(t, unchecked(b), "gus", "")
		guest.must("join", object{"room": tea})
		boss.must("join", object{"room": tea})
		boss.must("moderate", object{"user": guest.id, "action": "role", "role": host})
		boss.must("make_room", object{"name": tea, "enter": "members"})
		time.Sleep(spread)
		require.True(t, guest.isConnected())
		require.Contains(
			t,
			boss.must("room_access", object{"room": tea}).field("readers"),
			`"reason":"present","role":"host"`,
		)

		boss.must("change_room", object{"room": tea, "removeUnadmitted": true})
		guest.session.WantClosed(client.CloseRemoved)
	})
}

func TestInvitedGuestKeepsTheRoomAsAnAccount(t *testing.T) {
	inprocess.TestPair(t, scenario.TokensAndGuests, func(t *testing.T, a, b *inprocess.Server) {
		boss := newOwner(t, a)
		boss.must("make_room", object{"name": tea, "enter": "invited"})
		guest := newUser(t, unchecked(b), "gus", boss.must("invite", object{"room": tea}).field("token"))
		guest.must("join", object{"room": tea})
		time.Sleep(spread)
		account := object{"login": "gus", "password": password, "name": "Gus", "resume": guest.session.Hello.Resume}
		r := (&user{t: t, at: unchecked(a)}).request(
			http.MethodPost,
			"/v1/account/sign_up",
			string(wire.Encode(account)),
		)
		require.True(t, r.ok(), r)
		time.Sleep(spread)

		require.True(t, guest.isConnected())
		guest.must("open_conversation", object{"room": tea})
		boss.must("set_room_role", object{"room": tea, "user": guest.id})
		guest.session.WantClosed(client.CloseRemoved)
	})
}

func TestSignUpLinkAddsAnExistingAccountToItsRooms(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		boss := newOwner(t, s)
		ann, bob := newAccount(t, unchecked(s), "ann", ""), newAccount(t, unchecked(s), "bob", "")
		boss.must("make_room", object{"name": tea, "enter": "invited"})
		made := boss.must("make_link", object{"kind": "invite", "rooms": []string{tea}, "uses": 2})
		link := object{"link": made.field("secret")}

		require.JSONEq(t, `["tea"]`, ann.must("accept_link", link).field("rooms"))
		ann.must("open_conversation", object{"room": tea})
		require.JSONEq(t, `[]`, ann.must("accept_link", link).field("rooms"), "she has it")
		time.Sleep(time.Second)
		boss.must("set_room_role", object{"room": tea, "user": ann.id})
		require.JSONEq(t, `[]`, ann.must("accept_link", link).field("rooms"), "she was removed")

		bob.must("accept_link", link)
		require.Equal(t, http.StatusNotFound, boss.call("accept_link", link).Code, "it is used up")
	})
}
