package user

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/server"
	"hubbub/service/user/accountcommand"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

// ownerInBrowser is like ada, for tests that also make HTTP requests as the owner.
func (s *accountServer) ownerInBrowser() (*browser, *person) {
	s.t.Helper()
	b := s.browser()
	b.signUp("ada", s.owner)
	connected := b.connect(client.ConnectParams{Conversations: true})
	return b, connected
}

func (b *browser) wantStatus(path string, status int) {
	b.t.Helper()
	response, err := b.Client.Get(b.URL + path)
	require.NoError(b.t, err)
	require.NoError(b.t, response.Body.Close())
	assert.Equal(b.t, status, response.StatusCode, path)
}

func TestOwnerExportsWhatTheUserWould(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, node *inprocess.Server) {
		s := own(t, node)
		owners, ada := s.ownerInBrowser()
		bens, id := s.member(ada, "ben")
		_, cy := s.member(ada, "cy")
		ben := bens.connect(client.ConnectParams{Conversations: true})
		direct := ada.MustOpenConversation(client.OpenParams{User: id}).ID
		seq := ada.MustPost(direct, "not by ben").Seq
		ben.MustPost(direct, "in private")
		ben.MustCall("react", object{"conversation": direct, "seq": seq, "emoji": "👍"}, nil)

		assert.Equal(t, 403, ada.ErrorCode("export_account", object{"user": id}))
		assert.Equal(t, 403, ada.ErrorCode("export_account", object{"user": id, "current": "wrong password"}))
		var ticket struct{ Path string }
		ada.MustCall("export_account", object{"user": id, "current": secret}, &ticket)
		theirs, _ := bens.get("/v1/account/export")
		got, _ := owners.get(ticket.Path)
		assert.JSONEq(t, string(theirs), string(got))
		assert.Contains(t, string(got), "in private")
		assert.NotContains(t, string(got), "not by ben")
		assert.Contains(t, string(got),
			fmt.Sprintf(`"reactions":[{"conversation":%q,"seq":%d,"emoji":"👍"}]`, direct, seq))
		assert.Contains(t, string(got), `"action":"account.created"`)
		entry := auditLog(ada, object{"action": "account.exported"})[0]
		assert.Equal(t, []string{ada.User(), id}, []string{entry.Actor.ID, entry.Target.ID})

		var offline bytes.Buffer
		require.NoError(t, server.Offline(t.Context(), s.DB, nil, func(r accountcommand.Runner) error {
			missing, err := r.Export(t.Context(), &offline, id, false)
			assert.Zero(t, missing)
			return err
		}))
		assert.JSONEq(t, strings.Replace(string(got), `,"files":[]`, "", 1), offline.String())

		owners.wantStatus("/v1/accounts/"+id+"/export", 403)
		owners.wantStatus(strings.Replace(ticket.Path, id, cy, 1), 403)
		s.browser().wantStatus(ticket.Path, 401)
		elsewhere := s.browser()
		require.NoError(t, elsewhere.signIn("ada", secret))
		elsewhere.wantStatus(ticket.Path, 403)
		time.Sleep(5 * time.Minute)
		owners.wantStatus(ticket.Path, 403)
	})
}

func TestExportHasOnlyTheUsersOwnAddresses(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, node *inprocess.Server) {
		s := own(t, node)
		bens, _ := s.member(s.ada(), "ben")
		require.NoError(t, s.browser().from("203.0.113.7").signIn("ben", secret))
		require.Error(t, s.browser().from("203.0.113.8").signIn("ben", "wrong password"))
		got, _ := bens.get("/v1/account/export")
		assert.Contains(t, string(got), "203.0.113.7")
		assert.NotContains(t, string(got), "203.0.113.8")
	})
}

