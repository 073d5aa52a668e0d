package access

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/server"
	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

// den is a server with a private room, which has an owner and an account as hosts.
type den struct {
	t          *testing.T
	at         testclient.Endpoint
	db         *storage.DB
	boss, host *user
	posts      string
}

func testDen(t *testing.T, test func(t *testing.T, d *den)) {
	t.Helper()
	d := new(den)
	inprocess.Test(t, func(cfg *server.Config) {
		scenario.TokensAndGuests(cfg)
		scenario.Unlimited(cfg)
		withPhones(cfg)
		d.db = cfg.Storage
	}, func(t *testing.T, s *inprocess.Server) {
		d.t, d.at, d.boss = t, s.WithAcks(), newOwner(t, s)
		d.host = newAccount(t, d.at, "host", "")
		d.posts = d.boss.must("make_room", object{"name": tea, "enter": "invited"}).field("room", "conversation")
		d.boss.must("set_room_role", object{"room": tea, "user": d.host.id, "role": "host"})
		test(t, d)
	})
}

func (d *den) invite(by *user) (token, id string) {
	made := by.must("invite", object{"room": tea})
	return made.field("token"), made.field("id")
}

func (d *den) admits(token string) bool {
	guest := &user{t: d.t, at: d.at, name: "newcomer", token: token}
	return guest.connect().ok() && d.reads(guest)
}

func (d *den) reads(u *user) bool { return u.call("posts", object{"conversation": d.posts}).ok() }

func (d *den) plays(token string) bool {
	return (&user{t: d.t, at: d.at, token: token}).request(http.MethodGet, "/v1/listen/tea/events", "").ok()
}

func (d *den) listenLink(by *user) string {
	return by.must("set_listen_link", object{"room": tea, "enabled": true}).field("listenToken")
}

// earlierInvitation returns one as v0.1.0 signs it.
func (d *den) earlierInvitation(lasts time.Duration) string {
	return testclient.Sign(d.t, testclient.TestKey, jwt.MapClaims{
		"aud": "hubbub invitation", "exp": time.Now().Add(lasts).Unix(), "hubbub": object{"room": tea},
	})
}

func TestInvitationIsListedWithItsGuestsAndRevokedSingly(t *testing.T) {
	testDen(t, func(t *testing.T, d *den) {
		token, id := d.invite(d.host)
		other, _ := d.invite(d.host)
		gus := newUser(t, d.at, "Gus", token)
		require.True(t, gus.connect().ok()) // the same guest again
		d.boss.must("allow_inviting", object{"room": tea, "allowed": true})
		gus.must("join", object{"room": tea})
		passedOn, _ := d.invite(gus)
		lurker := newUser(t, d.at, "Lurker", token)
		lurker.session.MustLeave()

		page := d.boss.accessPage()
		require.Empty(t, page.Everyone)
		require.Len(t, page.Grants, 3)
		require.Equal(t, "host", page.Names[d.host.id])
		for _, g := range page.Grants {
			if g.ID == id {
				require.Equal(
					t,
					grant{
						ID:      id,
						Kind:    "invitation",
						Room:    tea,
						By:      d.host.id,
						Uses:    2,
						LastUse: g.LastUse,
						Expires: g.Expires,
					},
					g,
				)
				require.Positive(t, g.LastUse)
			}
		}
		for _, u := range []*user{gus, lurker} {
			found := page.reader(u)
			require.Equal(t, []string{u.name, "link", id}, []string{found.User.Name, found.Reason, found.Grant})
		}

		d.host.must("revoke_grants", object{"room": tea, "grants": []string{id}})
		gus.session.WantClosed(client.CloseRemoved)
		require.Equal(t, []bool{false, false, true}, []bool{d.admits(token), d.admits(passedOn), d.admits(other)})
		require.Empty(t, d.boss.accessPage().reader(lurker).Reason)
		d.at.Settle()
		require.Contains(t, strings.Join(scenario.AuditLog(d.boss.session, tea), "\n"), "revoke")
	})
}

func TestOtherSpellingOfARevokedInvitationIsRefused(t *testing.T) {
	testDen(t, func(t *testing.T, d *den) {
		token, id := d.invite(d.host)
		const alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_"
		respelled := token[:len(token)-1] + string(alphabet[strings.IndexByte(alphabet, token[len(token)-1])^1])
		require.True(t, d.admits(respelled))
		d.host.must("revoke_grants", object{"room": tea, "grants": []string{id}})
		require.False(t, d.admits(respelled))
	})
}

