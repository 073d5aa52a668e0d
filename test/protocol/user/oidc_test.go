package user

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/server"
	"hubbub/service/user/sso/oidc"
	"hubbub/signaling/client"
	"hubbub/test/helpers/openid"
	"hubbub/test/helpers/wait"
)

// withOIDC configures a server for sign-in through the provider.
func withOIDC(at *openid.Provider, change func(*oidc.Settings)) func(cfg *server.Config) {
	return func(cfg *server.Config) {
		cfg.OIDC = oidc.Settings{
			Issuer:       at.URL,
			ClientID:     openid.ClientID,
			ClientSecret: openid.ClientSecret,
			Name:         "Keycloak",
			SignUp:       true,
		}
		unlimited(cfg)
		if change != nil {
			change(&cfg.OIDC)
		}
	}
}

// visit signs in at the provider and returns the final redirect into the web app.
func (b *browser) visit(at *openid.Provider, why client.ByProvider, claims openid.Claims) string {
	b.t.Helper()
	address, err := b.SignInByProvider(b.t.Context(), why)
	require.NoError(b.t, err)
	return b.callback(at.SignIn(address, claims))
}

// logOut sends a logout token as a provider does.
func (b *browser) logOut(token string) error {
	form := url.Values{"logout_token": {token}}.Encode()
	return b.Do(b.t.Context(), http.MethodPost, "/v1/account/provider/logout", "application/x-www-form-urlencoded",
		[]byte(form), nil)
}

func (b *browser) callback(to string) string {
	b.t.Helper()
	b.Client.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	r, err := http.NewRequestWithContext(b.t.Context(), http.MethodGet, to, http.NoBody)
	require.NoError(b.t, err)
	r.Header["X-Forwarded-For"] = b.Header["X-Forwarded-For"]
	answer, err := b.Client.Do(r)
	require.NoError(b.t, err)
	require.NoError(b.t, answer.Body.Close())
	require.Equal(b.t, http.StatusSeeOther, answer.StatusCode)
	return answer.Header.Get("Location")
}

func TestOIDCSignInAndLogout(t *testing.T) {
	t.Parallel()
	at := openid.Start(t)
	at.Picture = picture(t, 300, 300, 255)
	s := serve(t, withOIDC(at, func(s *oidc.Settings) {
		s.Roles = oidc.Roles{Claim: "groups", Moderators: []string{"hosts"}, Members: []string{"staff"}}
	}))
	b := s.browser()
	mira := openid.Claims{
		"sub":                "7",
		"preferred_username": "Mira@example.org",
		"name":               "Mira",
		"groups":             []string{"staff"},
		"sid":                "1",
		"picture":            at.URL + "/picture",
	}
	require.Equal(t, "/r/tea%20room?sign-in=done", b.visit(at, client.ByProvider{To: "/r/tea%20room#x"}, mira))
	first := b.connect(client.ConnectParams{})
	account := first.Hello.Home.Account
	require.Equal(t, []string{"Mira", "mira", "member"}, []string{account.Name, account.Login, account.Role})
	require.Equal(t, "Keycloak", first.Hello.Home.Provider.Name)
	wait.Until(t, "the avatar", func() bool { return ownOf(first).Account.Picture != "" })

	// Changes at the provider are synced, except for fields that the user changed locally.
	mira["name"], mira["groups"], mira["sid"] = "Mira H.", []string{"hosts"}, "2"
	phone := s.browser()
	require.Equal(t, "/?sign-in=done", phone.visit(at, client.ByProvider{}, mira))
	second := phone.connect(client.ConnectParams{})
	account = second.Hello.Home.Account
	require.Equal(t, first.User(), account.ID)
	require.Equal(t, []string{"Mira H.", "moderator"}, []string{account.Name, account.Role})
	second.MustCall("change_account", object{"name": "Countess"}, nil)
	mira["name"] = "Mira Halloran"
	require.Equal(t, "/?sign-in=done", phone.visit(at, client.ByProvider{}, mira))
	require.Equal(t, "Countess", phone.connect(client.ConnectParams{}).Hello.User.Name)

	mira["groups"] = nil
	require.Equal(t, "/?sign-in=outsider", s.browser().visit(at, client.ByProvider{}, mira))

	// The provider ends one session, and then all.
	keycloak := s.browser()
	require.NoError(t, keycloak.logOut(at.LogoutToken(openid.Claims{"sid": "1", "exp": nil})))
	first.WantClosed(client.CloseUnauthorized)
	second.MustCall("account", nil, nil)
	require.Equal(t, 400, client.Code(keycloak.logOut(at.Sign(openid.Claims{"sub": "7"}))), "an ID token")
	require.Equal(t, 400, client.Code(keycloak.logOut("")))
	require.Equal(t, 400, client.Code(keycloak.logOut(at.LogoutToken(openid.Claims{"sub": "7", "exp": nil, "iat": 1}))),
		"an old one")
	require.NoError(t, keycloak.logOut(at.LogoutToken(openid.Claims{"sub": "7"})))
	second.WantClosed(client.CloseUnauthorized)
}

