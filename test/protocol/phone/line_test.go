package phone

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/service/media/phone"
	"hubbub/service/media/phone/prompt"
	"hubbub/service/media/phone/telephony"
	"hubbub/signaling/client"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/sipphone"
	"hubbub/test/helpers/studio"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

const withheldName = `^☎ #[A-Z]\d[A-Z]$`

func TestDoubledDigitCostsOneAttempt(t *testing.T) {
	t.Parallel()
	o := newOffice(t, nil).open()
	c, slip := o.dial("+15550101234"), "0"+o.pin+"#" // no PIN starts with 0
	nextPhone(o.host, func() { c.Press(slip + slip + "#" + o.pin + "#") })
}

func TestKeysAsTones(t *testing.T) {
	t.Parallel()
	o := newOffice(t, nil).open()
	c := o.dial("+15550101234")
	press := func(keys string) { c.Play(append(sipphone.Tones(keys), make([]float32, 60*8000)...)) }
	nextPhone(o.host, func() { press(o.pin) })
	press("*6")
	c.wantPrompts(prompt.Muted)
	press("*6")
	c.wantPrompts(prompt.Unmuted)
}

func TestKeysSentBothWaysCountOnce(t *testing.T) {
	t.Parallel()
	o := newOffice(t, nil).open()
	c := o.dial("+15550101234")
	nextPhone(o.host, func() {
		for _, digit := range o.pin {
			c.Press(string(digit))
			c.request("INFO", fmt.Sprintf("Signal=%c\r\n", digit), "Content-Type: application/dtmf-relay")
		}
	})
}

func TestPeerListensOnAnotherPortThanItSendsFrom(t *testing.T) {
	t.Parallel()
	o := newOffice(t, nil).open()
	c, ear := newCaller(t, "+15550101234"), newCaller(t, "unused")
	c.Aim(o.agent.Address())
	require.Equal(t, 200, c.request("INVITE", ear.SDP("sendrecv")).Status())
	nextPhone(o.host, func() { c.Press(o.pin) })
	ear.wantTones(studio.HostTone)
}

func TestReinviteMovesTheAudio(t *testing.T) {
	t.Parallel()
	o := newOffice(t, nil).open()
	c, next := o.join("+15550101234"), newCaller(t, "unused")
	assert.Contains(t, c.request("INVITE", "").Body(), "G722/8000")
	require.Equal(t, 200, c.request("INVITE", next.SDP("sendrecv")).Status())
	next.wantTones(studio.HostTone) // while only the old source sends
}

func TestCallersHearWhoComesAndGoes(t *testing.T) {
	t.Parallel()
	o := newOffice(t, nil).open()
	c := o.join("+15550101234")
	c.wantPrompts(prompt.Joined)
	o.host.MustLeaveRoom()
	c.wantPrompts(prompt.SomebodyLeft, prompt.Alone)
	o.Member(t, "bea", nil).In(tea)
	c.wantPrompts(prompt.SomebodyJoined)

	waiting := o.dial("+15550105678")
	o.Stop()
	for _, each := range []*caller{c, waiting} {
		each.wantPrompts(prompt.ShuttingDown)
		wait.Until(t, "the BYE", func() bool { return each.Got("BYE") })
	}
}

func TestCallerChoosesTheOtherLanguage(t *testing.T) {
	t.Parallel()
	o := newOffice(t, func(_ *telephony.Config, s *phone.Settings) {
		s.OtherPrompts = beeps()
		s.OtherPrompts[prompt.Joined] = s.Prompts[prompt.Full]
	}).open()
	c := o.dial("+15550101234")
	c.wantPrompts(prompt.Language)
	c.Press("*" + o.pin)
	c.wantPrompts(prompt.Full)

	other := o.dial("+15550105678")
	other.Press("12*" + o.pin)
	other.wantPrompts(prompt.Joined)
}

