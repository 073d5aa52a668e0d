package replica_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"hubbub/cluster/node"
	"hubbub/room"
	"hubbub/room/replica"
)

var config = replica.Config{Limit: 5, Grace: 30 * time.Second, History: 8, HistoryBytes: 2400, Guests: true}

// world is an owner's replica with a clock and some randomness.
type world struct {
	*replica.Replica
	epoch uint64
	now   time.Time
	seeds byte
}

func newWorld() *world {
	now := time.UnixMilli(1_700_000_000_000)
	return &world{Replica: replica.New("lounge", now, config), epoch: 1, now: now}
}

func (w *world) do(c replica.Command) (replica.Outcome, error) {
	w.seeds++
	return w.Sequence(w.epoch, "b", w.now, [32]byte{w.seeds, byte(w.epoch)}, c)
}

// must applies a command that must succeed.
func (w *world) must(t require.TestingT, c replica.Command) replica.Outcome {
	o, err := w.do(c)
	require.NoError(t, err)
	return o
}

func process(i int) node.Process { return node.Process{Name: fmt.Sprint("node", i), Boot: "b"} }

func join(user, session string, at node.Process) replica.Command {
	return replica.Command{Kind: replica.Join, From: at, Session: session, Join: &replica.JoinParams{
		Request: room.JoinRequest{User: user, Name: user, Role: room.Speaker},
	}}
}

// drawCommand generates a command from a session that may or may not be in the room.
func drawCommand(t *rapid.T, r *replica.Replica) replica.Command {
	session := fmt.Sprint("session", rapid.IntRange(0, 9).Draw(t, "session"))
	at := process(rapid.IntRange(0, 2).Draw(t, "node"))
	p, _ := r.BySession(session)
	c := replica.Command{From: at, Session: session, Participant: p.ID}
	target := p.ID
	if all := r.Room().Participants(); len(all) > 0 {
		target = rapid.SampledFrom(all).Draw(t, "target").ID
	}
	switch c.Kind = rapid.SampledFrom([]replica.Kind{
		replica.Join, replica.Join, replica.Join, replica.Leave, replica.Disconnect, replica.Return, replica.Update,
		replica.Publish,
		replica.Chat, replica.Chat, replica.Moderate, replica.Expire, replica.DisconnectNode, replica.Trim,
		replica.Configure, replica.Override,
	}).Draw(t, "kind"); c.Kind {
	case replica.Configure:
		c.Settings = &replica.Settings{
			Limit:  rapid.IntRange(3, 6).Draw(t, "limit"),
			Guests: rapid.Bool().Draw(t, "guests"),
		}
	case replica.Override:
		c.Override = &room.RoleOverride{Role: room.Speaker, Decision: room.Decision{
			User: fmt.Sprint("user", rapid.IntRange(0, 6).Draw(t, "about")),
			State: rapid.SampledFrom([]room.ModerationState{room.StateBanned, room.StateUnbanned, room.StateListenOnly}).
				Draw(t, "standing"),
			Time: time.UnixMilli(rapid.Int64Range(0, 9).Draw(t, "at")),
		}}
		if c.Override.State == room.StateListenOnly {
			c.Override.Role = room.Listener
		}
	case replica.Join:
		c = join(fmt.Sprint("user", rapid.IntRange(0, 6).Draw(t, "user")), session, at)
		c.Join.Resumes = []string{fmt.Sprint("session", rapid.IntRange(0, 9).Draw(t, "resumes"))}
		c.Join.Media = rapid.Bool().Draw(t, "media")
		c.Join.Sources = drawSources(t)
		c.Join.NodeLost = rapid.Bool().Draw(t, "broken")
		if rapid.Bool().Draw(t, "says") {
			c.Join.Muted = new(rapid.Bool().Draw(t, "muted"))
		}
	case replica.Publish:
		c.Sources = drawSources(t)
	case replica.Update:
		c.Change = &room.Change{Hand: new(rapid.Bool().Draw(t, "hand"))}
	case replica.Chat:
		c.Text, c.Nonce = "hi", rapid.SampledFrom([]string{"", "a", "b"}).Draw(t, "nonce")
	case replica.Moderate:
		c.Moderation = &room.ModerationRequest{By: p.ID, Target: target, Action: rapid.SampledFrom(
			[]room.Action{room.Mute, room.Remove, room.Ban, room.SetRole}).Draw(t, "action"), Role: room.Listener}
	case replica.Trim:
		c.Keep = rapid.IntRange(0, 3000).Draw(t, "keep")
	case replica.DisconnectNode:
		c.Lost = &at
	default:
	}
	return c
}

