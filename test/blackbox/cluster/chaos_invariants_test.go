package cluster

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"hubbub/test/helpers/wait"
)

// stepState holds the state before a step's faults, and their effects since.
type stepState struct {
	plan        plan
	at          time.Time
	seats       map[*person]*seat
	versionGaps map[*person]int  // events whose version was not consecutive
	touched     map[*person]bool // disconnected or asked to reconnect
	shaken      map[*person]bool // on a stalled or isolated node
	divided     bool             // by a freeze or a partition, so a room may have had two owners
	outages     sync.WaitGroup   // until those end
	epochs      map[string]int   // of the rooms
	owners      map[string]*node // as last seen
	struck      map[*node]faultKind
	partitioned map[*node]bool
}

func (c *chaos) observe(t *testing.T, p plan) *stepState {
	t.Helper()
	b := &stepState{
		plan: p, at: time.Now(), seats: make(map[*person]*seat), versionGaps: make(map[*person]int),
		touched: make(map[*person]bool), shaken: make(map[*person]bool), struck: make(map[*node]faultKind),
		epochs: make(map[string]int), owners: make(map[string]*node), partitioned: make(map[*node]bool),
	}
	for _, p := range c.everyone() {
		b.seats[p] = p.seat()
		b.versionGaps[p] = len(p.seat().record.versionGaps())
	}
	for _, g := range c.rooms {
		b.epochs[g.room], b.owners[g.room] = c.epoch(g.room), c.owner(t, g.room)
	}
	return b
}

// epoch returns a room's highest epoch on any node.
func (c *chaos) epoch(room string) (epoch int) {
	for _, n := range c.up() {
		if v, err := n.view(); err == nil {
			epoch = max(epoch, v.Rooms[room].Epoch)
		}
	}
	return epoch
}

// oneOwner reports whether a room cannot have had two owners at once. In `make test-all` this is certain only if the
// owner never changed, since CPU starvation causes false failure detection.
func (c *chaos) oneOwner(b *stepState, room string) bool {
	return !b.divided && full(true, c.epoch(room) == b.epochs[room])
}

// lostUnsaved reports whether a node may have stopped with messages that no other node had.
func (b *stepState) lostUnsaved(n *node) bool {
	return b.struck[n] == killed || b.struck[n] == drained && strings.Contains(n.Log(), unsavedAtExit)
}

// wantRecovered checks all invariants after recovery.
func (c *chaos) wantRecovered(t *testing.T, b *stepState) {
	t.Helper()
	for _, g := range c.rooms {
		wantAllHeard(t, g.people)
		c.owner(t, g.room)
	}
	stopSending(c.everyone()...)
	for _, g := range c.rooms {
		wantSameRoster(t, g.people)
		if b.divided {
			wantMergedChat(t, b.lostUnsaved, g.people...)
		} else {
			wantSameChat(t, g.people...)
		}
		one := c.oneOwner(b, g.room)
		wantSameEvents(t, b, g.people, one)
		for _, p := range g.people {
			if !b.touched[p] {
				wantUnaffected(t, b, p)
			}
		}
		if one && !b.plan.has(killed) {
			wantNothingMissed(t, b, b.anchors(g))
		}
	}
	wantAllWhispers(t, c.everyone()...)
	for _, p := range c.everyone() {
		assert.Empty(t, p.recordedErrors(), p.user)
	}
	if t.Failed() {
		t.FailNow()
	}
}

// wantUnaffected checks that an unaffected client kept its connection and media.
func wantUnaffected(t *testing.T, b *stepState, p *person) {
	t.Helper()
	s := p.seat()
	assert.True(t, s == b.seats[p] && s.isOpen(), "%s was disconnected without a fault: %+v", p.user, p.moved())
	assert.NoError(t, s.Media.Connected(wait.Context(t)), p.user)
}

// wantSameEvents checks that no client saw a duplicate or out-of-order version and, with a single owner throughout, that
// all saw the same event for each version.
func wantSameEvents(t *testing.T, b *stepState, all []*person, one bool) {
	t.Helper()
	type sight struct {
		by   *person
		what string
	}
	course := make(map[int]sight)
	for _, p := range all {
		version := 0
		for _, e := range p.seat().record.allEvents() {
			assert.Greater(t, e.version, version, "%s (%s) was notified of %s", p.user, p.node().name, e.method)
			version = e.version
			if e.method == "room_updated" || e.at.Before(b.at) || !one {
				continue // also reports a gap, only to clients that missed events
			}
			what := fmt.Sprintf("%s %+v %+v", e.method, e.participant, e.left)
			if before, seen := course[e.version]; seen && before.what != what {
				t.Errorf("version %d is for %s (%s): %s\nand for %s (%s): %s", e.version, p.user, p.node().name, what,
					before.by.user, before.by.node().name, before.what)
			}
			course[e.version] = sight{p, what}
		}
	}
}

// wantNothingMissed checks that clients received every version and every message.
func wantNothingMissed(t *testing.T, b *stepState, all []*person) {
	t.Helper()
	for _, p := range all {
		assert.Empty(t, p.seat().record.versionGaps()[b.versionGaps[p]:], "%s (%s)", p.user, p.node().name)
		for _, m := range p.history(t) {
			if m.User.ID != p.user && m.Time > max(b.at.UnixMilli(), p.seat().Joined.Participant.JoinedAt) {
				assert.True(t, p.chat.wasNotified(m.ID), "%s (%s) did not receive %+v", p.user, p.node().name, m)
			}
		}
	}
}
