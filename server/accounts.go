package server

import (
	"context"
	"net/http"
	"net/netip"
	"time"

	"hubbub/api/access"
	"hubbub/api/caller"
	"hubbub/api/endpoint"
	"hubbub/api/grants"
	"hubbub/api/identity"
	"hubbub/api/module"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/service/admin/timeouts"
	"hubbub/service/media/recording"
	"hubbub/service/user/accountcommand"
	"hubbub/service/user/accounts"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/service/user/accounts/accounthooks"
	"hubbub/service/user/accounts/accounthttp"
	"hubbub/service/user/botaccounts"
	"hubbub/service/user/home"
	"hubbub/service/user/members"
	"hubbub/service/user/passkeys"
	"hubbub/service/user/personaldata"
	"hubbub/service/user/profiles"
	"hubbub/service/user/signin"
	"hubbub/service/user/sso"
	"hubbub/service/user/tokenusers"
	"hubbub/service/user/useradmin"
	"hubbub/signaling"
)

// accountArea has what later areas need of accounts. Without a database, only firstOwner is set.
type accountArea struct {
	devices    signaling.Accounts
	index      *members.Index
	hues       func(ctx context.Context, users []string) map[string]*int
	changed    *event[string] // see accountCore
	bans       signaling.Bans
	home       func(ctx context.Context, who identity.Identity, origin string) *accounts.Home
	confirm    func(context.Context, caller.Caller, policy.Action) error
	databaseID func() string
	firstOwner func(context.Context) (link string, err error)
	commands   accountcommand.Runner
}

func newAccounts(
	b *base, users userArea, hooks webhooks, rooms roomArea, signal *signaling.Server,
	chat chatArea, voice voiceArea, pushRoutes []endpoint.Endpoint,
) accountArea {
	if !b.hasDatabase() {
		b.add(withoutAccounts(b.tokens))
		setLevels(b, func() accounts.Settings { return accounts.Settings{Rules: b.cfg.Rules.Or(accounts.Rules{})} })
		return accountArea{firstOwner: func(context.Context) (string, error) { return "", nil }}
	}
	index := members.NewIndex(accountdb.New(b.cfg.Storage))
	core := newAccountCore(b, users, hooks, voice, signal, append(pushRoutes, index.SenderEndpoint()))
	b.sources.account.set(core.service.Standing)
	b.sources.newcomers.set(func() access.Newcomers { return core.service.Settings().Newcomers })
	setLevels(b, core.service.Settings)
	signIn := newSignIn(b, core, users, rooms, signal)
	users.grants.Include(signIn, grants.SignUpLink)
	keys := newPasskeys(b, core, signIn, signal)
	provider := newSSO(b, core, signIn, users, rooms, chat, signal)
	profile := profiles.New(profiles.Config{
		DB:            b.cfg.Storage,
		Accounts:      core.service,
		Passwords:     signIn,
		Grants:        users.grants,
		Mount:         core.router.Mount,
		Watchers:      core.watchers,
		Identify:      index.Identify,
		Acquaintances: chat.conversations.Store().Acquaintances,
		ImageQueue:    chat.imageQueue,
	})
	data := personaldata.New(personaldata.Config{
		DB:              b.cfg.Storage,
		Accounts:        core.service,
		Mount:           core.router.Mount,
		Authority:       core.service,
		Modules:         signal.Modules,
		BeforeDeletion:  provider.HoldIdentities,
		Reauthenticate:  signIn.Reauthenticate,
		AuthenticateKey: signal.Auth().RequireAPIKey,
		Audit:           b.audit.Record,
		Deleted:         core.report.Deleted,
		Log:             b.log,
	})
	info := home.New(home.Config{
		DB:                   b.cfg.Storage,
		Accounts:             core.service,
		Mount:                core.router.Mount,
		Address:              b.cfg.Address,
		Fixed:                b.cfg.Rules,
		Guests:               b.tokens.HaveGuests(),
		Translation:          b.cfg.Translator != nil,
		NoEncryptedRooms:     b.cfg.NoEncryptedRooms,
		LinkPreviews:         !b.cfg.NoPreviews,
		Passkeys:             keys.Available,
		Provider:             provider.Provider,
		Waiting:              core.service.Waiting,
		MaxFileSize:          chat.maxFileSize,
		MaxRecordingDuration: chat.maxRecordingDuration,
		Log:                  b.log,
	})
	b.add(signIn.Module(), keys.Module(), provider.Module(), profile.Module())
	b.add(core.service.Module(), data.Module(), info.Module(), core.router.Module())
	admin, tokenUsers := addUserAdministration(b, core, signIn, users, data, signal)
	b.sources.bans.set(tokenUsers)
	users.access.Changed()
	addRetention(b, core, chat)
	addAuditExport(b, core, signal)
	return accountArea{
		commands:   newAccountCommands(b, data, admin),
		devices:    devices{Service: core.service, Router: core.router},
		index:      index,
		hues:       index.Hues,
		changed:    core.changed,
		bans:       tokenUsers,
		home:       info.Home,
		confirm:    core.service.Confirm,
		databaseID: core.service.DatabaseID,
		firstOwner: admin.FirstOwner,
	}
}

