package caption

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/fakestt"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

func send(p *testclient.Person, text string) {
	p.T.Helper()
	require.NoError(p.T, p.SendCaption(wait.Context(p.T), client.CaptionParams{Text: text}))
}

func TestClientsCaptionWithoutAnEngine(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		host, ada := s.Member(t, "host", testclient.Grants{"role": "host"}).In(tea), s.Member(t, "ada", nil).In(tea)
		require.False(t, ada.Hello.Transcribes)
		viewer := setCaptions(s.Guest(t, "Vic").In(tea), true)
		wantCaptionStatus(ada, &client.CaptionStatus{})

		require.NoError(t, ada.SendCaption(t.Context(), client.CaptionParams{ID: "1", Text: "good", Partial: true}))
		ada.MustUpdate(client.Change{Muted: new(true)}) // as when push-to-talk is released
		require.NoError(t, ada.SendCaption(t.Context(),
			client.CaptionParams{ID: "1", Text: "good\n\u202emorning", Language: "en-US"}))
		partial, final := wantCaption(viewer, "good"), wantCaption(viewer, "good morning")
		require.Equal(t, partial.ID, final.ID)
		require.Equal(t, []bool{false, true}, []bool{partial.Final, final.Final})
		require.Equal(t, []string{ada.User(), ada.User(), "en-US"},
			[]string{final.User.ID, final.By.ID, final.Language})

		require.NoError(t,
			host.SendCaption(t.Context(), client.CaptionParams{ID: "1", Text: "for Ada", Participant: ada.ID()}))
		relayed := wantCaption(viewer, "for Ada")
		require.Equal(t, []string{ada.User(), host.User()}, []string{relayed.User.ID, relayed.By.ID})
		require.NotEqual(t, final.ID, relayed.ID, "nobody replaces another sender's caption")
		require.Empty(t, scenario.History(viewer))
	})
}

func TestSendCaptionIsChecked(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		host := setCaptions(s.Member(t, "host", testclient.Grants{"role": "host", "admin": true}).In(tea), true)
		ada, listener := s.Member(t, "ada", nil).In(tea),
			s.Member(t, "lis", testclient.Grants{"role": "listener"}).In(tea)
		muted, timedOut := s.Member(t, "mut", nil).In(tea), s.Member(t, "tim", nil).In(tea)
		host.MustModerate(client.Order{Participant: muted.ID(), Action: "server_mute"})
		require.NoError(t, host.SetTimeout(t.Context(), timedOut.User(), time.Hour))
		for name, c := range map[string]struct {
			from   *testclient.Person
			params object
			code   int
		}{
			"blank":             {ada, object{"text": " \n"}, 400},
			"too long":          {ada, object{"text": strings.Repeat("好", 501)}, 413},
			"partial, no id":    {ada, object{"text": "a", "partial": true}, 400},
			"bad language":      {ada, object{"text": "a", "language": "<b>"}, 400},
			"for another":       {ada, object{"text": "a", "participant": host.ID()}, 403},
			"for a stranger":    {host, object{"text": "a", "participant": "unknown"}, 404},
			"for a server mute": {host, object{"text": "a", "participant": muted.ID()}, 403},
			"listener":          {listener, object{"text": "a"}, 403},
			"server muted":      {muted, object{"text": "a"}, 403},
			"timed out":         {timedOut, object{"text": "a"}, 403},
		} {
			assert.Equal(t, c.code, c.from.ErrorCode("send_caption", c.params), name)
		}
		require.Empty(t, captionsOf(host))

		setCaptions(timedOut, true)
		send(ada, "everyone may read")
		wantCaption(timedOut, "everyone may read")
		wait.Until(t, "the rate limit",
			func() bool { return ada.ErrorCode("send_caption", object{"text": "a"}) == 429 })
		send(host, "others are not limited")
	})
}

func TestTogglingCaptionsIsRateLimitedPerAddress(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		pest := s.From("203.0.113.1").Guest(t, "Pest").In(tea)
		for range 10 {
			setCaptions(setCaptions(pest, true), false)
		}
		require.Equal(t, 429, pest.ErrorCode("captions", object{"enabled": true}))
		setCaptions(s.From("203.0.113.2").Guest(t, "Vic").In(tea), true)
	})
}

