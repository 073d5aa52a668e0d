package tokenusers

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/api/identity"
	"hubbub/service/user/accounts/accountdb"
)

func TestCheckBan(t *testing.T) {
	t.Parallel()
	s := &Service{bans: banList{expires: make(map[string]time.Time)}}
	bans := []accountdb.Ban{
		{User: "forever"},
		{User: "today", Expires: time.Now().Add(time.Hour)},
		{User: "expired", Expires: time.Now().Add(-time.Hour)},
	}
	require.Len(t, s.bans.replace("", bans), 3)
	require.Empty(t, s.bans.replace("", bans), "known bans disconnect no session again")
	banned := func(user, device string) bool {
		return s.CheckBan(identity.Identity{User: identity.User{ID: user}, Device: device}) != nil
	}
	for user, want := range map[string]bool{"forever": true, "today": true, "expired": false, "other": false} {
		assert.Equal(t, want, banned(user, ""), user)
	}
	assert.False(t, banned("forever", "laptop"), "accounts are disabled, not banned")
	s.bans.replace("today", nil)
	assert.False(t, banned("today", ""))
	assert.True(t, banned("forever", ""))
}
