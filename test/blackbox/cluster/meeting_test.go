package cluster

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// fillRoom joins clients with audio to a new room, round-robin across nodes, so the first node owns it.
func (c *cluster) fillRoom(t *testing.T, number int, nodes ...*node) (room string, all []*person) {
	t.Helper()
	room = testclient.Unique("room")
	for i := range number {
		all = append(all, c.joinWithAudio(t, nodes[i%len(nodes)], room, fmt.Sprintf("p%d", i+1)))
	}
	wantAllHeard(t, all)
	wantSameRoster(t, all)
	return room, all
}

// on returns the clients connected to a node.
func on(n *node, all []*person) []*person {
	return slices.DeleteFunc(slices.Clone(all), func(p *person) bool { return p.node() != n })
}

// notOn returns the clients connected to other nodes.
func notOn(n *node, all []*person) []*person {
	return slices.DeleteFunc(slices.Clone(all), func(p *person) bool { return p.node() == n })
}

// wantAllHeard waits until every participant has received new audio from every other.
func wantAllHeard(t *testing.T, all []*person) {
	t.Helper()
	began := time.Now()
	for _, p := range all {
		for _, other := range all {
			what := fmt.Sprintf("%s (%s) hears %s (%s)", p.user, p.node().name, other.user, other.node().name)
			wait.Until(t, what, func() bool { return p == other || p.audio.HeardSince(other.voice, began) })
		}
	}
}

// wantSameRoster waits until all participants see the same roster and version with everyone active, and checks each
// node's snapshot against it.
func wantSameRoster(t *testing.T, all []*person) {
	t.Helper()
	wait.Success(t, "one roster", func() error { return rosterDiffers(all) })
	for _, p := range all {
		r, err := p.seat().Join(wait.Context(t), client.JoinParams{Room: p.room})
		require.NoError(t, err, "%s requests a snapshot", p.user)
		assert.Equal(t, fmt.Sprint(p.seat().record.roster()), fmt.Sprint(byID(r.Room), r.Room.Version),
			"the snapshot of %s", p.node().name)
	}
}

// rosterDiffers reports how the clients' rosters differ from each other or from the actual participants.
func rosterDiffers(all []*person) error {
	first, version := all[0].seat().record.roster()
	want := fmt.Sprint(first, version)
	for _, p := range all {
		if len(first) != len(all) || first[p.id()].State != "active" {
			return fmt.Errorf("%s sees %s, want %d participants, and %s active", all[0].user, want, len(all), p.id())
		}
		if seen := fmt.Sprint(p.seat().record.roster()); seen != want {
			return fmt.Errorf("%s (%s) sees %s, but %s (%s) %s", p.user, p.node().name, seen, all[0].user,
				all[0].node().name, want)
		}
	}
	return nil
}

// wantConsecutiveVersions checks that every client saw all versions in order.
func wantConsecutiveVersions(t *testing.T, all []*person) {
	t.Helper()
	for _, p := range all {
		assert.Empty(t, p.seat().record.versionGaps(), "%s (%s)", p.user, p.node().name)
	}
}

// silence is an audio gap between a speaker and a listener.
type silence struct {
	time.Duration
	listener, speaker *person
	began             time.Duration // since the start of the observed period
}

func (s silence) String() string {
	if s.listener == nil {
		return "none"
	}
	return fmt.Sprintf("%s: %s (%s) did not hear %s (%s), %s after the beginning", s.Round(time.Millisecond),
		s.listener.user, s.listener.node().name, s.speaker.user, s.speaker.node().name, s.began.Round(time.Millisecond))
}

// longestSilence returns the longest audio gap for any speaker and listener. Without -faults it returns the longest
// loss instead, since other tests delay audio.
func longestSilence(listeners, speakers []*person, from, to time.Time) (longest silence) {
	for _, l := range listeners {
		for _, s := range speakers {
			if l == s {
				continue
			}
			if d, began := full(l.audio.Silence, l.audio.Loss)(s.voice, from, to); d > longest.Duration {
				longest = silence{d, l, s, began.Sub(from)}
			}
		}
	}
	return longest
}

// worstSilence returns the longest audio gap within any of several groups.
func worstSilence(groups [][]*person, from, to time.Time) (worst silence) {
	for _, all := range groups {
		if s := longestSilence(all, all, from, to); s.Duration > worst.Duration {
			worst = s
		}
	}
	return worst
}
