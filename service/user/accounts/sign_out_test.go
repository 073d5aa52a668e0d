package accounts

import (
	"io"
	"log/slog"
	"testing"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"
	"github.com/stretchr/testify/require"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/mirror"
	"hubbub/cluster"
	"hubbub/cluster/node"
	"hubbub/internal/storage"
	"hubbub/room"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/test/helpers/database"
)

// singleSession is a Sessions with one session, on the device "laptop".
type singleSession struct {
	Sessions

	ended  bool
	reason room.LeaveReason
}

func (l *singleSession) SignOut(_ string, reason room.LeaveReason, ended func(string) bool) {
	if !l.ended && ended("laptop") {
		l.ended, l.reason = true, reason
	}
}

// withSession returns a service with the owners ada and ben, and the session of ada's laptop.
func withSession(t *testing.T) (*Service, *singleSession) {
	t.Helper()
	ctx, now := t.Context(), time.Now()
	known, _ := lru.New[string, cachedDevice](1)
	session := new(singleSession)
	s := &Service{
		cfg: Config{
			Nodes:    cluster.Standalone(node.Process{}),
			Sessions: session,
			Log:      slog.New(slog.DiscardHandler),
		},
		store:       accountdb.New(database.Open(t, storage.Location{Memory: true})),
		deviceCache: known,
		rechecks:    make(chan deviceRef, 1),
	}
	s.standings = mirror.NewTable(mirror.Config{Nodes: s.cfg.Nodes, Log: s.cfg.Log},
		mirror.Source[accountdb.Standing]{Changed: func([]mirror.Change[accountdb.Standing]) {}})
	for _, owner := range []string{"ada", "ben"} {
		_, _, err := s.store.Create(ctx,
			accountdb.Account{User: owner, Login: owner, Role: accountdb.Owner, State: accountdb.Active}, "", now)
		require.NoError(t, err)
	}
	require.NoError(t, s.store.AddDevice(ctx, "ada",
		accountdb.Device{ID: "laptop", Secret: []byte{1}, CreatedAt: now, UsedAt: now}))
	return s, session
}

// A recheck can run between the database write and its event, and replaces an event that reaches a node late.
func TestRecheckGivesTheReasonOfTheSignOut(t *testing.T) {
	t.Parallel()
	for state, want := range map[accountdb.State]room.LeaveReason{
		accountdb.Active: room.Departed, accountdb.Disabled: room.Banned,
	} {
		s, session := withSession(t)
		_, err := s.store.ChangeIf(t.Context(), "ada", accountdb.Changes{State: &state},
			func(accountdb.Account) error { return nil })
		require.NoError(t, err)
		require.NoError(t, s.store.RemoveOtherDevices(t.Context(), "ada", ""))
		s.recheck(t.Context(), deviceRef{device: "laptop", user: "ada"})
		require.Equal(t, want, session.reason, state)
	}
}

// A node rechecks a device shortly after it connects, possibly between a request's database write and its response.
func TestSelfSignOutRespondsBeforeDisconnect(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	ada := caller.Caller{Identity: identity.Member(identity.User{ID: "ada"}, "laptop", true)}
	s, session := withSession(t)
	cont, err := s.signOutDevice(ctx, ada, signOutParams{Device: "laptop"})
	require.NoError(t, err)
	result, err := cont()
	require.NoError(t, err)
	s.recheck(ctx, deviceRef{device: "laptop", user: "ada"})
	require.False(t, session.ended, "before the response")
	result.(caller.Last).Then()
	require.True(t, session.ended, "after the response")

	for _, checked := range []bool{true, false} { // a method fails after it has removed the device
		s, session := withSession(t)
		_, err := s.RespondBeforeSignOut(ada.Identity, func() (any, error) {
			require.NoError(t, s.store.RemoveDevice(ctx, "ada", "laptop"))
			if checked {
				s.recheck(ctx, deviceRef{device: "laptop", user: "ada"})
			}
			return nil, io.EOF
		})()
		require.ErrorIs(t, err, io.EOF)
		require.Equal(t, checked, session.ended)
		s.recheck(ctx, <-s.rechecks)
		require.True(t, session.ended)
	}
}