// setLevels gives the access policy the server's settings.
func setLevels(b *base, settings func() accounts.Settings) {
	b.sources.levels[policy.CreationSetting] = func(string) policy.Level {
		return accounts.LevelOf(settings().RoomCreation)
	}
	b.sources.levels[policy.TranscriptionSetting] = func(string) policy.Level {
		return accounts.LevelOf(settings().Transcription)
	}
}

// devices implements [signaling.Accounts].
type devices struct {
	*accounts.Service
	*accounthttp.Router
}

// accountCore has what all account features build on.
type accountCore struct {
	service         *accounts.Service
	router          *accounthttp.Router
	report          *accounthooks.Reporter
	watchers        *profiles.Watchers
	settingsChanged *event[struct{}]
	changed         *event[string] // with the user whose account this node has created, changed or deleted
}

func newAccountCore(
	b *base, users userArea, hooks webhooks, voice voiceArea, signal *signaling.Server,
	pushRoutes []endpoint.Endpoint,
) accountCore {
	changed := new(event[string])
	reporting := accounthooks.Config{DB: b.cfg.Storage, Touched: changed.emit}
	if hooks.Hooks != nil {
		reporting.Hooks = hooks.Hooks
	}
	core := accountCore{
		report: accounthooks.New(reporting), watchers: profiles.NewWatchers(b.ctx, b.tasks), changed: changed,
		settingsChanged: new(event[struct{}]),
	}
	core.service = accounts.New(b.ctx, accounts.Config{
		DB:       b.cfg.Storage,
		Nodes:    b.cfg.Nodes,
		Sessions: signal.Sessions(),
		Address:  b.cfg.Address,
		Fixed:    b.cfg.Rules,
		IsKey:    b.tokens.IsKey,
		Changed:  core.report.Changed,
		Reloaded: func(a accountdb.Account) {
			core.watchers.Publish(a)
			home.AnnounceAccount(b.hub.Of(a.User), a)
		},
		AccessChanged: users.access.Changed,
		SettingsChanged: func(to accounts.Settings, waiting int) {
			home.Announce(b.hub.All(), to, waiting)
			core.settingsChanged.emit(struct{}{})
		},
		WaitingChanged: func(to accounts.Settings, waiting int) { home.AnnounceWaiting(b.hub.All(), to, waiting) },
		Grants:         users.grants,
		Revoked:        voice.remote.Recheck,
		Erasing:        b.back.userErased.emit,
		OnFormerKey:    b.tokens.AcceptInvitationsOf,
		Tasks:          b.tasks,
		Log:            b.log,
	})
	core.router = accounthttp.NewRouter(accounthttp.Config{
		Accounts:      core.service,
		Origins:       signal.Origins,
		Network:       signal.Auth().QuotaNetwork,
		ClientAddress: signal.Auth().ClientAddress,
		Endpoints:     pushRoutes,
		Log:           b.log,
	})
	return core
}

func newSignIn(b *base, core accountCore, users userArea, rooms roomArea, signal *signaling.Server) *signin.Service {
	return signin.New(signin.Config{
		DB:              b.cfg.Storage,
		Accounts:        core.service,
		Mount:           core.router.Mount,
		Audit:           b.audit,
		Managed:         sso.ManagedBy(b.cfg.OIDC),
		Grants:          users.grants,
		PasswordCost:    b.cfg.PasswordCost,
		Guest:           signal.Sessions().Guest,
		IsAddressBanned: func(network netip.Prefix) bool { return b.sources.addressBans.Covers(network, time.Now()) },
		IsAddressTimedOut: func(network netip.Prefix) bool {
			return timeouts.Of(users.records, "", network.String(), time.Now()).Until != 0
		},
		HasRoomBanSince: rooms.catalog.HasBannedSince,
		NoteAddress:     users.directory.NoteAddress,
		Invited: func(ctx context.Context, who identity.User, names []string) error {
			return rooms.editor.Invite(ctx, who, names, "")
		},
		KeepInvitations:    rooms.editor.KeepInvitations,
		WouldAdd:           rooms.catalog.WouldAdd,
		WasRemovedAfter:    rooms.catalog.WasRemovedAfter,
		ExcludesModerators: rooms.catalog.ExcludesModerators,
		IsReplaced:         rooms.catalog.IsReplaced,
		Created:            core.report.Created,
		Changed:            core.report.Changed,
		Refused:            b.metrics.refusedSignIns,
		Log:                b.log,
	})
}

