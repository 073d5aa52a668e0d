package core

import (
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/cluster"
	"hubbub/internal/storage"
	"hubbub/server"
	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/gossip"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/simnet"
	"hubbub/test/helpers/testclient"
)

// probe is a request whose result shows whether a node knows of a change.
type probe func(*inprocess.Server) any

// mirroredTable describes a rule that each node reads from its copy of a table.
type mirroredTable struct {
	table    string // in SQL
	interval time.Duration
	// prepare returns a change that takes access away, and its probe.
	prepare func(t *testing.T, first *inprocess.Server, owner *person) (restrict func(), _ probe)
	// The probe's results: before the change, after it, and on a node without a copy.
	open, restricted, unloaded any
}

// mirroredTables has an entry for every user of api/mirror.
var mirroredTables = []mirroredTable{
	{
		table: "user_bans", interval: time.Minute, open: 0, restricted: 403, unloaded: 503,
		prepare: func(t *testing.T, _ *inprocess.Server, owner *person) (func(), probe) {
			t.Helper()
			return func() { owner.MustCall("ban_user", object{"user": "eve"}, nil) }, func(s *inprocess.Server) any {
				return s.ConnectErrorCode(t, client.ConnectParams{Token: testclient.Token(t, "eve", nil)})
			}
		},
	},
	{
		table: "broadcast_keys", interval: 15 * time.Second, open: 415, restricted: 401, unloaded: 503,
		prepare: func(t *testing.T, _ *inprocess.Server, owner *person) (func(), probe) {
			t.Helper()
			owner.MustMakeRoom("den", client.RoomSettings{})
			key, err := owner.CreateStreamKey(t.Context(), "den", "Show")
			require.NoError(t, err)
			return func() { owner.MustCall("revoke_stream_key", object{"room": "den", "key": key.Key.ID}, nil) },
				func(s *inprocess.Server) any { return statusOfPost(t, s, "/v1/whip/den", key.Token) }
		},
	},
	{
		table: "grant_changes", interval: 15 * time.Second, open: 0, restricted: 401, unloaded: 401,
		prepare: func(t *testing.T, _ *inprocess.Server, owner *person) (func(), probe) {
			t.Helper()
			owner.MustMakeRoom("den", client.RoomSettings{Enter: new("invited")})
			var made struct{ ID, Token string }
			owner.MustCall("invite", object{"room": "den"}, &made)
			return func() { owner.MustCall("revoke_grants", object{"room": "den", "grants": []string{made.ID}}, nil) },
				func(s *inprocess.Server) any {
					return s.ConnectErrorCode(t, client.ConnectParams{Token: made.Token, Name: "Gus"})
				}
		},
	},
	{
		table: "record_changes", interval: 15 * time.Second, open: 0, restricted: 403, unloaded: 503,
		prepare: func(t *testing.T, first *inprocess.Server, owner *person) (func(), probe) {
			t.Helper()
			first.Reader(t, "eve")
			return func() { require.NoError(t, owner.SetTimeout(t.Context(), "eve", time.Hour)) },
				func(s *inprocess.Server) any {
					eve := s.Member(t, "eve", nil)
					if err := eve.TryJoin(testclient.Unique("room")); err != nil {
						return client.Code(err)
					}
					return eve.ErrorCode("chat", object{"text": "hello"})
				}
		},
	},
	{
		table: "room_changes", interval: 15 * time.Second, open: 0, restricted: 403, unloaded: 503,
		prepare: func(t *testing.T, _ *inprocess.Server, owner *person) (func(), probe) {
			t.Helper()
			owner.MustMakeRoom("den", client.RoomSettings{})
			return func() { scenario.ChangeRoom(owner, "den", client.RoomSettings{Enter: new("invited")}) },
				func(s *inprocess.Server) any {
					return client.Code(s.Member(t, testclient.Unique("user"), nil).TryJoin("den"))
				}
		},
	},
	{
		table: "accounts", interval: time.Minute, open: 409, restricted: 401, unloaded: 503,
		prepare: func(t *testing.T, _ *inprocess.Server, owner *person) (func(), probe) {
			t.Helper()
			token, err := owner.MakeRemoteToken(t.Context())
			require.NoError(t, err)
			return func() { owner.MustCall("sign_out_others", nil, nil) },
				func(s *inprocess.Server) any { return statusOfPost(t, s, "/v1/remote/mute", token) }
		},
	},
	{
		table: "settings", interval: time.Minute, open: "all", restricted: "off", unloaded: "members",
		prepare: func(t *testing.T, _ *inprocess.Server, owner *person) (func(), probe) {
			t.Helper()
			owner.MustCall("change_server", object{"transcription": "all"}, nil)
			return func() { owner.MustCall("change_server", object{"transcription": "off"}, nil) },
				func(s *inprocess.Server) any { return s.Guest(t, "Gus").Hello.Home.Transcription }
		},
	},
}

func statusOfPost(t *testing.T, s *inprocess.Server, path, token string) int {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, s.URL+path, nil)
	require.NoError(t, err)
	r.Header.Set("Authorization", "Bearer "+token)
	response, err := s.HTTP.Do(r)
	require.NoError(t, err)
	require.NoError(t, response.Body.Close())
	return response.StatusCode
}

// mirrorTest is a cluster whose first node makes the change of a mirroredTable.
type mirrorTest struct {
	mirroredTable

	t        *testing.T
	network  *simnet.Network
	db       *storage.DB
	start    func(func(*server.Config)) *inprocess.Server
	nodes    []*cluster.Nodes
	restrict func()
	probe    probe
}

