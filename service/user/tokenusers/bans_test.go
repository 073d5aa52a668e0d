package tokenusers

import (
	"log/slog"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/api/identity"
	"hubbub/cluster"
	"hubbub/cluster/node"
	"hubbub/internal/policy"
	"hubbub/internal/storage"
	"hubbub/room"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/tasks"
)

func TestCheckBan(t *testing.T) {
	t.Parallel()
	db, now := database.Open(t, storage.Location{Memory: true}), time.Now()
	for user, expires := range map[string]time.Time{"forever": {}, "today": now.Add(time.Hour), "expired": now} {
		ban := accountdb.Ban{BanDetails: accountdb.BanDetails{CreatedAt: now}, User: user, Expires: expires}
		require.NoError(t, accountdb.New(db).AddBan(t.Context(), ban, func(policy.Rank) error { return nil }))
	}
	var disconnected []string
	ctx, group := tasks.Group(t)
	s := New(ctx, Config{
		DB: db, Nodes: cluster.Standalone(node.Process{}), Tasks: group, Log: slog.New(slog.DiscardHandler),
		Disconnect:  func(user string, _ room.LeaveReason) { disconnected = append(disconnected, user) },
		BansChanged: func() {},
	})
	require.NoError(t, s.bans.Refresh(ctx))
	require.ElementsMatch(t, []string{"forever", "today"}, disconnected, "known bans disconnect no session again")
	banned := func(user, device string) bool {
		return s.CheckBan(identity.Identity{User: identity.User{ID: user}, Device: device}) != nil
	}
	for user, want := range map[string]bool{"forever": true, "today": true, "expired": false, "other": false} {
		assert.Equal(t, want, banned(user, ""), user)
	}
	assert.False(t, banned("forever", "laptop"), "accounts are disabled, not banned")

	database.Exec(t, db, `DELETE FROM user_bans WHERE id = 'today'`)
	require.NoError(t, s.publishUserEvent(ctx, userEvent{User: "today"}))
	assert.False(t, banned("today", ""))
	assert.True(t, banned("forever", ""))
}
