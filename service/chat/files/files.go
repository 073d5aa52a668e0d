// Package files serves uploads and downloads over HTTP, as described in docs/protocol/files.md.
//
// Clients upload with tus to any node. Every 8 MiB, or whatever arrived before a disconnect, becomes a blob, and the
// database tracks the offset, so an upload can resume on another node. One node then assembles and processes the file
// (finish.go): it sniffs the type, strips metadata from images and makes a thumbnail, and overwrites location data in
// videos and other images. This happens on local disk, because blobs are immutable. A rejected file is deleted.
//
// A file is attached in the transaction that numbers its message, and is then readable by everyone who may read the
// conversation. Deleting the message releases its files in the same transaction, and their blobs are deleted soon
// after. A file's row numbers all its blobs, so a node crash leaks none.
package files

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"net/netip"
	"slices"
	"syscall"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sync/singleflight"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/internal/quota"
	"hubbub/internal/storage"
	"hubbub/internal/storage/blob"
	"hubbub/service/chat/files/filedb"
)

// Path is the URL prefix of files.
const Path = "/v1/files"

// Config configures Files. All fields are required.
type Config struct {
	Store *filedb.Store
	// Source returns the network that a guest's bans and timeouts follow.
	Source func(*http.Request) netip.Prefix
	// Identify authenticates a token or resume token. An empty token means the sign-in cookie.
	Identify func(ctx context.Context, r *http.Request, token string) (identity.Identity, error)
	// MayRead returns an error unless the caller may read a conversation.
	MayRead func(ctx context.Context, c caller.Caller, conversation int64) error
	// Mixer and Transcripts supply the other renditions of a recording.
	Mixer       Mixer
	Transcripts Transcripts
	// Network returns the network whose quota a request counts against.
	Network func(*http.Request) netip.Prefix
	// ImageQueue schedules thumbnail generation.
	ImageQueue *quota.FairQueue
	// Refused counts rejected files by error reason.
	Refused *prometheus.CounterVec
	Log     *slog.Logger
}

// Per-network limits.
const (
	uploadsPerSecond = 5
	uploadBurst      = 200
	// An upload is charged its declared size, in KiB.
	kilobytesPerSecond = 4 << 10
	kilobyteBurst      = 4 << 20
	readsPerSecond     = 200
	readBurst          = 4000
	// Concurrent transfers. A network or user may hold as many as remain free.
	maxConcurrentUploads   = 200
	maxConcurrentDownloads = 2000
)

// Files serves everything below Path. It is safe for concurrent use.
type Files struct {
	cfg         Config
	mux         *caller.Mux
	begins      *quota.NetworkLimiter
	volume      *quota.NetworkLimiter
	reads       *quota.NetworkLimiter
	pixels      *quota.NetworkLimiter // megapixels resized
	receiving   *quota.Pool
	sending     *quota.Pool
	mixdowns    *quota.Pool
	transcripts *quota.Pool
	finishing   singleflight.Group // by file ID
}

// New returns a Files.
func New(cfg Config) *Files {
	f := &Files{
		cfg:         cfg,
		mux:         new(caller.Mux),
		begins:      quota.NewNetworkLimiter(time.Second/uploadsPerSecond, uploadBurst),
		volume:      quota.NewNetworkLimiter(time.Second/kilobytesPerSecond, kilobyteBurst),
		reads:       quota.NewNetworkLimiter(time.Second/readsPerSecond, readBurst),
		pixels:      quota.NewNetworkLimiter(time.Second/megapixelsPerSecond, megapixelBurst),
		receiving:   quota.NewPool(maxConcurrentUploads),
		sending:     quota.NewPool(maxConcurrentDownloads),
		mixdowns:    quota.NewPool(maxMixdowns),
		transcripts: quota.NewPool(maxTranscriptDownloads),
	}
	for _, r := range f.requests() {
		f.mux.Handle(r.Route, f.serve(r.handle))
	}
	f.mux.Handle(wire.PublicRoute("/"), f.serve(func(_ http.ResponseWriter, r *http.Request) error {
		return wire.NotFound("no route for %s %.64q", r.Method, r.URL.Path)
	}))
	return f
}

// request is a route with its handler.
type request struct {
	wire.Route

	handle func(http.ResponseWriter, *http.Request) error
}

type (
	none    = struct{}
	content = []byte
)

func requestOf[Body, Response any](
	pattern string,
	action policy.Action,
	handle func(http.ResponseWriter, *http.Request) error,
) request {
	return request{wire.RouteOf[none, Body, Response](pattern, action, handle), handle}
}

func (f *Files) requests() []request {
	one := Path + "/{id}"
	return []request{
		requestOf[none, none]("POST "+Path, policy.Write, f.begin),
		requestOf[none, none]("POST "+Path+"/access", policy.Read, f.giveAccess),
		requestOf[content, none]("PATCH "+one, policy.Write, f.receive),
		requestOf[none, none]("HEAD "+one, policy.Read, f.describe),
		requestOf[none, none]("DELETE "+one, policy.RemoveOwn, f.remove),
		requestOf[none, content]("GET "+one, policy.Read, f.send),
		requestOf[none, content]("GET "+one+"/preview", policy.Read, f.sendPreview),
		requestOf[none, content]("GET "+one+"/parts/{part}", policy.Read, f.sendPart),
		requestOf[none, content]("GET "+one+"/mix", policy.Read, f.sendMix),
		requestOf[none, transcriptObject]("GET "+one+"/transcript", policy.Read, f.sendTranscript),
		requestOf[none, content]("GET "+one+"/transcript.vtt", policy.Read, f.sendWebVTT),
		requestOf[none, content]("GET "+one+"/transcript.txt", policy.Read, f.sendTranscriptText),
	}
}