func forEachMirror(t *testing.T, test func(t *testing.T, m *mirrorTest)) {
	t.Helper()
	t.Parallel()
	for _, table := range mirroredTables {
		t.Run(table.table, func(t *testing.T) {
			inprocess.TestNode(t,
				func(t *testing.T, network *simnet.Network, start func(func(*server.Config)) *inprocess.Server) {
					m := &mirrorTest{mirroredTable: table, t: t, network: network, db: database.File(t), start: start}
					first := m.join("first")
					link, err := first.Node.FirstOwner(t.Context())
					require.NoError(t, err)
					m.restrict, m.probe = table.prepare(t, first, first.Owner(t, link))
					test(t, m)
				})
		})
	}
}

func (m *mirrorTest) join(name string) *inprocess.Server {
	own := gossip.Listen(m.t, m.network, name, m.nodes...)
	s := m.start(func(cfg *server.Config) {
		scenario.TokensAndGuests(cfg)
		cfg.Nodes, cfg.ClusterKeys, cfg.Storage = own, [][]byte{gossip.Key}, m.db
	})
	require.NoError(m.t, own.Start(s.Node.Rooms()))
	m.nodes = append(m.nodes, own)
	gossip.Meet(m.t, m.nodes...)
	return s
}

// outage makes the table unreadable.
func (m *mirrorTest) outage() (end func()) {
	database.Exec(m.t, m.db, `ALTER TABLE `+m.table+` RENAME TO hidden`)
	return func() { database.Exec(m.t, m.db, `ALTER TABLE hidden RENAME TO `+m.table) }
}

// mirrorRetry covers the retry of a failed read.
const mirrorRetry = 2 * time.Second

func TestMirroredChangeAppliesBeforeTheResponse(t *testing.T) {
	forEachMirror(t, func(t *testing.T, m *mirrorTest) {
		other := m.join("other")
		require.Equal(t, m.open, m.probe(other))
		m.restrict()
		require.Equal(t, m.restricted, m.probe(other))
	})
}

func TestMirrorPollsForAMissedChange(t *testing.T) {
	forEachMirror(t, func(t *testing.T, m *mirrorTest) {
		other := m.join("other")
		m.network.Split(map[string]int{"other": 1})
		m.restrict()
		time.Sleep(m.interval)
		require.Equal(t, m.restricted, m.probe(other))
	})
}

func TestNodeThatStartsDuringAnOutageCopiesMirrors(t *testing.T) {
	forEachMirror(t, func(t *testing.T, m *mirrorTest) {
		m.restrict()
		m.outage()
		time.Sleep(m.interval + mirrorRetry) // the first node fails to read, and retains its copy
		late := m.join("late")
		time.Sleep(mirrorRetry)
		require.Equal(t, m.restricted, m.probe(late))
	})
}

func TestMissedChangeIsCopiedDuringAnOutage(t *testing.T) {
	forEachMirror(t, func(t *testing.T, m *mirrorTest) {
		other := m.join("other")
		m.network.Split(map[string]int{"other": 1})
		time.Sleep(10 * time.Second) // until the change does not wait for it
		m.restrict()
		time.Sleep(mirrorRetry)
		m.outage()
		require.Equal(t, m.open, m.probe(other))
		m.network.Split(nil)
		time.Sleep(m.interval + mirrorRetry)
		require.Equal(t, m.restricted, m.probe(other))
	})
}

func TestMirrorWithoutACopyFailsClosed(t *testing.T) {
	forEachMirror(t, func(t *testing.T, m *mirrorTest) {
		end := m.outage()
		alone := m.start(func(cfg *server.Config) {
			scenario.TokensAndGuests(cfg)
			cfg.Storage = m.db
		})
		require.Equal(t, m.unloaded, m.probe(alone))
		end()
		time.Sleep(mirrorRetry)
		require.Equal(t, m.open, m.probe(alone))
	})
}

// The requests are those that a node of v0.1.0 sends during a rolling upgrade.
func TestMirrorsServeEarlierReleases(t *testing.T) {
	inprocess.TestNode(
		t,
		func(t *testing.T, network *simnet.Network, start func(func(*server.Config)) *inprocess.Server) {
			m := &mirrorTest{t: t, network: network, db: database.File(t), start: start}
			s := m.join("upgraded")
			ada := s.Member(t, "ada", testclient.Grants{"admin": true})
			ada.MustMakeRoom("den", client.RoomSettings{})
			s.Reader(t, "eve")
			require.NoError(t, ada.Block(t.Context(), "eve"))
			link, err := ada.SetListenLink(t.Context(), "den", true)
			require.NoError(t, err)
			earlier := gossip.Listen(t, network, "earlier", m.nodes...)
			require.NoError(t, earlier.Start(gossip.NoRooms{}))
			gossip.Meet(t, earlier, m.nodes[0])

			for _, c := range []struct{ kind, request, response string }{
				{"records changed", `{}`, `{}`},
				{"rooms changed", `{}`, `{}`},
				{"broadcast_keys_changed", `{}`, `{}`},
				{"token_user", `{"user":"eve"}`, `{}`},
				{"people", `{"server":true}`, `{}`},
				{"records known", `{"kind":"","owner":""}`, `[{"kind":"block","owner":"ada","subject":"eve",`},
				{"records known", `{"kind":"block","owner":"ada","subject":"eve"}`, `null`},
				{"rooms known", `{"after":0}`, `"den"`},
				{"broadcast_key_withdrawn", `{"room":"den","secret":"` + link.ListenToken + `"}`, `{}`},
			} {
				response, err := earlier.Request(t.Context(), m.nodes[0].Self(), c.kind, []byte(c.request))
				require.NoError(t, err, c.kind)
				require.Contains(t, string(response), c.response, c.kind)
			}
			require.Equal(t, http.StatusUnauthorized, statusOfPost(t, s, "/v1/whep/den", link.ListenToken))
		},
	)
}
