package core

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/server"
	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

// claimSpread lets the other node learn who owns a new room.
const claimSpread = 2 * time.Second

// unlimited has no quotas, and so no quota keys, but restrictions still follow addresses.
func unlimited(cfg *server.Config) {
	scenario.TokensAndGuests(cfg)
	scenario.Unlimited(cfg)
}

func moderator(t *testing.T, s *inprocess.Server) *person {
	t.Helper()
	return s.Member(t, "mod", testclient.Grants{"admin": true})
}

func order(user, action string, more ...string) object {
	params := object{"room": "tea", "user": user, "action": action}
	if len(more) > 0 {
		params["role"] = more[0]
	}
	return params
}

func TestHostCannotLiftAModeratorsDecision(t *testing.T) {
	t.Parallel()
	for name, persistent := range map[string]bool{"ephemeral": false, "persistent": true} {
		t.Run(name, func(t *testing.T) {
			inprocess.TestPair(t, scenario.TokensAndGuests, func(t *testing.T, a, b *inprocess.Server) {
				mod, host := moderator(t, a), b.Member(t, "host", testclient.Grants{"role": "host"})
				if persistent {
					host.MustMakeRoom("tea", client.RoomSettings{})
				}
				host.In("tea")
				time.Sleep(claimSpread)
				a.Member(t, "ben", nil).In("tea")
				mod.MustCall("moderate", order("ben", "server_mute"), nil)
				mod.MustCall("moderate", order("ben", "role", "listener"), nil)
				time.Sleep(claimSpread)

				// Repeating a decision does not make it the host's own.
				host.MustCall("moderate", order("ben", "server_mute"), nil)
				host.MustCall("moderate", order("ben", "role", "listener"), nil)
				assert.Equal(t, 403, host.ErrorCode("moderate", order("ben", "server_unmute")))
				assert.Equal(t, 403, host.ErrorCode("moderate", order("ben", "role", "speaker")))
				if persistent {
					scenario.SetRole(host, "tea", "ben", "banned")
					for _, role := range []any{nil, "listener", "speaker", "host"} {
						assert.Equal(
							t,
							403,
							host.ErrorCode("set_room_role", object{"room": "tea", "user": "ben", "role": role}),
						)
					}
					host.MustLeaveRoom()
					assert.Equal(t, 403, host.ErrorCode("moderate", order("ben", "server_unmute")), "in the empty room")
					scenario.SetRole(mod, "tea", "ben", "speaker")
				}
				mod.MustCall("moderate", order("ben", "server_unmute"), nil)
			})
		})
	}
}

func TestHostCannotRestrictAModerator(t *testing.T) {
	inprocess.TestPair(t, scenario.TokensAndGuests, func(t *testing.T, a, b *inprocess.Server) {
		host := a.Member(t, "host", nil)
		host.MustMakeRoom("tea", client.RoomSettings{})
		host.In("tea")
		time.Sleep(claimSpread)
		token := testclient.Token(t, "mod", testclient.Speaker(testclient.Grants{"admin": true}))
		mod := b.Connect(t, client.ConnectParams{Token: token, Moves: true}).In("tea")
		ben := a.Member(t, "ben", nil).In("tea")
		for _, params := range []object{
			order("mod", "remove"), order("mod", "ban"), order("mod", "role", "listener"),
			{"participant": mod.ID(), "action": "ban"}, {"participant": mod.ID(), "user": "ben", "action": "ban"},
		} {
			assert.Equal(t, 403, host.ErrorCode("moderate", params), params)
		}
		for _, user := range []string{"mod", "key:" + testclient.TestKey.ID} {
			assert.Equal(t, 403, host.ErrorCode("set_room_role", object{"room": "tea", "user": user, "role": "banned"}))
		}
		moved := scenario.Move(host, client.MoveParams{Room: "garden", Users: []string{"mod"}})
		assert.Empty(t, moved.Moved)
		host.MustCall("close_room", object{}, nil)
		ben.WantClosed(4003)
		mod.MustChat("still here")
	})
}

