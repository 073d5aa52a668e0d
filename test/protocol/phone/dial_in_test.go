package phone

import (
	"math"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/server"
	"hubbub/service/media/phone"
	"hubbub/service/media/phone/prompt"
	"hubbub/service/media/phone/telephony"
	"hubbub/sfu/codec/resample"
	"hubbub/signaling/client"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/sipphone"
	"hubbub/test/helpers/studio"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

func TestCallersHearEveryoneButThemselves(t *testing.T) {
	t.Parallel()
	o := newOffice(t, nil).open()
	assert.True(t, o.host.Hello.Phone)
	first, second := o.join("+15550101234"), o.join("+15550105678")
	assert.Equal(t, "☎ …1234", first.Name)
	assert.Equal(t, "speaker", first.Role)
	first.Hum(studio.CallerTone)
	second.Hum(studio.OtherTone)
	o.heard.Want(t, first.Participant, studio.CallerTone)
	first.wantTones(studio.HostTone, studio.OtherTone)
	second.wantTones(studio.HostTone, studio.CallerTone)

	first.Press("*6")
	first.wantPrompts(prompt.Muted)
	scenario.WantState(o.host, first.ID, func(p client.Participant) bool { return p.Muted })
	second.wantTones(studio.HostTone)
	first.wantTones(studio.HostTone, studio.OtherTone)
	first.Press("*9")
	first.wantPrompts(prompt.HandRaised)
	scenario.WantState(o.host, first.ID, func(p client.Participant) bool { return p.Hand })
	first.Press("*6")
	first.wantPrompts(prompt.Unmuted)
	second.wantTones(studio.HostTone, studio.CallerTone)

	assert.Equal(t, 200, first.request("BYE", "").Status())
	o.host.WantLeft(first.ID)
	o.Stop()
	wait.Until(t, "the BYE at shutdown", func() bool { return second.Got("BYE") })

	var seen strings.Builder
	for _, n := range o.host.Notifications() {
		seen.Write(n.Params)
	}
	assert.NotContains(t, seen.String()+o.log.String(), "555010", "a number was revealed")
	assert.NotContains(t, o.log.String(), o.pin)
}

func TestHostsModerateCallers(t *testing.T) {
	t.Parallel()
	const number = "+15550101234"
	o := newOffice(t, nil).open()
	c, witness := o.join(number), o.join("+15550105678")
	c.Hum(studio.CallerTone)
	order := func(action, role string) {
		o.host.MustModerate(client.Order{Participant: c.ID, Action: action, Role: role})
	}

	witness.wantTones(studio.HostTone, studio.CallerTone)
	order("role", "listener")
	c.wantPrompts(prompt.Muted)
	c.Press("*6")
	c.wantPrompts(prompt.CannotUnmute)
	order("role", "speaker")
	c.wantPrompts(prompt.MayUnmute)
	witness.wantTones(studio.HostTone) // a promotion does not open the microphone

	order("server_mute", "")
	order("remove", "")
	c.wantFarewell(prompt.Removed)
	c = o.join("0015550101234") // the same phone, as another trunk writes it
	assert.True(t, c.ServerMuted)
	c.Press("*6")
	c.wantPrompts(prompt.CannotUnmute)

	order("ban", "")
	c.wantFarewell(prompt.Removed)
	hidden := o.dial("anonymous", "Privacy: id", "P-Asserted-Identity: <tel:"+number+">")
	hidden.Press(o.pin)
	hidden.wantFarewell(prompt.Refused)

	require.NoError(t, o.host.Lock(wait.Context(t), true))
	late := o.dial("+15550109999")
	late.Press(o.pin)
	late.wantFarewell(prompt.Locked)
}

func TestServerWideBanEndsACall(t *testing.T) {
	t.Parallel()
	o := newOffice(t, nil).open()
	c := o.join("+15550101234")
	c.wantPrompts(prompt.Joined) // a ban before the greeting refuses the call instead
	backend := o.HTTPClient("")
	backend.Key = testclient.TestKey.Flag()
	require.NoError(t, backend.Call(wait.Context(t), "ban_user", map[string]string{"user": c.User}, nil))
	c.wantFarewell(prompt.Removed)
	again := o.dial("+15550101234")
	again.Press(o.pin)
	again.wantFarewell(prompt.Refused)
}

func TestCallersAreCaptionedAndNotified(t *testing.T) {
	t.Parallel()
	engine := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_, _ = w.Write([]byte(`{"text":"good morning"}`))
	}))
	t.Cleanup(engine.Close)
	o := newOffice(t, nil, func(cfg *server.Config) { cfg.Transcription.URL = engine.URL })
	o.host.MustMakeRoom(tea, client.RoomSettings{})
	c := o.open().join("+15550101234")
	require.NoError(t, o.host.Record(wait.Context(t), true))
	c.wantPrompts(prompt.Recorded)
	require.NoError(t, o.host.SetCaptions(wait.Context(t), true))
	c.wantPrompts(prompt.Transcribed)

	builtIn, err := prompt.Load("")
	require.NoError(t, err)
	c.Play(append(resample.Convert(builtIn[prompt.Locked], prompt.Rate, 8000), make([]float32, 2*8000)...))
	caption := testclient.Await(o.host, "caption", func(e client.Caption) bool { return e.Participant == c.ID })
	assert.Equal(t, "☎ …1234", caption.User.Name)

	// Notices play in order, so a repeated one would come before that of the broadcast.
	toggledAt := c.Frames()
	for _, on := range []bool{false, true, false, true} {
		require.NoError(t, o.host.SetCaptions(wait.Context(t), on))
		c.wantTones(studio.HostTone)
	}
	_, err = o.host.SetListenLink(wait.Context(t), tea, true)
	require.NoError(t, err)
	c.wantPrompts(prompt.Broadcast)
	isRepeated := slices.ContainsFunc(c.Heard(math.MaxInt32)[toggledAt:], func(frame []byte) bool {
		return sipphone.Amplitude(frame, promptTones()[prompt.Transcribed]) > 0.15
	})
	assert.False(t, isRepeated, "the notice of transcription was played again")
}

