package phone

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/service/media/phone"
	"hubbub/service/media/phone/prompt"
	"hubbub/service/media/phone/telephony"
	"hubbub/signaling/client"
	"hubbub/test/helpers/sipphone"
	"hubbub/test/helpers/studio"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// newExchange returns a server whose trunk is a phone.
func newExchange(t *testing.T) (*office, *caller) {
	t.Helper()
	callee := newCaller(t, "trunk")
	return newOffice(t, func(sip *telephony.Config, s *phone.Settings) {
		sip.Trunk = telephony.URI{User: "hubbub", Host: "127.0.0.1", Port: callee.Address().Port(), Transport: "UDP"}
		sip.Domain, sip.CallerID, s.DialPrefixes = "provider.test", "+15550199", []string{"+1555"}
	}).open(), callee
}

func (o *office) call(number string) client.PhoneCall {
	o.t.Helper()
	call, err := o.host.CallPhone(wait.Context(o.t), tea, number)
	require.NoError(o.t, err)
	return call
}

func wantCall(p *testclient.Person, call client.PhoneCall, state string) (reason string) {
	p.T.Helper()
	return testclient.Await(
		p,
		"phone_call",
		func(e client.PhoneCall) bool { return e.ID == call.ID && e.State == state },
	).Reason
}

func TestHostCallsAPhone(t *testing.T) {
	t.Parallel()
	o, callee := newExchange(t)
	call := o.call("\u202a＋1 (555) 010‑1234") // as copied from a contact list
	assert.Equal(t, "+15550101234", call.Number)
	wantCall(o.host, call, "answered")
	invite := callee.Received(func(m sipphone.Message) bool { return m.Is("INVITE") })[0]
	assert.True(t, strings.HasPrefix(string(invite), "INVITE sip:+15550101234@provider.test "))
	assert.Contains(t, invite.Header("From"), "<sip:+15550199@provider.test>")
	callee.wantPrompts(prompt.Invited)
	callee.wantTones() // a voicemail box hears nothing

	_, err := o.host.CallPhone(wait.Context(t), tea, "+15550105678")
	require.ErrorContains(t, err, "at most 1 calls")

	callee.Participant = nextPhone(o.host, func() { callee.Press("1") })
	wantCall(o.host, call, "joined")
	callee.Hum(studio.CallerTone)
	callee.wantTones(studio.HostTone)
	o.heard.Want(t, callee.Participant, studio.CallerTone)
	assert.Equal(t, 200, callee.request("BYE", "").Status())
	assert.Equal(t, "left", wantCall(o.host, call, "ended"))
}

func TestOutcomesOfCalls(t *testing.T) {
	t.Parallel()
	o, callee := newExchange(t)
	for status, reason := range map[string]string{
		"486 Busy Here": "busy", "480 Unavailable": "no_answer", "603 Decline": "declined",
		"404 Not Found": "unknown_number", "403 No Credit": "failed",
	} {
		callee.RespondWith(func(sipphone.Message) string { return status })
		got := wantCall(o.host, o.call("+15550101234"), "ended")
		assert.Equal(t, reason, got)
	}
	assert.Contains(t, o.log.String(), "403 No Credit")

	callee.RespondWith(func(m sipphone.Message) string { return map[bool]string{true: "180 Ringing"}[m.Is("INVITE")] })
	call := o.call("+15550101234")
	testclient.WantError(t,
		o.Member(t, "bea", testclient.Grants{"admin": true}).CancelPhoneCall(wait.Context(t), call.ID), 404)
	require.NoError(t, o.host.CancelPhoneCall(wait.Context(t), call.ID))
	assert.Equal(t, "canceled", wantCall(o.host, call, "ended"))

	callee.RespondWith(func(sipphone.Message) string { return "486 Busy Here" })
	for range 4 {
		wantCall(o.host, o.call("+15550101234"), "ended")
	}
	_, err := o.host.CallPhone(wait.Context(t), tea, "+15550101234")
	testclient.WantError(t, err, 429)
}

func TestWhoMayCallWhichNumber(t *testing.T) {
	t.Parallel()
	o, callee := newExchange(t)
	guest := o.Guest(t, "Gus").In(tea)
	o.host.MustModerate(client.Order{Participant: guest.ID(), Action: "role", Role: "host"})
	for _, tc := range []struct {
		who    *testclient.Person
		number string
		code   int
	}{
		{o.host, "+19005550100", 403}, {o.host, "15550101234", 403}, {o.host, "+1555@other.test", 400},
		{o.host, "+1555;x", 400}, {o.host, "", 400},
		{guest, "+15550101234", 403}, {o.Member(t, "bea", nil).In(tea), "+15550101234", 403},
	} {
		_, err := tc.who.CallPhone(wait.Context(t), tea, tc.number)
		testclient.WantError(t, err, tc.code)
	}
	assert.False(t, callee.Got("INVITE"))

	_, err := newOffice(t, nil).host.In(tea).CallPhone(wait.Context(t), tea, "+15550101234")
	require.ErrorContains(t, err, "places no phone calls")
}
