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
	"hubbub/cluster"
	"hubbub/cluster/node"
	"hubbub/internal/storage"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/test/database"
)

// singleSession is a Sessions with one session, on the device "laptop".
type singleSession struct {
	Sessions

	ended bool
}

func (l *singleSession) SignOut(_ string, ended func(string) bool) {
	l.ended = l.ended || ended("laptop")
}

// A node rechecks a device shortly after it connects, possibly between a request's database write and its response.
func TestSelfSignOutRespondsBeforeDisconnect(t *testing.T) {
	t.Parallel()
	ctx, now := t.Context(), time.Now()
	ada := caller.Caller{Identity: identity.Member(identity.User{ID: "ada"}, "laptop", true)}
	begin := func() (*Service, *singleSession) {
		known, _ := lru.New[string, cachedDevice](1)
		session := new(singleSession)
		p := &Service{
			cfg:   Config{Nodes: cluster.Standalone(node.Process{}), Sessions: session, Log: slog.New(slog.DiscardHandler)},
			store: accountdb.New(database.Open(t, storage.Location{Memory: true})), deviceCache: known, rechecks: make(chan deviceRef, 1),
		}
		for _, owner := range []string{"ada", "ben"} {
			_, _, err := p.store.Create(ctx, accountdb.Account{User: owner, Login: owner, Role: accountdb.Owner, State: accountdb.Active}, "", now)
			require.NoError(t, err)
		}
		require.NoError(t, p.store.AddDevice(ctx, "ada", accountdb.Device{ID: "laptop", Secret: []byte{1}, CreatedAt: now, UsedAt: now}))
		return p, session
	}
	for method, call := range map[string]func(*Service) (caller.Continuation, error){
		"sign_out_device": func(p *Service) (caller.Continuation, error) {
			return p.signOutDevice(ctx, ada, signOutParams{Device: "laptop"})
		},
		"delete_account": func(p *Service) (caller.Continuation, error) { return p.deleteOwn(ctx, ada, deleteParams{}) },
		"change_person": func(p *Service) (caller.Continuation, error) {
			return p.changePerson(ctx, ada, changePersonParams{User: "ada", State: new(accountdb.Disabled)})
		},
	} {
		p, session := begin()
		rest, err := call(p)
		require.NoError(t, err, method)
		result, err := rest()
		require.NoError(t, err, method)
		p.recheck(ctx, deviceRef{device: "laptop", user: "ada"})
		require.False(t, session.ended, "before the response to %s", method)
		result.(caller.Last).Then()
		require.True(t, session.ended, "after the response to %s", method)
	}

	for _, checked := range []bool{true, false} { // a method fails after it has removed the device
		p, session := begin()
		_, err := p.respondBeforeSignOut(ada.Identity, func() (any, error) {
			require.NoError(t, p.store.RemoveDevice(ctx, "ada", "laptop"))
			if checked {
				p.recheck(ctx, deviceRef{device: "laptop", user: "ada"})
			}
			return nil, io.EOF
		})()
		require.ErrorIs(t, err, io.EOF)
		require.Equal(t, checked, session.ended)
		p.recheck(ctx, <-p.rechecks)
		require.True(t, session.ended)
	}
}
