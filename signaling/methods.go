package signaling

import (
	"context"
	"encoding/json"
	"slices"

	"hubbub/api/caller"
	"hubbub/api/objects"
	"hubbub/api/wire"
	"hubbub/service/chat/conversation"
	"hubbub/service/chat/files"
	"hubbub/service/chat/push"
	"hubbub/service/chat/whisper"
	"hubbub/service/integration/bots"
	"hubbub/service/media/caption"
	"hubbub/service/media/phone"
	"hubbub/service/user/accounts"
	"hubbub/service/user/groups"
	"hubbub/service/voice/call"
	"hubbub/service/voice/moves"
	"hubbub/service/voice/remotecontrol"
	"hubbub/service/voice/roomcatalog"
	"hubbub/service/voice/soundboard"
	"hubbub/service/voice/voicewhisper"
)

// Topic is a section of the protocol reference.
type Topic struct {
	Title         string
	Methods       []method
	Notifications []wire.NotificationSpec // notifications from the server
	Routes        []wire.Route            // HTTP endpoints
}

// Protocol returns all methods, notifications and routes. A server serves those that its
// configuration allows.
func Protocol() []Topic { return new(Server).topics(true, true) }

// topics is the one table of services. Listing a service's methods does not call it, so it may be nil.
func (s *Server) topics(database, translator bool) []Topic {
	when := func(enabled bool, methods ...[]caller.Method) []method {
		if !enabled {
			return nil
		}
		return adapt(slices.Concat(methods...))
	}
	return []Topic{
		{"Connecting", connectingMethods(), []wire.NotificationSpec{noticeReconnect.Spec()}, connectingRoutes()},
		{"Rooms", append(roomMethods(), adapt(s.moves.Methods())...), append(objects.Notifications(), moves.Notifications()...), roomRoutes()},
		{"Media", append(mediaMethods(), adapt(s.echoes.Methods())...), nil, nil},
		{"Whispers and calls", talkMethods(), append(whisper.Notifications(), call.Notifications()...), nil},
		{"Voice whispers", adapt(s.voiceWhispers.Methods()), voicewhisper.Notifications(), nil},
		{"Accounts", when(database, s.people.Methods()), accounts.Notifications(), s.people.Routes()},
		{"Administration", when(database, s.admin.Methods(), s.people.TokenUserMethods()), nil, nil},
		{"Bots", when(database, s.people.BotMethods(), s.bots.Methods()), bots.Notifications(), nil},
		{"Persistent rooms", adapt(s.catalog.Methods()), roomcatalog.Notifications(), nil},
		{"Conversations", when(database, s.posts.Methods()), conversation.Notifications(), nil},
		{"Timeouts, blocks and status", when(database, s.timeouts.Methods(), s.privacy.Methods()), []wire.NotificationSpec{noticeUserState.Spec()}, nil},
		{"Groups", when(database, s.groups.Methods()), groups.Notifications(), nil},
		{"Remote control", when(database, s.remote.Methods()), remotecontrol.Notifications(), s.remote.Routes()},
		{"Files", nil, nil, (*files.Files)(nil).Routes()},
		{"Soundboard", adapt(s.sounds.Methods()), soundboard.Notifications(), nil},
		{"Recordings", adapt(s.recordings.Methods()), nil, nil},
		{"Captions", adapt(s.captions.Methods()), caption.Notifications(), nil},
		{"Broadcast", adapt(s.broadcasts.Methods()), nil, s.broadcasts.Routes()},
		{"Phone calls", adapt(s.phone.Methods()), phone.Notifications(), nil},
		{"Push notifications", when(database, s.notices.Methods()), push.Notifications(), push.Routes()},
		{"Translation", when(translator, s.cfg.Translator.Methods()), nil, nil},
	}
}

func connectingMethods() []method {
	return []method{
		serve[connectResult]("connect", connect, wire.BeforeConnect, wire.NeedsConnection),
		serve[renewResult]("renew", renew, wire.NeedsConnection),
		serve[pingResult]("ping", ping),
		serve[usersResult]("users", users, wire.LargeResponse),
	}
}