func TestEarlierInvitationsAppearWhenUsedAndAreRevokedAtOnce(t *testing.T) {
	testDen(t, func(t *testing.T, d *den) {
		used, unused := d.earlierInvitation(time.Hour), d.earlierInvitation(2*time.Hour)
		require.Empty(t, d.host.accessPage().Grants)
		gus := newUser(t, d.at, "Gus", used)
		require.Len(t, d.host.accessPage().working("invitation"), 1)
		recent, _ := d.invite(d.boss)

		d.host.must("revoke_grants", object{"room": tea, "invitations": true})
		gus.session.WantClosed(client.CloseRemoved)
		require.Empty(t, d.host.accessPage().Grants)
		later, _ := d.invite(d.host)
		require.Equal(t, []bool{false, false, false, true},
			[]bool{d.admits(used), d.admits(unused), d.admits(recent), d.admits(later)})
	})
}

func TestInvitationsAreRevokedDuringAnOutage(t *testing.T) {
	testDen(t, func(t *testing.T, d *den) {
		first, id := d.invite(d.host)
		second, _ := d.invite(d.host)
		connects := func(token string) bool { return (&user{t: t, at: d.at, name: "Gus", token: token}).connect().ok() }
		database.Exec(t, d.db, `ALTER TABLE grants RENAME TO hidden`)
		require.Equal(
			t,
			"true",
			d.host.must("revoke_grants", object{"room": tea, "grants": []string{id}}).field("unsaved"),
		)
		require.Equal(t, []bool{false, true}, []bool{connects(first), connects(second)})
		d.host.must("revoke_grants", object{"room": tea, "invitations": true})
		require.False(t, connects(second))

		database.Exec(t, d.db, `ALTER TABLE hidden RENAME TO grants`)
		time.Sleep(spread)
		require.Empty(t, d.host.must("revoke_grants", object{"room": tea}).field("unsaved"))
		require.Equal(t, []bool{false, false}, []bool{connects(first), connects(second)})
	})
}

func TestNarrowingEndsWhatIsNotKept(t *testing.T) {
	testDen(t, func(t *testing.T, d *den) {
		d.boss.must("change_room", object{"room": tea, "enter": "members"})
		ending, _ := d.invite(d.host)
		kept, id := d.invite(d.host)
		link := d.listenLink(d.host)
		d.host.must("create_stream_key", object{"room": tea, "name": "Radio"})
		d.host.must("set_dial_in", object{"room": tea, "enabled": true})
		signUp := d.boss.must("make_link", object{"kind": "invite", "rooms": []string{tea}}).field("secret")
		require.Len(t, d.host.accessPage().Grants, 6)
		gus := newUser(t, d.at, "Gus", kept)

		d.host.must("change_room", object{"room": tea, "enter": "invited", "keepGrants": []string{id}})
		time.Sleep(spread)
		require.Equal(
			t,
			[]bool{false, true, true, false},
			[]bool{d.admits(ending), d.admits(kept), gus.isConnected(), d.plays(link)},
		)
		require.False(t, d.reads(newAccount(t, d.at, "eve", signUp)), "the link still creates accounts")
		var kinds []string
		for _, g := range d.host.accessPage().Grants {
			kinds = append(kinds, g.Kind)
		}
		require.ElementsMatch(t, []string{"invitation", "stream_key", "pin"}, kinds)
	})
}

func TestLimitingToMembersEndsInvitedGuestsAndListsTheOthers(t *testing.T) {
	testDen(t, func(t *testing.T, d *den) {
		token, _ := d.invite(d.host)
		d.host.must("change_room", object{"room": tea, "enter": "link"})
		require.Empty(t, d.host.must("invite", object{"room": tea}).field("token"), "the address is enough")
		invited, plain := newUser(t, d.at, "Gus", token), newUser(t, d.at, "Pia", "")
		for _, guest := range []*user{invited, plain} {
			guest.must("join", object{"room": tea})
		}

		d.host.must("change_room", object{"room": tea, "enter": "members"})
		invited.session.WantClosed(client.CloseRemoved)
		d.at.Settle()
		require.Equal(t, "present", d.host.accessPage().reader(plain).Reason)
	})
}