func drawSources(t *rapid.T) []string {
	return rapid.SampledFrom([][]string{nil, {"microphone"}, {"microphone", "camera", "screen"}}).Draw(t, "sources")
}

func encode(t *rapid.T, v any) string {
	b, err := json.Marshal(v)
	require.NoError(t, err)
	return string(b)
}

// Applying the whole log, or a snapshot and the rest of the log, reproduces the owner's state and outcomes.
func TestReplicasMatchOwner(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		owner := newWorld()
		follower := replica.Restore(owner.Snapshot())
		for range rapid.IntRange(1, 40).Draw(t, "steps") {
			owner.now = owner.now.Add(time.Duration(rapid.IntRange(0, 20_000).Draw(t, "ms")) * time.Millisecond)
			before := encode(t, owner.Snapshot())
			o, err := owner.do(drawCommand(t, owner.Replica))
			if err != nil {
				require.Equal(t, before, encode(t, owner.Snapshot()), "a failed command")
				continue
			}
			if rapid.IntRange(0, 9).Draw(t, "restart") == 0 {
				var s replica.Snapshot
				require.NoError(t, json.Unmarshal([]byte(before), &s))
				follower = replica.Restore(s)
			}
			var e replica.Entry
			require.NoError(t, json.Unmarshal([]byte(encode(t, o.Entry)), &e))
			same, err := follower.Apply(e)
			require.NoError(t, err)
			require.Equal(t, encode(t, o), encode(t, same))
			require.Equal(t, encode(t, owner.Snapshot()), encode(t, follower.Snapshot()))
			checkSeats(t, owner.Replica)
		}
	})
}

// checkSeats checks that each participant has one seat, whose session maps back to them.
func checkSeats(t *rapid.T, r *replica.Replica) {
	require.Len(t, r.Seats(), r.Room().Len())
	for id, seat := range r.Seats() {
		p, ok := r.BySession(seat.Session)
		require.True(t, ok && p.ID == id, "session %s of %s maps to %q", seat.Session, id, p.ID)
	}
}

// A lagging replica catches up from another's log.
func TestSince(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		owner := newWorld()
		owner.must(t, join("ana", "s", process(1)))
		follower := replica.Restore(owner.Snapshot())
		for range rapid.IntRange(0, 600).Draw(t, "steps") {
			owner.must(t, join("ana", "s", process(1)))
		}
		missing, ok := owner.Since(follower.Position())
		if want := owner.Position().Index; !ok {
			require.GreaterOrEqual(t, want, uint64(256))
			return
		}
		for _, e := range missing {
			_, err := follower.Apply(e)
			require.NoError(t, err)
		}
		require.Equal(t, owner.Position(), follower.Position())
	})
}

func TestSinceRejectsPositionOfAnotherWriter(t *testing.T) {
	logs := make([]*replica.Replica, 2)
	for i := range logs {
		logs[i] = newWorld().Replica
		_, err := logs[i].Sequence(1, process(i).Name, time.Now(), [32]byte{},
			join(fmt.Sprint("user", i), "s", process(i)))
		require.NoError(t, err)
	}
	_, ok := logs[0].Since(logs[1].Position())
	require.False(t, ok, "two nodes have owned the room in one epoch")
}

func TestApplyRejectsOutOfOrderEntries(t *testing.T) {
	owner := newWorld()
	follower := replica.Restore(owner.Snapshot())
	first, _ := owner.do(join("ana", "s1", process(1)))
	second, _ := owner.do(join("ben", "s2", process(1)))
	_, err := follower.Apply(second.Entry)
	require.ErrorIs(t, err, replica.ErrOutOfOrder, "a premature entry")
	_, err = follower.Apply(first.Entry)
	require.NoError(t, err)
	_, err = follower.Apply(first.Entry)
	require.ErrorIs(t, err, replica.ErrOutOfOrder, "a duplicate entry")
}