func TestRoomSeesHoldAndQuality(t *testing.T) {
	t.Parallel()
	o := newOffice(t, nil).open()
	c := o.join("+15550101234")
	c.request("INVITE", c.SDP("sendonly"))
	scenario.WantState(o.host, c.ID, func(p client.Participant) bool { return p.Attributes["hold"] == "yes" })
	c.request("INVITE", c.SDP("sendrecv"))
	scenario.WantState(o.host, c.ID, func(p client.Participant) bool {
		return p.Attributes["hold"] == "" && p.Attributes["quality"] == "good" && p.Attributes["source"] == "phone"
	})
	c.request("BYE", "")
	wait.Until(t, "the log line", func() bool { return strings.Contains(o.log.String(), "jitter_up_ms=") })
	assert.Contains(t, o.log.String(), "loss_up_percent=")
}

func TestCallerOnHoldIsHeardOnlyAfterANotice(t *testing.T) {
	t.Parallel()
	o := newOffice(t, nil)
	o.host.MustMakeRoom(tea, client.RoomSettings{})
	c, other := o.open().join("+15550101234"), o.join("+15550105678")
	c.request("INVITE", c.SDP("sendonly"))
	c.Hum(studio.CallerTone)
	require.NoError(t, o.host.Record(wait.Context(t), true))
	other.wantPrompts(prompt.Recorded)
	c.request("INVITE", c.SDP("sendrecv"))
	other.wantTones(studio.HostTone, studio.CallerTone)
	heard := c.Frames()
	c.wantPrompts(prompt.Recorded)
	assert.Less(t, c.checked, heard, "the notice came after the caller was heard")
}

func TestHostsNameCallers(t *testing.T) {
	t.Parallel()
	o, callee := newExchange(t)
	ctx, bea := wait.Context(t), o.Member(t, "bea", nil).In(tea)
	c := o.join("+15550101234")
	assert.Equal(t, "☎ …1234 (2)", o.join("+15550101234").Name)
	rename := func(name, want string) {
		t.Helper()
		require.NoError(t, o.host.RenameCaller(ctx, tea, c.User, name))
		scenario.WantState(bea, c.ID, func(p client.Participant) bool { return p.Name == want })
	}
	rename(strings.Repeat("外", 62), "☎ "+strings.Repeat("外", 62))
	rename(" ", "☎ …1234")
	rename("☎ Grandma ", "☎ Grandma")
	testclient.WantError(t, o.host.RenameCaller(ctx, tea, c.User, strings.Repeat("x", 63)), 400)
	testclient.WantError(t, o.host.RenameCaller(ctx, tea, c.User, "a\u202eb"), 400)
	testclient.WantError(t, o.host.RenameCaller(ctx, tea, bea.User(), "Bee"), 404)
	testclient.WantError(t, bea.RenameCaller(ctx, tea, c.User, "Mine"), 403)

	o.host.MustMakeRoom("club", client.RoomSettings{})
	moved := nextPhone(o.Member(t, "cy", nil).In("club"), func() {
		_, err := o.host.Move(ctx, client.MoveParams{Room: "club", Users: []string{c.User}})
		require.NoError(t, err)
	})
	assert.Equal(t, "☎ Grandma", moved.Name)

	call, err := o.host.CallPhoneAs(ctx, tea, "+15550105678", "Dr. Wu")
	require.NoError(t, err)
	wantCall(o.host, call, "answered")
	assert.Equal(t, "☎ Dr. Wu", nextPhone(o.host, func() { callee.Press("1") }).Name)
}

func TestCallersCannotBeContactedPrivately(t *testing.T) {
	t.Parallel()
	o := newOffice(t, nil).open()
	user := o.join("+15550101234").User
	for method, params := range map[string]map[string]any{
		"open_conversation": {"user": user},
		"aside":             {"to": []string{user}, "offer": "v=0"},
		"whisper":           {"to": user, "text": "psst"},
		"call":              {"to": user, "media": "audio"},
	} {
		assert.ErrorContains(t, o.host.Call(wait.Context(t), method, params, nil), "phone callers", method)
	}
}
