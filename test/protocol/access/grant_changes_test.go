package access

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
)

func TestAdoptedGrantsOutlastTheirCreatorsAccount(t *testing.T) {
	testDen(t, func(t *testing.T, d *den) {
		d.boss.must("change_person", object{"user": d.host.id, "role": "moderator"})
		token, _ := d.invite(d.host)
		link := d.listenLink(d.host)
		d.host.must("create_stream_key", object{"room": tea, "name": "Radio"})
		pin := d.host.must("set_dial_in", object{"room": tea, "enabled": true}).field("pin")
		d.host.must("make_link", object{"kind": "invite", "rooms": []string{tea}})
		listed := func() (ids []string) {
			for _, g := range d.boss.accessPage().Grants {
				require.False(t, g.Suspended, g.Kind)
				ids = append(ids, g.ID)
			}
			return ids
		}
		adopted := listed()
		require.Len(t, adopted, 5)
		d.boss.must("adopt_grants", object{"room": tea, "grants": adopted})
		d.host.must("create_stream_key", object{"room": tea, "name": "Not adopted"})

		d.host.must("delete_account", object{"current": password})
		time.Sleep(spread)
		require.ElementsMatch(t, adopted, listed())
		require.Equal(t, []bool{true, true}, []bool{d.admits(token), d.plays(link)})
		require.Equal(t, pin, d.boss.must("dial_in", object{"room": tea}).field("pin"))
	})
}

func TestOutsiderInARoomThatBecomesPrivateGetsNoWayBackIn(t *testing.T) {
	testDen(t, func(t *testing.T, d *den) {
		d.host.must("change_room", object{"room": tea, "enter": "members"})
		member, outsider := newAccount(t, d.at, "member", ""), newAccount(t, d.at, "outsider", "")
		d.host.must("set_room_role", object{"room": tea, "user": member.id, "role": "speaker"})
		member.must("join", object{"room": tea})
		outsider.must("join", object{"room": tea})
		d.host.must("allow_inviting", object{"room": tea, "allowed": true})
		d.host.must("set_dial_in", object{"room": tea, "enabled": true})
		outsider.must("dial_in", object{"room": tea})

		d.host.must("change_room", object{"room": tea, "enter": "invited"})
		for _, method := range []string{"dial_in", "invite"} {
			member.must(method, object{"room": tea})
			require.False(t, outsider.call(method, object{"room": tea}).ok(), method)
		}
	})
}

func TestInvitationIsListedOnceItsRoomIsPersistent(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		boss, garden := newOwner(t, s), object{"room": "garden"}
		boss.must("join", garden)
		gus := newUser(t, boss.at, "Gus", boss.must("invite", garden).field("token"))
		gus.must("join", garden)
		time.Sleep(spread)
		posts := boss.must("make_room", object{"name": "garden"}).field("room", "conversation")
		time.Sleep(spread)
		page := boss.must("room_access", garden)
		listed := decode[struct{ Grants []grant }](t, page).Grants
		require.Len(t, listed, 1)
		require.Equal(t, "true", page.field("unlisted"), "there may be unused ones")

		boss.must("change_room", object{"room": "garden", "enter": "invited", "keepGrants": []string{listed[0].ID}})
		newUser(t, boss.at, "Hal", gus.token).must("posts", object{"conversation": posts})
		require.Empty(t, boss.must("room_access", garden).field("unlisted"))

		boss.must("revoke_grants", object{"room": "garden", "grants": []string{listed[0].ID}})
		gus.session.WantClosed(client.CloseRemoved)
	})
}

// The app asks who stays in a room that becomes private, except for guests whose invitation decides that.
func TestMovedGuestIsListedAsPresent(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		boss, garden := newOwner(t, s), object{"room": "garden"}
		boss.must("make_room", object{"name": tea})
		boss.must("make_room", object{"name": "garden"})
		session, err := boss.at.Dial(t.Context(), t, client.Options{})
		require.NoError(t, err)
		hello, err := session.Connect(t.Context(),
			client.ConnectParams{Token: boss.must("invite", garden).field("token"), Name: "Gus", Moves: true})
		require.NoError(t, err)
		gus := &user{t: t, at: boss.at, session: session, id: hello.User.ID}
		gus.must("join", garden)
		boss.must("move", object{"from": "garden", "room": tea})
		gus.must("leave", nil)
		gus.must("join", object{"room": tea})
		time.Sleep(spread)
		require.Equal(t, "present", boss.accessPage().reader(gus).Reason)
	})
}

func TestServerInviteIsListedAsSuspendedOnlyIfItAdmitsNobody(t *testing.T) {
	testDen(t, func(t *testing.T, d *den) {
		mod := newAccount(t, d.at, "mod", "")
		d.boss.must("change_person", object{"user": mod.id, "role": "moderator"})
		made := mod.must("make_link", object{"kind": "invite", "rooms": []string{tea}, "uses": 9})
		wantSuspended := func(login string, want bool) {
			_, err := d.at.HTTPClient("").SignUp(t.Context(),
				client.NewAccount{Login: login, Password: password, Name: login, Link: made.field("secret")})
			links := decode[struct{ Links []struct{ Grant grant } }](t, d.boss.must("links", nil)).Links
			require.Equal(t, []bool{want, want}, []bool{err != nil, links[0].Grant.Suspended})
		}
		d.host.must("change_room", object{"room": tea, "excludeModerators": true})
		wantSuspended("eve", false)
		d.boss.must("remove_room", object{"room": tea})
		time.Sleep(spread)
		d.boss.must("make_room", object{"name": tea})
		wantSuspended("fay", true)
	})
}

func TestAdoptingAServerInviteReopensNoRoom(t *testing.T) {
	testDen(t, func(t *testing.T, d *den) {
		mod := newAccount(t, d.at, "mod", "")
		d.boss.must("change_person", object{"user": mod.id, "role": "moderator"})
		made := mod.must("make_link", object{"kind": "invite", "rooms": []string{tea}})
		d.host.must("change_room", object{"room": tea, "excludeModerators": true})
		d.boss.must("adopt_grants", object{"grants": []string{made.field("id")}})
		require.False(t, d.reads(newAccount(t, d.at, "eve", made.field("secret"))))
	})
}
