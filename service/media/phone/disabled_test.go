package phone

import (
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
	"hubbub/test/helpers/testaccess"
)

// fakeSeat is a session in the room "tea".
type fakeSeat struct {
	caller.Seat

	role room.Role
}

func (fakeSeat) Room() string                             { return "tea" }
func (s fakeSeat) Participant() (room.Participant, error) { return room.Participant{Role: s.role}, nil }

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
	m := refusing(Config{IsOpen: func(string) bool { return false }})
	guard := testaccess.Guard(func(f *access.Facts) {
		f.Level = func(policy.Setting, string) policy.Level { return policy.HostsOnly }
	})
	require.Len(t, m.Methods, len(new(Service).Module().Methods))
	for _, method := range m.Methods {
		params, wantForSpeaker := `{"room":"tea"}`, 403
		switch method.Name {
		case "set_dial_in":
			params = `{"room":"tea","enabled":true}`
		case "call_phone":
			params = `{"room":"tea","number":"+15550100"}`
		case "rename_caller":
			params = `{"room":"tea","user":"phone:1","name":"Ada"}`
		case "cancel_phone_call":
			params, wantForSpeaker = `{"call":"1"}`, 404
		}
		for role, want := range map[room.Role]int{room.Host: 404, room.Speaker: wantForSpeaker} {
			c := caller.Caller{
				Identity: identity.Member(
					identity.User{ID: "ada"},
					"",
					false,
				),
				Seat:  fakeSeat{role: role},
				Guard: guard,
			}
			_, err := method.Begin(t.Context(), c, json.RawMessage(params))
			assert.Equal(t, want, codeOf(t, err), "%s by a %s", method.Name, role)
		}
	}
}
