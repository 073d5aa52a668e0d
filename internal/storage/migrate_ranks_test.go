package storage_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/internal/policy"
	"hubbub/internal/storage"
	"hubbub/service/voice/roomcatalog/roomdb"
	"hubbub/test/helpers/database"
)

func TestMigrationRanksBansAndLeavesRolesWithoutIssuers(t *testing.T) {
	withOldSchema(t, 110, func(t *testing.T, at storage.Location, old *storage.DB) {
		for _, statement := range []string{
			`INSERT INTO people (key, id, name, guest, seen_at)
			VALUES (1, 'owner', '', 0, 1), (2, 'key:app', '', 0, 1), (3, 'ada', '', 0, 1), (4, 'ben', '', 0, 1),
				(5, 'cy', '', 0, 1), (6, 'dee', '', 0, 1)`,
			`INSERT INTO accounts (person, login, login_key, name, name_key, password, role, state, about, created_at)
			VALUES (1, 'o', 'o', 'O', 'o', '$x', 'owner', 'active', '', 1)`,
			`INSERT INTO conversations (id, kind, unique_key, name, maker, last_at, keep)
			VALUES (7, 'room', 'room tea', 'tea', 0, 1, 30)`,
			`INSERT INTO rooms (name, topic, enter, speak, keep, places, conversation, locked, locked_at, network,
				created_at, removed_at, changed) VALUES ('tea', '', 'link', 'all', 30, 0, 7, 0, 0, '', 1, 0, 1)`,
			`INSERT INTO room_people (room, person, role, network, made_by, at, changed)
			VALUES (1, 3, 'host', '', 1, 1, 1), (1, 4, 'banned', '', 1, 1, 1), (1, 5, 'banned', '', 2, 1, 1),
				(1, 6, 'banned', '', 3, 1, 1)`,
			`UPDATE room_changes SET last = 1`,
		} {
			database.Exec(t, old, statement)
		}
		require.NoError(t, old.Close())

		var all roomdb.Changes
		require.NoError(t, database.Open(t, at).Read(t.Context(), func(q storage.Querier) (err error) {
			all, err = roomdb.Since(t.Context(), q, 0)
			return err
		}))
		began := time.UnixMilli(1)
		require.ElementsMatch(t, []roomdb.Decision{
			{Room: 1, User: "ada", Role: "host", At: began},
			{Room: 1, User: "ben", Role: "banned", At: began, Rank: policy.Owner},
			{Room: 1, User: "cy", Role: "banned", At: began, Rank: policy.Moderator},
			{Room: 1, User: "dee", Role: "banned", At: began},
		}, all.People)
	})
}
