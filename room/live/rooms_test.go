package live

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/cluster"
	"hubbub/cluster/node"
	"hubbub/internal/quota"
	"hubbub/internal/task"
	"hubbub/room"
	"hubbub/sfu"
	"hubbub/test/helpers/wait"
)

// textEncoder encodes frames as readable text.
type textEncoder struct{}

func (textEncoder) Event(e room.Event) []byte {
	return fmt.Appendf(nil, "%s %s %d", e.Kind, e.Participant.User, e.Version)
}
func (textEncoder) Message(m room.Message) []byte { return fmt.Appendf(nil, "message %s", m.Text) }
func (textEncoder) Slots(slots []sfu.Slot) []byte { return fmt.Appendf(nil, "slots %v", slots) }
func (textEncoder) Changes(c Changes) []byte {
	b := fmt.Appendf(nil, "changes after %d:", c.After)
	for _, p := range c.Joined {
		b = fmt.Appendf(b, " +%s", p.User)
	}
	for _, p := range c.Updated {
		b = fmt.Appendf(b, " %s", p.User)
	}
	for _, e := range c.Left {
		b = fmt.Appendf(b, " -%s", e.Participant.User)
	}
	return fmt.Appendf(b, " %d", c.Version)
}
func (textEncoder) Participant(p room.Participant) []byte {
	b, _ := json.Marshal(p)
	return b
}
func (textEncoder) Room(to []byte, _ room.Info, participants [][]byte) []byte {
	return fmt.Appendf(to, "[%s]", bytes.Join(participants, []byte(",")))
}
func (textEncoder) Layers(l sfu.Layers) []byte {
	return fmt.Appendf(nil, "%s %v", l.Source, l.Wanted.Indexes())
}
func (textEncoder) BitrateExceeded(most int) []byte { return fmt.Appendf(nil, "thinned to %d", most) }
func (textEncoder) EncodeError(err error) []byte    { return fmt.Appendf(nil, "%q", err) }

// newTestRooms creates the Rooms of a standalone node, closed when the test ends.
func newTestRooms(t testing.TB) *Rooms {
	t.Helper()
	return newRoomsOf(t, cluster.Standalone(node.Process{Name: "test", Boot: "1"}), openMedia(t))
}

func openMedia(t testing.TB) *sfu.SFU {
	t.Helper()
	media, err := sfu.New(sfu.Config{MediaIPs: []netip.Addr{netip.MustParseAddr("127.0.0.1")}, Workers: 1, Slots: 2})
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, media.Close()) })
	return media
}

func newRoomsOf(t testing.TB, nodes *cluster.Nodes, media *sfu.SFU) *Rooms {
	t.Helper()
	return newRoomsWith(t.Context(), t, Config{Nodes: nodes, SFU: media, Grace: time.Minute, Encoder: textEncoder{}})
}

// newRoomsWith completes a configuration. The Rooms run until ctx ends.
func newRoomsWith(ctx context.Context, t testing.TB, cfg Config) *Rooms {
	t.Helper()
	log := slog.New(slog.DiscardHandler)
	guard := task.NewGuard(log, prometheus.NewCounter(prometheus.CounterOpts{Name: "panics"}))
	tasks := task.NewGroup(guard)
	cfg.Slots, cfg.Guests, cfg.Tasks, cfg.Guard, cfg.Log = 2, true, tasks, guard, log
	rooms := New(ctx, cfg)
	t.Cleanup(func() {
		tasks.Wait()
		rooms.Close()
	})
	return rooms
}

// testClient is a connected session of a user with the same id and name.
type testClient struct {
	*Seat
	id      string
	network netip.Prefix
	// batching is the result of AcceptsBatches.
	batching bool
	discards bool // drops notifications

	mu       sync.Mutex
	received []string
}

func newTestClient(id string) *testClient {
	c := &testClient{id: id}
	c.Seat = NewSeat(id, c, Origin{})
	return c
}

func (c *testClient) QuotaKey() quota.Key               { return quota.Key{Network: c.network, User: c.id} }
func (c *testClient) Connected() bool                   { return true }
func (c *testClient) AcceptsBatches() bool              { return c.batching }
func (c *testClient) Replaced()                         {}
func (c *testClient) Removed()                          {}
func (c *testClient) LeftRoom(string, room.LeaveReason) {}
func (c *testClient) Ended()                            {}
func (c *testClient) Notify(frame []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.discards {
		c.received = append(c.received, string(frame))
	}
}

// frames returns the frames sent to the client.
func (c *testClient) frames() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.received)
}

// join joins a room as a guest, without media.
func (c *testClient) join(t testing.TB, rooms *Rooms, name string, reply func(Joined)) {
	t.Helper()
	who := room.JoinRequest{User: c.id, Name: c.id, Role: room.Speaker}
	_, err := rooms.Join(t.Context(), c.Seat, name, JoinRequest{Who: who, Reply: reply})
	require.NoError(t, err)
}

// enterTest creates a client, applies changes to it and joins a room.
func enterTest(t testing.TB, rooms *Rooms, name, id string, changes ...func(*testClient)) *testClient {
	t.Helper()
	c := newTestClient(id)
	for _, change := range changes {
		change(c)
	}
	c.join(t, rooms, name, func(Joined) {})
	return c
}

func batching(c *testClient)   { c.batching = true }
func discarding(c *testClient) { c.discards = true }

func from(network netip.Prefix) func(*testClient) { return func(c *testClient) { c.network = network } }

