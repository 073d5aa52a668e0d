package remotecontrol

import (
	"context"
	"testing"

	"github.com/stretchr/testify/assert"

	"hubbub/api/caller"
	"hubbub/api/online"
	"hubbub/room"
)

// fakeSeat collects the changes of its participant.
type fakeSeat struct {
	caller.Seat

	changes []room.Change
}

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
		if err := refusal(tc.participant, tc.action); err != nil {
			code = err.Code
		}
		assert.Equal(t, tc.want, code, name)
	}
}
