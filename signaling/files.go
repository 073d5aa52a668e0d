package signaling

import (
	"context"
	"errors"
	"math"
	"net/http"
	"time"

	"hubbub/api/identity"
	"hubbub/api/userdata"
	"hubbub/api/wire"
	"hubbub/internal/quota"
	"hubbub/service/chat/files"
	"hubbub/service/media/recording"
	"hubbub/service/media/recording/mixdown"
	"hubbub/service/media/transcript"

	"hubbub/internal/storage/blob"
	"hubbub/service/chat/files/filedb"
)

// FilesPath is where [Server.Files] is.
const FilesPath = files.Path

// maxImageQueue limits the images waiting to be resized.
const maxImageQueue = 64

// usageTimeout limits the query for the total size of stored files.
const usageTimeout = 2 * time.Second

// openFiles returns the file store, or nil if uploads are disabled.
func (s *Server) openFiles() *filedb.Store {
	if s.cfg.Files == nil {
		return nil
	}
	return filedb.New(s.ctx, filedb.Config{
		DB: s.cfg.Storage, Blobs: blob.LogOutages(s.cfg.Files, s.log), Limits: s.cfg.FileLimits, Log: s.log,
	}, s.tasks)
}

// serveFiles sets up the file endpoints, if there is a store, and returns the export and deletion hooks for accounts.
func (s *Server) serveFiles(store *filedb.Store, turns *quota.FairQueue) []userdata.Provider {
	if store == nil {
		return nil
	}
	s.files = files.New(files.Config{
		Store: store, Identify: s.identify, MayRead: s.posts.MayRead, Network: s.quotaNetworkOf,
		Mixer: mixdown.NewMixer(), Transcripts: transcript.Reader{DB: s.cfg.Storage},
		ImageQueue: turns, Refused: s.metrics.refusedFiles, Log: s.log,
	})
	measure(s.metrics, "files_limit_bytes", "Storage limit for all files (--files-total).", func() float64 { return float64(store.Limits().Total) })
	measure(s.metrics, "files_bytes", "Total size of stored files. NaN while the database is unavailable.", func() float64 {
		ctx, cancel := context.WithTimeout(s.ctx, usageTimeout)
		defer cancel()
		used, err := store.Used(ctx)
		if err != nil {
			return math.NaN()
		}
		return float64(used)
	})
	return []userdata.Provider{s.exportedFiles(store)}
}

// maxFileSize is the upload size limit, or 0 if uploads are disabled.
func (s *Server) maxFileSize() int64 {
	if s.attached == nil {
		return 0
	}
	return s.attached.Limits().File
}

// longestRecording is 0 where rooms are not recorded.
func (s *Server) longestRecording() time.Duration {
	if s.attached == nil || s.attached.Limits().Room <= 0 {
		return 0
	}
	return recording.MaxLength
}

// Files serves uploads and downloads: see [files.Files].
func (s *Server) Files() http.Handler {
	if s.files != nil {
		return s.files
	}
	return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		wire.WriteError(w, wire.NotFound("this server takes no files"))
	})
}

// identify authenticates an HTTP request by API key, access token, device token or the resume token of a live session.
// An empty token selects the cookie.
func (s *Server) identify(ctx context.Context, r *http.Request, token string) (identity.Identity, error) {
	if key, given, err := s.byAPIKey(r); given {
		return key, err
	}
	if _, err := s.sessions.tokens.ReadResume(token); token != "" && err == nil {
		who, _, err := s.sessions.resume(ctx, token)
		if errors.Is(err, errNodeTimeout) {
			return who, wire.Unavailable("%v: try again", err)
		}
		if err != nil {
			return who, wire.Unauthorized("the session of this resume token has ended")
		}
		return who, s.people.CheckBan(who)
	}
	by := credentials{token: token, network: s.quotaNetworkOf(r), name: "Visitor", named: true}
	if token == "" {
		by.cookie = s.browserInfoOf(r).cookie
	}
	who, given, err := s.sessions.byToken(ctx, by)
	switch {
	case err != nil:
		return who, err
	case !given || who.Guest: // an invitation names no user
		return who, wire.Unauthorized("authentication required: send an API key, a token, or the resume token of your session")
	}
	return who, nil
}
