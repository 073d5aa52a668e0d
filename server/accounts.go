package server

import (
	"context"
	"net/http"
	"time"

	"hubbub/api/endpoint"
	"hubbub/api/identity"
	"hubbub/api/module"
	"hubbub/api/wire"
	"hubbub/service/media/recording"
	"hubbub/service/user/accounts"
	"hubbub/signaling"
)

// accountArea has what later areas need of accounts. Without a database, only firstOwner is set.
type accountArea struct {
	devices      signaling.Accounts
	bans         signaling.Bans
	home         func(ctx context.Context, who identity.Identity, origin string) *accounts.Home
	requireOwner func(context.Context, identity.Identity) error
	firstOwner   func(context.Context) (link string, err error)
}

func newAccounts(
	b *base, users userArea, hooks webhooks, rooms roomArea, signal *signaling.Server,
	chat chatArea, voice voiceArea, pushRoutes []endpoint.Endpoint, media mediaArea,
) accountArea {
	if !b.hasDatabase() {
		b.add(withoutAccounts(b.tokens))
		return accountArea{firstOwner: func(context.Context) (string, error) { return "", nil }}
	}
	provider := b.cfg.OIDC
	provider.Roles.Wanted = users.groups.FollowsProvider
	auth, sessions := signal.Auth(), signal.Sessions()
	service := accounts.New(b.ctx, accounts.Config{
		DB:                   b.cfg.Storage,
		Nodes:                b.cfg.Nodes,
		Sessions:             sessions,
		Disconnect:           sessions.DisconnectTokenUser,
		Address:              b.cfg.Address,
		Origins:              signal.Origins,
		Guests:               b.tokens.HaveGuests(),
		Translation:          b.cfg.Translator != nil,
		LinkPreviews:         !b.cfg.NoPreviews,
		MaxFileSize:          chat.maxFileSize,
		MaxRecordingDuration: chat.maxRecordingDuration,
		ImageQueue:           chat.imageQueue,
		Network:              auth.QuotaNetwork,
		ClientAddress:        auth.ClientAddress,
		AuthenticateKey:      auth.RequireAPIKey,
		OnFormerKey:          b.tokens.AcceptInvitationsOf,
		Invited:              rooms.catalog.Invite,
		PasswordCost:         b.cfg.PasswordCost,
		OIDC:                 provider,
		SyncGroups:           users.groups.SyncProvider,
		AllowRequestsTo:      b.cfg.AllowRequestsTo,
		UserData:             userData(users, rooms, chat, voice, media),
		Endpoints:            pushRoutes,
		Audit:                b.audit,
		Hooks:                hooks.Hooks,
		Refused:              b.metrics.refusedSignIns,
		Tasks:                b.tasks,
		Log:                  b.log,
	})
	b.add(
		module.Module{
			Topic:         "Accounts",
			Methods:       service.Methods(),
			Notifications: accounts.Notifications(),
			Routes:        service.Routes(),
			Mount:         func(mux *http.ServeMux) { mux.Handle("/v1/", service) },
		},
		module.Module{Topic: "Administration", Methods: service.TokenUserMethods()},
		module.Module{Topic: "Bots", Methods: service.BotMethods()},
	)
	return accountArea{
		devices:      service,
		bans:         service,
		home:         service.Home,
		requireOwner: service.RequireOwner,
		firstOwner:   service.FirstOwner,
	}
}

// withoutAccounts answers for the routes of accounts on a server without a database.
func withoutAccounts(tokens *identity.Tokens) module.Module {
	routes := http.NewServeMux()
	routes.HandleFunc("GET /v1/home", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Cache-Control", "no-store")
		wire.WriteJSON(w, http.StatusOK, accounts.Home{Registration: "closed", Guests: tokens.HaveGuests()})
	})
	return module.Module{Mount: func(mux *http.ServeMux) { mux.Handle("/v1/", routes) }}
}

// maxFileSize is the upload size limit, or 0 if uploads are disabled.
func (chat chatArea) maxFileSize() int64 {
	if chat.files == nil {
		return 0
	}
	return chat.files.Limits().File
}

// maxRecordingDuration is 0 where rooms are not recorded.
func (chat chatArea) maxRecordingDuration() time.Duration {
	if chat.files == nil || chat.files.Limits().Room <= 0 {
		return 0
	}
	return recording.MaxLength
}
