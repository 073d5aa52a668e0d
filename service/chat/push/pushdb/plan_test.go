package pushdb

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/test/helpers/database"
)

func TestRecipientQuerySkipsUnaffectedMembers(t *testing.T) {
	t.Parallel()
	db := database.Open(t, storage.Location{Memory: true})
	plan := database.Plan(t, db, `SELECT d.device`+fromRecipients, 1, 1, "ada")
	require.Contains(t, plan, "members_all")
	require.Equal(t, 2, strings.Count(plan, "SEARCH n USING"), plan)
	require.Equal(t, 2, strings.Count(plan, "push_devices_person (person=?)"), plan)
	require.NotContains(t, plan, "members_conversation")
	require.Less(t, strings.LastIndex(plan, "SEARCH n USING"), strings.Index(plan, "SCAN d USING"),
		"all devices are scanned only after a mention of everyone was found")
	require.NotContains(t, database.Plan(t, db, `SELECT count(*) FROM pushes WHERE`+whereShown, 1, 1), "SCAN")
}
