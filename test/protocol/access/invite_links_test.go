package access

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/server"
	"hubbub/service/chat/whisper"
	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

const unknownCode = "bcdefhijkmnBCDEFHIJKLMN"

func (d *den) link(by *user) (code, id string) {
	made := by.must("invite_link", object{"room": tea})
	return made.field("token"), made.field("id")
}

func (d *den) connectWith(token string) response {
	return (&user{t: d.t, at: d.at, name: "Gus", token: token}).connect()
}

func TestInviteCodeWorksWhereverItsInvitationDoes(t *testing.T) {
	testDen(t, func(t *testing.T, d *den) {
		code, id := d.link(d.host)
		require.Regexp(t, `^[a-zA-Z]{23}$`, code)
		gus := newUser(t, d.at, "Gus", code)
		require.True(t, d.reads(gus))
		gus.must("renew", object{"token": code})
		require.True(t, gus.request(http.MethodGet, "/v1/door?room=tea", "").ok())
		require.False(t, d.plays(code))
		require.Equal(t, 401, gus.callOverHTTP("ping", nil).Code, "it names no user")
		require.Equal(t, id, d.boss.accessPage().reader(gus).Grant)

		d.host.must("revoke_grants", object{"room": tea, "grants": []string{id}})
		gus.session.WantClosed(client.CloseRemoved)
		require.Contains(t, d.connectWith(code).Message, "revoked")
		require.Equal(t, 401, d.connectWith(unknownCode).Code)
	})
}

func TestInviteLinkIsReusedUntilItIsChanged(t *testing.T) {
	testDen(t, func(t *testing.T, d *den) {
		const hour = 3_600_000
		existing := object{"room": tea, "mode": "existing"}
		require.Equal(t, 404, d.host.call("invite_link", existing).Code)
		require.Equal(t, 400, d.host.call("invite_link", object{"room": tea, "mode": "old"}).Code)
		week, _ := d.link(d.host)
		for _, params := range []object{{"room": tea}, {"room": tea, "ttl": 7 * 24 * hour}, existing} {
			again := d.host.must("invite_link", params)
			require.Equal(t, []string{week, ""}, []string{again.field("token"), again.field("created")})
		}
		require.Len(t, d.host.accessPage().Grants, 1)
		d.at.Settle()
		logged := d.boss.must("audit_log", object{"action": "link.room_invitation"}).result
		require.Equal(t, 1, strings.Count(string(logged), "link.room_invitation"))
		require.NotContains(t, string(logged), week)

		ofBoss, _ := d.link(d.boss)
		short := d.host.must("invite_link", object{"room": tea, "ttl": hour}).field("token")
		fresh := d.host.must("invite_link", object{"room": tea, "ttl": hour, "mode": "new"}).field("token")
		require.Len(t, map[string]bool{week: true, ofBoss: true, short: true, fresh: true}, 4)
		require.Equal(t, fresh, d.host.must("invite_link", existing).field("token"))
		require.True(t, d.admits(week))
	})
}

func TestInviteLinkIsReplacedWhenANewOneWouldDoMore(t *testing.T) {
	for name, change := range map[string]func(d *den, id string){
		"revoked": func(d *den, id string) {
			d.host.must("revoke_grants", object{"room": tea, "grants": []string{id}})
		},
		"adopted": func(d *den, id string) { d.boss.must("adopt_grants", object{"room": tea, "grants": []string{id}}) },
		"ending":  func(*den, string) { time.Sleep(55 * time.Second) },
		"member removed": func(d *den, _ string) {
			ann := newAccount(d.t, d.at, "ann", "")
			d.boss.must("set_room_role", object{"room": tea, "user": ann.id, "role": "speaker"})
			d.boss.must("set_room_role", object{"room": tea, "user": ann.id, "role": nil})
		},
	} {
		t.Run(name, func(t *testing.T) {
			testDen(t, func(t *testing.T, d *den) {
				first := d.host.must("invite_link", object{"room": tea, "ttl": 60_000})
				change(d, first.field("id"))
				second, _ := d.link(d.host)
				require.NotEqual(t, first.field("token"), second)
				third, _ := d.link(d.host)
				require.Equal(t, second, third)
			})
		})
	}
}

func TestInviteLinkIsNotSharedWithALesserTokenOfItsCreator(t *testing.T) {
	testDen(t, func(t *testing.T, d *den) {
		d.boss.must("set_room_role", object{"room": tea, "user": "cem", "role": "host"})
		asAdmin, _ := d.link(newTokenUser(t, d.at, "cem", testclient.Grants{"admin": true}))
		asHost, _ := d.link(newTokenUser(t, d.at, "cem", nil))
		require.NotEqual(t, asAdmin, asHost)
	})
}

func TestInviteCodeOfAnEphemeralRoomExpiresAndIsSwept(t *testing.T) {
	var cfg *server.Config
	configure := func(c *server.Config) {
		scenario.TokensOnly(c)
		cfg = c
	}
	inprocess.Test(t, configure, func(t *testing.T, s *inprocess.Server) {
		host := newTokenUser(t, s.WithAcks(), "host", testclient.Grants{"role": "host"})
		host.must("join", object{"room": "nook"})
		code := host.must("invite_link", object{"ttl": 60_000}).field("token")
		require.Len(t, code, 23)
		require.Equal(t, code, host.must("invite_link", nil).field("token"))
		s.Connect(t, client.ConnectParams{Token: code, Name: "Gus"}).In("nook")

		time.Sleep(2 * time.Minute)
		require.Equal(t, 401, s.ConnectErrorCode(t, client.ConnectParams{Token: code, Name: "Gus"}))
		time.Sleep(time.Hour)
		require.Zero(t, database.Count(t, cfg.Storage, "invite_codes"))
	})
}

