package remotecontrol

import (
	"context"
	"testing"

	"github.com/stretchr/testify/assert"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/online"
	"hubbub/room"
	"hubbub/test/helpers/testaccess"
)

// fakeSeat collects the changes of its participant.
type fakeSeat struct {
	caller.Seat

	own     room.Participant
	changes []room.Change
}

func (*fakeSeat) Room() string                             { return "tea" }
func (s *fakeSeat) Participant() (room.Participant, error) { return s.own, nil }

func (s *fakeSeat) Update(_ context.Context, change room.Change, _ func(room.Participant)) error {
	s.changes = append(s.changes, change)
	return nil
}

func TestExpiredPressMutesOnlyIfItOpenedTheMicrophone(t *testing.T) {
	t.Parallel()
	for opened, want := range map[bool][]room.Change{true: {{Muted: new(true)}}, false: nil} {
		seat := new(fakeSeat)
		held := &lease{client: &online.Client{Seat: seat}, opened: opened}
		s := &Service{ctx: t.Context(), leases: map[string]*lease{"ada": held}}
		s.cfg.SeatOf = func(caller.Seat) Seat { return seat }
		s.expire("ada", held)
		assert.Equal(t, want, seat.changes)
		assert.Empty(t, s.leases)
	}
}

func TestActionsThatCannotOpenTheMicrophoneAreRefused(t *testing.T) {
	t.Parallel()
	deafened := room.Participant{Role: room.Speaker, Attributes: map[string]string{"deafened": "yes"}}
	for name, tc := range map[string]struct {
		participant room.Participant
		action      string
		want        int
	}{
		"speaker presses":  {room.Participant{Role: room.Speaker}, press, 0},
		"listener presses": {room.Participant{Role: room.Listener}, press, 403},
		"listener deafens": {room.Participant{Role: room.Listener}, deafen, 0},
		"server muted":     {room.Participant{Role: room.Speaker, ServerMuted: true}, mute, 403},
		"deafened presses": {deafened, press, 409},
		"deafened toggles": {deafened, mute, 0},
	} {
		code := 0
		s := &Service{cfg: Config{Access: testaccess.Guard()}}
		client := &online.Client{Seat: &fakeSeat{own: tc.participant}, Identify: func() identity.Identity {
			return identity.Member(identity.User{ID: "ada"}, "", false)
		}}
		if err := s.refusal(client, tc.participant, tc.action); err != nil {
			code = err.Code
		}
		assert.Equal(t, tc.want, code, name)
	}
}
