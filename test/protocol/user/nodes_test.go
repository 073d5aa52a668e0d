package user

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/cluster"
	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/internal/storage"
	"hubbub/server"
	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/gossip"
	"hubbub/test/helpers/openid"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// serveNodes starts a two-node cluster with a shared database. change may be nil.
func serveNodes(t *testing.T, change func(*server.Config)) []*accountServer {
	t.Helper()
	at := storage.Location{Postgres: database.PostgresURL(t)}
	names := []string{"a", "b"}
	nodes := make([]*accountServer, len(names))
	var all []*cluster.Nodes
	for i, name := range names {
		members := gossip.Listen(t, nil, name, all...)
		nodes[i] = serve(t, func(cfg *server.Config) {
			cfg.Storage, cfg.Nodes, cfg.ClusterKeys = database.Open(t, at), members, [][]byte{gossip.Key}
			unlimited(cfg)
			if change != nil {
				change(cfg)
			}
		})
		require.NoError(t, members.Start(nodes[i].Node.Rooms()))
		all = append(all, members)
	}
	gossip.Meet(t, all...)
	return nodes
}

func TestDeviceSignOutPropagatesToAllNodes(t *testing.T) {
	t.Parallel()
	nodes := serveNodes(t, nil)
	here, there := nodes[0].browser(), nodes[1].browser()
	in := here.signUp("ada", nodes[0].owner)
	require.NoError(t, there.signIn("ada", secret))
	ada, phone := here.connect(client.ConnectParams{}), there.connect(client.ConnectParams{})
	moved := nodes[1].browser().connect(client.ConnectParams{Token: in.Token})
	require.Equal(t, in.Account.ID, moved.User())

	ada.MustCall("change_account", object{"name": "Countess"}, nil)
	ada.MustCall("change_server", object{"name": "Tea"}, nil)
	wait.Until(t, "the other node has both names", func() bool {
		again := there.connect(client.ConnectParams{})
		defer again.Close(1000, "") //nolint:errcheck // only its greeting counts
		return again.Hello.User.Name == "Countess" && again.Hello.Home.Name == "Tea"
	})

	_, other := twoDevices(ada)
	ada.MustCall("sign_out_device", object{"device": other.ID}, nil)
	phone.WantClosed(client.CloseUnauthorized)
	require.Equal(t, 401, there.connectErrorCode(client.ConnectParams{}))
	require.Equal(t, 401, here.connectErrorCode(client.ConnectParams{Token: "hbd_x", Resume: phone.Hello.Resume}),
		"the session resumes on another node")
	moved.MustCall("account", nil, nil)
}

// A busy node learns late that a password change signed out all other devices. A device that signed in since then stays
// signed in.
func TestNodeRechecksDatabaseAfterMissedSignOut(t *testing.T) {
	t.Parallel()
	at := storage.Location{Postgres: database.PostgresURL(t)}
	a := gossip.Listen(t, nil, "a")
	relay, b := gossip.Listen(t, nil, "relay", a), gossip.Listen(t, nil, "b")
	back := gossip.Listen(t, nil, "back", b)
	var busy atomic.Bool
	rpc.Handle(relay, "people", func(ctx context.Context, _ node.Process, news json.RawMessage) (struct{}, error) {
		if busy.Load() {
			return struct{}{}, io.EOF
		}
		return rpc.Call[struct{}](ctx, back, b.Self(), "people", news)
	})
	var nodes []*accountServer
	for _, pair := range [][2]*cluster.Nodes{{a, relay}, {b, back}} {
		s := serve(t, func(cfg *server.Config) {
			cfg.Storage, cfg.Nodes, cfg.Unlimited = database.Open(t, at), pair[0], true
		})
		require.NoError(t, errors.Join(pair[0].Start(s.Node.Rooms()), pair[1].Start(gossip.NoRooms{})))
		gossip.Meet(t, pair[:]...)
		nodes = append(nodes, s)
	}
	here, thief, phone := nodes[0].browser(), nodes[1].browser(), nodes[1].browser()
	here.signUp("ada", nodes[0].owner)
	require.NoError(t, thief.signIn("ada", secret))
	ada, stolen := here.connect(client.ConnectParams{}), thief.connect(client.ConnectParams{})

	busy.Store(true)
	ada.MustCall("change_account", object{"password": "another horse", "current": secret}, nil)
	require.NoError(t, phone.signIn("ada", "another horse"))
	later := phone.connect(client.ConnectParams{})
	busy.Store(false)
	stolen.WantClosed(client.CloseUnauthorized)
	later.MustCall("account", nil, nil)
}