func TestInviteLinkIsLongWithoutADatabase(t *testing.T) {
	withoutDatabase := func(cfg *server.Config) {
		scenario.TokensOnly(cfg)
		cfg.Inbox = whisper.NewDatabase(cfg.Storage, whisper.DefaultLimits(), time.Now)
		cfg.Storage, cfg.Files = nil, nil
	}
	inprocess.Test(t, withoutDatabase, func(t *testing.T, s *inprocess.Server) {
		host := s.Member(t, "host", testclient.Grants{"role": "host"}).In("nook")
		var link struct{ Token string }
		host.MustCall("invite_link", object{}, &link)
		require.Equal(t, 2, strings.Count(link.Token, "."))
		var door struct{ Participants int }
		host.MustCall("preview_room", object{"room": "nook", "token": link.Token}, &door)
		require.Equal(t, 1, door.Participants)
	})
}

func TestInviteCodesDuringAnOutage(t *testing.T) {
	testDen(t, func(t *testing.T, d *den) {
		recent, _ := d.link(d.host)
		database.Exec(t, d.db, `ALTER TABLE invite_codes RENAME TO hidden`)
		require.True(t, d.admits(recent))
		require.Equal(t, 503, d.connectWith(unknownCode).Code)
		require.Equal(t, 503, d.host.call("invite_link", object{"room": tea, "mode": "existing"}).Code)
		long, _ := d.link(d.host)
		require.Equal(t, 2, strings.Count(long, "."))
		require.True(t, d.admits(long))
	})
}

func TestInviteLinkIsLongAtItsQuota(t *testing.T) {
	for name, fill := range map[string]string{
		"user":    `SELECT i, '', '', 'other', creator, '', 0, 0, expires_at FROM invite_codes, n WHERE i < 1000`,
		"network": `SELECT i, '', '', 'other', i, network, 0, 0, expires_at FROM invite_codes, n`,
	} {
		t.Run(name, func(t *testing.T) {
			testDen(t, func(t *testing.T, d *den) {
				d.link(d.host)
				database.Exec(t, d.db, `WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 50000)
					INSERT INTO invite_codes `+fill)
				long := d.host.must("invite_link", object{"room": tea, "mode": "new"}).field("token")
				require.Equal(t, 2, strings.Count(long, "."))
				require.True(t, d.admits(long))
			})
		})
	}
}

func TestOnlyAdoptedInviteCodesOutlastTheirCreator(t *testing.T) {
	testDen(t, func(t *testing.T, d *den) {
		adopted, id := d.link(d.host)
		d.boss.must("adopt_grants", object{"room": tea, "grants": []string{id}})
		own, _ := d.link(d.host)
		d.boss.must("remove_account", object{"user": d.host.id, "current": password})
		require.Equal(t, []bool{true, false}, []bool{d.admits(adopted), d.admits(own)})
		var creators string
		database.Scan(t, d.db, &creators, `SELECT group_concat('[' || creator || network || ']') FROM invite_codes`)
		require.Equal(t, "[]", creators)
	})
}

func TestPreviewShowsARoomWithoutAcceptingItsInvitation(t *testing.T) {
	testDen(t, func(t *testing.T, d *den) {
		d.host.must("join", object{"room": tea})
		code, id := d.link(d.host)
		long, _ := d.invite(d.host)
		ann, gus := newAccount(t, d.at, "ann", ""), newUser(t, d.at, "Gus", "")
		for _, u := range []*user{ann, gus} {
			for _, token := range []string{code, long} {
				door := u.must("preview_room", object{"room": tea, "token": token})
				require.Contains(t, door.field("people"), d.host.id)
			}
			require.Equal(t, 403, u.call("preview_room", object{"room": tea}).Code)
			require.Equal(t, 401, u.call("preview_room", object{"room": tea, "token": unknownCode}).Code)
			require.Equal(t, 401, u.call("preview_room", object{"room": "garden", "token": code}).Code)
			require.Equal(t, 401, u.call("preview_room", object{"room": tea, "token": d.host.token}).Code)
			require.False(t, d.reads(u))
		}
		for _, g := range d.host.accessPage().Grants {
			require.Zero(t, g.Uses)
		}

		require.Equal(t, 403, gus.call("accept_invitation", object{"token": code}).Code)
		require.Equal(t, tea, ann.must("accept_invitation", object{"token": code}).field("room"))
		require.True(t, d.reads(ann))
		require.Equal(t, id, d.host.accessPage().reader(ann).Grant)

		d.host.must("revoke_grants", object{"room": tea, "grants": []string{id}})
		require.Equal(t, 401, gus.call("preview_room", object{"room": tea, "token": code}).Code)
		require.Equal(t, 401, newAccount(t, d.at, "bob", "").call("accept_invitation", object{"token": code}).Code)
	})
}

func TestInvitationShowsAndGivesNothingToARemovedOrBannedUser(t *testing.T) {
	testDen(t, func(t *testing.T, d *den) {
		code, _ := d.link(d.host)
		for login, role := range map[string]any{"ann": nil, "bob": "banned"} {
			u := newAccount(t, d.at, login, "")
			u.must("accept_invitation", object{"token": code})
			d.boss.must("set_room_role", object{"room": tea, "user": u.id, "role": role})
			require.Equal(t, 403, u.call("preview_room", object{"room": tea, "token": code}).Code, login)
			u.must("accept_invitation", object{"token": code})
			require.False(t, d.reads(u), login)
		}
	})
}
