package cluster

import (
	"bytes"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/tier"
	"hubbub/test/helpers/wait"
)

func TestNodeWithWrongClusterKeyIsRejected(t *testing.T) {
	t.Parallel()
	c := sharedCluster(t)
	_, all := c.fillRoom(t, 2, c.members...)

	stranger := &node{name: "stranger", address: c.local.Host(77), links: c.local.Host(77)}
	theirs := &cluster{clusterConfig: clusterConfig{nodes: 2}, key: newKey()}
	require.NoError(t, theirs.start(stranger, c.members))
	t.Cleanup(func() { _ = stranger.Kill() })
	wait.Until(t, "the foreign node has tried all nodes",
		func() bool { return strings.Contains(stranger.Log(), "failed to join cluster") })
	var v view
	wait.Success(t, "the foreign node responds", func() (err error) { v, err = stranger.view(); return err })
	assert.Equal(t, []string{"stranger"}, v.alive())
	assert.Empty(t, v.Rooms)
	assert.False(t, stranger.ready(), "a node that could not join reports ready")
	require.NoError(t, c.awaitConvergence(), "the other nodes know only each other")

	wait.Until(t, "the foreign node refuses clients, whose rooms would be separate copies", func() bool {
		_, err := stranger.try(t, client.ConnectParams{Token: token(t, "anyone", "speaker")})
		return err != nil && strings.Contains(err.Error(), "HTTP 503")
	})
	api := client.HTTP{URL: "http://" + stranger.httpAddress(), Token: token(t, "anyone", "speaker")}
	testclient.WantError(t, api.Call(wait.Context(t), "rooms", nil, nil), http.StatusServiceUnavailable)

	// Neither cluster accepts the other's signatures.
	alone := &node{name: "alone", address: c.local.Host(78), links: c.local.Host(78)}
	require.NoError(t, theirs.start(alone, nil))
	t.Cleanup(func() { _ = alone.Kill() })
	wait.Until(t, "the foreign cluster is ready", alone.ready)
	assert.False(t, resumes(t, alone, all[0].seat().Hello.Resume), "it accepts the cluster's resume token")
	hello, err := alone.try(t, client.ConnectParams{Token: token(t, "anyone", "speaker")})
	require.NoError(t, err)
	assert.False(t, resumes(t, c.members[0], hello.Resume), "the cluster accepts the foreign node's resume token")
	wantAllHeard(t, all)
	wantConsecutiveVersions(t, all)
	wantUntouched(t, all)
}

// try connects a client to a node that may reject it.
func (n *node) try(t *testing.T, params client.ConnectParams) (client.ConnectResult, error) {
	t.Helper()
	p, err := n.endpoint().Dial(wait.Context(t), t, client.Options{})
	if err != nil {
		return client.ConnectResult{}, err
	}
	defer p.Abort() // a node that drains would wait for it
	return p.Connect(wait.Context(t), params)
}

// resumes reports whether a node accepts a resume token on its own.
func resumes(t *testing.T, n *node, resume string) bool {
	t.Helper()
	_, err := n.try(t, client.ConnectParams{Resume: resume})
	return err == nil
}

// The node that saw the leave is gone when the resume token is used.
func TestNoResumeAfterLeaveAndNodeLoss(t *testing.T) {
	t.Parallel()
	c := startCluster(t, clusterConfig{nodes: 3})
	left, stayed := c.members[2].member(t, "left"), c.members[2].member(t, "stayed")
	left.MustLeave()
	for _, n := range c.members[:2] {
		wait.Until(t, n.name+" hears of it", func() bool {
			_, metrics, err := n.get("/metrics")
			return err == nil &&
				bytes.Contains(metrics, []byte(`hubbub_link_requests_total{direction="in",kind="ended",outcome="ok"}`))
		})
	}
	require.NoError(t, c.members[2].Kill())
	require.NoError(t, c.awaitConvergence())
	for _, n := range c.members[:2] {
		assert.False(t, resumes(t, n, left.Hello.Resume), "%s resumes a session that was left", n.name)
	}
	assert.True(t, resumes(t, c.members[1], stayed.Hello.Resume), "a client that had not left is rejected")
}

