package moves

import (
	"context"
	"net/netip"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/api/access"
	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/internal/quota"
	"hubbub/room"
	"hubbub/room/live"
	"hubbub/test/helpers/testaccess"
)

// fakeSeat is a session in the room "tea".
type fakeSeat struct {
	caller.Seat

	role room.Role
}

func (fakeSeat) Room() string                             { return "tea" }
func (s fakeSeat) Participant() (room.Participant, error) { return room.Participant{Role: s.role}, nil }

// fakeRooms collects the audit log.
type fakeRooms struct{ logged []room.ModerationRequest }

func (*fakeRooms) MayChange(string, quota.Key) error { return nil }

func (f *fakeRooms) Moderated(
	_ string, _ identity.Identity, req room.ModerationRequest, _ live.Person, _ string, _ time.Time,
) {
	f.logged = append(f.logged, req)
}

// codeOf returns the code of a protocol error, or 0 for nil.
func codeOf(t *testing.T, err error) int {
	t.Helper()
	if err == nil {
		return 0
	}
	var refusal *wire.Error
	require.ErrorAs(t, err, &refusal)
	return refusal.Code
}

func TestMoveNeedsHostOfSourceRoom(t *testing.T) {
	t.Parallel()
	m := &Moves{cfg: Config{PersistentRooms: new(fakeRooms)}, rate: quota.NewNetworkLimiter(time.Second, 100)}
	guard := testaccess.Guard(func(f *access.Facts) {
		f.Room = func(name string, _ caller.Viewer) access.Standing {
			if name == "lounge" {
				return access.Standing{Persistent: true, Role: policy.Host}
			}
			return access.Standing{Role: policy.Speaker}
		}
	})
	for name, tc := range map[string]struct {
		role     room.Role
		from, to string
		want     int
	}{
		"host":                   {room.Host, "tea", "games", 0},
		"speaker":                {room.Speaker, "tea", "games", 403},
		"host of another room":   {room.Host, "music", "games", 403},
		"moderator from outside": {room.Speaker, "lounge", "games", 0},
		"no source":              {room.Host, "", "games", 409},
		"same room":              {room.Host, "tea", "tea", wire.Invalid("").Code},
	} {
		c := caller.Caller{Identity: identity.Identity{User: identity.User{ID: "ada"}}, Guard: guard}
		if tc.from != "" {
			c.Seat = fakeSeat{role: tc.role}
		}
		_, err := m.Module().Methods[0].Begin(t.Context(), c, wire.Encode(moveParams{Room: tc.to, From: tc.from}))
		assert.Equal(t, tc.want, codeOf(t, err), name)
	}
}

func TestLargeMoveIsOneAuditEntry(t *testing.T) {
	t.Parallel()
	for moved, want := range map[int]int{0: 0, maxAuditEntries: maxAuditEntries, maxAuditEntries + 1: 1} {
		rooms := new(fakeRooms)
		m := &Moves{cfg: Config{PersistentRooms: rooms}}
		m.audit(identity.Identity{}, moveRequest{From: "tea", To: "games"}, make([]outcome, moved))
		assert.Len(t, rooms.logged, want, "%d moved", moved)
	}
}

func TestGatewayMovesOnlyIfInvitedAndAdmitted(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		invites bool
		refusal error
		want    int
	}{
		"invited":     {true, nil, 0},
		"not invited": {false, nil, 403},
		"refused":     {true, wire.Conflict("no"), 409},
	} {
		m := &Moves{cfg: Config{
			Admit: func(context.Context, identity.Identity, netip.Prefix, string) error { return tc.refusal },
		}}
		moved := false
		gateway := Gateway{Move: func(string) error {
			moved = true
			return nil
		}}
		err := m.moveGateway(t.Context(), moveRequest{To: "games", Invites: tc.invites}, gateway)
		assert.Equal(t, tc.want, codeOf(t, err), name)
		assert.Equal(t, tc.want == 0, moved, name)
	}
}
