// Package lobby shows rooms to users who have not joined them: the room list, and who is inside a room.
package lobby

import (
	"context"
	"net/http"
	"net/netip"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/module"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/room"
	"hubbub/room/live"
	"hubbub/service/voice/roomcatalog"
)

// Catalog describes rooms to visitors. Methods with a context may wait for other nodes; the others do not block.
type Catalog interface {
	// Admit returns a protocol error unless the user may enter a room.
	Admit(name string, who identity.Identity, network netip.Prefix) error
	// WasRemovedSince reports whether a user's role was revoked after an invitation, which then gives them none.
	WasRemovedSince(user string, invitation identity.Grants) bool
	// ViewOf returns the pre-join info of a room with the given participants.
	ViewOf(name string, participants int, users []identity.User) roomcatalog.View
	// Occupied returns the occupied persistent rooms that a user can join now, fullest first.
	Occupied(ctx context.Context, who identity.Identity, network netip.Prefix) []roomcatalog.View
	// NameVariants returns up to n rooms whose names differ from name only in case or width, fullest first.
	NameVariants(ctx context.Context, name string, n int) []string
}

// List is the room list. Methods with a context may wait for other nodes.
type List interface {
	// List returns the rooms that a viewer may see, as an encoded [roomcatalog.ListResult].
	List(ctx context.Context, who caller.Viewer) wire.Encoded
	// Watch subscribes a client until Unwatch or disconnection. reply gets the list before the first notification.
	Watch(ctx context.Context, seat caller.Seat, reply func(wire.Encoded))
	// Unwatch ends a subscription, if there is one.
	Unwatch(seat caller.Seat)
}

// Config holds the dependencies of a Service. Its functions do not block unless they take a context.
type Config struct {
	Catalog Catalog
	List    List
	// IsPersistent reports whether a room exists while it is empty.
	IsPersistent func(name string) bool
	// Preview describes a room on any node, or returns the error with which it would refuse the request.
	Preview func(ctx context.Context, name string, who room.JoinRequest) (live.Preview, error)
	// Invitation returns the content of an invitation that works, or a protocol error. network is charged for a lookup.
	Invitation func(ctx context.Context, token string, network netip.Prefix) (identity.Token, error)
	// JoinRequest returns how a user would join a room.
	JoinRequest func(name string, who identity.Identity, network netip.Prefix) room.JoinRequest
	// WaitingBroadcast returns the broadcast state of an empty room.
	WaitingBroadcast func(name string) room.BroadcastStatus
	// IsBot reports whether a user is a bot. It must not block.
	IsBot func(user string) bool
	// Hues returns users' profile colors. It waits only briefly for the database, and is nil without one.
	Hues func(ctx context.Context, users []string) map[string]*int
	// ServeVisitors authenticates and rate limits the requests of a handler, and encodes its results.
	ServeVisitors func(handle func(context.Context, caller.Viewer, *http.Request) (any, error)) http.Handler
}

// Service serves the room list and pre-join info. It is safe for concurrent use.
type Service struct{ cfg Config }

// New creates a Service.
func New(cfg Config) *Service { return &Service{cfg: cfg} }

// Module returns the methods and the routes for visitors.
func (s *Service) Module() module.Module {
	preJoin := wire.RouteOf[doorQuery, struct{}, roomcatalog.View]("GET /v1/door", policy.Attend, s.preJoin)
	occupied := wire.RouteOf[struct{}, struct{}, lobbyResult]("GET /v1/rooms", policy.Attend, s.occupied)
	return module.Module{
		Topic: "Rooms",
		Methods: []caller.Method{
			caller.ServeInline[roomcatalog.ListResult]("rooms", policy.ListRooms, s.listRooms, wire.LargeResponse),
			caller.Serve[roomcatalog.View]("preview_room", policy.Attend, s.previewRoom),
		},
		Routes: []wire.Route{preJoin, occupied},
		Mount: func(mux *caller.Mux) {
			mux.Handle(preJoin, s.cfg.ServeVisitors(s.preJoin).ServeHTTP)
			mux.Handle(occupied, s.cfg.ServeVisitors(s.occupied).ServeHTTP)
		},
	}
}
