package phone

import (
	"context"
	"net/netip"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/api/access"
	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/internal/policy"
	"hubbub/room"
	"hubbub/room/live"
	"hubbub/service/media/phone/telephony"
	"hubbub/test/helpers/testaccess"
)

// fakeRooms is a room's state, by user ID.
type fakeRooms struct {
	Rooms

	present       []live.User
	muted, banned string
}

func (r fakeRooms) Roster(context.Context, string) ([]live.User, bool, error) {
	return r.present, true, nil
}

func (r fakeRooms) Preview(_ context.Context, _ string, who room.JoinRequest) (live.Preview, error) {
	if who.User == r.banned {
		return live.Preview{}, room.ErrBanned
	}
	return live.Preview{}, nil
}

func TestFurtherCallsFromOneNumberEscapeNoModeration(t *testing.T) {
	t.Parallel()
	s := &Service{cfg: Config{
		Secret:   func() []byte { return []byte("secret") },
		CheckBan: func(identity.Identity) error { return nil },
		JoinRequest: func(_ string, who identity.Identity, _ netip.Prefix) room.JoinRequest {
			return room.JoinRequest{User: who.User.ID}
		},
	}}
	from := telephony.Party{Number: "+15550100"}
	first, err := s.userOf(from)
	require.NoError(t, err)
	for name, tc := range map[string]struct {
		rooms   fakeRooms
		want    string
		wantErr error
	}{
		"first call":              {fakeRooms{}, first, nil},
		"second call":             {fakeRooms{present: []live.User{{ID: first}}}, first + "-2", nil},
		"first is server muted":   {fakeRooms{present: []live.User{{ID: first}}, muted: first}, first, nil},
		"an absent line is muted": {fakeRooms{muted: first + "-2"}, first + "-2", nil},
		"another line is banned":  {fakeRooms{banned: first + "-3"}, "", room.ErrBanned},
	} {
		s.cfg.Rooms = tc.rooms
		s.cfg.Access = testaccess.Guard(func(f *access.Facts) {
			f.Room = func(_ string, who caller.Viewer) access.Standing {
				if who.User.ID == tc.rooms.muted {
					return access.Standing{Role: policy.Speaker, Restrictions: policy.ServerMute}
				}
				return access.Standing{Role: policy.Speaker}
			}
		})
		who, _, err := s.admit(t.Context(), from, "tea")
		require.ErrorIs(t, err, tc.wantErr, name)
		if err == nil {
			assert.Equal(t, tc.want, who.User.ID, name)
		}
	}
}