func newPasskeys(b *base, core accountCore, signIn *signin.Service, signal *signaling.Server) *passkeys.Service {
	return passkeys.New(passkeys.Config{
		DB:       b.cfg.Storage,
		Accounts: core.service,
		SignIn:   signIn,
		Mount:    core.router.Mount,
		Address:  b.cfg.Address,
		Origins:  signal.Origins,
		Log:      b.log,
	})
}

func newSSO(
	b *base, core accountCore, signIn *signin.Service, users userArea, rooms roomArea, chat chatArea,
	signal *signaling.Server,
) *sso.Service {
	settings := b.cfg.OIDC
	settings.Roles.Wanted = users.groups.FollowsProvider
	return sso.New(b.ctx, sso.Config{
		OIDC:            settings,
		DB:              b.cfg.Storage,
		Accounts:        core.service,
		SignIn:          signIn,
		Guard:           users.access,
		Mount:           core.router.Mount,
		Address:         b.cfg.Address,
		Guest:           signal.Sessions().Guest,
		Records:         users.records,
		IsModerated:     isModerated(users, rooms, chat),
		SyncGroups:      users.groups.SyncProvider,
		Audit:           b.audit.Record,
		AllowRequestsTo: b.cfg.AllowRequestsTo,
		ImageQueue:      chat.imageQueue,
		Tasks:           b.tasks,
		Log:             b.log,
	})
}

// addUserAdministration adds the services that manage accounts, token users and bots.
func addUserAdministration(
	b *base, core accountCore, signIn *signin.Service, users userArea, data *personaldata.Service,
	signal *signaling.Server,
) (*useradmin.Service, *tokenusers.Service) {
	admin := useradmin.New(useradmin.Config{
		DB:           b.cfg.Storage,
		Grants:       users.grants,
		Accounts:     core.service,
		Address:      b.cfg.Address,
		Origins:      signal.Origins,
		IsSuspended:  signIn.IsSuspended,
		Updated:      core.report.Updated,
		BanAddresses: b.sources.addressBans.Set,
		Log:          b.log,
	})
	tokenUsers := tokenusers.New(b.ctx, tokenusers.Config{
		DB:         b.cfg.Storage,
		Nodes:      b.cfg.Nodes,
		Accounts:   core.service,
		Disconnect: signal.Sessions().DisconnectTokenUser,
		IsModerator: func(ctx context.Context, user string) bool {
			return users.directory.Connected(ctx, user)[user].Moderator
		},
		BanAddresses: b.sources.addressBans.Set,
		BansChanged:  users.access.Changed,
		Erase:        data.Erase,
		Deleted:      core.report.Deleted,
		Tasks:        b.tasks,
		Log:          b.log,
	})
	bots := botaccounts.New(botaccounts.Config{
		DB:           b.cfg.Storage,
		Accounts:     core.service,
		Created:      core.report.Created,
		Deleted:      core.report.Deleted,
		EraseRecords: users.records.EraseUser,
		Log:          b.log,
	})
	b.add(admin.Module(), tokenUsers.Module(), bots.Module())
	return admin, tokenUsers
}

// withoutAccounts answers for the routes of accounts on a server without a database.
func withoutAccounts(tokens *identity.Tokens) module.Module {
	routes := new(caller.Mux)
	routes.Handle(wire.PublicRoute("GET /v1/home"), func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Cache-Control", "no-store")
		wire.WriteJSON(w, http.StatusOK, accounts.Home{Registration: "closed", Guests: tokens.HaveGuests()})
	})
	return module.Module{Mount: func(mux *caller.Mux) { mux.Handle(wire.PublicRoute("/v1/"), routes.ServeHTTP) }}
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
