package trunk

import (
	"bytes"
	"log/slog"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/emiago/sipgo/sip"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/service/media/phone/telephony"
)

func TestChooseAddress(t *testing.T) {
	for name, tc := range map[string]struct{ peer, source, advertised, want string }{
		"public server":     {"192.0.2.1", "198.51.100.1", "10.0.0.2 198.51.100.1", "198.51.100.1"},
		"behind NAT":        {"192.0.2.1", "10.0.0.2", "2001:db8::1 198.51.100.1", "198.51.100.1"},
		"PBX in the office": {"10.0.0.9", "10.0.0.2", "198.51.100.1", "10.0.0.2"},
		"in a container":    {"10.0.0.9", "172.17.0.2", "10.0.0.2", "10.0.0.2"},
		"loopback":          {"127.0.0.1", "127.0.0.1", "198.51.100.1", "127.0.0.1"},
	} {
		var advertised []netip.Addr
		for text := range strings.FieldsSeq(tc.advertised) {
			advertised = append(advertised, netip.MustParseAddr(text))
		}
		assert.Equal(t, tc.want,
			chooseAddress(netip.MustParseAddr(tc.peer), netip.MustParseAddr(tc.source), advertised).String(), name)
	}
}

func invite(from, headers string) string {
	return "INVITE sip:a@b SIP/2.0\r\nVia: SIP/2.0/TCP c;branch=z9hG4bK1\r\nFrom: " + from + ";tag=1\r\nTo: <sip:a@b>\r\nCall-ID: 1\r\nCSeq: 1 INVITE\r\n" +
		headers + "Content-Length: 4\r\n\r\nv=0\n"
}

func TestCallerOf(t *testing.T) {
	for _, tc := range []struct {
		from, headers string
		want          telephony.Party
	}{
		{`"Ada" <sip:+4930123@b;user=phone>`, "", telephony.Party{Number: "+4930123"}},
		{"<tel:+4930123>", "", telephony.Party{Number: "+4930123"}},
		{"<sip:%2B4930123;npdi@b>", "Privacy: none\r\n", telephony.Party{Number: "+4930123"}},
		{"<sip:1@b>", "P-Asserted-Identity: \"A\" <sip:2@b>, <tel:3>\r\n", telephony.Party{Number: "2"}},
		{"<sip:Anonymous@anonymous.invalid>", "P-Asserted-Identity: tel:3\r\n", telephony.Party{Number: "3", Private: true}},
		{"<sip:1@b>", "Privacy: header;id\r\n", telephony.Party{Number: "1", Private: true}},
		{"<sip:192.0.2.1>", "", telephony.Party{Private: true}},
		{`"Anonymous" <sip:1@b>`, "", telephony.Party{Number: "1", Private: true}},
		{"<sip:1@anonymous.invalid>", "", telephony.Party{Number: "1", Private: true}},
		{"<sip:1@b>", "Remote-Party-ID: <sip:1@b>;screen=yes;privacy=full\r\n", telephony.Party{Number: "1", Private: true}},
		{"<sip:1@b>", "Remote-Party-ID: <sip:1@b>; Privacy = uri\r\n", telephony.Party{Number: "1", Private: true}},
		{"<sip:1@b>", "Remote-Party-ID: <sip:1@b>;privacy=off;screen=no\r\n", telephony.Party{Number: "1"}},
		{"<sip:anonymous@b>", "Remote-Party-ID: <sip:2@b>\r\n", telephony.Party{Number: "2", Private: true}},
		{"<sip:+266696687@b>", "", telephony.Party{Private: true}},
		{"<sip:0000000000@b>", "P-Asserted-Identity: <tel:+7378742833>\r\n", telephony.Party{Private: true}},
		{"<sip:+17378742833@b>", "", telephony.Party{Number: "+17378742833"}},
	} {
		m, err := sip.ParseMessage([]byte(invite(tc.from, tc.headers)))
		require.NoError(t, err, tc.from)
		assert.Equal(t, tc.want, callerOf(m.(*sip.Request)), tc.from)
	}
}

// filter returns the messages of a stream that reach the library.
func filter(a *Agent, f *framer, data []byte) (passed []byte) {
	for _, message := range f.add(time.Now(), data) {
		admitted, _ := a.admit(hop{transport: telephony.TCP}, message)
		passed = append(passed, admitted...)
	}
	return passed
}

func filterOnly() *Agent {
	return newAgent(telephony.Config{Log: slog.New(slog.DiscardHandler)}, defaultTiming())
}

