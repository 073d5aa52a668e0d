package blackbox

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// goodOffer is a real offer with a microphone and two slots.
func goodOffer(t *testing.T) string {
	t.Helper()
	m, _ := testclient.Device(t, testclient.Engine(t, client.EngineConfig{}), client.MediaConfig{Slots: 2})
	sdp, _, err := m.Offer(false)
	require.NoError(t, err)
	return sdp
}

// without drops the lines that begin with prefix.
func without(sdp, prefix string) string {
	return regexp.MustCompile(`(?m)^`+regexp.QuoteMeta(prefix)+`.*\r\n`).ReplaceAllString(sdp, "")
}

func replace(sdp, pattern, by string) string {
	return regexp.MustCompile(pattern).ReplaceAllString(sdp, by)
}

func TestMaliciousOfferIsRejectedWithoutSideEffects(t *testing.T) {
	t.Parallel()
	s := start(t, "--limits", "off")
	room := testclient.Unique("hostile")
	watcher := s.Guest(t, "Watcher").WithSlots(room, 2)
	speaker := s.Guest(t, "Speaker").WithSlots(room, 2)
	watcher.WantHears(speaker)
	baseline := settledGoroutines(t, s)
	good := goodOffer(t)
	session, _, _ := strings.Cut(good, "m=")
	sections := strings.TrimPrefix(good, session)

	for name, c := range map[string]struct {
		sdp      string
		mayServe bool // the server may accept it
	}{
		"garbage":                    {"garbage", false},
		"binary":                     {"\x00\x01\x02\xff", false},
		"a lone line":                {"v=0\r\n", false},
		"thousands of v=0":           {strings.Repeat("v=0\r\n", 9_000), false},
		"a line of 60,000":           {"v=0\r\no=- 1 1 IN IP4 0.0.0.0\r\ns=" + strings.Repeat("x", 60_000) + "\r\n", false},
		"thousands of m-lines":       {session + strings.Repeat("m=audio 9 UDP/TLS/RTP/SAVPF 111\r\n", 1_500), false},
		"a thousand whole m-lines":   {good + strings.Repeat("m=audio 9 UDP/TLS/RTP/SAVPF 111\r\na=recvonly\r\n", 1_000), true},
		"negative port":              {strings.Replace(good, "m=audio 9 ", "m=audio -9 ", 1), false},
		"huge port":                  {strings.Replace(good, "m=audio 9 ", "m=audio 99999999999999999999 ", 1), false},
		"huge session id":            {replace(good, `o=- \d+`, "o=- 99999999999999999999999999"), true},
		"negative payload type":      {strings.ReplaceAll(good, " 111\r\n", " -111\r\n"), false},
		"huge payload type":          {strings.ReplaceAll(good, "111", "4294967407"), false},
		"NULs":                       {strings.ReplaceAll(good, "a=", "a=\x00"), false},
		"NUL in the ufrag":           {replace(good, `a=ice-ufrag:\S+`, "a=ice-ufrag:\x00\x00\x00\x00"), false},
		"no fingerprint":             {without(good, "a=fingerprint"), false},
		"bad fingerprint":            {replace(good, `a=fingerprint:\S+ \S+`, "a=fingerprint:sha-256 no:thing"), false},
		"unknown fingerprint hash":   {replace(good, `a=fingerprint:\S+`, "a=fingerprint:sha-9000"), false},
		"no ufrag":                   {without(good, "a=ice-ufrag"), false},
		"no ice-pwd":                 {without(good, "a=ice-pwd"), false},
		"short ice-pwd":              {replace(good, `a=ice-pwd:\S+`, "a=ice-pwd:x"), true},
		"oversized ufrag":            {replace(good, `a=ice-ufrag:\S+`, "a=ice-ufrag:"+strings.Repeat("u", 5_000)), true},
		"unknown setup":              {strings.ReplaceAll(good, "a=setup:actpass", "a=setup:banana"), true},
		"setup holdconn":             {strings.ReplaceAll(good, "a=setup:actpass", "a=setup:holdconn"), true},
		"no setup":                   {without(good, "a=setup"), true},
		"no mid":                     {without(good, "a=mid"), false},
		"the same mid thrice":        {replace(good, `a=mid:\S+`, "a=mid:0"), false},
		"oversized mid":              {replace(good, `a=mid:0`, "a=mid:"+strings.Repeat("m", 20_000)), true},
		"no m-lines":                 {session, false},
		"no BUNDLE":                  {without(good, "a=group:BUNDLE"), false},
		"no rtcp-mux":                {without(good, "a=rtcp-mux"), false},
		"no media at all in a group": {strings.Replace(good, "a=group:BUNDLE 0 1 2", "a=group:BUNDLE 7 8 9", 1), true},
		"no Opus":                    {replace(good, `opus/48000/2`, "PCMU/8000"), false},
		"plain RTP":                  {strings.ReplaceAll(good, "UDP/TLS/RTP/SAVPF", "RTP/AVP"), true},
		"only video":                 {strings.ReplaceAll(replace(good, `opus/48000/2`, "VP8/90000"), "m=audio", "m=video"), true},
		"an extra video m-line":      {good + strings.ReplaceAll(strings.ReplaceAll(replace(lastSection(good), `opus/48000/2`, "VP8/90000"), "m=audio", "m=video"), "a=mid:2", "a=mid:3"), true},
		"data channel":               {good + "m=application 9 UDP/DTLS/SCTP webrtc-datachannel\r\nc=IN IP4 0.0.0.0\r\na=mid:9\r\na=sctp-port:5000\r\n", true},
		"unknown kind":               {strings.ReplaceAll(good, "m=audio", "m=smell"), false},
		"ten thousand candidates":    {good + strings.Repeat("a=candidate:1 1 udp 1 10.0.0.1 9 typ host\r\n", 1_300), true},
		"bad candidate":              {good + "a=candidate:x y z\r\na=candidate:1 1 udp 1 999.0.0.1 99999999 typ host\r\n", true},
		"every extension id":         {good + manyLines("a=extmap:%d urn:x:%d\r\n", 1_500), true},
		"many codecs":                {good + manyLines("a=rtpmap:%d codec%d/48000\r\n", 1_500), true},
		"an SSRC that is no number":  {good + "a=ssrc:-1 cname:x\r\na=ssrc:x\r\na=ssrc:99999999999 cname:x\r\n", true},
		"truncated":                  {good[:len(good)/2], true},
		"media before the session":   {sections + session, false},
	} {
		t.Run(name, func(t *testing.T) {
			p := s.Guest(t, "Hostile")
			encoded, err := json.Marshal(c.sdp)
			require.NoError(t, err)
			require.LessOrEqual(t, len(encoded), 65_000, "the offer does not fit a frame")
			_, err = p.Join(wait.Context(t),
				client.JoinParams{Room: room, Offer: c.sdp, Sources: map[string]string{"0": "microphone"}})
			if err == nil && c.mayServe {
				p.MustLeave()
				return
			}
			assert.Contains(t, []int{400, -32602}, client.Code(err), "join gives %v", err)
			p.In(room) // the connection still works, and the room was not notified
			assert.NoError(t, p.Leave())
		})
	}
	watcher.WantHears(speaker)
	watcher.WantContinuous()
	wantGoroutines(t, s, baseline)
	leaveAll(t, watcher, speaker)
	wantEmpty(t, s)
}

