package user

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/openid"
	"hubbub/test/helpers/testclient"
)

// browserAt returns a browser with a client address.
func (s *accountServer) browserAt(address string) *browser {
	b := s.browser()
	b.Header = http.Header{"X-Forwarded-For": {address}}
	return b
}

func TestEveryWayToAnAccountIsHeldForApproval(t *testing.T) {
	t.Parallel()
	at := openid.Start(t)
	s := serve(t, withOIDC(at, nil))
	owner := s.ada()
	owner.MustCall("change_server", object{"registration": "open"}, nil)
	link := invite(owner, object{})
	waits := func(b *browser, params object) bool {
		var in client.SignedIn
		params["login"], params["password"], params["name"] = testclient.Unique("new"), secret, "New"
		require.NoError(t, b.post("sign_up", params, &in))
		return in.Account.State == "waiting" && in.Token == ""
	}
	waitsAfterProvider := func(b *browser, link string) bool {
		name := testclient.Unique("sso")
		return b.visit(
			at,
			client.ByProvider{Link: link},
			openid.Claims{"sub": name, "name": name},
		) == "/?sign-in=waiting"
	}
	ways := map[string]func(*browser) bool{
		"open":         func(b *browser) bool { return waits(b, object{}) },
		"link":         func(b *browser) bool { return waits(b, object{"link": link}) },
		"link for one": func(b *browser) bool { return waits(b, object{"link": invite(owner, object{"uses": 1})}) },
		"guest": func(b *browser) bool {
			guest := s.From("192.0.2.9").Guest(t, "Gus")
			return waits(b, object{"link": link, "resume": guest.Hello.Resume})
		},
		"provider":      func(b *browser) bool { return waitsAfterProvider(b, "") },
		"provider link": func(b *browser) bool { return waitsAfterProvider(b, link) },
	}
	want := func(held bool, address, when string) {
		for name, isHeld := range ways {
			assert.Equal(t, held, isHeld(s.browserAt(address)), "%s, %s", name, when)
		}
	}

	val := s.browserAt("198.51.100.7")
	val.signUp("val", link)
	banned := val.connect(client.ConnectParams{}).User()
	owner.MustCall("change_person", object{"user": banned, "state": "disabled", "address": true}, nil)
	want(true, "198.51.100.7", "from a banned address")
	want(false, "198.51.100.8", "from another address")
	owner.MustCall("pause_newcomers", object{"paused": true}, nil)
	want(true, "198.51.100.8", "during a pause")
	owner.MustCall("pause_newcomers", object{"paused": false}, nil)
	owner.MustCall("change_person", object{"user": banned, "state": "active"}, nil)
	want(false, "198.51.100.7", "afterwards")
}

func TestSignUpAfterTimeoutOrRoomBanIsHeldIfNewcomersAreLimited(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, node *inprocess.Server) {
		s := own(t, node)
		owner := s.ada()
		link := invite(owner, object{})
		owner.MustCall("make_room", object{"name": "hall"}, nil)
		signUp := func(address string) client.Account {
			return s.browserAt(address).signUp(testclient.Unique("new"), link).Account
		}
		const timedOut, bannedAccount, bannedGuest = "198.51.100.1", "198.51.100.2", "198.51.100.3"
		want := func(when string, states ...string) {
			t.Helper()
			var got []string
			for _, address := range []string{timedOut, bannedAccount, bannedGuest, "198.51.100.4"} {
				got = append(got, signUp(address).State)
			}
			require.Equal(t, states, got, when)
		}

		offline := signUp(timedOut).ID
		owner.MustCall("timeout", object{"user": offline, "duration": time.Hour.Milliseconds()}, nil)
		val := s.browserAt(bannedAccount)
		val.signUp("val", link)
		member, guest := val.connect(client.ConnectParams{}), s.From(bannedGuest).Guest(t, "Gus")
		for _, p := range []*person{member, guest} {
			p.MustCall("join", object{"room": "hall"}, nil)
			owner.MustCall("moderate", object{"room": "hall", "user": p.User(), "action": "ban"}, nil)
		}
		want("by default", "active", "active", "active", "active")
		owner.MustCall("change_server", object{"limitNewcomers": true}, nil)
		want("with the limit", "waiting", "waiting", "waiting", "active")
		owner.MustCall("timeout", object{"user": offline, "duration": 0}, nil)
		owner.MustCall("set_room_role", object{"room": "hall", "user": member.User(), "role": nil}, nil)
		want("after two are lifted", "active", "active", "waiting", "active")
	})
}

func TestBanOfWaitingAccountCoversItsSignUpAddress(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, node *inprocess.Server) {
		s := own(t, node)
		owner := s.ada()
		link, b := invite(owner, object{}), s.browserAt("198.51.100.7")
		owner.MustCall("pause_newcomers", object{"paused": true}, nil)
		owner.MustCall(
			"ban_accounts",
			object{"users": []string{b.signUp("val", link).Account.ID}, "address": true},
			nil,
		)
		owner.MustCall("pause_newcomers", object{"paused": false}, nil)
		require.Equal(t, "waiting", b.signUp("val2", link).Account.State)
	})
}

func TestUnlimitedLinkAdmitsAClassButNoFlood(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, node *inprocess.Server) {
		s := own(t, node)
		owner := s.ada()
		link, school := invite(owner, object{}), s.browserAt("198.51.100.7")
		for i := range 100 {
			require.Equal(t, "active", school.signUp(fmt.Sprint("pupil", i), link).Account.State)
			time.Sleep(200 * time.Millisecond) // the rate of all account requests
		}
		testclient.WantError(t,
			school.post("sign_up", object{"login": "late", "password": secret, "name": "Late", "link": link}, nil), 429)
		school.signUp("late", invite(owner, object{"uses": 200}))
		s.browserAt("198.51.100.8").signUp("elsewhere", link)
	})
}

func TestModeratorsOnAllNodesLearnOfWaitingAccounts(t *testing.T) {
	inprocess.TestPair(t, nil, func(t *testing.T, a, b *inprocess.Server) {
		s, other := own(t, a), own(t, b)
		owner := s.ada()
		browser, _ := other.member(owner, "bea")
		bea := browser.connect(client.ConnectParams{})
		wantWaiting := func(p *person, n int) {
			testclient.Await(p, "server_changed", func(h client.Home) bool { return h.WaitingAccounts == n })
		}
		owner.MustCall("change_server", object{"registration": "approve"}, nil)
		cem := other.browser().signUp("cem", "").Account.ID
		wantWaiting(owner, 1)
		dan := s.browser().signUp("dan", "").Account.ID
		wantWaiting(owner, 2)
		require.Zero(t, browser.connect(client.ConnectParams{}).Hello.Home.WaitingAccounts)
		for _, h := range testclient.Received[client.Home](bea, "server_changed") {
			require.Zero(t, h.WaitingAccounts)
		}

		owner.MustCall("change_person", object{"user": bea.User(), "role": "moderator"}, nil)
		wantWaiting(bea, 2)
		owner.MustCall("change_person", object{"user": cem, "state": "active"}, nil)
		wantWaiting(bea, 1)
		again := browser.connect(client.ConnectParams{})
		require.Equal(t, 1, again.Hello.Home.WaitingAccounts)
		owner.MustCall("change_person", object{"user": dan, "state": "disabled"}, nil)
		wantWaiting(again, 0)
	})
}