func TestGuestIPBanAppliesAcrossNodes(t *testing.T) {
	t.Parallel()
	c := sharedCluster(t)
	room := testclient.Unique("guests")
	host := c.members[0].endpoint().
		Connect(t, client.ConnectParams{Token: token(t, testclient.Unique("host"), "host")}).
		In(room)
	invitation, err := host.Invite(wait.Context(t), time.Hour)
	require.NoError(t, err)
	guest := func(n *node) *testclient.Person {
		t.Helper()
		return n.endpoint().Connect(t, client.ConnectParams{Token: invitation.Token, Name: "Rude"})
	}
	rude := guest(c.members[1]).In(room)
	host.MustModerate(client.Order{Participant: rude.ID(), Action: "ban"})
	rude.WantClosed(client.CloseRemoved)
	for _, n := range c.members {
		testclient.WantError(t, guest(n).TryJoin(room), 403)
	}
}

// A token that expires during a disconnect ends the grace period.
func TestTokenExpiryAppliesWhileDisconnectedAndAcrossNodes(t *testing.T) {
	t.Parallel()
	c := sharedCluster(t)
	room := testclient.Unique("away")
	witness := c.members[0].member(t, testclient.Unique("witness")).In(room)
	end := time.Now().Add(12 * time.Second) // enough to join, but less than the grace period
	short := c.members[1].endpoint().
		Connect(t, client.ConnectParams{Token: testclient.TokenUntil(t, testclient.Unique("short"), end, nil)}).
		In(room)
	other := c.members[1].member(t, testclient.Unique("other")).In(room) // whose token does not expire
	short.Abort()
	other.Abort()
	witness.WantLeft(short.ID())
	assert.Len(t, testclient.Received[client.LeftEvent](witness, "participant_left"), 1,
		"they got the same grace period as a client with a valid token")
	for _, n := range c.members {
		assert.Equal(t, client.CodeUnauthorized,
			n.endpoint().ConnectErrorCode(t, client.ConnectParams{Resume: short.Hello.Resume}), n.name)
	}
}

// A client on a flaky network completes only `connect` on successive nodes and joins on the last. Others see the same
// participant, unchanged.
func TestResumeBeforeJoinCompletes(t *testing.T) {
	t.Parallel()
	c := sharedCluster(t)
	for _, path := range [][]int{{1, 2, 0}, {1, 1, 2}, {1, 2, 1, 1, 2, 0, 2}} {
		room := testclient.Unique("room")
		witness, p := c.members[2].member(t, testclient.Unique("witness")).In(room),
			c.members[0].member(t, testclient.Unique("ada")).In(room)
		was := p.MustUpdate(client.Change{Muted: new(true)})
		for _, next := range path {
			p.Abort()
			p = c.members[next].endpoint().Connect(t, client.ConnectParams{Resume: p.Hello.Resume})
			require.True(t, p.Hello.Resumed, "along the path %v, on node %d", path, next)
		}
		assert.Equal(t, was, p.In(room).Joined.Participant, "after the path %v", path)
		witness.WantOpen()
		assert.Empty(t, testclient.Received[client.LeftEvent](witness, "participant_left"))
	}
}

func TestLoneNodeWithWrongKeyYieldsToTheReturningCluster(t *testing.T) {
	tier.All(t)
	t.Parallel()
	c := startCluster(t, clusterConfig{nodes: 2})
	for _, n := range c.members {
		require.NoError(t, n.Kill())
	}
	stranger := &node{name: "stranger", address: c.local.Host(77), links: c.local.Host(77)}
	theirs := &cluster{clusterConfig: clusterConfig{nodes: 2}, key: newKey()}
	require.NoError(t, theirs.start(stranger, c.members))
	t.Cleanup(func() { _ = stranger.Kill() })
	wait.Until(t, "it serves alone", stranger.ready)

	for _, n := range c.members {
		c.startAgain(t, n)
	}
	require.NoError(t, c.awaitConvergence())
	wait.Until(t, "it becomes unready", func() bool { return !stranger.ready() })
	_, err := stranger.try(t, client.ConnectParams{Token: token(t, "anyone", "speaker")})
	require.ErrorContains(t, err, "HTTP 503")
}
