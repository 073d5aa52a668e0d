package access_test

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/assert"

	"hubbub/api/access"
	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/room"
	"hubbub/room/live"
	"hubbub/room/replica"
	"hubbub/test/helpers/testaccess"
)

// movingSeat is in a room that cannot tell who its participant is.
type movingSeat struct {
	caller.Seat

	err error
}

func (movingSeat) Room() string                             { return "tea" }
func (s movingSeat) Participant() (room.Participant, error) { return room.Participant{}, s.err }

func TestRefusalDuringFailoverCanBeRetried(t *testing.T) {
	ada := caller.Viewer{Identity: identity.Member(identity.User{ID: "ada"}, "laptop", false)}
	recovering := live.UnavailableError("room state is being recovered")
	timedOut := func(f *access.Facts) {
		f.Timeout = func(caller.Viewer) access.Timeout { return access.Timeout{Until: 1} }
	}
	for name, c := range map[string]struct {
		action policy.Action
		err    error
		facts  []func(*access.Facts)
		want   int
	}{
		"chat while the room recovers":     {policy.Chat, recovering, nil, http.StatusServiceUnavailable},
		"chat after the session has moved": {policy.Chat, replica.ErrNotSeated, nil, http.StatusConflict},
		"the host role is not known":       {policy.Moderate, recovering, nil, http.StatusServiceUnavailable},
		"a timeout needs no participant":   {policy.Chat, recovering, []func(*access.Facts){timedOut}, http.StatusForbidden},
	} {
		var refusal *wire.Error
		err := testaccess.Guard(c.facts...).Check(ada, movingSeat{err: c.err}, c.action, caller.Target{})
		if assert.ErrorAs(t, err, &refusal, name) {
			assert.Equal(t, c.want, refusal.Code, name)
		}
	}
	assert.NoError(t, testaccess.Guard().Check(ada, movingSeat{err: recovering}, policy.PostInRoom, caller.Target{}))
}
