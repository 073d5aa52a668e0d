package replica_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"hubbub/cluster/node"
	"hubbub/room"
	"hubbub/room/replica"
)

func merge(own, other replica.Snapshot) replica.Snapshot {
	return replica.Merge(own, other, 9, "merger", func(node.Process) replica.Presence { return replica.Absent })
}

// content is a state without what each merge changes, or what only the owner's side decides.
func content(t *rapid.T, s replica.Snapshot) string {
	s.Model.Version, s.Model.Merges = 0, 0
	members := make(map[string]room.MemberSnapshot)
	for _, m := range s.Model.Members {
		members[m.Participant.ID] = m
	}
	decisions := make(map[string]room.Decision)
	for _, d := range s.Model.Rules.Decisions {
		decisions[d.User+"/"+d.Origin] = d
	}
	s.Model.Members, s.Model.Rules.Decisions = nil, nil
	return encode(t, []any{s.Model, members, decisions, s.Seats})
}

// Whatever a side has done since the other one's state survives the merge, field by field.
func TestMergeWithAnEarlierStateChangesNothing(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		w := newWorld()
		play := func() replica.Snapshot {
			for range rapid.IntRange(0, 25).Draw(t, "steps") {
				w.now = w.now.Add(time.Duration(rapid.IntRange(1, 20_000).Draw(t, "ms")) * time.Millisecond)
				switch c := drawCommand(t, w.Replica); c.Kind {
				case replica.Configure, replica.Trim: // dropped
				case replica.Override:
					c.Override.Time = w.now
					_, _ = w.do(c)
				default:
					if c.Join != nil {
						c.Join.Resumes = nil // generated chains have cycles
					}
					_, _ = w.do(c)
				}
			}
			return w.Snapshot()
		}
		earlier, later := play(), play()
		require.Equal(t, content(t, later), content(t, merge(later, earlier)))
		require.Equal(t, content(t, later), content(t, merge(earlier, later)))
	})
}

// moderate acts as the user of a session with the same name.
func (w *world) moderate(t *testing.T, by, target string, action room.Action) {
	t.Helper()
	p, _ := w.BySession(by)
	about, _ := w.Room().ByUser(target)
	w.must(t, replica.Command{
		Kind: replica.Moderate, Session: by, Participant: p.ID,
		Moderation: &room.ModerationRequest{By: p.ID, Target: about.ID, Action: action, Role: room.Listener},
	})
}

func TestOnlyAHostOfTheOlderRoomRestrictsItsUsersInASecondOne(t *testing.T) {
	for _, host := range []string{"ana", "stranger"} {
		for _, action := range []room.Action{room.SetRole, room.Ban, room.Remove, room.ServerMute} {
			first := newWorld()
			first.must(t, join("ana", "ana before", process(0)))
			first.must(t, join("ben", "ben before", process(0)))
			first.must(t, replica.Command{Kind: replica.Broadcast, Broadcast: &room.BroadcastChange{
				AddKey: &room.BroadcastKey{ID: room.ListenLinkID, Secret: "secret"},
			}})
			later := first.now.Add(time.Minute)
			second := &world{Replica: replica.New("lounge", later, config), epoch: 2, now: later}
			second.must(t, join(host, host, process(1)))
			second.must(t, join("ben", "ben", process(1)))
			second.moderate(t, host, "ben", action)
			second.must(t, replica.Command{
				Kind: replica.Broadcast, Broadcast: &room.BroadcastChange{RemoveKey: room.ListenLinkID},
			})

			merged := replica.Restore(merge(first.Snapshot(), second.Snapshot()))
			assert.Empty(t, merged.Room().Broadcast().Keys)
			ben, here := merged.Room().ByUser("ben")
			if host == "ana" {
				assert.False(t, here && ben.MayPublish(), "%s: %+v", action, ben)
			} else {
				assert.Equal(t, room.Standing{}, merged.Room().StandingOf(room.JoinRequest{User: "ben"}), action)
			}
		}
	}
}

func TestRemovalHoldsAgainstAResumeOnTheOtherSide(t *testing.T) {
	for _, resumes := range [][]string{{"ben"}, nil} {
		first := newWorld()
		first.must(t, join("ana", "ana", process(0)))
		first.must(t, join("ben", "ben", process(1)))
		second := &world{Replica: first.Clone(), epoch: 2, now: first.now.Add(time.Minute)}
		first.moderate(t, "ana", "ben", room.Remove)
		again := join("ben", "ben again", process(1))
		again.Join.Resumes = resumes
		second.must(t, again)
		for _, merged := range []replica.Snapshot{
			merge(first.Snapshot(), second.Snapshot()), merge(second.Snapshot(), first.Snapshot()),
		} {
			_, here := replica.Restore(merged).Room().ByUser("ben")
			assert.Equal(t, resumes == nil, here, "a removed user may join again by choice")
		}
	}
}

