// Package server is the composition root. It builds the services, connects them, and hands their modules to package
// signaling. It has no protocol logic of its own.
//
// Each area has a file with a function that takes the areas that it depends on and returns what later ones need, so the
// compiler checks the order of [New]. The few dependencies that point the other way are listed in [backlinks]. A
// feature that is switched off adds no module, and an interface that it would fill stays nil.
package server

import (
	"context"
	"net/http"

	"github.com/prometheus/client_golang/prometheus"

	"hubbub/api/module"
	"hubbub/cluster"
	"hubbub/room/live"
	"hubbub/service/integration/webhook"
	"hubbub/service/voice/roomcatalog"
	"hubbub/signaling"
)

// Server is one node. It is safe for concurrent use.
type Server struct {
	*base

	nodes    *cluster.Nodes
	endpoint *signaling.Server
	rooms    *live.Rooms
	catalog  *roomcatalog.Catalog
	webhooks webhooks
	accounts accountArea
}

// New creates a Server. Start cfg.Nodes afterwards, and stop the server with [Server.Shutdown].
func New(cfg Config) *Server {
	b := newBase(cfg)
	users := newUsers(b)
	hooks := newWebhooks(b)
	speech := newSpeech(b)
	rooms := newRooms(b, users, hooks, speech)
	endpoint := newEndpoint(b, rooms)
	chat := newChat(b, users, hooks, rooms, endpoint)
	voice := newVoice(b, users, hooks, rooms, endpoint, chat)
	push := newPush(b, users, chat, voice)
	media := newMedia(b, users, speech, rooms, endpoint, chat)
	addModeration(b, users, rooms, endpoint)
	addRoomChat(b, rooms, chat, voice)
	accounts := newAccounts(b, users, hooks, rooms, endpoint, chat, voice, push)
	addRoomAccess(b, users, hooks, rooms, media)
	addLobby(b, users, rooms, endpoint, media, accounts)
	if !cfg.offline {
		addServerStatus(b, hooks, rooms, endpoint, chat, accounts)
	}
	greeter := newGreeter(b, users, rooms, voice, accounts)
	greeter.Phone, greeter.Transcribes = media.takesCalls, speech.engine != nil

	endpoint.Install(signaling.Features{
		Modules:     b.modules,
		Greeter:     greeter,
		AdmitToCall: voice.admitToCall,
		Access:      users.access,
		Invitations: users.grants,
		InviteCodes: users.codes,
		Accounts:    accounts.devices,
		Bans:        accounts.bans,
		NameFor:     users.access.NameFor,
		StoredName:  b.storedName,
		Erasing:     b.back.userErased.emit,
	})
	hooks.start(rooms, voice)
	return &Server{
		base:     b,
		nodes:    cfg.Nodes,
		endpoint: endpoint,
		rooms:    rooms.live,
		catalog:  rooms.catalog,
		webhooks: hooks,
		accounts: accounts,
	}
}

// Route registers all client endpoints, including the WebSocket.
func (s *Server) Route(mux *http.ServeMux) { s.endpoint.Route(mux) }

// Modules returns everything that the server serves. The caller must not change it.
func (s *Server) Modules() []module.Module { return s.endpoint.Modules() }

// Rooms returns the replication layer that [cluster.Nodes.Start] takes.
func (s *Server) Rooms() *live.Rooms { return s.rooms }

// Participants counts the participants of all rooms who are connected to this node.
func (s *Server) Participants() int { return s.rooms.Participants() }

// NeedsInvitation reports whether a room admits only members, or only those whom its hosts have chosen.
func (s *Server) NeedsInvitation(room string) bool { return s.catalog.NeedsInvitation(room) }

// FirstOwner returns the setup link that creates the server's first owner, or "" if there is an owner or no database.
func (s *Server) FirstOwner(ctx context.Context) (string, error) { return s.accounts.firstOwner(ctx) }

// Webhooks lets operators inspect, retry or drop pending webhook deliveries.
func (s *Server) Webhooks() http.Handler {
	if s.webhooks.Hooks == nil {
		return webhook.DisabledAdminHandler()
	}
	return s.webhooks.AdminHandler()
}

// Describe is part of prometheus.Collector.
func (s *Server) Describe(ch chan<- *prometheus.Desc) { s.metrics.Describe(ch) }

// Collect is part of prometheus.Collector.
func (s *Server) Collect(ch chan<- prometheus.Metric) { s.metrics.Collect(ch) }

// Reload applies new settings. Existing sessions and files are unaffected.
func (s *Server) Reload(to Changes) { s.reloaded.emit(to) }

// Drain moves clients and rooms to other nodes; see [signaling.Server.Drain]. Call Shutdown afterwards.
func (s *Server) Drain(ctx context.Context) {
	s.endpoint.Drain(ctx)
	if !s.cfg.Nodes.IsStandalone() {
		s.holdUntilSaved(ctx)
	}
}

// Draining reports whether new sessions are refused.
func (s *Server) Draining() bool { return s.endpoint.Draining() }

// Shutdown closes every connection with 1012, waits until they have ended, stops the services and frees the rooms. It
// returns ctx's error if that ends before the connections. Call it once, and then check Unsaved.
func (s *Server) Shutdown(ctx context.Context) error {
	err := s.endpoint.Shutdown(ctx)
	s.awaitSaved(ctx)
	s.cancel()
	s.tasks.Wait()
	// Last, since the end of each session and service may cause events.
	if s.webhooks.Hooks != nil {
		s.webhooks.Shutdown(ctx, !s.endpoint.HasDrainTarget())
	}
	s.rooms.Close()
	return err
}
