package sizes_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
)

const invitations = 1000

// addAccess gives every account a role in the room, and the room its invitations, each with one guest.
func addAccess(b *testing.B, db *storage.DB) {
	b.Helper()
	const series = `WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < $1) `
	database.Exec(b, db, `INSERT INTO room_people (room, person, role, network, at, changed)
		SELECT r.key, a.person, 'speaker', '', 1, r.changed FROM rooms r CROSS JOIN accounts a WHERE true ON CONFLICT DO NOTHING`)
	database.Exec(b, db, series+`INSERT INTO people (id, name, guest, seen_at)
		SELECT 'guest-' || i, 'Guest ' || i, 1, 4e12 FROM n`, invitations)
	database.Exec(b, db, series+`INSERT INTO grants (room, id, kind, issuer, issuer_user, created_at, uses)
		SELECT 'tea', 'inv_' || i, 'invitation', '{"user":"user' || i || '","kind":8}', 'user' || i, i, 1 FROM n`, invitations)
	database.Exec(b, db, series+`INSERT INTO grant_users (room, id, person, at)
		SELECT 'tea', 'inv_' || i, key, i FROM n JOIN people ON people.id = 'guest-' || i`, invitations)
}

func measureAccess(b *testing.B, s *instance, owner *client.Client, accounts int) {
	b.Helper()
	s.measure(b, fmt.Sprintf("access_page_with_%d_grants", invitations), 10, func(b *testing.B) {
		var page struct {
			Total  int
			Grants []struct{}
		}
		require.NoError(b, owner.Call(s.ctx, "room_access", map[string]any{"room": "tea"}, &page))
		require.Len(b, page.Grants, invitations)
		require.GreaterOrEqual(b, page.Total, accounts+invitations)
	})
}