func TestOIDCCallbackOnAnotherNode(t *testing.T) {
	t.Parallel()
	at := openid.Start(t)
	nodes := serveNodes(t, withOIDC(at, nil))
	here, there := nodes[0].browser(), nodes[1].browser()
	there.Client.Jar = here.Client.Jar
	address, err := here.SignInByProvider(t.Context(), client.ByProvider{})
	require.NoError(t, err)
	require.Equal(t, "/?sign-in=done", there.callback(at.SignIn(address, openid.Claims{"sub": "7"})))
	mira := here.connect(client.ConnectParams{})
	require.NoError(t, nodes[1].browser().logOut(at.LogoutToken(openid.Claims{"sub": "7"})))
	mira.WantClosed(client.CloseUnauthorized)
}

func TestCachedDeviceConnectsDuringDatabaseOutage(t *testing.T) {
	t.Parallel()
	postgres := database.NewPostgres(t)
	at := storage.Location{Postgres: postgres.URL()}
	shared := func(cfg *server.Config) { cfg.Storage, cfg.Unlimited = database.Open(t, at), true }
	known, other := serve(t, shared), serve(t, shared)
	b := known.browser()
	in := b.signUp("ada", known.owner)
	postgres.Kill()

	ada := b.connect(client.ConnectParams{}).In("tea")
	require.Equal(t, in.Account.ID, ada.User())
	require.Equal(t, "ada", ada.Hello.Home.Account.Login)
	require.Equal(t, 503, ada.ErrorCode("account", nil))
	require.Equal(t, 503, client.Code(b.signIn("ada", secret)))
	require.Equal(t, 503, other.browser().connectErrorCode(client.ConnectParams{Token: in.Token}))
	other.browser().connect(client.ConnectParams{Name: "Gus"}) // guests are unaffected

	postgres.Restart()
	for _, s := range []*accountServer{known, other} {
		wait.Success(t, "the database recovers",
			func() error { return s.HTTPClient(in.Token).Call(t.Context(), "account", nil, nil) })
	}
	other.Connect(t, client.ConnectParams{Token: in.Token})
	ada.MustCall("account", nil, nil)
}

// Consecutive moderation actions on two nodes apply in the same order on both, and show in each node's pre-join info
// and lobby.
func TestModerationIsOrderedAcrossNodes(t *testing.T) {
	t.Parallel()
	nodes := serveNodes(t, nil)
	ada := nodes[0].ada()
	there, _ := nodes[1].member(ada, "ben")
	ben := there.connect(client.ConnectParams{})
	ada.MustCall("make_room", object{"name": "tea", "title": "Tea time"}, nil)
	ada.MustCall("set_room_role", object{"room": "tea", "user": ben.User(), "role": "host"}, nil)
	ada.In("tea")
	ben.In("tea")

	var guests []*person
	var want []string
	for i := range 6 {
		guest := nodes[i%2].browser().connect(client.ConnectParams{Name: fmt.Sprint("Guest ", i)})
		guests = append(guests, guest)
		user := guest.In("tea").User()
		sees := func(host *person, role string) {
			testclient.Await(host, "participant_updated", func(e client.ParticipantEvent) bool {
				return e.Participant.User == user && e.Participant.Role == role
			})
		}
		ben.MustModerate(client.Order{Participant: guest.ID(), Action: "role", Role: "listener"})
		sees(ada, "listener")
		require.NoError(t, ada.SetRoomRole(t.Context(), "tea", user, "speaker"))
		sees(ben, "speaker")
		want = append(want, user+" listener", user+" speaker")
	}
	var acts []string
	wait.Until(t, "the log has all decisions", func() bool {
		acts = nil
		log, err := ben.RoomLog(t.Context(), "tea", 0)
		for _, e := range log {
			if e.Action == "role" && e.Target.ID != ben.User() {
				acts = append(acts, e.Target.ID+" "+e.Detail)
			}
		}
		return err == nil && len(acts) >= len(want)
	})
	slices.Reverse(acts)
	require.Equal(t, want, acts)

	wantSeen := func(code, rooms int) {
		for _, n := range nodes {
			wait.Until(t, "the pre-join view and the lobby", func() bool {
				seen, _ := n.HTTPClient("").Door(t.Context(), "TEA")
				open := seen.Room == "tea" && seen.Title == "Tea time" && seen.Participants == 8
				_, refused := n.HTTPClient("").Door(t.Context(), "tea")
				listed, err := n.HTTPClient("").Lobby(t.Context())
				return open == (code == 0) && client.Code(refused) == code && err == nil && len(listed) == rooms
			})
		}
	}
	wantSeen(0, 1)
	require.NoError(t, ada.Lock(t.Context(), true))
	wantSeen(403, 0)
	require.NoError(t, ben.Lock(t.Context(), false))
	wantSeen(0, 1)

	for _, p := range append(guests, ada, ben) {
		p.MustLeaveRoom()
	}
	for _, p := range guests {
		require.Equal(t, "speaker", p.In("tea").Joined.Participant.Role)
	}
}
