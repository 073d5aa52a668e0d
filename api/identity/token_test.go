package identity_test

import (
	"bytes"
	"maps"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/stretchr/testify/require"

	"hubbub/api/identity"
	"hubbub/api/wire"
)

func TestForeignAudienceIsRejected(t *testing.T) {
	t.Parallel()
	key := identity.APIKey{ID: "web", Secret: strings.Repeat("s", 32)}
	anybodys, named := identity.New([]identity.APIKey{key}, false, nil),
		identity.New([]identity.APIKey{key}, false, nil)
	named.Accept([]identity.APIKey{key}, []string{"voice", "https://voice.example"})
	for _, c := range []struct {
		audience []string
		good     bool
	}{{nil, true}, {[]string{"voice"}, true}, {[]string{"billing", "https://voice.example"}, true}, {[]string{"billing"}, false}} {
		token, err := identity.Token{User: "ada", Audience: c.audience}.Sign(key)
		require.NoError(t, err)
		_, err = anybodys.ByToken(token, "")
		require.NoError(t, err)
		_, err = named.ByToken(token, "")
		require.Equal(t, c.good, err == nil, "%v: %v", c.audience, err)
	}
	invitation, err := named.Invite(identity.InvitationTo("tea", time.Now()), time.Now().Add(time.Hour), nil)
	require.NoError(t, err)
	_, err = named.ByToken(invitation, "Ben")
	require.NoError(t, err)
}

func TestTokenErrorNamesTheClaim(t *testing.T) {
	t.Parallel()
	type object = map[string]any
	key := identity.APIKey{ID: "web", Secret: strings.Repeat("s", 32)}
	tokens := identity.New([]identity.APIKey{key}, false, nil)
	for want, wrong := range map[string]object{
		"token: neither the header's kid nor iss names an API key":          {"iss": nil},
		"token: sub is the user ID of an API key, which needs hubbub.admin": {"sub": "key:web"},

		`no API key "shop"`:                                           {"iss": "shop"},
		"token: sub must be a string":                                 {"sub": 7},
		"token: hubbub must be an object":                             {"hubbub": "tea"},
		"token: hubbub.room must be a string":                         {"hubbub": object{"room": 7}},
		"token: hubbub.call must be true or false":                    {"hubbub": object{"call": "yes"}},
		"token: hubbub.whisper must be any, room or none":             {"hubbub": object{"whisper": true}},
		"token: hubbub.contacts must be a list of strings":            {"hubbub": object{"contacts": "bea"}},
		"token: hubbub.contacts has 101 entries, must be at most 100": {"hubbub": object{"contacts": make([]string, 101)}},
		"token: an entry of hubbub.contacts contains '*', only letters, digits and -_.: are allowed": {
			"hubbub": object{"contacts": []string{"*:ada"}},
		},
		"token: exp must be a number of seconds since 1970": {"exp": "1h"},
		"token: nbf must be a number of seconds since 1970": {"nbf": true},
		"token: aud must be a string or a list of strings":  {"aud": []int{7}},
	} {
		claims := jwt.MapClaims{"iss": "web", "sub": "ada"}
		maps.Copy(claims, wrong)
		token, err := jwt.NewWithClaims(jwt.SigningMethodHS256, claims).SignedString([]byte(key.Secret))
		require.NoError(t, err)
		_, err = tokens.ByToken(token, "")
		require.Equal(t, wire.Unauthorized("%s", want), err)
	}
}

func TestClockSkewIsTolerated(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		key := identity.APIKey{ID: "web", Secret: strings.Repeat("s", 32)}
		accounts := identity.New([]identity.APIKey{key}, false, nil)
		now := time.Now()
		for name, c := range map[string]struct {
			from, to time.Time
			good     bool
		}{
			"a little early": {now.Add(30 * time.Second), now.Add(time.Hour), true},
			"a little late":  {now.Add(-time.Hour), now.Add(-30 * time.Second), true},
			"early":          {now.Add(2 * time.Minute), now.Add(time.Hour), false},
			"late":           {now.Add(-time.Hour), now.Add(-2 * time.Minute), false},
		} {
			token, err := identity.Token{User: "ada", NotBefore: c.from, Expires: c.to}.Sign(key)
			require.NoError(t, err)
			who, err := accounts.ByToken(token, "")
			require.Equal(t, c.good, err == nil, "%s: %v", name, err)
			if c.good {
				require.True(t, who.Expires.After(now), "%s: the session would expire immediately", name)
			}
		}
	})
}