// Routes returns the HTTP routes.
func (f *Files) Routes() []wire.Route {
	var all []wire.Route
	for _, r := range f.requests() {
		all = append(all, r.Route)
	}
	return all
}

// ServeHTTP implements http.Handler.
func (f *Files) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Cache-Control", "no-store")
	if r.Method == http.MethodOptions {
		f.serveOptions(w)
		return
	}
	if method := r.Header.Get("X-HTTP-Method-Override"); method != "" && r.Method == http.MethodPost {
		r.Method = method // tus allows this for proxies that block other methods
	}
	f.mux.ServeHTTP(w, r)
}

// serve adapts a handler that returns an error. A failing handler must not have written a response.
func (f *Files) serve(handle func(http.ResponseWriter, *http.Request) error) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		err := f.toProtocolError(handle(w, r))
		if err == nil {
			return
		}
		if _, known := errors.AsType[*wire.Error](err); !known && r.Context().Err() == nil {
			f.cfg.Log.Error("request failed", "path", r.URL.Path, "err", err)
		}
		wire.WriteError(w, err)
	}
}

// toProtocolError maps store errors to protocol errors.
func (f *Files) toProtocolError(err error) error {
	if _, known := errors.AsType[*wire.Error](err); known || err == nil {
		return err
	}
	switch {
	case errors.Is(err, blob.ErrFull), errors.Is(err, syscall.ENOSPC): // the latter from a temporary file
		full := wire.StorageFull.Error("the server's file storage is full")
		full.Data.ServerFull = true
		return full
	case errors.Is(err, blob.ErrUnavailable): // the store logs its outages
		return wire.Unavailable("file storage unavailable")
	case errors.Is(err, storage.ErrUnavailable):
		return wire.Unavailable("database unavailable")
	case errors.Is(err, filedb.ErrNotFound), errors.Is(err, blob.ErrNotFound):
		return errNoFile
	case errors.Is(err, filedb.ErrOffset):
		return wire.Conflict("%s", filedb.ErrOffset)
	case errors.Is(err, filedb.ErrParts):
		return wire.Invalid("%s: restart the upload", filedb.ErrParts)
	case errors.Is(err, filedb.ErrQuota):
		return wire.StorageFull.Error("file quota exceeded: delete some files")
	case errors.Is(err, filedb.ErrTooManyUnattached):
		return wire.StorageFull.Error("%s: send or delete some", filedb.ErrTooManyUnattached)
	}
	return err
}

// count counts a rejected file and returns err.
func (f *Files) count(err error) error {
	if refused, ok := errors.AsType[*wire.Error](f.toProtocolError(err)); ok {
		f.cfg.Refused.WithLabelValues(refused.Data.Reason).Inc()
	}
	return err
}

var errNoFile = wire.NotFound("file not found")

// tokenOf returns the request's bearer token, or "".
func tokenOf(r *http.Request) string {
	token, _ := wire.Bearer(r)
	return token
}

// caller authenticates a mutating request, by bearer token or sign-in cookie only.
func (f *Files) caller(r *http.Request) (caller.Caller, error) {
	who, err := f.cfg.Identify(r.Context(), r, tokenOf(r))
	if err != nil {
		return caller.Caller{}, err
	}
	return f.callerFrom(r, who), f.admit(r, who)
}

func (f *Files) admit(r *http.Request, who identity.Identity) error {
	return caller.Admit(r, f.callerFrom(r, who).Viewer(), caller.Target{})
}

func (f *Files) callerFrom(r *http.Request, who identity.Identity) caller.Caller {
	c := caller.Caller{Identity: who, Received: time.Now(), QuotaKey: quota.Key{User: who.User.ID}}
	if !who.Key { // API keys are exempt from per-address quotas
		c.QuotaKey.Network, c.Network = f.cfg.Network(r), f.cfg.Source(r)
	}
	return c
}

// readers returns the identities of a read request: two if the browser's two cookies belong to different users.
func (f *Files) readers(r *http.Request) (all []caller.Caller, err error) {
	tokens := []string{tokenOf(r)}
	if tokens[0] == "" {
		if cookie, missing := r.Cookie(cookieName); missing == nil && cookie.Value != "" {
			tokens = []string{cookie.Value, ""}
		}
	}
	for _, token := range tokens {
		who, refused := f.cfg.Identify(r.Context(), r, token)
		if refused == nil {
			refused = f.admit(r, who)
		}
		if refused != nil {
			err = refused
			continue
		}
		if c := f.callerFrom(
			r, who,
		); !slices.ContainsFunc(all, func(other caller.Caller) bool { return other.User.ID == c.User.ID }) {
			all = append(all, c)
		}
	}
	if len(all) > 0 {
		return all, nil
	}
	return nil, err
}

// cookieName is the cookie that authorizes downloads.
const cookieName = "hubbub_files"

// giveAccess stores the request's token in a cookie, so that the browser can download files.
func (f *Files) giveAccess(w http.ResponseWriter, r *http.Request) error {
	if _, err := f.caller(r); err != nil {
		return err
	}
	cookie := &http.Cookie{Name: cookieName, Value: tokenOf(r), Path: Path} //nolint:gosec // SetCookie has the rest
	if cookie.Value == "" {
		cookie.MaxAge = -1 // the sign-in cookie suffices
	}
	wire.SetCookie(w, r, cookie)
	wire.WriteJSON(w, http.StatusOK, struct{}{})
	return nil
}
