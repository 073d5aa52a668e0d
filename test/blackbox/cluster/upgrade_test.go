package cluster

import (
	"flag"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// release is set by `make upgrade`.
var release = flag.String(
	"release",
	"",
	"the binary of an earlier release, from which TestRollingUpgradeKeepsClients upgrades",
)

// TestRollingUpgradeKeepsClients performs a rolling upgrade from an earlier release under audio, chat and whisper traffic.
func TestRollingUpgradeKeepsClients(t *testing.T) {
	if *release == "" {
		t.Skip("no earlier release: make upgrade builds one")
	}
	// That release wants a host in the address. The parameter of the same name, a socket, goes
	// before it.
	kept := strings.Replace(database.NewPostgres(t).URL(), "@/", "@localhost/", 1)
	c := startCluster(t,
		clusterConfig{nodes: 3, redis: true, binary: *release, args: []string{"--database", kept, "--allow-guests"}})
	one, two, three := c.members[0], c.members[1], c.members[2]

	passing, inPassing := c.fillRoom(t, 3, one, two, three)
	guest := c.newPerson(t, "guest")
	guest.guest = true
	inPassing = append(inPassing, guest.withAudio().connectAndJoin(two, passing, ""))

	persistent := testclient.Unique("lasting")
	maker := one.endpoint().Member(t, "maker", testclient.Grants{"admin": true}) // v0.1.0 lets no other create rooms
	releaseHasThem := maker.ErrorCode("set_quality", map[string]any{"quality": 96}) != client.CodeMethodNotFound
	maker.MustMakeRoom(persistent, client.RoomSettings{})
	inPersistent := []*person{c.joinWithAudio(t, three, persistent, "ada"), c.joinWithAudio(t, one, persistent, "ben")}

	caller, called := two.member(t, testclient.Unique("caller")), three.connectWithAcks(t, testclient.Unique("called"))
	call := called.MustAccept(caller.MustRing(called.User(), "audio").ID)
	inCall := []*person{c.talkIn(t, two, call.Room, caller.User()), c.talkIn(t, three, call.Room, called.User())}

	for _, p := range []*testclient.Person{maker, caller, called} { // a draining node waits for clients that stay
		p.MustLeave()
	}

	groups := [][]*person{inPassing, inPersistent, inCall}
	inPassing[0].startChatting(200 * time.Millisecond)
	inPersistent[0].startChatting(200 * time.Millisecond)
	for _, all := range groups {
		wantAllHeard(t, all)
		for i, p := range all {
			p.whisperTo(all[(i+1)%len(all)], 500*time.Millisecond)
		}
	}

	var f measurements
	for _, n := range c.members {
		began := time.Now()
		c.restart(t, n)
		wantCall(t, n, three)
		wantCall(t, three, n)
		wantWhisperStored(t, three, n, n)
		wantWhisperStored(t, n, three, n)
		for _, all := range groups {
			if all[0] != inCall[0] {
				c.wantNewerFeatures(t, n, all, releaseHasThem)
			}
			wantAllHeard(t, all)
			wantSameRoster(t, all)
			f.silence(t, "upgrade: silence while a node is replaced", longestSilence(all, all, began, time.Now()),
				100*time.Millisecond)
		}
		if n == one { // now a new node owns a room with clients on old nodes
			_, all := c.fillRoom(t, 3, one, two, three)
			c.wantNewerFeatures(t, n, all, releaseHasThem)
			groups = append(groups, all)
		}
	}
	f.print(t)
	stopSending(slices.Concat(groups...)...)
	wantSameChat(t, inPassing...)
	wantSameChat(t, groups[3]...)
	wantPosts(t, inPersistent[0], inPersistent[1])
	for _, all := range groups[:3] {
		wantAllWhispers(t, all...)
		for _, p := range all {
			assert.NotEmpty(t, p.moved(), "%s has stayed on a node that was replaced", p.user)
		}
		wantMovedOnRequest(t, all)
	}
}

// wantNewerFeatures has a host on an upgraded node use features that the first release lacks. Other clients are
// unaffected. If the owner node runs a release without them, the host gets an error.
func (c *cluster) wantNewerFeatures(t *testing.T, n *node, all []*person, releaseHasThem bool) {
	t.Helper()
	ctx := wait.Context(t)
	host := c.newPerson(t, "host").withAudio().connectAndJoin(n, all[0].room, "host")
	inside := append(slices.Clone(all), host)
	wantAllHeard(t, inside)
	wantSameRoster(t, inside)

	isNew := releaseHasThem || c.owner(t, host.room).binary == serverBinary
	lasts := strings.HasPrefix(host.room, "lasting")
	want := func(what string, works bool, err error) {
		t.Helper()
		if works {
			assert.NoError(t, err, what)
		} else {
			testclient.WantError(t, err, 503)
			assert.ErrorContains(t, err, "older release", what)
		}
	}
	want("quality", isNew || lasts, host.seat().SetQuality(ctx, 96))
	robot := n.endpoint().HTTPClient(testclient.Token(t, "robot", testclient.Grants{"admin": true}))
	want("a word from outside", isNew || lasts,
		robot.Call(ctx, "chat", map[string]any{"room": host.room, "text": "hello from " + n.name}, nil))
	want("an order from outside", isNew,
		robot.Call(ctx, "moderate", map[string]any{"room": host.room, "user": host.user, "action": "mute"}, nil))
	_, err := host.seat().InspectRoom(ctx, "")
	require.NoError(t, err)
	_, err = host.seat().Move(ctx, client.MoveParams{Room: testclient.Unique("elsewhere")})
	require.NoError(t, err)
	media, _ := testclient.Device(t, c.engine, client.MediaConfig{Slots: 1})
	aside, err := media.Aside(ctx, host.seat().Client, all[0].user)
	if assert.NoError(t, err) {
		assert.NoError(t, host.seat().LeaveAside(ctx, aside.ID))
	}

	sent := host.seat().MustChat("bye from " + n.name)
	for _, p := range all {
		wait.Until(t, p.user+" reads what is said on "+n.name, func() bool { return p.chat.wasNotified(sent.ID) })
	}
	wantAllHeard(t, all)
	host.leave()
}

// wantCall places a call between users on two nodes.
func wantCall(t *testing.T, from, to *node) {
	t.Helper()
	caller, called := from.member(t, testclient.Unique("caller")), to.member(t, testclient.Unique("called"))
	call := caller.MustRing(called.User(), "audio")
	called.WantCall(call.ID, "ringing")
	called.MustAccept(call.ID)
	caller.WantCall(call.ID, "ringing", "accepted")
	caller.MustHangUp(call.ID)
	called.WantCall(call.ID, "ringing", "accepted", "ended")
	caller.MustLeave()
	called.MustLeave()
}

// wantWhisperStored checks that a stored whisper reaches a user who reconnects on a third node.
func wantWhisperStored(t *testing.T, from, before, after *node) {
	t.Helper()
	away := before.member(t, testclient.Unique("away"))
	away.MustLeave()
	writer := from.member(t, testclient.Unique("writer"))
	require.Equal(t, "stored", writer.MustWhisper(away.User(), "for later"))
	writer.MustLeave()
	back := after.member(t, away.User())
	back.WantWhispers("for later")
	back.MustLeave()
}

// wantPosts checks that a persistent room has every acknowledged message exactly once.
func wantPosts(t *testing.T, writer, reader *person) {
	t.Helper()
	kept := make(map[string]int)
	for _, m := range reader.history(t) {
		kept[m.Text]++
	}
	require.NotEmpty(t, writer.sentMessages)
	for _, a := range writer.sentMessages {
		assert.Equal(t, 1, kept[a.text], "%q in the room", a.text)
	}
}