func TestHostRoleIsSuspendedWithItsIssuer(t *testing.T) {
	inprocess.TestPair(t, scenario.TokensAndGuests, func(t *testing.T, a, b *inprocess.Server) {
		mod, host, friend := moderator(t, a), a.Member(t, "host", nil), b.Member(t, "friend", nil)
		host.MustMakeRoom("tea", client.RoomSettings{})
		scenario.SetRole(host, "tea", "friend", "host")
		scenario.SetRole(friend, "tea", "friend", "host")
		scenario.SetRole(friend, "tea", "third", "host")
		third := b.Member(t, "third", testclient.Grants{"list": true})
		manage := func(p *person) int { return p.ErrorCode("change_room", object{"room": "tea", "topic": "mine"}) }

		shown := func() [2]string {
			time.Sleep(claimSpread)
			var list struct {
				Rooms []struct{ Lasting struct{ Role string } }
			}
			third.MustCall("rooms", object{}, &list)
			return [2]string{list.Rooms[0].Lasting.Role, mod.In("tea").Joined.Room.Participants[0].Role}
		}
		third.In("tea")

		require.NoError(t, mod.SetTimeout(t.Context(), "host", time.Minute))
		assert.Equal(t, []int{403, 403}, []int{manage(friend), manage(third)})
		assert.Equal(t, [2]string{"speaker", "speaker"}, shown())
		time.Sleep(time.Minute)
		assert.Equal(t, [2]string{"host", "host"}, shown())
		friend.MustCall("room_people", object{"room": "tea"}, nil)

		host.In("tea")
		mod.MustCall("moderate", order("host", "server_mute"), nil)
		assert.Equal(t, 403, host.ErrorCode("set_room_role", object{"room": "tea", "user": "tab", "role": "host"}))
		assert.Equal(t, 403, host.ErrorCode("remove_room", object{"room": "tea"}))
		assert.Equal(t, 403, manage(friend))
		assert.Equal(t, "speaker", friend.In("tea").Joined.Participant.Role)
		scenario.SetRole(mod, "tea", "friend", "host")
		third.MustCall("room_people", object{"room": "tea"}, nil)
	})
}

func TestRoleFromModerateIsNoInvitation(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		mod, ben := moderator(t, s), s.Reader(t, "ben")
		mod.MustMakeRoom("tea", client.RoomSettings{Enter: new("invited")})
		var made struct{ Group struct{ ID string } }
		mod.MustCall("make_group", object{"name": "Staff"}, &made)
		mod.MustCall("change_group", object{"group": made.Group.ID, "add": []string{"ben"}}, nil)
		mod.MustCall("set_room_group", object{"room": "tea", "group": made.Group.ID, "role": "speaker"}, nil)
		ben.In("tea")
		for _, role := range []string{"listener", "host", "speaker"} {
			mod.MustCall("moderate", order("ben", "role", role), nil)
		}
		s.Settle()
		mod.MustCall("change_group", object{"group": made.Group.ID, "remove": []string{"ben"}}, nil)
		ben.WantClosed(4003)
		s = s.Restart(t, scenario.TokensAndGuests)
		assert.Equal(t, 403, s.Reader(t, "ben").ErrorCode("open_conversation", object{"room": "tea"}))
	})
}

func TestInvitationHasNoMoreRightsThanItsIssuer(t *testing.T) {
	inprocess.TestPair(t, scenario.TokensOnly, func(t *testing.T, a, b *inprocess.Server) {
		mod, host := moderator(t, a), a.Member(t, "host", nil)
		mod.MustMakeRoom("tea", client.RoomSettings{Enter: new("invited")})
		scenario.SetRole(mod, "tea", "host", "host")
		invitation := client.ConnectParams{Token: scenario.Invite(host.In("tea"), time.Hour).Token, Name: "Guest"}
		host.MustCall("allow_inviting", object{"allowed": true}, nil)
		time.Sleep(claimSpread)
		guest, waiting := b.Connect(t, invitation).In("tea"), b.Connect(t, invitation)
		further := client.ConnectParams{Token: scenario.Invite(guest, time.Hour).Token, Name: "Further"}
		secondHand := b.Connect(t, further).In("tea")
		time.Sleep(time.Second) // a timeout covers later guests from the same address

		require.NoError(t, mod.SetTimeout(t.Context(), "host", time.Hour))
		assert.Equal(t, 401, b.ConnectErrorCode(t, invitation))
		assert.Equal(t, 401, b.ConnectErrorCode(t, further))
		testclient.WantError(t, waiting.TryJoin("tea"), 403)
		time.Sleep(claimSpread)
		guest.MustChat("those who are in stay")
		require.NoError(t, mod.SetTimeout(t.Context(), "host", 0))
		waiting.In("tea")

		guest.MustLeave()
		time.Sleep(claimSpread)
		scenario.SetRole(mod, "tea", "host", "banned")
		waiting.WantClosed(4003)
		secondHand.WantClosed(4003)
		assert.Equal(t, 401, b.ConnectErrorCode(t, invitation))
	})
}

