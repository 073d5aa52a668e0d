package user

import (
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/server"
	"hubbub/service/user/sso/oidc"
	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/logcapture"
	"hubbub/test/helpers/openid"
	"hubbub/test/helpers/wait"
)

const (
	revalidateEvery = time.Hour
	maxSignInAge    = 3 * time.Hour
)

// sso is a server that revalidates sign-ins on virtual time, with its provider. The server's periodic tasks cost about
// half a second of CPU time per virtual hour, so variants of a test that take hours are marked as slow.
type sso struct {
	*accountServer

	at  *openid.Provider
	log logcapture.Text
}

func (s *sso) config(change func(*oidc.Settings)) func(*server.Config) {
	return func(cfg *server.Config) {
		withOIDC(s.at, func(p *oidc.Settings) {
			hostsModerate(p)
			p.Transport, p.Revalidate, p.MaxAge = s.at, revalidateEvery, maxSignInAge
			if change != nil {
				change(p)
			}
		})(cfg)
		cfg.Files = nil // polling for files and recordings is a third of the cost of each virtual hour
		cfg.Logger = slog.New(slog.NewTextHandler(&s.log, &slog.HandlerOptions{Level: slog.LevelDebug}))
	}
}

func testSSO(t *testing.T, b openid.Behavior, change func(*oidc.Settings), test func(t *testing.T, s *sso)) {
	t.Helper()
	s := &sso{at: openid.InMemory(t, "https://auth.example")}
	s.at.Behave(b)
	inprocess.Test(t, s.config(change), func(t *testing.T, in *inprocess.Server) {
		s.accountServer = own(t, in)
		test(t, s)
		for _, token := range s.at.RefreshTokens() {
			require.NotContains(t, s.log.String(), token)
		}
		require.Zero(t, s.at.Counts().Reused)
	})
}

// restart restarts the server with other settings.
func (s *sso) restart(change func(*oidc.Settings)) {
	s.accountServer = own(s.t, s.Restart(s.t, s.config(change)))
}

// ssoDevice is a signed-in browser's token.
type ssoDevice struct {
	*browser

	token string
}

// enter signs a moderator in with the provider. sid may be empty.
func (s *sso) enter(subject, sid string) ssoDevice {
	s.t.Helper()
	time.Sleep(time.Second) // two sign-ins are never simultaneous
	b := s.browser()
	claims := openid.Claims{
		"sub":                subject,
		"preferred_username": subject,
		"name":               subject,
		"groups":             []string{"hosts"},
		"sid":                sid,
	}
	require.Equal(s.t, "/?sign-in=done", b.visit(s.at, client.ByProvider{}, claims))
	cookie, err := (&http.Request{Header: b.endpoint().Header}).Cookie("hubbub_device")
	require.NoError(s.t, err)
	return ssoDevice{b, cookie.Value}
}

// roleOf returns the role of a device's account, or "" if it is signed out.
func (s *sso) roleOf(d ssoDevice) string {
	s.t.Helper()
	s.Settle()
	home, err := s.HTTPClient(d.token).Home(s.t.Context())
	require.NoError(s.t, err)
	if home.Account == nil {
		return ""
	}
	return home.Account.Role
}

func stateOf(t *testing.T, err error) string {
	t.Helper()
	refusal, ok := errors.AsType[*client.Error](err)
	require.True(t, ok, "%v", err)
	return strconv.Itoa(refusal.Code) + " " + refusal.State
}

var refreshing = openid.Behavior{Refreshes: true}

func TestDisabledUserLosesAccessWithinInterval(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		behavior openid.Behavior
		sids     [2]string
	}{
		"a token per session":     {refreshing, [2]string{"1", "2"}},
		"a shared session":        {refreshing, [2]string{"1", "1"}},
		"sessions that idle out":  {openid.Behavior{Refreshes: true, Idle: 30 * time.Minute}, [2]string{"1", "2"}},
		"one token per user":      {behavior: openid.Behavior{Refreshes: true, OneTokenPerUser: true}},
		"no ID token on refresh":  {behavior: openid.Behavior{Refreshes: true, NoRefreshedIDToken: true}},
		"claims in UserInfo only": {behavior: openid.Behavior{Refreshes: true, InUserInfo: []string{"groups"}}},
	} {
		t.Run(name, func(t *testing.T) {
			testSSO(t, c.behavior, nil, func(t *testing.T, s *sso) {
				laptop, phone, colleague := s.enter("mira", c.sids[0]), s.enter("mira", c.sids[1]), s.enter("noor", "3")
				time.Sleep(maxSignInAge + revalidateEvery)
				require.Equal(t, []string{"moderator", "moderator"}, []string{s.roleOf(laptop), s.roleOf(phone)})

				mira := laptop.connect(client.ConnectParams{})
				s.at.SetDisabled("mira", true)
				time.Sleep(revalidateEvery)
				require.True(t, wait.IsClosed(mira.Done()))
				mira.WantClosed(client.CloseUnauthorized)
				require.Equal(t, []string{"", "", "moderator"},
					[]string{s.roleOf(laptop), s.roleOf(phone), s.roleOf(colleague)})

				s.at.SetDisabled("mira", false)
				require.Equal(t, mira.User(), s.enter("mira", "4").connect(client.ConnectParams{}).User())
			})
		})
	}
}

