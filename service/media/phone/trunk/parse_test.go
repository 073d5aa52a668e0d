package trunk

import (
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/emiago/sipgo/sip"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/internal/quota"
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

func filterOnly() (*Agent, sip.TransportReadProps) {
	address := &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)}
	return &Agent{
		cfg:      telephony.Config{Log: slog.New(slog.DiscardHandler)},
		parser:   sip.NewParser(),
		streams:  streamFilter{partial: make(map[string]partial)},
		messages: quota.NewLimiter[netip.Addr](time.Second, 1000),
	}, sip.TransportReadProps{LocalAddr: address, RemoteAddr: address}
}

func TestMalformedMessageLeavesItsConnectionOpen(t *testing.T) {
	good := invite("<sip:1@b>", "")
	stream := []byte(good + "\r\n" + strings.Replace(good, "CSeq: 1", "CSeq: x", 1) + "HELLO\r\n\r\n" + good)
	for _, size := range []int{1, 7, len(stream)} {
		a, conn := filterOnly()
		var passed []byte
		for part := range slices.Chunk(stream, size) {
			accepted, err := a.filterStream(conn, part)
			require.NoError(t, err)
			passed = append(passed, accepted...)
		}
		assert.Equal(t, good+good, string(passed))
		assert.Empty(t, a.streams.partial)
	}
	a, conn := filterOnly()
	_, err := a.filterStream(conn, make([]byte, maxMessage+1))
	require.Error(t, err)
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
		a, conn := filterOnly()
		if passed, err := a.filterStream(conn, []byte(text)); err == nil && len(passed) > 4 {
			require.NoError(t, a.parser.NewSIPStream().ParseSIPStream(passed, func(sip.Message) {}))
		}
		if !isWellFormed(a.parser, []byte(text)) {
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
			a.dialogFor(m)
		case *sip.Response:
			a.observe(m)
			challengeIn(m)
			termsIn(m)
			grantedExpiry(m, &sip.ContactHeader{})
		}
	})
}
