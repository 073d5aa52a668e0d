// Package home describes the server to its clients, and lets owners change its settings.
package home

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"net/http"
	"strconv"
	"time"

	"hubbub/api/access"
	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/module"
	"hubbub/api/wire"
	"hubbub/internal/edge"
	"hubbub/internal/policy"
	"hubbub/internal/storage"
	"hubbub/service/user/accounts"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/service/user/accounts/accounthttp"
	"hubbub/service/user/accounts/accountwire"
)

// Accounts is the account core, [accounts.Service].
type Accounts interface {
	// Settings returns the server-wide settings. It does not block.
	Settings() accounts.Settings
	// Key is empty until the settings have been read. It does not block.
	Key() accounts.Key
	// AccountOf returns the account of a signed-in caller. It blocks briefly if the device is not cached.
	AccountOf(ctx context.Context, who identity.Identity) accountdb.Account
	// Confirmed returns a continuation that checks an action again with the caller's stored role, and then runs f.
	Confirmed(
		ctx context.Context, c caller.Caller, action policy.Action, f func(context.Context) (any, error),
	) caller.Continuation
	// Publish applies an event on all nodes. It blocks for at most [accounts.PublishTimeout] on other nodes.
	Publish(ctx context.Context, event accounts.Event)
}

// Config configures a Service. Its functions must not block.
type Config struct {
	DB       *storage.DB
	Accounts Accounts
	Mount    accounthttp.MountFunc
	// Fixed has the rules that the operator has set.
	Fixed accounts.Rules
	// Guests allows access without an account or token.
	Guests bool
	// Translation reports whether message translation is enabled.
	Translation bool
	// LinkPreviews reports whether link previews are enabled.
	LinkPreviews bool
	// NoEncryptedRooms reports whether end-to-end encrypted rooms are refused.
	NoEncryptedRooms bool
	// Address is the server's URL.
	Address string
	// Passkeys reports whether a web origin can use passkeys.
	Passkeys func(origin string) bool
	// Provider returns the single sign-on provider, or nil.
	Provider func() *accounts.ProviderInfo
	// Waiting returns the number of accounts that wait for approval.
	Waiting func() int
	// MaxFileSize returns the upload limit in bytes, or 0 if uploads are disabled.
	MaxFileSize func() int64
	// MaxRecordingDuration returns 0 if recording is disabled.
	MaxRecordingDuration func() time.Duration
	Log                  *slog.Logger
}

// Service is safe for concurrent use.
type Service struct {
	cfg   Config
	store *accountdb.Store
}

// New returns a Service.
func New(cfg Config) *Service { return &Service{cfg: cfg, store: accountdb.New(cfg.DB)} }

// Module returns the service's methods and route.
func (s *Service) Module() module.Module {
	routes := []accounthttp.Route{
		accounthttp.Raw[accounthttp.None, accounthttp.None, accounts.Home]("GET /v1/home", policy.Discover, s.home),
	}
	return module.Module{
		Topic: "Accounts",
		Methods: []caller.Method{
			caller.Serve[homeResult]("change_server", policy.SetServerRules, s.changeServer, wire.UsesDatabase),
			caller.Serve[homeResult]("pause_newcomers", policy.ManageAccounts, s.pauseNewcomers, wire.UsesDatabase),
		},
		Notifications: []wire.NotificationSpec{noticeChanged.Spec(), noticeAccount.Spec()},
		Routes:        accounthttp.Specs(routes),
		Mount:         func(mux *caller.Mux) { s.cfg.Mount(mux, routes...) },
		Hooks:         module.Hooks{Request: s.awaitSettings},
	}
}

// awaitSettings reports the outage to make_room on a node that has not read `roomCreation` yet, where the policy would
// refuse it as a precaution.
func (s *Service) awaitSettings(_ caller.Caller, method string, _ json.RawMessage) (succeeded func(any), _ error) {
	if method == "make_room" && len(s.cfg.Accounts.Key()) == 0 {
		return nil, wire.Unavailable("database unavailable")
	}
	return nil, nil
}

// Home returns the server information for a caller. origin is empty for non-browser clients.
func (s *Service) Home(ctx context.Context, who identity.Identity, origin string) *accounts.Home {
	settings := s.cfg.Accounts.Settings()
	info := &accounts.Home{
		Name:               settings.Name,
		Registration:       settings.Registration,
		RoomCreation:       settings.RoomCreation,
		Transcription:      settings.Transcription,
		RoomCreationFixed:  s.cfg.Fixed.RoomCreation != "",
		TranscriptionFixed: s.cfg.Fixed.Transcription != "",
		RetentionDays:      settings.RetentionDays,
		LimitNewcomers:     &settings.Newcomers.Limited,
		PausedAfter:        settings.Newcomers.PausedAfter,
		Lasting:            s.cfg.DB.Persistent(),
		PublicOrigin:       edge.PublicOriginFor(origin, s.cfg.Address),
		Passkeys:           s.cfg.Passkeys(origin),
		Guests:             s.cfg.Guests,
		NoEncryptedRooms:   s.cfg.NoEncryptedRooms,
		Translates:         s.cfg.Translation,
		Previews:           s.cfg.LinkPreviews,
		Provider:           s.cfg.Provider(),
	}
	if maxSize := s.cfg.MaxFileSize(); maxSize > 0 {
		info.Files = &accounts.FileLimits{Most: maxSize, Recording: s.cfg.MaxRecordingDuration().Milliseconds()}
	}
	if who.Device != "" {
		info.Account = new(accountwire.AccountOf(s.cfg.Accounts.AccountOf(ctx, who)))
	}
	if seesWaiting(who) {
		info.WaitingAccounts = s.cfg.Waiting()
	}
	return info
}

