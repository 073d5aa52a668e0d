package live

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"hubbub/room"
	"hubbub/test/helpers/wait"
)

// A snapshot of any version plus the later batches yields the current room.
func TestBatchesReproduceRoomState(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		serial := 0
		model := room.New("tea", time.UnixMilli(1), room.Config{
			Guests:  true,
			NewID:   func() string { serial++; return fmt.Sprint("p", serial) },
			NewCSRC: func() uint32 { return uint32(serial) },
		})
		known := map[string]room.Participant{} // by a client that joins midway
		version := 0
		snapshot := func() {
			known, version = map[string]room.Participant{}, model.Info().Version
			for _, p := range model.Participants() {
				known[p.ID] = p
			}
		}
		var g batch
		flush := func() {
			if len(g.events) == 0 {
				return
			}
			c := g.take()
			require.LessOrEqual(t, c.After, version, "a gap: the batch begins")
			if c.Version <= version {
				return
			}
			version = c.Version
			for _, p := range append(c.Joined, c.Updated...) {
				known[p.ID] = p
			}
			for _, e := range c.Left {
				delete(known, e.Participant.ID)
			}
		}
		now := time.UnixMilli(2)
		for range rapid.IntRange(1, 60).Draw(t, "steps") {
			var events []room.Event
			user := fmt.Sprint("u", rapid.IntRange(0, 5).Draw(t, "user"))
			p, here := model.ByUser(user)
			switch action := rapid.IntRange(0, 9).Draw(t, "action"); {
			case action == 0:
				snapshot()
			case action == 1:
				flush()
			case !here:
				_, events, _ = model.Join(now, room.JoinRequest{User: user, Name: user, Role: room.Speaker})
			case action < 5:
				events, _ = model.Leave(now, p.ID)
			default:
				_, events, _ = model.Update(now, p.ID, room.Change{Hand: new(!p.Hand)})
			}
			for _, e := range events {
				require.True(t, g.add(e), "event %d does not follow", e.Version)
			}
		}
		flush()
		require.True(t, version == model.Info().Version && len(known) == model.Len(),
			"%d participants are known at %d, want %d at %d", len(known), version, model.Len(), model.Info().Version)
		for _, p := range model.Participants() {
			require.True(t, p.Equal(known[p.ID]), "known state is %+v, want %+v", known[p.ID], p)
		}
	})
}

// An incrementally updated snapshot equals a rebuilt one.
func TestSnapshotFollowsEvents(t *testing.T) {
	rooms := newTestRooms(t)
	var people []*testClient
	for i := range 2 * smallRoom {
		people = append(people, enterTest(t, rooms, "tea", fmt.Sprint("u", i)))
	}
	tea := people[0].current().room
	for i, p := range people[1:] {
		if i%3 == 0 {
			p.Leave(t.Context(), "")
		} else {
			require.NoError(t, p.Update(t.Context(), room.Change{Hand: new(true)}, func(room.Participant) {}))
		}
	}
	tea.do(func() {
		assert.Equal(t, tea.replica.Room().Info().Version, tea.snapshot.version, "the snapshot diverged")
		followed := bytes.Clone(tea.snapshot.encode(tea.replica, textEncoder{}))
		rebuilt, err := json.Marshal(tea.replica.Room().Participants())
		require.NoError(t, err)
		assert.Equal(t, string(rebuilt), string(followed), "the snapshot")
	})
}

