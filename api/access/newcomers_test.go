package access_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/api/access"
	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/internal/policy"
	"hubbub/test/helpers/testaccess"
)

func TestAccountIsNewForADayOrUntilThePauseEnds(t *testing.T) {
	ago := func(hours int) int64 { return time.Now().Add(-time.Duration(hours) * time.Hour).UnixMilli() }
	ada := caller.Viewer{Identity: identity.Member(identity.User{ID: "ada"}, "laptop", false)}
	for age, want := range map[int]struct{ limited, paused bool }{
		23: {true, true}, 25: {false, true}, 49: {false, false},
	} {
		guard := testaccess.Guard(func(f *access.Facts) {
			f.Newcomers = func() access.Newcomers { return access.Newcomers{PausedAfter: ago(48), Limited: true} }
			f.Account = func(string) (access.Account, bool) {
				return access.Account{Rank: policy.Member, Active: true, Created: ago(age)}, true
			}
		})
		require.NoError(t, guard.CountPosts(ada, 1000), "one post may exceed the burst")
		assert.Equal(t, want.limited, guard.CountPosts(ada, 1) != nil, age)
		assert.Equal(t, want.paused, guard.Check(ada, nil, policy.Write, caller.Target{}) != nil, age)
		assert.NoError(t, guard.Check(ada, nil, policy.Report, caller.Target{}))
	}
}