func TestHostRevokesEveryKind(t *testing.T) {
	testDen(t, func(t *testing.T, d *den) {
		link := d.listenLink(d.boss)
		d.boss.must("create_stream_key", object{"room": tea, "name": "Radio"})
		d.boss.must("set_dial_in", object{"room": tea, "enabled": true})
		signUp := d.boss.must("make_link", object{"kind": "invite", "rooms": []string{tea}})
		eve := newAccount(t, d.at, "eve", signUp.field("secret"))
		d.at.Settle()
		page := d.host.accessPage()
		require.Equal(t, signUp.field("id"), page.reader(eve).Grant)
		require.Contains(t, strings.Join(scenario.AuditLog(d.host.session, tea), "\n"), "accept")
		var ids []string
		for _, g := range page.Grants {
			ids = append(ids, g.ID)
		}
		require.Len(t, ids, 4)

		d.host.must("revoke_grants", object{"room": tea, "grants": ids})
		require.Empty(t, d.host.accessPage().Grants)
		require.False(t, d.plays(link))
		require.Equal(t, "[]", d.boss.must("broadcast_settings", object{"room": tea}).field("streamKeys"))
		require.Empty(t, d.boss.must("dial_in", object{"room": tea}).field("pin"))
		require.Equal(
			t,
			[]bool{true, false},
			[]bool{d.reads(eve), d.reads(newAccount(t, d.at, "fay", signUp.field("secret")))},
		)
	})
}

func TestNewPasswordKeepsTheChosenGrants(t *testing.T) {
	type affected struct{ Issued, Grants []grant }
	for name, change := range map[string]func(d *den, keep []string){
		"change": func(d *den, keep []string) {
			d.host.must("change_account", object{"current": password, "password": "another horse", "keepGrants": keep})
		},
		"sign out": func(d *den, keep []string) { d.host.must("sign_out_others", object{"keepGrants": keep}) },
		"reset": func(d *den, keep []string) {
			link := d.boss.must("make_link", object{"kind": "reset", "user": d.host.id}).field("secret")
			visitor := &user{t: d.t, at: d.at, token: "none"}
			described := visitor.request(http.MethodPost, "/v1/account/link", `{"link":"`+link+`"}`)
			require.Len(d.t, decode[affected](d.t, described).Grants, 4)
			d.host.token = visitor.request(http.MethodPost, "/v1/account/reset",
				`{"link":"`+link+`","password":"another horse","keepGrants":["`+strings.Join(keep, `","`)+`"]}`).field("token")
			require.True(d.t, d.host.connect().ok())
		},
	} {
		t.Run(name, func(t *testing.T) {
			testDen(t, func(t *testing.T, d *den) {
				d.boss.must("change_person", object{"user": d.host.id, "role": "moderator"})
				ending, endingID := d.invite(d.host)
				kept, _ := d.invite(d.host)
				link := d.listenLink(d.host)
				signUp := d.host.must("make_link", object{"kind": "invite", "rooms": []string{tea}}).field("secret")
				gus := newUser(t, d.at, "Gus", kept)
				var keep []string
				for _, g := range decode[affected](t, d.host.must("access_grants", nil)).Issued {
					if g.ID != endingID {
						keep = append(keep, g.ID)
					}
				}
				require.Len(t, keep, 3)

				change(d, keep)
				time.Sleep(spread)
				require.Equal(
					t,
					[]bool{false, true, true, true, true},
					[]bool{
						d.admits(ending),
						d.admits(kept),
						gus.isConnected(),
						d.plays(link),
						d.reads(newAccount(t, d.at, "eve", signUp)),
					},
				)

				d.host.must("sign_out_others", object{"keepGrants": []string{endingID}})
				require.Equal(t, []bool{false, false, false}, []bool{d.admits(ending), d.admits(kept), d.plays(link)},
					"keeping lasts for one change, and revives nothing")
			})
		})
	}
}

func TestBanListsTheGrantsThatItConcerns(t *testing.T) {
	testDen(t, func(t *testing.T, d *den) {
		token, id := d.invite(d.host)
		d.listenLink(d.boss)
		gus := newUser(t, d.at, "Gus", token)
		d.at.Settle()
		concerning := func(asks *user, params object) (issued, known []grant) {
			found := decode[struct{ Issued, Known []grant }](t, asks.must("access_grants", params))
			return found.Issued, found.Known
		}
		issued, known := concerning(d.boss, object{"users": []string{d.host.id}})
		require.Equal(t, []any{1, id, 1, "listen_link"}, []any{len(issued), issued[0].ID, len(known), known[0].Kind})
		issued, known = concerning(d.host, object{"users": []string{gus.id}, "room": tea})
		require.Equal(t, []any{0, 1, id}, []any{len(issued), len(known), known[0].ID})
		issued, known = concerning(gus, object{"users": []string{d.host.id}, "room": tea})
		require.Empty(t, append(issued, known...))

		d.boss.must("adopt_grants", object{"room": tea, "grants": []string{id}})
		d.boss.must("change_person", object{"user": d.host.id, "state": "disabled"})
		time.Sleep(spread)
		require.Equal(t, []bool{true, true}, []bool{gus.isConnected(), d.admits(token)})
	})
}

