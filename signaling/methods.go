package signaling

import (
	"context"

	"hubbub/api/caller"
	"hubbub/api/module"
	"hubbub/api/objects"
	"hubbub/api/wire"
	"hubbub/internal/policy"
)

// ownModules returns the methods and routes that this package serves itself.
func (s *Server) ownModules() []module.Module {
	connecting := serve[struct{}]("connect", policy.Discover, connect, wire.BeforeConnect, wire.NeedsConnection)
	connecting.Result = s.features.Greeter.ResultType()
	// Each method has its own action.
	call := wire.RouteOf[struct{}, rpcRequest, rpcAnswer]("POST "+rpcPath, policy.Discover, s.serveRPC)
	return []module.Module{{
		Topic: "Connecting",
		Methods: []caller.Method{
			connecting,
			serve[renewResult]("renew", policy.Attend, renew, wire.NeedsConnection),
			serve[pingResult]("ping", policy.Attend, ping),
		},
		Notifications: []wire.NotificationSpec{noticeReconnect.Spec()},
		Routes: []wire.Route{
			call,
			wire.RouteOf[struct{}, struct{}, []byte]("GET /v1/openrpc.json", policy.Discover, specHandler),
			wire.RouteOf[struct{}, struct{}, []byte]("GET /v1/openapi.json", policy.Discover, specHandler),
		},
		Mount: func(mux *caller.Mux) { mux.Handle(call, s.serveRPC) },
	}, {
		Topic: "Rooms",
		Methods: []caller.Method{
			serve[objects.JoinResult]("join", policy.Attend, join, wire.LargeResponse, wire.NeedsConnection),
			serve[struct{}]("leave", policy.Attend, leave, wire.NeedsConnection),
			serve[participantResult]("update", policy.Attend, update, wire.NeedsConnection),
			serve[struct{}]("rotate_keys", policy.Attend, rotateKeys, wire.NeedsConnection),
			caller.Serve[acceptInvitationResult](
				"accept_invitation", policy.Attend, s.auth.acceptInvitation, wire.UsesDatabase),
		},
		Notifications: append(objects.Notifications(), noticeVoiceMoved.Spec()),
	}, {
		Topic: "Media",
		Methods: []caller.Method{
			serve[negotiateResult]("negotiate", policy.Attend, negotiate, wire.NeedsConnection),
			serve[struct{}]("set_mix", policy.Attend, setMix, wire.NeedsConnection),
			serve[struct{}]("watch", policy.Attend, watch, wire.NeedsConnection),
			serve[iceServersResult](
				"ice_servers",
				policy.Discover,
				iceServersAgain,
				wire.BeforeConnect,
				wire.NeedsConnection,
			),
		},
	}}
}

// serve declares a method of this package, whose handler gets the session. R is the type of the result.
func serve[R, P any](
	name string, action policy.Action, f func(context.Context, *request, P) (any, error), flags ...wire.Flags,
) caller.Method {
	m := caller.ServeInline[R](name, action, func(ctx context.Context, r caller.Request, in P) (any, error) {
		return f(ctx, r.Responder.(*request), in)
	}, flags...)
	m.Function = wire.NameOf(f)
	return m
}
