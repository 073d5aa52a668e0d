// Package testaccess provides the real access policy over fixed facts, for the logic tests of services.
package testaccess

import (
	"hubbub/api/access"
	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/internal/policy"
)

// Guard returns a Checker for a server with only ephemeral rooms and no restrictions, after the changes.
func Guard(changes ...func(*access.Facts)) *access.Checker {
	facts := access.Facts{
		Timeout:         func(caller.Viewer) access.Timeout { return access.Timeout{} },
		Refusals:        func(string) (_, _ bool) { return false, false },
		HasBlocked:      func(_, _ string) bool { return false },
		Room:            func(string, caller.Viewer) access.Standing { return access.Standing{Role: policy.Speaker} },
		Level:           func(policy.Setting, string) policy.Level { return policy.Everyone },
		Account:         func(string) (access.Account, bool) { return access.Account{}, false },
		IsAddressBanned: func(caller.Viewer) bool { return false },
		Newcomers:       func() access.Newcomers { return access.Newcomers{} },
		Loaded:          func() bool { return true },
		IsKey:           identity.IsKeyUser,
		IsBanned:        func(string) bool { return false },
	}
	for _, change := range changes {
		change(&facts)
	}
	return access.New(facts)
}
