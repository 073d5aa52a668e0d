package core

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/cluster"
	"hubbub/server"
	"hubbub/signaling/client"
	"hubbub/test/helpers/gossip"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/simnet"
	"hubbub/test/helpers/testclient"
)

// listsShow reports whether the methods rooms and users name a room to a user. They must agree.
func listsShow(p *person, room string) bool {
	p.T.Helper()
	var rooms, users json.RawMessage
	p.MustCall("rooms", object{}, &rooms)
	p.MustCall("users", object{}, &users)
	shown := p.ErrorCode("users", object{"room": room}) == 0
	require.Equal(p.T, shown, strings.Contains(string(rooms), `"`+room+`"`), "rooms: %s", rooms)
	require.Equal(p.T, shown, strings.Contains(string(users), `"`+room+`"`), "users: %s", users)
	return shown
}

func TestListsShowOnlyAccessibleRooms(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		host := s.Member(t, "host", testclient.Grants{"list": true})
		host.MustMakeRoom("open", client.RoomSettings{})
		host.MustMakeRoom("club", client.RoomSettings{Enter: new("members")})
		host.In("open")
		s.Member(t, "ada", nil).In("club")
		s.Member(t, "bea", nil).In("ephemeral")
		rude := s.From("203.0.113.1").Guest(t, "Rude").In("open")
		host.MustModerate(client.Order{Participant: rude.ID(), Action: "ban"})
		time.Sleep(2 * time.Second)

		for name, c := range map[string]struct {
			who  *person
			sees []string
		}{
			"a member":                      {host, []string{"open", "club", "ephemeral"}},
			"a guest":                       {s.From("203.0.113.2").Guest(t, "Polite"), []string{"open", "ephemeral"}},
			"a banned guest with a new id":  {s.From("203.0.113.1").Guest(t, "Rude again"), []string{"ephemeral"}},
			"a token for one room":          {s.Member(t, "cleo", testclient.Grants{"list": true, "room": "club"}), []string{"club", "ephemeral"}},
			"an admin token without a room": {s.Member(t, "ops", testclient.Grants{"list": true, "admin": true, "room": ""}), []string{"open", "club", "ephemeral"}},
		} {
			var sees []string
			for _, room := range []string{"open", "club", "ephemeral"} {
				if listsShow(c.who, room) {
					sees = append(sees, room)
				}
			}
			require.Equal(t, c.sees, sees, name)
		}
	})
}

func TestDeletingPrivateRoomKeepsItsCallPrivate(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		host := s.Member(t, "host", nil)
		for room, enter := range map[string]string{"open": "link", "club": "members", "vault": "invited"} {
			host.MustMakeRoom(room, client.RoomSettings{Enter: &enter})
			require.NoError(t, host.In(room).RemoveRoom(t.Context(), room))
			if err := s.Guest(t, "Stranger").TryJoin(room); enter == "link" {
				require.NoError(t, err)
			} else {
				testclient.WantError(t, err, 403)
			}
			host.MustLeaveRoom()
		}
	})
}

func TestInvitationIsInvalidForRecreatedRoom(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		invitation := func(by *person) string {
			var made struct{ Token string }
			by.MustCall("invite", object{"room": "board"}, &made)
			return made.Token
		}
		private := client.RoomSettings{Enter: new("invited")}
		owner := firstOwner(t, s)
		_, device := signsUp(owner, "mallory")
		early := s.Member(t, "early", testclient.Grants{"role": "host"})
		toEphemeral := invitation(early)
		time.Sleep(time.Second)
		early.MustMakeRoom("board", private)
		toDeleted := invitation(early)
		require.NoError(t, early.RemoveRoom(t.Context(), "board"))
		time.Sleep(time.Second)
		board := owner.MustMakeRoom("board", private)

		browser := s.Endpoint
		browser.Header = http.Header{"Cookie": {"hubbub_device=" + device}}
		for _, c := range []struct {
			token string
			want  int
		}{{toEphemeral, 403}, {toDeleted, 403}, {invitation(owner), 0}} {
			for _, at := range []testclient.Endpoint{s.Endpoint, browser} {
				p := at.Connect(t, client.ConnectParams{Token: c.token, Name: "Mallory"})
				require.Equal(t, c.want, p.ErrorCode("posts", object{"conversation": board.Conversation}))
				require.Equal(t, c.want, client.Code(p.TryJoin("board")))
				p.MustLeave()
			}
		}
		require.Zero(t, owner.ErrorCode("users", object{"room": "board"}), "an empty persistent room exists")
	})
}

// wantAccessByInvitation opens an invitation to the room "board" in a signed-in browser, and checks the join's code.
func wantAccessByInvitation(t *testing.T, s *inprocess.Server, device, token string, want int) {
	t.Helper()
	browser := s.Endpoint
	browser.Header = http.Header{"Cookie": {"hubbub_device=" + device}}
	p := browser.Connect(t, client.ConnectParams{Token: token, Name: "Browser"})
	require.Equal(t, want, client.Code(p.TryJoin("board")))
	p.MustLeave()
}