// home describes the server without connecting. The `connect` response contains the same object.
func (s *Service) home(ctx context.Context, r *accounthttp.Request) (int, any, error) {
	who, err := r.Caller(ctx)
	if err != nil && !errors.Is(err, accounts.ErrDeviceUnknown) {
		who = identity.Identity{}
	}
	return http.StatusOK, s.Home(ctx, who, r.Origin()), nil
}

const maxRetentionDays = 3650

type serverParams struct {
	// An empty string removes the name.
	Name *string `json:"name,omitempty"`
	// The sign-up policy.
	Registration *string `json:"registration,omitempty" enum:"invite,approve,open,closed"`
	// Who may create persistent rooms.
	RoomCreation *string `json:"roomCreation,omitempty" enum:"members,moderators"`
	// Who may use the speech service: everyone, all but guests, a room's hosts, or nobody.
	Transcription *string `json:"transcription,omitempty" enum:"all,members,hosts,off"`
	// Deletes all messages that are older than this many days, starting immediately: 1 to 3650, or -1 for never.
	// `preview_retention` counts them first.
	RetentionDays *int `json:"retentionDays,omitempty"`
	// Gives guests and accounts of less than a day a lower posting rate.
	LimitNewcomers *bool `json:"limitNewcomers,omitempty"`
}

// Escalation implements [caller.Escalating].
func (in serverParams) Escalation(caller.Caller) policy.Action {
	if in.Name != nil || in.Registration != nil || in.RetentionDays != nil {
		return policy.ManageServer
	}
	return ""
}

type homeResult struct {
	Home *accounts.Home `json:"home"`
}

// changeServer changes the server's settings. Requires the owner role. While the server has no owner, an API key can
// set `roomCreation`, `transcription` and `limitNewcomers`. Changing one that the operator has set is 409.
func (s *Service) changeServer(ctx context.Context, c caller.Caller, in serverParams) (caller.Continuation, error) {
	values := make(map[accountdb.Setting]string)
	if in.Name != nil {
		values[accountdb.ServerName] = *in.Name
		if *in.Name != "" {
			if err := identity.CheckName(*in.Name); err != nil {
				return nil, err
			}
		}
	}
	for setting, value := range map[accountdb.Setting]*string{
		accountdb.Registration:  in.Registration,
		accountdb.RoomCreation:  in.RoomCreation,
		accountdb.Transcription: in.Transcription,
	} {
		if value != nil {
			values[setting] = *value
		}
	}
	if days := in.RetentionDays; days != nil {
		if *days != accountdb.Forever && (*days < 1 || *days > maxRetentionDays) {
			return nil, wire.Invalid("retentionDays is %d, must be 1 to %d, or -1 to delete nothing", *days,
				maxRetentionDays)
		}
		values[accountdb.RetentionDays] = strconv.Itoa(*days)
	}
	if in.LimitNewcomers != nil {
		values[accountdb.LimitNewcomers] = strconv.FormatBool(*in.LimitNewcomers)
	}
	action := cmp.Or(in.Escalation(c), policy.SetServerRules)
	return s.cfg.Accounts.Confirmed(ctx, c, action, func(ctx context.Context) (any, error) {
		owned, err := s.store.HasOwner(ctx)
		if err != nil {
			return nil, err
		}
		if owned {
			if err := c.May(policy.ManageServer, caller.Target{}); err != nil {
				return nil, err
			}
		}
		if err := cmp.Or(
			checkFixed("room-creation", s.cfg.Fixed.RoomCreation, in.RoomCreation),
			checkFixed("transcription", s.cfg.Fixed.Transcription, in.Transcription),
		); err != nil {
			return nil, err
		}
		return s.save(ctx, c, values)
	}), nil
}

type pauseParams struct {
	Paused bool `json:"paused"`
}

// pauseNewcomers pauses or resumes newcomers. During a pause, every new account needs approval, and newcomers cannot
// post, send direct messages or call. They are guests, and accounts that were less than a day old when it began or are
// newer. Requires the moderator or owner role.
func (s *Service) pauseNewcomers(ctx context.Context, c caller.Caller, in pauseParams) (caller.Continuation, error) {
	return s.cfg.Accounts.Confirmed(ctx, c, policy.ManageAccounts, func(ctx context.Context) (any, error) {
		var after int64
		if in.Paused { // a repeated request releases nobody
			after = cmp.Or(
				s.cfg.Accounts.Settings().Newcomers.PausedAfter,
				time.Now().Add(-access.NewcomerAge).UnixMilli(),
			)
		}
		return s.save(ctx, c, map[accountdb.Setting]string{accountdb.PausedAfter: strconv.FormatInt(after, 10)})
	}), nil
}

// save stores settings, and applies them on all nodes.
func (s *Service) save(ctx context.Context, c caller.Caller, values map[accountdb.Setting]string) (any, error) {
	if err := s.store.Set(ctx, values); err != nil {
		return nil, err
	}
	s.cfg.Log.Info("server settings updated", "by", c.User.ID, "settings", values)
	s.cfg.Accounts.Publish(ctx, accounts.Event{Server: true})
	return homeResult{s.Home(ctx, c.Identity, c.Origin)}, nil
}

// checkFixed returns a protocol error if a request differs from what the operator has set with a flag.
func checkFixed(flag, fixed string, wanted *string) error {
	if fixed != "" && wanted != nil && *wanted != fixed {
		return wire.Conflict("the server is started with --%s=%s, which only its operator can change", flag, fixed)
	}
	return nil
}
