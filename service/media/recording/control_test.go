package recording

import (
	"context"
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/api/access"
	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/room"
	"hubbub/service/voice/roomcatalog/roomdb"
	"hubbub/test/helpers/testaccess"
)

// fakeSeat is a session in the room "tea".
type fakeSeat struct {
	caller.Seat

	role    room.Role
	running room.Recording
}

func (*fakeSeat) Room() string    { return "tea" }
func (*fakeSeat) Encrypted() bool { return false }
func (s *fakeSeat) Participant() (room.Participant, error) {
	return room.Participant{Role: s.role}, nil
}
func (s *fakeSeat) Recording() room.Recording                  { return s.running }
func (*fakeSeat) Record(context.Context, room.Recording) error { return nil }

func (s *fakeSeat) StopRecording(_ context.Context, id string) error {
	if id == s.running.ID {
		s.running = room.Recording{}
	}
	return nil
}

// fakeCatalog has rooms that are ephemeral, or persistent without retention.
type fakeCatalog struct {
	Catalog

	persistent bool
}

func (c fakeCatalog) Find(string) (roomdb.Room, bool) { return roomdb.Room{}, c.persistent }

// record calls the method as a member, on a server where only hosts may record.
func record(ctx context.Context, ctl *Control, seat *fakeSeat, in recordParams) (caller.Continuation, error) {
	guard := testaccess.Guard(func(f *access.Facts) {
		f.Level = func(setting policy.Setting, _ string) policy.Level {
			if setting == policy.RecordSetting {
				return policy.HostsOnly
			}
			return policy.Everyone
		}
	})
	c := caller.Caller{Identity: identity.Member(identity.User{ID: "ada"}, "", false), Seat: seat, Guard: guard}
	ctl.SeatOf = func(caller.Seat) Seat { return seat }
	return ctl.Module().Methods[0].Begin(ctx, c, json.RawMessage(wire.Encode(in)))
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

func TestStartIsRefused(t *testing.T) {
	t.Parallel()
	ephemeral := &Recordings{Config: Config{Catalog: fakeCatalog{}}}
	unretained := &Recordings{Config: Config{Catalog: fakeCatalog{persistent: true}}}
	for name, tc := range map[string]struct {
		recordings *Recordings
		role       room.Role
		transcript bool
		want       int
	}{
		"disabled":                 {nil, room.Host, false, 503},
		"disabled, and no host":    {nil, room.Speaker, false, 403},
		"no speech-to-text":        {ephemeral, room.Host, true, 503},
		"ephemeral room":           {ephemeral, room.Host, false, 409},
		"room retains no messages": {unretained, room.Host, false, 409},
	} {
		ctl := &Control{Catalog: fakeCatalog{}, Recordings: tc.recordings}
		_, err := record(
			t.Context(),
			ctl,
			&fakeSeat{role: tc.role},
			recordParams{Recording: true, Transcript: tc.transcript},
		)
		assert.Equal(t, tc.want, codeOf(t, err), name)
	}
}

func TestNodeThatDoesNotRecordCanStopRecording(t *testing.T) {
	t.Parallel()
	seat, ctl := &fakeSeat{role: room.Host, running: room.Recording{ID: "1"}}, &Control{Catalog: fakeCatalog{}}
	continuation, err := record(t.Context(), ctl, seat, recordParams{})
	require.NoError(t, err)
	_, err = continuation()
	require.NoError(t, err)
	assert.Empty(t, seat.running.ID)
}
