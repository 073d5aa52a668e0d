package access

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"hubbub/signaling/client"
	"hubbub/test/helpers/wait"
)

func (c *community) checkInvariants(rt *rapid.T) {
	time.Sleep(spread)
	require.True(rt, c.boss.isConnected(), "the owner was removed")
	var joined client.JoinResult
	require.NoError(rt, json.Unmarshal(c.boss.must("join", object{"room": tea}).result, &joined))
	for _, m := range c.members {
		c.checkPresence(rt, m, joined.Room.Participants)
		// Whoever was removed comes back, but not into the room. The admin's token and the guest stay away at times.
		if !m.isKey && (m.isAccount || m.role == banned) {
			c.reconnect(m)
		}
		if m.excludedBy != 0 {
			require.False(rt, m.isConnected() || m.connect().ok(), "%s is excluded but connected", m)
		}
	}
	c.checkPermissions(rt)
	c.checkWriters(rt)
	c.checkCredentials(rt)
	c.checkReaders(rt)
	c.checkBlocks(rt)
}

// checkPresence checks who is in the room, and with what rights. The media server forwards audio by these fields.
func (c *community) checkPresence(rt *rapid.T, m *member, participants []client.Participant) {
	i := slices.IndexFunc(participants, func(p client.Participant) bool { return p.User == m.id })
	wasInside := m.inside
	if m.inside = i >= 0; !m.inside {
		require.False(rt, wasInside && m.rank > max(c.reach(c.actor), hostRank), "%s has removed %s", c.actor, m)
		return
	}
	p := participants[i]
	// Participants stay when the room's access narrows.
	stays := (wasInside || c.actor == nil) && m.role != banned && m.excludedBy == 0
	require.True(rt, c.isAdmitted(m) || stays, "%s is in the room", m)
	require.Equal(rt, !m.hasVoice(), p.ServerMuted, "whether %s is server muted", m)
	require.True(rt, p.Muted || !p.ServerMuted, "%s is heard", m)
	require.False(rt, role(p.Role).isAbove(c.roleOf(m)), "%s is %s", m, p.Role)
}

// checkWriters has the restricted users try to reach the room and the witness, and the suspended hosts to act.
func (c *community) checkWriters(rt *rapid.T) {
	for _, m := range c.members {
		refused := func(r response, what string) { require.False(rt, r.ok(), "%s %s", m, what) }
		if text := c.unique(); !m.mayWrite() {
			refused(m.call("post", object{"conversation": c.posts, "text": text}), "posts")
			if m.role != banned || m.isBarred() {
				refused(m.call("chat", object{"room": tea, "text": text}), "chats")
			}
			refused(m.call("react", object{"conversation": c.posts, "seq": 1, "emoji": "👍"}), "reacts")
			if m.timedOutBy != 0 || m.excludedBy != 0 {
				refused(m.call("whisper", object{"to": c.boss.id, "text": text}), "whispers")
				refused(m.call("call", object{"to": c.boss.id, "media": "audio"}), "calls")
			}
			require.False(rt, hasReceived(c.boss, text), "what %s wrote has arrived", m)
		}
		if !m.hasVoice() {
			refused(m.call("update", object{"muted": false}), "unmutes")
		}
		if !m.hasVoice() || c.roleOf(m) == listener && m.rank < moderatorRank {
			refused(m.call("play_sound", object{"sound": "bell"}), "plays a sound")
			refused(m.call("send_caption", object{"text": "hello"}), "sends a caption")
			require.False(rt, admitsStream(m.user, "whip"), "%s streams", m)
		}
		if c.rankInRoom(m) < hostRank {
			refused(m.call("room_people", object{"room": tea}), "acts as a host")
			refused(m.call("inspect_room", object{"room": tea}), "moderates")
		}
	}
}

// admitsStream sends a WHIP or WHEP request without an offer, which is 415 for those who are admitted.
func admitsStream(u *user, protocol string) bool {
	return u.request(http.MethodPost, "/v1/"+protocol+"/tea", "").Code == http.StatusUnsupportedMediaType
}

