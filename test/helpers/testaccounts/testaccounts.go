// Package testaccounts runs the account core on an in-memory database, for tests of the features that build on it.
package testaccounts

import (
	"context"
	"log/slog"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/api/access"
	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/cluster"
	"hubbub/cluster/node"
	"hubbub/internal/storage"
	"hubbub/internal/task"
	"hubbub/room"
	"hubbub/service/user/accounts"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/testaccess"
)

// Core has two owners, ada and ben. Ada has one session, on the device "laptop".
type Core struct {
	*accounts.Service

	DB  *storage.DB
	Ada caller.Caller

	session session
}

// New returns a Core that runs until the test ends.
func New(t *testing.T) *Core {
	t.Helper()
	ctx, now := t.Context(), time.Now()
	c := &Core{
		DB:  database.Open(t, storage.Location{Memory: true}),
		Ada: caller.Caller{Identity: identity.Member(identity.User{ID: "ada"}, "laptop", true)},
	}
	store := accountdb.New(c.DB)
	for _, owner := range []string{"ada", "ben"} {
		a := accountdb.Account{User: owner, Login: owner, Role: accountdb.Owner, State: accountdb.Active}
		_, _, err := store.Create(ctx, a, "", now)
		require.NoError(t, err)
	}
	laptop := accountdb.Device{ID: "laptop", Secret: []byte{1}, CreatedAt: now, UsedAt: now}
	require.NoError(t, store.AddDevice(ctx, "ada", laptop))
	c.Service = accounts.New(ctx, accounts.Config{
		DB:            c.DB,
		Nodes:         cluster.Standalone(node.Process{}),
		Sessions:      &c.session,
		IsKey:         identity.IsKeyUser,
		Changed:       func(context.Context, string) {},
		Reloaded:      func(accountdb.Account) {},
		AccessChanged: func() {},
		Revoked:       func(string) {},
		Erasing:       func(string) {},
		Tasks:         task.NewGroup(&task.Guard{}),
		Log:           slog.New(slog.DiscardHandler),
	})
	c.Ada.Guard = testaccess.Guard(func(f *access.Facts) { f.Account = c.Standing })
	return c
}

// RequireResponseBeforeSignOut runs a method that signs Ada out. A node may recheck her device between the database
// write and the response, and her session must survive that.
func (c *Core) RequireResponseBeforeSignOut(t *testing.T, method caller.Continuation) {
	t.Helper()
	result, err := method()
	require.NoError(t, err)
	c.Publish(t.Context(), accounts.Event{User: "ada", Check: true})
	require.False(t, c.session.ended.Load(), "before the response")
	last, ends := result.(caller.Last)
	require.True(t, ends)
	last.Then()
	require.True(t, c.session.ended.Load(), "after the response")
}

// session implements [accounts.Sessions].
type session struct{ ended atomic.Bool }

func (*session) Devices(string) []string { return []string{"laptop"} }
func (*session) Renew(identity.Identity) {}

func (s *session) SignOut(_ string, _ room.LeaveReason, ended func(string) bool) {
	if ended("laptop") {
		s.ended.Store(true)
	}
}

func (*session) Reauthenticate(string) {}
