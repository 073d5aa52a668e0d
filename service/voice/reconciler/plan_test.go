package reconciler

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"hubbub/api/access"
	"hubbub/internal/policy"
	"hubbub/room"
	"hubbub/room/live"
)

func TestPlan(t *testing.T) {
	t.Parallel()
	joined := time.Unix(1000, 0)
	earlier, later := joined.Add(-time.Second), joined.Add(time.Second)
	type change = func(*access.Entitlement)
	narrowed := func(at time.Time) change {
		return func(e *access.Entitlement) { e.Door.Level, e.EnterAt = policy.Nobody, at }
	}
	silenced := func(at time.Time) change {
		return func(e *access.Entitlement) { e.Role, e.SpeakAt = room.Listener, at }
	}
	assigned := func(role room.Role) change {
		return func(e *access.Entitlement) { e.Role, e.Assigned, e.Door.Invited = role, role, true }
	}
	decided := func(e *access.Entitlement) { e.DecidedAt = later }
	suspended := func(e *access.Entitlement) { e.Suspended = true }
	removes := func(e *access.Entitlement) { e.RemovesUnadmitted = true }
	ephemeral := func(e *access.Entitlement) { *e = access.Entitlement{} }
	removal, none := correction{remove: true}, correction{}

	for name, c := range map[string]struct {
		before, now []change
		role        room.Role
		roomDecided time.Time
		want        correction
	}{
		"nothing has changed":          {role: room.Speaker},
		"a host's promotion stays":     {role: room.Host},
		"present when it was narrowed": {now: []change{narrowed(later)}, role: room.Speaker},
		"the room removes those":       {now: []change{narrowed(later), removes}, role: room.Speaker, want: removal},
		"joined after it was narrowed": {now: []change{narrowed(earlier)}, role: room.Speaker, want: removal},
		"a role is revoked as it narrows": {
			before: []change{assigned(room.Speaker)}, now: []change{narrowed(later)}, role: room.Speaker, want: removal,
		},
		"promoted to a private room": {before: []change{ephemeral}, now: []change{narrowed(later)}, role: room.Speaker},
		"present when speak changed": {now: []change{silenced(later)}, role: room.Speaker},
		"joined after speak changed": {
			now: []change{silenced(earlier)}, role: room.Speaker, want: correction{role: room.Listener},
		},
		"a group's role is lost as speak changes": {
			before: []change{assigned(room.Speaker)}, now: []change{silenced(later)}, role: room.Speaker,
			want: correction{role: room.Listener},
		},
		"a group makes a host": {now: []change{assigned(room.Host)}, role: room.Speaker, want: correction{role: room.Host}},
		"a missed demotion": {
			now: []change{assigned(room.Listener), decided}, role: room.Speaker, want: correction{role: room.Listener},
		},
		"a demotion that the room has undone": {
			now: []change{assigned(room.Listener), decided}, role: room.Speaker, roomDecided: later.Add(time.Second),
		},
		"a suspension begins": {
			before: []change{assigned(room.Host)}, now: []change{assigned(room.Host), suspended}, role: room.Host,
			want: correction{role: room.Speaker},
		},
		"it gives no voice to a listener": {
			before: []change{assigned(room.Host)}, now: []change{assigned(room.Host), suspended}, role: room.Listener,
		},
		"it ends": {
			before: []change{assigned(room.Host), suspended}, now: []change{assigned(room.Host)}, role: room.Speaker,
			want: correction{role: room.Host},
		},
		"the room is deleted": {now: []change{ephemeral}, role: room.Host, want: none},
	} {
		entitlement := func(changes []change) access.Entitlement {
			e := access.Entitlement{
				Room: 1, Door: policy.Door{Covered: true}, Role: room.Speaker, Assigned: room.Listener,
				EnterAt: time.Unix(1, 0), SpeakAt: time.Unix(1, 0),
			}
			for _, f := range changes {
				f(&e)
			}
			return e
		}
		p := live.Presence{
			Participant: room.Participant{Role: c.role, JoinedAt: joined}, Decision: room.Decision{Time: c.roomDecided},
		}
		assert.Equal(t, c.want, plan(p, entitlement(c.before), entitlement(c.now)), name)
	}
}