func TestMalformedMessageLeavesItsConnectionOpen(t *testing.T) {
	good := invite("<sip:1@b>", "")
	withBody := func(length int, body string) string {
		return strings.Replace(good, "4\r\n\r\nv=0\n", strconv.Itoa(length)+"\r\n\r\n"+body, 1)
	}
	smuggled := strings.Repeat("\r\n"+good, 300)
	for name, bad := range map[string]string{
		"bad CSeq":        "\r\n" + strings.Replace(good, "CSeq: 1", "CSeq: x", 1) + "HELLO\r\n\r\n",
		"no length":       strings.Replace(good, "Content-Length: 4\r\n", "", 1),
		"negative length": withBody(-4, "v=0\n"),
		"absurd length":   withBody(1<<30, "v=0\n"),
		"large body":      withBody(len(smuggled), smuggled),
		"endless line":    strings.Repeat("x", 2*maxMessage) + "\r\n",
	} {
		stream := []byte(good + bad + good)
		for _, size := range []int{1, 7, len(stream)} {
			a, f := filterOnly(), new(framer)
			var passed []byte
			for part := range slices.Chunk(stream, size) {
				passed = append(passed, filter(a, f, part)...)
				require.LessOrEqual(t, len(f.pending), maxMessage)
			}
			assert.Equal(t, good+good, string(passed), name)
			assert.True(t, f.isIdle(), name)
		}
	}
	f, now := new(framer), time.Now()
	assert.Empty(t, f.add(now, []byte(withBody(900, "v=0\n"))))
	assert.Equal(t, []frame{{data: []byte(good)}}, f.add(now.Add(2*partialTimeout), []byte(good)),
		"a body that never ends")
}

func TestWhiteSpaceAroundSeparatorsIsRemoved(t *testing.T) {
	for spaced, want := range map[string]string{
		"Via: SIP / 2.0 / UDP h : 5060 ;rport ; branch = z , SIP/2.0/TCP i": "Via: SIP/2.0/UDP h:5060;rport;branch=z,SIP/2.0/TCP i",
		"Session-Expires : 90\r\n\t; refresher = uac":                       "Session-Expires : 90;refresher=uac",
		`Contact: "A ; \" , B" <sip:a@b> ; expires = 5`:                     `Contact: "A ; \" , B" <sip:a@b>;expires=5`,
		"Subject:\r\nSupported: timer ,\r\nAllow: BYE":                      "Subject:\r\nSupported: timer,\r\nAllow: BYE",
	} {
		const start, body = "INVITE sip:a@b SIP/2.0\r\n", "\r\n\r\na=fmtp:96 a = 1 ; b"
		assert.Equal(t, start+want+body, string(normalize([]byte(start+spaced+body))))
	}
}

// FuzzMessage runs what the library and the Agent do with a message that has passed the filter.
func FuzzMessage(f *testing.F) {
	f.Add(
		invite(
			"<tel:1>",
			"Session-Expires: 90;refresher=uas\r\nContact: <sip:[::1]>\r\nContent-Type: multipart/mixed;boundary=v\r\nRecord-Route: <sip:p;lr>\r\n",
		),
	)
	f.Add(
		"SIP/2.0 401 No\r\nv: SIP/2.0/UDP c;rport=1;received=::1\r\nf: a <sip:a@b>\r\nt: sip:a@b\r\ni: 1\r\nCSeq: 1 REGISTER\r\nm: *\r\n" +
			"WWW-Authenticate: Digest realm=\"r\", nonce=\"n\"\r\nc: application/dtmf\r\nl: 1\r\n\r\n5",
	)
	f.Fuzz(func(t *testing.T, text string) {
		_, _ = telephony.ParseURI(text)
		a := filterOnly()
		if passed := filter(a, new(framer), []byte(text)); len(passed) > 0 {
			require.NoError(t, a.parser.NewSIPStream().ParseSIPStream(passed, func(sip.Message) {}))
		}
		trace := redactor{}.redact([]byte(text))
		require.LessOrEqual(t, len(trace), maxTraced+len(hidden))
		for line := range strings.SplitSeq(trace, "\n") {
			require.Equal(t, printable(line), line)
		}
		if defect := defectOf(a.parser, []byte(text), false); defect != "" {
			if response := rejection([]byte(text), defect); response != nil {
				require.Nil(t, rejection(response, badSyntax), "two agents would reject each other forever")
				require.Equal(t, len(response)-4, bytes.Index(response, []byte("\r\n\r\n")))
			}
			return
		}
		m, err := a.parser.ParseSIP([]byte(text))
		require.NoError(t, err)
		sdpIn(m)
		keyIn(m)
		_, _ = sip.ServerTxKeyMake(m)
		_, _ = sip.ClientTxKeyMake(m)
		switch m := m.(type) {
		case *sip.Request:
			callerOf(m)
			termsFor(m)
			a.dialogFor(m).isWith(m)
		case *sip.Response:
			a.observe(m)
			a.noteMessage(m)
			_ = errorOf(m)
			challengeIn(m)
			termsIn(m)
			grantedExpiry(m, &sip.ContactHeader{})
		}
	})
}