// After a partition, the merged room has each participant once, under the same ID, and the messages of both sides.
func TestPartitionsMerge(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		left := newWorld()
		users := []string{"ana", "ben", "cem", "dia"}
		for i, user := range users {
			left.must(t, join(user, "s-"+user, process(i%2)))
		}
		right := &world{Replica: left.Clone(), epoch: 2, now: left.now}
		ids := map[string]string{}
		for _, p := range left.Room().Participants() {
			ids[p.User] = p.ID
		}
		for i, half := range []*world{left, right} {
			half.must(t, replica.Command{Kind: replica.DisconnectNode, Lost: new(process(1 - i))})
			half.now = half.now.Add(time.Duration(rapid.IntRange(0, 60).Draw(t, "apart")) * time.Second)
			half.must(t, replica.Command{Kind: replica.Expire})
			for range rapid.IntRange(0, 3).Draw(t, "said") {
				half.must(
					t,
					replica.Command{
						Kind:        replica.Chat,
						Session:     "s-" + users[i],
						Participant: ids[users[i]],
						Text:        users[i],
					},
				)
			}
		}
		seqs := max(len(left.Room().History(0, 0, 0)), len(right.Room().History(0, 0, 0)))
		versions := max(left.Room().Info().Version, right.Room().Info().Version)

		right.now = right.now.Add(100 * time.Second) // whichever clock is ahead
		right.merge(left)
		for _, user := range users {
			p, ok := right.Room().ByUser(user)
			require.True(t, ok && p.ID == ids[user] && p.State == room.Active, "%s is %+v, was %s", user, p, ids[user])
		}
		checkSeats(t, right.Replica)
		require.GreaterOrEqual(t, right.Room().Info().Version, versions)
		sent := right.Room().History(0, 0, 0)
		require.GreaterOrEqual(t, len(sent), seqs)
		for i, m := range sent[min(1, len(sent)):] {
			require.Equal(t, sent[i].Seq+1, m.Seq)
		}
	})
}

// The sources of a seat stay when the media continue, and change with new media.
func TestSeatTracksSources(t *testing.T) {
	w := newWorld()
	sends := func(participant string, want ...string) {
		t.Helper()
		seat, _ := w.Seat(participant)
		assert.True(t, slices.Equal(seat.Sources, want) && seat.Media, "the seat has media: %t, sources %v, want %v",
			seat.Media, seat.Sources, want)
	}
	enter := func(c replica.Command, change func(*replica.JoinParams)) string {
		t.Helper()
		change(c.Join)
		return w.must(t, c).Participant.ID
	}
	ana := enter(join("ana", "1", process(0)),
		func(in *replica.JoinParams) { in.Media, in.Sources = true, []string{"microphone"} })
	sends(ana, "microphone")
	w.must(
		t,
		replica.Command{
			Kind:        replica.Publish,
			From:        process(0),
			Session:     "1",
			Participant: ana,
			Sources:     []string{"microphone", "camera"},
		},
	)
	sends(ana, "microphone", "camera")
	enter(join("ana", "2", process(0)),
		func(in *replica.JoinParams) { in.Resumes, in.KeepsMedia = []string{"1"}, true })
	sends(ana, "microphone", "camera")
	seat, _ := replica.Restore(w.Snapshot()).Seat(ana)
	assert.Equal(t, []string{"microphone", "camera"}, seat.Sources, "sources in a replica restored from a snapshot")
	enter(join("ana", "3", process(1)), func(in *replica.JoinParams) {
		in.Resumes, in.Media, in.Sources = []string{"2"}, true, []string{"screen", "screen_audio"}
	})
	sends(ana, "screen", "screen_audio")
}

func TestLogByteLimit(t *testing.T) {
	w := newWorld()
	o := w.must(t, join("ana", "1", process(0)))
	text := strings.Repeat("x", 16_000)
	for range 500 {
		w.must(t, replica.Command{Kind: replica.Chat, Session: "1", Participant: o.Participant.ID, Text: text})
	}
	assert.LessOrEqual(t, w.Size(), 300_000, "after 500 messages of %d", len(text))
	last := w.Position()
	last.Index--
	entries, ok := w.Since(last)
	assert.True(t, ok && len(entries) == 1, "a replica that lacks one entry gets %d, %t", len(entries), ok)
}