func TestLargeRoomsBatchEvents(t *testing.T) {
	rooms := newTestRooms(t)
	ada := enterTest(t, rooms, "tea", "ada") // does not accept batches
	bea := enterTest(t, rooms, "tea", "bea", batching)
	const people = 10 * smallRoom
	for i := range people {
		enterTest(t, rooms, "tea", fmt.Sprint("u", i))
	}
	wait.Until(t, "bea has received all joins", func() bool { return bea.lastVersion(t, 2) == 2+people })
	for i := range people {
		assert.Contains(t, strings.Join(bea.frames(), " "), fmt.Sprintf("u%d ", i))
	}
	assert.GreaterOrEqual(t, len(ada.frames()), people, "events sent to a client without batching")
	assert.False(t,
		slices.ContainsFunc(ada.frames(), func(frame string) bool { return strings.HasPrefix(frame, "changes") }),
		"a client without batching was sent a batch")
	assert.LessOrEqual(t, len(bea.frames()), people/2, "frames with join events")
	bea.Leave(t.Context(), "")
	assert.Contains(t, bea.frames()[len(bea.frames())-1], " -bea ", "the last event sent to bea")
}

func TestMuteEveryoneInLargeRoomSendsOneNotification(t *testing.T) {
	rooms := newTestRooms(t)
	ada := enterTest(t, rooms, "tea", "ada") // does not accept batches
	bea := enterTest(t, rooms, "tea", "bea", batching)
	const people = maxChanges + 10
	for i := range people {
		enterTest(t, rooms, "tea", fmt.Sprint("u", i), batching, discarding)
	}
	tea := ada.current().room
	tea.do(tea.flushAll)
	before, notified := len(ada.frames()), len(bea.frames())
	require.NoError(t,
		ada.Moderate(t.Context(), room.ModerationRequest{Action: room.MuteEveryone}, func(Person, Receipt) {}))
	version := tea.replica.Room().Info().Version
	assert.Equal(t, []string{fmt.Sprint("changed  ", version)}, ada.frames()[before:],
		"a client without batching is notified of one gap")
	wait.Until(t, "events sent to a batching client", func() bool { return len(bea.frames()) > notified })
	got := bea.frames()[notified:]
	require.Len(t, got, 1)
	assert.Len(t, strings.Fields(got[0]), len([]string{"changes", "after", "N:", "N"})+people+1,
		"a batching client is notified once")
}

// During paced fanout, no participant misses an event or gets one out of order.
func TestFanoutLeavesNoVersionGaps(t *testing.T) {
	rooms := newTestRooms(t)
	type listener struct {
		*testClient
		version int // at which they have joined
	}
	var people []listener
	joins := func(user string) {
		p := listener{testClient: newTestClient(user)}
		p.batching = true
		p.join(t, rooms, "tea", func(Joined) { p.version = rooms.find("tea").replica.Room().Info().Version })
		people = append(people, p)
	}
	joins("u")
	tea := people[0].current().room
	version := func() (now int) {
		tea.do(func() { now = tea.replica.Room().Info().Version })
		return now
	}
	orders := []room.Action{room.OpenInvites, room.CloseInvites}
	for i := range 10 * minChunkSize {
		joins(fmt.Sprint("u", i))
		switch {
		case i%7 == 0:
			people[1].Leave(t.Context(), "")
			people = append(people[:1], people[2:]...)
		case i%50 == 49:
			require.NoError(t, people[0].Moderate(t.Context(),
				room.ModerationRequest{Admin: true, Action: orders[i/50%2]}, func(Person, Receipt) {}))
		}
	}
	for _, p := range people {
		wait.Until(t, p.id+" has received all events", func() bool { return p.lastVersion(t, p.version) == version() })
	}
}

// lastVersion returns the latest version that the client received, starting from version, and fails on a gap.
func (c *testClient) lastVersion(t *testing.T, version int) int {
	t.Helper()
	for _, frame := range c.frames() {
		var now int
		words := strings.Fields(frame)
		_, err := fmt.Sscan(words[len(words)-1], &now)
		require.NoError(t, err, "%q", frame)
		after := now - 1
		if words[0] == "changes" {
			_, _ = fmt.Sscanf(frame, "changes after %d:", &after) // textEncoder writes it
		}
		require.LessOrEqual(t, after, version, "%s received the events after its known version", c.id)
		version = max(version, now)
	}
	return version
}