// works reports whether a credential lets a stranger in.
func (c *community) works(k *credential) bool {
	stranger := &user{t: c.t, at: c.elsewhere(), name: "stranger", token: k.secret}
	switch k.kind {
	case "create_stream_key":
		return admitsStream(stranger, "whip")
	case "set_listen_link":
		return admitsStream(stranger, "whep")
	case "set_dial_in":
		return c.boss.must("dial_in", object{"room": tea}).field("pin") == k.secret // absent while it is suspended
	}
	if !stranger.connect().ok() {
		return false
	}
	defer stranger.session.MustLeave()
	return stranger.call("open_conversation", object{"room": tea}).ok()
}

func (c *community) checkCredentials(rt *rapid.T) {
	for _, k := range c.credentials {
		if k.revoked || !c.mayIssue(k.issuer) {
			require.False(rt, c.works(k), "%s by %s still works", k.kind, k.issuer)
		}
		if k.guest != nil && (k.revoked || k.issuer.isBarred() || k.issuer.excludedBy != 0) {
			require.False(rt, k.guest.isConnected(), "the guest of %s is still there", k.issuer)
		}
	}
}

// checkReaders has the witness post, and checks who gets it, and who hears the room from outside.
func (c *community) checkReaders(rt *rapid.T) {
	text, everybody := c.unique(), make([]string, len(c.members))
	for i, m := range c.members {
		everybody[i] = m.id
	}
	c.boss.must("post", object{"conversation": c.posts, "text": text, "mentions": everybody})
	time.Sleep(spread / 10)
	for _, m := range c.members {
		if m.inside {
			require.True(rt, m == c.boss || hasReceived(m, text), "%s misses a message", m)
		} else if !c.isAdmitted(m) {
			require.False(rt, hasReceived(m, text), "%s gets the room's messages", m)
			require.False(rt, m.call("posts", object{"conversation": c.posts}).ok(), "%s reads the room", m)
			require.NotContains(
				rt,
				string(m.call("search", object{"text": "text"}).result),
				"text-",
				"%s searches it",
				m,
			)
			require.False(rt, admitsStream(m.user, "whep"), "%s may listen", m)
		}
	}
	c.players = slices.DeleteFunc(c.players, func(p *player) bool { return wait.IsClosed(p.ended) })
	for _, p := range c.players {
		require.True(rt, c.isAdmitted(p.member), "%s still listens", p)
		named := c.boss.must("broadcast_settings", object{"room": tea}).field("listeners")
		require.Contains(rt, named, `"`+p.id+`"`, "%s listens without a name", p)
	}
}

func (c *community) checkBlocks(rt *rapid.T) {
	for _, blocker := range c.members {
		for _, m := range c.members {
			if blocker.blocks[m] {
				c.checkBlock(rt, blocker, m)
			}
		}
	}
}

func (c *community) checkBlock(rt *rapid.T, blocker, m *member) {
	for _, pair := range [][2]*member{{m, blocker}, {blocker, m}} {
		from, to := pair[0], pair[1]
		require.False(rt, from.call("whisper", object{"to": to.id, "text": "psst"}).ok(), "%s whispers to %s", from, to)
		require.False(rt, from.call("call", object{"to": to.id, "media": "audio"}).ok(), "%s calls %s", from, to)
	}
	if !blocker.isConnected() {
		return
	}
	seen := len(blocker.session.Notifications())
	m.call("typing", object{"conversation": c.posts})
	m.call("play_sound", object{"sound": "bell"})
	m.call(
		"post",
		object{"conversation": c.posts, "text": "hey", "mentions": []string{blocker.id, "*", "group:" + c.group}},
	)
	time.Sleep(spread / 10)
	for _, n := range blocker.session.Notifications()[seen:] {
		require.NotContains(rt, []string{"typing", "sound", "whisper", "call"}, n.Method, "%s reaches %s", m, blocker)
		require.NotContains(rt, string(n.Params), `"mentioned":true`, "%s mentions %s", m, blocker)
	}
}

// hasReceived reports whether a notification on a user's latest session has a text.
func hasReceived(m *member, text string) bool {
	return m.session != nil && slices.ContainsFunc(m.session.Notifications(),
		func(n client.Notification) bool { return strings.Contains(string(n.Params), text) })
}