func TestEndedSessionSignsOutOnlyItsDevices(t *testing.T) {
	testSSO(t, refreshing, nil, func(t *testing.T, s *sso) {
		laptop, phone := s.enter("mira", "1"), s.enter("mira", "2")
		s.at.EndSession("2")
		time.Sleep(revalidateEvery)
		require.Equal(t, []string{"moderator", ""}, []string{s.roleOf(laptop), s.roleOf(phone)})

		// A session without devices is not kept alive.
		require.NoError(t, laptop.post("sign_out", object{}, nil))
		before := s.at.Counts()
		time.Sleep(revalidateEvery)
		require.Equal(t, before, s.at.Counts())
		var stored int
		database.Scan(t, s.DB, &stored, `SELECT count(*) FROM provider_sessions`)
		require.Zero(t, stored)
	})
}

func TestRevalidationFollowsRolesAndMembership(t *testing.T) {
	members := func(p *oidc.Settings) { p.Roles.Members = []string{"staff"} }
	testSSO(t, refreshing, members, func(t *testing.T, s *sso) {
		d := s.enter("mira", "1")
		for _, step := range []struct {
			claims openid.Claims
			role   string
		}{
			{openid.Claims{"groups": nil, "hasgroups": true}, "moderator"},
			{openid.Claims{"groups": []string{"staff"}}, "member"},
			{openid.Claims{"groups": []string{"hosts"}}, "moderator"},
			{openid.Claims{"groups": nil}, ""},
		} {
			s.at.Change("mira", step.claims)
			time.Sleep(revalidateEvery)
			require.Equal(t, step.role, s.roleOf(d), "%v", step.claims)
		}
	})
}

func TestProviderEndsLinksWhereItIsSureOrToldTo(t *testing.T) {
	t.Parallel()
	disable := func(s *sso) { s.at.EndSession("1") }
	for name, c := range map[string]struct {
		endLinks bool
		end      func(*sso)
		code     int
	}{
		"rejected token":           {false, disable, 0},
		"rejected token, by flag":  {true, disable, 401},
		"no longer a member there": {false, func(s *sso) { s.at.Change("mira", openid.Claims{"groups": nil}) }, 401},
	} {
		t.Run(name, func(t *testing.T) {
			change := func(p *oidc.Settings) { p.Roles.Members, p.EndLinks = []string{"staff"}, c.endLinks }
			testSSO(t, refreshing, change, func(t *testing.T, s *sso) {
				mira := s.Connect(t, client.ConnectParams{Token: s.enter("mira", "1").token})
				mira.MustMakeRoom("den", client.RoomSettings{Enter: new("invited")})
				var made client.Invitation
				mira.MustCall("invite", object{"room": "den"}, &made)
				mira.MustLeave()
				c.end(s)
				time.Sleep(revalidateEvery)
				require.Equal(t, c.code, s.ConnectErrorCode(t, client.ConnectParams{Token: made.Token, Name: "Gus"}))
			})
		})
	}
}

