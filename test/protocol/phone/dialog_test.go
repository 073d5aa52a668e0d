package phone

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/service/media/phone/prompt"
	"hubbub/test/helpers/studio"
	"hubbub/test/helpers/wait"
)

func TestCallSurvivesWhatTrunksSend(t *testing.T) {
	t.Parallel()
	o := newOffice(t, nil).open()
	c, witness := o.join("+15550101234"), o.join("+15550105678")
	c.Hum(studio.CallerTone)
	offer := c.SDP("sendrecv")

	hold := c.request("INVITE", c.SDP("sendonly"))
	assert.Contains(t, hold.Body(), "a=recvonly")
	witness.wantTones(studio.HostTone) // music on hold stays out of the room
	assert.Contains(t, c.request("INVITE", "").Body(), "a=sendrecv", "an INVITE without SDP resumes")
	witness.wantTones(studio.HostTone, studio.CallerTone)

	for _, tc := range []struct {
		name, method, body string
		headers            []string
		status             int
		header, value      string
	}{
		{name: "refresh", method: "UPDATE", headers: []string{"Supported: timer", "Session-Expires: 1800"}, status: 200, header: "Session-Expires", value: "1800;refresher=uac"},
		{name: "timer of a proxy", method: "INVITE", body: offer, headers: []string{"x: 600"}, status: 200, header: "Session-Expires", value: "600;refresher=uas"},
		{name: "short timer", method: "UPDATE", headers: []string{"k: timer", "Session-Expires: 30"}, status: 422, header: "Min-SE", value: "90"},
		{name: "offer in UPDATE", method: "UPDATE", body: offer, status: 200, header: "Content-Type", value: "application/sdp"},
		{name: "fax", method: "INVITE", body: "v=0\r\nm=image 4000 udptl t38\r\n", status: 488},
		{name: "G.729 only", method: "INVITE", body: strings.Replace(offer, "AVP 0", "AVP 18", 1), status: 488},
		{name: "garbage", method: "INVITE", body: "m=\x00\xff", status: 488},
		{name: "multipart", method: "INVITE", headers: []string{"Content-Type: multipart/mixed;boundary=b"}, status: 200,
			body: "--b\r\nContent-Type: application/isup\r\n\r\n\x01\x00\r\n--b\r\nContent-Type: application/sdp\r\n\r\n" + offer + "\r\n--b--\r\n"},
		{name: "response above the MTU", method: "INVITE", body: offer, headers: []string{"Record-Route: <sip:proxy.test;lr;x=" + strings.Repeat("x", 1500) + ">"}, status: 200},
		{name: "preconditions", method: "INVITE", body: offer, headers: []string{"Require: precondition"}, status: 420, header: "Unsupported", value: "precondition"},
		{name: "probe", method: "OPTIONS", status: 200},
		{name: "transfer", method: "REFER", status: 501},
	} {
		response := c.request(tc.method, tc.body, tc.headers...)
		assert.Equal(t, tc.status, response.Status(), tc.name)
		assert.Equal(t, tc.value, response.Header(tc.header), tc.name)
	}
	for _, junk := range []string{"\r\n\r\n", "INVITE sip:a SIP/2.0\r\n\r\n", "SIP/2.0 200 OK\r\nVia: x\r\n\r\n", "BYE sip:[ SIP/2.0\r\nContent-Length: 9\r\n\r\n"} {
		c.Send(o.agent.Address(), junk)
	}
	session := c.request("INVITE", offer).Body()
	assert.Equal(t, session, c.request("INVITE", offer).Body(), "a refresh changed the session")
	witness.wantTones(studio.HostTone, studio.CallerTone)
	c.wantTones(studio.HostTone)
}

func TestLateOfferAndKeysByINFO(t *testing.T) {
	t.Parallel()
	o := newOffice(t, nil).open()
	c := newCaller(t, "+15550101234")
	c.Aim(o.agent.Address())
	require.Contains(t, c.request("INVITE", "").Body(), "G722/8000")
	c.wantPrompts(prompt.EnterPIN)
	nextPhone(o.host, func() {
		for _, digit := range o.pin {
			c.request("INFO", fmt.Sprintf("Signal= %c\r\nDuration=160\r\n", digit),
				"Content-Type: application/dtmf-relay")
		}
	})
	c.request("INFO", "10", "Content-Type: application/dtmf")
	c.request("INFO", "6", "Content-Type: application/dtmf")
	c.wantPrompts(prompt.Muted)

	assert.Equal(t, 200, c.request("BYE", "").Status())
	wait.Until(t, "the end of the dialog", func() bool { return c.request("OPTIONS", "").Status() == 481 })
}

func TestMediaFollowsTheCallerBehindNAT(t *testing.T) {
	t.Parallel()
	o := newOffice(t, nil).open()
	c, elsewhere := newCaller(t, "+15550101234"), newCaller(t, "unused")
	c.Aim(o.agent.Address())
	require.Equal(t, 200, c.request("INVITE", elsewhere.SDP("sendrecv")).Status())
	nextPhone(o.host, func() { c.Press(o.pin) })
	c.wantTones(studio.HostTone)
}
