package settings

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"hubbub/internal/edge"
	"hubbub/internal/redact"
	"hubbub/internal/storage/blob"
	"hubbub/service/integration/webhook"
)

const (
	// maxMediaWorkers is far above any realistic CPU count.
	maxMediaWorkers = 1024
	// maxVideoSlots is more video tiles than fit on a screen.
	maxVideoSlots = 64
	// maxParticipants is more than any node can serve.
	maxParticipants = 1_000_000
	// minQuality and maxQuality match the limits of package room, in kbit/s.
	minQuality, maxQuality = 16, 256
	// maxRoom keeps a room's state within one inter-node frame (link.MaxFrame), even with long names and attributes.
	maxRoom = 20_000
)

// Error reports an invalid setting.
type Error struct {
	Setting string // flag name
	Problem string
}

func (e *Error) Error() string {
	name := "--" + e.Setting
	if alias := aliasOf(e.Setting); alias != "" {
		name += " (or --" + alias + ")"
	}
	return name + ": " + redact.Credentials(e.Problem) // a URL may have been given to any setting
}

// Check validates ranges and combinations of settings. Errors are of type *[Error]. The caller supplies
// checkRedisURL, which keeps the Redis client out of this package.
func (s *Server) Check(checkRedisURL func(string) error) error {
	for _, check := range []struct {
		setting  string
		validate func() error
	}{
		{"domain", s.checkDomain},
		{"tls-cert", s.checkCertificate},
		{"acme-binding", s.checkBinding},
		{"turn-listen", func() error { return checkOptionalAddress(s.TURNListen) }},
		{"redirect-listen", func() error { return checkOptionalAddress(s.RedirectListen) }},
		{"listen", s.checkListen},
		{"admin-listen", s.checkAdminListen},
		{"media-port", func() error { return checkRange(s.MediaPort, 65535-max(s.MediaWorkers-1, 0)) }},
		{"media-ip", s.checkMediaIP},
		{"media-workers", func() error { return checkRange(s.MediaWorkers, maxMediaWorkers) }},
		{"video-slots", func() error { return checkRange(s.VideoSlots, maxVideoSlots) }},
		{"merge-audio-above", func() error { return checkRange(s.MergeAudioAbove, maxParticipants) }},
		{"mix-above", func() error { return checkRange(s.MixAbove, maxParticipants) }},
		{"room-limit", s.checkRoomLimit},
		{"room-quality", s.checkRoomQuality},
		{"node", s.checkNode},
		{"redis", func() error { return s.checkRedis(checkRedisURL) }},
		{"cluster-join", s.checkClusterJoin},
		{"cluster-listen", s.checkClusterListen},
		{"database", func() error { return CheckDatabase(s.Database) }},
		{"data", s.checkSharing},
		{"files", s.checkFiles},
		{"backups", s.checkBackups},
		{"backup-interval", s.Backups.checkInterval},
		{"backup-time", s.Backups.checkTime},
		{"backup-keep", func() error { return checkPositive(s.Backups.Keep > 0) }},
		{"api-key", s.checkAPIKeys},
		{"room-creation", func() error { return checkOptionalChoice(s.RoomCreation, "members", "moderators") }},
		{"transcription", func() error { return checkOptionalChoice(s.Transcribers, "all", "members", "hosts", "off") }},
		{"translate-url", s.checkTranslator},
		{"transcribe-url", s.checkTranscribeURL},
		{"transcribe-language", s.checkTranscribeLanguage},
		{"transcribe-concurrency", s.checkTranscribeConcurrency},
		{"transcribe-quota", func() error { return checkTranscribeQuota(s.TranscribeQuota) }},
		{"transcribe-user-quota", func() error { return checkTranscribeQuota(s.TranscribeUserQuota) }},
		{"oidc-issuer", s.checkProvider},
		{"oidc-revalidate", func() error { return checkLifetime(s.OIDC.Revalidate) }},
		{"oidc-max-age", func() error { return checkLifetime(s.OIDC.MaxAge) }},
		{"webhook", func() error { _, err := webhook.AssignSecrets(s.Webhook, s.WebhookSecret); return err }},
		{"sip-trunk", s.checkSIPTrunk},
		{"sip-auth-user", s.SIP.checkAuthUser},
		{"sip-no-register", s.SIP.checkNoRegister},
		{"sip-listen", func() error { return checkOptionalAddress(s.SIP.Listen) }},
		{"sip-tls-listen", s.checkSIPTLS},
		{"sip-allow", s.SIP.checkAllow},
		{"sip-domain", s.SIP.checkDomain},
		{"sip-caller-id", s.SIP.checkCallerID},
		{"sip-dial-prefix", s.SIP.checkDialPrefixes},
		{"sip-max-calls", func() error { return checkPositive(s.SIP.MaxCalls > 0) }},
		{"sip-max-outgoing", func() error { return checkPositive(s.SIP.MaxOutgoing > 0) }},
		{"turn-lifetime", func() error { return checkPositive(s.TURNLifetime > 0) }},
		{"grace", func() error { return checkPositive(s.Grace > 0) }},
		{"drain-timeout", func() error { return checkPositive(s.DrainTimeout > 0) }},
	} {
		if err := check.validate(); err != nil {
			return &Error{check.setting, err.Error()}
		}
	}
	return nil
}

