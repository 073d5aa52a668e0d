package whisper_test

import (
	"testing"
	"time"

	"hubbub/internal/storage"
	"hubbub/service/chat/whisper"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/inboxsuite"
)

func TestDatabaseInbox(t *testing.T) {
	t.Parallel()
	database.Each(t, func(t *testing.T, db *storage.DB) {
		open := func(t *testing.T, limits whisper.Limits, now func() time.Time) whisper.Inbox {
			t.Helper()
			database.Exec(t, db, `DELETE FROM whispers`)
			return whisper.NewDatabase(db, limits, now)
		}
		inboxsuite.Run(t, open)
		inboxsuite.RunSpace(t, open)
	})
}
