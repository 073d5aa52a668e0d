package chat

import (
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	people "hubbub/internal/storage/person"
	"hubbub/server"
	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

func TestErasureCoversBufferedMessages(t *testing.T) {
	t.Parallel()
	postgres := database.NewPostgres(t)
	s := inprocess.Start(t, func(cfg *server.Config) {
		scenario.TokensOnly(cfg)
		cfg.Storage = database.Open(t, storage.Location{Postgres: postgres.URL()})
	})
	ada, bea := s.Reader(t, "ada"), s.Reader(t, "bea")
	ada.MustMakeRoom("court", client.RoomSettings{})
	ada.In("court")
	bea.In("court")
	backend := s.HTTPClient("")
	backend.Key = testclient.TestKey.Flag()

	postgres.Kill()
	require.Zero(t, bea.MustChat("forget me").Seq)
	require.Zero(t, ada.MustChat("keep me").Seq)
	postgres.Restart()
	wait.Success(t, "the erasure", func() error { return backend.EraseUser(t.Context(), "bea") })
	testclient.Await(ada, "post", func(e client.PostEvent) bool { return e.Post.Text == "keep me" && e.Post.Seq > 0 })
	_, err := backend.ExportUser(t.Context(), "bea", false)
	testclient.WantError(t, err, 404)
}

func TestErasureCoversUserWhoConnectedDuringOutage(t *testing.T) {
	t.Parallel()
	postgres := database.NewPostgres(t)
	db := database.Open(t, storage.Location{Postgres: postgres.URL()})
	s := inprocess.Start(t, func(cfg *server.Config) {
		scenario.TokensOnly(cfg)
		cfg.Storage = db
	})
	backend := s.HTTPClient("")
	backend.Key = testclient.TestKey.Flag()

	postgres.Kill()
	s.Reader(t, "bea")
	s.Reader(t, "cem")
	postgres.Restart()
	wait.Success(t, "the erasure", func() error { return backend.EraseUser(t.Context(), "bea") })
	var stored map[string]people.Seen
	wait.Until(t, "the user who connected later is stored", func() bool {
		err := db.Read(t.Context(), func(q storage.Querier) (err error) {
			stored, err = people.GetAll(t.Context(), q, []string{"bea", "cem"})
			return err
		})
		return err == nil && stored["cem"].ID != ""
	})
	require.NotContains(t, stored, "bea")
}

func TestErasedUserHasNoExportBeforeTheSweep(t *testing.T) {
	var db *storage.DB
	inprocess.Test(t, func(cfg *server.Config) {
		scenario.TokensOnly(cfg)
		db = cfg.Storage
	}, func(t *testing.T, s *inprocess.Server) {
		s.Reader(t, "bea")
		database.Exec(t, db, `UPDATE people SET name = '', guest = 1, seen_at = 0 WHERE id = 'bea'`)
		backend := s.HTTPClient("")
		backend.Key = testclient.TestKey.Flag()
		_, err := backend.ExportUser(t.Context(), "bea", false)
		testclient.WantError(t, err, 404)
	})
}
