package phone

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/service/media/phone/prompt"
	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/recordings"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/studio"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

func dialIn(p *testclient.Person) client.DialIn {
	p.T.Helper()
	in, err := p.DialIn(wait.Context(p.T), tea)
	require.NoError(p.T, err)
	return in
}

// wantWrongPIN expects that a PIN admits to no room.
func (o *office) wantWrongPIN(pin string) {
	o.t.Helper()
	c := o.dial("+15550109999")
	c.Press(pin)
	c.wantPrompts(prompt.WrongPIN)
}

func TestNarrowingAccessReplacesThePIN(t *testing.T) {
	t.Parallel()
	o := newOffice(t, nil)
	o.host.MustMakeRoom(tea, client.RoomSettings{Enter: new("invited")})
	o.open()
	scenario.ChangeRoom(o.host, tea, client.RoomSettings{Enter: new("link")})
	known := dialIn(o.Guest(t, "Gus").In(tea)).PIN
	require.Equal(t, o.pin, known, "opening a room keeps its PIN")

	scenario.ChangeRoom(o.host, tea, client.RoomSettings{Enter: new("invited")})
	o.wantWrongPIN(known)
	o.pin = dialIn(o.host).PIN
	assert.NotEqual(t, known, o.pin)
	o.join("+15550101234")
}

func TestHostReplacesThePIN(t *testing.T) {
	t.Parallel()
	o := newOffice(t, nil).open()
	inside, old := o.join("+15550101234"), o.pin
	_, err := o.Member(t, "bea", nil).In(tea).ReplacePIN(wait.Context(t), tea)
	testclient.WantError(t, err, 403)
	replaced, err := o.host.ReplacePIN(wait.Context(t), tea)
	require.NoError(t, err)
	o.wantWrongPIN(old)
	o.pin = replaced.PIN
	o.join("+15550105678")
	inside.wantTones(studio.HostTone)

	o.setDialIn(tea, false)
	_, err = o.host.ReplacePIN(wait.Context(t), tea)
	testclient.WantError(t, err, 409)
}

func TestPINIsRevokedWhileTheDatabaseRefusesWrites(t *testing.T) {
	t.Parallel()
	o := newOffice(t, nil).open()
	database.Exec(t, o.DB, `CREATE TRIGGER outage BEFORE UPDATE ON records BEGIN SELECT RAISE(FAIL, 'outage'); END`)
	assert.Empty(t, o.setDialIn(tea, false).PIN)
	o.wantWrongPIN(o.pin)

	database.Exec(t, o.DB, `DROP TRIGGER outage`)
	wait.Until(t, "the revocation is stored", func() bool {
		var stored int
		database.Scan(t, o.DB, &stored, `SELECT count(*) FROM records WHERE kind = 'dial_in' AND value <> ''`)
		return stored == 0
	})
	o.pin = o.setDialIn(tea, true).PIN
	o.join("+15550101234")
}

func TestPINHasTheRightsOfItsIssuer(t *testing.T) {
	t.Parallel()
	o := newOffice(t, nil)
	o.host.In(tea)
	cohost := o.Member(t, "bea", testclient.Grants{"role": "host"}).In(tea)
	issued, err := cohost.SetDialIn(wait.Context(t), tea, true)
	require.NoError(t, err)
	o.pin = issued.PIN
	c := o.join("+15550101234")

	o.host.MustModerate(client.Order{User: cohost.User(), Action: "server_mute"})
	c.wantFarewell(prompt.Removed)
	o.wantWrongPIN(issued.PIN)
	_, err = cohost.DialIn(wait.Context(t), tea)
	testclient.WantError(t, err, 403)
	suspended := dialIn(o.host)
	assert.True(t, suspended.Suspended && suspended.PIN == "")

	o.pin = o.setDialIn(tea, true).PIN
	assert.NotEqual(t, issued.PIN, o.pin)
	o.join("+15550101234")
}

func TestBanCoversAllCallsOfANumber(t *testing.T) {
	t.Parallel()
	for name, ban := range map[string]func(o *office, user string){
		"room": func(o *office, user string) { o.host.MustModerate(client.Order{User: user, Action: "ban"}) },
		"server": func(o *office, user string) {
			backend := o.HTTPClient("")
			backend.Key = testclient.TestKey.Flag()
			require.NoError(o.t, backend.Call(wait.Context(o.t), "ban_user", object{"user": user}, nil))
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := newOffice(t, nil).open()
			first, second := o.join("+15550101234"), o.join("+15550101234")
			second.wantPrompts(prompt.Joined)
			ban(o, first.User)
			second.wantFarewell(prompt.Removed)
			assert.Equal(t, "banned", o.host.WantLeft(second.ID).Reason)
		})
	}
}