func TestSlotChangeDoesNotOvertakeRejoinResponse(t *testing.T) {
	rooms := newTestRooms(t)
	ada := enterTest(t, rooms, "tea", "ada")
	m := ada.current()
	feed := &slotFeed{encoder: textEncoder{}, seat: ada.Seat}
	m.room.do(func() { m.slots = feed })
	ada.join(t, rooms, "tea", func(Joined) {
		feed.changed([]sfu.Slot{{Mid: "1"}}) // the response is built but not queued yet
		ada.Notify([]byte("answer"))
	})
	got := ada.frames()
	assert.True(t, len(got) == 2 && got[0] == "answer" && strings.HasPrefix(got[1], "slots"),
		"the frames are %q, want the response and then the slots", got)
}

func TestRepeatedMigrationLeaksNoRooms(t *testing.T) {
	rooms := newTestRooms(t)
	who := newTestClient("ada")
	who.MarkMigrating()
	for _, name := range []string{"tea", "coffee"} {
		r, err := rooms.open(name, who.QuotaKey())
		require.NoError(t, err)
		r.do(func() {
			m := &member{room: r, id: "p", seat: who.Seat}
			r.members["p"] = m
			r.moveAway(m)
		})
	}
	assert.Nil(t, rooms.find("tea"), "the first room remains after its participant moved")
	assert.NotNil(t, rooms.find("coffee"), "the second room ended while its participant has media")
	who.StopDraining()
	assert.Zero(t, rooms.Len())
}

func TestRoomSurvivesPanic(t *testing.T) {
	rooms := newTestRooms(t)
	ada := enterTest(t, rooms, "tea", "ada")
	bea := enterTest(t, rooms, "tea", "bea")
	require.False(t, rooms.cfg.Guard.Run(func() {
		_ = ada.SendChat(t.Context(), "one", "", false, func(Posted) { panic("the trap of this test") })
	}), "there was no panic")
	assert.Equal(t, 2, bea.say(t, "two"), "the next sequence number")
	assert.Len(t, rooms.Seats("tea"), 2, "in the room")
	changed := func(frame string) bool { return strings.HasPrefix(frame, string(room.Changed)) }
	wait.Until(t, "she is notified", func() bool { return slices.ContainsFunc(bea.frames(), changed) })
	ada.Leave(t.Context(), "")
	bea.Leave(t.Context(), "")
	assert.Zero(t, rooms.Len(), "the room remains after everyone left")
}

func TestRoomQuotaPerNetwork(t *testing.T) {
	rooms := newTestRooms(t)
	open := func(network netip.Prefix) (n int) {
		for rooms.permits.Acquire(quota.Key{Network: network}, 1) {
			n++
		}
		return n
	}
	assert.Equal(t, maxRooms/2, open(netip.MustParsePrefix("192.0.2.1/32")), "rooms of one address")
	assert.Equal(t, maxRooms/4, open(netip.MustParsePrefix("192.0.2.2/32")), "rooms of the next address")
	_, err := rooms.open("tea", quota.Key{Network: netip.MustParsePrefix("192.0.2.1/32")})
	require.Error(t, err, "an address can open a room beyond its quota")
	other := enterTest(t, rooms, "tea", "ada", from(netip.MustParsePrefix("192.0.2.3/32")))
	before := rooms.permits.Used()
	other.Leave(t.Context(), "")
	assert.Equal(t, before-1, rooms.permits.Used(), "an ended room still counts against the quota")
}

func TestJoinResponseIsEncodedOncePerVersion(t *testing.T) {
	rooms := newTestRooms(t)
	ada := enterTest(t, rooms, "tea", "ada")
	tea := ada.current().room
	encoded := func() (b []byte) {
		tea.do(func() { b = tea.snapshot.encode(tea.replica, textEncoder{}) })
		return b
	}
	first := encoded()
	assert.Same(t, &first[0], &encoded()[0], "the same version was encoded again")
	enterTest(t, rooms, "tea", "bea")
	assert.Equal(t, 2, strings.Count(string(encoded()), `"CSRC"`), "after another participant joined")
}

func TestMayHaveParticipant(t *testing.T) {
	inRoom, idle := &Seat{member: &member{}}, &Seat{}
	assert.True(t, inRoom.MayHaveParticipant(), "in a room")
	assert.False(t, idle.MayHaveParticipant(), "in no room")
	assert.True(t, (&Seat{origin: Origin{Seat: inRoom}}).MayHaveParticipant(), "resumes a session in a room")
	assert.False(t, (&Seat{origin: Origin{Seat: idle}}).MayHaveParticipant(), "resumes a session in no room")
	assert.True(t, (&Seat{origin: Origin{Sessions: []string{"x"}}}).MayHaveParticipant(),
		"resumes a session of another node")
	assert.True(t, (&Seat{origin: Origin{Sessions: []string{"x", "y"}}}).Resumes(&Seat{session: "y"}),
		"returns through another node")
}

func TestBitrateExceededIsNotified(t *testing.T) {
	t.Parallel()
	ana := newTestClient("ana")
	feed := &slotFeed{encoder: textEncoder{}, held: true}
	feed.exceeded(16) // nobody has joined yet
	feed.release(ana.Seat)
	feed.exceeded(16)
	require.Equal(t, []string{"thinned to 16"}, ana.frames())
}

func TestWantedLayersAreRepeatedToAResumedSession(t *testing.T) {
	t.Parallel()
	before, after := newTestClient("ana"), newTestClient("ana")
	feed := &slotFeed{encoder: textEncoder{}, held: true}
	feed.release(before.Seat)
	feed.layersChanged(sfu.Layers{Source: sfu.Camera, Wanted: 0b100})
	feed.layersChanged(sfu.Layers{Source: sfu.Screen})
	feed.hold()
	feed.layersChanged(sfu.Layers{Source: sfu.Camera, Wanted: 0b011})
	feed.release(after.Seat)
	require.Equal(t, []string{"camera [2]", "screen []"}, before.frames())
	require.Equal(t, []string{"screen []", "camera [0 1]"}, after.frames())
}