func TestOwnerDeletesAnAccountOnAllNodes(t *testing.T) {
	inprocess.TestPair(t, scenario.TokensAndGuests, func(t *testing.T, a, b *inprocess.Server) {
		s := own(t, a)
		ada := s.ada()
		bens, id := (&accountServer{Server: b, t: t}).member(ada, "ben")
		ben := bens.connect(client.ConnectParams{Conversations: true})
		ben.MustCall("change_account", object{"login": "benjamin", "current": secret}, nil)
		direct := ben.MustOpenConversation(client.OpenParams{User: ada.User()}).ID
		ben.MustPost(direct, "axolotl")
		mod := s.staff(ada, "mod", "moderator")

		assert.Equal(t, 403, mod.ErrorCode("remove_account", object{"user": id, "current": secret}))
		assert.Equal(t, 403, ada.ErrorCode("remove_account", object{"user": id, "current": "wrong password"}))
		assert.Equal(t, 400, ada.ErrorCode("remove_account", object{"user": ada.User(), "current": secret}))
		for _, method := range []string{"remove_account", "export_account"} {
			testclient.WantError(t, s.key().Call(t.Context(), method, object{"user": mod.User()}, nil), 403)
		}
		ben.WantOpen()

		ada.MustCall("remove_account", object{"user": id, "current": secret}, nil)
		ben.WantClosed(client.CloseUnauthorized)
		bens.wantStatus("/v1/account/export", http.StatusUnauthorized)
		var posts, log json.RawMessage
		ada.MustCall("posts", object{"conversation": direct}, &posts)
		assert.NotContains(t, string(posts), "axolotl")
		ada.MustCall("audit_log", object{"user": id}, &log)
		assert.Contains(t, string(log), "account.login_changed")
		assert.NotContains(t, string(log), "benjamin")
		assert.Equal(t, id, auditLog(ada, object{"action": "account.deleted"})[0].Target.ID)
		assert.Equal(t, 404, ada.ErrorCode("remove_account", object{"user": id, "current": secret}))

		_, cy := s.member(ada, "cy")
		require.NoError(t, s.key().Call(t.Context(), "remove_account", object{"user": cy}, nil))
	})
}

func TestCommandsReachAllNodes(t *testing.T) {
	serving := func(cfg *server.Config) { cfg.AccountCommands = true }
	inprocess.TestPair(t, serving, func(t *testing.T, a, b *inprocess.Server) {
		s := own(t, a)
		ada := s.ada()
		bens, id := s.member(ada, "ben")
		elsewhere := (&accountServer{Server: b, t: t}).browser()
		submit := func(c accountcommand.Command) error { return accountcommand.Submit(t.Context(), a.DB, c) }
		for _, c := range []accountcommand.Command{{State: new(accountdb.Disabled)}, {Delete: true}} {
			require.NoError(t, submit(accountcommand.Command{User: id, State: new(accountdb.Active)}))
			var sessions []*person
			for _, device := range []*browser{bens, elsewhere} {
				require.NoError(t, device.signIn("ben", secret))
				sessions = append(sessions, device.connect(client.ConnectParams{}))
			}
			c.User = id
			began := time.Now()
			require.NoError(t, submit(c))
			for _, session := range sessions {
				session.WantClosed(client.CloseUnauthorized)
			}
			assert.Less(t, time.Since(began), 2*time.Second) // of virtual time
		}
		deleted := auditLog(ada, object{"action": "account.deleted"})
		require.Len(t, deleted, 1, "one node runs it")
		assert.Equal(t, object{"via": "cli"}, deleted[0].Details)

		for _, c := range []accountcommand.Command{
			{Delete: true}, {Role: new(accountdb.Member)}, {State: new(accountdb.Disabled)},
		} {
			c.User = ada.User()
			require.ErrorContains(t, submit(c), accountdb.ErrLastOwner.Error())
		}
		ada.WantOpen()
	})
}

func TestCommandIsWithdrawnWithoutANode(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		err := accountcommand.Submit(t.Context(), s.DB, accountcommand.Command{User: "ben", Delete: true})
		require.ErrorIs(t, err, accountcommand.ErrNoNode)
		var left int
		database.Scan(t, s.DB, &left, `SELECT count(*) FROM settings WHERE name LIKE 'command %'`)
		assert.Zero(t, left)
	})
}

func TestAuditLogByTimeAndExport(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, node *inprocess.Server) {
		owners, ada := own(t, node).ownerInBrowser()
		var times []int64
		for _, name := range []string{"tea", "milk", "water"} {
			time.Sleep(time.Second)
			times = append(times, time.Now().UnixMilli())
			ada.MustMakeRoom(name, client.RoomSettings{})
		}
		var log struct{ Entries []json.RawMessage }
		ada.MustCall("audit_log", object{"since": times[1], "until": times[2]}, &log)
		require.Len(t, log.Entries, 1)
		assert.Contains(t, string(log.Entries[0]), `"milk"`)
		assert.Equal(t, 400, ada.ErrorCode("audit_log", object{"since": times[2], "until": times[1]}))

		lines, _ := owners.get(fmt.Sprintf("/v1/audit-log/export?format=jsonl&since=%d&until=%d", times[1], times[2]))
		assert.JSONEq(t, string(log.Entries[0]), string(lines))
		table, header := owners.get("/v1/audit-log/export?action=room&room=tea&user=" + ada.User())
		assert.Contains(t, header.Get("Content-Disposition"), ".csv")
		assert.Equal(t, 2, strings.Count(string(table), "\r\n"), "%s", table)
		owners.wantStatus("/v1/audit-log/export?since=yesterday", 400)
		owners.wantStatus("/v1/audit-log/export?acton=room", 400)
		assert.Len(t, auditLog(ada, object{"action": "server.audit_exported"}), 2)
	})
}
