package user

import (
	"maps"
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/service/user/sso/oidc"
	"hubbub/signaling/client"
	"hubbub/test/helpers/openid"
)

func miraClaims() openid.Claims {
	return openid.Claims{"sub": "7", "preferred_username": "mira", "name": "Mira Halloran", "groups": []string{"hosts"}}
}

func hostsModerate(s *oidc.Settings) {
	s.Roles = oidc.Roles{Claim: "groups", Moderators: []string{"hosts"}}
}

func TestUnknownClaimsNeverChangeAnAccount(t *testing.T) {
	t.Parallel()
	profile, all := []string{"name", "preferred_username"}, []string{"name", "preferred_username", "groups"}
	failing := func(status int, inUserInfo ...string) openid.Behavior {
		return openid.Behavior{InUserInfo: inUserInfo, UserInfoFailure: &openid.Failure{Status: status}}
	}
	overage := openid.Claims{
		"groups":         nil,
		"_claim_names":   object{"groups": "src1"},
		"_claim_sources": object{"src1": object{"endpoint": "https://graph.example/groups"}},
	}
	for name, c := range map[string]struct {
		behavior            openid.Behavior
		claims              openid.Claims
		members             []string
		returning, newcomer string // outcomes
	}{
		"UserInfo is unavailable":     {behavior: failing(http.StatusServiceUnavailable, all...), returning: "away", newcomer: "away"},
		"UserInfo refuses the token":  {behavior: failing(http.StatusUnauthorized, all...), returning: "away", newcomer: "away"},
		"UserInfo fails with 200":     {behavior: failing(http.StatusOK, all...), returning: "away", newcomer: "away"},
		"only the profile is unknown": {behavior: failing(http.StatusTooManyRequests, profile...), returning: "done", newcomer: "away"},
		"only the name is unknown":    {behavior: failing(http.StatusBadGateway, "name"), returning: "done", newcomer: "away"},
		"the ID token has everything": {behavior: failing(http.StatusBadGateway), returning: "done", newcomer: "done"},
		"no profile claims":           {claims: openid.Claims{"name": nil, "preferred_username": nil}, returning: "done", newcomer: "done"},
		"group overage":               {claims: overage, returning: "done", newcomer: "done"},
		"group overage, short form":   {claims: openid.Claims{"groups": nil, "hasgroups": true}, returning: "done", newcomer: "done"},
		"group overage, members-only": {claims: overage, members: []string{"staff"}, returning: "failed", newcomer: "failed"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			at := openid.Start(t)
			s := serve(t, withOIDC(at, func(s *oidc.Settings) {
				hostsModerate(s)
				s.Roles.Members = c.members
			}))
			b, claims := s.browser(), miraClaims()
			at.Behave(openid.Behavior{InUserInfo: c.behavior.InUserInfo})
			require.Equal(t, "/?sign-in=done", b.visit(at, client.ByProvider{}, claims))
			mira := b.connect(client.ConnectParams{})

			at.Behave(c.behavior)
			maps.Copy(claims, c.claims)
			require.Equal(t, "/?sign-in="+c.returning, s.browser().visit(at, client.ByProvider{}, claims))
			own := ownOf(mira)
			require.Equal(t, []string{"Mira Halloran", "moderator", "mira"},
				[]string{own.Account.Name, own.Account.Role, own.Identities[0].Label})
			claims["sub"] = "8"
			require.Equal(t, "/?sign-in="+c.newcomer, s.browser().visit(at, client.ByProvider{}, claims))
		})
	}
}

func TestClaimMissingFromUserInfoRemovesRole(t *testing.T) {
	t.Parallel()
	at := openid.Start(t)
	at.Behave(openid.Behavior{InUserInfo: []string{"groups"}})
	b, claims := serve(t, withOIDC(at, hostsModerate)).browser(), miraClaims()
	require.Equal(t, "/?sign-in=done", b.visit(at, client.ByProvider{}, claims))
	require.Equal(t, "moderator", b.connect(client.ConnectParams{}).Hello.Home.Account.Role)
	delete(claims, "groups")
	require.Equal(t, "/?sign-in=done", b.visit(at, client.ByProvider{}, claims))
	require.Equal(t, "member", b.connect(client.ConnectParams{}).Hello.Home.Account.Role)
}