func manyLines(format string, n int) string {
	var b strings.Builder
	for i := range n {
		fmt.Fprintf(&b, format, i, i)
	}
	return b.String()
}

func lastSection(sdp string) string { return sdp[strings.LastIndex(sdp, "m="):] }

func TestRejectedOfferEmitsNoEvents(t *testing.T) {
	t.Parallel()
	room := testclient.Unique("unseen")
	watcher := sharedServer(t).Guest(t, "Watcher").In(room)
	p := sharedServer(t).Guest(t, "Hostile")
	_, err := p.Join(wait.Context(t), client.JoinParams{Room: room, Offer: "garbage"})
	testclient.WantError(t, err, 400)
	p.In(room)
	testclient.Await(watcher, "participant_joined", func(e client.ParticipantEvent) bool {
		return e.Participant.ID == p.ID() && e.Version == watcher.Joined.Room.Version+1
	})
}

func TestNegotiateRejectsBadOfferAndKeepsMedia(t *testing.T) {
	t.Parallel()
	a, b := two(t)
	for _, sdp := range []string{"garbage", "v=0\r\n", without(goodOffer(t), "a=fingerprint")} {
		_, err := b.Negotiate(wait.Context(t), client.NegotiateParams{Offer: sdp})
		testclient.WantError(t, err, 400)
	}
	wantMutualAudio(a, b)
	_, err := b.Media.Restart(wait.Context(t), b.Client)
	require.NoError(t, err, "an ICE restart after that")
	a.WantHears(b)
}

func TestInvalidSourcesAreRejected(t *testing.T) {
	t.Parallel()
	p := sharedServer(t).Guest(t, "Ada")
	_, err := p.Join(wait.Context(t), client.JoinParams{
		Room: testclient.Unique("sources"), Offer: goodOffer(t), Sources: map[string]string{"0": "trumpet"},
	})
	assert.Contains(t, []int{400, -32602}, client.Code(err), "a source called trumpet gives %v", err)
	room := testclient.Unique("sources")
	a := sharedServer(t).Guest(t, "Ada").WithSlots(room, 1)
	b := sharedServer(t).Guest(t, "Bea")
	b.PrepareMedia(testclient.Engine(t, client.EngineConfig{}), client.MediaConfig{Slots: 1})
	offer, _, err := b.Media.Offer(false)
	require.NoError(t, err)
	b.MustJoin(client.JoinParams{Room: room, Offer: offer}) // an audio one not named is the microphone
	require.NoError(t, b.Media.Answer(b.Joined.Answer))
	a.WantHears(b)
}