func TestRoomOpenedWithoutStateNeverWins(t *testing.T) {
	for _, locked := range []bool{true, false} {
		first := newWorld()
		first.must(t, join("ana", "ana", process(0)))
		if locked {
			first.moderate(t, "ana", "", room.Lock)
		}
		second := &world{Replica: replica.New("lounge", first.now.Add(time.Minute), config), epoch: 2}
		second.now = first.now.Add(time.Minute)
		stranger := second.must(t, join("stranger", "stranger", process(1))).Participant
		second.must(t, replica.Command{Kind: replica.Broadcast, Broadcast: &room.BroadcastChange{
			AddKey: &room.BroadcastKey{ID: room.ListenLinkID, Secret: "the stranger's"},
		}})
		second.moderate(t, "stranger", "", room.Lock)
		require.Equal(t, room.Host, stranger.Role)

		merged := replica.Restore(merge(second.Snapshot(), first.Snapshot())).Room()
		ana, _ := merged.ByUser("ana")
		stranger, here := merged.ByUser("stranger")
		assert.Equal(t, room.Host, ana.Role)
		assert.True(t, here != locked && stranger.Role != room.Host, "locked %t: %+v", locked, stranger)
		assert.Empty(t, merged.Broadcast().Keys)
		assert.Equal(t, locked, merged.Info().Locked)
	}
}

func TestSubstituteHostStepsDown(t *testing.T) {
	left := newWorld()
	left.must(t, join("ana", "ana", process(0)))
	left.must(t, join("ben", "ben", process(1)))
	right := &world{Replica: left.Clone(), epoch: 2, now: left.now}
	right.must(t, replica.Command{Kind: replica.DisconnectNode, Lost: new(process(0))})
	right.now = right.now.Add(time.Hour)
	right.must(t, replica.Command{Kind: replica.Expire})
	ben, _ := right.Room().ByUser("ben")
	require.Equal(t, room.Host, ben.Role)
	cleo := right.must(t, join("cleo", "cleo", process(1))).Participant
	right.must(t, replica.Command{
		Kind: replica.Moderate, Session: "ben", Participant: ben.ID,
		Moderation: &room.ModerationRequest{By: ben.ID, Target: cleo.ID, Action: room.SetRole, Role: room.Host},
	})
	right.moderate(t, "ben", "", room.Lock) // which must not shut out the host

	merged := replica.Merge(
		right.Snapshot(),
		left.Snapshot(),
		2,
		"b",
		func(node.Process) replica.Presence { return replica.Contained },
	)
	roles := make(map[string]room.Role)
	for _, m := range merged.Model.Members {
		roles[m.Participant.User] = m.Participant.Role
	}
	assert.Equal(t, map[string]room.Role{"ana": room.Host, "ben": room.Speaker, "cleo": room.Host}, roles)
}

func TestStampsAreBounded(t *testing.T) {
	w := newWorld()
	for i := range 3000 {
		id := process(i).Name
		p := w.must(t, join(id, id, process(0))).Participant
		w.must(t, replica.Command{Kind: replica.Broadcast, Broadcast: &room.BroadcastChange{RemoveKey: id}})
		w.must(t, replica.Command{Kind: replica.Leave, Session: id, Participant: p.ID})
	}
	stamps := w.Snapshot().Stamps
	assert.Less(t, max(len(stamps.Users), len(stamps.Room)), 600)
	assert.NotNil(t, w.DepartureOf(process(2999).Name))
}

func TestMergeKeepsTheLaterPause(t *testing.T) {
	change := func(w *world, c room.BroadcastChange) {
		w.now = w.now.Add(time.Second)
		w.must(t, replica.Command{Kind: replica.Broadcast, Broadcast: &c})
	}
	for _, paused := range []bool{true, false} {
		left := newWorld()
		left.must(t, join("ana", "ana", process(0)))
		change(
			left,
			room.BroadcastChange{AddKey: &room.BroadcastKey{ID: room.ListenLinkID, Secret: "s", Paused: !paused}},
		)
		right := &world{Replica: left.Clone(), epoch: 2, now: left.now}
		change(right, room.BroadcastChange{Paused: &paused})
		for _, merged := range []replica.Snapshot{
			merge(left.Snapshot(), right.Snapshot()), merge(right.Snapshot(), left.Snapshot()),
		} {
			assert.Equal(t, paused, merged.Model.Broadcast.Keys[0].Paused)
		}
	}
}
