// Package auditexport streams the audit log as CSV or JSON lines.
package auditexport

import (
	"context"
	"log/slog"
	"net/http"
	"slices"
	"time"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/module"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/internal/quota"
	"hubbub/service/admin/audit/auditdb"
	"hubbub/service/user/accounts/accounthttp"
)

const (
	maxExports    = 16 // concurrent
	exportTimeout = 30 * time.Minute
	// stallTimeout is how long a client may take to read 32 KiB.
	stallTimeout = 10 * time.Second
)

// Config configures a Service.
type Config struct {
	List ListFunc
	// Audit records an event. It must not block.
	Audit func(auditdb.Event)
	Mount accounthttp.MountFunc
	// AuthenticateKey returns a request's API key, or a protocol error.
	AuthenticateKey func(*http.Request) (identity.Identity, error)
	Log             *slog.Logger
}

// Service is safe for concurrent use.
type Service struct {
	cfg     Config
	exports *quota.Pool
}

// New returns a Service.
func New(cfg Config) *Service { return &Service{cfg: cfg, exports: quota.NewPool(maxExports)} }

// Module returns the service's route.
func (s *Service) Module() module.Module {
	routes := []accounthttp.Route{
		accounthttp.Raw[Request, accounthttp.None, accounthttp.Binary](
			"GET /v1/audit-log/export", policy.InspectServer, s.export),
	}
	return module.Module{
		Topic:  "Administration",
		Routes: accounthttp.Specs(routes),
		Mount:  func(mux *caller.Mux) { s.cfg.Mount(mux, routes...) },
	}
}

// export downloads the entries of the audit log that match all filters, newest first. Requires the owner role or an
// API key.
func (s *Service) export(ctx context.Context, r *accounthttp.Request) (int, any, error) {
	who, err := r.CallerOrKey(ctx, s.cfg.AuthenticateKey)
	if err != nil {
		return 0, nil, err
	}
	for name := range r.URL.Query() { // ignoring a misspelled filter would export too much
		if !slices.Contains([]string{"format", "action", "user", "room", "since", "until"}, name) {
			return 0, nil, wire.Invalid("unknown parameter %.20q: use format, action, user, room, since or until", name)
		}
	}
	get := r.URL.Query().Get
	filter, format, err := Request{
		Format: get("format"), Action: get("action"), User: get("user"), Room: get("room"),
		Since: get("since"), Until: get("until"),
	}.Parse()
	if err != nil {
		return 0, nil, err
	}
	if !s.exports.Acquire(r.QuotaKey, 1) {
		return 0, nil, wire.RateLimited(time.Second)
	}
	defer s.exports.Release(r.QuotaKey, 1)
	// An outage gets its error before the response begins.
	if _, err := s.cfg.List(ctx, auditdb.Query{Limit: 1}); err != nil {
		return 0, nil, err
	}
	contentType := "application/x-ndjson"
	if format == CSV {
		contentType = "text/csv; charset=utf-8"
	}
	h := r.Writer.Header()
	h.Set("Content-Type", contentType)
	h.Set("Content-Disposition",
		`attachment; filename="hubbub-audit-log-`+time.Now().UTC().Format(time.DateOnly)+"."+format+`"`)
	if r.Method == http.MethodHead {
		return 0, nil, nil
	}
	defer s.cfg.Audit(auditdb.Event{
		Class: auditdb.Admin, Action: "server.audit_exported", Actor: who.User.ID, Address: r.Address,
		Details: Details(filter, format),
	})
	s.stream(r, filter, format) //nolint:contextcheck // not bound by the timeout of ordinary requests
	return 0, nil, nil
}

func (s *Service) stream(r *accounthttp.Request, filter auditdb.Query, format string) {
	ctx, cancel := context.WithTimeout(r.Context(), exportTimeout)
	defer cancel()
	to := wire.DeadlineWriter{ResponseWriter: r.Writer, Timeout: stallTimeout}
	defer to.Done()
	if err := Write(ctx, to, s.cfg.List, filter, format); err != nil {
		s.cfg.Log.Warn("audit log export aborted", "err", err)
		panic(http.ErrAbortHandler) // so that the client sees the download as truncated
	}
}