func (s *Server) checkListen() error {
	if err := checkAddress(s.Listen); err != nil {
		return err
	}
	if !edge.IsLoopback(s.Listen) && !s.Public() && len(s.APIKey) == 0 && !s.AllowGuests {
		return fmt.Errorf(
			"%s is reachable from other machines and has no authentication: set --domain for HTTPS, or --public-url "+
				"behind a reverse proxy. For your own backend's tokens set --api-key, or to admit anyone --allow-guests",
			s.Listen,
		)
	}
	return nil
}

func checkOptionalChoice(value string, choices ...string) error {
	if value != "" && !slices.Contains(choices, value) {
		return fmt.Errorf("expected one of %s but got %q", strings.Join(choices, ", "), value)
	}
	return nil
}

func (s *Server) checkTranslator() error {
	if u, err := url.Parse(s.TranslateURL); err != nil ||
		s.TranslateURL != "" && (u.Host == "" || u.Scheme != "http" && u.Scheme != "https") {
		return fmt.Errorf("expected an address such as http://127.0.0.1:5000 but got %q",
			redact.Malformed(s.TranslateURL))
	}
	return nil
}

func (s *Server) checkProvider() error {
	if s.OIDC.Issuer != "" && s.ClusterListen != "" && s.Database == "" {
		return errors.New("needs --database: a cluster without one has no accounts")
	}
	return s.OIDC.check()
}

func (s *Server) checkMediaIP() error {
	for _, ip := range s.GivenMediaIPs() {
		if ip.IsUnspecified() || ip.IsMulticast() || ip.Zone() != "" {
			return fmt.Errorf("%s is not a usable unicast address", ip)
		}
	}
	return nil
}

func (s *Server) checkRoomLimit() error {
	if s.RoomLimit < 1 || s.RoomLimit > maxRoom {
		return fmt.Errorf("expected 1 to %d but got %d", maxRoom, s.RoomLimit)
	}
	return nil
}

func (s *Server) checkRoomQuality() error {
	if s.RoomQuality != 0 && (s.RoomQuality < minQuality || s.RoomQuality > maxQuality) {
		return fmt.Errorf("expected %d to %d but got %d", minQuality, maxQuality, s.RoomQuality)
	}
	return nil
}

func (s *Server) checkNode() error {
	if len(s.Node) > 128 || strings.ContainsFunc(s.Node, func(r rune) bool { return r <= ' ' || r == utf8.RuneError }) {
		return fmt.Errorf("invalid name %q: at most 128 bytes and no spaces", s.Node)
	}
	return nil
}

func (s *Server) checkRedis(checkURL func(string) error) error {
	if s.Redis == "" {
		return nil
	}
	return checkURL(s.Redis)
}

func (s *Server) checkClusterJoin() error {
	if len(s.ClusterJoin) > 0 && s.ClusterListen == "" {
		return errors.New("needs --cluster-listen")
	}
	for _, address := range s.ClusterJoin {
		if err := checkAddress(address); err != nil {
			return err
		}
	}
	return nil
}

func (s *Server) checkClusterListen() error {
	if s.ClusterListen == "" {
		return nil
	}
	if err := checkAddress(s.ClusterListen); err != nil {
		return err
	}
	if len(s.ClusterKey) == 0 {
		return fmt.Errorf("needs --cluster-key, %d bytes in base64", clusterKeySize)
	}
	_, port, _ := net.SplitHostPort(s.ClusterListen)
	if port == "65535" {
		return errors.New("port must be below 65535: node links use the next port")
	}
	return nil
}