func TestRoomExcludesModerators(t *testing.T) {
	testDen(t, func(t *testing.T, d *den) {
		mod := newAccount(t, d.at, "mod", "")
		d.boss.must("change_person", object{"user": mod.id, "role": "moderator"})
		d.boss.must("set_room_role", object{"room": tea, "user": d.boss.id, "role": nil})
		d.boss.must("set_room_role", object{"room": tea, "user": d.host.id, "role": "host"})
		team := d.boss.must("make_group", object{"name": "Team"}).field("group", "id")
		d.host.must("set_room_group", object{"room": tea, "group": team, "role": "speaker"})
		require.Equal(t, "rank", d.host.accessPage().reader(mod).Reason)
		token, _ := d.invite(mod)
		mod.must("join", object{"room": tea})

		d.host.must("change_room", object{"room": tea, "excludeModerators": true})
		mod.session.WantClosed(client.CloseRemoved)
		require.True(t, mod.connect().ok())
		mod.must("change_group", object{"group": team, "add": []string{mod.id}})
		require.Equal(
			t,
			[]bool{false, false, true, true},
			[]bool{d.reads(mod), d.admits(token), d.reads(d.boss), d.reads(newKey(t, d.at))},
		)
		require.NotContains(t, string(mod.must("rooms", nil).result), tea)
		for method, params := range map[string]object{
			"change_room":   {"room": tea, "excludeModerators": false},
			"set_room_role": {"room": tea, "user": mod.id, "role": "speaker"},
			"make_link":     {"kind": "invite", "rooms": []string{tea}},
			"invite":        {"room": tea}, "room_access": {"room": tea}, "room_log": {"room": tea},
			"inspect_room": {"room": tea}, "broadcast_settings": {"room": tea}, "join": {"room": tea},
		} {
			require.Contains(t, []int{403, 404}, mod.call(method, params).Code, method)
		}

		d.host.must("set_room_role", object{"room": tea, "user": mod.id, "role": "speaker"})
		require.True(t, d.reads(mod))
		require.Equal(t, 403, mod.call("change_room", object{"room": tea, "excludeModerators": false}).Code)
		mod.must("join", object{"room": tea})
		require.Equal(
			t,
			403,
			mod.call("moderate", object{"user": d.host.id, "action": "role", "role": "listener"}).Code,
		)
		d.host.must("set_room_role", object{"room": tea, "user": mod.id, "role": nil})
		mod.session.WantClosed(client.CloseRemoved)
		require.True(t, mod.connect().ok())
		require.False(t, d.reads(mod))
		require.Equal(
			t,
			403,
			d.host.call("set_room_role", object{"room": tea, "user": d.boss.id, "role": "banned"}).Code,
		)
	})
}

func TestPromotedGuestStaysListedUntilRemoved(t *testing.T) {
	testDen(t, func(t *testing.T, d *den) {
		token, id := d.invite(d.host)
		gus := newUser(t, d.at, "gus", token)
		gus.must("join", object{"room": tea})
		d.host.must("moderate", object{"room": tea, "user": gus.id, "action": "role", "role": "host"})
		gus.must("set_listen_link", object{"room": tea, "enabled": true})
		d.host.must("revoke_grants", object{"room": tea, "grants": []string{id}})
		gus.session.WantClosed(client.CloseRemoved)
		require.Equal(t, "host", d.host.accessPage().reader(gus).Role)
		require.Equal(t, id, d.host.accessPage().reader(gus).Grant)

		d.host.must("set_room_role", object{"room": tea, "user": gus.id, "role": nil})
		time.Sleep(spread)
		page := d.host.accessPage()
		require.Empty(t, page.reader(gus).Reason)
		require.Empty(t, page.working("listen_link"))
	})
}