func TestServerMuteCoversAllCallsOfANumber(t *testing.T) {
	t.Parallel()
	o := newOffice(t, nil).open()
	first, second := o.join("+15550101234"), o.join("+15550101234")
	o.host.MustModerate(client.Order{User: second.User, Action: "server_mute"})
	scenario.WantState(o.host, first.ID, func(p client.Participant) bool { return p.Muted })
	first.Press("*6")
	first.wantPrompts(prompt.CannotUnmute)
}

func TestStandInNumbersAreDifferentCallers(t *testing.T) {
	t.Parallel()
	o := newOffice(t, nil).open()
	first := o.join("+266696687")
	assert.Regexp(t, withheldName, first.Name)
	o.host.MustModerate(client.Order{User: first.User, Action: "ban"})
	assert.NotEqual(t, first.User, o.join("+266696687").User)
	assert.Regexp(t, withheldName, o.join("+15550101234", "Remote-Party-ID: <sip:+15550101234@b>;privacy=full").Name)
}

func TestCalledPhonePassesTheLockWhileItsHostMayCall(t *testing.T) {
	t.Parallel()
	o, callee := newExchange(t)
	cohost := o.Member(t, "bea", testclient.Grants{"role": "host"}).In(tea)
	require.NoError(t, o.host.Lock(wait.Context(t), true))
	call, err := cohost.CallPhone(wait.Context(t), tea, "+15550101234")
	require.NoError(t, err)
	callee.wantPrompts(prompt.Invited)
	nextPhone(o.host, func() { callee.Press("1") })
	wantCall(cohost, call, "joined")

	require.NoError(t, o.host.SetTimeout(wait.Context(t), cohost.User(), time.Hour))
	callee.wantFarewell(prompt.Removed)
}

func TestFullRoomIsRefusedBeforeDialing(t *testing.T) {
	t.Parallel()
	o, callee := newExchange(t)
	o.host.MustMakeRoom("booth", client.RoomSettings{Limit: new(2)})
	o.Member(t, "bea", nil).In("booth")
	o.Member(t, "cem", nil).In("booth")
	_, err := o.host.CallPhone(wait.Context(t), "booth", "+15550101234")
	testclient.WantError(t, err, 507)
	assert.False(t, callee.Got("INVITE"))
}

func TestTextOnlyEndsRecordingAndCalls(t *testing.T) {
	t.Parallel()
	o := newOffice(t, nil)
	o.host.MustMakeRoom(tea, client.RoomSettings{})
	c, reader := o.open().join("+15550101234"), o.Reader(t, "bea").In(tea)
	recordings.Set(o.host, true)
	scenario.ChangeRoom(o.host, tea, client.RoomSettings{TextOnly: new(true)})
	assert.Equal(t, "stopped", recordings.AwaitFile(reader).Recording.End)
	assert.Nil(t, o.Member(t, "cem", nil).In(tea).Joined.Room.Recording)
	assert.Equal(t, 403, o.host.ErrorCode("record", object{"recording": true}))
	c.wantFarewell(prompt.Removed)
}

func TestMovedCallerLeavesWithWhoeverInvitedThem(t *testing.T) {
	t.Parallel()
	o := newOffice(t, nil)
	o.host.In(tea)
	o.host.MustMakeRoom("club", client.RoomSettings{})
	issued, err := o.Member(t, "bea", testclient.Grants{"role": "host"}).In(tea).SetDialIn(wait.Context(t), tea, true)
	require.NoError(t, err)
	o.pin = issued.PIN
	c := o.join("+15550101234")
	scenario.Move(o.host, client.MoveParams{Room: "club", Users: []string{c.User}})
	c.wantPrompts(prompt.Moved)

	backend := o.HTTPClient("")
	backend.Key = testclient.TestKey.Flag()
	// Nothing but its call makes a phone known to a moderator outside its room.
	timeout := object{"user": c.User, "duration": time.Minute.Milliseconds()}
	require.NoError(t, backend.Call(wait.Context(t), "timeout", timeout, nil))
	require.NoError(t, backend.Call(wait.Context(t), "ban_user", object{"user": "bea"}, nil))
	c.wantFarewell(prompt.Removed)
}