func TestCaptionsFollowBlocksBansAndDevices(t *testing.T) {
	inprocess.Test(t, withEngine(new(fakestt.Engine)), func(t *testing.T, s *inprocess.Server) {
		host, ada := s.Member(t, "host", testclient.Grants{"role": "host"}).In(tea), s.Member(t, "ada", nil).In(tea)
		viewer, banned := setCaptions(s.Member(t, "vic", nil).In(tea), true),
			setCaptions(s.Member(t, "ban", nil).In(tea), true)
		require.NoError(t, viewer.Block(t.Context(), ada.User()))
		host.MustModerate(client.Order{Participant: banned.ID(), Action: "ban"})
		s.Settle()
		send(ada, "blocked")
		send(host, "first")
		require.Equal(t, []string{"first"}, captionsOf(viewer))
		require.Empty(t, testclient.Received[client.Caption](banned, "caption"))

		viewer.Abort()
		resumed := scenario.Resume(s, viewer).In(tea)
		send(host, "after a resume")
		wantCaption(resumed, "after a resume")

		s.Member(t, "vic", nil).In(tea) // another device
		wantCaptionStatus(host, nil)
	})
}

func TestEncryptedRoomHasOnlyEncryptedCaptions(t *testing.T) {
	inprocess.Test(t, withEngine(new(fakestt.Engine)), func(t *testing.T, s *inprocess.Server) {
		key := client.GenerateRoomKey()
		join := func(user string) (*testclient.Person, *client.Encryption) {
			e, err := client.NewEncryption(tea, key)
			require.NoError(t, err)
			p := s.Member(t, user, testclient.Grants{"role": "host"})
			p.MustJoin(client.JoinParams{Room: tea, Encryption: e})
			return p, e
		}
		ada, _ := join("ada")
		viewer, keys := join("vic")
		setCaptions(viewer, true)
		wantCaptionStatus(ada, &client.CaptionStatus{Transcribing: false})
		require.Equal(t, 409, ada.ErrorCode("send_caption", object{"text": "plain"}))
		require.Equal(t, 409, ada.ErrorCode("send_caption", object{"text": "e2ee1:AAAA", "participant": viewer.ID()}))

		longest := strings.Repeat("😀", 500)
		send(ada, longest)
		sealed := testclient.Await(viewer, "caption", func(client.Caption) bool { return true })
		require.NotContains(t, sealed.Text, "😀")
		text, ok := keys.OpenCaption(sealed)
		require.True(t, ok)
		require.Equal(t, longest, text)
		_, _, ok = keys.Open(client.Message{User: sealed.User, Text: sealed.Text})
		require.False(t, ok, "a caption cannot be replayed as a message")
		sealed.User.ID = viewer.User()
		_, ok = keys.OpenCaption(sealed)
		require.False(t, ok, "nor as another speaker's")
	})
}

func TestCallsRelayCaptionsAndAreNeverTranscribed(t *testing.T) {
	inprocess.Test(t, withEngine(new(fakestt.Engine)), func(t *testing.T, s *inprocess.Server) {
		ada, bea := s.Member(t, "ada", nil), s.Member(t, "bea", nil)
		call := bea.MustAccept(ada.MustRing(bea.User(), "audio").ID).Room
		ada.In(call)
		setCaptions(bea.In(call), true)
		wantCaptionStatus(ada, &client.CaptionStatus{Transcribing: false})
		for _, text := range []string{"plain", "e2ee1:" + strings.Repeat("A", 1000)} {
			send(ada, text)
			wantCaption(bea, text)
		}
		require.Equal(t, 400, ada.ErrorCode("send_caption", object{"text": "e2ee1:not base64"}))
		require.NotZero(t, ada.ErrorCode("send_caption", object{"text": "forged", "participant": bea.ID()}))
	})
}

func TestCaptionsCrossNodes(t *testing.T) {
	inprocess.TestPair(t, withEngine(new(fakestt.Engine)), func(t *testing.T, a, b *inprocess.Server) {
		ada := a.Member(t, "ada", nil).In(tea)
		bea := setCaptions(b.Member(t, "bea", nil).In(tea), true)
		wantCaptionStatus(ada, transcribing())
		send(ada, "from the owner node")
		wantCaption(bea, "from the owner node")
		setCaptions(ada, true)
		send(bea, "from a follower")
		wantCaption(ada, "from a follower")
		require.Equal(t, []string{"from the owner node", "from a follower"}, captionsOf(bea))

		setCaptions(ada, false)
		b.Stop()
		wantCaptionStatus(ada, nil)
	})
}
