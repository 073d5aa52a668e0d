package core

import (
	"bytes"
	"encoding/json"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/server"
	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/logcapture"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/tier"
)

func owner(t *testing.T, s *inprocess.Server, at testclient.Endpoint) *person {
	t.Helper()
	link, err := s.Node.FirstOwner(t.Context())
	require.NoError(t, err)
	return at.Owner(t, link)
}

// audited returns the first page of the audit log as text, oldest first.
func audited(t *testing.T, s *inprocess.Server, q client.AuditQuery) (lines []string) {
	t.Helper()
	s.Settle()
	entries, err := backend(s).AuditLog(t.Context(), q)
	require.NoError(t, err)
	for _, e := range slices.Backward(entries) {
		details, err := json.Marshal(e.Details)
		require.NoError(t, err)
		details = bytes.TrimPrefix(details, []byte("null"))
		lines = append(
			lines,
			strings.Join(
				strings.Fields(fmt.Sprintln(e.Action, e.Actor.Name, e.Address, e.Target.Name, e.Room, string(details))),
				" ",
			),
		)
	}
	return lines
}

func TestAuditLogRecordsSuccessfulActions(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		boss := owner(t, s, s.From("198.51.100.1"))
		ada := s.From("198.51.100.2").Reader(t, "ada")
		name := ada.Hello.User.Name
		tea := boss.MustMakeRoom("tea", client.RoomSettings{})
		boss.In("tea")
		ada.In("tea")
		spam, own := ada.MustPost(tea.Conversation, "spam"), boss.MustPost(tea.Conversation, "typo")
		require.Equal(t, 403, ada.ErrorCode("lock", object{"locked": true}))
		boss.MustCall("lock", object{"locked": true}, nil)
		boss.MustCall("lock", object{"locked": false}, nil)
		boss.MustCall("delete", object{"conversation": tea.Conversation, "seq": own.Seq}, nil)
		boss.MustCall("delete", object{"conversation": tea.Conversation, "seq": spam.Seq}, nil)
		boss.MustModerate(client.Order{Action: "remove", Participant: ada.ID()})
		boss.MustCall("change_account", object{"about": "not audited"}, nil)
		boss.MustCall("change_account", object{"password": "another horse", "current": "correct horse"}, nil)
		boss.MustMakeBot("Dice")
		_, err := s.From("203.0.113.9").HTTPClient("").SignIn(t.Context(), "boss", "correct horse")
		testclient.WantError(t, err, 401)
		_, err = s.From("203.0.113.9").HTTPClient("").SignIn(t.Context(), "my-secret-password", "boss")
		testclient.WantError(t, err, 401)
		wrong := backend(s)
		wrong.Key += "x"
		testclient.WantError(t, wrong.Call(t.Context(), "ping", nil, nil), 401)

		const by = " Boss 198.51.100.1"
		all := audited(t, s, client.AuditQuery{})
		require.Len(t, all, 12)
		assert.Contains(t, all[1], "sign_in.succeeded"+by)
		assert.Equal(t, []string{
			"account.created" + by + ` {"role":"owner","state":"active"}`,
			"room.created" + by + " tea",
			"room.locked" + by + " tea",
			"room.unlocked" + by + " tea",
			"message.deleted" + by + " " + name + fmt.Sprintf(` {"conversation":%q,"seq":1}`, tea.Conversation),
			"room.moderated" + by + " " + name + ` tea {"action":"remove"}`,
			"account.password_changed" + by,
			"bot.created" + by + " Dice",
			`sign_in.failed 203.0.113.9 Boss {"method":"password"}`,
			`sign_in.failed 203.0.113.9 {"method":"password"}`,
			`sign_in.failed 127.0.0.1 {"method":"api_key"}`,
		}, slices.Delete(all, 1, 2))
		assert.Len(t, audited(t, s, client.AuditQuery{User: "ada", Action: "room"}), 1)

		require.NoError(t, backend(s).EraseUser(t.Context(), "ada"))
		assert.Equal(t, []string{"room.moderated" + by + ` tea {"action":"remove"}`},
			audited(t, s, client.AuditQuery{User: "ada", Action: "room"}), "names are erased")
	})
}

func TestFailedSignInsAreLoggedAtABoundedRate(t *testing.T) {
	tier.CI(t)
	var log logcapture.Text
	inprocess.Test(t, func(cfg *server.Config) {
		scenario.TokensOnly(cfg)
		cfg.Logger, cfg.AuditRetention = slog.New(slog.NewJSONHandler(&log, nil)), 2*time.Hour
	}, func(t *testing.T, s *inprocess.Server) {
		guess := func(from string) {
			h := s.From(from).HTTPClient("")
			h.Key = testclient.TestKey.ID + ":guess"
			testclient.WantError(t, h.Call(t.Context(), "ping", nil, nil), 401)
		}
		for range 50 {
			guess("203.0.113.9")
		}
		guess("203.0.113.10")
		assert.Equal(t, 21, strings.Count(log.String(), `"msg":"sign-in failed"`))
		entries := audited(t, s, client.AuditQuery{})
		require.Len(t, entries, 21)
		assert.Equal(t, `sign_in.failed 203.0.113.10 {"method":"api_key","omitted":30}`, entries[20])

		time.Sleep(2*time.Hour + 2*time.Minute)
		assert.Empty(t, audited(t, s, client.AuditQuery{}), "after the retention")
	})
}

func TestAddressOfUndeclaredProxyIsNotLogged(t *testing.T) {
	inprocess.Test(
		t,
		func(cfg *server.Config) { scenario.TokensOnly(cfg); cfg.Proxies = nil },
		func(t *testing.T, s *inprocess.Server) {
			_, err := s.From("203.0.113.9").HTTPClient("").SignIn(t.Context(), "boss", "correct horse")
			testclient.WantError(t, err, 401)
			assert.Equal(t, []string{`sign_in.failed {"method":"password"}`}, audited(t, s, client.AuditQuery{}))
		},
	)
}