func TestServerKeySignsInvitationsWithoutAPIKeys(t *testing.T) {
	t.Parallel()
	own, another := bytes.Repeat([]byte{1}, 32), bytes.Repeat([]byte{2}, 32)
	accounts := identity.New(nil, false, nil)
	token, err := accounts.Invite(identity.InvitationTo("tea", time.Now()), time.Now().Add(time.Hour), own)
	require.NoError(t, err)

	who, is, err := identity.ByInvitation(own, token, "Ada")
	require.NoError(t, err)
	require.True(t, is)
	require.True(t, who.Guest)
	require.Equal(t, "tea", who.Grants.Room)
	_, is, err = identity.ByInvitation(own, token, "")
	require.True(t, is)
	require.Error(t, err, "guests need a name")

	for _, key := range [][]byte{another, nil} {
		_, is, err = identity.ByInvitation(key, token, "Ada")
		require.False(t, is)
		require.NoError(t, err)
	}
	ended, err := accounts.Invite(identity.InvitationTo("tea", time.Now()), time.Now().Add(-time.Hour), own)
	require.NoError(t, err)
	_, is, err = identity.ByInvitation(own, ended, "Ada")
	require.True(t, is)
	require.Error(t, err)
	// The key can only issue guest identities.
	forged, err := identity.Token{
		User:   "ada",
		Grants: identity.Grants{Room: "*", Admin: true},
	}.Sign(
		identity.APIKey{ID: "invitation", Secret: string(own)},
	)
	require.NoError(t, err)
	_, is, err = identity.ByInvitation(own, forged, "Ada")
	require.False(t, is)
	require.NoError(t, err)
}

func TestExpiryInMillisecondsExpires(t *testing.T) {
	t.Parallel()
	key := identity.APIKey{ID: "web", Secret: strings.Repeat("s", 32)}
	connect := func(exp int64) (identity.Identity, error) {
		token, err := jwt.NewWithClaims(jwt.SigningMethodHS256, jwt.MapClaims{"iss": "web", "sub": "ada", "exp": exp}).
			SignedString([]byte(key.Secret))
		require.NoError(t, err)
		return identity.New([]identity.APIKey{key}, false, nil).ByToken(token, "")
	}
	soon, never := time.Now().Add(time.Hour), time.Date(9999, 12, 31, 0, 0, 0, 0, time.UTC)
	for exp, want := range map[int64]time.Time{soon.UnixMilli(): soon, soon.Unix(): soon, never.Unix(): never} {
		who, err := connect(exp)
		require.NoError(t, err)
		require.Equal(t, want.Unix(), who.Expires.Unix())
	}
	_, err := connect(time.Now().Add(-time.Hour).UnixMilli())
	require.ErrorContains(t, err, "expired")
}

func TestTokenNameIsCleaned(t *testing.T) {
	t.Parallel()
	key := identity.APIKey{ID: "web", Secret: strings.Repeat("s", 32)}
	tokens := identity.New([]identity.APIKey{key}, false, nil)
	const scotland = "\U0001f3f4\U000e0067\U000e0062\U000e0073\U000e0063\U000e0074\U000e007f"
	for name, want := range map[string]string{
		"Ada  L.":                      "Ada  L.",
		"\u200fعلي\u200f":              "علي",
		" Ada\r\nLovelace\t":           "Ada Lovelace",
		"\u202eAda " + scotland:        "Ada " + scotland,
		strings.Repeat("汉", 80):        strings.Repeat("汉", 64),
		strings.Repeat("\n", 80) + "A": "A",
		"\u200b\u3164":                 "ada",
	} {
		token, err := identity.Token{User: "ada", Name: name}.Sign(key)
		require.NoError(t, err)
		who, err := tokens.ByToken(token, "Chosen")
		require.NoError(t, err, "%q", name)
		require.Equal(t, want, who.User.Name)
		require.True(t, who.Named)
	}
}
