package signaling

import (
	"context"
	"net/http"

	"hubbub/api/caller"
	"hubbub/api/module"
	"hubbub/api/objects"
	"hubbub/api/wire"
)

// ownModules returns the methods and routes that this package serves itself.
func (s *Server) ownModules() []module.Module {
	connecting := serve[struct{}]("connect", connect, wire.BeforeConnect, wire.NeedsConnection)
	connecting.Result = s.features.Greeter.ResultType()
	return []module.Module{{
		Topic: "Connecting",
		Methods: []caller.Method{
			connecting,
			serve[renewResult]("renew", renew, wire.NeedsConnection),
			serve[pingResult]("ping", ping),
		},
		Notifications: []wire.NotificationSpec{noticeReconnect.Spec()},
		Routes: []wire.Route{
			wire.RouteOf[struct{}, rpcRequest, rpcAnswer]("POST "+rpcPath, s.serveRPC),
			wire.RouteOf[struct{}, struct{}, []byte]("GET /v1/openrpc.json", specHandler),
			wire.RouteOf[struct{}, struct{}, []byte]("GET /v1/openapi.json", specHandler),
		},
		Mount: func(mux *http.ServeMux) { mux.HandleFunc("POST "+rpcPath, s.serveRPC) },
	}, {
		Topic: "Rooms",
		Methods: []caller.Method{
			serve[objects.JoinResult]("join", join, wire.LargeResponse, wire.NeedsConnection),
			serve[struct{}]("leave", leave, wire.NeedsConnection),
			serve[participantResult]("update", update, wire.NeedsConnection),
			serve[struct{}]("rotate_keys", rotateKeys, wire.NeedsConnection),
		},
		Notifications: objects.Notifications(),
	}, {
		Topic: "Media",
		Methods: []caller.Method{
			serve[negotiateResult]("negotiate", negotiate, wire.NeedsConnection),
			serve[struct{}]("set_mix", setMix, wire.NeedsConnection),
			serve[struct{}]("watch", watch, wire.NeedsConnection),
			serve[iceServersResult]("ice_servers", iceServersAgain, wire.BeforeConnect, wire.NeedsConnection),
		},
	}}
}

// serve declares a method of this package, whose handler gets the session. R is the type of the result.
func serve[R, P any](
	name string, f func(context.Context, *request, P) (any, error), flags ...wire.Flags,
) caller.Method {
	m := caller.ServeInline[R](name, func(ctx context.Context, r caller.Request, in P) (any, error) {
		return f(ctx, r.Responder.(*request), in)
	}, flags...)
	m.Function = wire.NameOf(f)
	return m
}