func TestProviderFailureKeepsUsersSignedIn(t *testing.T) {
	t.Parallel()
	healthy := openid.Behavior{Refreshes: true, InUserInfo: []string{"groups"}}
	failing := func(refresh, userInfo *openid.Failure) func(*sso) {
		return func(s *sso) {
			b := healthy
			b.RefreshFailure, b.UserInfoFailure = refresh, userInfo
			s.at.Behave(b)
		}
	}
	for name, c := range map[string]struct {
		fail   func(*sso)
		logged string
	}{
		"outage":              {func(s *sso) { s.at.Away.Store(true) }, "503"},
		"rate limit":          {failing(&openid.Failure{Status: http.StatusTooManyRequests, Description: "TOKEN"}, nil), "429"},
		"UserInfo fails":      {failing(nil, &openid.Failure{Status: http.StatusInternalServerError}), "UserInfo"},
		"wrong client secret": {func(s *sso) { s.restart(func(p *oidc.Settings) { p.ClientSecret = "typo" }) }, "--oidc-client-secret"},
		"wrong client ID":     {func(s *sso) { s.restart(func(p *oidc.Settings) { p.ClientID = "typo" }) }, "--oidc-client-id"},
	} {
		t.Run(name, func(t *testing.T) {
			testSSO(t, healthy, nil, func(t *testing.T, s *sso) {
				mira, noor := s.enter("mira", "1"), s.enter("noor", "2")
				c.fail(s)
				time.Sleep(maxSignInAge + revalidateEvery)
				require.Equal(t, []string{"moderator", "moderator"}, []string{s.roleOf(mira), s.roleOf(noor)})
				require.Regexp(t, "revalidation failed.*"+c.logged, s.log.String())

				s.at.SetDisabled("noor", true)
				s.at.Away.Store(false)
				s.at.Behave(healthy)
				s.restart(nil)
				time.Sleep(10 * time.Minute)
				require.Equal(t, []string{"moderator", ""}, []string{s.roleOf(mira), s.roleOf(noor)})
			})
		})
	}
}

func TestNonstandardRejectionExpiresAtMaxAge(t *testing.T) {
	behavior := openid.Behavior{
		Refreshes:       true,
		DisabledFailure: &openid.Failure{Status: http.StatusInternalServerError, Code: "invalid_request"},
	}
	testSSO(t, behavior, func(p *oidc.Settings) { p.MaxAge = 5 * time.Hour }, func(t *testing.T, s *sso) {
		mira, noor := s.enter("mira", "1"), s.enter("noor", "2")
		s.at.SetDisabled("noor", true)
		time.Sleep(5*time.Hour - time.Minute)
		require.Equal(t, "moderator", s.roleOf(noor))
		time.Sleep(revalidateEvery)
		require.Equal(t, []string{"moderator", ""}, []string{s.roleOf(mira), s.roleOf(noor)})
	})
}

func TestSignInWithoutRefreshTokenExpires(t *testing.T) {
	testSSO(t, openid.Behavior{}, nil, func(t *testing.T, s *sso) {
		mira := s.enter("mira", "1")
		require.Contains(t, s.log.String(), "offline_access")
		time.Sleep(maxSignInAge - time.Minute)
		noor := s.enter("noor", "2")
		require.Equal(t, "moderator", s.roleOf(mira))
		time.Sleep(2 * time.Minute)
		require.Empty(t, s.roleOf(mira))

		s.at.Away.Store(true)
		time.Sleep(maxSignInAge)
		require.Equal(t, "moderator", s.roleOf(noor), "signing in again is impossible")
		s.at.Away.Store(false)
		time.Sleep(10 * time.Minute)
		require.Empty(t, s.roleOf(noor))
	})
}

func TestChangedSettingsApplyToExistingSessions(t *testing.T) {
	testSSO(t, refreshing, nil, func(t *testing.T, s *sso) {
		mira := s.enter("mira", "1")
		s.at.Behave(openid.Behavior{})
		noor := s.enter("noor", "2")
		s.at.SetDisabled("mira", true)
		s.restart(func(p *oidc.Settings) { p.Revalidate, p.MaxAge = 10*time.Minute, 0 })
		time.Sleep(10 * time.Minute)
		require.Empty(t, s.roleOf(mira))
		time.Sleep(maxSignInAge)
		require.Equal(t, "moderator", s.roleOf(noor))
	})
}

// With revalidation off, the server stores what earlier releases did.
func TestLegacySignInsExpireAtMaxAge(t *testing.T) {
	testSSO(t, refreshing, func(p *oidc.Settings) { p.Revalidate = 0 }, func(t *testing.T, s *sso) {
		mira, noor := s.enter("mira", "1"), s.enter("noor", "2")
		noor.connect(client.ConnectParams{}).MustCall("change_account", object{"password": secret}, nil)
		require.NoError(t, noor.post("sign_out", object{}, nil))
		var in client.SignedIn
		require.NoError(t, s.browser().post("sign_in", object{"login": "noor", "password": secret}, &in))
		noor.token = in.Token
		time.Sleep(maxSignInAge + time.Minute)

		s.restart(nil)
		time.Sleep(maxSignInAge/2 - time.Minute)
		require.Equal(t, []string{"moderator", "moderator"}, []string{s.roleOf(mira), s.roleOf(noor)})
		time.Sleep(maxSignInAge/2 + 2*time.Minute)
		require.Equal(t, []string{"", ""}, []string{s.roleOf(mira), s.roleOf(noor)})
	})
}

