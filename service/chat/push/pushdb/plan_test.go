package pushdb

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/test/database"
)

func TestRecipientQuerySkipsUnaffectedMembers(t *testing.T) {
	t.Parallel()
	db := database.Open(t, storage.Location{Memory: true})
	plan := database.Plan(t, db, `SELECT d.device`+fromRecipients, 1, 1, "ada")
	require.Contains(t, plan, "members_all")
	require.Equal(t, 2, strings.Count(plan, "SEARCH n USING COVERING INDEX mentions_post"))
	require.Less(t, strings.LastIndex(plan, "mentions_post"), strings.Index(plan, "members_conversation"),
		"mentioned users come first")
	require.NotContains(t, plan, "SCAN push_devices")
	require.NotContains(t, database.Plan(t, db, `SELECT count(*) FROM pushes WHERE`+whereShown, 1, 1), "SCAN")
}
