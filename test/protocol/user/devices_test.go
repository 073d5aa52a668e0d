package user

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/server"
	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
)

type device struct {
	ID, Label string
	Current   bool
}

type ownAccount struct {
	Account      client.Account
	Devices      []device
	Passkeys     []struct{ ID, Label string }
	Identities   []struct{ ID, Label string }
	Passwordless bool
}

// ownOf returns the user's view of their own account.
func ownOf(p *person) (own ownAccount) {
	p.T.Helper()
	p.MustCall("account", nil, &own)
	return own
}

// twoDevices returns the user's current device and their only other one.
func twoDevices(p *person) (current, other device) {
	p.T.Helper()
	all := ownOf(p).Devices
	require.Len(p.T, all, 2)
	require.NotEqual(p.T, all[0].Current, all[1].Current)
	if all[0].Current {
		return all[0], all[1]
	}
	return all[1], all[0]
}

func TestRemoteDeviceSignOut(t *testing.T) {
	t.Parallel()
	s, onLaptop := owned(t)
	phone := s.browser()
	phone.Header = http.Header{"User-Agent": {"Mozilla/5.0 (Android 15; Mobile; rv:140.0) Gecko/140.0 Firefox/140.0"}}
	require.NoError(t, phone.signIn("ada", secret))
	onPhone := phone.connect(client.ConnectParams{})
	current, other := twoDevices(onLaptop)
	require.Equal(t, "Firefox, Android", other.Label)
	onLaptop.MustCall("sign_out_device", object{"device": other.ID}, nil)
	onPhone.WantClosed(client.CloseUnauthorized)
	require.Equal(t, 401, phone.connectErrorCode(client.ConnectParams{}))
	require.Equal(t, 401, phone.connectErrorCode(client.ConnectParams{Resume: onPhone.Hello.Resume}))
	require.NotEqual(t, onLaptop.User(), phone.connect(client.ConnectParams{Name: "Gus"}).User())

	// A device that signs itself out gets the response before it is disconnected.
	onLaptop.MustCall("sign_out_device", object{"device": current.ID}, nil)
	onLaptop.WantClosed(client.CloseUnauthorized)
}

func TestSignOutEndsDeviceSessions(t *testing.T) {
	t.Parallel()
	s := serve(t, nil)
	b, other := s.browser(), s.browser()
	in := b.signUp("ada", s.owner)
	require.NoError(t, other.signIn("ada", secret))
	here, there := b.connect(client.ConnectParams{}), other.connect(client.ConnectParams{})
	require.NoError(t, b.post("sign_out", object{}, nil))
	here.WantClosed(client.CloseUnauthorized)
	require.Equal(t, 401, b.connectErrorCode(client.ConnectParams{Token: in.Token}))
	there.MustCall("account", nil, nil)
	require.NoError(t, b.post("sign_out", object{}, nil), "once more")
}

func TestPasswordChangeSignsOutOtherDevices(t *testing.T) {
	t.Parallel()
	s, ada := owned(t)
	thief := s.browser()
	stolen := thief.signedInAs("ada")
	require.Equal(t, 403,
		ada.ErrorCode("change_account", object{"password": "another horse", "current": "wrong horse"}))
	require.Equal(t, 403, ada.ErrorCode("change_account", object{"password": "another horse"}))
	ada.MustCall("change_account", object{"password": "another horse", "current": secret}, nil)
	stolen.WantClosed(client.CloseUnauthorized)
	require.Equal(t, 401, client.Code(thief.signIn("ada", secret)))
	ada.MustCall("account", nil, nil)
	require.NoError(t, thief.signIn("ada", "another horse"))
}

