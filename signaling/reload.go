package signaling

import (
	"slices"

	"hubbub/api/identity"
	"hubbub/service/chat/files/filedb"
	"hubbub/service/integration/webhook"
)

// Changes are the settings that can be reloaded at run time. See Config for each.
type Changes struct {
	// Keys must be empty exactly if the server started without keys.
	Keys       []identity.APIKey
	Audience   []string
	Origins    []string
	RoomLimit  int
	FileLimits filedb.Limits
	// Secrets apply to existing webhook receivers. A receiver that is not listed keeps its secrets.
	Secrets []webhook.Secret
}

// Reload applies new settings. Existing sessions and files are unaffected.
func (s *Server) Reload(to Changes) {
	s.sessions.tokens.Accept(to.Keys, to.Audience)
	origins := slices.Clone(to.Origins)
	s.origins.Store(&origins)
	s.rooms.SetLimit(to.RoomLimit)
	if s.attached != nil {
		s.attached.SetLimits(to.FileLimits)
	}
	s.hooks.SetSecrets(to.Secrets)
}

// allowedOrigins returns the cross-origin allowlist; see origins.Match.
func (s *Server) allowedOrigins() []string { return *s.origins.Load() }