func roomMethods() []method {
	return []method{
		serve[objects.JoinResult]("join", join, wire.LargeResponse, wire.NeedsConnection),
		serve[struct{}]("leave", leave, wire.NeedsConnection),
		serve[participantResult]("update", update, wire.NeedsConnection),
		serve[objects.ChatResult]("chat", chat),
		serve[objects.HistoryResult]("history", history, wire.LargeResponse, wire.NeedsConnection),
		serve[struct{}]("moderate", moderate),
		serve[struct{}]("mute_everyone", muteEveryone),
		serve[struct{}]("lock", lock),
		serve[struct{}]("allow_inviting", allowInviting),
		serve[struct{}]("set_quality", setQuality, wire.NeedsConnection),
		serve[struct{}]("rotate_keys", rotateKeys, wire.NeedsConnection),
		serve[struct{}]("close_room", closeRoom),
		serve[objects.Interior]("inspect_room", inspectRoom, wire.LargeResponse),
		serve[inviteResult]("invite", invite),
		serve[roomcatalog.ListResult]("rooms", listRooms, wire.LargeResponse),
	}
}

func mediaMethods() []method {
	return []method{
		serve[negotiateResult]("negotiate", negotiate, wire.NeedsConnection),
		serve[struct{}]("set_mix", setMix, wire.NeedsConnection),
		serve[iceServersResult]("ice_servers", iceServersAgain, wire.BeforeConnect, wire.NeedsConnection),
	}
}

func talkMethods() []method {
	return []method{
		serve[whisper.Result]("whisper", sendWhisper),
		serve[struct{}]("ack", ack, wire.NeedsConnection),
		serve[call.Result]("call", callUser, wire.NeedsConnection),
		serve[call.Result]("answer", answerCall, wire.NeedsConnection),
		serve[call.Result]("hangup", hangUp, wire.NeedsConnection),
	}
}

func connectingRoutes() []wire.Route {
	return []wire.Route{
		wire.RouteOf[struct{}, rpcRequest, rpcAnswer]("POST "+rpcPath, (*Server)(nil).RPC),
		wire.RouteOf[struct{}, struct{}, []byte]("GET /v1/openrpc.json", specHandler),
		wire.RouteOf[struct{}, struct{}, []byte]("GET /v1/openapi.json", specHandler),
	}
}

func roomRoutes() []wire.Route {
	s := (*Server)(nil)
	return []wire.Route{
		wire.RouteOf[doorQuery, struct{}, roomcatalog.View]("GET /v1/door", s.PreJoin),
		wire.RouteOf[struct{}, struct{}, lobbyResult]("GET /v1/rooms", s.Lobby),
	}
}

// method is a protocol method and its handler.
type method struct {
	wire.Method

	run handler
}

// handler handles one request. Its result is the response, unless it has called reply.
type handler func(ctx context.Context, c *request, params json.RawMessage) (result any, err error)

// serve declares a method that a function of this package serves. R is the type of the result.
func serve[R, P any](name string, f func(context.Context, *request, P) (any, error), flags ...wire.Flags) method {
	read := wire.ReaderOf[P]()
	return method{wire.Declare[R, P](name, f, flags...), func(ctx context.Context, c *request, params json.RawMessage) (any, error) {
		in, err := read(params)
		if err != nil {
			return nil, err
		}
		return f(ctx, c, in)
	}}
}

// adapt wraps a service's methods. Each begins immediately and continues in the background.
func adapt(methods []caller.Method) []method {
	all := make([]method, len(methods))
	for i, m := range methods {
		call := (*request).inBackground
		if m.Flags.Has(wire.UsesDatabase) {
			call = (*request).withDatabase
		}
		all[i] = method{m.Method, func(ctx context.Context, c *request, params json.RawMessage) (any, error) {
			return call(c, ctx, func(ctx context.Context) (caller.Continuation, error) { return m.Begin(ctx, c.caller(), params) })
		}}
	}
	return all
}

// add registers methods.
func (s *Server) add(methods ...method) {
	for _, m := range methods {
		s.methods[m.Name] = m
	}
}
