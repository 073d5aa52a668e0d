package files

import (
	"context"
	"encoding/base64"
	"errors"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/storage/blob"
	"hubbub/service/chat/files/filedb"
)

const (
	tusVersion     = "1.0.0"
	tusContentType = "application/offset+octet-stream"
	maxMetadata    = 4 << 10
	maxWaveform    = 100
	maxDuration    = 24 * time.Hour
	// stallTimeout is how long a transfer may make no progress.
	stallTimeout = time.Minute
	// storeTimeout limits storing a part, which continues if the client disconnects.
	storeTimeout = time.Minute
)

// serveOptions advertises the supported tus features.
func (f *Files) serveOptions(w http.ResponseWriter) {
	h := w.Header()
	h.Set("Tus-Resumable", tusVersion)
	h.Set("Tus-Version", tusVersion)
	h.Set("Tus-Extension", "creation,termination")
	h.Set("Tus-Max-Size", strconv.FormatInt(f.cfg.Store.Limits().File, 10))
	w.WriteHeader(http.StatusNoContent)
}

// checkVersion rejects other tus versions.
func checkVersion(w http.ResponseWriter, r *http.Request) error {
	w.Header().Set("Tus-Resumable", tusVersion)
	if r.Header.Get("Tus-Resumable") == tusVersion {
		return nil
	}
	w.Header().Set("Tus-Version", tusVersion)
	return wire.NewError(http.StatusPreconditionFailed, "invalid", "Tus-Resumable must be %s", tusVersion)
}

// size reads a header with a number of bytes.
func size(r *http.Request, header string) (int64, error) {
	n, err := strconv.ParseUint(r.Header.Get(header), 10, 63)
	if err != nil {
		return 0, wire.Invalid("%s must be a number of bytes", header)
	}
	return int64(n), nil
}

// begin creates a tus 1.0 upload (https://tus.io/protocols/resumable-upload). `Location` is the upload's URL, which
// ends with the file ID.
func (f *Files) begin(w http.ResponseWriter, r *http.Request) error { return f.count(f.prepare(w, r)) }

// prepare validates and creates an upload.
func (f *Files) prepare(w http.ResponseWriter, r *http.Request) error {
	if err := checkVersion(w, r); err != nil {
		return err
	}
	c, err := f.caller(r)
	if err != nil {
		return err
	}
	length, err := size(r, "Upload-Length")
	if err != nil {
		return err
	}
	if most := f.cfg.Store.Limits().File; length > most {
		return wire.TooLarge("file has %d bytes, the maximum is %d", length, most)
	}
	file, err := readMetadata(r.Header.Get("Upload-Metadata"))
	if err != nil {
		return err
	}
	if wait := f.begins.Admit(c.Received, c.QuotaKey.Network); wait > 0 {
		return wire.RateLimited(wait)
	}
	if wait := f.volume.AdmitAmount(c.Received, c.QuotaKey.Network, int(min(length>>10+1, kilobyteBurst))); wait > 0 {
		return wire.RateLimited(wait)
	}
	file.ID = identity.NewID()
	u := filedb.Upload{
		File:     file,
		Owner:    c.User.ID,
		QuotaKey: quotaKeyOf(c),
		Length:   length,
		Metadata: r.Header.Get("Upload-Metadata"),
	}
	if err := f.cfg.Store.Begin(r.Context(), u); err != nil {
		return err
	}
	if length == 0 { // nothing follows
		if err := f.finish(r.Context(), c, u); err != nil {
			return err
		}
	}
	w.Header().Set("Location", Path+"/"+file.ID)
	w.WriteHeader(http.StatusCreated)
	return nil
}

// quotaKeyOf returns the storage quota key. Guests can have any number of IDs, so they share one per network.
func quotaKeyOf(c caller.Caller) string {
	if c.Guest && c.QuotaKey.Network.IsValid() {
		return "network " + c.QuotaKey.Network.String()
	}
	return "user " + c.User.ID
}

// readMetadata reads Upload-Metadata: pairs of a key and a value in base64.
func readMetadata(header string) (file filedb.File, err error) {
	if len(header) > maxMetadata {
		return file, wire.TooLarge("Upload-Metadata exceeds %d bytes", maxMetadata)
	}
	file.Kind = filedb.KindFile
	for pair := range strings.SplitSeq(header, ",") {
		key, encoded, _ := strings.Cut(strings.TrimSpace(pair), " ")
		value, err := base64.StdEncoding.DecodeString(encoded)
		if err != nil {
			return file, wire.Invalid("%.32q in Upload-Metadata is not base64", key)
		}
		switch key {
		case "filename":
			file.Name = string(value)
		case "duration":
			ms, err := strconv.ParseUint(string(value), 10, 32)
			if err != nil || ms > uint64(maxDuration.Milliseconds()) {
				return file, wire.Invalid("duration must be a number of milliseconds")
			}
			file.Kind, file.Duration = filedb.KindVoice, int64(ms)
		case "waveform":
			if len(value) > maxWaveform {
				return file, wire.TooLarge("waveform has %d levels, the maximum is %d", len(value), maxWaveform)
			}
			file.Waveform = value
		}
	}
	if file.Kind != filedb.KindVoice {
		file.Waveform = nil
	}
	file.Name = cleanName(file.Name)
	return file, nil
}

