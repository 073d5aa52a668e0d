// Package linkpreview fetches the title and a thumbnail of a web page, with SSRF protection.
package linkpreview

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/hashicorp/golang-lru/v2/expirable"
	"golang.org/x/sync/singleflight"

	"hubbub/internal/imaging"
	"hubbub/internal/redact"
	"hubbub/internal/safehttp"
)

const (
	timeout           = 5 * time.Second // per request
	maxPageBytes      = 1 << 20         // bytes
	maxImageBytes     = 2 << 20         // bytes
	maxRedirects      = 5
	maxURLLength      = 2048 // characters
	maxPixels         = 16_000_000
	thumbnailSide     = 160 // pixels
	maxThumbnailBytes = 24 << 10
	cacheSize         = 500 // pages, each up to maxThumbnailBytes
	cacheTTL          = 10 * time.Minute
	userAgent         = "Mozilla/5.0 (compatible; Hubbub link preview)"
)

// ErrNoMetadata is returned for a page that has nothing to preview.
var ErrNoMetadata = errors.New("page has no preview metadata")

// Page is the preview of a web page.
type Page struct {
	URL     string
	Title   string
	Text    string
	Site    string // site name
	Picture *Picture
}

// Picture is a re-encoded square image.
type Picture struct {
	Type    string
	Content []byte
}

// Fetcher fetches and caches previews. It is safe for concurrent use.
type Fetcher struct {
	pages, images *http.Client
	cache         *expirable.LRU[string, outcome]
	inflight      singleflight.Group
	resizing      chan struct{} // semaphore
}

type outcome struct {
	page Page
	err  error
}

// New returns a Fetcher. allowed lists hosts that are exempt from SSRF protection.
func New(allowed safehttp.Hosts) *Fetcher {
	options := safehttp.Options{Timeout: timeout, MaxBytes: maxPageBytes, MaxRedirects: maxRedirects, Allowed: allowed}
	p := &Fetcher{
		pages: safehttp.NewClient(options), resizing: make(chan struct{}, 1),
		cache: expirable.NewLRU[string, outcome](cacheSize, nil, cacheTTL),
	}
	options.MaxBytes = maxImageBytes
	p.images = safehttp.NewClient(options)
	return p
}

// Close closes idle connections.
func (f *Fetcher) Close() {
	f.pages.CloseIdleConnections()
	f.images.CloseIdleConnections()
}

// Fetch returns the preview of a page. Concurrent calls for one URL share a request.
func (f *Fetcher) Fetch(ctx context.Context, address string) (Page, error) {
	if known, ok := f.cache.Get(address); ok {
		return known.page, known.err
	}
	result, err, _ := f.inflight.Do(address, func() (any, error) {
		page, err := f.fetch(ctx, address)
		if ctx.Err() == nil {
			f.cache.Add(address, outcome{page, err})
		}
		return page, err
	})
	page, _ := result.(Page)
	return page, err
}

func (f *Fetcher) fetch(ctx context.Context, address string) (Page, error) {
	response, err := get(ctx, f.pages, address, "text/html,application/xhtml+xml")
	if err != nil {
		return Page{}, err
	}
	defer response.Body.Close() //nolint:errcheck // it was read as far as it is wanted
	mediaType := response.Header.Get("Content-Type")
	if kind, _, err := mime.ParseMediaType(mediaType); err != nil ||
		kind != "text/html" && kind != "application/xhtml+xml" {
		return Page{}, fmt.Errorf("%w: content type %q", ErrNoMetadata, mediaType)
	}
	found := parseHead(response.Body, mediaType)
	if found.title == "" {
		return Page{}, ErrNoMetadata
	}
	final := response.Request.URL
	page := Page{URL: address, Title: found.title, Text: found.text, Site: found.site}
	if page.Site == "" {
		page.Site = sanitize(strings.TrimPrefix(final.Hostname(), "www."), maxSite)
	}
	if at := resolve(final, found.image); at != nil {
		page.Picture, _ = f.fetchThumbnail(ctx, at) // the thumbnail is optional
	}
	return page, nil
}

func get(ctx context.Context, client *http.Client, address, accept string) (*http.Response, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, http.NoBody)
	if err != nil {
		return nil, fmt.Errorf("create preview request: %w", redact.Error(err))
	}
	request.Header.Set("User-Agent", userAgent)
	request.Header.Set("Accept", accept)
	response, err := client.Do(request)
	if err != nil {
		return nil, fmt.Errorf("fetch preview: %w", redact.Error(err))
	}
	if response.StatusCode != http.StatusOK {
		_ = response.Body.Close() // unused
		return nil, fmt.Errorf("fetch preview: %s", response.Status)
	}
	return response, nil
}

func (f *Fetcher) fetchThumbnail(ctx context.Context, at *url.URL) (*Picture, error) {
	response, err := get(ctx, f.images, at.String(), "image/webp,image/jpeg,image/png,image/gif")
	if err != nil {
		return nil, err
	}
	defer response.Body.Close() //nolint:errcheck // it was read
	file, err := io.ReadAll(response.Body)
	if err != nil {
		return nil, fmt.Errorf("read image: %w", err)
	}
	select {
	case f.resizing <- struct{}{}: // one at a time, to limit memory use
		defer func() { <-f.resizing }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	info, err := imaging.Strip(io.Discard, bytes.NewReader(file))
	if err != nil {
		return nil, err
	}
	if info.Width > maxPixels/info.Height {
		return nil, fmt.Errorf("%w: %d × %d", imaging.ErrTooLarge, info.Width, info.Height)
	}
	small, err := imaging.Resize(bytes.NewReader(file), info, imaging.Square(thumbnailSide))
	if err != nil {
		return nil, err
	}
	if len(small.Content) > maxThumbnailBytes {
		return nil, fmt.Errorf("%w: %d bytes", imaging.ErrTooLarge, len(small.Content))
	}
	return &Picture{Type: small.Type, Content: small.Content}, nil
}
