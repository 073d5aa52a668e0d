package signin

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"hubbub/service/user/accounts"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/service/user/accounts/accounthttp"
)

// fixedSettings is an account core with a sign-up policy.
type fixedSettings struct {
	Accounts

	registration string
}

func (p fixedSettings) Settings() accounts.Settings {
	return accounts.Settings{Registration: p.registration}
}

func TestSignUpPolicyWithoutInvitation(t *testing.T) {
	t.Parallel()
	for registration, want := range map[string]accountdb.State{
		accounts.RegistrationOpen:    accountdb.Active,
		accounts.RegistrationApprove: accountdb.Waiting,
		accounts.RegistrationInvite:  "",
		accounts.RegistrationClosed:  "",
		"of a later release":         "",
	} {
		s := New(Config{Accounts: fixedSettings{registration: registration}})
		state, err := s.CheckSignUp(t.Context(), new(accounthttp.Request), "")
		assert.Equal(t, want, state, registration)
		assert.Equal(t, want == "", err != nil, registration)
	}
}