// upload returns one of the caller's uploads.
func (f *Files) upload(w http.ResponseWriter, r *http.Request) (c caller.Caller, u filedb.Upload, err error) {
	if err := checkVersion(w, r); err != nil {
		return c, u, err
	}
	if c, err = f.caller(r); err != nil {
		return c, u, err
	}
	u, err = f.cfg.Store.Upload(r.Context(), r.PathValue("id"), c.User.ID)
	return c, u, err
}

// describe returns an upload's tus offset.
//
// Without the tus header it is a plain HEAD of the file.
func (f *Files) describe(w http.ResponseWriter, r *http.Request) error {
	if r.Header.Get("Tus-Resumable") == "" {
		return f.send(w, r)
	}
	c, u, err := f.upload(w, r)
	if err != nil {
		return err
	}
	if u.Received == u.Length { // the client may have missed the final response
		if err := f.finish(r.Context(), c, u); err != nil {
			return err
		}
	}
	h := w.Header()
	h.Set("Upload-Offset", strconv.FormatInt(u.Received, 10))
	h.Set("Upload-Length", strconv.FormatInt(u.Length, 10))
	if u.Metadata != "" {
		h.Set("Upload-Metadata", u.Metadata)
	}
	w.WriteHeader(http.StatusOK)
	return nil
}

// remove deletes an unattached upload.
func (f *Files) remove(w http.ResponseWriter, r *http.Request) error {
	_, u, err := f.upload(w, r)
	if err != nil {
		return err
	}
	if err := f.cfg.Store.Remove(r.Context(), u.Owner, u.ID); err != nil {
		return err
	}
	w.WriteHeader(http.StatusNoContent)
	return nil
}

// receive appends to an upload. Received bytes are stored even if the connection drops.
func (f *Files) receive(w http.ResponseWriter, r *http.Request) error {
	c, u, err := f.upload(w, r)
	if err != nil {
		return err
	}
	if r.Header.Get("Content-Type") != tusContentType {
		return wire.NewError(http.StatusUnsupportedMediaType, "invalid", "Content-Type must be %s", tusContentType)
	}
	offset, err := size(r, "Upload-Offset")
	if err != nil {
		return err
	}
	if offset != u.Received {
		return filedb.ErrOffset
	}
	if r.ContentLength > u.Length-u.Received {
		return wire.TooLarge("body exceeds Upload-Length")
	}
	if !f.receiving.Acquire(c.QuotaKey, 1) {
		return wire.RateLimited(time.Second)
	}
	defer f.receiving.Release(c.QuotaKey, 1)
	if err := f.receiveParts(r, newDeadlineReader(w, r), &u); err != nil {
		return err
	}
	if u.Received == u.Length {
		if err := f.finish(r.Context(), c, u); err != nil {
			return err
		}
	}
	w.Header().Set("Upload-Offset", strconv.FormatInt(u.Received, 10))
	w.WriteHeader(http.StatusNoContent)
	return nil
}

func (f *Files) receiveParts(r *http.Request, body io.Reader, u *filedb.Upload) error {
	for u.Received < u.Length {
		n, broken, err := f.receivePart(r, body, *u)
		u.Received += n
		if err != nil || broken != nil || n == 0 {
			return errors.Join(err, broken)
		}
	}
	return nil
}

// receivePart returns the number of bytes stored. broken is the read error, or nil at the end of the body.
func (f *Files) receivePart(r *http.Request, body io.Reader, u filedb.Upload) (n int64, broken, err error) {
	part, err := f.cfg.Store.Blobs.Create()
	if err != nil {
		return 0, nil, err
	}
	defer blob.Discard(part)
	source := &source{Reader: body}
	n, err = io.CopyN(part, source, min(filedb.PartSize, u.Length-u.Received))
	if source.err != nil && !errors.Is(source.err, io.EOF) {
		// Like tusd. tus clients abandon an upload after any 4xx but 409 and 423, and this one can resume.
		broken = wire.NewError(http.StatusInternalServerError, "unavailable",
			"upload interrupted: get the offset with HEAD and resume")
	}
	if err != nil && source.err == nil {
		return 0, nil, err // disk error
	}
	if n == 0 {
		return 0, broken, nil
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(r.Context()), storeTimeout)
	defer cancel()
	return n, broken, f.cfg.Store.Append(ctx, u, part, n)
}

// source distinguishes read errors from write errors.
type source struct {
	io.Reader

	err error
}

func (s *source) Read(b []byte) (n int, err error) {
	n, err = s.Reader.Read(b)
	s.err = err
	return n, err
}

// deadlineReader extends the read deadline as long as data arrives.
type deadlineReader struct {
	io.Reader

	control *http.ResponseController
}

func newDeadlineReader(w http.ResponseWriter, r *http.Request) *deadlineReader {
	return &deadlineReader{Reader: r.Body, control: http.NewResponseController(w)}
}

func (p *deadlineReader) Read(b []byte) (int, error) {
	if err := p.control.SetReadDeadline(time.Now().Add(stallTimeout)); err != nil &&
		!errors.Is(err, http.ErrNotSupported) {
		return 0, err
	}
	return p.Reader.Read(b)
}