func (s *Server) checkAPIKeys() error {
	seen := make(map[string]bool)
	for _, key := range s.APIKey {
		if seen[key.ID] {
			return fmt.Errorf("duplicate key ID %q", key.ID)
		}
		seen[key.ID] = true
	}
	return nil
}

// checkDomain accepts a domain name or an IP address.
func (s *Server) checkDomain() error {
	if _, err := netip.ParseAddr(s.Domain); s.Domain == "" || err == nil {
		return nil
	}
	if strings.ContainsAny(s.Domain, "/:@ *") || strings.HasPrefix(s.Domain, ".") || len(s.Domain) > 253 {
		return fmt.Errorf("expected a name such as voice.example.org, or an IP address, but got %q", s.Domain)
	}
	return nil
}

func (s *Server) checkCertificate() error {
	switch {
	case (s.TLSCert == "") != (s.TLSKey == ""):
		return errors.New("--tls-cert and --tls-key must be set together")
	case s.TLSCert != "" && s.Domain == "":
		return errors.New("needs --domain, the certificate's hostname")
	}
	return nil
}

func (s *Server) checkBinding() error {
	if s.ACMEBinding.KID != "" && s.ACMEDirectory == "" {
		return errors.New("needs --acme-directory, the CA that issued it")
	}
	return nil
}

func (s *Server) checkAdminListen() error {
	if s.AdminListen == s.Listen && !strings.HasSuffix(s.Listen, ":0") {
		return errors.New("must differ from --listen")
	}
	return checkAddress(s.AdminListen)
}

// CheckDatabase accepts a PostgreSQL URL or the empty string.
func CheckDatabase(address string) error {
	if strings.Count(address, "postgres://")+strings.Count(address, "postgresql://") > 1 {
		return errors.New("expected one URL but got several")
	}
	if address == "" {
		return nil
	}
	u, err := url.Parse(address)
	// As in libpq, a Unix socket is given by its directory:
	// https://www.postgresql.org/docs/current/libpq-connect.html#LIBPQ-CONNSTRING
	if err != nil || u.Scheme != "postgres" && u.Scheme != "postgresql" ||
		u.Host == "" && !strings.HasPrefix(u.Query().Get("host"), "/") {
		return errors.New(
			"expected postgres://USER:PASSWORD@HOST/DATABASE, or postgres:///DATABASE?host=/FOLDER for a Unix socket. " +
				"Percent-encode special characters in the password",
		) // omit the value: it contains a password
	}
	return nil
}

// checkSharing rejects a cluster in which each node would have its own SQLite file. For backward compatibility, a
// cluster with neither --data nor --database is valid and persists nothing.
func (s *Server) checkSharing() error {
	if s.ClusterListen == "" || s.Database != "" || s.Data == "" || s.Data == InMemory {
		return nil
	}
	return errors.New(
		"cluster nodes cannot share a SQLite file: set --database=postgres://… on all nodes, or --data=memory to persist nothing",
	)
}

func (s *Server) checkFiles() error {
	if s.Files == "" || s.Files == NoFiles {
		return nil
	}
	_, err := blob.ParseBucket(s.Files)
	return err
}

// checkAddress accepts HOST:PORT with a numeric port; HOST may be empty.
func checkAddress(address string) error {
	_, port, err := net.SplitHostPort(address)
	if err != nil {
		return fmt.Errorf("expected HOST:PORT, such as 127.0.0.1:8080 or [::1]:8080, but got %q", address)
	}
	if _, err := strconv.ParseUint(port, 10, 16); err != nil {
		return fmt.Errorf("expected a port of 0 to 65535 but got %q", port)
	}
	return nil
}

func checkOptionalAddress(address string) error {
	if address == "" {
		return nil
	}
	return checkAddress(address)
}

func checkRange(n, limit int) error {
	if n < 0 || n > limit {
		return fmt.Errorf("expected 0 to %d but got %d", limit, n)
	}
	return nil
}

func checkPositive(positive bool) error {
	if !positive {
		return errors.New("must be greater than 0")
	}
	return nil
}
