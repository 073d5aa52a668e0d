package redisconn

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/url"
	"os"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"
	"github.com/redis/go-redis/v9/maintnotifications"

	"hubbub/internal/redact"
)

// target is a parsed URL: one of the three is set.
type target struct {
	single   *redis.Options
	failover *redis.FailoverOptions
	cluster  *redis.ClusterOptions
}

// CheckURL validates a Redis URL in one of these forms (use rediss for TLS):
//
//	redis://USER:PASSWORD@HOST:6379/DB
//	redis+sentinel://HOST1:26379,HOST2:26379/DB?master_name=NAME&username=USER&password=PASSWORD
//	redis+cluster://USER:PASSWORD@HOST1:7000,HOST2:7001
//
// Credentials before a Sentinel's host are the Sentinel's own. The rest follows go-redis (ParseURL, ParseFailoverURL,
// ParseClusterURL), including parameters such as pool_size=20 or skip_verify=true. Its plain schemes work too, with
// master_name or addr selecting the mode.
//
// With TLS, ca_file names a PEM file of CAs for the server certificate, and cert_file and key_file the client
// certificate. CheckURL reads these files. The error omits the URL, which may contain a password.
func CheckURL(text string) error {
	_, err := parseURL(text)
	return err
}

// parseURL parses a URL, and keeps its password out of the error.
func parseURL(text string) (target, error) {
	t, err := parseTarget(text)
	_, rest, _ := strings.Cut(text, "://")
	if end := strings.IndexAny(rest, "/?#"); err != nil && end >= 0 && strings.Contains(rest[end:], "@") {
		// The error may quote a part of the password as the port, the database or a parameter.
		return target{}, errors.New(
			"invalid Redis URL: percent-encode /, ?, # and @ in passwords, and check the parameters",
		)
	}
	return t, err
}

func parseTarget(text string) (target, error) {
	u, err := splitURL(text)
	if err != nil {
		return target{}, err
	}
	kind, secure, err := kindOf(u)
	if err != nil {
		return target{}, err
	}
	u.Scheme = "redis"
	if secure {
		u.Scheme = "rediss"
	}
	query := u.Query()
	files := tlsFiles{ca: query.Get("ca_file"), certificate: query.Get("cert_file"), key: query.Get("key_file")}
	for _, name := range []string{"ca_file", "cert_file", "key_file"} {
		query.Del(name)
	}
	if !secure && files != (tlsFiles{}) {
		return target{}, errors.New("ca_file, cert_file and key_file require TLS: use rediss instead of redis")
	}
	u.RawQuery = query.Encode()

	t, config, err := parseKind(kind, u)
	if err != nil || config == nil {
		return t, err
	}
	return t, files.configure(config)
}

// splitURL parses a URL that may have several hosts. It makes all but the first of them parameters,
// as go-redis wants them.
func splitURL(text string) (*url.URL, error) {
	scheme, rest, ok := strings.Cut(text, "://")
	if !ok {
		return nil, errors.New("expected redis://HOST:PORT, or rediss, redis+sentinel or redis+cluster")
	}
	end := strings.IndexAny(rest, "/?#")
	if end < 0 {
		end = len(rest)
	}
	hosts := strings.LastIndexByte(rest[:end], '@') + 1
	first, others, several := strings.Cut(rest[hosts:end], ",")
	u, err := url.Parse(scheme + "://" + rest[:hosts] + first + rest[end:])
	if err != nil {
		if bad, ok := errors.AsType[*url.Error](err); ok {
			err = bad.Err // without the URL
		}
		return nil, errors.New("not a URL: " + redact.Quoted(err.Error()))
	}
	if u.Host == "" {
		return nil, errors.New("no host in the URL")
	}
	query, err := url.ParseQuery(u.RawQuery)
	if err != nil {
		return nil, errors.New("invalid URL parameters: " + redact.Quoted(err.Error()))
	}
	if several {
		query["addr"] = append(query["addr"], strings.Split(others, ",")...)
	}
	u.RawQuery = query.Encode()
	return u, nil
}

// kindOf returns the kind of server that a URL names: "sentinel", "cluster" or "" for a single one.
func kindOf(u *url.URL) (kind string, secure bool, err error) {
	protocol, kind, _ := strings.Cut(u.Scheme, "+")
	if protocol != "redis" && protocol != "rediss" || kind != "" && kind != "sentinel" && kind != "cluster" {
		return "", false, fmt.Errorf("the scheme %q is not redis or rediss, nor one of them with +sentinel or +cluster",
			u.Scheme)
	}
	switch query := u.Query(); {
	case kind != "":
	case query.Has("master_name"):
		kind = "sentinel"
	case query.Has("addr"):
		kind = "cluster"
	}
	return kind, protocol == "rediss", nil
}

