package voicewhisper

import (
	"cmp"
	"testing"

	"github.com/stretchr/testify/assert"

	"hubbub/api/access"
	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/online"
	"hubbub/room"
	"hubbub/test/helpers/testaccess"
)

// fakeSeat is a session in a room.
type fakeSeat struct {
	caller.Seat

	room      string
	encrypted bool
}

func (s fakeSeat) Room() string    { return s.room }
func (s fakeSeat) Encrypted() bool { return s.encrypted }

func newPolicy() *Service {
	return &Service{Config: Config{
		Mode:       func(name string) string { return cmp.Or(map[string]string{"quiet": Off}[name], Hidden) },
		HasBlocked: func(user, _ string) bool { return user == "blocker" },
	}}
}

func TestWhoMayJoin(t *testing.T) {
	t.Parallel()
	tea, secret := fakeSeat{room: "tea"}, fakeSeat{room: "tea", encrypted: true}
	for name, tc := range map[string]struct {
		seat    fakeSeat
		heardIn scope
		want    bool
	}{
		"anywhere":                    {tea, scope{}, true},
		"whispers off":                {fakeSeat{room: "quiet"}, scope{}, false},
		"in the sender's room":        {tea, scope{within: "tea"}, true},
		"outside it":                  {tea, scope{within: "games"}, false},
		"encrypted":                   {secret, scope{within: "tea", commit: "key"}, true},
		"plaintext in encrypted room": {secret, scope{}, false},
		"ciphertext in plain room":    {tea, scope{within: "tea", commit: "key"}, false},
	} {
		assert.Equal(t, tc.want, newPolicy().mayJoin(room.Participant{}, tc.seat, tc.heardIn) == nil, name)
	}
}

func TestSenderStaysWhileAllowedToWhisper(t *testing.T) {
	t.Parallel()
	anyone, sameRoom := identity.Grants{Whisper: identity.WhisperAny}, identity.Grants{Whisper: identity.WhisperRoom}
	for name, tc := range map[string]struct {
		grants     identity.Grants
		role       room.Role
		to, within string
		want       bool
	}{
		"unchanged":                     {anyone, room.Speaker, "ben", "", true},
		"demoted":                       {anyone, room.Listener, "ben", "", false},
		"blocked":                       {anyone, room.Speaker, "blocker", "", false},
		"grant narrowed":                {sameRoom, room.Speaker, "ben", "", false},
		"started with the narrow grant": {sameRoom, room.Speaker, "ben", "tea", true},
	} {
		sender := member{
			service: newPolicy(),
			whisper: newWhisper("w", identity.User{ID: "ada"}, []string{tc.to}, "session", scope{within: tc.within}),
			client: &online.Client{
				Session:  "session",
				Identify: func() identity.Identity { return identity.Identity{Grants: tc.grants} },
			},
			room: "tea",
			own:  room.Participant{User: "ada", Role: tc.role},
		}
		assert.Equal(t, tc.want, sender.mayStay(), name)
	}
}

func (fakeSeat) Participant() (room.Participant, error) {
	return room.Participant{Role: room.Speaker}, nil
}

func TestAccessPolicyEndsARunningWhisper(t *testing.T) {
	t.Parallel()
	ada := identity.Member(identity.User{ID: "ada"}, "", false)
	for name, change := range map[string]func(*access.Facts){
		"unchanged": func(*access.Facts) {},
		"timeout": func(f *access.Facts) {
			f.Timeout = func(caller.Viewer) access.Timeout { return access.Timeout{Until: 1} }
		},
		"the sender blocks": func(f *access.Facts) { f.HasBlocked = func(user, _ string) bool { return user == "ada" } },
	} {
		sender := member{
			service: newPolicy(),
			whisper: newWhisper("w", ada.User, []string{"ben"}, "session", scope{}),
			client: &online.Client{
				Session: "session", Seat: fakeSeat{room: "tea"}, Identify: func() identity.Identity { return ada },
			},
			room: "tea",
			own:  room.Participant{User: "ada", Role: room.Speaker},
		}
		sender.service.Access = testaccess.Guard(change)
		sender.denial = sender.askPolicy()
		assert.Equal(t, name == "unchanged", sender.mayStay(), name)
	}
}
