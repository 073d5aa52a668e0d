package core

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/tier"
)

func TestBanKeepsOutThoseWhomTheUserLetIn(t *testing.T) {
	for name, ban := range map[string]func(mod *person){
		"set_room_role": func(mod *person) { scenario.SetRole(mod, "tea", "host", "banned") },
		"moderate":      func(mod *person) { mod.MustCall("moderate", order("host", "ban"), nil) },
	} {
		t.Run(name, func(t *testing.T) {
			inprocess.TestPair(t, scenario.TokensOnly, func(t *testing.T, a, b *inprocess.Server) {
				mod, host := moderator(t, a), a.Member(t, "host", nil)
				mod.MustMakeRoom("tea", client.RoomSettings{Enter: new("invited")})
				scenario.SetRole(mod, "tea", "host", "host")
				scenario.SetRole(mod, "tea", "ben", "speaker")
				scenario.SetRole(host.In("tea"), "tea", "alias", "host")
				time.Sleep(claimSpread)
				alias, ben := a.Member(t, "alias", nil).In("tea"), b.Member(t, "ben", nil).In("tea")
				scenario.SetRole(alias, "tea", "friend", "speaker")
				friend := b.Member(t, "friend", nil).In("tea")

				ban(mod)
				alias.WantClosed(4003)
				friend.WantClosed(4003)
				ben.MustChat("still here")
				friend = b.Member(t, "friend", nil)
				require.ErrorContains(t, friend.TryJoin("tea"), "whoever let you into this room is banned")
				scenario.SetRole(mod, "tea", "friend", "speaker")
				friend.In("tea")
			})
		})
	}
}

func TestHostWhoBansTheirAppointerStays(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		founder, host := s.Member(t, "founder", nil), s.Member(t, "host", nil)
		founder.MustMakeRoom("tea", client.RoomSettings{Enter: new("invited")})
		scenario.SetRole(founder, "tea", "host", "host")
		scenario.SetRole(host, "tea", "ben", "speaker")
		scenario.SetRole(host, "tea", "founder", "banned")
		assert.Equal(t, "host", host.In("tea").Joined.Participant.Role)
		s.Member(t, "ben", nil).In("tea")
	})
}

func TestDeletingABannedAccountLetsNobodyBackIn(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		owner := firstOwner(t, s)
		host, _ := signsUp(owner, "host")
		friend, _ := signsUp(owner, "friend")
		host.MustMakeRoom("tea", client.RoomSettings{Enter: new("invited")})
		scenario.SetRole(host, "tea", friend.User(), "speaker")
		scenario.SetRole(owner, "tea", host.User(), "banned")
		_ = host.Call(t.Context(), "delete_account", object{"current": testPassword}, nil)
		s.Settle()
		testclient.WantError(t, friend.TryJoin("tea"), 403)
	})
}

func TestDecisionAboutAGuestWhoHasLeftCoversTheirAddress(t *testing.T) {
	for name, decide := range map[string]func(mod *person, user string){
		"ban": func(mod *person, user string) { scenario.SetRole(mod, "tea", user, "banned") },
		"timeout": func(mod *person, user string) {
			mod.MustCall("timeout", object{"user": user, "duration": 600_000}, nil)
		},
	} {
		t.Run(name, func(t *testing.T) {
			inprocess.TestPair(t, unlimited, func(t *testing.T, a, b *inprocess.Server) {
				mod, home := moderator(t, a), b.From("198.51.100.7")
				tea := mod.MustMakeRoom("tea", client.RoomSettings{}).Conversation
				guest := client.ConnectParams{Name: "Spam", Conversations: true}
				spammer := home.Connect(t, guest)
				spammer.MustPost(tea, "and gone")
				spammer.MustLeave()
				time.Sleep(5 * time.Minute)
				decide(mod, spammer.User())
				time.Sleep(time.Second)
				again := object{"conversation": tea, "text": "again"}
				assert.Equal(t, 403, home.Connect(t, guest).ErrorCode("post", again))
			})
		})
	}
}

func TestBannedAccountCannotReturnAsAGuest(t *testing.T) {
	tier.CI(t)
	disable := func(params object) func(*person, string) {
		return func(owner *person, user string) {
			params["user"], params["state"] = user, "disabled"
			owner.MustCall("change_person", params, nil)
		}
	}
	enable := func(owner *person, user string) {
		owner.MustCall("change_person", object{"user": user, "state": "active"}, nil)
	}
	unban := func(owner *person, user string) {
		owner.MustCall("set_room_role", object{"room": "tea", "user": user}, nil)
	}
	for name, tc := range map[string]struct {
		ban, lift func(owner *person, user string)
	}{
		"server":        {disable(object{"address": true}), enable},
		"only disabled": {disable(object{}), nil},
		"stored":        {func(owner *person, user string) { scenario.SetRole(owner, "tea", user, "banned") }, unban},
		"live":          {func(owner *person, user string) { owner.MustCall("moderate", order(user, "ban"), nil) }, unban},
	} {
		t.Run(name, func(t *testing.T) {
			inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
				owner, home := firstOwner(t, s), s.From("198.51.100.7")
				owner.MustMakeRoom("tea", client.RoomSettings{})
				owner.In("tea")
				elsewhere, token := signsUp(owner, "val")
				elsewhere.MustLeave()
				sibling := home.Guest(t, "Sibling")
				time.Sleep(2 * time.Hour)
				val := home.Connect(t, client.ConnectParams{Token: token}).In("tea")

				tc.ban(owner, val.User())
				time.Sleep(time.Second)
				sibling.In("tea")
				s.From("198.51.100.8").Guest(t, "Ben").In("tea")
				if tc.lift != nil {
					require.ErrorContains(t, home.Guest(t, "Val").TryJoin("tea"), "banned")
					tc.lift(owner, val.User())
				}
				home.Guest(t, "Val").In("tea")
			})
		})
	}
}

func TestClientLearnsItsNewRole(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		owner := firstOwner(t, s)
		ann, _ := signsUp(owner, "ann")
		owner.MustCall("change_person", object{"user": ann.User(), "role": "moderator"}, nil)
		testclient.Await(ann, "account_changed",
			func(e struct{ Account client.Account }) bool { return e.Account.Role == "moderator" })
	})
}
