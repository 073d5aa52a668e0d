package cluster

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/cluster/node"
	"hubbub/cluster/ownership"
	"hubbub/test/helpers/metricstest"
	"hubbub/test/helpers/wait"
)

func TestDirectoryEnforcesMaxClaims(t *testing.T) {
	m, err := NewMembers(MembersConfig{Name: "a", Listen: "127.0.0.1:0", Keys: [][]byte{testKey}})
	require.NoError(t, err)
	defer func() { _ = m.Close(t.Context()) }()
	d := NewDirectory(DirectoryConfig{Members: m, MaxClaims: 10})
	defer d.Close()
	for i := range 10 {
		_, err := d.Locate(t.Context(), fmt.Sprint("room", i))
		require.NoError(t, err)
	}
	_, err = d.Locate(t.Context(), "more")
	require.ErrorIs(t, err, ErrDirectoryFull, "an eleventh room")
	d.Learn(Claim{Room: "more", Owner: node.Process{Name: "b", Boot: "b"}, Epoch: 1})
	assert.Equal(t, 10, d.table.Len())
	assert.EqualValues(t, 2, d.counts.refused.Load())
}

func TestDirectoryRejectsMalformedMessages(t *testing.T) {
	nodes := newTestNet().cluster(t, 1)
	d := nodes[0].dir
	gossipDelegate{nodes[0].members}.NotifyMsg([]byte{1, 2, 3})
	wait.Until(t, "garbled gossip is counted", func() bool { return d.counts.malformed.Load() == 1 })
	gossipDelegate{nodes[0].members}.MergeRemoteState([]byte("nonsense"), true)
	assert.EqualValues(t, 2, d.counts.malformed.Load())
	require.GreaterOrEqual(t, len(metricstest.Values(t, d, "")), 8)
	for _, body := range []string{"", "{}", `{"kind":"locate"}`, `{"kind":"what","room":"a"}`, `{"kind":"succeed","room":"a"}`, `{"kind":"take","room":"a"}`} {
		_, err := d.ServeRequest(t.Context(), nodes[0].members.Self().Process, []byte(body))
		require.ErrorIs(t, err, errMalformedRequest, "%q", body)
	}
	for _, reply := range []string{"", "{}", `{"claim":{"Room":"b","Owner":"o","Boot":"b","Epoch":1}}`, `{"reason":"x"}`} {
		_, err := parseClaimResponse([]byte(reply), "a")
		assert.Error(t, err, "%q was accepted as a response", reply)
	}
}

func (t *testNode) claimCount() int {
	t.dir.mu.Lock()
	defer t.dir.mu.Unlock()
	return t.dir.table.Len()
}

// A new node joins one that knows 100,000 rooms.
func TestNewNodeLearnsAllClaims(t *testing.T) {
	const rooms = 100_000
	cluster := newTestNet()
	first := cluster.add(t, "first", nil, nil)
	var f ownership.Frame
	first.dir.mu.Lock()
	for i := range rooms {
		room := fmt.Sprintf("team-meeting-%06d", i)
		f.Add(Claim{Room: room, Owner: first.dir.self, Epoch: 1}, 0)
		first.dir.requested[room]++ // otherwise it would refute the unexpected claims
	}
	first.dir.mu.Unlock()
	first.dir.merge(f.Bytes())
	began := time.Now()
	second := cluster.add(t, "second", []*testNode{first}, nil)
	wait.Until(t, "a new node learns all rooms", func() bool { return second.claimCount() == rooms })
	assert.Len(t, second.dir.Claims(), rooms)
	t.Logf("%d rooms, %d bytes, in %v", rooms, len(first.dir.state()), time.Since(began))
	assert.LessOrEqual(t, second.dir.queue.NumQueued(), 0, "a new node must not gossip the claims it was given")
}

// Every message fits into a memberlist packet, and every claim is eventually sent.
func TestGossipMessagesFitInPacket(t *testing.T) {
	nodes := newTestNet().cluster(t, 1)
	d := nodes[0].dir
	const rooms = 500
	d.mu.Lock()
	for i := range rooms {
		owner := fmt.Sprintf("%s%d", strings.Repeat("o", i%100), i%50)
		d.learn(
			Claim{
				Room:  fmt.Sprintf("%s%d", strings.Repeat("r", i%200), i),
				Owner: node.Process{Name: owner, Boot: "b"},
				Epoch: 1,
			},
			0,
		)
	}
	d.mu.Unlock()
	sent := make(map[string]bool)
	for {
		messages := gossipDelegate{nodes[0].members}.GetBroadcasts(3, 1373)
		if len(messages) == 0 {
			break
		}
		require.Len(t, messages, 1)
		require.LessOrEqual(t, len(messages[0]), maxBroadcast)
		require.NoError(t, ownership.ReadFrame(messages[0], func(c Claim, _ time.Duration) { sent[c.Room] = true }))
	}
	assert.Len(t, sent, rooms)
}

// The parsers must neither panic nor accept incomplete requests or responses.
func FuzzClaimRequest(f *testing.F) {
	c := Claim{Room: "a", Owner: node.Process{Name: "o", Boot: "b"}, Epoch: 1}
	for _, q := range []claimRequest{{Kind: opLocate, Room: "a"}, {Kind: opTakeover, Room: "a", Lost: c}, {Kind: opHandover, Room: "a", Offer: c}} {
		body, err := json.Marshal(q)
		require.NoError(f, err)
		f.Add(body)
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		q, err := parseClaimRequest(body)
		assert.False(t, err == nil && (q.Room == "" || q.Kind == opTakeover && !q.Lost.Valid()), "%+v", q)
		c, err := parseClaimResponse(body, "a")
		assert.False(t, err == nil && !c.Valid(), "%+v", c)
	})
}