func TestResetLinkResetsPassword(t *testing.T) {
	t.Parallel()
	s, owner := owned(t)
	b, user := s.member(owner, "bea")
	bea := b.connect(client.ConnectParams{})
	require.Equal(t, 403, bea.ErrorCode("make_link", object{"kind": "reset", "user": user}))
	var link struct {
		Secret  string
		Expires int64
	}
	owner.MustCall("make_link", object{"kind": "reset", "user": user}, &link)
	require.Positive(t, link.Expires)
	fresh := s.browser()
	var about struct{ Kind, Login string }
	require.NoError(t, fresh.post("link", object{"link": link.Secret}, &about))
	require.Equal(t, []string{"reset", "bea"}, []string{about.Kind, about.Login})
	require.NoError(t, fresh.post("reset", object{"link": link.Secret, "password": "another horse"}, nil))
	bea.WantClosed(client.CloseUnauthorized)
	require.Equal(t, user, fresh.connect(client.ConnectParams{}).User())
	require.Equal(t, 404,
		client.Code(s.browser().post("reset", object{"link": link.Secret, "password": "another horse"}, nil)))
}

// from sets the browser's client address through X-Forwarded-For.
func (b *browser) from(address string) *browser {
	b.Header = http.Header{"X-Forwarded-For": {address}}
	return b
}

func TestPasswordGuessingThrottlesOnlyAttacker(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, node *inprocess.Server) {
		s := own(t, node)
		s.browser().from("203.0.113.1").signUp("ada", s.owner)
		attacker := s.browser().from("203.0.113.66")
		wrong := 0
		for ; client.Code(attacker.signIn("ada", "a wrong one")) == 401; wrong++ {
		}
		require.GreaterOrEqual(t, wrong, 5)
		require.Equal(t, 401, client.Code(attacker.signIn("nobody", secret)), "another login")
		require.NoError(t, s.browser().from("203.0.113.1").signIn("ada", secret))

		var refused error
		for client.Code(refused) != 429 { // all requests are rate limited per address
			refused = attacker.post("link", object{"link": "x"}, nil)
			require.NotZero(t, client.Code(refused))
		}
		require.NoError(t, s.browser().from("203.0.113.1").signIn("ada", secret))
	})
}

func TestCrossOriginRequestsCannotUseCookie(t *testing.T) {
	t.Parallel()
	s := serve(t, func(cfg *server.Config) { cfg.Origins = []string{"https://friend.example"} })
	b := s.browser()
	b.signUp("ada", s.owner)
	b.Header = http.Header{"Origin": {"https://evil.example"}}
	require.Equal(t, 403, client.Code(b.post("sign_out", object{}, nil)))
	b.Header = http.Header{"Origin": {"https://friend.example"}}
	require.Equal(t, 404, client.Code(b.post("link", object{"link": "x"}, nil)))

	open := serve(t, func(cfg *server.Config) { cfg.Origins = []string{"*"} })
	b = open.browser()
	in := b.signUp("ada", open.owner)
	b.Header = http.Header{"Origin": {"https://evil.example"}}
	require.NotEqual(t, in.Account.ID, b.connect(client.ConnectParams{Name: "Gus"}).User(),
		"any origin may connect, but not as the cookie's user")
	b.Header = http.Header{"Origin": {open.URL}}
	require.Equal(t, in.Account.ID, b.connect(client.ConnectParams{Name: "Gus"}).User())
}

func TestCSRFAndMalformedRequestsAreRejected(t *testing.T) {
	t.Parallel()
	s := serve(t, nil)
	b := s.browser()
	for _, c := range []struct {
		method, path, kind, body string
		code                     int
	}{
		{"POST", "/v1/account/sign_in", "text/plain", `{}`, 415},
		{"POST", "/v1/account/sign_in", "", `{}`, 415},
		{"POST", "/v1/account/sign_in", "application/json", `{`, 400},
		{"POST", "/v1/account/sign_in", "application/json", `[]`, 400},
		{"POST", "/v1/account/sign_in", "application/json", `{"login":"` + string(make([]byte, 70_000)), 413},
		{"GET", "/v1/account/sign_in", "", ``, 404},
		{"GET", "/v1/account/export", "", ``, 401},
		{"PUT", "/v1/account/picture", "image/png", `x`, 401},
		{"GET", "/v1/pictures/unknown", "", ``, 404},
	} {
		err := b.Do(t.Context(), c.method, c.path, c.kind, []byte(c.body), nil)
		require.Equal(t, c.code, client.Code(err), "%s %s", c.method, c.path)
	}
	var home client.Home
	require.NoError(t, b.Do(t.Context(), "GET", "/v1/home", "", nil, &home))
	require.Equal(t, "invite", home.Registration)
}
