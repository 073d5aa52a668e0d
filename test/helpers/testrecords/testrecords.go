// Package testrecords provides a record store for the logic tests of services.
package testrecords

import (
	"log/slog"
	"testing"

	"hubbub/api/records"
	"hubbub/cluster"
	"hubbub/cluster/node"
	"hubbub/internal/storage"
	"hubbub/internal/task"
	"hubbub/test/helpers/database"
)

// New returns an empty standalone store on an in-memory database. It runs until the test ends.
func New(t *testing.T) *records.Store {
	t.Helper()
	return records.New(t.Context(), records.Config{
		DB:    database.Open(t, storage.Location{Memory: true}),
		Nodes: cluster.Standalone(node.Process{}),
		Tasks: task.NewGroup(&task.Guard{}),
		Log:   slog.New(slog.DiscardHandler),
	})
}
