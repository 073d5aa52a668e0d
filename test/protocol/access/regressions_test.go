package access

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

// These tests pin down sequences that TestRandomModeration reaches only with some seeds.

func TestBannedModeratorHasNoWayIntoTheRoom(t *testing.T) {
	testWorld(t, situation{kind: moderator, role: speaker}, func(w *world) {
		bearer := func(token string) *user { return &user{t: w.t, at: w.at, token: token} }
		key := bearer(w.must(w.actor, "create_stream_key", `"room":"tea","name":"OBS"`).field("token"))
		link := bearer(w.must(w.actor, "set_listen_link", `"room":"tea","enabled":true`).field("listenToken"))
		assert.True(w.t, admitsStream(key, "whip") && admitsStream(link, "whep"))

		w.must(w.boss, "set_room_role", `"room":"tea","user":"$actor","role":"banned"`)
		w.at.Settle()
		assert.False(w.t, admitsStream(key, "whip"))
		assert.False(w.t, admitsStream(link, "whep"))
		assert.False(w.t, w.actor.call("mute_everyone", object{"room": tea}).ok())
	})
}

func TestGroupsHostRoleIsSuspendedWithItsIssuer(t *testing.T) {
	testWorld(t, situation{kind: account, role: host}, func(w *world) {
		const appoint = `"room":"tea","group":"$team","role":"host"`
		friend := newTokenUser(w.t, w.at, "friend", nil)
		hosts := func() bool { return friend.call("room_people", object{"room": tea}).ok() }
		timeOut := func(d time.Duration) {
			w.boss.must("timeout", object{"user": w.actor.id, "duration": d.Milliseconds()})
		}
		w.must(w.boss, "change_group", `"group":"$team","add":["friend"]`)
		w.must(w.actor, "set_room_group", appoint)
		w.must(friend, "set_room_group", appoint) // does not detach the role from its issuer

		timeOut(time.Hour)
		assert.False(w.t, hosts())
		timeOut(0)
		assert.True(w.t, hosts())

		timeOut(time.Hour)
		w.must(w.boss, "set_room_group", appoint)
		assert.True(w.t, hosts(), "a moderator has assigned it again")
	})
}

func TestHostCannotLiftTheDemotionOfAnAbsentUser(t *testing.T) {
	testWorld(t, situation{kind: account, role: host}, func(w *world) {
		w.must(w.boss, "set_room_role", `"room":"tea","user":"$member","role":"listener"`)
		w.must(w.actor, "set_room_role", `"room":"tea","user":"$member","role":"speaker"`) // that was an invitation

		w.must(w.boss, "change_room", `"room":"tea","enter":"link"`)
		w.must(w.boss, "set_room_role", `"room":"tea","user":"third","role":"listener"`)
		for _, role := range []any{nil, speaker, host} {
			assert.Equal(
				w.t,
				403,
				w.actor.call("set_room_role", object{"room": tea, "user": "third", "role": role}).Code,
			)
		}
	})
}