func TestOIDCCallbackIsBoundToBrowser(t *testing.T) {
	t.Parallel()
	at := openid.Start(t)
	s := serve(t, withOIDC(at, nil))
	b, thief := s.browser(), s.browser()
	address, err := b.SignInByProvider(t.Context(), client.ByProvider{})
	require.NoError(t, err)
	other, err := b.SignInByProvider(t.Context(), client.ByProvider{To: "/r/tea"}) // in another tab
	require.NoError(t, err)
	back := at.SignIn(address, openid.Claims{"sub": "7"})
	require.Equal(t, "/?sign-in=expired", thief.callback(back))
	_, err = thief.SignInByProvider(t.Context(), client.ByProvider{})
	require.NoError(t, err)
	require.Equal(t, "/?sign-in=expired", thief.callback(back), "with a cookie of their own")
	require.Equal(t, "/?sign-in=done", b.callback(back))
	require.Equal(t, "/?sign-in=done", b.callback(back), "the second click")
	page, err := url.Parse(b.URL)
	require.NoError(t, err)
	b.Client.Jar.SetCookies(page, []*http.Cookie{{Name: "hubbub_device", Value: "", Path: "/", MaxAge: -1}})
	require.Equal(t, "/?sign-in=done", b.callback(back), "the second click, after the first response was lost")
	require.Equal(t, "/r/tea?sign-in=done", b.callback(at.SignIn(other, openid.Claims{"sub": "7"})))
	declined := strings.Replace(back, "code=", "error=access_denied&code=", 1)
	require.Equal(t, "/?sign-in=declined", b.callback(declined))

	for _, to := range []string{"//evil.example", "https://evil.example/", "evil", "/%2Fevil.example", "javascript:x"} {
		_, err := b.SignInByProvider(t.Context(), client.ByProvider{To: to})
		require.Equal(t, 400, client.Code(err), to)
	}
	b.Header = http.Header{"Origin": {"https://evil.example"}}
	_, err = b.SignInByProvider(t.Context(), client.ByProvider{})
	require.Equal(t, 403, client.Code(err))
}

func TestOIDCSignUpFollowsRegistrationPolicy(t *testing.T) {
	t.Parallel()
	at := openid.Start(t)
	s := serve(t, withOIDC(at, func(s *oidc.Settings) { s.SignUp = false }))
	come := func(subject, link string) string {
		return s.browser().visit(at, client.ByProvider{Link: link}, openid.Claims{"sub": subject, "name": subject})
	}
	owner := s.browser()
	require.Equal(t, "/?sign-in=done", owner.visit(at, client.ByProvider{Link: s.owner}, openid.Claims{"sub": "ada"}))
	ada := owner.connect(client.ConnectParams{})
	require.Equal(t, "owner", ada.Hello.Home.Account.Role)
	require.Equal(t, "/?sign-in=uninvited", come("bea", ""))
	require.Equal(t, "/?sign-in=done", come("bea", invite(ada, object{})))
	require.Equal(t, "/join?sign-in=uninvited#gone", come("cem", "gone"))
	ada.MustCall("change_server", object{"registration": "approve"}, nil)
	require.Equal(t, "/?sign-in=waiting", come("cem", ""))
	require.Equal(t, "/?sign-in=waiting", come("cem", ""))
}

func TestOIDCNeverLinksAccountByName(t *testing.T) {
	t.Parallel()
	at := openid.Start(t)
	s := serve(t, withOIDC(at, nil))
	b, namesake := s.browser(), s.browser()
	in := b.signUp("mira", s.owner)
	claims := openid.Claims{"sub": "7", "preferred_username": "mira"}
	require.Equal(t, "/?sign-in=namesake", namesake.visit(at, client.ByProvider{}, claims))
	require.Equal(t, "/?sign-in=done", namesake.visit(at, client.ByProvider{Another: true}, claims))
	other := namesake.connect(client.ConnectParams{})
	require.Equal(t, "mira2", other.Hello.Home.Account.Login)

	// A signed-in user links the provider.
	require.Equal(t, "/?sign-in=taken", b.visit(at, client.ByProvider{Add: true}, claims))
	claims["sub"] = "8"
	require.Equal(t, "/?sign-in=added", b.visit(at, client.ByProvider{Add: true}, claims))
	_, err := s.browser().SignInByProvider(t.Context(), client.ByProvider{Add: true})
	require.Equal(t, 401, client.Code(err))
	fresh := s.browser()
	require.Equal(t, "/?sign-in=done", fresh.visit(at, client.ByProvider{}, claims))
	mira := fresh.connect(client.ConnectParams{})
	require.Equal(t, in.Account.ID, mira.User())

	// An account keeps at least one credential. Without a password, a recent sign-in serves as reauthentication.
	require.False(t, ownOf(mira).Passwordless)
	mira.MustCall("remove_identity", object{"identity": ownOf(mira).Identities[0].ID}, nil)
	require.Equal(t, "/?sign-in=namesake", s.browser().visit(at, client.ByProvider{}, claims))
	own := ownOf(other)
	require.True(t, own.Passwordless)
	require.Equal(t, 409, other.ErrorCode("remove_identity", object{"identity": own.Identities[0].ID}))
	require.Equal(t, 401, client.Code(s.browser().signIn("mira2", "")))
	other.MustCall("change_account", object{"password": secret}, nil)
	require.NoError(t, s.browser().signIn("mira2", secret))
	require.Equal(t, 403, other.ErrorCode("change_account", object{"password": "battery staple"}))
	other.MustCall("remove_identity", object{"identity": own.Identities[0].ID}, nil)
}

func TestOIDCProviderUnavailableAtStartup(t *testing.T) {
	t.Parallel()
	at := openid.Start(t)
	at.Away.Store(true)
	b := serve(t, withOIDC(at, nil)).browser()
	away := func() bool {
		home, err := b.Home(t.Context())
		require.NoError(t, err)
		return home.Provider.Away
	}
	wait.Until(t, "the provider is detected as unavailable", away)
	_, err := b.SignInByProvider(t.Context(), client.ByProvider{})
	require.Equal(t, 503, client.Code(err))
	at.Away.Store(false)
	require.Equal(t, "/?sign-in=done", b.visit(at, client.ByProvider{}, openid.Claims{"sub": "7"}))
	require.False(t, away())
}