func TestOnlyItsCreatorCopiesALinkAgain(t *testing.T) {
	testDen(t, func(t *testing.T, d *den) {
		d.boss.must("change_person", object{"user": d.host.id, "role": "moderator"})
		copyable := d.host.must("make_link", object{"kind": "invite", "copyable": true}).field("secret")
		hashed := d.host.must("make_link", object{"kind": "invite"}).field("secret")
		own, others := d.host.must("links", nil).field("links"), d.boss.must("links", nil).field("links")
		require.Equal(t, []bool{true, false, false},
			[]bool{strings.Contains(own, copyable), strings.Contains(own, hashed), strings.Contains(others, copyable)})
	})
}

func TestBotOfADisabledCreatorLeavesPrivateRooms(t *testing.T) {
	testDen(t, func(t *testing.T, d *den) {
		mod := newAccount(t, d.at, "mod", "")
		d.boss.must("change_person", object{"user": mod.id, "role": "moderator"})
		bot := newUser(t, d.at, "bot", mod.must("make_bot", object{"name": "bot"}).field("token"))
		mod.must("set_room_role", object{"room": tea, "user": bot.id, "role": "speaker"})
		require.True(t, d.host.accessPage().reader(bot).Bot)
		d.boss.must("change_person", object{"user": bot.id, "role": "moderator"})
		bot.must("join", object{"room": tea})

		d.boss.must("change_person", object{"user": mod.id, "state": "disabled"})
		bot.session.WantClosed(client.CloseRemoved)
		require.Empty(t, d.host.accessPage().reader(bot).Reason)
		require.False(t, d.reads(bot))
		bot.token = d.boss.must("change_bot", object{"user": bot.id, "token": "new"}).field("token")
		require.True(t, d.reads(bot))
	})
}

func TestErasedUsersInvitationStaysRevokedWhenTheyReturn(t *testing.T) {
	testDen(t, func(t *testing.T, d *den) {
		token, _ := d.invite(newTokenUser(t, d.at, "ada", testclient.Grants{"room": tea, "role": "host"}))
		newKey(t, d.at).must("erase_user", object{"user": "ada"})
		newTokenUser(t, d.at, "ada", testclient.Grants{"room": tea, "role": "host"})
		require.False(t, d.admits(token))
	})
}

func TestInvitationsBeyondTheLimitWorkUnlisted(t *testing.T) {
	testDen(t, func(t *testing.T, d *den) {
		for range 250 {
			d.invite(d.host)
		}
		isUnlisted := func() bool { return d.host.must("room_access", object{"room": tea}).field("unlisted") == "true" }
		require.False(t, isUnlisted())
		d.invite(d.host)
		require.Len(t, d.host.accessPage().Grants, 250)
		require.True(t, isUnlisted())
		key, token := newKey(t, d.at), ""
		for range 751 {
			token, _ = d.invite(key)
		}
		require.Len(t, d.host.accessPage().Grants, 1000)
		require.True(t, d.admits(token))

		d.host.must("revoke_grants", object{"room": tea, "invitations": true})
		require.False(t, d.admits(token))
		require.False(t, isUnlisted())
		for range 251 {
			token, _ = d.invite(d.host)
		}
		require.True(t, isUnlisted(), "also after a revocation of all")
		require.True(t, d.admits(token))
	})
}

func TestWaitingAccountIsListedWithItsRole(t *testing.T) {
	testDen(t, func(t *testing.T, d *den) {
		link := d.boss.must("make_link", object{"kind": "invite", "rooms": []string{tea}}).field("secret")
		d.boss.must("pause_newcomers", object{"paused": true})
		in, err := d.at.HTTPClient("").SignUp(t.Context(),
			client.NewAccount{Login: "wes", Password: password, Name: "wes", Link: link})
		require.NoError(t, err)
		wes := &user{id: in.Account.ID}
		require.True(t, d.host.accessPage().reader(wes).Inactive)
		d.host.must("set_room_role", object{"room": tea, "user": wes.id, "role": nil})
		require.Empty(t, d.host.accessPage().reader(wes).Reason)
	})
}

func TestExcludingModeratorsTakesOnlyThatRoomOutOfTheirInvite(t *testing.T) {
	testDen(t, func(t *testing.T, d *den) {
		mod := newAccount(t, d.at, "mod", "")
		d.boss.must("change_person", object{"user": mod.id, "role": "moderator"})
		mod.must("make_room", object{"name": "garden", "enter": "invited"})
		link := mod.must("make_link", object{"kind": "invite", "rooms": []string{tea, "garden"}}).field("secret")
		d.host.must("change_room", object{"room": tea, "excludeModerators": true})
		newcomer := newAccount(t, d.at, "new", link)
		require.False(t, d.reads(newcomer))
		newcomer.must("join", object{"room": "garden"})
	})
}
