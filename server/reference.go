package server

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"os"
	"time"

	"hubbub/api/module"
	"hubbub/cluster"
	"hubbub/cluster/node"
	"hubbub/internal/storage"
	"hubbub/internal/storage/blob"
	"hubbub/service/chat/translation"
	"hubbub/sfu"
)

// Protocol returns the modules of a server that has every method, notification and route, for the protocol reference.
// That server has stopped, so their handlers must not be called.
func Protocol(ctx context.Context) (modules []module.Module, err error) {
	log := slog.New(slog.DiscardHandler)
	media, err := sfu.New(sfu.Config{MediaIPs: []netip.Addr{netip.MustParseAddr("127.0.0.1")}, Workers: 1, Slots: 1})
	if err != nil {
		return nil, fmt.Errorf("start SFU: %w", err)
	}
	defer func() { err = errors.Join(err, media.Close()) }()
	db, err := storage.Open(ctx, storage.Location{Memory: true}, log)
	if err != nil {
		return nil, fmt.Errorf("open database: %w", err)
	}
	defer func() { err = errors.Join(err, db.Close()) }()
	folder, err := os.MkdirTemp("", "hubbub-protocol-")
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(folder)) }()
	blobs, err := blob.OpenFolder(folder)
	if err != nil {
		return nil, fmt.Errorf("open file store: %w", err)
	}
	s := New(Config{
		SFU:        media,
		Nodes:      cluster.Standalone(node.Process{Name: "reference"}),
		Storage:    db,
		Files:      blobs,
		Translator: translation.New("http://translator.invalid", "", log),
		Grace:      time.Minute,
		Slots:      1,
		Logger:     log,
	})
	return s.Modules(), s.Shutdown(ctx)
}
