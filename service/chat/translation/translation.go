// Package translation translates messages with the operator's LibreTranslate server, for browsers without built-in
// translation.
package translation

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"strings"
	"time"

	"github.com/hashicorp/golang-lru/v2/expirable"
	"golang.org/x/sync/singleflight"
	"golang.org/x/text/language"

	"hubbub/api/caller"
	"hubbub/api/wire"
	"hubbub/internal/quota"
)

const (
	timeout = 20 * time.Second
	// maxConcurrent limits concurrent translations. One network or user may hold as many as remain free.
	maxConcurrent = 16
	// Rate limit per network.
	charactersPerSecond = 100
	charactersBurst     = 30_000
	cacheSize           = 1000 // translations
	cacheTTL            = time.Hour
)

// Translation is a translated text.
type Translation struct {
	Text string `json:"text"`
	// The source language, or empty if unknown.
	From string `json:"from"`
}

// Translator translates. Safe for concurrent use.
type Translator struct {
	server   *server
	permits  *quota.Pool
	limiter  *quota.NetworkLimiter
	cache    *expirable.LRU[request, Translation]
	inflight singleflight.Group
	log      *slog.Logger
}

type request struct{ text, to string }

// New returns a Translator for the LibreTranslate server at address. key may be empty.
func New(address, key string, log *slog.Logger) *Translator {
	return &Translator{
		server:  &server{url: strings.TrimSuffix(address, "/"), key: key, client: &http.Client{Timeout: timeout}},
		permits: quota.NewPool(maxConcurrent),
		limiter: quota.NewNetworkLimiter(time.Second/charactersPerSecond, charactersBurst),
		cache:   expirable.NewLRU[request, Translation](cacheSize, nil, cacheTTL),
		log:     log,
	}
}

type translateParams struct {
	Text string `json:"text"`
	// A BCP 47 language tag, such as `zh` or `en`.
	To string `json:"to"`
}

// translate translates a text on the server. Available if `home.translates` is true.
func (t *Translator) translate(ctx context.Context, c caller.Caller, in translateParams) (caller.Continuation, error) {
	if c.Seat.Encrypted() {
		return nil, caller.NeedsPlaintext("translation")
	}
	if err := caller.CheckText(in.Text); err != nil {
		return nil, err
	}
	wanted, err := language.Parse(in.To)
	if err != nil {
		return nil, wire.Invalid("to is not a valid language tag: %.32q", in.To)
	}
	req := request{in.Text, wanted.String()}
	if known, ok := t.cache.Get(req); ok {
		return func() (any, error) { return known, nil }, nil
	}
	if wait := t.limiter.AdmitAmount(c.Received, c.QuotaKey.Network, len(in.Text)); wait > 0 {
		return nil, wire.RateLimited(wait)
	}
	if !t.permits.Acquire(c.QuotaKey, 1) {
		return nil, wire.Unavailable("too many texts are being translated")
	}
	return func() (any, error) {
		defer t.permits.Release(c.QuotaKey, 1)
		result, err, _ := t.inflight.Do(req.to+" "+req.text, func() (any, error) { return t.fetch(ctx, req, wanted) })
		return result, err
	}, nil
}

func (t *Translator) fetch(ctx context.Context, req request, wanted language.Tag) (Translation, error) {
	ctx = context.WithoutCancel(ctx) // other callers may share the result
	code, known, err := t.server.find(ctx, wanted)
	if err == nil && !known {
		return Translation{}, wire.Invalid("unsupported target language %s", wanted)
	}
	var translated Translation
	if err == nil {
		translated, err = t.server.translate(ctx, req.text, code)
	}
	refused, answered := errors.AsType[*responseError](err)
	if answered && refused.tooLong() {
		return Translation{}, wire.TooLarge("text exceeds the translator's length limit")
	}
	if err != nil {
		t.log.Warn("translation failed", "err", err)
		if answered {
			return Translation{}, wire.Unavailable("translator rejected the request: contact the server operator")
		}
		return Translation{}, wire.Unavailable("translator unavailable")
	}
	t.cache.Add(req, translated)
	return translated, nil
}