func TestTimeoutHasAReasonAndCoversGuestsOfTheAddress(t *testing.T) {
	inprocess.TestPair(t, unlimited, func(t *testing.T, a, b *inprocess.Server) {
		mod, home := moderator(t, a), b.From("198.51.100.7")
		troll, sibling := home.Member(t, "troll", nil).In("tea"), home.Guest(t, "Sibling").In("tea")
		time.Sleep(time.Second)
		assert.Equal(
			t,
			403,
			mod.ErrorCode("timeout", object{"user": "key:" + testclient.TestKey.ID, "duration": 60_000}),
		)
		mod.MustCall("timeout", object{"user": "troll", "duration": 600_000, "reason": " spam\nagain "}, nil)
		require.ErrorContains(t, troll.Call(t.Context(), "chat", object{"text": "hi"}, nil), ": spam again")
		testclient.Await(troll, "user_state", func(e client.UserState) bool { return e.TimeoutReason == "spam again" })
		time.Sleep(claimSpread)
		signedOut := home.Guest(t, "Troll").In("tea")
		assert.Equal(t, 403, signedOut.ErrorCode("chat", object{"text": "hi"}))
		_, err := home.HTTPClient(signedOut.Hello.Resume).Upload(t.Context(), "a.txt", strings.NewReader("a"))
		testclient.WantError(t, err, 403)
		sibling.MustChat("I was here before")
		require.NoError(t, mod.SetTimeout(t.Context(), "troll", 0))
		signedOut.MustChat("sorry")
	})
}

func TestDefaultRoomCannotBeEncrypted(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		params := object{"room": "veranda", "keyId": "AAAA", "keyPackage": "AAAA"}
		assert.Equal(t, 409, s.Guest(t, "Eve").ErrorCode("join", params))
		s.Guest(t, "Ada").In("veranda")
	})
}

func TestHostCannotAdmitAGuestFromAnAddressThatAModeratorBanned(t *testing.T) {
	inprocess.Test(t, unlimited, func(t *testing.T, s *inprocess.Server) {
		mod, host, home := moderator(t, s), s.Member(t, "host", nil), s.From("198.51.100.7")
		tea := host.MustMakeRoom("tea", client.RoomSettings{}).Conversation
		file, err := s.HTTPClient(host.Hello.Resume).Upload(t.Context(), "a.txt", strings.NewReader("a"))
		require.NoError(t, err)
		host.MustCall("post", object{"conversation": tea, "text": "plans", "files": []string{file}}, nil)
		mod.MustCall("moderate", order(home.Guest(t, "Troll").In("tea").User(), "ban"), nil)
		troll := home.Guest(t, "Troll")
		again := troll.User()
		_, err = home.HTTPClient(troll.Hello.Resume).
			Request(t.Context(), "GET", "/v1/files/"+file, nil, nil)
		testclient.WantError(t, err, 404)
		assert.Equal(t, 403, host.ErrorCode("set_room_role", object{"room": "tea", "user": again, "role": "speaker"}))
		scenario.SetRole(host, "tea", s.From("198.51.100.8").Guest(t, "Ben").User(), "speaker")
	})
}

func TestParticipantLeavesWithTheirAccess(t *testing.T) {
	inprocess.TestPair(t, scenario.TokensOnly, func(t *testing.T, a, b *inprocess.Server) {
		host := a.Member(t, "host", nil)
		host.MustMakeRoom("tea", client.RoomSettings{Enter: new("invited")})
		scenario.SetRole(host.In("tea"), "tea", "ben", "speaker")
		time.Sleep(claimSpread)
		mod, ben := moderator(t, b).In("tea"), b.Member(t, "ben", nil).In("tea")
		host.MustCall("set_room_role", object{"room": "tea", "user": "ben"}, nil)
		ben.WantClosed(4003)
		_ = mod.Call(t.Context(), "renew", object{"token": testclient.Token(t, "mod", testclient.Speaker(nil))}, nil)
		mod.WantClosed(4003)
	})
}