func TestCallsFromOneNumber(t *testing.T) {
	t.Parallel()
	o := newOffice(t, nil).open()
	first, second := o.join("+15550101234"), o.join("+15550101234")
	assert.NotEqual(t, first.User, second.User)
	first.Hum(studio.CallerTone)
	second.wantTones(studio.HostTone, studio.CallerTone)
	assert.Regexp(t, withheldName, o.join("+15550105678", "Privacy: id").Name)

	o.host.MustModerate(client.Order{Participant: second.ID, Action: "ban"})
	again := o.dial("+15550101234")
	again.Press(o.pin)
	again.wantFarewell(prompt.Refused)
}

func TestPINAttemptsAreLimited(t *testing.T) {
	t.Parallel()
	o := newOffice(t, nil).open()
	for range 3 {
		c := o.dial("+15550101234")
		c.Press("1#")
		c.wantPrompts(prompt.WrongPIN, prompt.EnterPIN)
		c.Press("0000000000#" + "2#")
		c.wantFarewell(prompt.TooManyAttempts)
	}
	c := o.dial("+15550101234")
	c.Press(o.pin)
	c.wantFarewell(prompt.TooManyAttempts)

	other := o.dial("+15550105678")
	nextPhone(o.host, func() { other.Press("12*" + o.pin) })
}

func TestPINEndsWithItsRoom(t *testing.T) {
	t.Parallel()
	for name, end := range map[string]func(*office) (pin string){
		"switched off": func(o *office) string {
			pin := o.setDialIn(tea, true).PIN
			assert.Equal(o.t, pin, o.setDialIn(tea, true).PIN)
			assert.Empty(o.t, o.setDialIn(tea, false).PIN)
			assert.NotEqual(o.t, pin, o.setDialIn(tea, true).PIN)
			return pin
		},
		"emptied and opened again": func(o *office) string {
			pin := o.setDialIn(tea, true).PIN
			o.host.MustLeaveRoom()
			o.dial("1") // time passes
			o.host.In(tea)
			return pin
		},
		"deleted and created again": func(o *office) string {
			o.host.MustMakeRoom("club", client.RoomSettings{})
			pin := o.setDialIn("club", true).PIN
			require.NoError(o.t, o.host.RemoveRoom(wait.Context(o.t), "club"))
			o.host.MustMakeRoom("club", client.RoomSettings{})
			return pin
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := newOffice(t, nil)
			o.host.In(tea)
			pin := end(o)
			c := o.dial("+15550101234")
			c.Press(pin)
			c.wantPrompts(prompt.WrongPIN)
		})
	}
}

func TestWhoMaySeeAndChangeDialIn(t *testing.T) {
	t.Parallel()
	o := newOffice(t, nil).open()
	ctx := wait.Context(t)
	speaker, outsider := o.Member(t, "bea", nil).In(tea), o.Member(t, "cy", nil)
	_, err := speaker.DialIn(ctx, tea)
	require.NoError(t, err, "anyone can join this room anyway")
	o.host.MustMakeRoom(tea, client.RoomSettings{Enter: new("members")})
	_, err = speaker.DialIn(ctx, tea)
	testclient.WantError(t, err, 403)
	o.host.MustCall("allow_inviting", map[string]bool{"allowed": true}, nil)
	dialIn, err := speaker.DialIn(ctx, tea)
	require.NoError(t, err)
	pin := o.setDialIn(tea, true).PIN
	assert.NotContains(t, []string{"", o.pin}, pin, "the room's access has narrowed")
	assert.Equal(t, client.DialIn{Numbers: []string{"+1 555 0199"}, PIN: pin, Prefixes: []string{}}, dialIn)
	_, err = speaker.SetDialIn(ctx, tea, false)
	testclient.WantError(t, err, 403)
	_, err = outsider.DialIn(ctx, tea)
	testclient.WantError(t, err, 403)

	o.host.MustMakeRoom("notes", client.RoomSettings{TextOnly: new(true)})
	_, err = o.host.SetDialIn(ctx, "notes", true)
	testclient.WantError(t, err, 409)
}

