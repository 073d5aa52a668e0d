package core

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	"github.com/stretchr/testify/require"

	"hubbub/api/identity"
	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/server"
	"hubbub/signaling/client"
	"hubbub/test/helpers/gossip"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/simnet"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

func TestResumeKeepsParticipant(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		watcher := s.Guest(t, "Watcher").In("tea")
		for name, end := range map[string]func(*person) error{
			"no close frame":             func(p *person) error { p.Abort(); return nil },
			"close frame 1001":           func(p *person) error { return p.Close(websocket.CloseGoingAway, "the page is unloaded") },
			"close frame without a code": func(p *person) error { return p.Close(websocket.CloseNoStatusReceived, "") },
			"close frame 4242":           func(p *person) error { return p.Close(4242, "an application's own") },
		} {
			ada := s.Guest(t, "Ada").In("tea")
			before := ada.MustUpdate(client.Change{Hand: new(true), Attributes: &map[string]string{"k": "v"}})
			require.NoError(t, end(ada), name)
			watcher.WantState(ada.ID(), "reconnecting")
			time.Sleep(inprocess.Grace - time.Second) // of the grace period
			again := scenario.Resume(s, ada).In("tea")
			require.Equal(t, before, again.Joined.Participant, name)
			watcher.WantState(ada.ID(), "active")
			again.MustLeaveRoom()
		}
		require.Len(t, testclient.Received[client.ParticipantEvent](watcher, "participant_joined"), 4)
		require.Len(t, testclient.Received[client.LeftEvent](watcher, "participant_left"), 4)
	})
}

func TestParticipantTimesOutAfterGracePeriod(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		host, watcher := s.Guest(t, "Host").In("tea"), s.Guest(t, "Watcher").In("tea")
		began := time.Now()
		host.Abort()
		time.Sleep(inprocess.Grace / 2)
		idle := scenario.Resume(s, host) // which stops nothing unless they join
		time.Sleep(inprocess.Grace/2 + time.Second)
		require.Equal(t, "timeout", watcher.WantLeft(host.ID()).Reason)
		updates := testclient.Received[client.ParticipantEvent](watcher, "participant_updated")
		require.Equal(t, "host", updates[len(updates)-1].Participant.Role, "another participant becomes host")
		require.WithinDuration(t, began.Add(inprocess.Grace), time.Now(), 2*time.Second)
		require.NotEqual(t, host.ID(), idle.In("tea").ID())
		require.Equal(t, 401, s.ConnectErrorCode(t, client.ConnectParams{Resume: host.Hello.Resume}))
		require.False(t, s.Connect(t, client.ConnectParams{Resume: host.Hello.Resume, Name: "Host"}).Hello.Resumed)
	})
}

func TestResumeWhileOldConnectionIsOpen(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		watcher, ada := s.Guest(t, "Watcher").In("tea"), s.Guest(t, "Ada").In("tea")
		again := scenario.Resume(s, ada)
		ada.WantOpen() // until the new session has joined
		again.In("tea")
		ada.WantClosed(client.CloseReplaced)
		require.Equal(t, ada.Joined.Participant, again.Joined.Participant)
		late := scenario.Resume(s, again) // the client abandons this connection while its join is in flight
		last := scenario.Resume(s, late).In("tea")
		require.Equal(t, client.CodeConflict, late.ErrorCode("join", client.JoinParams{Room: "tea"}))
		last.MustChat("I am the one")
		for _, method := range []string{"participant_left", "participant_updated"} {
			require.Empty(t, testclient.Received[any](watcher, method))
		}
	})
}

func TestResumeTokenIsInvalidAfterNewSessionJoins(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		ada := s.Guest(t, "Ada").In("tea")
		ada.Abort()
		scenario.Resume(s, ada).Abort() // still valid until then: the connection may break between connect and join
		again := scenario.Resume(s, ada).In("tea")
		require.Equal(t, ada.ID(), again.ID())
		require.Equal(t, 401, s.ConnectErrorCode(t, client.ConnectParams{Resume: ada.Hello.Resume}))
		again.Abort()
		require.Equal(t, ada.ID(), scenario.Resume(s, again).In("tea").ID())

		lobby := s.Guest(t, "Lou") // in no room: the user is retained
		lobby.Abort()
		scenario.Resume(s, lobby).In("tea")
	})
}

func TestMalformedOrForeignResumeTokenIs401(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		own := s.Member(t, "ada", nil).Hello.Resume
		tampered := []byte(own)
		tampered[len(tampered)/2] ^= 1
		foreign := s.Another(t, scenario.TokensOnly).Member(t, "ada", nil).Hello.Resume
		for _, resume := range []string{"garbage", string(tampered), own[:len(own)-1], foreign} {
			require.Equal(t, 401, s.ConnectErrorCode(t, client.ConnectParams{Resume: resume}), resume)
		}
		require.False(
			t,
			s.Connect(t, client.ConnectParams{Resume: "garbage", Token: testclient.Token(t, "bea", nil)}).Hello.Resumed,
		)
	})
}

