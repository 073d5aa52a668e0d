package signaling

import (
	"net/http"
	"strings"

	"hubbub/api/wire"
	"hubbub/service/media/broadcast"
)

// Headers that web pages of other origins may send and read.
const (
	corsRequestHeaders  = "Authorization, Content-Type, If-Match, Range, Tus-Resumable, Upload-Length, Upload-Metadata, Upload-Offset, X-HTTP-Method-Override"
	corsResponseHeaders = "Accept-Patch, Content-Range, ETag, Link, Location, Retry-After, Tus-Extension, Tus-Max-Size, Tus-Resumable, Tus-Version, Upload-Length, Upload-Metadata, Upload-Offset"
)

// withCORS refuses requests from origins that the settings do not allow, adds the CORS headers for
// the others, and answers preflight requests. It never allows credentials: pages of other origins
// authenticate with a token.
func (s *Server) withCORS(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h, origin := w.Header(), r.Header.Get("Origin")
		if !s.allowsOrigin(r) {
			h.Set("Cache-Control", "no-store")
			wire.WriteError(w, wire.Forbidden("the origin %.128q is not allowed to use this server", origin))
			return
		}
		h.Add("Vary", "Origin")
		if origin != "" {
			h.Set("Access-Control-Allow-Origin", origin)
			h.Set("Access-Control-Expose-Headers", corsResponseHeaders)
		}
		if r.Method == http.MethodOptions {
			h.Set("Access-Control-Allow-Methods", "GET, HEAD, POST, PUT, PATCH, DELETE")
			h.Set("Access-Control-Allow-Headers", corsRequestHeaders)
			h.Set("Access-Control-Max-Age", "86400")
			// tus clients discover the upload limits with OPTIONS, and WHIP clients the ICE servers.
			if (s.files == nil || !strings.HasPrefix(r.URL.Path, FilesPath)) && !broadcast.ServesOptions(r.URL.Path) {
				w.WriteHeader(http.StatusNoContent)
				return
			}
		}
		next.ServeHTTP(w, r)
	})
}
