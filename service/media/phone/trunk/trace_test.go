package trunk

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/time/rate"

	"hubbub/test/helpers/logcapture"
)

func TestRedact(t *testing.T) {
	r := redactor{[2]string{"ada", "id7"}}
	for line, want := range map[string]string{
		`From: "Bea \" Smith" <sip:+4930123456@pbx.test;user=phone>;tag=a1`: `From: … <sip:+xxxxxxxxxx@pbx.test;user=phone>;tag=a1`,
		`f: Bea <sip:bea@[::1]:5060>`:                                       `f: … <sip:…@[::1]:5060>`,
		`From: "Anonymous" <sip:anonymous@anonymous.invalid>`:               `From: Anonymous <sip:anonymous@anonymous.invalid>`,
		`To: <sip:ada@192.0.2.1:5060;transport=tcp;pin=8675309142>`:         `To: <sip:ada@192.0.2.1:5060;transport=tcp;pin=…>`,
		`To: <sip:5550199,,8675309142#@h?X-Pin=8675309142>`:                 `To: <sip:…@h…>`,
		`To: <sip:8675309142>`:                                              `To: <sip:…>`,
		`Contact: <sip:ada:hunter2@h>;expires=60, <sips:h2>`:                `Contact: <sip:…@h>;expires=60, <sips:h2>`,
		`Contact: <sip:ada:hunter2>`:                                        `Contact: <sip:ada…>`,
		`P-Asserted-Identity: <tel:+1-555-0101;postd=pp8675309142>`:         `P-Asserted-Identity: <tel:…;postd=…>`,
		`Remote-Party-ID: <sip:12@h>;privacy=full`:                          `Remote-Party-ID: <sip:xx@h>;privacy=full`,
		`User-Agent: PBX 18.20.1 for 4917655550002`:                         `User-Agent: PBX 18.20.1 for …`,
		`Server: +1 (555) 010-1234`:                                         `Server: +…`,
		`X-Pin: 8675309142`:                                                 `X-Pin: …`,
		`Authentication-Info: rspauth="abc"`:                                `Authentication-Info: …`,
		`Authorization: Basic YWRhOmh1bnRlcjI=`:                             `Authorization: Basic …`,
		`Authorization: hunter2`:                                            `Authorization: …`,
		`Authorization: Digest realm="a, response=6629fae4`:                 `Authorization: Digest realm=…`,
		`Reason: Q.850;cause=16;text="+1 (555) 010-1234 left"`:              `Reason: Q.850;cause=16;text=…`,
		`Warning: 399 h "+1 (555) 010-1234 left"`:                           `Warning: 399 h "… left"`,
		`Call-ID: 49305550003-a84b4c7612345678@192.0.2.1`:                   `Call-ID: xxxxxxxxxxx-a84b4c7612345678@192.0.2.1`,
		`To: <sip:h>;tag=x_49305550003`:                                     `To: <sip:h>;tag=x_xxxxxxxxxxx`,
		`Via: SIP/2.0/UDP h;branch=z9hG4bK49305550003`:                      `Via: SIP/2.0/UDP h;branch=z9hG4bKxxxxxxxxxxx`,
		`a=crypto:1 AES_CM_128_HMAC_SHA1_80 inline:KEY`:                     `…`,
		"User-Agent: PBX\u202e\x1b[2J":                                      "User-Agent: PBX\ufffd…",
		`CSeq: 1 INVITE Authorization: Digest response=6629fae4`:            `CSeq: 1 INVITE Authorization: …`,

		"Proxy-Authorization: Digest username=\"id7\", realm=\"r\",\r\n nonce=\"n\", response=\"6629fae4\", qop=auth": `Proxy-Authorization: Digest username="id7", realm="r", nonce=…, response=…, qop=auth`,
	} {
		assert.Equal(t, "SIP/2.0 200 OK\n"+want, r.redact([]byte("SIP/2.0 200 OK\r\n"+line+"\r\n\r\n")))
	}
	description := "v=0\r\no=5550101 1 1 IN IP4 192.0.2.1\r\ns=Bea\r\nc=IN IP4 192.0.2.1\r\nk=clear:KEY\r\n" +
		"m=audio 4000 RTP/SAVP 0\r\na=rtpmap:0 PCMU/8000\r\na=crypto:1 AES_CM_128_HMAC_SHA1_80 inline:KEY|2^20\r\n" +
		"a=ice-pwd:KEY\r\na=sendonly\r\n"
	shown := "\n\nv=0\no=…\ns=…\nc=IN IP4 192.0.2.1\nk=…\nm=audio 4000 RTP/SAVP 0\na=rtpmap:0 PCMU/8000\n" +
		"a=crypto:1 AES_CM_128_HMAC_SHA1_80 …\na=ice-pwd:…\na=sendonly"
	for text, want := range map[string]string{
		"INVITE sip:8675309142@h;x=1 SIP/2.0\r\nc: application/sdp\r\n\r\n" + description: "INVITE sip:xxxxxxxxxx@h;x=… SIP/2.0\nc: application/sdp" + shown,

		"ACK sip:h SIP/2.0\r\nc: multipart/mixed\r\n\r\n--b\r\n\r\nb=5\r\n--b\r\n\r\n" + description + "--b\r\nt=5": "ACK sip:h SIP/2.0\nc: multipart/mixed" + shown,

		"INFO sip:h SIP/2.0\r\nl: 8\r\n\r\nSignal=5": "INFO sip:h SIP/2.0\nl: …\n\n…",
		"SIP/2.0 404 +15550101234 unknown\r\n\r\n":   "SIP/2.0 404 … unknown",
		"Signal=5\r\nDuration=160":                   "…\n…",
	} {
		assert.Equal(t, want, r.redact([]byte(text)))
	}
}

