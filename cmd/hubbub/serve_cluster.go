package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"hubbub/api/online"
	"hubbub/cluster"
	"hubbub/cluster/node"
	"hubbub/cluster/redisconn"
	"hubbub/cmd/internal/settings"
	"hubbub/internal/edge/certs"
	"hubbub/internal/storage"
	"hubbub/internal/task"
	"hubbub/server"
	"hubbub/server/redisstore"
	"hubbub/service/chat/whisper"
	"hubbub/service/voice/call"
)

const (
	leaveTimeout = time.Second
	loadInterval = 5 * time.Second
	// migrateTimeout limits the migration of an older release's private messages at startup.
	migrateTimeout = 5 * time.Second
)

// clusterDeps holds the cluster membership and the stores shared between nodes. A standalone server uses local
// implementations.
type clusterDeps struct {
	log      *slog.Logger
	nodes    *cluster.Nodes
	presence server.Presence  // nil without Redis: nodes query each other instead
	locator  online.Locator   // nil without Redis: events go to all nodes
	inbox    whisper.Inbox    // nil: use the database
	memory   *storage.DB      // in-memory database for a node-local inbox, or nil
	calls    call.Store       // nil: in memory
	rings    call.Store       // likewise
	redis    *redisconn.Redis // nil without --redis

	closePresence func(context.Context) error // nil without Redis
}

// openCluster binds the cluster ports and opens the shared stores. No peer is contacted until nodes.Start.
func openCluster(cfg *settings.Server, name, address string, log *slog.Logger) (n *clusterDeps, err error) {
	n = &clusterDeps{log: log, nodes: cluster.Standalone(node.Process{Name: name, Boot: rand.Text()})}
	if cfg.ClusterListen != "" {
		n.nodes, err = cluster.New(cluster.MembersConfig{
			Name: name, Version: version(), HTTP: address, Listen: cfg.ClusterListen, Join: cfg.ClusterJoin,
			Keys: cfg.ClusterKeys(), Logger: log,
		})
		if err != nil {
			return nil, fmt.Errorf("--cluster-listen: %w", err)
		}
	}
	if err := n.openStores(cfg); err != nil {
		return nil, errors.Join(err, n.close())
	}
	return n, nil
}

func (n *clusterDeps) openStores(cfg *settings.Server) (err error) {
	if cfg.Redis == "" {
		if cfg.ClusterListen == "" || cfg.Database != "" {
			return nil
		}
		if n.memory, err = storage.Open(context.Background(), storage.Location{Memory: true}, n.log); err != nil {
			return err
		}
		n.inbox = whisper.NewDatabase(n.memory, whisper.DefaultLimits(), time.Now)
		return nil
	}
	if n.redis, err = redisconn.Open(redisconn.Config{URL: cfg.Redis, Logger: n.log}); err != nil {
		return fmt.Errorf("--redis: %w", err)
	}
	presence := redisstore.NewPresence(n.redis, redisstore.PresenceConfig{
		Self:   n.nodes.Self(),
		Alive:  n.alive,
		Logger: n.log,
	})
	n.presence, n.locator, n.closePresence = presence, presence, presence.Close
	inbox := redisstore.NewInbox(n.redis, whisper.SharedLimits(), time.Now)
	n.inbox = inbox
	ctx, cancel := context.WithTimeout(context.Background(), migrateTimeout)
	defer cancel()
	moved, err := inbox.Migrate(ctx)
	if moved > 0 {
		n.log.Info("migrated pending private messages from an older release", "whispers", moved)
	}
	if err != nil { // the Redis outage is already logged; the next start retries
		n.log.Debug("private message migration skipped", "err", err)
	}
	n.calls = redisstore.NewCalls(n.redis, call.DefaultLimits(cfg.Grace), nil, n.nodes.ClockSkew)
	n.rings = redisstore.NewRings(n.redis, call.RingLimits(cfg.Grace), n.nodes.ClockSkew)
	return nil
}

// certificates returns the certificate store shared by all nodes, or nil if each node stores its own.
func (n *clusterDeps) certificates(cfg *settings.Server) (certs.Store, error) {
	if n.redis == nil || len(cfg.ClusterKey) == 0 {
		return nil, nil
	}
	return redisconn.NewValues(n.redis, cfg.ClusterKeys()...)
}

// alive reports whether gossip considers p alive.
func (n *clusterDeps) alive(p node.Process) bool {
	if n.nodes.IsStandalone() {
		return true // without gossip, rely on Redis
	}
	_, alive := n.nodes.Find(p)
	return alive
}

// ready reports whether the node has joined the cluster, or may serve alone.
func (n *clusterDeps) ready() bool {
	return n.nodes.IsStandalone() || n.nodes.Members.Ready() && !n.nodes.IsRefused()
}

// awaitReady blocks until the node is ready. It returns false if ctx is done.
func (n *clusterDeps) awaitReady(ctx context.Context) bool {
	n.nodes.AwaitReady(ctx)
	return ctx.Err() == nil
}

// publishLoad periodically gossips this node's load until ctx is done.
func (n *clusterDeps) publishLoad(ctx context.Context, load func() int) {
	if !n.nodes.IsStandalone() {
		task.Every(ctx, loadInterval, func() { n.nodes.Members.SetLoad(load()) })
	}
}

// close leaves the cluster and closes the stores.
func (n *clusterDeps) close() error {
	ctx, cancel := context.WithTimeout(context.Background(), leaveTimeout)
	defer cancel()
	var errs []error
	if n.closePresence != nil {
		errs = append(errs, n.closePresence(ctx))
	}
	errs = append(errs, n.nodes.Close(ctx))
	if n.redis != nil {
		errs = append(errs, n.redis.Close())
	}
	if n.memory != nil {
		errs = append(errs, n.memory.Close())
	}
	return errors.Join(errs...)
}