// parseKind parses the URL by the function of go-redis for its kind. It also returns the TLS
// configuration, if there is one.
func parseKind(kind string, u *url.URL) (target, *tls.Config, error) {
	switch kind {
	case "sentinel":
		options, err := redis.ParseFailoverURL(u.String())
		if err != nil {
			return target{}, nil, fmt.Errorf("invalid Sentinel URL: %w", err)
		}
		if options.MasterName == "" {
			return target{}, nil, errors.New("a Sentinel URL requires the master_name parameter")
		}
		if options.RouteByLatency || options.RouteRandomly || options.ReplicaOnly {
			return target{}, nil, errors.New(
				"routing to replicas is not supported: presence must be read from the master",
			)
		}
		unpinName(options.TLSConfig)
		return target{failover: options}, options.TLSConfig, nil
	case "cluster":
		options, err := redis.ParseClusterURL(u.String())
		if err != nil {
			return target{}, nil, fmt.Errorf("invalid Redis Cluster URL: %w", err)
		}
		unpinName(options.TLSConfig)
		return target{cluster: options}, options.TLSConfig, nil
	default:
		options, err := redis.ParseURL(u.String())
		if err != nil {
			return target{}, nil, fmt.Errorf("invalid Redis URL: %w", err)
		}
		return target{single: options}, options.TLSConfig, nil
	}
}

// unpinName verifies each server against its own name or address, not the first one in the URL.
func unpinName(config *tls.Config) {
	if config != nil {
		config.ServerName = ""
	}
}

type tlsFiles struct{ ca, certificate, key string }

func (f tlsFiles) configure(config *tls.Config) error {
	config.MinVersion = tls.VersionTLS12
	if f.ca != "" {
		pem, err := os.ReadFile(f.ca)
		if err != nil {
			return fmt.Errorf("reading ca_file: %w", err)
		}
		config.RootCAs = x509.NewCertPool()
		if !config.RootCAs.AppendCertsFromPEM(pem) {
			return fmt.Errorf("no certificate in ca_file %s", f.ca)
		}
	}
	if f.certificate != "" || f.key != "" {
		pair, err := tls.LoadX509KeyPair(f.certificate, f.key)
		if err != nil {
			return fmt.Errorf("reading cert_file and key_file: %w", err)
		}
		config.Certificates = []tls.Certificate{pair}
	}
	return nil
}

// sentinelDialReads is the default dial timeout with Sentinel, in read timeouts.
const sentinelDialReads = 5

// open creates the client, which connects lazily. A request's deadline overrides the URL's timeouts, which only limit
// work that outlives a request, such as dialling.
func (t target) open(timeout time.Duration) redis.UniversalClient {
	bound := func(dial, read *time.Duration, byContext *bool, retries, pipelines *int) {
		for _, d := range []*time.Duration{dial, read} {
			if *d == 0 {
				*d = timeout
			}
		}
		*byContext, *retries, *pipelines = true, 1, -1
	}
	// Maintenance notifications are vendor-specific and cost a round trip per connection.
	quiet := &maintnotifications.Config{Mode: maintnotifications.ModeDisabled}
	switch {
	case t.failover != nil:
		o := *t.failover
		// A dial first asks the current Sentinel for the master. go-redis turns to the others only if the dial outlasts
		// that request and its retries (sentinelFailover.MasterAddr in its sentinel.go).
		o.DialTimeout = cmp.Or(o.DialTimeout, sentinelDialReads*max(timeout, o.ReadTimeout))
		bound(&o.DialTimeout, &o.ReadTimeout, &o.ContextTimeoutEnabled, &o.DialerRetries, &o.PipelinePoolSize)
		return redis.NewFailoverClient(&o)
	case t.cluster != nil:
		o := *t.cluster
		bound(&o.DialTimeout, &o.ReadTimeout, &o.ContextTimeoutEnabled, &o.DialerRetries, &o.PipelinePoolSize)
		o.MaintNotificationsConfig = quiet
		return redis.NewClusterClient(&o)
	default:
		o := *t.single
		bound(&o.DialTimeout, &o.ReadTimeout, &o.ContextTimeoutEnabled, &o.DialerRetries, &o.PipelinePoolSize)
		o.MaintNotificationsConfig = quiet
		return redis.NewClient(&o)
	}
}