func TestReloadKeepsParticipantAndClosedPageLeavesEarly(t *testing.T) {
	inprocess.Test(
		t,
		func(cfg *server.Config) { cfg.Grace = 36 * time.Second },
		func(t *testing.T, s *inprocess.Server) {
			watcher, ada, ben := s.Guest(t, "Watcher").
				In("tea"),
				s.Guest(t, "Ada").
					In("tea"),
				s.Guest(t, "Ben").
					In("tea")
			lost := s.Guest(t, "Lost").In("tea") // the connection breaks, so the full grace period applies
			caller, callee := s.Guest(t, "Caller"), s.Guest(t, "Callee")
			call := callee.MustAccept(caller.MustRing(callee.User(), "audio").ID)
			caller.In(call.Room)
			callee.In(call.Room)
			for _, p := range []*person{ada, ben, caller} {
				require.NoError(t, p.Close(4000, "reloading"))
			}
			lost.Abort()
			time.Sleep(5 * time.Second) // of the 6 s that a reload may take
			require.Equal(t, ada.ID(), scenario.Resume(s, ada).In("tea").ID())
			time.Sleep(2 * time.Second)
			gone := testclient.Received[client.LeftEvent](watcher, "participant_left")
			require.Len(t, gone, 1)
			require.Equal(t, []string{ben.ID(), "left"}, []string{gone[0].ID, gone[0].Reason})
			// A call waits longer, because it would end for both parties.
			again := scenario.Resume(s, caller).In(call.Room)
			require.Equal(t, "accepted", again.Hello.Calls[0].State)
		},
	)
}

func TestGuestTokenRestoresIdentity(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		ada := s.Guest(t, "Ada")
		ada.MustLeave()
		again := s.Connect(t, client.ConnectParams{Name: "Ada L.", Guest: ada.Hello.Guest}).In("tea")
		require.Equal(t, client.User{ID: ada.User(), Name: "Ada L."}, again.Hello.User)
		other := s.Connect(t, client.ConnectParams{Name: "Ada", Guest: "a" + ada.Hello.Guest})
		require.NotEqual(t, ada.User(), other.User(), "an invalid resume token is ignored")
		// A second tab with the same guest token is the same user and replaces the participant.
		require.Equal(t, again.ID(),
			s.Connect(t, client.ConnectParams{Name: "Ada", Guest: again.Hello.Guest}).In("tea").ID())
		again.WantClosed(client.CloseReplaced)
	})
}

func TestGuestTokenGrantsNoAccess(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		host := s.Member(t, "host", testclient.Grants{"role": "host"}).In("tea")
		require.Empty(t, host.Hello.Guest, "a user with a token is not a guest")
		token := scenario.Invite(host, 0).Token
		ada := s.Connect(t, client.ConnectParams{Name: "Ada", Token: token})
		require.Equal(t, 401, s.ConnectErrorCode(t, client.ConnectParams{Name: "Ada", Guest: ada.Hello.Guest}))
		require.Equal(t, 401, s.ConnectErrorCode(t, client.ConnectParams{Name: "Ada", Token: ada.Hello.Guest}))
		again := s.Connect(t, client.ConnectParams{Name: "Ada", Token: token, Guest: ada.Hello.Guest})
		require.Equal(t, ada.User(), again.User())
		require.Equal(t, ada.Hello.Grants, again.Hello.Grants)
		require.Equal(
			t,
			"ben",
			s.Connect(t, client.ConnectParams{Token: testclient.Token(t, "ben", nil), Guest: ada.Hello.Guest}).User(),
		)
	})
}

// A live but slow node may still have the session, so the client must retry rather than start a new one.
func TestResumeIsRetryableOnNodeTimeout(t *testing.T) {
	inprocess.TestNode(
		t,
		func(t *testing.T, network *simnet.Network, start func(func(*server.Config)) *inprocess.Server) {
			own := gossip.Listen(t, network, "own")
			s := start(func(cfg *server.Config) {
				cfg.Nodes, cfg.ClusterKeys, cfg.Keys, cfg.Unlimited = own, [][]byte{gossip.Key},
					[]identity.APIKey{scenario.APIKey}, true
			})
			require.NoError(t, own.Start(s.Node.Rooms()))
			other := gossip.Listen(t, network, "other", own)
			var answers atomic.Bool
			rpc.Handle(other, "session", func(ctx context.Context, _ node.Process, _ struct{}) (struct{}, error) {
				if !answers.Load() {
					<-ctx.Done()
				}
				return struct{}{}, ctx.Err()
			})
			require.NoError(t, other.Start(gossip.NoRooms{}))
			gossip.Meet(t, own, other)

			ada := identity.Identity{User: identity.User{ID: "ada", Name: "Ada"}}
			resume, err := identity.New(nil, false, [][]byte{gossip.Key}).
				SignResume(identity.Resume{Identity: ada, ID: "1", Node: other.Self()})
			require.NoError(t, err)
			require.Equal(t, client.CodeUnavailable, s.ConnectErrorCode(t, client.ConnectParams{Resume: resume}))
			answers.Store(true) // that it has no such session
			wait.Until(t, "the resume token is void", func() bool {
				return s.ConnectErrorCode(t, client.ConnectParams{Resume: resume}) == client.CodeUnauthorized
			})
		},
	)
}