func TestTraceOfACall(t *testing.T) {
	for _, transport := range []string{udp, tcp} {
		t.Run(transport, func(t *testing.T) {
			t.Parallel()
			s := listen(t, transport, anyPort, authenticating("ada", "hunter2", accept(t)))
			a := start(t, direct(transport, s))
			a.mustDial().HangUp()
			assert.Empty(t, a.log.Lines("SIP trace"))

			a.SetTrace(true)
			a.mustDial().HangUp()
			var flow string
			for _, line := range a.log.Lines("SIP trace") {
				var entry struct{ Direction, Transport, Peer, SIP string }
				require.NoError(t, json.Unmarshal([]byte(line), &entry))
				assert.Equal(t, transport+s.address.String(), entry.Transport+entry.Peer)
				first, _, _ := strings.Cut(entry.SIP, "\n")
				flow += entry.Direction + " " + first + "\n"
			}
			for _, step := range []string{
				"out INVITE sip:+xxxxxxxxxxx@", "in SIP/2.0 407", "in SIP/2.0 200", "out ACK", "out BYE",
			} {
				assert.Contains(t, flow, step)
			}
			_, digest, _ := strings.Cut(s.await(2, "INVITE", "response=").Header("Proxy-Authorization"), `response="`)
			for _, secret := range []string{"hunter2", "n0nce", digest[:32], "5550101234"} {
				assert.NotContains(t, a.log.String(), secret)
			}
		})
	}
}

func TestTraceIsBounded(t *testing.T) {
	log := new(logcapture.Text)
	trace := &tracer{logger: log.Logger(), limit: rate.NewLimiter(0, 1)}
	trace.enabled.Store(true)
	for range 3 {
		trace.log(received, hop{}, []byte(strings.Repeat("Via: x\r\n", 4000)), badSyntax)
	}
	assert.Less(t, len(log.String()), 2*maxTraced)
	trace.limit = rate.NewLimiter(0, 1)
	trace.log(sent, hop{}, nil, "")
	assert.Len(t, log.Lines(`"omitted":2`), 1)
}
