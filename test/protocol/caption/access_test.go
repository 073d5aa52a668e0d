package caption

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/server"
	"hubbub/signaling/client"
	"hubbub/test/helpers/fakestt"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/recordings"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

func wantProblemCause(p *testclient.Person, cause string) {
	p.T.Helper()
	testclient.Await(p, "caption_problem",
		func(e client.CaptionProblem) bool { return e.Problem == "failed" && e.Cause == cause })
}

func TestOnlyPermittedReadersCauseTranscription(t *testing.T) {
	inprocess.Test(t, withEngine(new(fakestt.Engine)), func(t *testing.T, s *inprocess.Server) {
		c := scenario.NewClub(t, s)
		set := func(who string) { c.Owner.MustCall("change_server", object{"transcription": who}, nil) }
		set("members")
		guest := s.Guest(t, "Gus").In(tea)
		c.Owner.MustCall("moderate", object{"room": tea, "user": guest.User(), "action": "role", "role": "host"}, nil)
		setCaptions(guest, true)
		wantProblemCause(guest, "not_allowed")
		wantCaptionStatus(guest, &client.CaptionStatus{})

		member := setCaptions(s.Member(t, "bea", nil).In(tea), true)
		wantCaptionStatus(guest, transcribing())
		set("hosts")
		wantCaptionStatus(guest, &client.CaptionStatus{})
		wantProblemCause(member, "not_allowed")
		send(member, "from a client")
		wantCaption(guest, "from a client")

		member.MustLeaveRoom()
		set("all")
		wantCaptionStatus(guest, transcribing())
		set("off")
		wantCaptionStatus(guest, &client.CaptionStatus{})

		c.Owner.MustMakeRoom("studio", client.RoomSettings{})
		assert.Equal(t, 403, c.Owner.In("studio").ErrorCode("record", object{"recording": true, "transcript": true}))
		recordings.Set(c.Owner, true)
	})
}

func TestQuotaLimitsTranscription(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		total, perUser time.Duration
		want           []string
	}{
		"of a user and their address": {0, time.Second, []string{"400", "1000"}},
		"of the server":               {time.Second, 0, []string{"400"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			engine := new(fakestt.Engine)
			s := inprocess.Start(t, func(cfg *server.Config) {
				withEngine(engine)(cfg)
				cfg.Transcription.Quota, cfg.Transcription.UserQuota = tc.total, tc.perUser
			})
			ada := s.From("203.0.113.1").Member(t, "ada", nil)
			ada.MustMakeRoom(tea, client.RoomSettings{})
			setCaptions(ada.WithSlots(tea, 2), true)
			fakestt.Say(t, ada.Media, fakestt.Phrase(400, 500*time.Millisecond))
			wantCaption(ada, "400")
			var refusal *client.Error
			require.ErrorAs(
				t,
				ada.Call(t.Context(), "record", object{"recording": true, "transcript": true}, nil),
				&refusal,
			)
			assert.Equal(t, []any{429, true}, []any{refusal.Code, refusal.Cooldown})

			neighbor := s.From("203.0.113.1").Member(t, "bea", nil).WithSlots(tea, 2)
			fakestt.Say(t, neighbor.Media, fakestt.Phrase(700, 500*time.Millisecond))
			wantProblemCause(ada, "quota")
			if tc.total == 0 {
				other := s.From("203.0.113.2").Member(t, "cem", nil).WithSlots(tea, 2)
				fakestt.Say(t, other.Media, fakestt.Phrase(1000, 500*time.Millisecond))
				wantCaption(ada, "1000")
			}
			assert.Equal(t, tc.want, engine.Heard())
		})
	}
}
