package phone

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/api/caller"
	"hubbub/api/wire"
	"hubbub/room"
)

// fakeSeat is a session in the room "tea".
type fakeSeat struct {
	caller.Seat

	role room.Role
}

func (fakeSeat) Room() string                             { return "tea" }
func (s fakeSeat) Participant() (room.Participant, error) { return room.Participant{Role: s.role}, nil }
func (fakeSeat) MayInvite() bool                          { return false }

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

func TestDisabledMethodsCheckAccessFirst(t *testing.T) {
	t.Parallel()
	m := refusing(&Config{Catalog: fakeCatalog{}, IsOpen: func(string) bool { return false }})
	require.Len(t, m.Methods, len(new(Service).Module().Methods))
	for _, method := range m.Methods {
		params, wantForSpeaker := `{"room":"tea"}`, 403
		switch method.Name {
		case "set_dial_in":
			params = `{"room":"tea","enabled":true}`
		case "call_phone":
			params = `{"room":"tea","number":"+15550100"}`
		case "cancel_phone_call":
			params, wantForSpeaker = `{"call":"1"}`, 404
		}
		for role, want := range map[room.Role]int{room.Host: 404, room.Speaker: wantForSpeaker} {
			_, err := method.Begin(t.Context(), caller.Caller{Seat: fakeSeat{role: role}}, json.RawMessage(params))
			assert.Equal(t, want, codeOf(t, err), "%s by a %s", method.Name, role)
		}
	}
}
