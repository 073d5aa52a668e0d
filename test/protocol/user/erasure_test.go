package user

import (
	"bytes"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/cluster"
	"hubbub/internal/storage"
	"hubbub/server"
	"hubbub/service/integration/webhook"
	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/gossip"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/simnet"
	"hubbub/test/helpers/testclient"
)

// What identifies the erased user. Their name, their logins and all their texts contain erasedMark.
const (
	erasedMark    = "zebulon"
	erasedAddress = "203.0.113.77"
)

// TestErasureLeavesNoTraceInAnyTable erases a user on one node while the other still has their data in its write
// queues. On virtual time, the erasure follows the outage before any queue retries.
func TestErasureLeavesNoTraceInAnyTable(t *testing.T) {
	inprocess.TestNode(t, func(t *testing.T, net *simnet.Network, start func(func(*server.Config)) *inprocess.Server) {
		db, hooks := database.Open(t, storage.Location{Memory: true}), new(webhookBodies)
		var nodes []*cluster.Nodes
		startNode := func(name string) *inprocess.Server {
			joined := gossip.Listen(t, net, name, nodes...)
			nodes = append(nodes, joined)
			s := start(func(cfg *server.Config) {
				scenario.TokensAndGuests(cfg)
				cfg.Nodes, cfg.ClusterKeys, cfg.Storage = joined, [][]byte{gossip.Key}, db
				cfg.Webhooks.Transport = hooks
				cfg.Webhooks.Receivers = []webhook.Receiver{
					{Name: "crm", URL: "https://crm.example", Events: webhook.Kinds()},
				}
			})
			require.NoError(t, joined.Start(s.Node.Rooms()))
			return s
		}
		a, b := own(t, startNode("a")), &accountServer{Server: startNode("b"), t: t}
		gossip.Meet(t, nodes...)
		owner := a.ada()
		device := b.browser().from(erasedAddress)
		id := device.signUp(erasedMark, invite(owner, object{})).Account.ID
		owner.MustCall("change_person", object{"user": id, "role": "moderator"}, nil)
		user := device.connect(client.ConnectParams{Conversations: true})
		a.Reader(t, "stranger")
		useStoredFeatures(device, user, owner)
		inCourt := func(name string) *person { return b.Reader(t, name).In("court") }
		banned, promoted, host := inCourt("banned"), inCourt("promoted"), inCourt("host")
		scenario.SetRole(owner, "court", "host", "host")
		court := user.In("court").MustOpenConversation(client.OpenParams{Room: "court"}).ID
		chatting := device.connect(client.ConnectParams{}).In("ephemeral")
		time.Sleep(time.Second)
		require.Subset(t, tablesWith(t, db, erasedMark), []string{"accounts", "audit_log", "files", "people", "posts"})
		require.Contains(t, tablesWith(t, db, erasedAddress), "rooms")

		setReadOnly(t, db, true)
		require.Zero(t, user.MustChat("buffered by "+erasedMark).Seq)
		host.MustCall("post", object{"conversation": court, "text": "mentions the user", "mentions": []string{id}}, nil)
		host.MustWhisper(id, "a first whisper")
		user.MustWhisper("promoted", "whispered by "+erasedMark)
		chatting.MustChat("unstored by " + erasedMark)
		user.MustModerate(client.Order{Action: "ban", Participant: banned.ID()})
		user.MustModerate(client.Order{Action: "role", Role: "host", Participant: promoted.ID()})
		owner.In("court").MustModerate(client.Order{Action: "mute", Participant: user.ID()})
		user.MustHangUp(user.MustRing("host", "audio").ID)
		erase := object{"user": id, "current": secret}
		require.Equal(t, http.StatusServiceUnavailable, owner.ErrorCode("remove_account", erase))
		setReadOnly(t, db, false)
		owner.MustCall("remove_account", erase, nil)
		time.Sleep(3 * time.Minute) // for the queues, the deliveries and the sweeper

		require.Empty(t, tablesWith(t, db, erasedMark))
		// Tombstones and delivered events have no content, and expire later than this test can wait.
		database.Exec(t, db, `DELETE FROM records WHERE value = '' AND network = '' AND writer = '' AND expires_at > 0`)
		database.Exec(t, db, `DELETE FROM webhook_events WHERE taken_at IS NOT NULL AND body = ''`)
		// The ID stays as the maker of a bot and of a link. The audit log has its own retention.
		require.Equal(t, []string{"accounts", "audit_log", "links"}, tablesWith(t, db, id))
		require.Equal(t, []string{"audit_log"}, tablesWith(t, db, erasedAddress))
		require.NotContains(t, hooks.String(), "unstored by")
		require.NotContains(t, hooks.String(), "buffered by")
		require.Contains(t, hooks.String(), "mentions the user", "the messages of others are stored")
		var roles string
		database.Scan(t, db, &roles, `SELECT group_concat(id || ' ' || role, ', ' ORDER BY id)
			FROM room_people JOIN people ON key = person WHERE id IN ('banned', 'promoted')`)
		require.Equal(t, "banned banned, promoted speaker", roles, "the user's decisions hold, but make no host")
	})
}