func TestManagedAccountCannotBypassProvider(t *testing.T) {
	testSSO(t, refreshing, nil, func(t *testing.T, s *sso) {
		boss := s.browser()
		boss.signUp("ada", s.owner)
		laptop := s.enter("mira", "1")
		private := openid.Claims{"sub": "private", "name": "Mira"}
		require.Equal(t, "/?sign-in=failed", laptop.visit(s.at, client.ByProvider{Add: true}, private))
		phone := s.browser()
		key := phone.atLocalhost(laptop.connect(client.ConnectParams{}).User())
		laptop.connect(client.ConnectParams{}).MustCall("change_account", object{"password": secret}, nil)
		require.NoError(t, phone.signIn("mira", secret))
		mira := phone.connect(client.ConnectParams{})
		var q challenge
		mira.MustCall("add_passkey", nil, &q)
		mira.MustCall("add_passkey", object{"credential": key.create(q)}, nil)
		require.Equal(t, 409, mira.ErrorCode("remove_identity", object{"identity": ownOf(mira).Identities[0].ID}))

		// The provider's session vouches for the other credentials, even without a device of its own.
		require.NoError(t, laptop.post("sign_out", object{}, nil))
		time.Sleep(2 * revalidateEvery)
		mira.WantOpen()

		s.at.SetDisabled("mira", true)
		time.Sleep(revalidateEvery)
		require.True(t, wait.IsClosed(mira.Done()))
		require.Equal(t, "403 provider", stateOf(t, phone.signIn("mira", secret)))
		require.Equal(t, "401 ", stateOf(t, phone.signIn("mira", "a wrong password")))
		require.NoError(t, phone.post("passkey", object{}, &q))
		require.Equal(t, "403 provider", stateOf(t, phone.post("passkey", object{"credential": key.get(q)}, nil)))

		// An owner's reset link unlocks it for the maximum age, and allows a new identity.
		var link struct{ Secret string }
		boss.connect(client.ConnectParams{}).MustCall("make_link", object{"kind": "reset", "user": mira.User()}, &link)
		require.NoError(t, laptop.post("reset", object{"link": link.Secret, "password": secret}, nil))
		require.NoError(t, phone.signIn("mira", secret))
		require.Equal(t, "/?sign-in=added", laptop.visit(s.at, client.ByProvider{Add: true}, private))
		s.at.SetDisabled("private", true)
		time.Sleep(maxSignInAge + time.Minute)
		require.Equal(t, "403 provider", stateOf(t, phone.signIn("mira", secret)))

		s.at.SetDisabled("mira", false)
		s.enter("mira", "2")
		require.NoError(t, phone.signIn("mira", secret))
		mira = phone.connect(client.ConnectParams{})
		require.NoError(t, s.browser().logOut(s.at.LogoutToken(openid.Claims{"sid": "2"})))
		mira.WantClosed(client.CloseUnauthorized)
		require.Equal(t, "403 provider", stateOf(t, phone.signIn("mira", secret)))

		s.restart(func(p *oidc.Settings) { p.Issuer = "https://new.example" })
		require.NoError(t, s.browser().signIn("mira", secret), "it does not depend on another provider")
	})
}

func TestLinksOfManagedAccountNeedItsProviderSession(t *testing.T) {
	owners := func(p *oidc.Settings) { p.Roles.Owners = []string{"hosts"} }
	testSSO(t, refreshing, owners, func(t *testing.T, s *sso) {
		mira := s.enter("mira", "1").connect(client.ConnectParams{})
		var invite, reset struct{ Secret string }
		mira.MustCall("make_link", object{"kind": "invite"}, &invite)
		mira.MustCall("make_link", object{"kind": "reset", "user": mira.User()}, &reset)
		signUp := object{"login": "back", "name": "Back", "password": secret, "link": invite.Secret}

		s.at.SetDisabled("mira", true)
		time.Sleep(revalidateEvery)
		const refusal = "until its creator signs in"
		require.ErrorContains(t, s.browser().post("sign_up", signUp, nil), refusal)
		require.ErrorContains(
			t,
			s.browser().post("reset", object{"link": reset.Secret, "password": secret}, nil),
			refusal,
		)

		s.at.SetDisabled("mira", false)
		s.enter("mira", "2")
		require.NoError(t, s.browser().post("sign_up", signUp, nil))
	})
}

