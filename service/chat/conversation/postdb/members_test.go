package postdb_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage/person"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/test/helpers/database"
)

func TestGroupOfEarlierReleaseHasAnOwner(t *testing.T) {
	each(t, func(t *testing.T, s *postdb.Store) {
		direct(t, s, guest, bob) // known before the others
		group, err := s.OpenGroup(t.Context(), ada, []person.Person{guest, carol}, "")
		require.NoError(t, err)
		// An earlier release knows no owner, and lets the creator leave without a successor.
		database.Exec(t, s.DB(), `UPDATE conversations SET owner = 0`)
		require.Equal(t, "ada", seenBy(t, s, group.ID, "carol").Owner)
		database.Exec(t, s.DB(), `DELETE FROM members WHERE person = (SELECT key FROM people WHERE id = 'ada')`)
		require.Equal(t, "carol", seenBy(t, s, group.ID, "carol").Owner)

		group, err = s.Change(t.Context(), group.ID, guest.ID, postdb.Change{Add: []person.Person{ada, bob}})
		require.NoError(t, err)
		require.Equal(t, "carol", group.Owner)
	})
}