func inviteToBoard(host *person) string {
	host.T.Helper()
	invitation, err := host.InviteTo(host.T.Context(), "board", 366*24*time.Hour)
	require.NoError(host.T, err)
	return invitation.Token
}

func TestEarlierInvitationDoesNotReadmitRemovedMember(t *testing.T) {
	inprocess.TestPair(t, scenario.TokensOnly, func(t *testing.T, a, b *inprocess.Server) {
		owner := firstOwner(t, a)
		bob, device := signsUp(owner, "bob")
		_, otherDevice := signsUp(owner, "cyd")
		owner.MustMakeRoom("board", client.RoomSettings{Enter: new("invited")})
		first := inviteToBoard(owner)
		for range 2 {
			token := inviteToBoard(owner) // the second one follows a removal
			wantAccessByInvitation(t, b, device, token, 0)
			last := inviteToBoard(owner)
			scenario.SetRole(owner, "board", bob.User(), "")
			for _, s := range []*inprocess.Server{a, b} {
				wantAccessByInvitation(t, s, device, token, 403)
				wantAccessByInvitation(t, s, device, last, 403)
			}
		}
		wantAccessByInvitation(t, b, otherDevice, first, 0)
	})
}

func TestRemovalOutlastsTombstonesAndRestart(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		owner := firstOwner(t, s)
		bob, device := signsUp(owner, "bob")
		owner.MustMakeRoom("board", client.RoomSettings{Enter: new("invited")})
		before := inviteToBoard(owner)
		wantAccessByInvitation(t, s, device, before, 0)
		scenario.SetRole(owner, "board", bob.User(), "")
		after := inviteToBoard(owner)

		s.Stop()
		time.Sleep(3 * 24 * time.Hour) // virtual
		s = s.Restart(t, scenario.TokensOnly)
		time.Sleep(time.Minute) // tombstones are deleted
		s = s.Restart(t, scenario.TokensOnly)
		wantAccessByInvitation(t, s, device, before, 403)
		wantAccessByInvitation(t, s, device, after, 0)
	})
}

func TestRemovingARoleRestoresTheDefaultRole(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		admin := s.Member(t, "admin", testclient.Grants{"admin": true, "role": "host"})
		admin.MustMakeRoom("stage", client.RoomSettings{Speak: new("members")})
		for room, guestRole := range map[string]string{"stage": "listener", "ephemeral": "speaker"} {
			admin.In(room)
			for p, want := range map[*person]string{
				s.Guest(t, "Guest"):        guestRole,
				s.Member(t, "member", nil): "speaker",
				s.Member(t, "audience", testclient.Grants{"role": "listener"}): "listener",
			} {
				p.In(room)
				scenario.SetRole(admin, room, p.User(), "host")
				scenario.SetRole(admin, room, p.User(), "")
				s.Settle()
				require.Equal(t, want, p.MustUpdate(client.Change{Hand: new(true)}).Role, "%s in %s", p.Hello.User.Name,
					room)
				p.MustLeave()
			}
			admin.MustLeaveRoom()
		}
	})
}

func TestMoveSkipsLaterJoiners(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		host := s.Guest(t, "Host").In("tea")
		scenario.Move(host, client.MoveParams{Room: "garden"})
		time.Sleep(time.Second)
		late := scenario.MovableGuest(t, s, "Late").In("tea")
		late.Abort()
		host.WantState(late.ID(), "reconnecting")
		back := s.Connect(t, client.ConnectParams{Resume: late.Hello.Resume, Moves: true}).In("tea")
		require.Empty(t, testclient.Received[client.MovedEvent](back, "moved"))
	})
}

func TestDefaultRoleComesFromParticipantsNode(t *testing.T) {
	inprocess.TestNode(
		t,
		func(t *testing.T, network *simnet.Network, start func(func(*server.Config)) *inprocess.Server) {
			serve := func(nodes *cluster.Nodes) *inprocess.Server {
				s := start(func(cfg *server.Config) {
					scenario.TokensOnly(cfg)
					cfg.Nodes, cfg.ClusterKeys = nodes, [][]byte{gossip.Key}
				})
				require.NoError(t, nodes.Start(s.Node.Rooms()))
				return s
			}
			first := gossip.Listen(t, network, "first")
			here := serve(first)
			second := gossip.Listen(t, network, "second", first)
			there := serve(second)
			gossip.Meet(t, first, second)

			admin := here.Member(t, "admin", testclient.Grants{"admin": true}).In("tea")
			audience := there.Member(t, "audience", testclient.Grants{"role": "listener"}).In("tea")
			for _, step := range [][2]string{{"host", "host"}, {"", "listener"}} {
				scenario.SetRole(admin, "tea", "audience", step[0])
				testclient.Await(
					audience,
					"participant_updated",
					func(e struct{ Participant client.Participant }) bool {
						return e.Participant.ID == audience.ID() && e.Participant.Role == step[1]
					},
				)
			}
		},
	)
}
