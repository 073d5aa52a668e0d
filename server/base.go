package server

import (
	"context"
	"log/slog"
	"net/netip"

	"hubbub/api/identity"
	"hubbub/api/module"
	"hubbub/api/online"
	"hubbub/api/userdata"
	"hubbub/internal/storage/behind"
	"hubbub/internal/task"
	"hubbub/service/admin/audit"
	"hubbub/signaling"
	"hubbub/signaling/mediasocket"
)

// base is the infrastructure that all areas share, and collects their modules.
type base struct {
	cfg     Config
	ctx     context.Context // canceled by Shutdown
	cancel  context.CancelFunc
	guard   *task.Guard
	tasks   *task.Group
	queues  *behind.Set
	log     *slog.Logger
	metrics *metrics
	tokens  *identity.Tokens
	hub     *online.Hub
	audit   *audit.Log

	back     backlinks
	sources  sources
	reloaded event[Changes]
	modules  []module.Module
}

func newBase(cfg Config) *base {
	b := &base{cfg: cfg, log: cfg.Logger, metrics: newMetrics()}
	b.ctx, b.cancel = context.WithCancel(context.Background())
	b.guard = task.NewGuard(b.log, b.metrics.panics)
	b.tasks = task.NewGroup(b.guard)
	if cfg.offline {
		b.tasks = task.NewGroupWithoutLoops(b.guard)
	}
	b.tokens = identity.New(cfg.Keys, cfg.Guests, cfg.ClusterKeys)
	b.tokens.Accept(cfg.Keys, cfg.Audience)
	b.reloaded.subscribe(func(to Changes) { b.tokens.Accept(to.Keys, to.Audience) })
	b.queues = behind.NewSet(b.guard, b.metrics, b.log)
	b.back.userErased.subscribe(b.queues.Fence)
	b.add(module.Module{UserData: []userdata.Provider{{Stage: userdata.Pending, Erase: b.queues.Settle}}})
	b.audit = audit.New(b.ctx, audit.Config{
		DB: cfg.Storage, Retention: cfg.AuditRetention, Queues: b.queues, Tasks: b.tasks, Log: b.log,
	})
	b.hub = online.NewHub(b.ctx, online.Config{
		Nodes:   cfg.Nodes,
		Locator: cfg.Locator,
		In:      func(room string) []*online.Client { return b.back.sessions.get().ClientsIn(room) },
		Tasks:   b.tasks,
		Lost:    b.metrics.droppedEvents,
		Log:     b.log,
	})
	return b
}

// add lists modules. Their hooks run in this order, and the protocol reference follows it within a topic.
func (b *base) add(modules ...module.Module) { b.modules = append(b.modules, modules...) }

// hasDatabase reports whether anything is persisted.
func (b *base) hasDatabase() bool { return b.cfg.Storage != nil }

// newEndpoint creates the signaling server, on whose sessions and authentication most services are built.
func newEndpoint(b *base, rooms roomArea) *signaling.Server {
	endpoint := signaling.New(b.ctx, signaling.Config{
		Nodes:       b.cfg.Nodes,
		Hub:         b.hub,
		Presence:    b.cfg.Presence,
		Rooms:       rooms.live,
		Intake:      b.cfg.SFU,
		Catalog:     rooms.editor,
		Tokens:      b.tokens,
		KeyRejected: func(from netip.Addr) { b.audit.SignInFailed(from, "api_key", "") },
		ICEServers:  b.cfg.ICEServers,
		Origins:     b.cfg.Origins,
		Proxies:     b.cfg.Proxies,
		Grace:       b.cfg.Grace,
		Slots:       b.cfg.Slots,
		VideoSlots:  b.cfg.VideoSlots,
		Unlimited:   b.cfg.Unlimited,
		Tasks:       b.tasks,
		Guard:       b.guard,
		Metrics:     b.metrics,
		Tracer:      b.cfg.Tracer,
		Logger:      b.log,

		MediaSockets:     b.mediaSockets(),
		WebSocketFirst:   b.cfg.WebSocketFirst,
		NoEncryptedRooms: b.cfg.NoEncryptedRooms,
	})
	b.back.sessions.set(endpoint.Sessions())
	b.reloaded.subscribe(func(to Changes) { endpoint.SetOrigins(to.Origins) })
	return endpoint
}

// mediaSockets returns nil if voice over a WebSocket is off, and for [Offline], which has no SFU.
func (b *base) mediaSockets() signaling.MediaSockets {
	if b.cfg.SFU == nil || b.cfg.SFU.WebSockets() == nil {
		return nil
	}
	return mediasocket.New(b.cfg.Nodes, b.cfg.SFU.WebSockets())
}

// moduleList returns the modules. It is complete once the server has clients.
func (b *base) moduleList() module.List { return b.modules }
