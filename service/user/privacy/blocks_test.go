package privacy

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/api/access"
	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/test/helpers/testaccess"
	"hubbub/test/helpers/testrecords"
)

func newTestService(t *testing.T) (s *Service, changed *[]string) {
	t.Helper()
	changed = new([]string)
	return New(Config{
		Records: testrecords.New(t),
		Names: func(_ context.Context, _ caller.Caller, users ...string) (map[string]string, error) {
			if users[0] != "ben" {
				return nil, wire.NotFound("user not found")
			}
			return map[string]string{"ben": "Ben"}, nil
		},
		Changed: func(users []string) { *changed = append(*changed, users...) },
	}), changed
}

func run(cont caller.Continuation, err error) error {
	if err == nil {
		_, err = cont()
	}
	return err
}

func TestBlockAppliesInBothDirections(t *testing.T) {
	t.Parallel()
	s, changed := newTestService(t)
	ctx, ada := t.Context(), caller.Caller{Identity: identity.Identity{User: identity.User{ID: "ada"}}}
	require.ErrorContains(t, run(s.block(ctx, ada, blockParams{User: "ada"})), "user is the caller")
	require.ErrorContains(t, run(s.block(ctx, ada, blockParams{User: "unknown"})), "not found")
	require.NoError(t, run(s.block(ctx, ada, blockParams{User: "ben"})))
	require.Equal(t, []identity.User{{ID: "ben", Name: "Ben"}}, s.Blocked("ada"))
	require.Equal(t, []string{"ada"}, *changed)
	guard := testaccess.Guard(func(f *access.Facts) { f.HasBlocked = s.HasBlocked })
	check := func(from, to string) error {
		who := caller.Viewer{Identity: identity.Member(identity.User{ID: from}, "", false)}
		return guard.Check(who, nil, policy.Call, caller.Target{Recipient: to})
	}
	require.ErrorContains(t, check("ada", "ben"), "you have blocked")
	require.ErrorContains(t, check("ben", "ada"), "does not accept")
	require.NoError(t, run(s.unblock(ctx, ada, blockParams{User: "ben"})))
	require.NoError(t, check("ben", "ada"))
}