// useStoredFeatures has a moderator leave data with each feature that needs no media. It creates the room "court".
func useStoredFeatures(device *browser, user, other *person) {
	t := device.t
	upload := func(content string) string {
		id, err := device.Upload(t.Context(), erasedMark+".bin", strings.NewReader(content))
		require.NoError(t, err)
		return id
	}
	avatar := picture(t, 64, 64, 255)
	require.NoError(t, device.Do(t.Context(), http.MethodPut, "/v1/account/picture", "image/png", avatar, nil))
	court := user.MustMakeRoom("court", client.RoomSettings{}).Conversation
	direct := user.MustOpenConversation(client.OpenParams{User: other.User()}).ID
	group := user.MustOpenConversation(client.OpenParams{Users: []string{other.User()}, Name: "plans"}).ID
	own := object{"conversation": court, "seq": user.MustPost(court, "posted by "+erasedMark, other.User()).Seq}
	others := object{"conversation": court, "seq": other.MustPost(court, "hello", user.User()).Seq}
	with := func(post, more object) object {
		maps.Copy(more, post)
		return more
	}
	for _, request := range []struct {
		by     *person
		method string
		params object
	}{
		{user, "change_account", object{"login": erasedMark + "2", "about": erasedMark, "current": secret}},
		{user, "post", object{"conversation": direct, "text": erasedMark, "files": []string{upload("notes")}}},
		{user, "post", object{"conversation": group, "text": erasedMark}},
		{user, "edit", with(own, object{"text": "edited by " + erasedMark})},
		{user, "pin", with(others, object{"pinned": true})},
		{user, "react", with(others, object{"emoji": "👍"})},
		{user, "read", others},
		{user, "report", with(others, object{"reason": "reported by " + erasedMark})},
		{other, "report", with(own, object{"reason": "spam"})},
		{other, "whisper", object{"to": user.User(), "text": "hello"}},
		{other, "make_group", object{"name": "crew", "add": []string{user.User()}}},
		{user, "block", object{"user": "stranger"}},
		{user, "set_status", object{"status": "dnd"}},
		{user, "timeout", object{"user": "stranger", "duration": 3_600_000}},
		{user, "ban_user", object{"user": "spammer"}},
		{user, "make_link", object{"kind": "invite"}},
		{user, "make_room", object{"name": "den", "enter": "members"}},
		{user, "invite_link", object{"room": "den"}},
		{user, "make_bot", object{"name": "Clock"}},
		{user, "make_remote_token", object{}},
		{user, "set_quiet_hours", object{"quiet": object{"from": 60, "to": 120, "zone": "UTC"}}},
		{user, "create_emoji", object{"name": "tea", "file": upload(string(avatar))}},
		{user, "add_sound", object{
			"room": "court", "file": upload(testclient.Wave(440, time.Second)), "name": "Horn", "emoji": "📯",
		}},
		{user, "create_stream_key", object{"room": "court", "name": "OBS"}},
		{user, "set_listen_link", object{"room": "court", "enabled": true}},
	} {
		request.by.MustCall(request.method, request.params, nil)
	}
}

// setReadOnly begins or ends an outage of an in-memory database, which has a single connection.
func setReadOnly(t *testing.T, db *storage.DB, readOnly bool) {
	t.Helper()
	require.NoError(t, db.Read(t.Context(), func(q storage.Querier) error {
		_, err := q.ExecContext(t.Context(), fmt.Sprint("PRAGMA query_only = ", readOnly))
		return err
	}))
}

// tablesWith returns the SQLite tables that have a text in any column, ignoring case. It skips the search
// index, which is compacted only on disk: see TestDeletedTextIsErasedFromDatabaseFiles.
func tablesWith(t *testing.T, db *storage.DB, text string) (tables []string) {
	t.Helper()
	var columns [][2]string
	require.NoError(t, db.Read(t.Context(), func(q storage.Querier) error {
		return storage.Each(t.Context(), q, `SELECT t.name, c.name FROM sqlite_schema t, pragma_table_info(t.name) c
			WHERE t.type = 'table' AND t.name <> 'search_data' ORDER BY t.name`, nil, func(scan func(...any) error) error {
			columns = append(columns, [2]string{})
			last := &columns[len(columns)-1]
			return scan(&last[0], &last[1])
		})
	}))
	for _, c := range columns {
		var found bool
		database.Scan(t, db, &found, fmt.Sprintf(`SELECT EXISTS (SELECT 1 FROM %q
			WHERE instr(lower(%[2]q), lower($1)) OR instr(CAST(%[2]q AS BLOB), CAST($1 AS BLOB)))`, c[0], c[1]), text)
		if found {
			tables = append(tables, c[0])
		}
	}
	return slices.Compact(tables)
}

// webhookBodies is a receiver that accepts and records all events.
type webhookBodies struct {
	mu  sync.Mutex
	all bytes.Buffer
}

func (w *webhookBodies) RoundTrip(r *http.Request) (*http.Response, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	_, err := io.Copy(&w.all, r.Body)
	return &http.Response{StatusCode: http.StatusNoContent, Body: http.NoBody, Request: r}, err
}

func (w *webhookBodies) String() string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.all.String()
}
