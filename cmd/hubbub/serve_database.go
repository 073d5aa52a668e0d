package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"

	"hubbub/cmd/internal/locate"
	"hubbub/cmd/internal/settings"
	"hubbub/internal/storage"
)

const databaseFile = locate.DatabaseFile

// secondServerCommand is the start of a command line that runs a second server on free ports.
const secondServerCommand = "hubbub serve --listen=127.0.0.1:0 --admin-listen=127.0.0.1:0 --media-port=0 "

// databaseLocation returns the database's location, or false for a cluster without a shared database.
func databaseLocation(cfg *settings.Server) (at storage.Location, ok bool, err error) {
	switch {
	case cfg.Database != "":
		return storage.Location{Postgres: cfg.Database}, true, nil
	case cfg.ClusterListen != "":
		return at, false, nil
	case cfg.Data == settings.InMemory:
		return storage.Location{Memory: true}, true, nil
	}
	folder, err := dataFolder(cfg.Data)
	if err != nil {
		return at, false, err
	}
	if err := makeWritable(string(folder)); err != nil {
		return at, false, &settings.Error{Setting: "data", Problem: err.Error()}
	}
	return storage.Location{File: filepath.Join(string(folder), databaseFile)}, true, nil
}

// makeWritable creates folder if needed and checks that it is writable.
func makeWritable(folder string) error {
	if err := os.MkdirAll(folder, 0o700); err != nil {
		return err
	}
	if _, err := os.Stat(filepath.Join(folder, databaseFile)); !errors.Is(err, fs.ErrNotExist) {
		return nil // opening the database reports any problem
	}
	file, err := os.CreateTemp(folder, "")
	if err != nil {
		return err
	}
	return errors.Join(file.Close(), os.Remove(file.Name()))
}

// openDatabase opens the database. It returns nil for a cluster without a shared database.
//
// Deployments that predate persistence set neither --data nor --database, and some cannot create a folder (a service
// without StateDirectory). They fall back to an in-memory database, and cfg is updated accordingly. There is no
// fallback with --domain, because the certificate must be stored.
func openDatabase(ctx context.Context, cfg *settings.Server, log *slog.Logger) (*storage.DB, error) {
	at, ok, err := databaseLocation(cfg)
	if settingErr := (*settings.Error)(nil); errors.As(err, &settingErr) && cfg.Data == "" && !cfg.Secure() {
		log.Warn("no writable data folder: users, rooms and messages will be lost on shutdown",
			"err", settingErr.Problem, "hint", "--data=FOLDER, or StateDirectory=hubbub in the service's unit")
		cfg.Data = settings.InMemory
		at, ok, err = databaseLocation(cfg)
	}
	if err == nil && !ok && cfg.Data == "" {
		log.Warn("cluster has no database: users, rooms and messages are not persisted",
			"hint", "--database=postgres://… on all nodes, or --data=memory if this is intended")
	}
	if err != nil || !ok {
		return nil, err
	}
	if folder, err := dataFolder(cfg.Data); err == nil { // a server on PostgreSQL needs none
		if err := locate.CheckStores(string(folder), cfg); err != nil {
			return nil, err
		}
	}
	db, err := storage.OpenAsync(ctx, at, log)
	if errors.Is(err, storage.ErrInUse) && cfg.Data == "" {
		folder := filepath.Dir(at.File)
		return nil, fmt.Errorf(
			"data folder %s is in use by another server. Start this one with its own folder: %s--data=%s-2 (or with --data=memory to persist nothing)",
			folder,
			secondServerCommand,
			folder,
		)
	}
	if errors.Is(err, storage.ErrRefused) {
		return nil, &settings.Error{Setting: "database", Problem: err.Error()}
	}
	if err != nil {
		setting := "data"
		if cfg.Database != "" {
			setting = "database"
		}
		return nil, fmt.Errorf("--%s: %w", setting, err)
	}
	select {
	case <-db.Opened():
		log.Info("database opened", "database", at.String())
	default: // OpenSoon has logged the cause
	}
	return db, nil
}
