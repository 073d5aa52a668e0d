package chat

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

func queueOf(p *person, params client.ReportsParams) client.ReportPage {
	p.T.Helper()
	page, err := p.Reports(p.T.Context(), params)
	require.NoError(p.T, err)
	return page
}

func mustReport(p *person, params client.ReportParams) string {
	p.T.Helper()
	params.Reason = "spam"
	id, err := p.Report(p.T.Context(), params)
	require.NoError(p.T, err)
	return id
}

func TestReportKeepsEvidenceUntilResolved(t *testing.T) {
	onEachDatabase(t, func(t *testing.T, s *fileServer) {
		mod, host := moderator(t, s.Endpoint, "mod"), s.user("host").Person
		ada, ben := s.user("ada").Person, s.user("ben").Person
		id := host.MustMakeRoom("tea", client.RoomSettings{}).Conversation
		message := client.ReportParams{Conversation: id, Seq: ben.MustPost(id, "insult").Seq}
		require.NoError(t, mod.SetTimeout(t.Context(), "ada", time.Hour))
		require.NoError(t, ben.Block(t.Context(), "ada"))
		report := mustReport(ada, message)
		require.Equal(t, report, mustReport(ada, message))
		ben.MustCall("delete", map[string]any{"conversation": id, "seq": 1}, nil)
		aboutUser := mustReport(ada, client.ReportParams{User: "ben"})

		page := queueOf(mod, client.ReportsParams{Limit: 1})
		require.Equal(t, []any{2, aboutUser}, []any{page.Open, page.Reports[0].ID})
		page = queueOf(mod, client.ReportsParams{Before: page.Next})
		got := page.Reports[0]
		require.Equal(t, []string{"insult", "ben", "ada", "tea", ""},
			[]string{got.Message.Text, got.User.ID, got.Reporter.ID, got.Room, page.Next})
		require.NoError(t, overHTTP(host, "reports", client.ReportsParams{Room: "tea"}, &page))
		require.Equal(t, 1, page.Open)

		_, err := ben.ResolveReport(t.Context(), report, "dismissed")
		testclient.WantError(t, err, 404)
		resolved, err := host.ResolveReport(t.Context(), report, "actioned")
		require.NoError(t, err)
		require.Nil(t, resolved.Reporter)
		_, err = mod.ResolveReport(t.Context(), report, "dismissed")
		testclient.WantError(t, err, 409)
		page = queueOf(mod, client.ReportsParams{State: "resolved"})
		require.Equal(
			t,
			[]any{1, "actioned", "host"},
			[]any{page.Open, page.Reports[0].Outcome, page.Reports[0].ResolvedBy.ID},
		)

		backend := s.backend()
		require.NoError(t, backend.EraseUser(t.Context(), "ada"))
		require.Nil(t, queueOf(mod, client.ReportsParams{}).Reports[0].Reporter)
		require.NoError(t, backend.EraseUser(t.Context(), "ben"))
		require.Zero(t, queueOf(mod, client.ReportsParams{}).Open)
	})
}

func TestReportsReachOnlyTheirReviewers(t *testing.T) {
	inprocess.TestPair(t, scenario.TokensAndGuests, func(t *testing.T, a, b *inprocess.Server) {
		mod, host := moderator(t, b.Endpoint, "mod"), b.Reader(t, "host")
		ada, ben := a.Reader(t, "ada"), a.Reader(t, "ben")
		id := host.MustMakeRoom("tea", client.RoomSettings{}).Conversation
		direct := ben.MustOpenConversation(client.OpenParams{User: "ada"}).ID
		private := client.ReportParams{Conversation: direct, Seq: ben.MustPost(direct, "private").Seq, Reason: "spam"}
		require.Equal(t, 404, host.ErrorCode("report", private))
		require.Equal(t, 400, ben.ErrorCode("report", private))
		mustReport(ada, private)
		aboutHost := mustReport(ada, client.ReportParams{Conversation: id, Seq: host.MustPost(id, "rude").Seq})
		mustReport(ada, client.ReportParams{User: "mod"})
		ada.In("passing")
		guest := a.Guest(t, "Guest").In("passing")
		mustReport(guest, client.ReportParams{Seq: ada.MustChat("ephemeral").Seq})
		mustReport(ada, client.ReportParams{User: guest.User()})
		last := mustReport(ada, client.ReportParams{Conversation: id, User: "ben"})

		for p, want := range map[*person]int{mod: 5, host: 1} {
			testclient.Await(p, "reports_changed", func(e client.ReportsChangedEvent) bool { return e.Report == last })
			require.Len(t, testclient.Received[client.ReportsChangedEvent](p, "reports_changed"), want)
		}
		require.Empty(t, testclient.Received[client.ReportsChangedEvent](ada, "reports_changed"))
		require.Equal(t, 5, queueOf(mod, client.ReportsParams{}).Open)
		require.Equal(t, "ephemeral", queueOf(mod, client.ReportsParams{Room: "passing"}).Reports[1].Message.Text)
		require.Equal(t, 1, queueOf(host, client.ReportsParams{Room: "tea"}).Open)
		require.Equal(t, 403, host.ErrorCode("reports", client.ReportsParams{}))
		require.Equal(t, 403, ada.ErrorCode("reports", client.ReportsParams{Room: "passing"}))
		_, err := host.ResolveReport(t.Context(), aboutHost, "dismissed")
		testclient.WantError(t, err, 404)

		require.NoError(t, host.RemoveRoom(t.Context(), "tea"))
		cy := b.Reader(t, "cy")
		cy.MustMakeRoom("tea", client.RoomSettings{})
		require.Empty(t, queueOf(cy, client.ReportsParams{Room: "tea"}).Reports, "it is another room")
	})
}

func TestReportsAreRateLimited(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		ada := s.Reader(t, "ada")
		s.Reader(t, "ben")
		for range 10 {
			mustReport(ada, client.ReportParams{User: "ben"})
		}
		require.Equal(t, 429, ada.ErrorCode("report", client.ReportParams{User: "ben", Reason: "spam"}))
	})
}

func TestReportThatAHostDismissedGoesToTheModerators(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		mod, host := s.Member(t, "mod", testclient.Grants{"admin": true}), s.Reader(t, "host")
		ada, tea := s.Reader(t, "ada"), host.MustMakeRoom("tea", client.RoomSettings{}).Conversation
		s.Reader(t, "friend").MustPost(tea, "rude")
		message := client.ReportParams{Conversation: tea, Seq: 1}
		dismiss := func(p *person, id string) {
			p.MustCall("resolve_report", object{"report": id, "outcome": "dismissed"}, nil)
		}
		dismiss(host, mustReport(ada, message))

		appeal := mustReport(ada, message)
		require.Zero(t, queueOf(host, client.ReportsParams{Room: "tea"}).Open)
		require.Equal(t, 1, queueOf(mod, client.ReportsParams{}).Open)
		dismiss(mod, appeal)
		require.Equal(t, appeal, mustReport(ada, message))
	})
}
