package server

import (
	"context"
	"log/slog"

	"hubbub/cluster"
	"hubbub/cluster/node"
	"hubbub/internal/storage"
	"hubbub/internal/storage/blob"
	"hubbub/service/user/accountcommand"
	"hubbub/service/user/accounts/accountdb"
)

// Offline calls use with the services of a server that has no clients, media or background work, so that the command
// line exports and deletes exactly what a node does. It is safe beside running nodes, but notifies none. files is nil
// if uploads are disabled.
func Offline(ctx context.Context, db *storage.DB, files blob.Store, use func(accountcommand.Runner) error) error {
	stored, err := accountdb.New(db).Settings(ctx)
	if err != nil {
		return err
	}
	s := New(Config{
		offline:    true,
		NoPreviews: true,
		Nodes:      cluster.Standalone(node.Process{Name: "command", Boot: "1"}),
		Storage:    db,
		Files:      files,
		Address:    stored[accountdb.Address], // which New stores
		Logger:     slog.New(slog.DiscardHandler),
	})
	defer s.tasks.Wait()
	defer s.cancel()
	return use(s.accounts.commands)
}