func TestRanksAmongAccounts(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		owner := firstOwner(t, s)
		mod, _ := signsUp(owner, "mod")
		host, _ := signsUp(owner, "host")
		friend, _ := signsUp(owner, "friend")
		owner.MustCall("change_person", object{"user": mod.User(), "role": "moderator"}, nil)
		tea := host.MustMakeRoom("tea", client.RoomSettings{}).Conversation

		// A host does not close a report about a moderator.
		mod.MustPost(tea, "rude")
		var report struct{ ID string }
		friend.MustCall("report", object{"conversation": tea, "seq": 1, "reason": "rude"}, &report)
		assert.Equal(t, 403, host.ErrorCode("resolve_report", object{"report": report.ID, "outcome": "dismissed"}))

		// A sign-up link does not open a later room of the same name.
		var link struct{ Secret string }
		owner.MustMakeRoom("old", client.RoomSettings{})
		mod.MustCall("make_link", object{"kind": "invite", "rooms": []string{"old"}}, &link)
		owner.MustCall("remove_room", object{"room": "old"}, nil)
		time.Sleep(time.Second)
		friend.MustMakeRoom("old", client.RoomSettings{Enter: new("invited")})
		_, err := s.HTTPClient("").SignUp(t.Context(),
			client.NewAccount{Login: "late", Password: testPassword, Name: "Late", Link: link.Secret})
		testclient.WantError(t, err, 404)

		// An owner's ban holds against a moderator.
		scenario.SetRole(owner, "tea", mod.User(), "banned")
		assert.Equal(t, 404, mod.ErrorCode("change_room", object{"room": "tea", "topic": "mine"}))

		// Deleting an account does not restore the roles that it gave.
		scenario.SetRole(host, "tea", friend.User(), "host")
		scenario.SetRole(owner, "tea", host.User(), "banned")
		_ = host.Call(t.Context(), "delete_account", object{"current": testPassword}, nil)
		s.Settle()
		assert.Equal(t, 403, friend.ErrorCode("change_room", object{"room": "tea", "topic": "mine"}))
	})
}

func TestInvitationToAnEphemeralRoomEndsWithADemotionOnly(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		mod, host := moderator(t, s).In("tea"), s.Member(t, "host", nil).In("tea")
		mod.MustCall("moderate", order("host", "role", "host"), nil)
		invitation := client.ConnectParams{Token: scenario.Invite(host, time.Hour).Token, Name: "Guest"}
		host.MustLeaveRoom()
		require.Equal(t, "speaker", host.In("tea").Joined.Participant.Role)
		s.Connect(t, invitation)

		mod.MustCall("moderate", order("host", "role", "host"), nil)
		mod.MustCall("moderate", order("host", "role", "speaker"), nil)
		other := s.Member(t, "other", testclient.Grants{"role": "host"}).In("tea")
		assert.Equal(t, 403, other.ErrorCode("moderate", order("host", "role", "host")))
		host.MustLeaveRoom()
		assert.Equal(t, 401, s.ConnectErrorCode(t, invitation))
	})
}

func TestStoredRolesOfHostsAndGuests(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		mod, host, home := moderator(t, s), s.Member(t, "host", nil), s.From("198.51.100.7")
		tea := host.MustMakeRoom("tea", client.RoomSettings{}).Conversation
		borrowed := s.Member(t, "borrowed", testclient.Grants{"role": "host"})
		assert.Equal(
			t,
			403,
			borrowed.ErrorCode("set_room_role", object{"room": "tea", "user": "borrowed", "role": "host"}),
		)

		guest := client.ConnectParams{Name: "Spam", Conversations: true}
		spammer := home.Connect(t, guest)
		spammer.MustPost(tea, "without joining")
		scenario.SetRole(host, "tea", spammer.User(), "banned")
		assert.Equal(t, 403, home.Connect(t, guest).ErrorCode("post", object{"conversation": tea, "text": "again"}))

		scenario.SetRole(mod, "tea", "host", "banned")
	})
}

func TestModeratorCannotStoreOwnHostRole(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		owner, host := firstOwner(t, s), s.Member(t, "host", nil)
		mod, _ := signsUp(owner, "mod")
		owner.MustCall("change_person", object{"user": mod.User(), "role": "moderator"}, nil)
		host.MustMakeRoom("tea", client.RoomSettings{})
		assert.Equal(t, 403, mod.ErrorCode("set_room_role", object{"room": "tea", "user": mod.User(), "role": "host"}))

		scenario.SetRole(host, "tea", mod.User(), "host")
		scenario.SetRole(mod, "tea", mod.User(), "host")
		var stored struct {
			People []struct{ User, By client.User }
		}
		mod.MustCall("room_people", object{"room": "tea"}, &stored)
		issuers := make(map[string]string)
		for _, p := range stored.People {
			issuers[p.User.ID] = p.By.ID
		}
		assert.Equal(t, "host", issuers[mod.User()], "the role still depends on who gave it")
	})
}

func TestUserWhoseIDLooksLikeAKeysIsAnOrdinaryUser(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		host := s.Member(t, "host", testclient.Grants{"role": "host"}).In("tea")
		s.Member(t, "key:42", nil).In("tea")
		host.MustCall("moderate", order("key:42", "server_mute"), nil)
		require.NoError(t, moderator(t, s).SetTimeout(t.Context(), "key:42", time.Minute))
		backend := s.HTTPClient("")
		backend.Key = testclient.TestKey.Flag()
		require.NoError(t, backend.Call(t.Context(), "ban_user", object{"user": "key:42"}, nil))
	})
}
