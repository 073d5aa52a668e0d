package web

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"mime"
	"net/http"
	"path"
	"strings"
	"sync"
	"time"
)

const (
	indexName = "index.html"
	// hashedDir is where Vite puts the files whose names carry a hash of their content.
	hashedDir = "assets/"
	// brotliSuffix marks a copy of a file that the build has compressed. Go's standard library has no Brotli encoder.
	brotliSuffix = ".br"
)

// contentTypes covers the files of a Vite build. The system's MIME table is only a fallback: it varies between
// machines, and with nosniff a wrong type blocks the file.
var contentTypes = map[string]string{
	".css":         "text/css; charset=utf-8",
	".html":        "text/html; charset=utf-8",
	".ico":         "image/x-icon",
	".js":          "text/javascript; charset=utf-8",
	".json":        "application/json",
	".map":         "application/json",
	".mjs":         "text/javascript; charset=utf-8",
	".mp3":         "audio/mpeg",
	".ogg":         "audio/ogg",
	".png":         "image/png",
	".svg":         "image/svg+xml",
	".txt":         "text/plain; charset=utf-8",
	".wasm":        "application/wasm",
	".wav":         "audio/wav",
	".webmanifest": "application/manifest+json",
	".webp":        "image/webp",
	".woff2":       "font/woff2",
}

// asset is one file of the web app.
type asset struct {
	name         string
	contentType  string
	cacheControl string
	etag         func() string // without the quotes; made at the first call
	plain        content
	brotli       content       // nil unless the build made it
	gzipped      func() []byte // made at the first call; nil when compression does not make it smaller
}

// content opens a file's bytes. Those in the binary are never copied to the heap.
type content func() io.ReadSeeker

func inMemory(b []byte) content { return func() io.ReadSeeker { return bytes.NewReader(b) } }

// inFiles returns the content of a file that is safe for concurrent reads and needs no closing, as in an [embed.FS].
func inFiles(root fs.FS, name string) (content, error) {
	file, err := root.Open(name)
	if err != nil {
		return nil, err
	}
	info, err := file.Stat()
	if err != nil {
		return nil, err
	}
	at, isSeekable := file.(io.ReaderAt)
	if !isSeekable {
		return nil, fmt.Errorf("%s cannot be read at an offset", name)
	}
	return func() io.ReadSeeker { return io.NewSectionReader(at, 0, info.Size()) }, nil
}

func newAsset(name string, plain content) *asset {
	a := &asset{
		name:         name,
		contentType:  contentType(name),
		cacheControl: "no-cache", // cached, but revalidated by ETag
		etag:         sync.OnceValue(func() string { return digest(plain) }),
		plain:        plain,
		gzipped:      sync.OnceValue(func() []byte { return compress(plain) }),
	}
	if strings.HasPrefix(name, hashedDir) {
		a.cacheControl = "public, max-age=31536000, immutable"
	}
	return a
}

func contentType(name string) string {
	ext := path.Ext(name)
	if t, ok := contentTypes[ext]; ok {
		return t
	}
	if t := mime.TypeByExtension(ext); t != "" {
		return t
	}
	return "application/octet-stream"
}

func digest(c content) string {
	sum := sha256.New()
	_, _ = io.Copy(sum, c()) // neither end can fail
	return hex.EncodeToString(sum.Sum(nil)[:12])
}

// compress returns nil when that does not make it smaller.
func compress(c content) []byte {
	var buf bytes.Buffer
	z, err := gzip.NewWriterLevel(&buf, gzip.BestCompression)
	if err != nil {
		panic(err) // only an unknown level can do this
	}
	// A bytes.Buffer takes all writes, so neither call can fail.
	size, _ := io.Copy(z, c())
	_ = z.Close()
	if int64(buf.Len()) >= size {
		return nil
	}
	return buf.Bytes()
}

// loadAssets opens every file under root.
func loadAssets(root fs.FS) (map[string]*asset, error) {
	assets := make(map[string]*asset)
	err := fs.WalkDir(root, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.IsDir() || strings.HasSuffix(name, brotliSuffix) {
			return nil
		}
		plain, err := inFiles(root, name)
		if err != nil {
			return err
		}
		assets[name] = newAsset(name, plain)
		if assets[name].brotli, err = inFiles(root, name+brotliSuffix); errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("load the page's files: %w", err)
	}
	return assets, nil
}

// serve sends the asset, compressed if accepted. [http.ServeContent] handles conditional and range requests.
func (a *asset) serve(w http.ResponseWriter, r *http.Request) {
	header := w.Header()
	header.Set("Content-Type", a.contentType)
	header.Set("Cache-Control", a.cacheControl)
	body, etag := a.plain, a.etag()
	if a.brotli != nil && accepts(r.Header, "br") {
		header.Add("Vary", "Accept-Encoding")
		header.Set("Content-Encoding", "br")
		body, etag = a.brotli, etag+"-br"
	} else if gzipped := a.gzipped(); gzipped != nil {
		header.Add("Vary", "Accept-Encoding")
		if accepts(r.Header, "gzip") {
			header.Set("Content-Encoding", "gzip")
			// Another representation needs another strong tag (RFC 9110, 8.8.3.3).
			body, etag = inMemory(gzipped), etag+"-gzip"
		}
	}
	header.Set("ETag", `"`+etag+`"`)
	http.ServeContent(w, r, a.name, time.Time{}, body())
}

// accepts reads Accept-Encoding (RFC 9110, 12.5.3) as far as every browser writes it: the coding by
// name, not refused by a weight of zero.
func accepts(h http.Header, wanted string) bool {
	for coding := range strings.SplitSeq(strings.Join(h.Values("Accept-Encoding"), ","), ",") {
		name, weight, _ := strings.Cut(coding, ";")
		if !strings.EqualFold(strings.TrimSpace(name), wanted) {
			continue
		}
		q, weighted := strings.CutPrefix(strings.ReplaceAll(weight, " ", ""), "q=")
		return !weighted || strings.Trim(q, "0.") != ""
	}
	return false
}