func TestLinkedAccountKeepsPassword(t *testing.T) {
	testSSO(t, refreshing, nil, func(t *testing.T, s *sso) {
		b := s.browser()
		local := ssoDevice{b, b.signUp("ada", s.owner).Token}
		time.Sleep(time.Second)
		require.Equal(t, "/?sign-in=added",
			b.visit(s.at, client.ByProvider{Add: true}, openid.Claims{"sub": "ada", "name": "Ada"}))
		phone := s.enter("ada", "1")
		s.at.SetDisabled("ada", true)
		time.Sleep(revalidateEvery)
		require.Equal(t, []string{"owner", ""}, []string{s.roleOf(local), s.roleOf(phone)})
		require.NoError(t, s.browser().signIn("ada", secret))
		ada := b.connect(client.ConnectParams{})
		ada.MustCall("remove_identity", object{"identity": ownOf(ada).Identities[0].ID}, nil)
	})
}

func TestRefreshTokensAreEncryptedAndNotExported(t *testing.T) {
	testSSO(t, refreshing, nil, func(t *testing.T, s *sso) {
		d := s.enter("mira", "1")
		for range 2 { // the first token, and a rotated one
			var stored []byte
			var account json.RawMessage
			database.Scan(t, s.DB, &stored, `SELECT token FROM provider_sessions`)
			require.NotEmpty(t, stored)
			d.connect(client.ConnectParams{}).MustCall("account", nil, &account)
			response, err := d.Request(t.Context(), http.MethodGet, "/v1/account/export", http.NoBody, nil)
			require.NoError(t, err)
			export, err := io.ReadAll(response.Body)
			require.NoError(t, errors.Join(err, response.Body.Close()))
			require.Contains(t, string(export), s.at.URL)
			for _, token := range s.at.RefreshTokens() {
				require.NotContains(t, string(stored)+string(account)+string(export), token)
			}
			time.Sleep(revalidateEvery)
		}
		require.Len(t, s.at.RefreshTokens(), 3)
	})
}

func TestNodesShareRevalidation(t *testing.T) {
	t.Parallel()
	at := openid.Start(t)
	at.Behave(refreshing)
	nodes := serveNodes(t, withOIDC(at, func(s *oidc.Settings) {
		hostsModerate(s)
		s.Revalidate, s.MaxAge = 200*time.Millisecond, time.Hour
	}))
	var connected []*person
	for _, node := range nodes {
		b := node.browser()
		require.Equal(t, "/?sign-in=done", b.visit(at, client.ByProvider{}, miraClaims()))
		connected = append(connected, b.connect(client.ConnectParams{}))
	}
	wait.Until(t, "several rotations", func() bool { return at.Counts().Requests >= 5 })
	at.Change("7", openid.Claims{"groups": nil})
	wait.Until(t, "the role follows", func() bool { return ownOf(connected[0]).Account.Role == "member" })
	at.SetDisabled("7", true)
	for _, p := range connected {
		p.WantClosed(client.CloseUnauthorized)
	}
	require.Zero(t, at.Counts().Reused)
}

func TestGroupsFollowTheProvider(t *testing.T) {
	testSSO(t, refreshing, nil, func(t *testing.T, s *sso) {
		mira := s.enter("mira", "1").connect(client.ConnectParams{})
		friend := s.enter("friend", "2").connect(client.ConnectParams{})
		var made struct{ Group client.UserGroup }
		mira.MustCall("make_group", object{"name": "Raid team", "oidc": "raiders", "add": []string{friend.User()}},
			&made)
		members := func() int {
			all, err := mira.GroupMembers(t.Context(), made.Group.ID)
			require.NoError(t, err)
			return len(all)
		}
		s.at.Change("mira", openid.Claims{"groups": []string{"hosts", "raiders"}})
		time.Sleep(revalidateEvery)
		require.Equal(t, 2, members())
		s.at.Change("mira", openid.Claims{"groups": nil, "hasgroups": true})
		time.Sleep(revalidateEvery)
		require.Equal(t, 2, members(), "a withheld claim changes nothing")
		s.at.Change("mira", openid.Claims{"groups": []string{"hosts"}, "hasgroups": nil})
		time.Sleep(revalidateEvery)
		require.Equal(t, 1, members())
	})
}
