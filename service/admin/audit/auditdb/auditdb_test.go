package auditdb_test

import (
	"net/netip"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/service/admin/audit/auditdb"
	"hubbub/test/helpers/database"
)

func TestListAndPrune(t *testing.T) {
	t.Parallel()
	database.Each(t, func(t *testing.T, db *storage.DB) {
		at := time.UnixMilli(1_000_000)
		ban := auditdb.Event{
			At:      at,
			Class:   auditdb.Admin,
			Action:  "user.banned",
			Actor:   "ada",
			Address: netip.MustParseAddr("2001:db8::1"),
			Target:  "ben",
			Room:    "tea",
			Details: map[string]any{"reason": "spam\x00"},
		}
		failure := auditdb.Event{At: at, Class: auditdb.Failure, Action: "sign_in.failed"}
		require.NoError(t, auditdb.Add(t.Context(), db,
			auditdb.Event{At: at.Add(-time.Hour), Class: auditdb.Admin, Action: "users.old"}, ban, failure, failure,
			failure))
		database.Exec(t, db, `INSERT INTO people (id, name, guest, seen_at) VALUES ('ada', 'Ada', 0, 0)`)
		list := func(q auditdb.Query) (entries []auditdb.Entry, ids []int64) {
			q.Limit = 4
			entries, err := auditdb.List(t.Context(), db, q)
			require.NoError(t, err)
			for _, e := range entries {
				ids = append(ids, e.ID)
			}
			return entries, ids
		}
		for query, want := range map[auditdb.Query][]int64{
			{}: {5, 4, 3, 2}, {Before: 3}: {2, 1}, {Action: "user"}: {2}, {Action: "sign_in.failed", Before: 5}: {4, 3},
			{Action: "%"}: nil,
			{User: "ada"}: {2}, {User: "ben", Room: "tea"}: {2}, {Room: "coffee"}: nil,
		} {
			_, ids := list(query)
			assert.Equal(t, want, ids, "%+v", query)
		}

		deleted, err := auditdb.Prune(t.Context(), db, at, 2)
		require.NoError(t, err)
		require.Positive(t, deleted)
		entries, ids := list(auditdb.Query{})
		require.Equal(t, []int64{5, 4, 2}, ids, "failures evict only failures")
		ban.Class = ""
		assert.Equal(t, auditdb.Entry{Event: ban, ID: 2, ActorName: "Ada"}, entries[2])
	})
}
