package sso

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/service/user/accounts"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/service/user/signin"
	"hubbub/service/user/sso/oidc"
)

func TestOIDCRoleMapping(t *testing.T) {
	t.Parallel()
	hosts, all := oidc.Roles{Moderators: []string{"hosts"}},
		oidc.Roles{Owners: []string{"boss"}, Moderators: []string{"hosts"}, Members: []string{"staff"}}
	for _, c := range []struct {
		by       oidc.Roles
		current  accountdb.Role
		has      string
		want     accountdb.Role
		admitted bool
	}{
		{oidc.Roles{}, accountdb.Owner, "", accountdb.Owner, true},
		{oidc.Roles{}, accountdb.Moderator, "boss", accountdb.Moderator, true},
		{hosts, accountdb.Owner, "", accountdb.Owner, true},
		{hosts, accountdb.Owner, "hosts", accountdb.Owner, true},
		{hosts, accountdb.Member, "hosts", accountdb.Moderator, true},
		{hosts, accountdb.Moderator, "", accountdb.Member, true},
		{all, accountdb.Owner, "hosts", accountdb.Moderator, true},
		{all, accountdb.Member, "boss", accountdb.Owner, true},
		{all, accountdb.Owner, "staff", accountdb.Member, true},
		{all, accountdb.Owner, "", accountdb.Member, false},
	} {
		role, admitted := roleOf(c.by, c.current, []string{c.has})
		assert.Equal(t, c.want, role, "%+v", c)
		assert.Equal(t, c.admitted, admitted, "%+v", c)
	}
}

func TestLoginDerivedFromClaims(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ login, name, want string }{
		{"Mira", "", "mira"}, {"mira.h@example.org", "", "mira.h"}, {"", "Mira  Halloran", "mira.halloran"},
		{"?", "王小明", "王小明"},
		{"-x-", "!", "somebody"}, {strings.Repeat("a", 40), "", strings.Repeat("a", 32)},
	} {
		require.Equal(t, c.want, loginFrom(c.login, c.name))
	}
	for _, n := range []int{1, 2, maxLoginCandidates} {
		login, err := accounts.CheckLogin(loginCandidate(strings.Repeat("a", 32), n))
		require.NoError(t, err, login)
	}
	require.Equal(t, "Mira", nameFrom("\u202e", " Mi\u200bra "))
	require.Equal(t, "Somebody", nameFrom("", "\u200b"))
}

func TestManagedBy(t *testing.T) {
	t.Parallel()
	const issuer = "https://auth.example"
	assert.Zero(t, ManagedBy(oidc.Settings{Revalidate: time.Hour}))
	assert.Zero(t, ManagedBy(oidc.Settings{Issuer: issuer, MaxAge: time.Hour}))
	assert.Equal(t, signin.Managed{Issuer: issuer, Name: "Club", Recovery: forever},
		ManagedBy(oidc.Settings{Issuer: issuer, Name: "Club", Revalidate: time.Hour}))
	assert.Equal(t, 3*time.Hour,
		ManagedBy(oidc.Settings{Issuer: issuer, Revalidate: time.Hour, MaxAge: 3 * time.Hour}).Recovery)
}