func TestEncryptedRoomsRefusePhones(t *testing.T) {
	t.Parallel()
	o := newOffice(t, nil)
	encryption, err := client.NewEncryption("secret", client.GenerateRoomKey())
	require.NoError(t, err)
	o.host.MustJoin(client.JoinParams{Room: "secret", Encryption: encryption})
	_, err = o.host.SetDialIn(wait.Context(t), "secret", true)
	require.ErrorContains(t, err, "encrypted")
}

func TestCallerOpensAPersistentRoom(t *testing.T) {
	t.Parallel()
	o := newOffice(t, nil)
	o.host.MustMakeRoom("club", client.RoomSettings{Enter: new("invited"), Speak: new("members")})
	c := o.dial("+15550101234")
	c.Press(o.setDialIn("club", true).PIN)
	c.wantPrompts(prompt.Joined, prompt.Muted)
	assert.Equal(t, "listener", o.host.In("club").Joined.Room.Participants[0].Role)
}

func TestCallersAreToldBeforeTheyAreCaptured(t *testing.T) {
	t.Parallel()
	const noticeFrames = 50
	o := newOffice(t, func(_ *telephony.Config, s *phone.Settings) {
		s.Prompts[prompt.Broadcast] = append(s.Prompts[prompt.Broadcast],
			make([]float32, noticeFrames*prompt.Rate/50)...)
	})
	o.host.MustMakeRoom(tea, client.RoomSettings{})
	early := o.open().join("+15550101234")
	_, err := o.host.SetListenLink(wait.Context(t), tea, true)
	require.NoError(t, err)
	early.wantPrompts(prompt.Broadcast)

	late := o.dial("+15550105678")
	late.Hum(studio.CallerTone)
	late.Participant = nextPhone(o.host, func() { late.Press(o.pin + "#*9") }) // keys do not skip a notice
	late.wantPrompts(prompt.Broadcast)
	noticeAt := late.checked
	wait.Until(t, "the caller's voice", func() bool { return o.heard.Count(late.Participant) > 0 })
	wait.Until(t, "the next frame", func() bool { return late.Frames() > noticeAt+noticeFrames })
	assert.Less(t, o.heard.Count(late.Participant), noticeFrames/2, "the caller was heard during the notice")
}

func TestHostsMoveCallers(t *testing.T) {
	t.Parallel()
	o := newOffice(t, nil).open()
	o.host.MustMakeRoom("club", client.RoomSettings{Enter: new("invited")})
	inside := o.Member(t, "bea", testclient.Grants{"admin": true}).In("club")
	c := o.join("+15550101234")
	c.Press("*6")
	c.wantPrompts(prompt.Muted)

	o.host.MustMakeRoom("hall", client.RoomSettings{})
	cohost := o.Member(t, "cy", nil).In(tea)
	o.host.MustModerate(client.Order{Participant: cohost.ID(), Action: "role", Role: "host"})
	result, err := cohost.Move(wait.Context(t), client.MoveParams{Room: "hall", Users: []string{c.User}})
	require.NoError(t, err)
	assert.Empty(t, result.Moved, "a host of one room opened another to phones")

	moved := nextPhone(inside, func() {
		result, err = o.host.Move(wait.Context(t), client.MoveParams{Room: "club", Users: []string{c.User}})
		require.NoError(t, err)
	})
	assert.Len(t, result.Moved, 1)
	assert.True(t, moved.Muted)
	c.wantPrompts(prompt.Moved)
	c.wantTones()
	o.host.MustCall("close_room", map[string]string{"room": "club"}, nil)
	wait.Until(t, "the BYE", func() bool { return c.Got("BYE") })
}

func TestOnlyTheTrunkIsHeard(t *testing.T) {
	t.Parallel()
	o := newOffice(t, func(_ *telephony.Config, s *phone.Settings) { s.MaxCalls = 1 })
	stranger, err := sipphone.New(netip.MustParseAddr("127.0.0.2"), "1")
	require.NoError(t, err)
	t.Cleanup(stranger.Close)
	done := make(chan struct{})
	go func() {
		defer close(done)
		_, _ = stranger.Dial(t.Context(), o.agent.Address())
	}()
	t.Cleanup(func() { <-done })
	wait.Until(t, "the log line", func() bool { return strings.Contains(o.log.String(), "SIP from an unknown source") })

	o.dial("2")
	busy, err := newCaller(t, "3").Dial(wait.Context(t), o.agent.Address())
	require.NoError(t, err)
	assert.Equal(t, 486, busy.Status())
	assert.Empty(t, stranger.Received(func(sipphone.Message) bool { return true }))
}
